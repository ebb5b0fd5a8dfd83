// The sentences of the live cluster: what has just happened, and why.
// In a title, *a leader*, ~a candidate~ and !a failure! get their colours.
import { range } from '../base/collections';
import { count, duration, list } from '../base/format';
import { type Action, majorityOf } from './actions';
import {
  cutOffAt,
  type Film,
  latest,
  leaderAt,
  lossOf,
  members,
  type Operation,
  reachOf,
  type State,
  stateAt,
  statesAt,
  verdictOf,
} from './film';
import {
  isDeclined,
  isOnSmallSide,
  leaderFor,
  precedesLeader,
  reachDuring,
  readsOwnCopy,
  storedButNotApplied,
} from './reasons';
import { KAFKA_REPLICAS_MAX, type Setup, SYSTEMS } from './systems';

export interface Moment {
  at: number;
  title: string;
  reason: string;
  /** It changes nothing for the clients. */
  minor?: boolean;
}

const COUNTS = 'No One Two Three Four Five Six Seven Eight Nine'.split(' ');

export const took = (ms: number) =>
  ms < 0.1 ? 'under 0.1\u00a0ms' : duration(Number(ms.toPrecision(ms < 100 ? 2 : 3)) * 1e6);

const are = (names: string[]) => `${list(names, 6)} ${names.length > 1 ? 'are' : 'is'}`;

export const cutOffWords = (side: string[]) => `${are(side)} cut off`;

class Narrator {
  readonly moments: Moment[] = [];
  private readonly majority;
  private readonly leader;

  constructor(
    private readonly film: Film,
    private readonly setup: Setup,
    private readonly actions: Action[],
  ) {
    this.majority = majorityOf(film.servers);
    this.leader = SYSTEMS[film.system].leader;
  }

  /** Of the sentences of one instant, the last one stands. */
  say(at: number, title: string, reason: string, minor = false) {
    if (at >= 0 && at < this.film.until) this.moments.push({ at, title, reason, minor });
  }

  private of = (part: number) => `${part} of ${this.film.servers}`;

  opening() {
    const servers = COUNTS[this.film.servers];
    const [title, reason] = {
      raft: [
        `${servers} servers keep a number, x. They need a leader.`,
        'Each has a timer, set at random. The first to run out asks for votes.',
      ],
      leaderless: [
        `${servers} servers keep a number, x. None of them leads.`,
        'Any server takes a write and passes it on. A write waits for W copies, a read for R.',
      ],
      primary: [
        `${servers} servers keep a number, x. *n1* is the primary.`,
        'It takes all writes and sends them to its backups, which replace it if it falls silent.',
      ],
      kafka: [
        `${servers} brokers keep a log of the values of x. *n1* leads.`,
        `${this.film.servers > KAFKA_REPLICAS_MAX ? `n2 to n${KAFKA_REPLICAS_MAX}` : 'The others'} fetch from it. Those that keep up are the in-sync replicas, the ISR.`,
      ],
    }[this.film.system];
    this.say(0, title, reason);
  }

  /** What the system can still do, with these servers together. */
  private prospect(together: number, at: number): string {
    const { film, setup } = this;
    if (together === 0)
      return `No server runs, ${film.system === 'kafka' ? 'and a consumer has only its own copy' : 'so none can answer'}. Click one to bring it back.`;
    if (together === film.servers)
      return cutOffAt(film, at).includes('controller')
        ? 'The brokers go on. Without the controller, neither the leader nor the ISR can change.'
        : 'The servers still reach each other, but a client that is cut off reaches none.';
    if (film.system === 'leaderless')
      return `${together > 1 ? `${this.of(together)} servers can` : 'No two servers can'} work together. A write needs ${setup.w}, a read ${setup.r}.`;
    if (film.system === 'kafka')
      return 'The controller gives up on a broker only after 9 s without its heartbeat.';
    if (together < this.majority)
      return `At most ${this.of(together)} servers can work together. Electing a ${this.leader} takes ${this.majority}.`;
    const leader = leaderAt(film, at - 1e-6);
    if (leader < 0)
      return `${this.of(together)} servers can work together, enough to elect a ${this.leader}.`;
    if (
      reachOf(film, leader, at).length < this.majority ||
      stateAt(film, leader, at).status !== 'running'
    )
      return `Nobody is told. The others only notice that the ${this.leader} has fallen silent.`;
    return `The ${this.leader} still reaches ${this.of(together)} servers, ${this.needed(true) > together ? 'but a write waits for all' : 'a majority'}.`;
  }

