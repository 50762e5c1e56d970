import { readFileSync, writeFileSync } from 'node:fs';

/** The totals of a series of campaigns for one bug. */
export interface Rate {
  /** The protocol and the bug, with a space between them. */
  readonly name: string;
  readonly failures: number;
  readonly seeds: number;
  /** The CPU time of the thread that ran the seeds. */
  readonly seconds: number;
  /** The CPU time of the reference workload, on the same machine and at the same time. */
  readonly referenceMs: number;
}

/** The path from the root of the repository. */
export const RATES_FILE = 'bench/rates/rates.tsv';

const HEADING = ['bug', 'failures', 'seeds', 'CPU seconds', 'reference ms', 'failures per CPU second'];

export function readRates(file = RATES_FILE): Rate[] {
  const [, ...lines] = readFileSync(file, 'utf8').trimEnd().split('\n');
  return lines.map((line, index) => {
    const [name = '', ...fields] = line.split('\t');
    const [failures = NaN, seeds = NaN, seconds = NaN, referenceMs = NaN] = fields.map(Number);
    if (!(failures >= 0 && seeds > 0 && seconds > 0 && referenceMs > 0))
      throw new Error(`${file}:${index + 2}: expected the columns ${HEADING.join(', ')}, got ${JSON.stringify(line)}`);
    return { name, failures, seeds, seconds, referenceMs };
  });
}

/** Adds the row of a bug, or replaces it. */
export function recordRate(rate: Rate, file = RATES_FILE): void {
  const rates = [...readRates(file).filter(({ name }) => name !== rate.name), rate];
  writeFileSync(file, `${[HEADING.join('\t'), ...rates.map(lineOf).sort()].join('\n')}\n`);
}

/** The last column is only for people. */
function lineOf({ name, failures, seeds, seconds, referenceMs }: Rate): string {
  const rounded = Number(seconds.toFixed(2));
  return [name, failures, seeds, rounded, referenceMs.toFixed(1), (failures / rounded).toFixed(3)].join('\t');
}
