import {
  forbids,
  isAboutService,
  isSafety,
  PURPOSE,
  runScenario,
  violates,
  withLimits,
  type Attempt,
  type CoverageEntry,
  type Scenario,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { comparedModes, DETERMINISM } from '../../diagnosis/repro/determinism.js';
import { planOf } from '../strategies/plan-of.js';
import { usualRefusals } from '../strategies/probes/usual-refusals.js';
import type { PlanProposal, RunSum, SeedResult, SteeredProposal } from '../strategies/proposal.js';
import { addedMarks, bestCoverage } from '../strategies/short-runs.js';
import type { SearchContext, Strategy } from '../strategies/strategy.js';
import { faultOutcome, FaultTally } from './fault-tally.js';
import type { AttemptOptions } from './run-plan.js';

/** Runs a plan, and returns the answer of `judgePlan`. The options are a `PURPOSE`, if it is no ordinary search. */
export type PlanJudge = (plan: SwarmPlan, options?: AttemptOptions) => Attempt;

interface JudgedProposal {
  readonly attempt: Attempt;
  /** True if the attempt is the result of its seed, so that no further proposal is needed. */
  readonly isDecisive: boolean;
}

interface PassedProposal extends Attempt {
  readonly proposal: PlanProposal;
}

/**
 * Makes the runs that a strategy proposes for one seed, up to the first that decides the seed. If all pass, the result is
 * the run with all checks. Without one, it is the sum of the short runs.
 *
 * @returns undefined if the strategy has nothing to try
 */
export function judgeProposals(strategy: Strategy, context: SearchContext, judge: PlanJudge): SeedResult | undefined {
  const proposals = strategy.propose(context);
  const passed: PassedProposal[] = [];
  let next = proposals.next();
  while (next.done !== true) {
    const proposal = next.value;
    const isSteered = proposal.checks === 'steered';
    const { attempt, isDecisive } = isSteered
      ? judgeSteered(proposal, context)
      : judgeProposal(proposal, context, judge);
    if (isDecisive)
      return { attempt, sum: isSteered ? { coverage: attempt.run.coverage, totals: proposal.totals } : undefined };
    if (!isSteered && proposal.isExtra !== true) passed.push({ ...attempt, proposal });
    next = proposals.next(attempt);
  }
  if (passed.length === 0) return next.value ?? undefined;
  const limits = strategy.limits?.(context) ?? [];
  const whole = passed.find(({ proposal: { checks = 'all' } }) => checks === 'all');
  return whole === undefined
    ? { sum: sumOf(context.scenario, passed, limits) }
    : { attempt: withLimits(whole, limits) };
}

function judgeProposal(proposal: PlanProposal, context: SearchContext, judge: PlanJudge): JudgedProposal {
  const { plan, checks = 'all', isExtra } = proposal;
  switch (checks) {
    case 'all': {
      const attempt = judge(plan);
      const { verdict, trial } = attempt.run;
      return { attempt, isDecisive: isExtra ? verdict === 'violation' || trial !== undefined : verdict !== 'ok' };
    }
    case 'service':
      return judgeService(plan, context, judge);
    case 'safety':
      return judgeSafety(proposal, judge);
    case 'history': {
      const attempt = judge(plan, PURPOSE.safety);
      const { result, judgement } = attempt.run;
      return { attempt, isDecisive: result.violations.length === 0 && judgement?.verdict === 'violation' };
    }
    case 'none':
      return { attempt: judge(plan, { trace: 'events' }), isDecisive: false };
  }
}

function judgeService(plan: SwarmPlan, context: SearchContext, judge: PlanJudge): JudgedProposal {
  const short = judge(plan, { ...PURPOSE.walk, usualRefusals: usualRefusals(context) });
  // Only a run that looks for all warnings applies `strict`.
  const warnings = short.run.warnings.filter((warning) => warning !== short.run.trial?.warning);
  const isForbidden = short.run.verdict === 'ok' && warnings.some(({ kind }) => forbids(context.scenario, kind));
  const attempt = isForbidden ? judge(short.plan) : short;
  return { attempt, isDecisive: attempt.run.verdict === 'violation' };
}

function judgeSafety({ plan, withRecovery, isExtra }: PlanProposal, judge: PlanJudge): JudgedProposal {
  const short = judge(plan, PURPOSE.safety);
  const isUnsafe = short.run.violations.some(isSafety);
  if (!isUnsafe || withRecovery === undefined) return { attempt: short, isDecisive: isUnsafe };
  const whole = judge(withRecovery());
  const isDecisive = whole.run.violations.some(isSafety) || (whole.run.verdict === 'undecided' && !isExtra);
  return { attempt: isDecisive ? whole : short, isDecisive };
}

/** Repeats the steps as an ordinary run, in both execution modes. */
function judgeSteered({ scenario, options, seen }: SteeredProposal, context: SearchContext): JudgedProposal {
  const direct = runScenario(scenario, { ...options, ...PURPOSE.search, executionMode: 'direct' });
  const recorded = runScenario(scenario, { ...options, ...PURPOSE.search, executionMode: 'recorded' });
  const run = comparedModes(direct, recorded);
  const attempt = { plan: planOf(context.scenario, {}), run };
  if (seen === undefined || violates(run, seen.violation.property)) return { attempt, isDecisive: true };
  // The checks of an ordinary run have the last word, but only about code that is deterministic.
  const recurs = (): boolean => !violates(run, DETERMINISM) && seen.recurs();
  context.ledger.record({ ...attempt, violation: seen.violation, recurs, ifRecurring: 'question' });
  return { attempt, isDecisive: false };
}

function sumOf(scenario: Scenario, passed: readonly PassedProposal[], limits: readonly CoverageEntry[]): RunSum {
  const faults = new FaultTally();
  for (const { plan, run } of passed) faults.take(faultOutcome(scenario, plan, run.result));
  const results = passed.map(({ run }) => run.result);
  const meant = passed.flatMap(({ run, proposal }) => {
    const checks = run.verdict === 'ok' ? run.coverage : [];
    return proposal.checks === 'safety' ? checks.filter(({ check }) => !isAboutService(check)) : checks;
  });
  const undecided = passed.flatMap(({ run }) =>
    run.verdict === 'undecided'
      ? { check: 'the safety of some runs with overlapping faults', reason: run.undecided }
      : [],
  );
  return {
    warned: passed.find(({ run }) => run.warnings.length > 0)?.run,
    coverage: bestCoverage([...meant, ...undecided, ...limits]),
    totals: {
      events: results.reduce((sum, { events }) => sum + events, 0),
      digest: results.at(-1)!.digest,
      marks: addedMarks(results.map(({ marks }) => marks)),
      faults: faults.sum(),
    },
  };
}