  /** How many servers an operation needs, except in Kafka. */
  private needed(writes: boolean): number {
    const { film, setup } = this;
    if (film.system === 'leaderless') return Number(writes ? setup.w : setup.r);
    if (film.system !== 'primary') return this.majority;
    if (!writes || setup.mode === 'async') return 1;
    return setup.mode === 'sync' ? film.servers : this.majority;
  }

  private largestGroup = (at: number) =>
    Math.max(...range(this.film.servers).map((node) => reachOf(this.film, node, at).length));

  splits() {
    const { film } = this;
    for (const { at } of film.cuts) {
      const [before, side] = [at - 1e-6, at].map((time) => cutOffAt(film, time));
      if (`${before}` === `${side}`) continue;
      if (side.length)
        this.say(
          at,
          `The network splits: ${cutOffWords(side).replace('cut off', '!cut off!')}.`,
          this.prospect(this.largestGroup(at), at),
        );
      else
        this.say(
          at,
          'The network heals.',
          'Messages that were held up get through when their senders next try.',
        );
    }
  }

  private status(name: string, before: State, { at, status }: State) {
    const together = this.largestGroup(at);
    if (status === 'down')
      this.say(
        at,
        together ? `${name} !crashes!.` : 'Every server is !down! or paused.',
        this.prospect(together, at),
      );
    else if (status === 'paused')
      this.say(
        at,
        `${name} is paused.`,
        'To the others, a paused server looks just like a dead one.',
      );
    else if (before.status === 'paused')
      this.say(
        at,
        `${name} wakes up.`,
        'It goes on where it stopped, unaware of what it has missed.',
      );
    else
      this.say(
        at,
        `${name} restarts.`,
        'It has what was on its disk, and must catch up with the rest.',
      );
  }

  private campaign(node: number, { at, term }: State, hopeless: Set<number>) {
    const { film } = this;
    const name = film.names[node];
    const reach = reachOf(film, node, at).length;
    const trouble = Math.max(0, ...[...film.cuts].map((cut) => (cut.at <= at ? cut.at : 0)));
    const forced = this.actions.some(
      (action) =>
        action.does === 'timeout' && action.server === name && Math.abs(at - action.at) < 0.01,
    );
    if (reach >= this.majority) {
      this.say(
        at,
        `~${name}~ asks for votes${film.system === 'raft' ? ` in term ${term}` : ' to replace the primary'}.`,
        forced
          ? 'You made its timer run out. Servers that still hear from a leader ignore the request.'
          : `It has not heard from a ${this.leader} in time. It needs ${this.of(this.majority)} votes, its own included.`,
      );
    } else if (!hopeless.has(trouble)) {
      hopeless.add(trouble);
      this.say(
        at,
        `~${name}~ asks for votes, but cannot win.`,
        `It reaches ${this.of(reach)} servers and needs ${this.majority}. It will keep trying.`,
        true,
      );
    }
  }

  private leads(node: number, { at, term }: State) {
    const { film } = this;
    if (leaderAt(film, at) !== node) {
      this.say(
        at,
        `${film.names[node]} thinks that it is the ${this.leader}.`,
        `It is still in ${film.system === 'raft' ? 'term' : 'epoch'} ${term}, and has not heard of the later election.`,
      );
      return;
    }
    const old = statesAt(film, at).findIndex(({ leads }, other) => leads && other !== node);
    const how = {
      raft: `A majority voted for it. Its heartbeats now keep the others’ timers from running out.`,
      primary: 'The servers promoted the most up-to-date backup that answered.',
      kafka: 'The controller chose it, and gave it a new leader epoch.',
      leaderless: '',
    }[film.system];
    this.say(
      at,
      `*${film.names[node]}* is the ${this.leader}.`,
      old < 0 ? how : `${film.names[old]} has not heard of that, and thinks that it still leads.`,
    );
  }

