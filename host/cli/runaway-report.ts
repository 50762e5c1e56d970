import { RunawayHandler } from '../workers/pool/executor.js';
import type { RunawayReport } from '../../analysis/report/json/reports.js';
import type { Terminal } from '../../analysis/report/text/terminal.js';
import type { Settings } from '../../harness/index.js';

/**
 * Builds the report for a run in which a handler hung or ran out of memory (a `RunawayHandler` error). Any other error
 * is rethrown.
 */
export function runawayReport(
  error: unknown,
  run: { readonly scenario: string; readonly seed: string; readonly bug?: string; readonly settings: Settings },
  reproduce: string,
): RunawayReport {
  if (!(error instanceof RunawayHandler)) throw error;
  return {
    kind: 'stray',
    scenario: run.scenario,
    seed: run.seed,
    ...(run.bug === undefined ? {} : { bug: run.bug }),
    verdict: 'violation',
    expected: false,
    digest: null,
    violations: [{ kind: 'safety', property: error.property, message: error.message }],
    reproduce,
  };
}

/** Names the output files of a run whose thread was terminated before it could write them. */
export function warnOfUnwritten(files: readonly (string | undefined)[], terminal: Terminal): void {
  for (const file of files)
    if (file !== undefined) terminal.err(`splitbrain: cannot write ${file}: the run was stopped inside a handler`);
}
