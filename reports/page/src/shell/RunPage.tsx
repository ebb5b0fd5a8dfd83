// The page of one run or two, in the order of reading: outcome, diagram, causes, changes, charts.

import { useLayoutEffect } from 'preact/hooks';
import { unique } from '../base/collections';
import { Button, Disclosure, setter } from '../base/controls';
import { instant, list } from '../base/format';
import { usePainted } from '../base/hooks';
import { Likelihood } from '../charts/Likelihood';
import { RunCharts } from '../charts/RunCharts';
import { Controls } from '../diagram/Controls';
import { Diagram } from '../diagram/Diagram';
import { inScope } from '../diagram/marks/roles';
import { Scrubber } from '../diagram/Scrubber';
import { describeLeader } from '../engine';
import type { Run } from '../engine/types';
import { goToStep, Lesson } from '../lesson/Lesson';
import { Worksheet } from '../lesson/Worksheet';
import { CauseStrip, Witness } from '../panels/Causes';
import { History } from '../panels/History';
import { Inspector } from '../panels/Inspector';
import { LISTINGS } from '../panels/listing';
import { Measures, Verdicts } from '../panels/Results';
import { embedded, lessonStep } from '../state/place';
import { playing } from '../state/playback';
import { headline, runs } from '../state/runs';
import { phone } from '../state/screen';
import { engine } from '../state/session';
import {
  concealed,
  focus,
  focusedRun,
  latestEvent,
  scope,
  selection,
  steppedEvent,
  story,
} from '../state/view';
import { Sweep } from '../study/Sweep';
import { withChanges } from '../whatif/changes';
import { Editor } from '../whatif/Editor';
import { MessageActions } from '../whatif/MessageActions';
import { WhatIf } from '../whatif/WhatIf';
import { lastingOutage } from '../words/headline';
import { changeWords } from '../words/premise';
import { Footer } from './Footer';
import { Headline } from './Headline';
import { onKeyDown, SHORTCUTS } from './keyboard';

/** Of all that happens at one time, a cause or a new leader says the most. */
function highlightAt(run: Run, atNs: number) {
  const { violation, roles, nodes } = run;
  const cause = violation?.causes.findLast((each) => each.timeNs === atNs);
  const span = roles.find(
    (each) => each.fromNs === atNs && each.role === 'leader' && inScope(each, scope.value),
  );
  return cause?.text ?? (span && describeLeader(run, nodes[span.node].name));
}

/** The latest event at the selected time. A screen reader announces it. */
function LatestEvent({ run }: { run: Run }) {
  const events = LISTINGS.Events(run);
  const row = latestEvent.value;
  const highlight =
    steppedEvent.value === undefined && !concealed.value && highlightAt(run, events.timesNs[row]);
  return (
    <p class="latest" aria-live={playing.value ? 'off' : 'polite'}>
      {row >= 0 && `${instant(events.timesNs[row], 1000)}: ${highlight || events.text(row)}`}
    </p>
  );
}

function Dock({ run }: { run: Run }) {
  return (
    <div class="dock">
      {selection.value && !concealed.value && <MessageActions {...selection.value} />}
      {phone.value && story.value && run.violation && !selection.value && <CauseStrip run={run} />}
      <Scrubber />
      <Controls run={run} />
    </div>
  );
}

function Panels({ run }: { run: Run }) {
  return (
    <>
      {runs.value.length > 1 && (
        <nav class="tabs which" aria-label="Run to inspect">
          {headline.value.runNames.map((name, i) => (
            <Button key={i} aria-pressed={i === focus.value} onClick={() => setter(focus)(i)}>
              {name}
            </Button>
          ))}
        </nav>
      )}
      {run.violation && <Witness run={run} violation={run.violation} />}
      <div class="columns">
        <Inspector run={run} />
        <History run={run} />
        {lessonStep.value?.kind !== 'task' && <WhatIf run={withChanges(run)} />}
      </div>
      {run.violation && <Likelihood key={run} run={run} />}
      <RunCharts />
    </>
  );
}

function Appendix({ run }: { run: Run }) {
  return (
    <>
      {run.live && <Sweep key={run} run={run} />}
      <section class="about" aria-label="About this scenario">
        <h2>About this scenario</h2>
        <p>{run.lesson || run.why}</p>
        {run.source && <p>Source: {run.source}</p>}

        <Disclosure title="Verdicts">
          <Verdicts />
        </Disclosure>
        <Disclosure title="Measures">
          <Measures />
        </Disclosure>
        {run.live && (
          <Disclosure title="Edit the scenario">
            <Editor key={run.spec.text ?? run.spec.name} run={run} />
          </Disclosure>
        )}
        <Disclosure title="Keyboard">
          {SHORTCUTS.map(({ keys, does }) => (
            <p key={does}>
              <b>{keys.join(', ')}</b> {does}
            </p>
          ))}
        </Disclosure>
      </section>
    </>
  );
}

/** What lies below the first screen waits for the diagram. */
function Details({ run }: { run: Run }) {
  if (!usePainted()) return <div aria-busy="true" />;
  return (
    <>
      <Panels run={run} />
      {!embedded.value && <Appendix run={run} />}
    </>
  );
}

function Notices({ first }: { first: Run }) {
  const changes = first.spec.sets.map((set) => changeWords(first, set));
  const names = runs.value.length > 1 ? ['the first run', 'the second run'] : ['the run'];
  const outages = lessonStep.value
    ? []
    : runs.value.flatMap((run, i) => lastingOutage(run, names[i]));
  return (
    <>
      {changes.length > 0 && <p class="reason">The scenario was changed: {list(changes)}.</p>}
      {unique([...runs.value.flatMap((run) => run.notices), ...outages]).map((notice) => (
        <p key={notice} class="notice">
          {notice}
        </p>
      ))}
    </>
  );
}

export function RunPage({ first }: { first: Run }) {
  const run = focusedRun.value;
  const step = lessonStep.value;
  useLayoutEffect(() => {
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
  return (
    <>
      {step && <Worksheet run={first} />}
      <div>
        {step ? (
          <Lesson run={first} step={step} />
        ) : (
          <Headline
            onLesson={
              first.live && first.steps.length && runs.value.length === 1
                ? () => goToStep(first, 1)
                : undefined
            }
          />
        )}
        <Notices first={first} />
        {run.account?.map(({ title, text }) => (
          <section key={title} class="account">
            <h3>{title}</h3>
            <pre>{text}</pre>
          </section>
        ))}
        <Diagram />
        <Dock run={run} />
      </div>
      <LatestEvent run={run} />
      {run.excerpt && (
        <p class="notice excerpt">
          This file has the run’s messages only from {instant(run.excerpt.fromNs)} to{' '}
          {instant(run.excerpt.untilNs)}. For all of them:{' '}
          <code>{engine.command(run.spec, 'report', '--out', 'run.html')}</code>
        </p>
      )}
      {!concealed.value && <Details run={run} />}
      <Footer run={run} />
    </>
  );
}
