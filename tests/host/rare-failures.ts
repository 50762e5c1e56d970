import { expect } from 'vitest';
import type { FuzzReport } from '../../analysis/report/json/campaign-reports.js';
import { toyScenario, type Workplace } from './cli/workplace.js';

export const SOME = '--seed 122 --runs 6 --workers 2';

/** Returns handler code that runs `what` very rarely. Of the seeds in `SOME`, only seed 124 triggers it. */
export const atTimes = (what: string): string => `if (node.random.integer("luck", 1, 6000) === 1) { ${what} }`;

export function fuzz(
  place: Workplace,
  onTimer: string,
  seeds: string,
  env: Readonly<Record<string, string>> = {},
  outside = '',
): { readonly status: number | null; readonly report: FuzzReport; readonly stderr: string } {
  place.write('toy.ts', toyScenario({ onTimer, outside, world: "notChecked: { results: 'it has no clients' }" }));
  const argv = `fuzz toy.ts ${seeds} --keep-going --no-shrink --json`.split(' ');
  const { status, stdout, stderr } = place.spawn(argv, { env });
  return { status, report: JSON.parse(stdout) as FuzzReport, stderr };
}

export function expectRunaway(place: Workplace, what: string, env: Readonly<Record<string, string>>): void {
  const { status, report } = fuzz(place, atTimes(what), SOME, env);
  expect([status, report.runs, report.causes.length]).toEqual([1, 6, 1]);
  expect(report.causes[0]).toMatchObject({ property: 'handlers-return', seeds: ['124'] });
}
