// The playground's front page: a running cluster that the reader can use and break.
import { computed, useSignalEffect } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';
import { Button, CopyButton, Select, setter } from '../base/controls';
import { download } from '../base/download';
import { reducedMotion } from '../state/screen';
import { open, problem } from '../state/session';
import { CLIENTS, nextValue, sideAfter } from './actions';
import {
  act,
  adjust,
  ask,
  camera,
  canUndo,
  choose,
  chosen,
  decide,
  done,
  enter,
  goTo,
  keepFilmAhead,
  linkToNow,
  note,
  settledAt,
  shots,
  showBeside,
  showSystem,
  situation,
  stageBehind,
  startOver,
  stepBy,
  togglePlay,
  toggleSplit,
  tool,
  touch,
  undo,
  verbFor,
  writeAddress,
} from './cluster';
import { Choice, Coloured, Top } from './Frame';
import { latest } from './film';
import { KEYS, onKey, takeSuggestion, toolsOf } from './keys';
import { Logs } from './Logs';
import { Outcomes } from './Outcomes';
import { limit, moments, narrow, now, pace, paused, running, useClock, useKeys } from './player';
import { type Hands, Stage } from './Stage';
import { Strip } from './Strip';
import type { Shot } from './shoot';
import { suggestion } from './suggest';
import {
  DIAL_KEYS,
  DIALS,
  DISTANCES,
  type Distance,
  dialWords,
  SERVER_COUNTS,
  SYSTEM_KEYS,
  SYSTEMS,
  type SystemKey,
} from './systems';
import { Tradeoff } from './Tradeoff';

const moment = computed(() => latest(moments.value, now.value));
const settled = computed(() => !stageBehind.value && now.value >= settledAt.value);

function Size() {
  const { setup } = situation.value;
  return (
    <span class="size">
      <Select
        label="Number of servers"
        value={setup.servers}
        options={setup.apart === 'world' ? [setup.servers] : SERVER_COUNTS}
        words={(count) => `${count} servers`}
        onChange={(servers) => adjust({ servers })}
      />
      <Select
        label="Distance"
        value={setup.apart}
        options={Object.keys(DISTANCES) as Distance[]}
        words={(key) => DISTANCES[key].name}
        onChange={(apart) => adjust({ apart })}
      />
    </span>
  );
}

function Header() {
  const { system, beside } = situation.value;
  return (
    <Top>
      <nav class="systems" aria-label="System">
        {SYSTEM_KEYS.map((key) => (
          <Button
            key={key}
            aria-pressed={key === system || key === beside}
            onClick={() => showSystem(key)}
          >
            {SYSTEMS[key][narrow.value ? 'short' : 'name']}
          </Button>
        ))}
      </nav>
      {!narrow.value && <Size />}
      <nav class="places" aria-label="Pages">
        <a class="link" href="#run=live/one_election_one_write&step=1">
          {narrow.value ? 'Lesson 0' : 'New here? Take lesson 0'}
        </a>
        <a href="#course">Course</a>
        <a href="#scenarios">Scenarios</a>
      </nav>
    </Top>
  );
}

function Sentence() {
  const { title = '', reason = '' } = moment.value ?? {};
  const flight = chosen.value;
  const [film] = shots.value;
  return (
    <div class="sentence">
      <div aria-live="polite">
        <h1 class={title.length > 68 ? 'long' : ''}>
          {flight ? (
            `${flight.message.name || 'A message'} from ${film.actors[flight.message.from]} to ${film.actors[flight.message.to]} is on its way.`
          ) : (
            <Coloured text={title || 'The servers start.'} />
          )}
        </h1>
        {!flight && <p>{reason}</p>}
      </div>{' '}
      {flight ? (
        <>
          <Button class="key" onClick={() => decide('drop')}>
            Drop it
          </Button>{' '}
          <Button class="key" onClick={() => decide('delay')}>
            Delay it
          </Button>{' '}
          <Button class="key" onClick={() => choose(null)}>
            Let it go
          </Button>
        </>
      ) : (
        film && (
          <Button class={settled.value ? 'next' : 'next early'} onClick={takeSuggestion}>
            {suggestion()[0]} ›
          </Button>
        )
      )}
    </div>
  );
}

