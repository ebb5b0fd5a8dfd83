import { expect, test } from 'vitest';
import { range } from '../base/collections';
import { factColumns } from './Facts';
import { mergeRepeats, rowAt, search } from './listing';
import { chooseIndices } from './log-table';

test('a narrow table of logs shows the first divergence and the end of each log', () => {
  const log = (last: number, divergence: number) => ({
    node: 0,
    scope: '',
    first: 0,
    last,
    commit: 0,
    entries: range(last + 1).map((index) => ({
      index,
      term: 1,
      text: '',
      diverges: index >= divergence,
    })),
  });
  expect(chooseIndices([log(90, Infinity), log(40, 7)], 5)).toEqual([6, 7, 40, 89, 90]);
});

test('repeated lines of the timeline become one', () => {
  const merged = mergeRepeats([...'aaaba'].map((text, timeNs) => ({ text, timeNs })));
  expect(merged.map((line) => line.timeNs)).toEqual([0, 3, 4]);
  expect(merged[0].text).toContain('3 times');
});

test('the matches of a search keep their times', async () => {
  const listing = { timesNs: [10, 20, 30], text: (row: number) => 'aba'[row] };
  const found = await search(listing, 'a', new AbortController().signal);
  expect([9, 10, 29, 30].map((timeNs) => rowAt(found, timeNs))).toEqual([-1, 0, 0, 1]);
});

test('a fact gets a column only if some node has it', () => {
  const row = (term: string, controller: string) => new Map(Object.entries({ term, controller }));
  expect(factColumns([row('2', 'no'), row('0', 'no'), new Map()])).toEqual(['term']);
  expect(factColumns([row('0', 'no'), row('0', 'yes')])).toEqual(['controller']);
});
