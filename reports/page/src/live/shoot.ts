// From actions to the film of a system.
import type { Engine } from '../engine/types';
import { type Action, scenarioOf } from './actions';
import { type Film, readFilm } from './film';
import { patienceOf, type Setup, SYSTEMS, type SystemKey } from './systems';

export type Camera = ReturnType<Engine['camera']>;

export interface Take {
  system: SystemKey;
  setup: Setup;
  actions: Action[];
  /** The film shows messages around this time; without it, none. */
  around?: number;
}

/** A film with the text of its scenario, and what it was made from. */
export interface Shot extends Film {
  take: Take;
  text: string;
}

export const aheadMs = (system: SystemKey, setup: Setup) =>
  SYSTEMS[system].aheadMs * patienceOf(system, setup);

export async function shoot(camera: Camera, take: Take): Promise<Shot> {
  const { system, setup, actions, around } = take;
  const { startMs } = SYSTEMS[system];
  const ahead = aheadMs(system, setup);
  const until = Math.ceil(Math.max(around ?? 0, actions.at(-1)?.at ?? 0) + ahead);
  const from = around === undefined ? until : Math.max(-1000, around - ahead);
  const text = JSON.stringify(scenarioOf(system, setup, actions, until), null, 1);
  const rows = await camera({ name: 'live.json', text, sets: [] }, (from + startMs) * 1e6);
  return { ...readFilm(rows, { startMs, from, until }), take, text };
}
