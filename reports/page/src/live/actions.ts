// What the reader has done, and the scenario that does the same to a system.
import { range } from '../base/collections';
import {
  CITIES,
  DIAL_KEYS,
  DIALS,
  DISTANCES,
  KAFKA_REPLICAS_MAX,
  patienceOf,
  type Setup,
  SYSTEMS,
  type SystemKey,
} from './systems';

export const CLIENTS = ['A', 'B'] as const;
export type Client = (typeof CLIENTS)[number];

export const SERVER_VERBS = ['crash', 'restart', 'pause', 'resume', 'timeout'] as const;

export type Deed =
  | { does: 'write' | 'read'; client: Client; server: string }
  | { does: (typeof SERVER_VERBS)[number]; server: string }
  /** `side` has servers, clients and "controller"; all others are on the other side. */
  | { does: 'split'; side: string[] }
  | { does: 'heal' }
  /** Only one system has this message. `ms` is the whole time of a delayed one's flight. */
  | {
      does: 'drop' | 'delay';
      system: SystemKey;
      from: string;
      to: string;
      ordinal: number;
      ms: number;
    };

/** Times are whole microseconds, and rise strictly. */
export type Action = Deed & { at: number };

export const ACTIONS_MAX = 200;
export const TIME_MAX_MS = 30 * 60_000;

/** With this seed n1 wins Raft's first election in every setup; a test checks that. */
export const SEED = 33;

export const serverNames = (count: number) => range(count).map((i) => `n${i + 1}`);
export const majorityOf = (servers: number) => Math.floor(servers / 2) + 1;

/** The largest minority, with client A. */
export const usualSide = (servers: number) => [...serverNames(servers - majorityOf(servers)), 'A'];

/** The place of the server that a client sits next to. */
export const homeOf = (client: Client, servers: number) =>
  client === 'A' ? 0 : Math.floor((servers - majorityOf(servers) - 1 + servers) / 2 + 0.25);

/** Writes have the values 1, 2, 3 and so on. */
export const nextValue = (actions: Action[]) =>
  1 + actions.filter(({ does }) => does === 'write').length;

export function statusAfter(actions: Action[], server: string) {
  const last = actions.findLast(
    (action) =>
      'server' in action &&
      action.server === server &&
      /crash|start|pause|resume/.test(action.does),
  );
  return last?.does === 'crash' ? 'down' : last?.does === 'pause' ? 'paused' : 'running';
}

export function sideAfter(actions: Action[]): string[] | undefined {
  const last = actions.findLast(({ does }) => does === 'split' || does === 'heal');
  return last?.does === 'split' ? last.side : undefined;
}

/** The nearest server that runs and is on the client's side, if there is one. */
export function serverFor(client: Client, servers: number, actions: Action[]): string {
  const side = sideAfter(actions) ?? [];
  const names = serverNames(servers);
  const home = homeOf(client, servers);
  const usable = (name: string) =>
    statusAfter(actions, name) !== 'down' && side.includes(name) === side.includes(client);
  const nearestFirst = names.flatMap((_, i) => [home + i, home - i + servers]);
  return nearestFirst.map((i) => names[i % servers]).find(usable) ?? names[home];
}

/** Kafka's clients work through an application, which has the producer and the consumer. */
const APPS: Record<string, string> = { A: 'app1', B: 'app2' };

const micros = (ms: number) => `${Math.round(ms * 1000)}us`;

function nodesOf(system: SystemKey, setup: Setup, zones?: string[]) {
  const scaled = (ms: number) => `${ms * patienceOf(system, setup)}ms`;
  const dials = DIAL_KEYS.filter((key) => DIALS[key].system === system && key !== 'acks').map(
    (key) => [DIALS[key].setting, Number(setup[key]) || setup[key]],
  );
  const config = {
    raft: {
      check_quorum: true,
      election_timeout: `${scaled(150)}..${scaled(300)}`,
      heartbeat_interval: scaled(50),
    },
    leaderless: { n: 0, exchange_interval: '2s' },
    primary: {
      failover: 'sentinel',
      down_after: scaled(250),
      heartbeat_interval: scaled(100),
      failover_delay: `1ms..${scaled(50)}`,
      failover_timeout: scaled(1000),
    },
    kafka: { 'controller.quorum.bootstrap.servers': 'controller' },
  }[system];
  const servers = {
    kind: SYSTEMS[system].kind,
    name: 'n',
    count: setup.servers,
    zones,
    config: { ...config, ...Object.fromEntries(dials) },
  };
  if (system !== 'kafka') return [servers];
  const replicas = range(Math.min(setup.servers, KAFKA_REPLICAS_MAX)).map((i) => i + 1);
  return [
    servers,
    {
      kind: 'kafka_controller',
      name: 'controller',
      zone: zones?.[2],
      config: { topics: `--topic x --replica-assignment ${replicas.join(':')}` },
    },
    {
      kind: 'kafka_table',
      name: 'app',
      count: 2,
      zones: zones && CLIENTS.map((client) => zones[homeOf(client, setup.servers)]),
      config: {
        'bootstrap.servers': 'n',
        topic: 'x',
        'auto.offset.reset': 'earliest',
        acks: setup.acks,
        'linger.ms': 0,
        'request.timeout.ms': 3000,
        'delivery.timeout.ms': 5000,
        'metadata.max.age.ms': 3000,
        // By default, each broker behind a split would hold up the search for the leader by 10 s.
        'socket.connection.setup.timeout.ms': 1000,
        'socket.connection.setup.timeout.max.ms': 1000,
      },
    },
  ];
}

