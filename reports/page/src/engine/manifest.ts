// The table of contents that `fallacy report` and `fallacy page` put into the file.
import { nameOfFile } from './changes';
import type { RecordingSchema } from './recording';
import type { Scenario } from './scenario';
import { type RawStudy, toCells } from './study';
import { parseCleaned } from './trace';
import type { CatalogueEntry, Run, RunSpec, Study } from './types';
import { clean } from './words';

export interface Manifest {
  version: string;
  entries: RawEntry[];
  course?: unknown;
  /** Present if the file has the simulator. */
  recording?: RecordingSchema;
}

interface RawEntry {
  file: string;
  /** How a command names the file, if that differs. */
  path?: string;
  text: string;
  notices: string[];
  /** The name of the block with its trace. */
  trace?: string;
  /** The following members belong to reports. */
  sets?: string[];
  /** Changes that `text` already includes, since it has the settings of configuration files. */
  appliedSets?: string[];
  seed?: string;
  hash?: string;
  account?: Run['account'];
  study?: RawStudy;
}

export interface ManifestEntry extends RawEntry, CatalogueEntry {
  spec: RunSpec;
}

export function readEntries({ entries }: Manifest): ManifestEntry[] {
  return entries.map((entry, i) => {
    const { title = '', why = '', steps } = parseCleaned<Scenario>(entry.text);
    const repeated = i > 0 && nameOfFile(entry.file) === nameOfFile(entries[0].file);
    const name = clean(nameOfFile(entry.file)) + (repeated ? ' (2)' : '');

    return {
      ...entry,
      name,
      folder: name.includes('/') ? name.split('/')[0] : '',
      title: `${title}`,
      why: `${why}`,
      hasSteps: Boolean(steps?.length),

      spec: { name, sets: entry.sets ?? [], seed: entry.seed },
    };
  });
}

/** Is it the run that the command line put into the file? */
export function isOwnRun(entry: ManifestEntry, { sets, seed }: RunSpec): boolean {
  const standard = `${JSON.parse(entry.text).seed ?? 1}`;
  return (
    (seed ?? standard) === (entry.seed ?? standard) &&
    JSON.stringify(sets) === JSON.stringify(entry.spec.sets)
  );
}

export function studiesOf({ study, title, why, spec, notices }: ManifestEntry): Study[] {
  if (!study) return [];
  const { runs, runCount } = study;
  const sample =
    runs.length < runCount ? [`The page shows the first ${runs.length} of ${runCount} runs.`] : [];
  return [
    {
      title,
      why,
      spec,
      notices: [...notices, ...sample],
      cells: toCells(study),
    },
  ];
}
