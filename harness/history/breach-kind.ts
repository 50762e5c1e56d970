import type { Judgement } from '../../checkers/index.js';
import type { RunResult, ViolationKind } from '../../engine/index.js';
import type { HistoryCheck } from './history-check.js';

/**
 * Returns the kind of a history's violation. Contradictory reads cannot be undone, but replicas that have diverged may
 * still converge. That is a matter of the final state only if the run has given them time for it.
 */
export function breachKind(
  check: HistoryCheck | undefined,
  judgement: Judgement,
  property: string,
  { finalPhase }: RunResult,
): ViolationKind {
  const levels = judgement.kind === 'levels' ? judgement.result.levels : [];
  const pattern = levels.find(({ level }) => level === property)?.evidence?.pattern ?? 'Diverged';
  if (check === undefined || pattern !== 'Diverged') return 'safety';
  if (check.settle !== undefined) return 'final-state';
  if (property !== check.divergence) return 'safety';
  return finalPhase?.isOver === true ? 'final-state' : 'symptom';
}
