import { ascending, sum } from './collections';

/** An estimate with its 95 % confidence interval. */
export interface Estimate {
  value: number;
  low: number;
  high: number;
}

const Z = 1.959964;
/** The 97.5 % quantiles of Student's t for 1 to 5 degrees of freedom. */
const T_SMALL = [12.706, 4.303, 3.182, 2.776, 2.571];

/** Beyond the table: Abramowitz and Stegun 26.7.5. */
const studentT = (freedom: number) =>
  T_SMALL[freedom - 1] ?? Z + 2.37227 / freedom + 2.8225 / freedom ** 2 + 2.55585 / freedom ** 3;

/** The nearest-rank quantile; null without values. */
export const quantile = (values: number[], share: number): number | null =>
  ascending(values)[Math.max(0, Math.ceil(share * values.length) - 1)] ?? null;

/** The mean of at least one value. A single value has no interval. */
export function mean(values: number[]): Estimate {
  const n = values.length;
  const value = sum(values) / n;
  const variance = sum(values.map((v) => (v - value) ** 2)) / (n - 1);
  const margin = n > 1 ? studentT(n - 1) * Math.sqrt(variance / n) : 0;
  return { value, low: value - margin, high: value + margin };
}

/** A share with Wilson's score interval. */
export function proportion(hits: number, n: number): Estimate {
  const centre = (hits + Z ** 2 / 2) / (n + Z ** 2);
  const margin = (Z * Math.sqrt((hits * (n - hits)) / n + Z ** 2 / 4)) / (n + Z ** 2);
  return {
    value: hits / n,
    low: hits === 0 ? 0 : centre - margin,
    high: hits === n ? 1 : centre + margin,
  };
}
