// Every what-if is one more PATH=VALUE for the second run.
import { whatIf } from '../engine';
import type { Run, WhatIf } from '../engine/types';
import { addedSets } from '../link/link';
import { specs } from '../state/runs';
import { branch, report } from '../state/session';

/** The changes that distinguish a run from the first one. */
export const changesOf = (run: Run) => addedSets(specs.value[0], run.spec) ?? run.spec.sets;

function replaceChanges(run: Run, changes: string[]) {
  const { sets } = run.spec;
  branch({
    ...run.spec,
    sets: [...sets.slice(0, sets.length - changesOf(run).length), ...changes],
  });
}

export function tryOut(run: Run, change: WhatIf) {
  try {
    branch(whatIf(run, change));
  } catch (error) {
    report(error);
  }
}

/** Replaces an earlier change of the same setting. An empty value only removes it. */
export function changeSetting(run: Run, path: string, value: string) {
  const others = changesOf(run).filter((set) => !set.startsWith(`${path}=`));
  replaceChanges(run, value ? [...others, `${path}=${value}`] : others);
}

export const undo = (run: Run) => replaceChanges(run, changesOf(run).slice(0, -1));
