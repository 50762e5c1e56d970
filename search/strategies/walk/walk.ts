import type { Fault, Micros } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { historyCheckOf } from '../../../harness/check/history/history-checks.js';
import { isLivenessViolation } from '../../../harness/check/liveness.js';
import { isAboutService } from '../../../harness/check/progress.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { needsFullRuns } from '../../../harness/swarm/final-invariants.js';
import { faultOutcome, FaultTally } from '../../fuzz/fault-tally.js';
import { planOf } from '../plan-of.js';
import { limitsOfProbes } from '../probes/limits-of-probes.js';
import { lengthFor, runWithRecovery } from '../probes/run-aimed.js';
import { addedMarks, bestCoverage } from '../short-runs.js';
import type { Attempt, Conclusion, SearchContext, Strategy } from '../strategy.js';
import { allowsWalk, hasWalks, weightFor } from '../weight-for.js';
import { drawWalk, type WalkPlan } from './walk-plan.js';

/** The walks of one seed together cost about as much as one ordinary run. */
const WALKS = { costly: 1, cheap: 2 };

/**
 * Short runs with many overlapping faults and no recovery period. They check only safety. If the scenario has final
 * checks, the last walk of each seed is a full run instead.
 */
export const walk: Strategy = {
  name: 'walk',
  weight: (scenario) =>
    hasWalks(scenario) ? weightFor(scenario, { handlers: 3, programs: 0, peers: 0, cluster: 14 }) : 0,
  search(context) {
    const { scenario, seed, run } = context;
    if (!allowsWalk(scenario)) return null;
    const walks: Attempt[] = [];
    const count = WALKS[nodeKindOf(scenario.protocol).isCostly ? 'costly' : 'cheap'];
    while (walks.length < count) {
      const { added, end } = drawWalk(context, `walk ${walks.length} of ${seed}`);
      if (walks.length === count - 1 && needsFullRuns(scenario)) return runInFull(context, { added, end });
      const short = run(planOf(scenario, { ...added, until: end, explored: 'safety' }), SHORT_RUN);
      walks.push(short);
      if (!violatesSafety(short.run)) continue;
      // With a recovery period, the failure has an ordinary plan, which a corrected protocol passes in full.
      const whole = run(planOf(scenario, { ...added, ...lengthFor(scenario, end) }));
      if (violatesSafety(whole.run) || whole.run.verdict === 'undecided') return whole;
    }
    return conclusionOf(context, walks);
  },
};

const SHORT_RUN = { warnings: false, corruptions: false } as const;

function runInFull({ scenario, run }: SearchContext, { added, end }: WalkPlan): Attempt {
  const planFor = (faults: readonly Fault[], quiet: Micros) =>
    planOf(scenario, { ...added, faults, ...lengthFor(scenario, quiet) });
  return runWithRecovery(run, planFor, added.faults ?? [], end);
}

/** Replicas that differ at the end of a walk have had no time to converge. */
function violatesSafety(run: ScenarioRun): boolean {
  const divergence = historyCheckOf(run.scenario)?.divergence;
  return run.violations.some((violation) => violation.property !== divergence && !isLivenessViolation(run, violation));
}

function conclusionOf(context: SearchContext, walks: readonly Attempt[]): Conclusion {
  const { scenario } = context;
  const faults = new FaultTally();
  for (const { plan, run } of walks) faults.take(faultOutcome(scenario, plan, run.result));
  const results = walks.map(({ run }) => run.result);
  const checks = walks.flatMap(({ run }) => (run.verdict === 'ok' ? run.coverage : []));
  const safetyChecks = checks.filter(({ check }) => !isAboutService(check));
  const undecided = walks.flatMap(({ run }) =>
    run.verdict === 'undecided' ? { check: 'the safety of some walks', reason: run.undecided } : [],
  );
  return {
    plan: planOf(scenario, {}),
    run: undefined,
    coverage: bestCoverage([...safetyChecks, ...undecided, ...limitsOfProbes(context)]),
    totals: {
      events: results.reduce((sum, { events }) => sum + events, 0),
      digest: results.at(-1)!.digest,
      marks: addedMarks(results.map(({ marks }) => marks)),
      faults: faults.sum(),
    },
  };
}
