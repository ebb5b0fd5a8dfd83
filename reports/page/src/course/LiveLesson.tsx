// A lesson whose steps have "show" plays on the live cluster, an idea a click. A step plays from
// its "at" for its "for", and waits.
import { batch, computed } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { memoize } from '../base/collections';
import { Button } from '../base/controls';
import { sentence } from '../base/format';
import { useAsync } from '../base/hooks';
import { MS } from '../base/span';
import { lessonSteps, parseDuration } from '../engine/scenario';
import { situated } from '../engine/task';
import type { CatalogueEntry, LessonStep, RunSpec } from '../engine/types';
import { Choices } from '../lesson/Choices';
import { Evidence } from '../lesson/Evidence';
import { sequelOf, stepAddress } from '../lesson/Lesson';
import { Knob } from '../lesson/Task';
import { withSets } from '../link/link';
import { camera } from '../live/cluster';
import { Top } from '../live/Frame';
import { type Film, readFilm } from '../live/film';
import { Logs } from '../live/Logs';
import { films, limit, narrow, now, paused, project, useClock, useKeys } from '../live/player';
import { Stage } from '../live/Stage';
import { storyOf } from '../live/story';
import { STANDARD, SYSTEMS } from '../live/systems';
import { Tradeoff } from '../live/Tradeoff';
import { reducedMotion } from '../state/screen';
import { engine } from '../state/session';
import { settingWords, splitSet } from '../words/premise';
import { Whereabouts } from './Course';

/** A lesson has its own sentences, so the cluster's only keep the clock from hurrying. */
const MOMENT_MS = 500;

const stepsOf = memoize((entry: CatalogueEntry) => lessonSteps(JSON.parse(entry.text)));

/** A link with more keys than these two opens the full view. */
export function liveLessonAt(fragment: string) {
  const pairs = new URLSearchParams(fragment);
  const [run, number] = [pairs.get('run'), Number(pairs.get('step'))];
  const entry = engine.catalogue.find(({ name }) => [run, `${run}.json`].includes(name));
  const step = entry?.live && [...pairs].length === 2 ? stepsOf(entry)[number - 1] : undefined;
  return entry && step?.show.length ? { entry, step, number } : undefined;
}

type Place = NonNullable<ReturnType<typeof liveLessonAt>>;

const over = computed(() => films.value.length > 0 && now.value >= limit.value);

/** Films the runs of a step, and plays its time once it `plays`. */
function usePlay({ entry, step }: Place, variants: string[][], plays: boolean) {
  const { value, error } = useAsync(() => {
    const until = (parseDuration(JSON.parse(entry.text).duration) ?? 0) / MS;
    return Promise.all(
      variants.map(async (sets, i) =>
        readFilm(await camera(i)({ name: entry.name, sets }, 0), { startMs: 0, from: 0, until }),
      ),
    );
  }, [entry, JSON.stringify(variants)]);
  function play() {
    if (!value) return;
    const from = (step.atNs ?? 0) / MS;
    const until = from + (plays ? (step.forNs ?? 0) / MS : 0);
    const story = value.flatMap((film) => storyOf(film, STANDARD, []));
    const cruise = Math.min(...value.map(({ system }) => SYSTEMS[system].cruise));
    batch(() => {
      project(value, [...story, { at: until, title: '', reason: '' }], cruise, MOMENT_MS);
      now.value = reducedMotion.value ? until : from;
      limit.value = until;
      paused.value = false;
    });
  }
  useEffect(play, [value, step, plays]);
  useClock();
  return { play, error, ready: value !== undefined && films.value === value };
}

/** What sets a run apart from the one beside it. */
function captionOf({ step }: Place, shown: Film[], i: number): string {
  if (shown[0].system !== shown[1].system) return SYSTEMS[shown[i].system].name;
  const [path, value] = splitSet(step.sets[0]);
  return step.names[path]?.at(i - 2) ?? (i ? settingWords(path, value) : 'As before');
}

function Pictures({ place }: { place: Place }) {
  // The films of the previous step stay until the new ones are there.
  const shown = films.value.slice(0, place.step.kind === 'change' ? 2 : 1);
  const parts = place.step.show;
  const form = narrow.value ? 'narrow' : shown.length > 1 ? 'half' : 'wide';
  return shown.map((film, i) => (
    <div key={i} class="scene">
      {shown.length > 1 && (
        <div class="caption">
          <h2>{captionOf(place, shown, i)}</h2>
        </div>
      )}
      <Stage {...{ film, parts, form }} at={now.value} />
    </div>
  ));
}

function LogsNow({ parts }: { parts: string[] }) {
  const [film] = films.value;
  return film && <Logs film={film} at={now.value} terms={parts.includes('terms')} />;
}

function Verdict({ spec, step, sets }: { spec: RunSpec; step: LessonStep; sets: string[] }) {
  const { value, error } = useAsync(
    () => engine.checkTask(step, { spec, nodes: [] }, withSets(spec, sets)),
    [`${sets}`],
  );
  if (!value) return <span aria-busy={!error}>{error}</span>;
  return value.solved ? (
    <>
      <b>Solved.</b> {step.because}
    </>
  ) : (
    <>
      <b class="bad">Not yet.</b> {value.reasons.map(sentence).join(' ')}
    </>
  );
}