  servers() {
    const { film } = this;
    const hopeless = new Set<number>();
    const changes = film.states
      .flatMap((states, node) =>
        states.slice(1).map((state, i) => ({ node, state, before: states[i] })),
      )
      .filter(({ state }) => state.at > 0)
      .sort((a, b) => a.state.at - b.state.at);
    for (const { node, state, before } of changes) {
      const name = film.names[node];
      const gone = before.log.filter(
        ({ index, value }) =>
          value &&
          index >= (state.log[0]?.index ?? 0) &&
          !state.log.some((entry) => entry.value === value),
      );
      if (state.status !== before.status) this.status(name, before, state);
      else if (state.leads && !before.leads) this.leads(node, state);
      else if (gone.length)
        this.say(
          state.at,
          `${name} !erases! ${list(gone.map(({ value }) => `${value}`))} from its log.`,
          `The ${this.leader}’s log counts, and it does not have that.`,
        );
      else if (before.leads && !state.leads)
        this.say(
          state.at,
          `${name} steps down.`,
          state.term > before.term
            ? 'It has learnt of a later election.'
            : `It has not heard from a majority, so it cannot be sure that it still leads.`,
          true,
        );
      else if (state.campaigns && (!before.campaigns || state.term !== before.term))
        this.campaign(node, state, hopeless);
      else if (state.leads && state.inSync !== before.inSync) {
        const joined = members(state.inSync & ~before.inSync).map((i) => film.names[i]);
        const left = members(before.inSync & ~state.inSync).map((i) => film.names[i]);
        this.say(
          state.at,
          left.length ? `${are(left)} !out of the ISR!.` : `${are(joined)} back in the ISR.`,
          `With acks=all, a write now waits for ${count(members(state.inSync).length, 'replica')}, and needs at least ${this.setup.isr}.`,
        );
      } else if (film.system === 'leaderless' && state.value !== before.value)
        this.agreement(state);
    }
  }

  private agreement({ at, value }: State) {
    const { film } = this;
    const late = at - (film.held.get(value) ?? at) > 4 * film.hopMs;
    if (late && statesAt(film, at).every((state) => state.value === value))
      this.say(
        at,
        `All servers agree again: x = ${value}.`,
        'The write with the latest timestamp wins. Agreeing in the end is called eventual consistency.',
      );
  }

  private rule(writes: boolean): string {
    const { setup, film } = this;
    if (film.system === 'raft')
      return writes || setup.reads === 'log'
        ? `It counts once ${this.of(this.majority)} servers have it in their logs.`
        : setup.reads === 'lease'
          ? 'The leader may answer alone while its lease lasts: until then the others elect nobody.'
          : 'The leader first asks a majority whether it still leads.';
    if (film.system === 'leaderless')
      return writes
        ? `W = ${setup.w}: it counts once it is on ${this.of(Number(setup.w))} servers.`
        : `R = ${setup.r}: the answer is the newest value on ${this.of(Number(setup.r))} servers.`;
    if (film.system === 'primary')
      return writes
        ? `The primary waits for ${{ async: 'no backup', majority: 'a majority' }[setup.mode] ?? 'all backups'} before it answers.`
        : `The ${setup.from === 'any' ? 'nearest server' : 'primary'} answers from its own copy.`;
    if (!writes) return 'A consumer knows only the records that it has fetched.';
    return `acks=${setup.acks}: the producer waits for ${{ 0: 'nobody', 1: 'the leader alone' }[setup.acks] ?? 'all in-sync replicas'}.`;
  }

  failure(operation: Operation): string {
    const { film } = this;
    const { client, writes, outcome } = operation;
    const reach = reachDuring(film, operation);
    const doubt = outcome === 'no answer' && writes ? ' The write may still happen.' : '';
    if (this.lacksServers(operation))
      return `${client} reaches ${this.of(reach)} servers, and ${reach ? `needs ${this.needed(writes)}` : 'that is too few'}.${doubt}`;
    if (precedesLeader(film, operation))
      return `${client} found no ${this.leader}: its side can choose one, but had not yet done so.${doubt}`;
    if (film.system === 'kafka') return `${this.unconfirmed(operation)}${doubt}`;
    return `${client} did not find ${film.system === 'leaderless' ? 'enough servers' : `a working ${this.leader}`} in time.${doubt}`;
  }

  private lacksServers = (operation: Operation) =>
    reachDuring(this.film, operation) <
    (this.film.system === 'kafka' ? 1 : this.needed(operation.writes));

  /** Did the system decline only what its side of a split cannot do alone? */
  declinesForSplit(operation: Operation): boolean {
    const { film, setup } = this;
    if (!isDeclined(operation) || !isOnSmallSide(film, operation)) return false;
    if (film.system === 'leaderless') return this.lacksServers(operation);
    if (precedesLeader(film, operation)) return false;
    return (
      leaderFor(film, operation.client, operation.begin) < 0 ||
      (film.system === 'kafka' ? setup.acks === 'all' : this.lacksServers(operation))
    );
  }

