// The whole run in miniature, as a slider for the selected time. A frame marks the view.
import { useCallback } from 'preact/hooks';
import { Field } from '../base/controls';
import { instant, parseInstant } from '../base/format';
import { useWidth } from '../base/hooks';
import { lengthNs, MS } from '../base/span';
import type { RunData, Span } from '../engine/types';
import { endNs, gutter, runs } from '../state/runs';
import { phone } from '../state/screen';
import { curtainNs, goTo, scope, timeNs, view } from '../state/view';
import { Canvas } from './Canvas';
import { RIGHT_MARGIN } from './layout/frame';
import { type Scale, trueScale } from './layout/scale';
import { faultsOf } from './marks/moments';
import { circle, type Paint, type Surface } from './surface/surface';

const HEIGHT = 26;

function drawRun(surface: Surface, run: RunData, scale: Scale, top: number, height: number) {
  const middle = top + height / 2;
  function draw(span: Span, thickness: number, paint: Paint) {
    const from = scale.pixel(span.fromNs);
    surface.box(
      [from, middle - thickness / 2, Math.max(1, scale.pixel(span.untilNs) - from), thickness],
      paint,
    );
  }
  for (const fault of faultsOf(run)) draw(fault, height, { fill: 'fault' });
  for (const span of run.roles) {
    if (span.role === 'leader' && span.scope === scope.value) draw(span, 4, { fill: 'leader' });
  }
  if (run.violation)
    circle(surface, [scale.pixel(run.violation.timeNs), middle], 4, { fill: 'failure' });
}

function drawRuns(surface: Surface, width: number) {
  const scale = trueScale({ fromNs: 0, untilNs: endNs.value }, 0, width);
  const height = HEIGHT / runs.value.length;
  surface.clip([0, 0, Math.min(width, scale.pixel(curtainNs.value)), HEIGHT], () => {
    for (const [i, run] of runs.value.entries()) drawRun(surface, run, scale, i * height, height);
  });
}

export function Scrubber() {
  const [ref, width] = useWidth();
  const draw = useCallback(
    (surface: Surface) => drawRuns(surface, width),
    [width, runs.value, curtainNs.value, scope.value],
  );
  const share = (ns: number) => `${(100 * Math.min(ns, endNs.value)) / endNs.value}%`;
  function scrub(event: PointerEvent) {
    const track = event.currentTarget as HTMLElement;
    if (event.type === 'pointerdown') track.setPointerCapture(event.pointerId);
    if (track.hasPointerCapture(event.pointerId)) goTo((event.offsetX / width) * endNs.value);
  }
  const { fromNs, untilNs } = view.value;
  return (
    <div class="scrubber" style={{ marginRight: RIGHT_MARGIN }}>
      <span style={{ width: phone.value ? 72 : gutter.value }}>
        <Field
          label="Go to a time"
          value={instant(timeNs.value)}
          onChange={(text) => goTo(parseInstant(text) ?? timeNs.value)}
        />
      </span>
      <div
        ref={ref}
        role="slider"
        tabIndex={0}
        aria-label="Selected time"
        aria-valuemin={0}
        aria-valuemax={endNs.value / MS}
        aria-valuenow={timeNs.value / MS}
        aria-valuetext={instant(timeNs.value)}
        onPointerDown={scrub}
        onPointerMove={scrub}
      >
        <Canvas width={width} height={HEIGHT} draw={draw} />
        {lengthNs(view.value) < endNs.value && (
          <div
            class="window"
            style={{ left: share(fromNs), right: share(endNs.value - untilNs) }}
          />
        )}
        <div class="now" style={{ left: share(timeNs.value) }} />
      </div>
    </div>
  );
}
