import {
  claimGaps,
  evidenceOf,
  gapFinding,
  merge,
  totalsOfGaps,
  VIOLATION,
  type Asked,
  type Evidence,
} from '../../../harness/search-entry.js';
import { evidenceWithDoubts, type DoubtedInvariant } from '../invariants/doubted-invariant.js';
import type { CampaignTally } from './campaign-tally.js';

/** The facts about a campaign that its tally lacks. */
interface CampaignEnd {
  readonly asked: Asked;
  readonly doubts: readonly DoubtedInvariant[];
  readonly hasOutsideState: boolean;
  readonly isInterrupted?: boolean;
  readonly lacksShards?: boolean;
}

/** Returns the evidence of a campaign, of merged shards, or of the seeds of a test. */
export function evidenceOfCampaign(tally: CampaignTally, end: CampaignEnd): Evidence {
  const { runs, failures, setAside, warnings = [], checks = [], reach } = tally;
  const { asked, doubts, hasOutsideState, isInterrupted = false, lacksShards = false } = end;
  const found = evidenceOf(
    failures.length > 0 && VIOLATION,
    runs === 0 && gapFinding('no-runs'),
    lacksShards && gapFinding('missing-shards'),
    isInterrupted && gapFinding('interrupted'),
    setAside === runs && gapFinding('all-set-aside'),
    warnings.some(({ isQuestion }) => isQuestion) && gapFinding('question'),
    hasOutsideState && gapFinding('outside-state'),
  );
  const undecidedRuns = tally.undecided.reduce((sum, some) => sum + some.runs, 0);
  const counted = { runs, undecidedRuns, findings: [], checks: [...checks, ...totalsOfGaps(claimGaps(reach, asked))] };
  return evidenceWithDoubts(merge(counted, found), doubts);
}
