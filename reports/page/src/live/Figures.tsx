// A server and a client on the stage.
import { range } from '../base/collections';
import {
  type Film,
  isLost,
  latest,
  lossOf,
  members,
  reachOf,
  type State,
  type Verdict,
  verdictOf,
} from './film';
import { arc, type Layout } from './layout';
import { readsOwnCopy } from './reasons';
import type { Hands } from './Stage';
import { took } from './story';
import { CITIES, SYSTEMS } from './systems';

interface Props {
  film: Film;
  at: number;
  layout: Layout;
  /** It is cut off, and no line shows that. */
  apart: boolean;
}

interface ServerProps extends Props {
  server: number;
  states: State[];
  leader: number;
  parts: string[];
  hands?: Hands;
}

/** The time waited grows clockwise. It runs out somewhere in the band, or at the tick. */
function Timer({ film, at, server, layout }: ServerProps) {
  const timer = latest(film.timers[server], at);
  if (!timer || timer.latest <= timer.since || at > timer.latest) return null;
  const share = (time: number) => Math.max(0, (time - timer.since) / film.timerMs);
  const radius = layout.radius + 3;
  const drawn = timer.earliest === timer.latest;
  return (
    <>
      <path
        class={drawn ? 'deadline' : 'band'}
        d={arc(radius, share(timer.earliest) - (drawn ? 0.012 : 0), share(timer.latest))}
      />
      <path class="timer" d={arc(radius, 0, share(at))} />
    </>
  );
}

function Votes({ count, of, radius }: { count: number; of: number; radius: number }) {
  return range(of).map((i) => (
    <path
      key={i}
      class={i < count ? 'vote' : 'band'}
      d={arc(radius + 4, (i + 0.06) / of, (i + 0.94) / of)}
    />
  ));
}

/** Has a client been told of a newer value, which this server cannot get at once? */
function isOld({ film, at, server, states, layout }: ServerProps): boolean {
  const newest = film.operations.findLast(
    ({ writes, outcome, end, value }) =>
      writes && outcome === 'ok' && end <= at && !isLost(film, value, at),
  );
  if (!newest || states[server].value >= newest.value) return false;
  const holds = ({ value, log }: State) =>
    value >= newest.value || log.some((entry) => entry.value === newest.value);
  return (
    Boolean(layout.project) || !reachOf(film, server, at).some((other) => holds(states[other]))
  );
}

export function Server(props: ServerProps) {
  const { film, at, layout, server, states, leader, parts, hands, apart } = props;
  const { status, leads, campaigns, votes, value } = states[server];
  const name = film.names[server];
  const { x, y } = layout.at[name];
  const { radius } = layout;
  const role =
    status !== 'running'
      ? status
      : leads
        ? server === leader
          ? 'leader'
          : 'deposed'
        : campaigns
          ? 'candidate'
          : '';
  const label = {
    down: 'crashed',
    paused: 'paused',
    leader: SYSTEMS[film.system].leader,
    deposed: 'thinks it leads',
    candidate: `${members(votes).length} of ${film.servers} votes`,
    '': '',
  }[role];
  const flaw = status === 'down' ? '' : lossOf(film, value, at) || (isOld(props) ? 'old' : '');
  const above = layout.project || y <= layout.centre.y + 1;
  const state = [label, status !== 'down' && `x = ${value}`, flaw].filter(Boolean).join(', ');
  const control = hands
    ? {
        role: 'button' as const,
        tabindex: 0,
        onClick: () => hands.touch(name),
        onKeyDown(event: KeyboardEvent) {
          if (event.key !== 'Enter' && event.key !== ' ') return;
          event.preventDefault();
          hands.touch(name);
        },
      }
    : { role: 'img' as const };
  return (
    <g
      class={`server ${role} ${flaw ? 'flawed' : ''}`}
      transform={`translate(${x} ${y})`}
      data-server={name}
      {...control}
    >
      <title>{`${hands?.verbFor(name) ?? 'server'} ${name}: ${state}`}</title>
      {apart && <circle class="wall" r={radius + 10} />}
      <circle class="disc" r={radius} />
      {role === 'candidate' && (
        <Votes count={members(votes).length} of={film.servers} radius={radius} />
      )}
      {role === '' && parts.includes('timers') && <Timer {...props} />}
      <g transform={`scale(${radius / 46})`}>
        <text class="name" y={-14}>
          {name}
        </text>
        {status === 'down' ? (
          <path class="cross" d="M-11 -1l22 22m0 -22l-22 22" />
        ) : (
          <text class="x" y={17}>
            x = <tspan font-size={value > 9 ? 24 : 32}>{value}</tspan>
          </text>
        )}
        <text class="flaw" y={35}>
          {flaw}
        </text>
      </g>
      <text class="role" y={above ? -radius - 13 : radius + 25}>
        {label}
      </text>
      {layout.project && (
        <text class="city" y={radius + 20}>
          {CITIES[server].name}
        </text>
      )}
    </g>
  );
}

export const isBad = (verdict: Verdict) => verdict !== 'ok' && verdict !== 'waits';

export function answerOf(verdict: Verdict, operation?: { writes: boolean; value: number }): string {
  if (verdict === 'stale') return `${operation?.value}, stale`;
  if (verdict === 'ok' && !operation?.writes) return `${operation?.value}`;
  if (verdict === 'doomed') return 'will be lost';
  return verdict === 'unstored' ? 'ok, no copy' : verdict;
}

export function ClientFigure({ film, at, layout, client, apart }: Props & { client: string }) {
  const { x, y } = layout.at[client];
  const operation = film.operations.findLast((each) => each.client === client && each.begin <= at);
  const verdict = verdictOf(film, operation, at);
  const asked = operation && (operation.writes ? `write ${operation.value}` : 'read');
  // An answer would never be seen if the next request follows at once.
  const before = film.operations.find(
    (each) => each.client === client && each.end === operation?.begin,
  );
  const first = before && `got ${answerOf(verdictOf(film, before, at), before)}; `;
  const detail =
    verdict === 'lost' || verdict === 'doomed'
      ? ' was “ok”'
      : operation && verdict !== 'waits'
        ? `, ${readsOwnCopy(film, operation) ? 'own copy' : took(operation.end - operation.begin).replace('under ', '<')}`
        : '';
  // On a phone the words stand beside the figure, else above it.
  const inwards = layout.form === 'narrow' ? Math.sign(layout.centre.x - x) : 0;
  return (
    <g class="client" transform={`translate(${x} ${y})`} data-client={client}>
      {apart && <circle class="wall" r={28} />}
      <circle cy={-12} r={9} />
      <path d="M-18 20a18 19 0 0 1 36 0z" />
      <text class={client.length > 1 ? 'asked' : 'name'} y={client.length > 1 ? 38 : 17}>
        {client}
      </text>
      {operation && (
        <g
          transform={inwards ? `translate(${26 * inwards} 20)` : 'translate(0 -32)'}
          style={{ textAnchor: ['end', 'middle', 'start'][inwards + 1] }}
        >
          <text class="asked" y={inwards ? -26 : -32}>
            {first}
            {asked}
            {!first && detail}
          </text>
          <text class={`answer ${isBad(verdict) ? 'failed' : verdict}`}>
            {answerOf(verdict, operation)}
          </text>
        </g>
      )}
    </g>
  );
}
