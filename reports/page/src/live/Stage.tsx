// The picture of a cluster at one moment: servers, clients, messages and the split.
import { useMemo, useState } from 'preact/hooks';
import { range } from '../base/collections';
import { clamp } from '../base/span';
import { ClientFigure, Server } from './Figures';
import { cutOffAt, type Film, type Flight, latest, leaderAt, members, statesAt } from './film';
import { LAND } from './land';
import {
  between,
  distanceFrom,
  type Form,
  type Layout,
  type Line,
  layoutOf,
  lineThrough,
  type Point,
  withSplit,
} from './layout';

const DRAG_MIN = 40;

/** What the reader can do on a stage. A lesson has none of it. */
export interface Hands {
  verbFor(server: string): string;
  touch(server: string): void;
  split(side: string[]): void;
  choose?(flight: Flight | null): void;
  chosen?: Flight | null;
  hints?: boolean;
}

interface Props {
  film: Film;
  at: number;
  form: Form;
  /** Of a lesson step's "show". */
  parts: string[];
  hands?: Hands;
}

export const inFlight = (film: Film, at: number) =>
  film.flights.filter(({ start, end }) => start < at && at < end);

export function messageWords({ actors }: Film, { message: { says, value } }: Flight): string {
  const words: Record<string, string> = {
    vote: 'vote?',
    lead: 'you lead',
    write: `x = ${value}`,
    copy: `${value}`,
    read: 'read?',
    value: `${value}`,
    refused: 'no',
    redirect: `ask ${actors[value]}`,
  };
  return words[says] ?? says;
}

function Messages({ film, at, layout, line, hands }: Props & { layout: Layout; line?: Line }) {
  const flights = inFlight(film, at);
  const anyNews = flights.some(({ message }) => message.news);
  return flights.map((flight) => {
    const { message, start, end, blocked } = flight;
    const chosen = hands?.chosen?.message === message;
    if (anyNews && !message.news && !chosen) return null;
    const [a, b] = [message.from, message.to].map(
      (node) => layout.at[film.actors[node]] ?? layout.centre,
    );
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    const gap = (node: number) =>
      Math.min((node < film.servers ? layout.radius + 4 : 18) / length, 0.4);
    const [from, to] = [between(a, b, gap(message.from)), between(b, a, gap(message.to))];
    const [near, far] = [from, to].map((point) => (line ? distanceFrom(line, point) : 0));
    const wall = !blocked ? 1 : near * far < 0 ? near / (near - far) : 0.6;
    const share = (at - start) / (end - start);
    const point = between(from, to, Math.min(share, wall));
    const stuck = share > wall;
    // It grows as it leaves, so that several do not bury their sender.
    const size = message.news
      ? clamp(Math.hypot(point.x - from.x, point.y - from.y) / 30, 0.3, 1)
      : 1;
    const words = messageWords(film, flight);
    const half = words.length < 3 ? 15 : 10 + 4.6 * words.length;
    return (
      <g
        key={`${message.from} ${message.to} ${message.ordinal} ${start}`}
        class={`mail ${message.says} ${message.news ? 'news' : ''} ${stuck ? 'stuck' : ''}`}
        opacity={stuck ? clamp((2 * (1 - share)) / (1 - wall), 0, 1) : 1}
        onPointerDown={(event) => {
          if (blocked || !hands?.choose) return;
          event.stopPropagation();
          hands.choose(flight);
        }}
      >
        {message.news && <line x1={from.x} y1={from.y} x2={point.x} y2={point.y} />}
        <g
          transform={`translate(${point.x.toFixed(1)} ${point.y.toFixed(1)}) scale(${size.toFixed(2)})`}
        >
          <circle r={chosen ? half + 7 : 18} class={chosen ? 'chosen' : 'reach'} />
          {message.news ? (
            <>
              <rect x={-half} y={-15} width={2 * half} height={30} rx={15} />
              <text y={6}>{words}</text>
            </>
          ) : (
            <circle r={4} class="dot" />
          )}
        </g>
      </g>
    );
  });
}

function Wall({
  line: { normal, offset },
  layout,
  shaded,
}: {
  line: Line;
  layout: Layout;
  shaded?: boolean;
}) {
  const reach = layout.width + layout.height;
  const angle = (Math.atan2(normal.y, normal.x) * 180) / Math.PI;
  return (
    <g transform={`rotate(${angle}) translate(${offset} 0)`}>
      {shaded && <rect y={-reach} width={150} height={2 * reach} fill="url(#shade)" />}
      <line class="wall" y1={-reach} y2={reach} />
    </g>
  );
}

function Ground({ layout }: { layout: Layout }) {
  const { project, centre, ring } = layout;
  if (!project) return <circle class="ring" cx={centre.x} cy={centre.y} r={ring} />;
  const dots = LAND.map(([east, north]) => project(east, north));
  return (
    <path class="land" d={dots.map(({ x, y }) => `M${x.toFixed(1)} ${y.toFixed(1)}h0`).join('')} />
  );
}

