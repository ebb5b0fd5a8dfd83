// Aligns the replicas of a log, so that equal indices share a column.
import { ascending, groupBy, unique } from '../base/collections';
import { inScope } from '../diagram/marks/roles';
import type { Entry, Log, Moment, RunData } from '../engine/types';

export interface LogTable {
  /** The partition or the group. */
  name: string;
  /** Rising, perhaps with gaps. */
  indices: number[];
  rows: { log: Log; cells: (Entry | undefined)[] }[];
}

/** The first divergence and the ends of the logs have priority; the latest entries fill the rest. */
export function chooseIndices(logs: Log[], countMax: number): number[] {
  const entries = logs.flatMap((log) => log.entries);
  const known = ascending(unique(entries.map((entry) => entry.index)));
  const divergence = Math.min(
    ...entries.filter((entry) => entry.diverges).map((entry) => entry.index),
  );
  const ends = ascending(logs.map((log) => log.last)).reverse();
  const wanted = unique([divergence, divergence - 1, ...ends, ...[...known].reverse()]);
  return ascending(wanted.filter((index) => known.includes(index)).slice(0, countMax));
}

/** The chosen partition's table comes first. */
export function logTables(
  run: RunData,
  moment: Moment,
  scope: string,
  columnCountMax: number,
): LogTable[] {
  const nameOf = (log: Log) => log.scope || run.groups[run.nodes[log.node].group].name;
  const logs = moment.logs
    .filter((log) => inScope(log, scope))
    .sort((a, b) => b.scope.length - a.scope.length);
  return groupBy(logs, nameOf).map((replicas) => {
    const indices = chooseIndices(replicas, columnCountMax);
    const cellsOf = (log: Log) =>
      indices.map((index) => log.entries.find((entry) => entry.index === index));
    return {
      name: nameOf(replicas[0]),
      indices,
      rows: replicas.map((log) => ({ log, cells: cellsOf(log) })),
    };
  });
}
