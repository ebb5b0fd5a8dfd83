// The geometry of the diagram's three forms. Marks use two coordinates, along time and across the
// lanes; in a vertical frame time runs down.

import { sum } from '../../base/collections';
import { shorten } from '../../base/format';
import { clamp } from '../../base/span';
import type { RunData, Span } from '../../engine/types';
import { textWidth } from '../surface/surface';
import { type Folds, type Lane, lanesOf } from './lanes';
import { evenScale, type Scale, trueScale } from './scale';
import { type StoryStep, storySteps } from './story';
import { unchangedSystems } from './systems';

export interface Stage {
  runs: RunData[];
  view: Span;
  /** The moments of a story, which has even time. Null: true time. */
  momentsNs: number[] | null;
  folds: Folds;
  phone: boolean;
  /** A few lanes may lie further apart, to leave room for data. */
  roomy?: boolean;
  /** Pixels for all frames together. Many lanes or steps exceed the height. */
  width: number;
  height: number;
}

export interface PlacedLane extends Lane {
  centre: number;
}

export interface Frame {
  run: RunData;
  vertical: boolean;
  width: number;
  height: number;
  scale: Scale;
  /** Frames share one axis, which only one of them labels. */
  labelsAxis: boolean;
  lanes: PlacedLane[];
  /** By node. */
  laneOf: PlacedLane[];
  /** The distance between lanes, and the outer edges of the first and the last. */
  pitch: number;
  near: number;
  far: number;
  /** The text beside a story. */
  steps: StoryStep[];
}

export const NAME_LENGTH_MAX = 16;
export const ZONE_LENGTH_MAX = 10;
export const NAME_ROW = 12;
const NAME_ROWS_MAX = 4;
export const RIGHT_MARGIN = 8;
/** What a story's step needs beside its text: the time and the logs in miniature. */
const STEP_MARGINS = 190;
const ZONE_GAP = 0.2;
const SYSTEM_GAP = 0.7;
const LABEL_ROW = 20;
const CAPTION_ROW = 26;
const TIME_COLUMN = 54;

/** The room for lane names. Scrubber and charts leave the same room, so their axes align. */
export function gutterOf(runs: RunData[]): number {
  const widths = runs
    .flatMap((run) => [Infinity, 0].flatMap((most) => lanesOf(run, new Map(), most)))
    .map(
      ({ label, zone }) =>
        textWidth(shorten(label, NAME_LENGTH_MAX), 12.5) +
        textWidth(shorten(zone, ZONE_LENGTH_MAX), 10.5),
    );
  return Math.ceil(Math.max(60, ...widths)) + 18;
}

/** A gap separates systems, and zones unless most zones have a single lane. In units of the pitch. */
function gapsBefore(lanes: Lane[]): number[] {
  const borders = lanes.map((lane, i) => Number(i > 0 && lane.zone !== lanes[i - 1].zone));
  return borders.map((border, i) =>
    i > 0 &&
    lanes[i].system !== lanes[i - 1].system &&
    !(lanes[i].unchanged || lanes[i - 1].unchanged)
      ? SYSTEM_GAP
      : 2 * sum(borders) < lanes.length
        ? border * ZONE_GAP
        : 0,
  );
}

const extent = (lanes: Lane[]) => lanes.length + sum(gapsBefore(lanes));

function place(unplaced: Lane[], near: number, pitch: number) {
  const gaps = gapsBefore(unplaced);
  const laneOf: PlacedLane[] = [];
  let far = near;
  const lanes = unplaced.map((lane, i) => {
    far += (1 + gaps[i]) * pitch;
    const placed = { ...lane, centre: Math.round(far - pitch / 2) };
    for (const node of lane.nodes) laneOf[node] = placed;
    return placed;
  });
  return { lanes, laneOf, pitch, near, far: Math.round(far) };
}

const scaleOf = ({ view, momentsNs }: Stage, start: number, end: number, steps?: StoryStep[]) =>
  momentsNs ? evenScale(view, start, end, momentsNs, steps) : trueScale(view, start, end);

/** Time runs to the right, and runs are stacked. */
function stacked(stage: Stage): Frame[] {
  const { runs, width } = stage;
  const lanes = runs.map((run) =>
    lanesOf(run, stage.folds, runs.length > 1 ? 9 : 16, unchangedSystems(runs)),
  );
  const room = stage.height - runs.length * (LABEL_ROW + CAPTION_ROW) - LABEL_ROW;
  const pitch = clamp(room / sum(lanes.map(extent)), 22, stage.roomy ? 84 : 54);
  const scale = scaleOf(stage, gutterOf(runs), width - RIGHT_MARGIN);
  return runs.map((run, i) => {
    const placed = place(lanes[i], LABEL_ROW, pitch);
    const labelsAxis = i === runs.length - 1;
    const height = placed.far + (labelsAxis ? LABEL_ROW : 4);
    return { run, vertical: false, width, height, scale, labelsAxis, steps: [], ...placed };
  });
}

/** Above narrow lanes, names take turns in several rows, so that they need not be cut. */
export const nameRowsOf = (lanes: Lane[], pitch: number) =>
  clamp(
    Math.ceil(Math.max(...lanes.map(({ label }) => textWidth(label, 11.5) + 3)) / pitch),
    1,
    NAME_ROWS_MAX,
  );

/** Time runs down, and runs are side by side within `width`. */
function upright(stage: Stage, width: number, steps: StoryStep[]): Frame[] {
  const { runs } = stage;
  const share = Math.floor((width - TIME_COLUMN) / runs.length);
  const lanes = runs.map((run) =>
    lanesOf(run, stage.folds, Math.max(6, share / 42), unchangedSystems(runs)),
  );
  const pitches = lanes.map((own) => (share - 8) / extent(own));
  const nameRows = Math.max(...lanes.map((own, i) => nameRowsOf(own, pitches[i])));
  const start =
    LABEL_ROW + (nameRows - 1) * NAME_ROW + (lanes.flat().some((lane) => lane.zone) ? 14 : 2);
  const scale = scaleOf(stage, start, stage.height - CAPTION_ROW - 8, steps);
  return runs.map((run, i) => {
    const labelsAxis = i === 0;
    const near = labelsAxis ? TIME_COLUMN : 0;
    const placed = place(lanes[i], near + 4, pitches[i]);
    const height = Math.ceil(scale.end) + 8;
    return {
      run,
      vertical: true,
      width: near + share,
      height,
      scale,
      labelsAxis,
      steps,
      ...placed,
    };
  });
}

/** One frame for each run. */
export function layOut(stage: Stage): Frame[] {
  if (stage.phone) return upright(stage, stage.width, []);
  if (!stage.momentsNs || stage.runs.length > 1) return stacked(stage);
  const width = Math.round(stage.width * 0.42);
  return upright(
    stage,
    width,
    storySteps(stage.runs[0], stage.view, stage.width - width - STEP_MARGINS),
  );
}
