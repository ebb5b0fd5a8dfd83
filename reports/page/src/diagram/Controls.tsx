// The row below the diagram: step, play, zoom, form, and the filters.

import { useState } from 'preact/hooks';
import { Button, Checkbox, Search, Select, setter } from '../base/controls';
import { MessageClass, type Run } from '../engine/types';
import { lessonStep } from '../state/place';
import { playing, togglePlay } from '../state/playback';
import { scopes, violated } from '../state/runs';
import {
  clocks,
  concealed,
  fold,
  folds,
  hiddenClasses,
  query,
  STEP_UNITS,
  scope,
  showAll,
  showStory,
  stepBy,
  stepUnit,
  story,
  zoom,
} from '../state/view';
import { Legend } from './Legend';
import { membersOf } from './layout/lanes';

const CLASSES: [string, number][] = [
  ['data', MessageClass.data],
  ['election', MessageClass.election],
  ['keep-alive', MessageClass.keepAlive],
  ['client', MessageClass.client],
];

function Filters({ run }: { run: Run }) {
  const hidden = hiddenClasses.value;
  function show(kind: number, on: boolean) {
    hiddenClasses.value = on ? hidden.filter((other) => other !== kind) : [...hidden, kind];
  }
  return (
    <div class="filters">
      <Search label="Search, for example: vote n2" value={query.value} onChange={setter(query)} />
      <span class="row">
        <b>Messages</b>
        {CLASSES.map(([label, kind]) => (
          <Checkbox
            key={kind}
            label={label}
            on={!hidden.includes(kind)}
            onChange={(on) => show(kind, on)}
          />
        ))}
      </span>
      <span class="row">
        <b>Lanes</b>
        {run.groups
          .filter((_, group) => membersOf(run)[group].length > 1)
          .map(({ name }) => (
            <Select
              key={name}
              label={`Lanes of ${name}`}
              value={folds.value.get(name)}
              options={[undefined, true, false]}
              words={(folded) =>
                `${name}: ${folded === undefined ? 'automatic' : folded ? 'folded' : 'unfolded'}`
              }
              onChange={(folded) => fold(name, folded)}
            />
          ))}
      </span>
      <Checkbox label="Each node’s own clock" on={clocks.value} onChange={setter(clocks)} />
    </div>
  );
}

export function Controls({ run }: { run: Run }) {
  const [filtering, setFiltering] = useState(query.peek() !== (lessonStep.peek()?.messages ?? ''));
  const filtered = query.value !== '' || hiddenClasses.value.length > 0;
  return (
    <>
      <div class="controls">
        <span class="buttons">
          <Button class="symbol" aria-label="Step back" onClick={() => stepBy(-1)}>
            ‹
          </Button>
          <Button
            class="symbol play"
            aria-label="Play"
            aria-pressed={playing.value}
            onClick={togglePlay}
          />
          <Button class="symbol" aria-label="Step forward" onClick={() => stepBy(1)}>
            ›
          </Button>
          <Select
            label="Step by"
            value={stepUnit.value}
            options={STEP_UNITS}
            words={(unit) => `by ${unit}`}
            onChange={setter(stepUnit)}
          />
        </span>
        <Legend />
        <span class="buttons">
          {scopes.value.length > 1 && (
            <Select
              label="Partition"
              value={scope.value}
              options={scopes.value}
              onChange={setter(scope)}
            />
          )}
          <Button class="symbol" aria-label="Zoom out" onClick={() => zoom(1 / 2)}>
            −
          </Button>
          <Button class="symbol" aria-label="Zoom in" onClick={() => zoom(2)}>
            +
          </Button>
          <Button onClick={showAll}>Whole run</Button>
          {violated.value && !concealed.value && (
            <Button
              aria-pressed={story.value}
              onClick={() => (story.value ? zoom(1) : showStory())}
            >
              Story
            </Button>
          )}
          <Button aria-expanded={filtering} onClick={() => setFiltering(!filtering)}>
            {filtered ? 'Filter (on)' : 'Filter'}
          </Button>
        </span>
      </div>
      {filtering && <Filters run={run} />}
    </>
  );
}