  /** Why Kafka has not confirmed a record. */
  private unconfirmed({ client, value, end }: Operation): string {
    const { film, setup } = this;
    const leader = leaderFor(film, client, end);
    const inSync = leader < 0 ? Infinity : members(stateAt(film, leader, end).inSync).length;
    if (setup.acks === 'all' && inSync < Number(setup.isr))
      return `The ISR has ${count(inSync, 'replica')}, and min.insync.replicas is ${setup.isr}.`;
    if ((film.held.get(value) ?? Infinity) <= end)
      return `Kafka did not confirm it within 5 s. ${this.rule(true)}`;
    return leader < 0
      ? 'The producer found no leader that took it within 5 s.'
      : `${film.names[leader]} leads, but the producer spent its 5 s on brokers that did not answer.`;
  }

  /** Why a read has missed an acknowledged write. */
  private stale(operation: Operation): string {
    const { film, setup } = this;
    const { server, begin, end, staleMs } = operation;
    const fact = `A newer write had been acknowledged ${took(staleMs)} before.`;
    if (storedButNotApplied(film, operation))
      return `${film.names[server]} had stored the new x, but not applied it: it had not yet heard that the write is committed.`;
    const missed = film.operations.find(
      (each) => each.writes && each.outcome === 'ok' && each.value > operation.value,
    );
    const troubled = (at: number) =>
      cutOffAt(film, at).length > 0 ||
      statesAt(film, at).some(({ status }) => status !== 'running');
    const since = missed?.begin ?? begin;
    const broken =
      troubled(since) ||
      this.actions.some((each) => !('client' in each) && each.at >= since && each.at <= end);
    if (broken || setup.apart !== 'world' || film.system === 'kafka')
      return `${fact} ${this.rule(false)}`;
    return 'Nothing is broken: the new x was still on its way. Waiting for it costs time. That is PACELC.';
  }

  /** Why a read that is not stale has its value. */
  private fresh({ value, end }: Operation): string {
    const { film } = this;
    const write = film.operations.find((each) => each.writes && each.value === value);
    if (lossOf(film, value, end))
      return `Only the old ${this.leader}’s side has the ${value}, and will erase it when it hears of the new one.`;
    if (write?.outcome === 'no answer' && write.end <= end)
      return `${write.client}’s write of ${value} got no answer, but it did happen.`;
    return film.system === 'kafka'
      ? 'A consumer asks nobody: it answers from its own copy, which happens to be up to date.'
      : 'That is up to date: no newer write had been acknowledged.';
  }

  operation(operation: Operation) {
    const { film } = this;
    const { client, writes, value, begin, end, outcome, staleMs } = operation;
    const time = took(end - begin);
    if (end - begin > 0.05)
      this.say(
        begin,
        writes ? `${client} writes x = ${value}.` : `${client} reads x.`,
        this.rule(writes),
      );
    const subject = `${client}’s ${writes ? 'write' : 'read'}`;
    if (outcome !== 'ok') {
      const title =
        outcome === 'refused' ? `${subject} is !refused!.` : `${subject} gets !no answer!.`;
      this.say(end, title, this.failure(operation));
    } else if (writes) {
      const copies = statesAt(film, end).filter(
        (state) => state.value === value || state.log.some((entry) => entry.value === value),
      ).length;
      this.say(
        end,
        `${client} writes ${value}, and is told “ok” in ${time}.`,
        `By now it is on ${this.of(copies)} servers. ${copies ? '' : this.rule(true)}`,
      );
    } else if (staleMs > 0) {
      this.say(end, `${client} reads x = ${value}, which is !stale!.`, this.stale(operation));
    } else {
      this.say(end, `${client} reads x = ${value} in ${time}.`, this.fresh(operation));
    }
  }

  losses() {
    const { film } = this;
    for (const { at, value, lost } of film.losses) {
      const client = film.operations.find((each) => each.writes && each.value === value)?.client;
      const leader = film.names[leaderAt(film, at)];
      if (lossOf(film, value, at) === 'doomed')
        this.say(
          at,
          `${client} was told “ok” for ${value}, but it !will be lost!.`,
          `${leader ?? `The new ${this.leader}`} leads without it. The old ${this.leader}’s side erases it when ${cutOffAt(film, at).length ? 'the network heals' : 'it hears of that'}.`,
        );
      else if (lost)
        this.say(
          at,
          `${client} was told “ok” for ${value}, and it is !lost!.`,
          `${leader ? `${leader} leads without` : `The ${this.leader} that was chosen last lacks`} it. ${this.rule(true)}`,
        );
      else
        this.say(
          at,
          `${client}’s ${value} is back.`,
          `${leader ?? `A new ${this.leader}`} leads now, and still had it.`,
        );
    }
  }

