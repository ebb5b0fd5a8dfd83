// The chain of causes of a violation. Each step moves the diagram.
import { batch } from '@preact/signals';
import { Button } from '../base/controls';
import { instant } from '../base/format';
import { causesOf } from '../diagram/layout/story';
import type { Cause, Run } from '../engine/types';
import { goTo, selectMessage, timeNs } from '../state/view';

export function followCause(run: Run, cause: Cause) {
  batch(() => {
    goTo(cause.timeNs);
    selectMessage(run, cause.messages.at(-1));
  });
}

/** What happened stands out; its trigger and the previous values recede. */
export function CauseText({ cause }: { cause: Cause }) {
  const parts = cause.text.split(/( \((?:was|from) [^)]*\)|, (?:on|as) .*$)/);
  return (
    <span class="cause">
      {parts.map((part, i) => (i % 2 ? <span key={i}>{part}</span> : part))}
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
