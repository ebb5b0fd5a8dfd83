// The grid, the times and the names of the lanes.
import { shorten } from '../../base/format';
import { clamp } from '../../base/span';
import { NAME_LENGTH_MAX, NAME_ROW, nameRowsOf, ZONE_LENGTH_MAX } from '../layout/frame';
import { line, type Type, textWidth } from '../surface/surface';
import type { Pen, Scene } from './scene';

const SMALL: Type = { colour: 'secondary', size: 10.5 };

const ticksOf = (scene: Scene) =>
  scene.scale.ticks(scene.vertical ? (scene.steps.length ? 14 : 40) : 84);

export function drawGrid(pen: Pen, scene: Scene) {
  for (const { timeNs, text } of ticksOf(scene)) {
    const along = Math.round(scene.scale.pixel(timeNs)) + 0.5;
    line(pen, [along, scene.near], [along, scene.far], { stroke: 'grid' });
    if (!scene.labelsAxis) continue;
    if (scene.vertical) pen.label(text, [along, 0], SMALL);
    else pen.label(text, [along, scene.far + 10], { ...SMALL, align: 'center' });
  }
}

/** "controller2" becomes "cont2": the number distinguishes the lanes. */
export function abbreviate(name: string, lengthMax: number): string {
  if (name.length <= lengthMax) return name;
  const digits = name.includes('×') ? '' : (/\d*$/.exec(name)?.[0] ?? '');
  const room = Math.max(1, lengthMax - digits.length);
  return name.split(' ×')[0].slice(0, room < 10 ? Math.min(room, 4) : room) + digits;
}

export function drawLaneNames(pen: Pen, { lanes, scale, pitch, vertical, width }: Scene) {
  const rows = nameRowsOf(lanes, pitch);
  lanes.forEach(({ label, zone, centre, client, system }, i) => {
    const type: Type = { colour: client ? 'secondary' : 'text', size: 12, bold: !client };
    const newZone =
      zone === lanes[i - 1]?.zone && system === lanes[i - 1].system
        ? ''
        : shorten(zone, ZONE_LENGTH_MAX);
    if (vertical) {
      const name = abbreviate(label, Math.floor((rows * pitch - 3) / textWidth('n', 11.5)));
      const half = textWidth(name, 11.5) / 2;
      const top = scale.start - 10 - (i % rows) * NAME_ROW;
      const across = clamp(centre, half, width - half);
      pen.text(name, [top, across], { ...type, size: 11, align: 'center', halo: true });
      const above = scale.start - 12 - rows * NAME_ROW;
      if (newZone) pen.label(newZone, [above, centre], { ...SMALL, align: 'center' });
    } else {
      pen.text(abbreviate(label, NAME_LENGTH_MAX), [0, centre], type);
      if (newZone) pen.text(newZone, [scale.start - 8, centre], { ...SMALL, align: 'end' });
    }
  });
}
