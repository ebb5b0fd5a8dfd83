// Assigns nodes to lanes. Lanes are grouped by zone, and a folded group shares one lane.
import { groupBy, memoize, range, unique } from '../../base/collections';
import type { RunData } from '../../engine/types';

export interface Lane {
  label: string;
  /** Empty if the run has one zone, or the lane has several. */
  zone: string;
  group: number;
  nodes: number[];
  client: boolean;
}

/** The reader's choices by the name of a group; true means folded. */
export type Folds = ReadonlyMap<string, boolean | undefined>;

const CLIENT_LANES_MAX = 3;
const NOTABLE_MAX = 5;
/** Even an unfolded group shares a lane from here on: browsers limit the size of a canvas. */
const GROUP_LANES_MAX = 100;

export const membersOf = memoize((run: RunData) =>
  run.groups.map((_, group) => range(run.nodes.length).filter((n) => run.nodes[n].group === group)),
);

/** The servers that matter to the outcome, the most important first. */
const notable = memoize((run: RunData) =>
  unique([
    ...(run.violation?.causes.map((cause) => cause.node).reverse() ?? []),
    ...run.faults.flatMap((fault) => (fault.nodes.length <= 2 ? fault.nodes : [])),
    ...run.roles.filter((span) => span.role === 'leader').map((span) => span.node),
  ])
    .filter((node) => run.nodes[node]?.client === false)
    .slice(0, NOTABLE_MAX),
);

/** For each group, the nodes that have their own lanes. */
function separateNodes(run: RunData, folds: Folds, laneCountMax: number): number[][] {
  const members = membersOf(run);
  const choice = (group: number) => folds.get(run.groups[group].name);
  const separate = members.map((nodes, group) => {
    const crowd = nodes.length > CLIENT_LANES_MAX && run.nodes[nodes[0]].client;
    return (choice(group) ?? crowd) ? [] : nodes.slice(0, GROUP_LANES_MAX);
  });
  const laneCount = () =>
    separate.reduce(
      (total, own, group) => total + Math.min(own.length + 1, members[group].length),
      0,
    );
  const kept = members.map((nodes) => nodes.filter((node) => notable(run).includes(node)));
  const saving = (group: number) => separate[group].length - kept[group].length;
  for (const group of range(members.length).sort((a, b) => saving(b) - saving(a))) {
    if (choice(group) === undefined && saving(group) > 1 && laneCount() > laneCountMax)
      separate[group] = kept[group];
  }
  return separate;
}

/** Above `laneCountMax` lanes, groups fold by themselves and keep only their notable nodes. */
export function lanesOf(run: RunData, folds: Folds, laneCountMax: number): Lane[] {
  const zones = unique(run.nodes.map((node) => node.zone));
  function lane(nodes: number[]): Lane {
    const { name, zone, group, client } = run.nodes[nodes[0]];
    const oneZone = zones.length > 1 && nodes.every((node) => run.nodes[node].zone === zone);
    const label = nodes.length > 1 ? `${run.groups[group].name} ×${nodes.length}` : name;
    return { label, zone: oneZone ? zone : '', group, nodes, client };
  }
  const lanes = separateNodes(run, folds, laneCountMax).flatMap((own, group) => {
    const rest = membersOf(run)[group].filter((node) => !own.includes(node));
    return [...own.map((node) => [node]), rest].filter((nodes) => nodes.length).map(lane);
  });
  // Clients lie on the outside of their zone, so that their messages cross few lanes.
  return groupBy(lanes, (each) => each.zone).flatMap((zone, i) =>
    zone.sort((a, b) => (Number(a.client) - Number(b.client)) * (i === 0 ? -1 : 1)),
  );
}
