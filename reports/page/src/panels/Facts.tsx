// What each node reports about itself at one moment: a table for each group.
import { unique } from '../base/collections';
import { instant, offset, spaced } from '../base/format';
import { membersOf } from '../diagram/layout/lanes';
import type { Moment, RunData } from '../engine/types';
import { clocks } from '../state/view';
import { namesOf } from '../words/descriptions';

interface Props {
  run: RunData;
  moment: Moment;
}

function factsOf({ run, moment }: Props, node: number): Map<string, string> {
  const { up, paused, facts, unreachable, wallNs } = moment.nodes[node];
  const all: [string, string][] = [
    ['host', up ? (paused ? 'paused' : '') : 'down'],
    ['clock', clocks.value ? `${instant(wallNs)} (${offset(wallNs - moment.timeNs)})` : ''],
    ...facts.map(({ name, value }): [string, string] => [spaced(name), value]),
    [
      'cannot reach',
      namesOf(
        run,
        unreachable.filter((peer) => !run.nodes[peer].client),
      ),
    ],
  ];
  return new Map(all);
}

/** A fact that is 0 or "no" on every node gets no column. */
export function factColumns(rows: Map<string, string>[]): string[] {
  return unique(rows.flatMap((row) => [...row.keys()])).filter((name) =>
    rows.some((row) => !['', '0', 'no'].includes(row.get(name) ?? '')),
  );
}

function GroupFacts({ nodes, ...props }: Props & { nodes: number[] }) {
  const rows = nodes.map((node) => factsOf(props, node));
  const columns = factColumns(rows);
  if (!columns.length) return null;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
    <div class="facts" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <td />
            {columns.map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {nodes.map((node, i) => (
            <tr key={node}>
              <th scope="row">
                <b>{props.run.nodes[node].name}</b>
              </th>
              {columns.map((name) => (
                <td key={name} class={name === 'host' || name === 'cannot reach' ? 'bad' : ''}>
                  {rows[i].get(name)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Facts({ run, moment }: Props) {
  const groups = membersOf(run).filter((_, group) => run.groups[group].kind !== 'client');
  return (
    <>
      <h3>Facts</h3>
      {groups.map((nodes) => (
        <GroupFacts key={nodes} run={run} moment={moment} nodes={nodes} />
      ))}
    </>
  );
}
