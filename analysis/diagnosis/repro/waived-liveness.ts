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
  if (plan === undefined) return false;
  const kind = warningKindOf(violation.property);
  const isUnanswered = kind === 'stall' || kind === 'hang';
  if (!isUnanswered && !isLiveness(violation)) return false;
  if (others === DEFAULT) return true;
  if (isUnanswered || violation.property === 'progress') return !hasRandomWorkload(plan);
  return !followsRecovery(run, violation);
}

/** The repro's own property always counts, because the shrinker keeps it satisfiable. */
export function waiverOf(repro: Repro): Pick<RunOptions, 'waives'> {
  const { plan, property } = repro;
  if (plan === undefined || property === undefined) return {};
  return { waives: (violation, run) => violation.property !== property && mayBeDueToShrinking(violation, run, repro) };
}
