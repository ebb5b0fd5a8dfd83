// PACELC: latency against staleness, measured by a run for each stop of a system's dial.
import { ascending, range } from '../base/collections';
import { Button } from '../base/controls';
import { useAsync } from '../base/hooks';
import { type Action, type Client, serverFor } from './actions';
import { type Camera, shoot } from './shoot';
import { took } from './story';
import { DIALS, dialWords, type Setup, SYSTEMS, type SystemKey } from './systems';

const WRITES = 40;
const READS = 200;
/** The first leader has been elected by then. */
const BEGIN_MS = 3000;
const WRITE_EVERY_MS = 500;
/** No divisor of the above, so that reads meet every phase of a write. */
const READ_EVERY_MS = 97;

export async function measure(camera: Camera, system: SystemKey, setup: Setup) {
  const series = (client: Client, does: 'write' | 'read', count: number, everyMs: number) =>
    range(count).map(
      (i): Action => ({
        at: BEGIN_MS + i * everyMs,
        does,
        client,
        server: serverFor(client, setup.servers, []),
      }),
    );
  const actions = [
    ...series('A', 'write', WRITES, WRITE_EVERY_MS),
    ...series('B', 'read', READS, READ_EVERY_MS),
  ];
  const { operations } = await shoot(camera, {
    system,
    setup,
    actions: actions.sort((a, b) => a.at - b.at),
  });
  const answered = operations.filter(({ outcome }) => outcome === 'ok');
  const reads = answered.filter(({ writes }) => !writes);
  // Raft's dial is about reads.
  const timed = system === 'raft' ? reads : answered.filter(({ writes }) => writes);
  return {
    latencyMs: ascending(timed.map(({ begin, end }) => end - begin))[timed.length >> 1],
    stale: reads.filter(({ staleMs }) => staleMs > 0).length,
    reads: reads.length,
  };
}

interface Props {
  camera: Camera;
  system: SystemKey;
  setup: Setup;
  onPick?: (value: string) => void;
}

const QUESTIONS = {
  raft: 'How does a read make sure?',
  leaderless: 'How many copies does a write wait for?',
  primary: 'Which backups does a write wait for?',
  kafka: 'Which acks does a write wait for?',
};

/** Why the dial does not change how many reads are stale; empty if it does. */
export function limitOfDial(system: SystemKey, { from, r, servers }: Setup): string {
  if (system === 'raft') return 'Each way makes sure, so no read is stale.';
  if (system === 'kafka')
    return 'acks protects records, but a consumer gets them only later, whatever acks is.';
  if (system === 'leaderless')
    return Number(r) < servers ? '' : 'A read asks all servers, so one copy is enough.';
  return from === 'any'
    ? 'Waiting protects writes, not reads: a backup stores a write first, and applies it later.'
    : 'The primary answers all reads. Waiting only protects writes from a failover.';
}

export function Tradeoff({ camera, system, setup, onPick }: Props) {
  const { dial } = SYSTEMS[system];
  const values: string[] = DIALS[dial].values(setup.servers);
  const { value: stops, error } = useAsync(
    () => Promise.all(values.map((value) => measure(camera, system, { ...setup, [dial]: value }))),
    [system, JSON.stringify({ ...setup, [dial]: '' })],
  );
  const slowest = Math.max(...(stops ?? []).map(({ latencyMs }) => latencyMs ?? 0));
  const stalest = Math.max(0.3, ...(stops ?? []).map(({ stale, reads }) => stale / (reads || 1)));
  return (
    <section class="tradeoff" aria-label="Latency against staleness" aria-busy={!stops && !error}>
      <h2>{QUESTIONS[system]}</h2>
      <p class="latency">{system === 'raft' ? 'B’s read' : 'A’s write'} takes</p>
      <div>
        {values.map((value, i) => {
          const { latencyMs, stale = 0, reads = 0 } = stops?.[i] ?? {};
          const share = stale / (reads || 1);
          return (
            <Button
              key={value}
              aria-pressed={value === setup[dial]}
              disabled={!onPick}
              onClick={() => onPick?.(value)}
            >
              <span class="latency">
                {latencyMs !== undefined && took(latencyMs)}
                <i style={{ '--share': (latencyMs ?? 0) / slowest }} />
              </span>
              <b>{dialWords(dial, value)}</b>
              <span class="staleness">
                <i style={{ '--share': share / stalest }} />
                {stops && (stale ? `${Math.ceil(100 * share)} %` : <small>none seen</small>)}
              </span>
            </Button>
          );
        })}
      </div>
      <p class="staleness">of B’s reads are stale</p>
      <small>
        {limitOfDial(system, setup)}{' '}
        {error ?? `Each stop is a run of its own, with ${WRITES} writes and up to ${READS} reads.`}
      </small>
    </section>
  );
}
