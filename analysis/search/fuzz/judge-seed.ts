import {
  atFullLength,
  keepingViolation,
  PURPOSE,
  type Attempt,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { comparedModes } from '../../diagnosis/repro/determinism.js';
import type { SeedLedger } from './seed-ledger.js';
import type { SeedResult } from '../strategies/proposal.js';

/**
 * Returns the result of a seed, given the one that its search has found. A run that did not pass is repeated
 * at full length, and a failure in recorded mode too. A failure of any other run takes precedence over a pass.
 */
export function judgeSeed(found: SeedResult, ledger: SeedLedger): SeedResult {
  const judge = (plan: SwarmPlan): Attempt => ledger.judge(plan, (judged) => ledger.run(judged, PURPOSE.verdict));
  // A run that stopped before its early end could come is the same at full length.
  const isFinal = ({ plan, run }: Attempt): boolean =>
    ledger.searchesOnline && run.result.virtualTime < (plan.endOnRecoveryFrom ?? Infinity);
  const whole = found.sum === undefined ? withoutEarlyEnd(found.attempt!, judge, isFinal) : undefined;
  const failure = ledger.failureBeside(whole ?? found.attempt);
  if (failure !== undefined) return { attempt: failure };
  return whole === undefined ? found : { attempt: inBothModes(whole, ledger) };
}

function inBothModes({ plan, run }: Attempt, ledger: SeedLedger): Attempt {
  if (run.verdict !== 'violation' && ledger.options.both !== true) return { plan, run };
  // Only the digest of the repetition is used, so it needs no continuation.
  return { plan, run: comparedModes(run, ledger.run(plan, { ...PURPOSE.safety, executionMode: 'recorded' })) };
}

/**
 * Repeats a run that did not pass at full length, because a repro has no early end. Later writes may then hide the lost
 * write that the final reads found. The failure is then shown by a run whose `until` is the time of the early end.
 *
 * @param isFinal true if `judge` would merely repeat the attempt
 */
export function withoutEarlyEnd(
  attempt: Attempt,
  judge: (plan: SwarmPlan) => Attempt,
  isFinal: (attempt: Attempt) => boolean,
): Attempt {
  const { verdict, violations, result, scenario } = attempt.run;
  if (verdict === 'ok') return attempt;
  const plan = atFullLength(attempt.plan);
  if (isFinal(attempt)) return { plan, run: attempt.run };
  const full = judge(plan);
  const [violation] = violations;
  const isExcused = full.plan !== plan;
  if (violation === undefined || isExcused || full.run.verdict === 'violation') return full;
  const isSamePlan = attempt.plan.endOnRecoveryFrom === undefined;
  if (isSamePlan && full.run.result.digest !== result.digest)
    return { plan, run: keepingViolation(full.run, violation) };
  const until = result.finalPhase?.from ?? Infinity;
  if (until >= scenario.until) return full;
  const cut = judge({ ...plan, added: { ...plan.added, until } });
  return cut.run.violations[0]?.property === violation.property ? cut : full;
}
