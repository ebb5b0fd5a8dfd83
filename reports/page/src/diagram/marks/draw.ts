import { contains } from '../../base/span';
import type { Surface } from '../surface/surface';
import { drawGrid, drawLaneNames } from './axes';
import { drawClocks } from './clocks';
import { drawInFlight, drawMessageNames, drawMessages } from './messages';
import {
  drawCurtain,
  drawDifference,
  drawFaultLabels,
  drawFaults,
  drawSelectedTime,
  drawViolation,
} from './moments';
import { drawOutages, drawReports } from './notes';
import { drawOperations } from './operations';
import { drawLifelines, drawRoles } from './roles';
import { type Mark, type Pen, penFor, type Scene, visible } from './scene';

/** Marks for the reports of one kind, which only the playground has. True if it has drawn them. */
export const ownReports: ((pen: Pen, scene: Scene) => boolean)[] = [];

/** Draws one run in any form, from back to front, and returns the marks that it used. */
export function drawScene(surface: Surface, scene: Scene): Set<Mark> {
  const pen = penFor(surface, scene);
  const { scale } = scene;
  const length = Math.max(0, scale.pixel(visible(scene).untilNs) - scale.start);
  const clipped = (draw: () => void) => pen.clip([scale.start, 0, length, scene.far], draw);

  clipped(() => drawFaults(pen, scene));
  drawGrid(pen, scene);
  drawLaneNames(pen, scene);
  clipped(() => {
    drawLifelines(pen, scene);
    drawMessages(pen, scene);
    drawRoles(pen, scene);
    drawOperations(pen, scene);
    drawOutages(pen, scene);
    if (!ownReports.some((draw) => draw(pen, scene)) && !scene.drawData) drawReports(pen, scene);
  });
  scene.drawData?.(pen, scene);
  drawViolation(pen, scene);
  drawFaultLabels(pen, scene); // First, so that two runs label the same faults.
  drawDifference(pen, scene);
  drawMessageNames(pen, scene);
  drawCurtain(pen, scene);
  pen.flush();
  return pen.marks;
}

/** The marks of the selected time. They have their own layer, so a step redraws nothing else. */
export function drawMoment(surface: Surface, scene: Scene, timeNs: number) {
  const pen = penFor(surface, scene);
  if (contains(visible(scene), timeNs)) {
    drawInFlight(pen, scene, timeNs);
    drawSelectedTime(pen, scene, timeNs);
  }
  if (scene.clocks) drawClocks(pen, scene, timeNs);
  pen.flush();
}
