import { merge, NO_EVIDENCE, type Evidence } from '../../harness/verdict/evidence.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../../harness/verdict/outcome.js';
import { evidenceOfResult, totalsOfGaps } from '../../harness/verdict/run-evidence.js';
import { evidenceWithDoubts } from '../search/invariants/doubted-invariant.js';
import type { RunReport } from './json/reports.js';

export function evidenceOfReport(report: RunReport): Evidence {
  return evidenceWithDoubts(evidenceOfResult(report, totalsOfGaps(report.notChecked)), report.doubtedInvariants ?? []);
}

/** Completes the report that is a command's result. If its checks have passed but its outcome is ?, so is its verdict. */
export function withFinalOutcome(report: RunReport, further: Evidence = NO_EVIDENCE): RunReport {
  if (report.verdict !== 'ok') return report;
  const { verdict, whyUndecided } = outcomeFields(outcomeOf(merge(evidenceOfReport(report), further), ONE_RUN));
  return whyUndecided === undefined
    ? report
    : { ...report, outcome: verdict, verdict, undecided: whyUndecided, expected: false };
}
