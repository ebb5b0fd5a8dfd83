// The open runs, and what follows from them alone.
import { computed, signal } from '@preact/signals';
import { unique } from '../base/collections';
import { MS } from '../base/span';
import { gutterOf } from '../diagram/layout/frame';
import { firstDifference } from '../engine';
import type { Run } from '../engine/types';
import { headlineOf } from '../words/headline';

/** None, one, or two to compare. */
export const runs = signal<Run[]>([]);

export const specs = computed(() => runs.value.map((run) => run.spec));
export const endNs = computed(() => Math.max(MS, ...runs.value.map((run) => run.endNs)));
export const live = computed(() => runs.value.every((run) => run.live));
export const violated = computed(() => runs.value.some((run) => run.violation?.causes.length));
export const gutter = computed(() => gutterOf(runs.value));

export const headline = computed(() =>
  runs.value.length ? headlineOf(runs.value) : { sentences: [], reason: '', runNames: [] },
);

export const differenceNs = computed(() => {
  const [a, b] = runs.value;
  return b ? firstDifference(a, b) : null;
});

/** The partitions that have leaders. Those of internal topics, which begin with "_", come last. */
export const scopes = computed(() =>
  unique(runs.value.flatMap((run) => run.roles.map((span) => span.scope)))
    .filter(Boolean)
    .sort(
      (a, b) =>
        Number(a[0] === '_') - Number(b[0] === '_') || a.localeCompare(b, 'en', { numeric: true }),
    ),
);
