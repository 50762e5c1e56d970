import type { Settings } from '../../scenarios/index.js';
import { StrayHandler } from './pool.js';
import type { StrayReport } from '../../report/json/reports.js';

/** Builds the report for a run with a runaway handler. Any other error is rethrown. */
export function strayReport(
  error: unknown,
  run: { readonly scenario: string; readonly seed: string; readonly bug?: string; readonly settings: Settings },
  reproduce: string,
): StrayReport {
  if (!(error instanceof StrayHandler)) throw error;
  return {
    kind: 'stray',
    scenario: run.scenario,
    seed: run.seed,
    ...(run.bug === undefined ? {} : { bug: run.bug }),
    verdict: 'violation',
    expected: false,
    digest: null,
    violations: [{ property: error.property, message: error.message }],
    reproduce,
  };
}
