// Plain words for the checks and measures. "@" stands for " of " and a place.
// A report has only those of the consistency models; course/vocabulary.ts adds the others.

/** Each line has a name, and its phrases after "|". */
export const rowsOf = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => line.split('|'));

const MODEL_ROWS = rowsOf(`
linearizable|the answers@ fit a single copy|the answers@ fit no single copy
sequential|all clients@ saw one order of writes|no single order of writes explains the reads@
causal|no client@ saw an effect before its cause|a client@ saw an effect before its cause
causal_convergence|causes came first, and the copies@ agreed|clients@ missed a cause, or disagreed on the last write
read_your_writes|each client@ saw its own writes|a client@ missed its own write
monotonic_reads|no client@ read an older value after a newer one|a client@ read an older value after a newer one
`);

export const MODELS = new Set(MODEL_ROWS.map(([name]) => name));

/** What it means that a check holds, and that it is violated. */
export const CHECKS = new Map(MODEL_ROWS.map(([name, ...phrases]) => [name, phrases]));

export const MEASURES = new Map<string, string>();
