// The ends of the servers' logs, with the commit index, or Kafka's high watermark and ISR.
import { ascending, unique } from '../base/collections';
import { type Film, has, isLost, leaderAt, statesAt } from './film';
import { KAFKA_REPLICAS_MAX } from './systems';

const COLUMNS_MAX = 7;

/** Without `terms`, the entries that write nothing are left out, too. */
export function Logs({ film, at, terms }: { film: Film; at: number; terms: boolean }) {
  const states = statesAt(film, at);
  const leader = leaderAt(film, at);
  const kafka = film.system === 'kafka';
  const shown = states.flatMap(({ log }) => log.filter(({ value }) => value || terms));
  const columns = ascending(unique(shown.map(({ index }) => index))).slice(-COLUMNS_MAX);
  const commit = states[leader]?.commit ?? Math.max(...states.map((state) => state.commit));
  const bar = columns.filter((index) => index <= commit).length;
  // A first lesson sees no commit bar until something is committed.
  const explained = columns.length > 0 && (bar > 0 || terms || kafka);
  const barWords = kafka ? 'high watermark' : 'committed';
  return (
    <section class={`log-ends rows-${film.servers > 6 ? 'many' : 'few'}`} aria-label="Logs">
      <h2>
        Logs
        <span>
          {!explained
            ? 'Each server’s list of writes, in order.'
            : kafka
              ? 'Readers stop at the high watermark.'
              : 'An entry changes x once it is committed.'}
        </span>
      </h2>
      <div class="sheet">
        {states.map(({ log, term, status, commit: own }, server) => (
          <p key={server} class={server === leader ? 'leads' : ''}>
            <b>
              {film.names[server]}
              {terms && status !== 'down' && (
                <small>{`${film.system === 'raft' ? 'term' : 'epoch'} ${term}`}</small>
              )}
            </b>
            {status === 'down' && <em class="bad">crashed</em>}
            {status !== 'down' &&
              (columns.length ? columns : [-1]).map((index) => {
                const entry = log.find((each) => each.index === index);
                const fate = !entry
                  ? 'none'
                  : isLost(film, entry.value, at)
                    ? 'lost'
                    : index <= own
                      ? `term${(entry.term + Number(kafka)) % 4}`
                      : 'open';
                return (
                  <i key={index} class={fate}>
                    {entry && (entry.value || '–')}
                  </i>
                );
              })}
            {kafka && server >= KAFKA_REPLICAS_MAX && <em class="isr">no replica</em>}
            {kafka && server < KAFKA_REPLICAS_MAX && leader >= 0 && (
              <em class={has(states[leader].inSync, server) ? 'isr' : 'isr bad'}>
                {has(states[leader].inSync, server) ? 'in sync' : 'out'}
              </em>
            )}
          </p>
        ))}
        {explained && (
          <div class={bar > 3 ? 'bar late' : 'bar'} style={{ '--entries': bar }}>
            <span>{barWords}</span>
          </div>
        )}
      </div>
    </section>
  );
}
