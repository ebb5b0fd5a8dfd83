// Combines the page's state into what the diagram draws, on the screen and in an export.
import { signal } from '@preact/signals';
import { type Frame, layOut } from '../diagram/layout/frame';
import { storyMoments } from '../diagram/layout/story';
import type { Scene } from '../diagram/marks/scene';
import { differenceNs, runs } from './runs';
import {
  clocks,
  curtainNs,
  folds,
  hiddenClasses,
  query,
  scope,
  selection,
  story,
  view,
} from './view';

/** The playground's course sets it. */
export const drawData = signal<Scene['drawData']>(undefined);

function sceneOf(frame: Frame, index: number): Scene {
  return {
    ...frame,

    curtainNs: curtainNs.value,
    differenceNs: index > 0 ? differenceNs.value : null,
    selected: selection.value?.run === frame.run ? selection.value.message : -1,
    hiddenClasses: hiddenClasses.value,
    query: query.value,
    scope: scope.value,
    clocks: clocks.value,
    drawData: drawData.value,
  };
}

export function currentScenes(width: number, height: number, phone: boolean): Scene[] {
  const momentsNs = story.value
    ? [...runs.value.flatMap(storyMoments), differenceNs.value ?? 0]
    : null;
  const stage = { runs: runs.value, view: view.value, folds: folds.value, momentsNs };
  return layOut({ ...stage, width, height, phone, roomy: !!drawData.value }).map(sceneOf);
}