  action(action: Action) {
    if (!('ordinal' in action) || action.system !== this.film.system) return;
    const [from, to] = [action.from, action.to].map(
      (name) => this.film.actors[this.film.names.indexOf(name)],
    );
    this.say(
      action.at,
      `A message from ${from} to ${to} is !${action.does === 'drop' ? 'dropped' : 'delayed'}!.`,
      `${action.does === 'drop' ? 'TCP will send it again. ' : ''}Later messages on this connection wait behind it.`,
    );
  }
}

const inOrder = (moments: Moment[]) =>
  moments.sort((a, b) => a.at - b.at).filter(({ at }, i) => at !== moments[i + 1]?.at);

export function storyOf(film: Film, setup: Setup, actions: Action[]): Moment[] {
  const narrator = new Narrator(film, setup, actions);
  narrator.opening();
  narrator.servers();
  narrator.splits();
  for (const action of actions) narrator.action(action);
  for (const operation of film.operations) narrator.operation(operation);
  narrator.losses();
  return inOrder(narrator.moments);
}

/** A client's operation that has this place among its own. */
export const operationOf = (film: Film, client: string, place: number): Operation | undefined =>
  film.operations.filter((each) => each.client === client)[place];

function answerWords(film: Film, operation: Operation, at: number): string {
  const answers = `answers ${operation.value}${readsOwnCopy(film, operation) ? ' from the client’s own copy' : ''}`;
  const words = {
    ok: operation.writes ? 'says “ok”' : answers,
    stale: `${answers}, which is !stale!`,
    lost: 'says “ok”, and !loses! it',
    doomed: 'says “ok”, and !will lose! it',
    unstored: 'says “ok”, but has !no copy!',
    refused: '!refuses!',
    'no answer': 'gives !no answer!',
    waits: 'has not answered',
  };
  return `${SYSTEMS[film.system].phrase} ${words[verdictOf(film, operation, at)]}.`;
}

/** What two answers to one request show. */
function contrast(films: Film[], both: Operation[], setup: Setup): string {
  const declining = both.findIndex(isDeclined);
  if (declining < 0 || both.every(isDeclined)) {
    const [first, second] = both.map(({ begin, end }) => took(end - begin));
    return `The first took ${first}, the second ${second}.`;
  }
  const narrator = new Narrator(films[declining], setup, []);
  return narrator.declinesForSplit(both[declining])
    ? 'While the network is split, a store cannot both answer everyone and always be right. That is the CAP theorem.'
    : `${SYSTEMS[films[declining].system].short}: ${narrator.failure(both[declining])}`;
}

/** For two systems side by side: each story names its system, and answers are compared. */
export function pairStoryOf(films: Film[], setup: Setup, actions: Action[]): Moment[] {
  const stories = films.map((film) => storyOf(film, setup, actions));
  const comparisons: Moment[] = [];
  const moments = stories.flatMap((story, i) =>
    story.map((moment) =>
      stories[1 - i].some(({ at, title }) => at === moment.at && title === moment.title)
        ? { ...moment, reason: 'The same happens to both systems.' }
        : { ...moment, title: `${SYSTEMS[films[i].system].short}: ${moment.title}` },
    ),
  );
  for (const first of films[0].operations) {
    const place = films[0].operations
      .filter(({ client }) => client === first.client)
      .indexOf(first);
    const second = operationOf(films[1], first.client, place);
    const at = Math.max(first.end, second?.end ?? Infinity);
    if (!second || at === Infinity) continue;
    const both = [first, second];
    comparisons.push({
      at,
      title: `${first.client} ${first.writes ? `writes ${first.value}` : 'reads'}. ${both.map((operation, i) => answerWords(films[i], operation, at)).join(' ')}`,
      reason: contrast(films, both, setup),
    });
  }
  // A comparison stays until the next action, unless something important happens.
  const displaces = ({ at, minor }: Moment) => {
    const since = latest(actions, at)?.at ?? 0;
    return minor && comparisons.some((each) => each.at >= since && each.at <= at);
  };
  return inOrder([...moments.filter((moment) => !displaces(moment)), ...comparisons]);
}
