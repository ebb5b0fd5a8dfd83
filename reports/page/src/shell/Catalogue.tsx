// The playground's first page, and the menu of scenarios.
import { useState } from 'preact/hooks';
import { groupBy, unique } from '../base/collections';
import { Search } from '../base/controls';
import { count, keepNumbersWithNouns, shorten, spaced } from '../base/format';
import { clean } from '../engine';
import type { CatalogueEntry, RunSpec } from '../engine/types';
import { ShortList } from '../panels/ShortList';
import { engine, open, report } from '../state/session';
import { textMatcher } from '../words/search';

/** A newcomer starts with these. The other folders follow by name. */
const FIRST_FOLDERS = ['incidents', 'fallacies', 'raft', 'kafka'];
const FILE_BYTES_MAX = 1 << 20;

const folderOf = (entry: CatalogueEntry) => spaced(entry.folder) || 'scenarios';
const orderOf = (entry: CatalogueEntry) => entry.course?.order ?? Number.MAX_SAFE_INTEGER;

function folders(entries: CatalogueEntry[]) {
  const rank = ([entry]: CatalogueEntry[]) =>
    [...FIRST_FOLDERS, folderOf(entry)].indexOf(folderOf(entry));
  return groupBy(entries, folderOf).sort((a, b) => rank(a) - rank(b));
}

export function ScenarioSelect(props: {
  label: string;
  prompt: string;
  onChoose: (spec: RunSpec) => void;
}) {
  // Hundreds of options would slow down every render, so they wait until the reader needs them.
  const [entries, setEntries] = useState<CatalogueEntry[]>([]);
  const fill = () => setEntries(engine.catalogue);
  if (engine.catalogue.length < 2) return null;
  function choose({ currentTarget }: { currentTarget: HTMLSelectElement }) {
    props.onChoose({ name: currentTarget.value, sets: [] });
    currentTarget.value = '';
  }
  return (
    <select aria-label={props.label} value="" onChange={choose} onFocus={fill} onPointerDown={fill}>
      <option value="" hidden>
        {props.prompt}
      </option>
      {folders(entries).map((folder) => (
        <optgroup key={folder[0]} label={folderOf(folder[0])}>
          {folder.map(({ name, title }) => (
            <option key={name} value={name}>
              {shorten(title, 100)}
            </option>
          ))}
        </optgroup>
      ))}
    </select>
  );
}

/** The course has its own titles, because that of a scenario may give the answer away. */
export const lessonTitle = ({ course, title }: Pick<CatalogueEntry, 'course' | 'title'>) =>
  course ? clean(course.lesson) : title;

function Entry({ entry, lesson }: { entry: CatalogueEntry; lesson?: boolean }) {
  return (
    <a href={`#${new URLSearchParams({ run: entry.name })}${lesson ? '&step=1' : ''}`}>
      {keepNumbersWithNouns(lesson ? lessonTitle(entry) : entry.title)}
      {!lesson && <small>{shorten(entry.why, 130)}</small>}
    </a>
  );
}

async function openFile(file: File | undefined) {
  if (!file) return;
  if (file.size > FILE_BYTES_MAX || file.name.endsWith('.db')) {
    return report('Expected a scenario of at most 1 MiB. For a recording, use fallacy report.');
  }
  open({ specs: [{ name: shorten(clean(file.name), 100), text: await file.text(), sets: [] }] });
}

export function Catalogue() {
  const [query, setQuery] = useState('');
  const matches = textMatcher(query);
  const found = engine.catalogue.filter(({ name, title, why }) =>
    matches(`${name} ${title} ${why}`),
  );
  // A lesson of the course opens at its first scenario, and leads on to the others.
  const lessons = groupBy(
    found.filter((entry) => entry.hasSteps).sort((a, b) => orderOf(a) - orderOf(b)),
    (entry) => entry.course?.lesson ?? entry,
  ).map(([first]) => first);
  const courseLength = unique(
    engine.catalogue.flatMap((entry) => entry.course?.lesson ?? []),
  ).length;
  return (
    <div class="catalogue">
      <h1>See a distributed system fail, find out why, and change one thing.</h1>
      <p class="reason">
        This file holds a deterministic simulator and {count(engine.catalogue.length, 'scenario')}.
        It works offline, and the same seed gives the same run as on the command line.
      </p>
      <p class="row">
        <Search label="Search the scenarios" value={query} onChange={setQuery} />
        <label class="link">
          Open a scenario file
          <input
            class="unseen"
            type="file"
            accept=".json"
            onChange={(event) => openFile(event.currentTarget.files?.[0])}
          />
        </label>
      </p>
      <h2 class="unseen">Lessons and scenarios</h2>
      {!found.length && <p>No scenario matches the search.</p>}
      {lessons.length > 0 && (
        <ShortList label="lessons" items={lessons} countMax={courseLength || 6}>
          {(entry) => <Entry entry={entry} lesson />}
        </ShortList>
      )}
      {folders(found.filter((entry) => entry.folder || !lessons.includes(entry))).map((folder) => (
        <ShortList
          key={folderOf(folder[0])}
          label={folderOf(folder[0])}
          items={folder}
          countMax={6}
        >
          {(entry) => <Entry entry={entry} />}
        </ShortList>
      ))}
    </div>
  );
}
