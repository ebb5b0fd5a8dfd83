// Runs the C program, which writes the pages under test and is the reference for their hashes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';

export const ROOT = resolve('../..');
export const PROGRAM = process.env.FALLACY ?? `${ROOT}/build/fallacy`;

export const INCIDENT = 'incidents/cloudflare_2020_partial_partition';
export const TWIN = 'incidents/cloudflare_2020_prevote_checkquorum';
export const BUG = 'bugs/R25_over_ack';
export const LESSON = 'raft/stale_leader_answers_reads';
export const KAFKA = 'kafka/K08_unclean_election_loses';

export const fileOf = (scenario: string) => `scenarios/${scenario}.json`;

/** A path in the folder that Playwright empties before each run. */
export function scratch(name: string, content?: string | Buffer): string {
  mkdirSync('test-results', { recursive: true });
  const path = resolve('test-results', name);
  if (content) writeFileSync(path, content);
  return path;
}

/** Returns the output. An unmet expectation, exit code 1, is no error here. */
export function fallacy(...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(PROGRAM, args, {
    cwd: ROOT,
    encoding: 'utf8',
  });
  if (status !== 0 && status !== 1)
    throw error ?? new Error(`fallacy ${args.join(' ')}: ${stderr}`);
  return stdout;
}

export const resultOf = (...args: string[]) => JSON.parse(fallacy('run', ...args, '--json'));

/** Runs a command with `--out`, once for each name, and returns the file's path. */
export function written(name: string, ...args: string[]): string {
  if (!existsSync(scratch(name))) fallacy(...args, '--out', scratch(name));
  return scratch(name);
}

export const playground = () => written('playground.html', 'page');