function InSync({ points, radius }: { points: Point[]; radius: number }) {
  const mean = (axis: 'x' | 'y') =>
    points.reduce((total, point) => total + point[axis], 0) / points.length;
  const [x, y] = [mean('x'), mean('y')];
  const around = [...points].sort(
    (a, b) => Math.atan2(a.y - y, a.x - x) - Math.atan2(b.y - y, b.x - x),
  );
  const roomy = points.every((point) => Math.hypot(point.x - x, point.y - y) > radius + 28);
  return (
    <g class="in-sync">
      <path
        d={`M${around.map((point) => `${point.x} ${point.y}`).join('L')}Z`}
        stroke-width={2 * radius + 20}
      />
      {roomy && (
        <text x={x} y={y - 3}>
          in sync
          <tspan x={x} dy={19}>
            (ISR)
          </tspan>
        </text>
      )}
    </g>
  );
}

const Hints = ({ layout: { width, height, centre } }: { layout: Layout }) => (
  <g class="hints">
    <text x={width - 4} y={height - 34} text-anchor="end">
      Click a server to crash it
    </text>
    <text x={centre.x - 108} y={height - 14} text-anchor="end">
      Drag a line to split the network
    </text>
    <path d={`M${centre.x - 94} ${height - 10}l14 -44m-9 7l9 -7l3 11`} />
  </g>
);

/** A line that the reader drags over the stage. */
function useDrag(layout: Layout, hands?: Hands) {
  const [ends, setEnds] = useState<[Point, Point]>();
  const far = ends && Math.hypot(ends[1].x - ends[0].x, ends[1].y - ends[0].y) > DRAG_MIN;
  const line = ends && far ? lineThrough(...ends) : undefined;
  function pointOf(event: PointerEvent): Point {
    const matrix = (event.currentTarget as SVGSVGElement).getScreenCTM()?.inverse();
    return new DOMPoint(event.clientX, event.clientY).matrixTransform(matrix);
  }
  const handlers = hands && {
    onPointerDown(event: PointerEvent) {
      if ((event.target as Element).closest('.server') || event.button) return;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      if (hands.chosen) hands.choose?.(null);
      setEnds([pointOf(event), pointOf(event)]);
    },
    onPointerMove: (event: PointerEvent) => ends && setEnds([ends[0], pointOf(event)]),
    onPointerCancel: () => setEnds(undefined),
    onPointerUp() {
      setEnds(undefined);
      if (!line) return;
      const names = Object.keys(layout.at);
      const sides = [1, -1].map((sign) =>
        names.filter((name) => sign * distanceFrom(line, layout.at[name]) > 0),
      );
      const weight = (side: string[]) => side.filter((name) => /^n\d/.test(name)).length;
      hands.split(sides.sort((a, b) => weight(a) - weight(b) || a.length - b.length)[0]);
    },
  };
  return { line, handlers };
}

export function Stage(props: Props) {
  const { film, at, form, parts, hands } = props;
  const map = parts.includes('map') && film.servers <= 5;
  const clients = film.clients.slice(0, 2);
  const names = [...film.names.slice(0, film.servers), ...clients];
  const whole = useMemo(() => layoutOf(form, film.servers, map, names), [form, map, `${names}`]);
  const ground = useMemo(() => <Ground layout={whole} />, [whole]);
  const drag = useDrag(whole, hands);
  const side = cutOffAt(film, at);
  const { line, layout } = useMemo(() => {
    const cuts = latest(film.cuts, at)?.sets;
    const others = film.actors.filter((name, node) => cuts?.[node] && !side.includes(name));
    return withSplit(whole, side, others, clients);
  }, [whole, `${side}`, film.system]);
  const states = statesAt(film, at);
  const leader = leaderAt(film, at);
  const inSync = members(states[leader]?.inSync ?? 0);
  const controller = film.actors.includes('controller') && layout.at.controller;
  return (
    // biome-ignore lint/a11y/useSemanticElements: it is a picture with buttons in it
    <svg
      class={`stage ${form} ${hands ? 'handled' : ''}`}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      role="group"
      aria-label="The cluster"
      {...drag.handlers}
    >
      <linearGradient id="shade">
        <stop offset="0" stop-color="var(--fault)" />
        <stop offset="1" stop-color="var(--fault)" stop-opacity="0" />
      </linearGradient>
      <svg width={layout.width} height={layout.height} aria-hidden="true">
        {line && <Wall line={line} layout={layout} shaded />}
        {map && ground}
        {inSync.length > 0 ? (
          <InSync
            points={inSync.map((server) => layout.at[names[server]])}
            radius={layout.radius}
          />
        ) : (
          !map && ground
        )}
        {line && <Wall line={line} layout={layout} />}
        {drag.line && <Wall line={drag.line} layout={layout} />}
        {hands?.hints && !map && form === 'wide' && <Hints layout={layout} />}
      </svg>
      {controller && (
        <g class="controller" transform={`translate(${controller.x} ${controller.y})`}>
          {!line && side.includes('controller') && <circle class="wall" r={18} />}
          <path d="M0 -12L12 0L0 12L-12 0Z" />
          <text y={-20}>controller</text>
        </g>
      )}
      {parts.includes('clients') &&
        clients.map((client) => (
          <ClientFigure
            key={client}
            {...{ film, at, layout, client }}
            apart={!line && side.includes(client)}
          />
        ))}
      {range(film.servers).map((server) => (
        <Server
          key={server}
          {...{ film, at, layout, parts, hands, server, states, leader }}
          apart={!line && side.includes(names[server])}
        />
      ))}
      {/* biome-ignore lint/a11y/noAriaHiddenOnFocusable: it takes no focus */}
      <g aria-hidden="true">
        <Messages {...props} layout={layout} line={line} />
      </g>
    </svg>
  );
}
