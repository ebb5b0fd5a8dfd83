// The state at the selected time: logs, each node's facts, and the messages in flight.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Button } from '../base/controls';
import { instant } from '../base/format';
import { messageOf, useWidth } from '../base/hooks';
import { contains } from '../base/span';
import type { Moment, Run } from '../engine/types';
import { scope, selection, selectMessage, steppedEvent, timeNs } from '../state/view';
import { messageTitle } from '../words/descriptions';
import { Facts } from './Facts';
import { Logs } from './Logs';
import { logTables } from './log-table';
import { ShortList } from './ShortList';

/** Asks for one moment at a time, and skips those that the reader has already left. */
function useMoment(run: Run, wantedNs: number, event?: number) {
  const [answer, setAnswer] = useState<{
    run?: Run;
    atNs?: number;
    event?: number;
    moment?: Moment;
    error?: string;
  }>({});
  const asking = useRef(false);
  const current = answer.run === run && answer.atNs === wantedNs && answer.event === event;
  useLayoutEffect(() => {
    if (current || asking.current) return;
    asking.current = true;
    run
      .look(Math.min(wantedNs, run.endNs), event)
      .then(
        (moment) => ({ moment }),
        (error) => ({ error: messageOf(error) }),
      )
      .then((result) => {
        asking.current = false;
        setAnswer({ run, atNs: wantedNs, event, ...result });
      });
  });
  return { ...(answer.run === run ? answer : {}), current };
}

interface Props {
  run: Run;
  moment: Moment;
  width: number;
}

function State({ run, moment, width }: Props) {
  const tables = logTables(run, moment, scope.value, Math.max(2, Math.floor((width - 134) / 54)));
  const chosen = selection.value?.run === run ? selection.value.message : -1;
  return (
    <>
      {tables.map((table) => (
        <Logs key={table.name} run={run} table={table} />
      ))}
      {tables.length > 0 && (
        <ul class="legend">
          <li data-mark="committed">committed</li>
          <li data-mark="failed">diverges</li>
          <li data-mark="lost">committed, but the leader lacks it</li>
          {tables.some(({ indices }) => indices.some((index, i) => index > indices[0] + i)) && (
            <li>… entries left out</li>
          )}
          {moment.logsAtNs !== moment.timeNs && (
            <li>as last recorded, at {instant(moment.logsAtNs)}</li>
          )}
        </ul>
      )}
      <Facts run={run} moment={moment} />
      {run.lines && (
        <ShortList
          label="Log lines"
          items={run.lines.filter((line) => line.timeNs <= moment.timeNs).reverse()}
          countMax={8}
        >
          {({ timeNs, node, text }) => (
            <div class="line">
              <time>{instant(timeNs)}</time>
              {run.nodes[node].name}: {text}
            </div>
          )}
        </ShortList>
      )}
      {(!run.excerpt || contains(run.excerpt, moment.timeNs)) && (
        <ShortList label="Messages in flight" items={[...moment.inFlight].reverse()} countMax={4}>
          {(message) => (
            <Button
              class="line"
              aria-current={message === chosen}
              onClick={() => selectMessage(run, message)}
            >
              <time>{instant(run.messages.sentNs[message])}</time>
              {messageTitle(run, message)}
            </Button>
          )}
        </ShortList>
      )}
    </>
  );
}

export function Inspector({ run }: { run: Run }) {
  const [ref, width] = useWidth<HTMLElement>();
  const { moment, error, current } = useMoment(run, timeNs.value, steppedEvent.value);
  return (
    <section ref={ref} aria-label="State" aria-busy={!current}>
      <h2>
        State <span>at {instant(moment?.timeNs ?? timeNs.value)}</span>
      </h2>
      {error && <p class="bad">{error}</p>}
      {moment && <State run={run} moment={moment} width={width} />}
    </section>
  );
}
