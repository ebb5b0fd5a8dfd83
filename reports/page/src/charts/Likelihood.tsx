// How likely the violation was over time: the curve of `fallacy explain --inevitable`.
import { useMemo, useState } from 'preact/hooks';
import { Button } from '../base/controls';
import { instant, percent } from '../base/format';
import { useAsync } from '../base/hooks';
import type { Inevitable, Run } from '../engine/types';
import { goTo, timeNs } from '../state/view';
import { Chart } from './Chart';
import type { Plot } from './plot';

/** Up to this size the curve is computed without being asked for. */
const CHEAP_EVENTS_MAX = 500;
const JUMPS_MAX = 4;

/** The largest rises that exceed the uncertainty of the estimate, in order of time. */
function jumpsOf({ points }: Inevitable) {
  return points
    .slice(1)
    .map((after, i) => ({ before: points[i], after, rise: after.share - points[i].share }))
    .filter(({ before, after }) => after.share > before.high)
    .sort((a, b) => b.rise - a.rise)
    .slice(0, JUMPS_MAX)
    .sort((a, b) => a.after.timeNs - b.after.timeNs)
    .map(({ before, after }) => ({
      timeNs: after.timeNs,
      text: `The likelihood has risen from ${percent(before.share)} to ${percent(after.share)}.`,
    }));
}

const plotOf = ({ points }: Inevitable, run: Run): Plot => ({
  title: 'Share of reseeded runs with the violation (95 % interval)',
  xs: points.map((point) => point.timeNs),
  domain: [0, 1.02 * (run.violation?.timeNs || run.endNs)],
  series: [{ label: '', ys: points.map((point) => point.share) }],
  band: [points.map((point) => point.low), points.map((point) => point.high)],
  yMax: 1,
  formatX: instant,
  formatY: percent,
});

function Curve({ run, curve }: { run: Run; curve: Inevitable }) {
  const plot = useMemo(() => plotOf(curve, run), [curve, run]);
  const lines = jumpsOf(curve);
  if (curve.decisive)
    lines.push({ ...curve.decisive, text: `Decisive event: ${curve.decisive.text}` });
  if (curve.certainFromNs !== null)
    lines.push({
      timeNs: curve.certainFromNs,
      text: 'Nearly certain: from here on, at least 95 % of the reseeded runs had the violation.',
    });
  function show(atNs: number) {
    goTo(atNs);
    scrollTo(0, 0);
  }
  return (
    <>
      <Chart plot={plot} marker={timeNs.value} onPick={(_, nearest) => show(plot.xs[nearest])} />
      {lines
        .sort((a, b) => a.timeNs - b.timeNs)
        .map((line) => (
          <Button key={line.text} class="line" onClick={() => show(line.timeNs)}>
            <time>{instant(line.timeNs)}</time>
            {line.text}
          </Button>
        ))}
    </>
  );
}

function Computation({ run, onStop }: { run: Run; onStop: () => void }) {
  const { value, error, pending } = useAsync((signal) => run.inevitable({ signal }), [run]);
  if (pending)
    return (
      <p class="row actions" aria-busy="true">
        Running reseeded variants… <Button onClick={onStop}>Stop</Button>
      </p>
    );
  if (value?.points.length) return <Curve run={run} curve={value} />;
  return (
    <p>{error ?? 'The page has no curve for this run. fallacy report --inevitable adds one.'}</p>
  );
}

export function Likelihood({ run }: { run: Run }) {
  const [wanted, setWanted] = useState(!run.live || run.result.events <= CHEAP_EVENTS_MAX);
  return (
    <section aria-label="Likelihood">
      <h2>When did the violation become inevitable?</h2>
      {wanted ? (
        <Computation run={run} onStop={() => setWanted(false)} />
      ) : (
        <p class="row actions">
          <Button onClick={() => setWanted(true)}>Run reseeded variants</Button>
          The simulator continues the run from many points in time, each time with new random
          numbers.
        </p>
      )}
    </section>
  );
}