function split(side: string[]) {
  const { system, beside } = situation.value;
  if (side.some((name) => name !== 'controller' || [system, beside].includes('kafka')))
    act({ does: 'split', side });
  else note.value = 'That line has everything on one side. Draw it between the servers.';
}

function Scene({ film }: { film: Shot }) {
  const alone = shots.value.length === 1;
  const hands: Hands = {
    ...{ verbFor, touch, split, hints: situation.value.actions.length === 0 },
    ...(alone && { choose, chosen: chosen.value }),
  };
  const parts = ['clients', 'timers', film.take.setup.apart === 'world' ? 'map' : ''];
  const form = narrow.value ? 'narrow' : alone ? 'wide' : 'half';
  return <Stage {...{ film, parts, form, hands }} at={now.value} />;
}

function Requests() {
  return (
    <div class="requests">
      {CLIENTS.map((client) => (
        <p key={client}>
          <b aria-hidden="true">{client}</b>
          <Button
            class="key"
            aria-label={`${client}: Write ${nextValue(done.value)}`}
            onClick={() => ask(client, 'write')}
          >
            Write {nextValue(done.value)}
          </Button>
          <Button class="key" aria-label={`${client}: Read`} onClick={() => ask(client, 'read')}>
            Read
          </Button>
        </p>
      ))}
    </div>
  );
}

function Dials({ system, except }: { system: SystemKey; except?: string }) {
  const { setup } = situation.value;
  return (
    <div class="dials">
      {DIAL_KEYS.filter((key) => DIALS[key].system === system && key !== except).map((key) => (
        <Choice
          key={key}
          label={DIALS[key].name}
          value={setup[key]}
          options={DIALS[key].values(setup.servers)}
          words={(value) => dialWords(key, value)}
          onChange={(value) => adjust({ [key]: value })}
        />
      ))}
    </div>
  );
}

function Overlap() {
  const { r, w, servers } = situation.value.setup;
  const total = Number(r) + Number(w);
  return (
    <p class="overlap">
      A write waits for W copies, and a read asks for R. R + W = {total}, which is{' '}
      {total > servers ? (
        `more than the ${servers} servers: every read meets a copy of the last acknowledged write.`
      ) : (
        <>
          not more than the {servers} servers: a read <b class="bad">can miss</b> the last write.
        </>
      )}
    </p>
  );
}

const LogsNow = ({ film }: { film: Shot }) => <Logs film={film} at={now.value} terms />;

function Alone({ film }: { film: Shot }) {
  const { system, setup } = situation.value;
  const { dial } = SYSTEMS[system];
  const world = setup.apart === 'world';
  return (
    <div class={world ? 'alone world' : 'alone'}>
      <div class="scene">
        <Scene film={film} />
        <Requests />
      </div>
      <div class="side">
        {narrow.value && <Size />}
        <Dials system={system} except={world ? dial : undefined} />
        {world ? (
          <Tradeoff
            camera={camera(2)}
            {...{ system, setup }}
            onPick={(value) => adjust({ [dial]: value })}
          />
        ) : film.system === 'leaderless' ? (
          <Overlap />
        ) : (
          <LogsNow film={film} />
        )}
        <Outcomes />
      </div>
      {!narrow.value && <Strip film={film} onSeek={goTo} />}
    </div>
  );
}

const Pair = () => (
  <div class="pair">
    {shots.value.map((film) => (
      <div key={film.system} class="scene">
        <div class="caption">
          <h2>{SYSTEMS[film.system].name}</h2>
          <Dials system={film.system} />
        </div>
        <Scene film={film} />
      </div>
    ))}
    <Requests />
    <Outcomes />
  </div>
);

