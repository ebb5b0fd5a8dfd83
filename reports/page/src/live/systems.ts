// The four systems of the live cluster, their dials, and the distances between their servers.
// All times of the live cluster are milliseconds.
import { range } from '../base/collections';

export const SYSTEM_KEYS = ['raft', 'leaderless', 'primary', 'kafka'] as const;
export type SystemKey = (typeof SYSTEM_KEYS)[number];

export const SERVER_COUNTS = [3, 4, 5, 6, 7, 8, 9];
/** A Kafka partition of the model has at most so many replicas. */
export const KAFKA_REPLICAS_MAX = 8;

export const CITIES = [
  { name: 'São Paulo', region: 'sa-east-1', east: -46.6, north: -23.5 },
  { name: 'Virginia', region: 'us-east-1', east: -77.5, north: 39 },
  { name: 'Frankfurt', region: 'eu-central-1', east: 8.7, north: 50.1 },
  { name: 'Singapore', region: 'ap-southeast-1', east: 103.8, north: 1.3 },
  { name: 'Cape Town', region: 'af-south-1', east: 18.4, north: -33.9 },
];

/** `patience` multiplies the timeouts, as an operator would for such a distance. */
export const DISTANCES = {
  '1ms': { name: '1 ms apart', latency: '800us..1200us', patience: 1 },
  '10ms': { name: '10 ms apart', latency: '7ms..13ms', patience: 1 },
  '50ms': { name: '50 ms apart', latency: '35ms..65ms', patience: 4 },
  world: { name: 'on five continents', latency: '', patience: 8 },
};
export type Distance = keyof typeof DISTANCES;

export interface Dial {
  system: SystemKey;
  name: string;
  /** The name of the kind's setting. */
  setting: string;
  standard: string;
  values: (servers: number) => string[];
  words?: Record<string, string>;
}

const upTo = (count: number) => range(count).map((i) => String(i + 1));

export const DIALS = {
  reads: {
    system: 'raft',
    name: 'A read',
    setting: 'read_mode',
    standard: 'read_index',
    values: () => ['lease', 'read_index', 'log'],
    words: { lease: 'trusts a lease', read_index: 'asks a majority', log: 'is logged' },
  },
  w: { system: 'leaderless', name: 'W', setting: 'w', standard: '1', values: upTo },
  r: { system: 'leaderless', name: 'R', setting: 'r', standard: '1', values: upTo },
  mode: {
    system: 'primary',
    name: 'A write waits for',
    setting: 'mode',
    standard: 'async',
    values: () => ['async', 'majority', 'sync'],
    words: { async: 'no backup', majority: 'a majority', sync: 'all' },
  },
  from: {
    system: 'primary',
    name: 'A read asks',
    setting: 'read_from',
    standard: 'primary',
    values: () => ['primary', 'any'],
    words: { primary: 'the primary', any: 'the nearest' },
  },
  acks: {
    system: 'kafka',
    name: 'acks',
    setting: 'acks',
    standard: 'all',
    values: () => ['0', '1', 'all'],
  },
  isr: {
    system: 'kafka',
    name: 'min.insync.replicas',
    setting: 'min.insync.replicas',
    standard: '2',
    values: (servers) => upTo(Math.min(servers, 5)),
  },
} satisfies Record<string, Dial>;
export type DialKey = keyof typeof DIALS;
export const DIAL_KEYS = Object.keys(DIALS) as DialKey[];

export const dialWords = (key: DialKey, value: string) =>
  (DIALS[key] as Dial).words?.[value] ?? value;

/** What all four systems run with. */
export interface Setup extends Record<DialKey, string> {
  servers: number;
  apart: Distance;
}

export const STANDARD = {
  servers: 5,
  apart: '10ms',
  ...Object.fromEntries(DIAL_KEYS.map((key) => [key, DIALS[key].standard])),
} as Setup;

/** The nearest setup that is possible. */
export function fitted(wanted: Setup): Setup {
  const setup = { ...wanted, servers: wanted.apart === 'world' ? CITIES.length : wanted.servers };
  for (const key of DIAL_KEYS) {
    const values: string[] = DIALS[key].values(setup.servers);
    if (!values.includes(setup[key])) setup[key] = values[values.length - 1];
  }
  return setup;
}

interface System {
  kind: string;
  name: string;
  short: string;
  /** Within a sentence. */
  phrase: string;
  leader: string;
  /** The dial that trades latency for something. */
  dial: DialKey;
  /** Its start-up, which the page skips. */
  startMs: number;
  /** How much the clock is slowed while nothing happens. */
  cruise: number;
  /** How far a run is computed ahead: enough for a failover. */
  aheadMs: number;
}

export const SYSTEMS: Record<SystemKey, System> = {
  raft: {
    kind: 'raft',
    name: 'Raft',
    short: 'Raft',
    phrase: 'Raft',
    leader: 'leader',
    dial: 'reads',
    startMs: 0,
    cruise: 18,
    aheadMs: 4000,
  },
  leaderless: {
    kind: 'dynamo',
    name: 'Leaderless',
    short: 'Leaderless',
    phrase: 'The leaderless store',
    leader: 'leader',
    dial: 'w',
    startMs: 0,
    cruise: 4,
    aheadMs: 12_000,
  },
  primary: {
    kind: 'primary_backup',
    name: 'Primary and backup',
    short: 'Primary',
    phrase: 'Primary and backup',
    leader: 'primary',
    dial: 'mode',
    startMs: 0,
    cruise: 12,
    aheadMs: 4000,
  },
  kafka: {
    kind: 'kafka_broker',
    name: 'Kafka',
    short: 'Kafka',
    phrase: 'Kafka',
    leader: 'leader',
    dial: 'acks',
    startMs: 6000,
    cruise: 1.5,
    aheadMs: 40_000,
  },
};

/** By then all four systems are ready for a request: Raft has its first leader. */
export const readyAt = ({ apart }: Setup) => 300 * DISTANCES[apart].patience;

/** Only Raft shows its start. */
export const openingOf = (system: SystemKey, setup: Setup) =>
  system === 'raft' ? 0 : readyAt(setup);

/** So long after a fault, Raft and the backups have replaced their leader. */
export const failoverMs = ({ apart }: Setup) => 700 * DISTANCES[apart].patience;

/** Kafka and the leaderless store keep their timeouts at any distance. */
export const patienceOf = (system: SystemKey, { apart }: Setup) =>
  system === 'raft' || system === 'primary' ? DISTANCES[apart].patience : 1;
