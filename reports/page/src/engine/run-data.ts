// Derives all that the views draw from a trace.
import { joinMessages } from './messages';
import type { PackedRun } from './operations';
import { lessonSteps } from './scenario';
import { faultSpans, roleSpans } from './spans';
import type { RawInevitable, RawResult, Trace } from './trace';
import {
  type ClockChange,
  EventKind,
  type Group,
  type Inevitable,
  type Line,
  type Result,
  type Violation,
} from './types';
import { abbreviate, describeEvent, describeViolation, limited } from './words';

/** PAGE_EVENTS_MAX in reports/page/module/trace.h */
export const EVENTS_MAX = 4e6;
/** SIM_CHECKS_OF_MEASURES in sim/plan/checks.h */
const FIRST_BOUND = 1024;
const STORY_LINES_MAX = 256;
const ANSWER_PARTS_MAX = 41;

export function toResult({
  seed,
  hash,
  events,
  atEventLimit,
  met,
  checks,
  metrics,
}: RawResult): Result {
  return {
    seed,
    hash: atEventLimit || events > EVENTS_MAX ? '' : hash,
    events,
    met,
    checks: checks.map(({ name, verdict, expected, met, detail, at_ns, id, limit, stale }) => ({
      id,
      name,
      verdict,
      expected,
      met,
      detail: abbreviate(detail),
      atNs: at_ns,
      bound: id % 65536 >= FIRST_BOUND,
      limit,
      stale,
    })),
    measures: Object.fromEntries(
      Object.entries(metrics).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
    ),
  };
}

export function toInevitable({ points, certain_from_ns, decisive }: RawInevitable): Inevitable {
  return {
    points: points.map((point) => ({
      timeNs: point.at_ns,
      share: point.violated / point.branches,
      low: point.low_ppm / 1e6,
      high: point.high_ppm / 1e6,
    })),
    certainFromNs: certain_from_ns,
    decisive: decisive && { timeNs: decisive.time_ns, text: decisive.words },
  };
}

function clockChanges({ head, events }: Trace): ClockChange[][] {
  const clocks = head.nodes.map(({ offsetNs = 0, driftPpb = 0 }) => [
    { timeNs: 0, offsetNs, driftPpb },
  ]);
  for (
    let i = events.kind.indexOf(EventKind.clock);
    i >= 0;
    i = events.kind.indexOf(EventKind.clock, i + 1)
  ) {
    clocks[events.node[i]].push({
      timeNs: events.timeNs[i],
      offsetNs: events.a[i],
      driftPpb: events.b[i],
    });
  }
  return clocks;
}

function findViolation({ head, events }: Trace, result: Result): Violation | null {
  const check = head.violation
    ? result.checks.find(({ name }) => name === head.violation?.check)
    : result.checks
        .filter(({ bound, verdict }) => !bound && verdict === 'violated')
        .sort((a, b) => (a.atNs ?? 0) - (b.atNs ?? 0))[0];
  if (!check) return null;
  const timeNs = check.atNs ?? 0;
  const lines = head.violation?.causes ?? [
    { timeNs, node: -1, parts: [describeViolation(head, check.name)], deliveries: [] },
  ];
  const causes = lines.map((line) => ({
    timeNs: line.timeNs,
    node: line.node,
    parts: line.parts.map(abbreviate),
    text: line.parts.map(abbreviate).join(''),
    messages: line.deliveries.map((event) => events.subject[event - 1]).filter((row) => row >= 0),
  }));
  return {
    check: check.name,
    summary: head.violation?.summary ?? '',
    detail: check.detail,
    timeNs,
    node: causes.at(-1)?.node ?? -1,
    causes,
  };
}

/** For recordings, which have no story: new leaders, and the first record of each fault. */
function storyOfEvents(run: PackedRun): Line[] {
  const { kind, node, detail, a, subject, timeNs, changes } = run.events;
  let faultCount = 0;
  const isTold = (i: number) => {
    if (kind[i] === EventKind.fault) return subject[i] === faultCount && ++faultCount > 0;
    if (kind[i] !== EventKind.fact) return false;
    const fact = run.groups[run.nodes[node[i]].group].facts[detail[i]];
    return fact?.name === 'role' && fact.values[a[i]] === 'leader';
  };
  return Array.from(changes.filter(isTold).slice(0, STORY_LINES_MAX), (i) => ({
    timeNs: timeNs[i],
    text: describeEvent({ ...run, operations: [] }, i),
  }));
}

function limitsReached({ head, events }: Trace): string[] {
  const notices = [];
  if (events.count > EVENTS_MAX)
    notices.push(
      `The page stops a run after ${EVENTS_MAX / 1e6} million events. The command line can run it to its end.`,
    );
  else if (head.result.atEventLimit)
    notices.push('This run stopped early, at the scenario’s max_events.');
  for (const gap of head.result.gaps ?? [])
    if (!gap.accepted) notices.push(`Not tested: ${gap.text}.`);
  if (head.writesEndNs)
    notices.push(
      `There are too many writes to draw, so those after ${(head.writesEndNs / 1e9).toFixed(1)} s are left out. The measures include all of them.`,
    );
  return notices;
}

const EMPTY_GROUP: Omit<Group, 'name' | 'kind'> = {
  streams: false,
  path: '',
  settings: [],
  bugs: [],
  facts: [],
  tells: [],
  timers: [],
};

export function toPackedRun(trace: Trace): PackedRun {
  const { head, events, operations, endNs } = trace;
  const { title = '', why = '', lesson = '', source = '' } = head.scenario;
  // A recording lacks the limits, and only the judge of a lesson's step needs them.
  const checks = head.result.checks.map((check) => ({ ...check, limit: undefined }));
  const result = toResult({ ...head.result, checks });
  const { messages, messageNames } = joinMessages(trace);
  const faults = faultSpans(trace);
  const violation = findViolation(trace, result);
  const run: PackedRun = {
    title: limited(title),
    why: limited(why),
    lesson: limited(lesson),
    source: limited(source),
    // The chosen system is applied already; applying it again would undo later changes.
    scenario: JSON.stringify(
      { ...head.scenario, $schema: undefined, system: undefined, seed: result.seed },
      null,
      2,
    ),
    steps: lessonSteps(head.scenario),
    durationNs: head.durationNs,
    endNs,
    excerpt: head.excerpt,
    notices: limitsReached(trace),
    nodes: head.nodes.map(({ name, zone, group, client }) => ({
      name,
      zone,
      group,
      client: client ?? head.groups[group].kind === 'client',
    })),
    groups: head.groups.map((group) => ({ ...EMPTY_GROUP, ...group })),
    result,
    summary: head.summary?.map(limited) ?? [],
    answer: head.answer && {
      ...head.answer,
      parts: head.answer.parts.slice(0, ANSWER_PARTS_MAX).map(limited),
    },
    story: [],
    violation,
    roles: roleSpans(trace),
    faults,
    outages: head.outages,
    messageNames,
    dropReasons: head.dropReasons,
    eventForms: head.eventForms,
    faultKinds: head.faultKinds,
    messages,
    operations,
    losses: head.losses,
    events,
    clocks: clockChanges(trace),
    cuts: head.cuts ?? [],
    cost: head.cost ?? [],
    lines: head.lines,
  };
  run.story = (head.story ?? storyOfEvents(run)).map((line) => ({
    ...line,
    text: abbreviate(line.text),
  }));
  return run;
}
