import { evidenceOf, merge, type Evidence } from '../../harness/verdict/evidence.js';
import { gapFinding, VIOLATION } from '../../harness/verdict/finding.js';
import type { ReplayFacts } from './json/reports.js';
import { evidenceOfReport } from './run-outcome.js';

/** Returns the evidence of a replay that no search follows. One passing run is no evidence of a fix. */
export function evidenceOfReplay(replay: ReplayFacts): Evidence {
  const { of, same, difference, failure, notChecked, earlierRules, run } = replay;
  if (of === 'trace')
    return same ? evidenceOfReport(run) : evidenceOf(earlierRules ? gapFinding('earlier-rules') : VIOLATION);
  if (failure === 'there' || failure === 'another') return evidenceOf(VIOLATION);
  if (failure === null) {
    const isOutdated = earlierRules === true && run.verdict !== 'undecided';
    return evidenceOf(gapFinding(isOutdated ? 'earlier-rules' : 'idle-check'));
  }
  // A repro need not describe a failure, because the visualizer can also save a passing run.
  const open = evidenceOf(
    notChecked !== undefined && gapFinding('hidden-failure'),
    difference !== null && gapFinding('short-search'),
  );
  // The saved run is judged by its own property, so it need not have the violation that its scenario expects.
  return merge(evidenceOfReport({ ...run, expected: true }), open);
}
