// Where servers and clients stand, and the geometry of a split.
import { range } from '../base/collections';
import { majorityOf, serverNames } from './actions';
import { CITIES } from './systems';

export interface Point {
  x: number;
  y: number;
}

export type Form = 'wide' | 'half' | 'narrow';

export interface Layout {
  form: Form;
  width: number;
  height: number;
  centre: Point;
  /** Of the ring, and of a server. */
  ring: number;
  radius: number;
  at: Record<string, Point>;
  /** Of a map: where a place on earth lies. */
  project?: (east: number, north: number) => Point;
}

const FORMS = {
  wide: { width: 750, height: 470, y: 235, ring: 168, radius: 46, client: { x: 68, y: 250 } },
  half: { width: 620, height: 430, y: 215, ring: 150, radius: 43, client: { x: 66, y: 345 } },
  narrow: { width: 370, height: 420, y: 180, ring: 128, radius: 36, client: { x: 28, y: 398 } },
};
/** A map is flatter than a ring, so two fit on a phone at its full width. */
const NARROW_MAP = { ...FORMS.narrow, height: 340, y: 140, client: { x: 28, y: 318 } };

/** `names` are those of the servers, then of the two clients. */
export function layoutOf(form: Form, servers: number, map: boolean, names?: string[]): Layout {
  const narrow = form === 'narrow';
  const { width, height, y, ring, radius, client } = narrow && map ? NARROW_MAP : FORMS[form];
  const centre = { x: width / 2, y };
  const scale = width / 285;
  const project = (east: number, north: number) => ({
    x: (east + 135) * scale,
    y: y + ((narrow ? 10 : 0) - north) * scale * (narrow ? 1.7 : 1.15),
  });
  // The largest minority stands on the left, so an upright line cuts it off.
  const onRing = (i: number) => {
    const angle = Math.PI + ((i - (servers - majorityOf(servers) - 1) / 2) * 2 * Math.PI) / servers;
    return { x: centre.x + ring * Math.cos(angle), y: y - ring * Math.sin(angle) };
  };
  const clientY = map && !narrow ? height - (form === 'half' ? 30 : 72) : client.y;
  const points = [
    ...range(servers).map((i) => (map ? project(CITIES[i].east, CITIES[i].north) : onRing(i))),
    { x: client.x, y: clientY },
    { x: width - client.x, y: clientY },
  ];
  const keys = names ?? [...serverNames(servers), 'A', 'B'];
  return {
    form,
    width,
    height,
    centre,
    ring,
    radius: radius * (map ? 0.78 : servers > 7 ? 0.76 : servers > 5 ? 0.88 : 1),
    at: {
      controller: map ? project(60, 52) : { x: width - (narrow ? 36 : 110), y: 52 },
      ...Object.fromEntries(keys.map((name, i) => [name, points[i] ?? centre])),
    },
    project: map ? project : undefined,
  };
}

/** The points p with p · normal = offset. */
export interface Line {
  normal: Point;
  offset: number;
}

/** Positive on the side that the normal points to. */
export const distanceFrom = ({ normal, offset }: Line, { x, y }: Point) =>
  x * normal.x + y * normal.y - offset;

export function lineThrough(a: Point, b: Point): Line {
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const normal = { x: (a.y - b.y) / length, y: (b.x - a.x) / length };
  return { normal, offset: a.x * normal.x + a.y * normal.y };
}

/** The line with the widest margin that has `side` on its positive side; none if there is none. */
export function lineBetween(side: Point[], others: Point[]): Line | undefined {
  let best: Line | undefined;
  let widest = 0;
  for (const degrees of side.length && others.length ? range(360) : []) {
    const angle = (degrees * Math.PI) / 180;
    const normal = { x: Math.cos(angle), y: Math.sin(angle) };
    const along = (point: Point) => distanceFrom({ normal, offset: 0 }, point);
    const [near, far] = [Math.min(...side.map(along)), Math.max(...others.map(along))];
    if (near - far > widest) {
      widest = near - far;
      best = { normal, offset: (near + far) / 2 };
    }
  }
  return best;
}

/** The place on a line that has the most room for a client, whose words stand above it. */
function placeOn(line: Line, layout: Layout): Point {
  const { width, height, radius, at } = layout;
  const { normal, offset } = line;
  const places = range(2 * (width + height))
    .map((i) => i - width - height)
    .map((along) => ({
      x: normal.x * offset - normal.y * along,
      y: normal.y * offset + normal.x * along,
    }))
    .filter(({ x, y }) => x > radius && x < width - radius && y > 80 && y < height - 42);
  const servers = Object.keys(at).filter((name) => /^n\d/.test(name));
  const room = ({ x, y }: Point) =>
    Math.min(...servers.map((name) => Math.hypot(at[name].x - x, at[name].y - (y - 20))));
  return places.sort((a, b) => room(b) - room(a))[0] ?? layout.centre;
}

/** The line of a split, if one has everybody on the right side, and the layout that goes with it:
 * a client that reaches both sides stands on the line. */
export function withSplit(layout: Layout, side: string[], others: string[], clients: string[]) {
  const pointsOf = (names: string[]) => names.flatMap((name) => layout.at[name] ?? []);
  const line = lineBetween(pointsOf(side), pointsOf(others));
  const [bridge] = clients.filter((name) => !side.includes(name) && !others.includes(name));
  if (!line || !bridge) return { line, layout };
  return { line, layout: { ...layout, at: { ...layout.at, [bridge]: placeOn(line, layout) } } };
}

export const between = (a: Point, b: Point, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});

/** A path along a circle, clockwise from the top. `from` and `to` are shares of a turn. */
export function arc(radius: number, from: number, to: number): string {
  const end = Math.min(to, from + 0.999);
  const point = (share: number) =>
    `${(radius * Math.sin(2 * Math.PI * share)).toFixed(2)} ${(-radius * Math.cos(2 * Math.PI * share)).toFixed(2)}`;
  return `M${point(from)}A${radius} ${radius} 0 ${end - from > 0.5 ? 1 : 0} 1 ${point(end)}`;
}
