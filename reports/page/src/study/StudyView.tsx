// A sweep or a lab: cells with intervals, distributions, and verdicts over seeds.
import { useMemo, useState } from 'preact/hooks';
import { Button, Select } from '../base/controls';
import { count, number, sentence } from '../base/format';
import { INTERVAL_COUNT_MIN, median } from '../base/statistics';
import { Chart } from '../charts/Chart';
import { clean } from '../engine';
import type { Cell, RunSpec, Study } from '../engine/types';
import { withSets } from '../link/link';
import { isFailure } from '../panels/Results';
import { Sentences } from '../shell/Headline';
import { open } from '../state/session';
import { measureWords } from '../words/descriptions';
import {
  cellName,
  distributionPlot,
  measuresOf,
  measuring,
  medianOf,
  pairedDifferences,
  valuesOf,
} from './cells';
import { SeedVerdicts } from './SeedVerdicts';

interface Props {
  spec: RunSpec;
  /** Each has at least one seed. */
  cells: Cell[];
}

const openSeed = (spec: RunSpec, cell: Cell, seed: string) =>
  open({ specs: [{ ...withSets(spec, cell.sets), seed }] });

function Extreme({
  spec,
  cell,
  measure,
  sign,
}: {
  spec: RunSpec;
  cell: Cell;
  measure: string;
  sign: 1 | -1;
}) {
  const values = cell.measures[measure];
  const row = values.indexOf(
    valuesOf(cell, measure).reduce((a, b) => (sign * b > sign * a ? b : a)),
  );
  return (
    <Button
      class="link"
      title={`Open seed ${cell.seeds[row]}`}
      onClick={() => openSeed(spec, cell, cell.seeds[row])}
    >
      {measureWords(measure).format(values[row])}
    </Button>
  );
}

function Difference({ values, measure }: { values: number[]; measure: string }) {
  if (values.length < INTERVAL_COUNT_MIN) return null;
  const signed = (x: number) => (x < 0 ? '−' : '+') + measureWords(measure).format(Math.abs(x));
  const { value, low, high } = median(values);
  return (
    <small>
      {signed(value)} against the first row ({signed(low)} to {signed(high)})
    </small>
  );
}

function Intervals({ spec, cells, measure }: Props & { measure: string }) {
  const { format } = measureWords(measure);
  const medians = cells.map((cell) => medianOf(cell, measure));
  const most = Math.max(...medians.map((each) => each.high)) || 1;
  const share = (value: number) => `${(100 * value) / most}%`;
  return (
    <table class="results intervals" aria-label="Cells">
      <thead>
        <tr>
          <td />
          <th colSpan={2}>median, with its 95 % interval</th>
          <th>lowest</th>
          <th>highest</th>
        </tr>
      </thead>
      <tbody>
        {cells.map((cell, i) => {
          const { value, low, high } = medians[i];
          return (
            <tr key={cell}>
              <th scope="row">
                {cellName(cell)}
                <small>{count(valuesOf(cell, measure).length, 'seed')}</small>
              </th>
              <td>
                <b>{format(value)}</b>
                {valuesOf(cell, measure).length >= INTERVAL_COUNT_MIN && (
                  <small>
                    {format(low)} to {format(high)}
                  </small>
                )}
                {i > 0 && (
                  <Difference
                    values={pairedDifferences(cell, cells[0], measure)}
                    measure={measure}
                  />
                )}
              </td>
              <td class="interval">
                <div>
                  <i style={{ left: share(low), width: share(high - low) }} />
                  <b style={{ left: share(value) }} />
                </div>
              </td>
              <td>
                <Extreme spec={spec} cell={cell} measure={measure} sign={-1} />
              </td>
              <td>
                <Extreme spec={spec} cell={cell} measure={measure} sign={1} />
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

export function StudyView({ spec, cells }: Props) {
  const measures = useMemo(() => measuresOf(cells), [cells]);
  const [chosen, choose] = useState<string>();
  const measure = measures.find((name) => name === chosen) ?? measures[0];
  const plot = useMemo(
    () => (measure ? distributionPlot(measuring(cells, measure), measure) : null),
    [cells, measure],
  );
  return (
    <div class="study">
      {cells
        .filter((cell) => cell.met.length)
        .map((cell) => (
          <div key={cell}>
            <h3>
              Verdicts <span>{cellName(cell)}</span>
            </h3>
            <SeedVerdicts cell={cell} onOpen={(seed) => openSeed(spec, cell, seed)} />
          </div>
        ))}
      {plot && (
        <>
          <h3 class="row">
            Measure{' '}
            <Select
              label="Measure"
              value={measure}
              options={measures}
              words={(name) => measureWords(name).label}
              onChange={choose}
            />
          </h3>
          <Intervals spec={spec} cells={measuring(cells, measure)} measure={measure} />
          <Chart plot={plot} />
        </>
      )}
    </div>
  );
}

function outcome(cells: Cell[]) {
  if (!cells.length) return { text: 'No run has finished.', bad: false };
  const [measure] = measuresOf(cells);
  if (measure && (cells.length > 1 || !cells[0].met.length)) {
    const { label, format } = measureWords(measure);
    const medians = measuring(cells, measure).map((cell) => medianOf(cell, measure).value);
    return {
      text: `Depending on the settings, the median ${label} ranges from ${format(Math.min(...medians))} to ${format(Math.max(...medians))}.`,
      bad: false,
    };
  }
  const [{ seeds, verdicts, met }] = cells;
  const unmet = met.filter((each) => !each).length;
  if (unmet)
    return {
      text: `An expectation was not met in ${number(unmet)} of ${count(seeds.length, 'seed')}.`,
      bad: true,
    };
  const failing = seeds.filter((_, i) =>
    Object.values(verdicts).some((bySeed) => isFailure(bySeed[i])),
  ).length;
  return {
    text: `Every expectation was met, and a check was violated in ${number(failing)} of ${count(seeds.length, 'seed')}.`,
    bad: failing > 0,
  };
}

/** A study that the command line has recorded. */
export function StudyReport({ study }: { study: Study }) {
  const cells = study.cells.filter((cell) => cell.seeds.length);
  return (
    <article>
      <Sentences sentences={[outcome(cells)]} />
      <p class="reason">
        <b>{sentence(study.title)}</b> {study.why}
      </p>
      {study.spec.sets.length > 0 && (
        <p class="reason">The scenario was changed: {clean(study.spec.sets.join(', '))}.</p>
      )}
      {study.notices.map((notice) => (
        <p key={notice} class="notice">
          {notice}
        </p>
      ))}
      <StudyView spec={study.spec} cells={cells} />
    </article>
  );
}
