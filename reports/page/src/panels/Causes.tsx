// The chain of causes of a violation. Each step moves the diagram.
import { batch } from '@preact/signals';
import { Button } from '../base/controls';
import { instant, sentence } from '../base/format';
import type { Cause, Run, Violation } from '../engine/types';
import { goTo, selectMessage, timeNs } from '../state/view';
import { causesOf } from '../words/causes';
import { violationWords } from '../words/findings';

/** The cause before or after the selected time. */
export const adjacentCause = (run: Run, direction: 1 | -1) =>
  causesOf(run)
    .filter((cause) => direction * (cause.timeNs - timeNs.value) > 0)
    .at(direction > 0 ? 0 : -1);

export function followCause(run: Run, cause: Cause) {
  batch(() => {
    goTo(cause.timeNs);
    selectMessage(run, cause.messages.at(-1));
  });
}

/** What happened stands out; its trigger and the previous values recede. */
export function CauseText({ cause }: { cause: Cause }) {
  return (
    <span class="cause">
      {cause.parts.map((part, i) => (i % 2 ? <span key={i}>{part}</span> : part))}
    </span>
  );
}

export function Causes({ run }: { run: Run }) {
  const causes = causesOf(run);
  return (
    <ol aria-label="Causes">
      {causes.map((cause) => (
        <li key={cause}>
          <Button
            class="line"
            aria-current={cause.timeNs === timeNs.value}
            onClick={() => followCause(run, cause)}
          >
            <time class={cause === causes.at(-1) ? 'bad' : ''}>{instant(cause.timeNs)}</time>
            <CauseText cause={cause} />
          </Button>
        </li>
      ))}
    </ol>
  );
}

/** On a phone the list lies below the screen, so this strip steps through the causes. */
export function CauseStrip({ run }: { run: Run }) {
  const [previous, next] = ([-1, 1] as const).map((direction) => adjacentCause(run, direction));
  const causes = causesOf(run).filter((cause) => cause.timeNs === timeNs.value);
  return (
    <div class="cause-strip">
      <Button
        class="symbol"
        aria-label="Previous cause"
        onClick={() => previous && goTo(previous.timeNs)}
      >
        ‹
      </Button>
      <p>
        {causes.length
          ? causes.map((cause) => <CauseText key={cause} cause={cause} />)
          : 'Step through the causes.'}
      </p>
      <Button class="symbol" aria-label="Next cause" onClick={() => next && goTo(next.timeNs)}>
        ›
      </Button>
    </div>
  );
}

/** The violation in plain words, what its check demands, and its whole witness. */
export function Witness({ run, violation }: { run: Run; violation: Violation }) {
  const { check, summary, detail } = violation;
  return (
    <p class="witness">
      <b class="bad">{sentence(violationWords(run) ?? 'a check is violated')}</b> The check{' '}
      <code>{check}</code> {summary ? `requires: ${sentence(summary)}` : 'has found it.'}{' '}
      <b>In detail:</b> {sentence(detail)}
    </p>
  );
}
