// A row for each action, and a column for each system.
import { computed } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from '../base/controls';
import { type Action, nextValue } from './actions';
import { done, others, shots, showBeside, situation, tableBehind } from './cluster';
import { answerOf, isBad } from './Figures';
import { verdictOf } from './film';
import { now } from './player';
import { remarkOn } from './reasons';
import type { Shot } from './shoot';
import { cutOffWords, operationOf } from './story';
import { SYSTEM_KEYS, SYSTEMS } from './systems';

function actionWords(action: Action, earlier: Action[]): string {
  if ('client' in action)
    return `${action.client} ${action.does === 'read' ? 'reads' : `writes ${nextValue(earlier)}`}`;
  if ('ordinal' in action)
    return `A message is ${action.does === 'drop' ? 'dropped' : 'delayed'}, only in ${SYSTEMS[action.system].name}`;
  if ('side' in action)
    return cutOffWords(
      action.side.filter((name) => name !== 'controller' || action.side.length < 2),
    );
  if (!('server' in action)) return 'The network heals';
  const verbs = {
    crash: 'crashes',
    restart: 'restarts',
    pause: 'is paused',
    resume: 'wakes up',
    timeout: 'times out, only in Raft',
  };
  return `${action.server} ${verbs[action.does]}`;
}

/** The systems on the stage are judged now. The others follow, as they end without a further action. */
function cellsOf(client: string, place: number) {
  const staged = shots.value;
  const answered = (operationOf(staged[0], client, place)?.end ?? Infinity) <= now.value;
  return SYSTEM_KEYS.map((key) => {
    const mine = ({ system }: Shot) => system === key;
    const shot = staged.find(mine) ?? others.value.find(mine);
    const operation = shot && operationOf(shot, client, place);
    if (!shot || (!staged.includes(shot) && (!answered || (!operation && tableBehind.value))))
      return ['waits', '…'];
    const verdict = verdictOf(shot, operation, staged.includes(shot) ? now.value : shot.until);
    const remark = operation && verdict !== 'waits' ? remarkOn(shot, operation) : '';
    return [isBad(verdict) ? `bad ${verdict}` : verdict, answerOf(verdict, operation), remark];
  });
}

/** As text, so that the table is drawn again only when it changes. */
const rows = computed(() => {
  const places = { A: 0, B: 0 };
  const actions = shots.value.length ? done.value : [];
  return JSON.stringify(
    actions.map((action, i) => [
      actionWords(action, actions.slice(0, i)),
      'client' in action ? cellsOf(action.client, places[action.client]++) : [],
    ]),
  );
});

export function Outcomes() {
  const { system, beside } = situation.value;
  const table: [string, string[][]][] = JSON.parse(rows.value);
  const scroller = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => scroller.current?.scrollTo(0, 1e6), [table.length, beside]);
  return (
    <section class="outcomes" aria-busy={tableBehind.value}>
      <h2>The same actions on four systems</h2>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls */}
      <section ref={scroller} tabIndex={0} aria-label="Outcomes">
        <table>
          <thead>
            <tr>
              <td />
              {SYSTEM_KEYS.map((key) => (
                <th key={key} scope="col">
                  {key === system ? (
                    <b>{SYSTEMS[key].short}</b>
                  ) : (
                    <Button
                      class="link"
                      aria-label={`${SYSTEMS[key].short} side by side`}
                      aria-pressed={key === beside}
                      onClick={() => showBeside(key === beside ? undefined : key)}
                    >
                      {SYSTEMS[key].short}
                    </Button>
                  )}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {table.map(([words, cells], i) => (
              <tr key={i}>
                {cells.length ? (
                  <th scope="row">{words}</th>
                ) : (
                  <td colSpan={5} class="event">
                    {words}
                  </td>
                )}
                {cells.map(([style, text, remark], k) => (
                  <td
                    key={k}
                    class={`${style} ${[system, beside].includes(SYSTEM_KEYS[k]) ? 'staged' : ''}`}
                  >
                    {text === 'lost' && <s>ok</s>} {text} {remark && <small>{remark}</small>}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
        {!table.length && (
          <p>All that you do also happens to the other three. Choose one to see it side by side.</p>
        )}
      </section>
    </section>
  );
}