function Clock() {
  const at = now.value;
  const { watched, virtual } = pace.value;
  const slowed = 400 / (virtual(watched(at) + 400) - at);
  const round = (factor: number) => Number(factor.toPrecision(2));
  const speed = slowed >= 1 ? `slowed ${round(slowed)} ×` : `sped up ${round(1 / slowed)} ×`;
  const idle = !paused.value && !stageBehind.value && !reducedMotion.value && at >= limit.value;
  return (
    <p class="clock">
      <time>{(at / 1000).toFixed(3)} s</time>
      <span>{running.value ? speed : idle ? 'no news, so it waits' : ''}</span>
    </p>
  );
}

function save() {
  const [{ text, hash, system }] = shots.value;
  download(`${system}.json`, 'json', text);
  note.value = `Saved. “fallacy run ${system}.json” gives the hash ${hash}.`;
}

async function study() {
  const [{ text, system }] = shots.value;
  const timeNs = Math.round((now.value + SYSTEMS[system].startMs) * 1e6);
  writeAddress();
  note.value = 'The full view opens…';
  await open({ specs: [{ name: `${system}.json`, text, sets: [] }], timeNs });
  note.value = problem.value?.message ?? '';
}

function Footer() {
  const { system, beside } = situation.value;
  const ready = shots.value.length > 0;
  return (
    <footer>
      <span class="transport">
        <Button class="symbol" aria-label="Previous sentence" onClick={() => stepBy(-1)}>
          ‹
        </Button>
        {!reducedMotion.value && (
          <Button
            class={running.value || stageBehind.value ? 'symbol halt' : 'symbol go'}
            aria-label={running.value ? 'Pause' : 'Play'}
            onClick={togglePlay}
          />
        )}
        <Button class="symbol" aria-label="Next sentence" onClick={() => stepBy(1)}>
          ›
        </Button>
        <Clock />
        <Button class="key split" onClick={toggleSplit}>
          {sideAfter(done.value) ? 'Heal' : 'Split'}
        </Button>
        <Button disabled={!canUndo.value} onClick={undo}>
          Undo
        </Button>
      </span>
      <Choice
        label="A click"
        value={tool.value === 'timeout' && system !== 'raft' ? 'crash' : tool.value}
        options={toolsOf(system)}
        words={(verb) => ({ crash: 'crashes', pause: 'pauses', timeout: 'times out' })[verb]}
        onChange={setter(tool)}
      />
      <span class="more">
        {beside && <Button onClick={() => showBeside()}>One system</Button>}
        <Button onClick={startOver}>Start over</Button>
        <CopyButton label="Copy link" text={linkToNow} />
        <Button disabled={!ready} onClick={save}>
          Save
        </Button>
        <Button disabled={!ready} onClick={study}>
          Study this run
        </Button>
        <details>
          <summary>Keys</summary>
          <dl>
            {KEYS.map(({ keys, name, does }) => (
              <div key={does}>
                <dt>{name ?? keys.join(', ')}</dt>
                <dd>{does}</dd>
              </div>
            ))}
          </dl>
        </details>
      </span>
    </footer>
  );
}

function Body() {
  const [film, second] = shots.value;
  useClock();
  return (
    <main aria-busy={stageBehind.value}>
      <Sentence />
      {second ? <Pair /> : film && <Alone film={film} />}
      {note.value && (
        <p class="note" role="alert">
          {note.value}
          <Button class="link" onClick={() => setter(note)('')}>
            Close
          </Button>
        </p>
      )}
    </main>
  );
}

/** `visit` changes whenever the reader comes to an address, even to the same one. */
export function Front({ visit }: { visit: { fragment: string } }) {
  useLayoutEffect(() => {
    document.title = 'Fallacy';
    return enter(visit.fragment);
  }, [visit]);
  useSignalEffect(() => {
    if (now.value >= 0) keepFilmAhead();
  });
  useKeys(onKey);
  return (
    <div class="live">
      <Header />
      <Body />
      <Footer />
    </div>
  );
}
