import type { NotChecked } from '../../engine/index.js';
import { asLimit } from '../check/coverage.js';
import { isSafety } from '../check/liveness.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import { DESIGN_ASSUMPTIONS } from './excuses.js';
import type { JudgedSystem } from './profile.js';
import { withOutcome } from '../verdict/decide.js';

const REASONS = DESIGN_ASSUMPTIONS.flatMap(({ reasons, ...assumption }) =>
  reasons.map((reason) => ({ ...assumption, ...reason })),
);
/** A reason that is certain comes before one that leaves a question or a warning. */
const EXCUSES = REASONS.toSorted((a, b) => Number('warn' in a) - Number('warn' in b));

/** A plan and its run. */
export interface Attempt {
  readonly plan: SwarmPlan;
  readonly run: ScenarioRun;
}

/** The means by which the judge makes runs. All of them have the same seed and the same code. */
export interface PlanRunner extends JudgedSystem {
  readonly run: (plan: SwarmPlan) => ScenarioRun;
}

/**
 * Decides whether a system fails a plan that the fuzzer has drawn, and returns the attempt that shows the verdict. If
 * an excuse applies, its milder plan decides. Only an unclaimed storage fault can excuse more than a lack of service. Judging the plan of a failure gives that failure
 * again, so its repro has the same verdict in every command.
 *
 * @param run the plan's run, if the caller has already made it
 */
export function judgePlan(plan: SwarmPlan, runner: PlanRunner, run = runner.run(plan)): Attempt {
  const attempt = { plan, run };
  if (run.verdict === 'ok' && run.warnings.length === 0) return attempt;
  const facts = { ...runner, ...attempt };
  for (const excuse of mayBeExcused(run) ? EXCUSES : EXCUSES.filter(({ coversSafety }) => coversSafety)) {
    const { applies, milder, isLastChance } = excuse;
    if (!applies(facts)) continue;
    const eased = milder(facts);
    const decisive = isLastChance ? { plan: eased, run: runner.run(eased) } : judgePlan(eased, runner);
    if (isLastChance && decisive.run.verdict === 'violation' && mayBeExcused(decisive.run)) continue;
    if ('notChecked' in excuse) return excused(decisive, excuse.notChecked(facts));
    return { ...decisive, run: withOutcome(excuse.warn(run, decisive.run, runner)) };
  }
  return attempt;
}

function excused({ plan, run }: Attempt, limit: NotChecked): Attempt {
  return withLimits({ plan, run: { ...run, excuses: [limit, ...(run.excuses ?? [])] } }, [limit]);
}

function mayBeExcused(run: ScenarioRun): boolean {
  const [first] = run.violations;
  if (first === undefined) return run.warnings.length > 0;
  return first.kind !== 'determinism' && !run.violations.some(isSafety);
}

/** Lists limits of the search as not checked, if the attempt passed. */
export function withLimits({ plan, run }: Attempt, limits: readonly NotChecked[]): Attempt {
  const coverage = [...run.coverage, ...limits.map(asLimit)];
  return { plan, run: run.verdict === 'ok' ? { ...run, coverage } : run };
}
