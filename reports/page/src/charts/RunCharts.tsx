import { useEffect, useState } from 'preact/hooks';
import { shorten } from '../base/format';
import { endNs, headline, runs } from '../state/runs';
import { goTo, story, timeNs, view } from '../state/view';
import { Chart } from './Chart';
import type { Plot } from './plot';
import { runPlots } from './run-plots';

/** The charts follow the view once it rests, which keeps panning fast. */
const REST_MS = 150;

export function RunCharts() {
  const [plots, setPlots] = useState<Plot[]>();
  const span = story.value ? { fromNs: 0, untilNs: endNs.value } : view.value;
  const shown = runs.value;
  useEffect(() => {
    const names = shown.length > 1 ? headline.value.runNames.map((name) => shorten(name, 28)) : [];
    const timer = setTimeout(() => setPlots(runPlots(shown, span, names)), REST_MS);
    return () => clearTimeout(timer);
  }, [shown, span.fromNs, span.untilNs]);
  return (
    <section aria-label="Charts" aria-busy={!plots}>
      {plots?.map((plot) => (
        <Chart key={plot.title} plot={plot} marker={timeNs.value} onPick={goTo} />
      ))}
    </section>
  );
}
