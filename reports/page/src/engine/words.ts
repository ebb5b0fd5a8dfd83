// Texts for the reader.
import { offset } from '../base/format';
import { EventKind, type Group, type RunData } from './types';

/** Replaces the characters that could hide or reorder the text around them. */
export function clean(text: string): string {
  return text.replace(/(?![\n\t])[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '\ufffd');
}

/** "n1, n2, n3, n5" becomes "n1–3, n5". */
function withRanges(text: string): string {
  return text.replace(/\b([a-z_]+)\d+(?:, \1\d+\b){2,}/g, (names, stem) => {
    const ranges: number[][] = [];
    for (const number of names.split(', ').map((name) => Number(name.slice(stem.length)))) {
      const last = ranges.at(-1);
      if (last?.at(-1) === number - 1) last[1] = number;
      else ranges.push([number]);
    }
    return ranges.map((ends) => stem + ends.join('–')).join(', ');
  });
}

/** A workload writes 2^32 * client + sequence. This shows the third value of client 1 as "1#3". */
export function abbreviate(text: string): string {
  const short = withRanges(text).replace(/\b(\d{4})\d{8,}(\d{4})\b/g, '$1…$2'); // A long id.
  return short.replace(/\b\d{10,13}\b/g, (digits) => {
    const sequence = Number(digits) % 2 ** 32;
    return sequence < 1e6 ? `${Math.floor(Number(digits) / 2 ** 32)}#${sequence}` : digits;
  });
}

export function factValue(
  run: RunData,
  node: number,
  fact: Group['facts'][number],
  value: number,
): string {
  if (fact.name === 'voters' && value) {
    // By convention it has a bit for each place in the group.
    const members = run.nodes.filter(({ group }) => group === run.nodes[node].group);
    const voters = members.filter((_, place) => Math.floor(value / 2 ** place) % 2);
    return withRanges(voters.map(({ name }) => name).join(', '));
  }
  return fact.isNode ? (run.nodes[value]?.name ?? 'none') : (fact.values[value] ?? `${value}`);
}

/** A tell has a record for each pair of its fields. */
function tellAt({ events, groups, nodes }: RunData, i: number) {
  const { name = 'something', fields = [] } =
    groups[nodes[events.node[i]].group].tells[events.detail[i]] ?? {};
  const first = i - events.size[i] / 2;
  return {
    name,
    fields,
    values: fields.map((_, k) => (k % 2 ? events.b : events.a)[first + (k >> 1)]),
  };
}

/** A tell's name, and its amount or position if it has one: "took 30". */
export function shortReport(run: RunData, i: number): string {
  const { name, fields, values } = tellAt(run, i);
  const value = values[fields.findIndex((field) => field === 'amount' || field === 'position')];
  return `${name.replaceAll('_', ' ')} ${value ?? ''}`.trimEnd();
}

/** What fills the gaps of a form; reports/story/event_words.h defines them. */
type Gaps = Partial<
  Record<'node' | 'peer' | 'what' | 'value' | 'tie' | 'detail' | 'a' | 'b', string | number>
>;

/** `tested` is in the order of `enum event_test`. */
function fill(
  { eventForms }: Pick<RunData, 'eventForms'>,
  kind: number,
  tested: number[],
  gaps: Gaps,
  plural = false,
) {
  const form = eventForms.find(
    ({ kind: own, test, equals, what = gaps.what }) =>
      own === kind && tested[test] === equals && what === gaps.what,
  );
  return (form?.text ?? '?').replace(/\{(\w*)(?:\|(\w*))?\}/g, (_, key, many) =>
    many === undefined ? `${gaps[key as keyof Gaps] ?? '?'}` : plural ? many : key,
  );
}

export const describeViolation = (run: Pick<RunData, 'eventForms'>, check: string) =>
  fill(run, EventKind.violation, [0, -1], { what: check });

export const describeLeader = (run: RunData, node: string) =>
  fill(run, EventKind.fact, [0], { node, what: 'role', value: 'leader' });

/** The {what} and {value} of an event. */
function namesAt(run: RunData, i: number): [what?: string, value?: string] {
  const { kind, node, detail, subject, a, b } = run.events;
  const group: Group | undefined = run.groups[run.nodes[node[i]]?.group];
  switch (kind[i]) {
    case EventKind.send:
    case EventKind.deliver:
    case EventKind.drop:
      return [
        run.messageNames[run.messages.name[subject[i]]] ?? 'a message',
        run.dropReasons[b[i]],
      ];
    case EventKind.timer:
      return [group?.timers[detail[i]]];
    case EventKind.invoke:
    case EventKind.attempt:
    case EventKind.return:
      return [run.operations[subject[i]]?.request, run.operations[subject[i]]?.result];
    case EventKind.fact: {
      const fact = group?.facts[detail[i]];
      return fact ? [fact.name, factValue(run, node[i], fact, a[i])] : ['?', `${a[i]}`];
    }
    case EventKind.fault:
      return [run.faultKinds[detail[i]]?.name];
    case EventKind.clock:
      return ['', offset(a[i])];
    case EventKind.setting:
      return [group?.settings[detail[i]]?.name ?? `${detail[i]}`];
    case EventKind.violation:
      return [
        run.result.checks.find(({ id }) => id === 65536 * b[i] + detail[i])?.name ?? 'a check',
      ];
    case EventKind.tell: {
      const { name, fields, values } = tellAt(run, i);
      return [name, abbreviate(fields.map((field, k) => `${field} ${values[k]}`).join(', '))];
    }
    default:
      return [];
  }
}

/** "n1 sends request_vote to n2" */
export function describeEvent(run: RunData, i: number): string {
  const { kind, node, peer, detail, subject, a, b } = run.events;
  const nameOf = (index: number) => run.nodes[index]?.name;
  const fault = kind[i] === EventKind.fault && a[i] >= 0 ? run.faults[subject[i]] : undefined;
  if (fault?.begins && b[i]) return fault.begins;
  const [what = '', value = ''] = namesAt(run, i);
  const lasts = run.faultKinds[detail[i]]?.lasts;
  return fill(
    run,
    kind[i],
    [0, node[i], detail[i], a[i], b[i], lasts ? 1 : 0, value ? 1 : 0],
    {
      node: fault ? fault.scope || fault.nodes.map(nameOf).join(', ') : nameOf(node[i]),
      peer: nameOf(peer[i]),
      what,
      value,
      tie: '',
      detail: detail[i],
      a: a[i],
      b: b[i],
    },
    fault && fault.nodes.length > 1,
  );
}

/** Laying out a huge text would freeze the page. */
export const limited = (text: unknown = '') => String(text).replace(/^(.{2000}).+/s, '$1…');
