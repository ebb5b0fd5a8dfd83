// A space-time diagram of the last moments. Its axis is watched time, so news get room.
import { useMemo } from 'preact/hooks';
import { range } from '../base/collections';
import { isBad } from './Figures';
import { cutOffAt, type Film, verdictOf } from './film';
import type { Pace } from './pace';
import { now, pace } from './player';

const [WIDTH, HEIGHT, LEFT, TOP] = [1176, 100, 34, 18];
const PIXELS_PER_MS = 0.036;

function drawing(film: Film, { watched }: Pace, lanes: string[], yOf: (actor: string) => number) {
  const x = (at: number) =>
    Math.round(watched(Math.min(Math.max(at, film.from, 0), film.until)) * PIXELS_PER_MS * 10) / 10;
  const bar = (style: string, from: number, until: number, actor: string, half = 3) =>
    until > film.from && (
      <rect
        class={style}
        x={x(from)}
        width={Math.max(x(until) - x(from), 2)}
        y={yOf(actor) - half}
        height={2 * half}
      />
    );
  const step = yOf(lanes[1]) - yOf(lanes[0]);
  const lines = film.flights
    .filter(
      ({ message }) =>
        message.news &&
        [message.from, message.to].every((node) => lanes.includes(film.actors[node])),
    )
    .map(({ message, start, end, blocked }) => {
      const [from, to] = [message.from, message.to].map((node) => yOf(film.actors[node]));
      const share = blocked ? 0.5 : 1;
      const style = blocked ? 'blocked' : /^(vote|yes|no)$/.test(message.says) ? 'election' : '';
      return (
        <path
          key={message}
          class={style}
          d={`M${x(start)} ${from}l${(x(end) - x(start)) * share} ${(to - from) * share}`}
        />
      );
    });
  const roles = film.states.map((states, server) => {
    const roleOf = ({ status, leads, campaigns }: (typeof states)[0]) =>
      status !== 'running' ? status : leads ? 'leader' : campaigns ? 'candidate' : '';
    const changes = states.filter((state, i) => !i || roleOf(state) !== roleOf(states[i - 1]));
    return changes.map(
      (state, i) =>
        roleOf(state) &&
        bar(roleOf(state), state.at, changes[i + 1]?.at ?? film.until, film.names[server]),
    );
  });
  return (
    <g>
      {film.cuts.map(({ at }, i) =>
        cutOffAt(film, at).map(
          (actor) =>
            lanes.includes(actor) &&
            bar('cut', at, film.cuts[i + 1]?.at ?? film.until, actor, step / 2),
        ),
      )}
      {lines}
      {roles}
      {film.operations.map((operation) => {
        const { client, begin, end, writes, value } = operation;
        return (
          begin >= film.from && (
            <g key={operation}>
              {bar(
                isBad(verdictOf(film, operation, end)) ? 'failed' : 'served',
                begin,
                end,
                client,
              )}
              <text x={x(begin)} y={client === lanes[0] ? yOf(client) - 7 : yOf(client) + 16}>
                {writes ? `write ${value}` : 'read'}
              </text>
            </g>
          )
        );
      })}
    </g>
  );
}

export function Strip({ film, onSeek }: { film: Film; onSeek: (at: number) => void }) {
  const { clients } = film;
  const lanes = [
    clients[0],
    ...range(film.servers).map((server) => film.names[server]),
    clients[1],
  ];
  const yOf = (actor: string) => TOP + (lanes.indexOf(actor) * (HEIGHT - TOP)) / (lanes.length - 1);
  const past = useMemo(() => drawing(film, pace.value, lanes, yOf), [film, pace.value]);
  const head = pace.value.watched(now.value) * PIXELS_PER_MS;
  const width = Math.max(0, Math.min(head, WIDTH - LEFT - 4));
  function seek(event: MouseEvent) {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    const x = ((event.clientX - box.left) / box.width) * WIDTH - LEFT;
    onSeek(
      Math.min(pace.value.virtual((head - width + Math.max(x, 0)) / PIXELS_PER_MS), film.until),
    );
  }
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the arrow keys move the clock
    <svg
      class="trail"
      viewBox={`0 0 ${WIDTH} ${HEIGHT + 18}`}
      role="img"
      aria-label="The last moments, with a lane for each server and client"
      onClick={seek}
    >
      {lanes.map((lane) => (
        <g key={lane} transform={`translate(0 ${yOf(lane)})`}>
          <text y={4} font-size={lanes.length > 8 ? 9 : 12}>
            {lane}
          </text>
          <line x1={LEFT} x2={WIDTH} />
        </g>
      ))}
      <svg x={LEFT} width={width} height={HEIGHT + 18} aria-hidden="true">
        <g transform={`translate(${(width - head).toFixed(1)} 0)`}>{past}</g>
      </svg>
      <path class="head" d={`M${LEFT + width} ${TOP - 10}V${HEIGHT + 8}`} />
    </svg>
  );
}
