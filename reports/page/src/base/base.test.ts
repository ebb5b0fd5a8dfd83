import { expect, test } from 'vitest';
import { decodeBase128, encodeBase128 } from './base128';
import { range } from './collections';
import { duration, instant, list, percent, sentence } from './format';
import { confine, zoomed } from './span';
import { median, proportion, quantile } from './statistics';

test.each([
  [duration(0), '0 s'],
  [duration(1_234_567), '1.23 ms'],
  [duration(3.6e12), '3,600 s'],
  [instant(425e6), '425.0 ms'],
  [instant(42.7801e9, 1e5), '42.7801 s'],
  [percent(0.99996), '99.996 %'],
  [list(['a', 'b', 'c', 'd', 'e']), 'a, b, c and 2 more'],
  [sentence('n1 leads'), 'n1 leads.'],
  [sentence('no read was stale'), 'No read was stale.'],
])('%s is formatted for the reader', (text, expected) => {
  expect(text.replace('\u00a0', ' ')).toBe(expected);
});

test('a zoom keeps its anchor, and a view stays within the run', () => {
  expect(zoomed({ fromNs: 0, untilNs: 100 }, 2, 20)).toEqual({ fromNs: 10, untilNs: 60 });
  expect(confine({ fromNs: 9e6, untilNs: 12e6 }, 1e7)).toEqual({ fromNs: 7e6, untilNs: 1e7 });
  expect(confine({ fromNs: -1e9, untilNs: 1e9 }, 1e7)).toEqual({ fromNs: 0, untilNs: 1e7 });
});

test('the intervals agree with the tables', () => {
  // Newcombe, Two-sided confidence intervals for the single proportion (1998), method 3.
  expect(proportion(81, 263).low).toBeCloseTo(0.2553, 4);
  expect(proportion(0, 20).high).toBeCloseTo(0.1611, 4);
  // Of 100 values, the 40th and the 61st enclose the median.
  expect(median(range(100))).toEqual({ value: 49, low: 39, high: 60 });
});

test('a quantile is one of the values', () => {
  expect([0.5, 0.99].map((share) => quantile([30, 4, 100, 2], share))).toEqual([4, 100]);
  expect(quantile([], 0.5)).toBeNull();
});

test('data of any length survive base128, whose text cannot end an element', () => {
  for (const length of [...range(16), 2000]) {
    const bytes = Uint8Array.from(range(length), (i) => i * 37);
    expect(decodeBase128(encodeBase128(bytes))).toEqual(bytes);
    expect(encodeBase128(bytes)).not.toMatch(/[<\0\r\n]/);
  }
});
