// The replicas of a log side by side. The tint follows the term; a bar below marks a committed
// entry, a frame a diverging one.
import { abbreviate } from '../diagram/marks/axes';
import type { Entry, Log, RunData } from '../engine/types';
import type { LogTable } from './log-table';

const MINIATURE_ROWS_MAX = 5;

function entryClass(log: Log, index: number, entry: Entry | undefined): string {
  if (index > log.last) return 'entry absent';
  const tint = entry ? `term${entry.term % 4}` : '';
  return `entry ${tint} ${index <= log.commit ? 'committed' : ''} ${entry?.diverges ? 'diverges' : ''}`;
}

function Cell({ log, index, entry }: { log: Log; index: number; entry?: Entry }) {
  const term = entry && `${log.scope ? 'epoch' : 'term'} ${entry.term}`;
  const title = [
    entry?.text,
    term,
    index <= log.commit && 'committed',
    entry?.diverges && 'diverges',
  ];
  return (
    <td class={entryClass(log, index, entry)} title={title.filter(Boolean).join(', ')}>
      {entry?.text.replace(/^write /, '').replace(' = ', '=')}
      <small>{term}</small>
    </td>
  );
}

export function Logs({ run, table, timeNs }: { run: RunData; table: LogTable; timeNs: number }) {
  const { indices, rows } = table;
  const roleOf = ({ node, scope }: Log) =>
    run.roles.find(
      (span) =>
        span.node === node &&
        span.scope === scope &&
        span.fromNs <= timeNs &&
        (timeNs < span.untilNs || span.untilNs >= run.endNs),
    )?.role;
  return (
    <table class="logs" aria-label={`Logs of ${table.name}`}>
      <thead>
        <tr>
          <th>{rows[0].log.scope ? `${table.name}, offset` : 'index'}</th>
          {indices.map((index, i) => (
            <th key={index}>
              {index > indices[i - 1] + 1 && '… '}
              {index}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ log, cells }) => (
          <tr key={log.node}>
            <th scope="row">
              <b>{run.nodes[log.node].name}</b>{' '}
              <span class={roleOf(log)}>{roleOf(log)?.replace('stale', 'stale leader')}</span>
              <small>{log.commit < 0 ? 'nothing committed' : `commit ${log.commit}`}</small>
            </th>
            {indices.map((index, i) => (
              <Cell key={index} log={log} index={index} entry={cells[i]} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function MiniatureLogs({ run, table }: { run: RunData; table: LogTable }) {
  if (!table.indices.length || table.rows.length > MINIATURE_ROWS_MAX) return null;
  return (
    <div class="miniature" aria-hidden="true">
      {table.rows.map(({ log, cells }) => (
        <div key={log.node}>
          <span>{table.rows.length <= 3 && abbreviate(run.nodes[log.node].name, 2)}</span>
          {table.indices.map((index, i) => (
            <i key={index} class={entryClass(log, index, cells[i])} />
          ))}
        </div>
      ))}
    </div>
  );
}
