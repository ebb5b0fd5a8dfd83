/** The data and words of a line chart. */
export interface Plot {
  title: string;
  /** Rising. */
  xs: number[];
  domain: [number, number];
  series: Series[];
  /** The lower and the upper edge of a confidence band. */
  band?: [number[], number[]];
  stepped?: boolean;
  yMax?: number;
  formatX(x: number, step: number): string;
  formatY(y: number): string;
}

export interface Series {
  label: string;
  /** Null leaves a gap. */
  ys: (number | null)[];
}