function Step({ place }: { place: Place }) {
  const { entry, step, number } = place;
  const { kind } = step;
  const spec = useMemo(() => ({ name: entry.name, sets: [] }), [entry]);
  const [chosen, setChosen] = useState<number | null>(null);
  const [attempt, setAttempt] = useState<string[]>([]);
  const variants =
    kind === 'change' ? [[], step.sets] : [kind === 'task' ? situated(step, attempt) : step.sets];
  const asks = kind === 'predict' && chosen === null;
  const { play, error, ready } = usePlay(place, variants, !asks);
  const sequel = sequelOf(entry.name);
  const last = number === stepsOf(entry).length;
  const next = !last
    ? stepAddress(entry.name, number + 1)
    : sequel
      ? stepAddress(sequel.name, 1)
      : '#course';
  const choose = (choice: number) => asks && choice < step.choices.length && setChosen(choice);
  const turn = (path: string, value: string) =>
    setAttempt([
      ...attempt.filter((set) => splitSet(set)[0] !== path),
      ...(value ? [`${path}=${value}`] : []),
    ]);
  useKeys((key) => {
    if (key === 'PageDown' || key === 'ArrowRight') {
      if (asks) setChosen(-1);
      else if (kind === 'task' && !attempt.length) setAttempt(step.sets);
      else location.assign(next);
    } else if (key === 'PageUp' || key === 'ArrowLeft')
      location.assign(stepAddress(entry.name, Math.max(1, number - 1)));
    else if (/^[1-9]$/.test(key)) choose(Number(key) - 1);
    else if (key === ' ') paused.value = !paused.value;
    else if (key === 'r') play();
    else return false;
    return true;
  });
  const told = ready && over.value;
  const paired = kind === 'change';
  return (
    <>
      <main aria-busy={!ready && !error}>
        <div class="sentence" aria-live="polite">
          <h1 class={step.text.length > 75 ? 'long' : ''}>{step.text}</h1>
          {step.terms && <p>{step.terms}</p>}
        </div>
        <div class={paired ? 'taught paired' : 'taught'}>
          <Pictures place={place} />
          <div class="side">
            {step.show.includes('logs') && !paired && <LogsNow parts={step.show} />}
            {step.show.includes('dial') && ready && (
              <Tradeoff
                camera={camera(2)}
                system={films.value[0].system}
                setup={{ ...STANDARD, apart: 'world' }}
              />
            )}
            {kind === 'predict' && (
              <Choices class="answers" {...{ step, chosen }} onChoose={choose} />
            )}
            {step.knobs.map((knob) => (
              <Knob
                key={knob.path}
                {...{ step, knob }}
                text={entry.text}
                sets={attempt}
                onChange={(value) => turn(knob.path, value)}
              />
            ))}
            <p class="because" role="status">
              {error}
              {kind === 'task' && attempt.length > 0 && (
                <Verdict {...{ spec, step }} sets={attempt} />
              )}
              {chosen !== null &&
                chosen >= 0 &&
                (chosen === step.correct ? <b>Correct. </b> : <b class="bad">No. </b>)}
              {kind !== 'task' && !asks && (told || kind === 'predict') && (
                <>
                  {step.because} {told && <Evidence {...{ spec, step }} />}
                </>
              )}
            </p>
          </div>
        </div>
      </main>
      <footer>
        {number > 1 && <a href={stepAddress(entry.name, number - 1)}>‹ Back</a>}
        {!asks && !reducedMotion.value && <Button onClick={play}>Play again</Button>}
        {kind === 'task' && <Button onClick={() => setAttempt(step.sets)}>Show a solution</Button>}
        <a href={`#${new URLSearchParams({ run: entry.name })}`}>Study this run</a>
        <span class="more">
          <a class="next" href={next}>
            {last ? 'Continue' : 'Next'} ›
          </a>
        </span>
      </footer>
    </>
  );
}

export function LiveLesson({ fragment }: { fragment: string }) {
  const place = liveLessonAt(fragment) as Place;
  const { entry, number } = place;
  useMemo(() => {
    films.value = [];
    document.title = 'Lesson · Fallacy';
  }, [entry]);
  return (
    <div class="live teaching">
      <Top>
        <Whereabouts scenario={entry.name} step={number} />
        <nav class="steps" aria-label="Steps of the lesson">
          {stepsOf(entry).map((_, i) => (
            <a
              key={i}
              href={stepAddress(entry.name, i + 1)}
              class={i < number ? 'seen' : ''}
              aria-current={i + 1 === number && 'step'}
            >
              <span class="unseen">Step {i + 1}</span>
            </a>
          ))}
        </nav>
        <nav class="places" aria-label="Pages">
          <a href="#live=raft">Leave the lesson</a>
        </nav>
      </Top>
      <Step key={fragment} place={place} />
    </div>
  );
}
