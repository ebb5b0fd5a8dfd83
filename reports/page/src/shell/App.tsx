import type { ComponentChildren } from 'preact';
import { useEffect, useErrorBoundary } from 'preact/hooks';
import { Button, setter } from '../base/controls';
import { count, duration, number, shorten } from '../base/format';
import { messageOf } from '../base/hooks';
import { EVENTS_MAX } from '../engine/run-data';
import { runs } from '../state/runs';
import { engine, open, type Problem, problem, progress, ready, stop } from '../state/session';
import { concealed } from '../state/view';
import { StudyReport } from '../study/StudyView';
import { Header } from './Header';
import { RunPage } from './RunPage';

const Details = ({ details }: Problem) =>
  details.slice(0, 10).map((line) => <code key={line}>{shorten(line, 500)}</code>);

/** A problem that leaves nothing else to show. */
function Failure(props: Problem) {
  return (
    <div class="failure" role="alert">
      <h1>{shorten(props.message, 300)}</h1>
      <Details {...props} />
      {ready.value && (
        <p class="actions">
          <Button onClick={() => open({ specs: [] })}>Go to the start page</Button>
        </p>
      )}
    </div>
  );
}

/** Progress and problems, above a page that stays usable. */
function Banner() {
  if (progress.value) {
    const { nowNs, events } = progress.value;
    return (
      <div key="progress" class="banner progress actions" aria-busy="true">
        <p>
          Simulating…{' '}
          {events > 0 &&
            `${duration(nowNs)}, ${count(events, 'event')}. The page stops a run after ${number(EVENTS_MAX)} events.`}
        </p>
        <Button onClick={stop}>Stop</Button>
      </div>
    );
  }
  if (!problem.value || !runs.value.length) return null;
  return (
    <div key="problem" class="banner actions" role="alert">
      <p>
        <b class="bad">{problem.value.message}</b>
        <Details {...problem.value} />
      </p>
      <Button onClick={() => setter(problem)(null)}>Close</Button>
    </div>
  );
}

function Content({ start }: { start?: ComponentChildren }) {
  const first = runs.value.at(0);
  const [error, recover] = useErrorBoundary((thrown) => console.error(thrown));
  const title = concealed.value ? 'Lesson' : first?.title; // A title may give the answer away.
  useEffect(() => {
    document.title = first ? `${title} · Fallacy` : 'Fallacy';
  }, [first, title]);
  useEffect(() => recover, [first]);
  if (error)
    return <Failure message="The page cannot show this run." details={[messageOf(error)]} />;
  if (first) return <RunPage first={first} />;
  if (progress.value) return null;
  if (problem.value) return <Failure {...problem.value} />;
  if (!ready.value) return <div aria-busy="true" />;
  return engine.studies.length
    ? engine.studies.map((study) => <StudyReport key={study} study={study} />)
    : start;
}

/** `start` is shown while there is no run and no study. */
export const App = ({
  children,
  start,
}: Partial<Record<'children' | 'start', ComponentChildren>>) => (
  <>
    <Header />
    <Banner />
    <main>
      {children}
      <Content start={start} />
    </main>
  </>
);