function faultsOf(system: SystemKey, actions: Action[]) {
  const kafka = system === 'kafka';
  return actions.flatMap((action, i): object[] => {
    const at = micros(action.at + SYSTEMS[system].startMs);
    function until(ends: (later: Action) => boolean) {
      const end = actions.slice(i + 1).find(ends);
      return end && micros(end.at - action.at);
    }
    switch (action.does) {
      case 'crash':
      case 'restart':
        return [{ at, [action.does]: action.server }];
      case 'pause': {
        const ends = (later: Action) =>
          (later.does === 'resume' || later.does === 'crash') && later.server === action.server;
        return [{ at, pause: action.server, for: until(ends) }];
      }
      case 'timeout':
        return system === 'raft' ? [{ at, command: { of: action.server, name: 'campaign' } }] : [];
      case 'split': {
        // The fault "heal" would also restart crashed servers, so a split ends by its "for".
        const side = action.side
          .flatMap((name) => (kafka && APPS[name] ? [name, APPS[name]] : name))
          .filter((name) => kafka || name !== 'controller');
        const ends = ({ does }: Action) => does === 'heal' || does === 'split';
        return side.length ? [{ at, partition: [side, ['all', 'clients']], for: until(ends) }] : [];
      }
      default:
        return [];
    }
  });
}

function clientsOf(system: SystemKey, setup: Setup, actions: Action[], zones?: string[]) {
  const kafka = system === 'kafka';
  const retries = system === 'raft' || system === 'primary';
  return CLIENTS.map((client) => ({
    name: client,
    count: 1,
    zone: zones?.[homeOf(client, setup.servers)],
    target: kafka ? 'app' : 'n',
    backoff: '1ms',
    timeout: retries ? `${500 * patienceOf(system, setup)}ms` : kafka ? '5s' : '3s',
    attempts: retries ? 2 : 1,
    script: actions.flatMap((action, i) =>
      'client' in action && action.client === client
        ? {
            at: micros(action.at + SYSTEMS[system].startMs),
            to: kafka ? APPS[client] : action.server,
            [action.does]:
              action.does === 'read'
                ? { key: 1 }
                : { key: 1, value: nextValue(actions.slice(0, i)) },
          }
        : [],
    ),
  }));
}

export function scenarioOf(system: SystemKey, setup: Setup, actions: Action[], untilMs: number) {
  const world = setup.apart === 'world';
  const zones = world ? CITIES.map(({ region }) => region) : undefined;
  const fates = actions.flatMap((action) =>
    'ordinal' in action && action.system === system
      ? {
          from: action.from,
          to: action.to,
          ordinal: action.ordinal,
          ...(action.does === 'drop' ? { drop: true } : { delay: micros(action.ms) }),
        }
      : [],
  );
  return {
    title: `${SYSTEMS[system].name}: ${setup.servers} servers, ${DISTANCES[setup.apart].name}`,
    why: 'These actions were taken on the live cluster.',
    seed: SEED,
    duration: micros(untilMs + SYSTEMS[system].startMs),
    settle: '0s',
    checks: [],
    topology: {
      ...(zones && {
        regions: 'aws-2025',
        zones: Object.fromEntries(zones.map((zone) => [zone, zone])),
      }),
      links: [
        {
          handshake: 0,
          ...(world ? { jitter: 'cloud' } : { latency: DISTANCES[setup.apart].latency }),
        },
        ...(system === 'kafka' ? [{ between: ['clients', 'app'], latency: '1us' }] : []),
      ],
    },
    nodes: nodesOf(system, setup, zones),
    clients: clientsOf(system, setup, actions, zones),
    faults: faultsOf(system, actions),
    // A later fate of a message replaces an earlier one.
    fates: fates.filter(
      (fate, i) =>
        !fates
          .slice(i + 1)
          .some(
            ({ from, to, ordinal }) =>
              from === fate.from && to === fate.to && ordinal === fate.ordinal,
          ),
    ),
  };
}
