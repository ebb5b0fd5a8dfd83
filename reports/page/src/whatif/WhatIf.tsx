import { Button } from '../base/controls';
import type { Run } from '../engine/types';
import { lessonStep } from '../state/place';
import { runs, specs } from '../state/runs';
import { rerun } from '../state/session';
import { changesOf, undo } from './changes';
import { FaultActions } from './FaultActions';
import { Settings } from './Settings';

export function WhatIf({ run }: { run: Run }) {
  const second = runs.value.at(1);
  return (
    <section class="what-if" aria-label="What if">
      <h2>What if</h2>
      {second && (
        <p class="row">
          {changesOf(second).length > 1 && (
            <Button class="link" onClick={() => undo(second)}>
              Undo the last change
            </Button>
          )}
          <Button class="link" onClick={() => rerun([specs.value[0]])}>
            Back to the original
          </Button>
          {!lessonStep.value && (
            <Button class="link" onClick={() => rerun([second.spec])}>
              Keep the second run
            </Button>
          )}
        </p>
      )}
      {run.live ? (
        <>
          <p>Select a message to drop, delay or duplicate it.</p>
          <FaultActions run={run} />
          <Settings run={run} />
        </>
      ) : (
        <p>
          This run is a recording, which the page cannot change. Export its scenario, change it, and
          give both to <code>fallacy report --compare</code>.
        </p>
      )}
    </section>
  );
}
