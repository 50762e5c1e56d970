import { isSafety } from '../../../../harness/check/liveness.js';
import { descriptionOf } from '../../../../harness/description/system-description.js';
import type { Attempt } from '../../../../harness/judge/judge-plan.js';
import { patienceOf } from '../../../../harness/liveness/recovery-period.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { lengthFor } from '../../../../harness/swarm/plan-frame.js';
import type { SwarmPlan } from '../../../../harness/swarm/swarm-plan.js';
import { forbids } from '../../../../harness/wording/warning.js';
import { afterOwnTimeline, planOf } from '../plan-of.js';
import { usualRefusals } from '../probes/usual-refusals.js';
import type { SearchContext } from '../strategy.js';
import { withEnding } from './endings.js';
import type { WalkPlan } from './walk-plan.js';

export interface WalkResult {
  readonly attempt: Attempt;
  /** True if the attempt decides the seed. */
  readonly isFinal: boolean;
  /** The ending of the walk, if it had one. */
  readonly ending?: string;
}

/** Tries a walk only until its last fault. */
export function tryForSafety({ scenario, judge }: SearchContext, walk: WalkPlan): WalkResult {
  const { end } = walk.frame;
  const until = Math.min(afterOwnTimeline(scenario, end), Math.max(end, scenario.until));
  const short = judge(planOf(scenario, { ...walk.added, until, explored: 'safety' }), PURPOSE.safety);
  if (!short.run.violations.some(isSafety)) return { attempt: short, isFinal: false };
  // With a recovery period, the failure has an ordinary plan, which a corrected protocol passes in full.
  const whole = judge(fullPlanOf(walk));
  const isFinal = whole.run.violations.some(isSafety) || whole.run.verdict === 'undecided';
  return { attempt: isFinal ? whole : short, isFinal };
}

/** Tries a walk and its ending, until every subject is served. */
export function tryWithEnding(context: SearchContext, walk: WalkPlan): WalkResult {
  const { scenario, judge } = context;
  const { added, quiet, ending } = withEnding(walk);
  const earlyEnd = descriptionOf(scenario).hasWorkload ? walk.frame.end + 1 : undefined;
  const plan =
    ending === 'idle'
      ? planOf(scenario, { ...added, until: quiet + patienceOf(scenario) })
      : planOf(scenario, { ...added, ...lengthFor(scenario, quiet) }, earlyEnd);
  const short = judge(plan, { ...PURPOSE.walk, usualRefusals: usualRefusals(context) });
  // Only a run that looks for all warnings applies `strict`.
  const warnings = short.run.warnings.filter((warning) => warning !== short.run.trial?.warning);
  const isForbidden = short.run.verdict === 'ok' && warnings.some(({ kind }) => forbids(scenario, kind));
  const attempt = isForbidden ? judge(short.plan) : short;
  return { attempt, isFinal: attempt.run.verdict === 'violation', ending };
}

/** Returns the plan of a walk that heals, and lasts to the end of the scenario. */
export function fullPlanOf({ added, frame: { scenario, end } }: WalkPlan): SwarmPlan {
  return planOf(scenario, { ...added, ...lengthFor(scenario, end) });
}
