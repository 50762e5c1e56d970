import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { optional, type CheckCoverage } from '../../../harness/check/coverage.js';
import { isAboutService } from '../../../harness/check/liveness.js';
import { nodesOf, type Scenario } from '../../../harness/schema/scenario.js';
import { LASTING_PARTITIONS } from '../../../harness/schema/swarm-schema.js';
import { needsFullRuns } from '../../../harness/swarm/final-invariants.js';
import { FEW_NODES } from '../../../harness/swarm/plan-frame.js';
import { plannerRulesOf } from '../../../harness/swarm/planner-version.js';
import { faultOutcome, FaultTally } from '../../fuzz/fault-tally.js';
import { planOf } from '../plan-of.js';
import { limitsOfProbes } from '../probes/limits-of-probes.js';
import { addedMarks, bestCoverage } from '../short-runs.js';
import type { Conclusion, SearchContext, Strategy } from '../strategy.js';
import { allowsWalk, hasWalks, weightFor } from '../weight-for.js';
import { fullPlanOf, tryForSafety, tryWithEnding, type WalkResult } from './try-walk.js';
import { drawWalk } from './walk-plan.js';

/** The walks of one seed together cost about as much as one ordinary run. */
const WALKS = { costly: 1, cheap: 2 };

/**
 * Short runs with many overlapping faults. From planner 8 on, each has an ending that checks liveness. If the scenario
 * has final checks, the last walk of each seed is a full run instead.
 */
export const walk: Strategy = {
  name: 'walk',
  weight: (scenario) =>
    hasWalks(scenario) ? weightFor(scenario, { handlers: 3, programs: 0, peers: 0, cluster: 14 }) : 0,
  search(context) {
    const { scenario, seed } = context;
    if (!allowsWalk(scenario)) return null;
    const walks: WalkResult[] = [];
    const count = WALKS[nodeKindOf(scenario.protocol).isCostly ? 'costly' : 'cheap'];
    while (walks.length < count) {
      const plan = drawWalk(context, `walk ${walks.length} of ${seed}`);
      if (walks.length === count - 1 && needsFullRuns(scenario)) return context.judge(fullPlanOf(plan));
      const result = (hasEndings(scenario) ? tryWithEnding : tryForSafety)(context, plan);
      if (result.isFinal) return result.attempt;
      walks.push(result);
    }
    return conclusionOf(context, walks);
  },
};

/** Without a workload, an ending would have no subject to serve. */
function hasEndings(scenario: Scenario): boolean {
  return plannerRulesOf(scenario).endings && (scenario.clients?.operations.length ?? 0) > 0;
}

const REFUSING_NODE = optional('refusals by a single node', 'a kind or a key counts as served if any node serves it');

/** Lists the stalls that a scenario's endings cannot show. An ending that it asks for is unchecked until a walk has it. */
export function endingsCoverage(scenario: Scenario): CheckCoverage[] {
  const { swarm, progress } = scenario;
  const asked = swarm?.endings ?? [];
  const untried = asked.map((ending) => optional(endingCheck(ending), 'no walk had it; see the page "Liveness"'));
  const omitted = LASTING_PARTITIONS.filter((ending) => !asked.includes(ending));
  const couldHaveThem = progress !== undefined && nodesOf(scenario).length >= FEW_NODES && hasEndings(scenario);
  if (!couldHaveThem || !allowsWalk(scenario)) return untried;
  const partitions = optional('lasting partitions', `swarm.endings does not list ${omitted.join(' or ')}`);
  return [...untried, ...(omitted.length > 0 ? [partitions] : []), REFUSING_NODE];
}

function endingCheck(ending: string): string {
  return `the ending ${ending}`;
}

function conclusionOf(context: SearchContext, made: readonly WalkResult[]): Conclusion {
  const { scenario } = context;
  const walks = made.map(({ attempt }) => attempt);
  const faults = new FaultTally();
  for (const { plan, run } of walks) faults.take(faultOutcome(scenario, plan, run.result));
  const results = walks.map(({ run }) => run.result);
  const checks = walks.flatMap(({ run }) => (run.verdict === 'ok' ? run.coverage : []));
  const meant = checks.filter(({ check }) => hasEndings(scenario) || !isAboutService(check));
  const endings = (scenario.swarm?.endings ?? [])
    .filter((asked) => made.some(({ ending }) => ending === asked))
    .map((ending) => optional(endingCheck(ending), null));
  const undecided = walks.flatMap(({ run }) =>
    run.verdict === 'undecided' ? { check: 'the safety of some walks', reason: run.undecided } : [],
  );
  return {
    plan: planOf(scenario, {}),
    run: undefined,
    warned: walks.find(({ run }) => run.warnings.length > 0)?.run,
    coverage: bestCoverage([...meant, ...endings, ...undecided, ...limitsOfProbes(context)]),
    totals: {
      events: results.reduce((sum, { events }) => sum + events, 0),
      digest: results.at(-1)!.digest,
      marks: addedMarks(results.map(({ marks }) => marks)),
      faults: faults.sum(),
    },
  };
}
