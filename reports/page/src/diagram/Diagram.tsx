// The space-time diagram: for each run a caption and a picture, and beside a story its steps.

import { batch } from '@preact/signals';
import { useCallback, useState } from 'preact/hooks';
import { instant } from '../base/format';
import { useWidth } from '../base/hooks';
import { clamp, lengthNs } from '../base/span';
import type { Run } from '../engine/types';
import { lessonStep } from '../state/place';
import { headline, runs } from '../state/runs';
import { currentScenes } from '../state/scenes';
import { phone } from '../state/screen';
import {
  chosenNode,
  concealed,
  fold,
  goTo,
  pan,
  timeNs as selectedNs,
  selectMessage,
  zoom,
} from '../state/view';
import { captionFigures, valueIn } from '../words/figures';
import { Canvas } from './Canvas';
import { useGestures } from './gestures';
import { noteMarks } from './Legend';
import { drawMoment, drawScene } from './marks/draw';
import type { Scene } from './marks/scene';
import { type Picked, pick } from './pick';
import { Story } from './Story';
import type { Point, Surface } from './surface/surface';

/** The pixels of the first screen that header, headline and scrubber use. */
const SURROUNDINGS = { desktop: 310, phone: 400, lesson: 70 };

function Caption({ run, name }: { run: Run; name: string }) {
  if (concealed.value)
    return (
      <figcaption>
        <b>The run so far</b>
      </figcaption>
    );
  return (
    <figcaption>
      <b>{name}</b>
      {captionFigures(runs.value).map((figure) => {
        const value = valueIn(run, figure);
        return (
          <span key={figure.label} title={figure.clause(value).join('')}>
            <b class={figure.bad && value > 0 ? 'bad' : ''}>
              {figure.value(run.result.measures, run) === undefined ? '–' : figure.format(value)}
            </b>{' '}
            {(value === 1 && figure.singular) || figure.label}
          </span>
        );
      })}
    </figcaption>
  );
}

function select(run: Run, { lane, onName, message, timeNs }: Picked) {
  if (onName) {
    if (lane) fold(run.groups[lane.group].name, lane.nodes.length === 1);
    return;
  }
  selectMessage(run, message);
  if (lane?.nodes.length === 1) chosenNode.value = lane.nodes[0];
  goTo(timeNs);
}

function Tip({ scene, at }: { scene: Scene; at: Point }) {
  const { text, lane, onName } = pick(scene, at);
  const words =
    onName && lane ? `Click to ${lane.nodes.length > 1 ? 'unfold' : 'fold'} this group` : text;
  const [x, y] = scene.vertical ? [at[1], at[0]] : at;
  return words ? (
    <div class="tip" style={{ left: clamp(x + 12, 0, scene.width - 280), top: y + 16 }}>
      {words}
    </div>
  ) : null;
}

function SelectedTime({ scene }: { scene: Scene }) {
  const atNs = selectedNs.value;
  return (
    <Canvas
      class="moment"
      width={scene.width}
      height={scene.height}
      draw={(surface) => drawMoment(surface, scene, atNs)}
    />
  );
}

function Picture({ scene, run, index }: { scene: Scene; run: Run; index: number }) {
  const { scale } = scene;
  const [pointer, hover] = useState<Point | null>(null);
  const draw = useCallback(
    (surface: Surface) => noteMarks(index, drawScene(surface, scene)),
    [scene, index],
  );
  const gestures = useGestures(scene.vertical, {
    hover,
    tap: (at) => batch(() => select(run, pick(scene, at))),
    pan: (pixels) => pan((pixels * lengthNs(scale.view)) / (scale.end - scale.start)),
    zoom: (factor, along) => zoom(factor, scale.time(along)),
  });
  const label = `Space-time diagram from ${instant(scale.view.fromNs)} to ${instant(scale.view.untilNs)}. ${headline.value.runNames[index]}`;
  return (
    <>
      <Canvas
        role="img"
        aria-label={label}
        width={scene.width}
        height={scene.height}
        draw={draw}
        {...gestures}
      />
      <SelectedTime scene={scene} />
      {pointer && <Tip scene={scene} at={pointer} />}
    </>
  );
}

export function Diagram() {
  const [ref, width] = useWidth();
  const room =
    document.documentElement.clientHeight -
    SURROUNDINGS[phone.value ? 'phone' : 'desktop'] -
    (lessonStep.value ? SURROUNDINGS.lesson : 0);
  const scenes = width ? currentScenes(width, clamp(room, 380, 800), phone.value) : [];
  return (
    <div ref={ref} class="diagram">
      {scenes.map((scene, i) => (
        <figure key={i} style={{ width: phone.value ? scene.width : undefined }}>
          <Caption
            run={runs.value[i]}
            name={i && lessonStep.value?.knobs.length ? 'Your attempt' : headline.value.runNames[i]}
          />
          <div class="picture">
            <Picture scene={scene} run={runs.value[i]} index={i} />
            {scene.steps.length > 0 && <Story scene={scene} run={runs.value[i]} />}
          </div>
        </figure>
      ))}
    </div>
  );
}
