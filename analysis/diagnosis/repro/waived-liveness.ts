import type { Violation } from '../../../engine/index.js';
import { DEFAULT } from '../../../engine/random/choice-override.js';
import { followsRecovery, isLiveness } from '../../../harness/check/liveness.js';
import type { JudgedRun, RunOptions } from '../../../harness/check/scenario-run.js';
import { warningKindOf } from '../../../harness/wording/warning.js';
import { hasRandomWorkload } from '../shrink/plan-entries.js';
import type { Repro } from './repro.js';

/**
 * True if a correct system could have this violation only because its run was shrunk. For example, a plan with one
 * write has no read that could succeed, and with default choices all Raft nodes time out together and split every vote.
 */
export function mayBeDueToShrinking(violation: Violation, run: JudgedRun, { plan, others }: Repro): boolean {
  const wasShrunk = plan !== undefined;
  const warningKind = warningKindOf(violation.property);
  const lacksAnswer = warningKind === 'stall' || warningKind === 'hang';
  const isAboutWaiting = lacksAnswer || isLiveness(violation);
  if (!wasShrunk || !isAboutWaiting) return false;
  // `others: default` replaces every random choice that the repro does not list, and so removes the jitter of timers.
  if (others === DEFAULT) return true;
  // A few scripted operations need not give a system the chance to show that it serves.
  if (lacksAnswer || violation.property === 'progress') return !hasRandomWorkload(plan);
  // Something had not happened by the end, and the shrinker may have cut off the time that it needs.
  return !followsRecovery(run, violation);
}

/**
 * Returns the option by which a shrunk run passes if all its violations may be due to shrinking. The repro's own property
 * always counts, because the shrinker keeps it satisfiable.
 */
export function waiverOf(repro: Repro): Pick<RunOptions, 'waives'> {
  const { plan, property } = repro;
  if (plan === undefined || property === undefined) return {};
  return { waives: (violation, run) => violation.property !== property && mayBeDueToShrinking(violation, run, repro) };
}
