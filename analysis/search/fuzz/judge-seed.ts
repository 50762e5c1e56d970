import {
  atFullLength,
  failedWith,
  keepingViolation,
  unrepeated,
  violates,
  type Attempt,
  type ScenarioRun,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { comparedModes } from '../../diagnosis/repro/determinism.js';
import type { Conclusion, SeenViolation } from '../strategies/strategy.js';

/** The runs that a seed has made, and the means to make more. */
export interface SeedEvidence {
  readonly seen: readonly SeenViolation[];
  /** Returns the answer of `judgePlan` with all checks, and adds the violations of its runs to `seen`. */
  readonly judge: (plan: SwarmPlan) => Attempt;
  /** True if `judge` would merely repeat this attempt, even without its early end. */
  readonly isFinal: (attempt: Attempt) => boolean;
  /** Repeats an attempt in recorded mode. Returns undefined if it needs no comparison. */
  readonly runRecorded?: (attempt: Attempt) => ScenarioRun | undefined;
}

/**
 * Decides the result of a seed, given that of its proposals. Every violation that this result does not show is
 * repeated with its own plan. If it does not recur, the code is not deterministic. If it does, another plan may have
 * cleared a suspicion about liveness, but never a violation of safety.
 */
export function judgeSeed<Found extends Attempt | Conclusion>(found: Found, evidence: SeedEvidence): Found | Attempt {
  const confirmed = isConclusion(found) ? undefined : withoutEarlyEnd(found as Attempt, evidence);
  const violations = (confirmed ?? found).run?.violations ?? [];
  for (const { plan, run, violation, recurs, ifRecurring } of evidence.seen) {
    if (violates({ violations }, violation.property)) continue;
    if (!recurs()) return { plan, run: failedWith(run, unrepeated(violation)) };
    if (ifRecurring === 'failure' && violations.length === 0) return { plan, run };
  }
  if (confirmed === undefined) return found;
  const recorded = evidence.runRecorded?.(confirmed);
  return { plan: confirmed.plan, run: recorded ? comparedModes(confirmed.run, recorded) : confirmed.run };
}

export function isConclusion(found: Attempt | Conclusion): found is Conclusion {
  return 'coverage' in found;
}

/**
 * Repeats a run that did not pass at full length, because a repro has no early end. Later writes may then hide the lost
 * write that the final reads found. The failure is then shown by a run whose `until` is the time of the early end.
 */
function withoutEarlyEnd(attempt: Attempt, { judge, isFinal }: SeedEvidence): Attempt {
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
