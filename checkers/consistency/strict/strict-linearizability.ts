import type { History } from '../../../engine/history.js';
import type { BudgetMeter } from '../../budget.js';
import type { Operation } from '../../history/operation.js';
import { partsOf } from '../../linearizability/parts.js';
import type { Evidence, LinearizabilityResult } from '../../linearizability/verdict.js';
import { counts, type AnyModel } from '../../models/model.js';
import type { LevelEvidence } from '../evidence.js';
import type { LevelOutcome, Open } from '../level-outcome.js';
import { deadlinesOf, meetsDeadlines, searchWithDeadlines } from './deadlines.js';
import { lateEffectEvidence } from './late-effect.js';

export interface StrictInput {
  readonly history: History;
  readonly model: AnyModel;
  readonly operations: readonly Operation[];
  /** The result of the ordinary check, in which an abandoned operation may take effect at any later time. */
  readonly ordinary: LinearizabilityResult;
}

/**
 * Checks strict linearizability (Aguilera and Frølund, "Strict Linearizability and the Power of Aborting", 2003): an
 * abandoned operation takes effect before it is abandoned, or never. The paper's operations abort or crash; here both
 * are an `info` event. Like linearizability, the property is local, so each key is checked on its own.
 */
export function checkStrictly({ history, model, operations, ordinary }: StrictInput, meter: BudgetMeter): LevelOutcome {
  meter.spend(ordinary.steps);
  if (ordinary.verdict === 'undecided') return { unjudged: ordinary.exhausted ?? 'steps' };
  if (ordinary.verdict === 'violation') {
    const evidence = ordinary.keys.find((key) => key.evidence !== undefined)?.evidence;
    return { explain: () => evidence && asLevelEvidence(evidence) };
  }
  const deadlines = deadlinesOf(history);
  const byId = new Map(operations.map((one) => [one.id, one]));
  let open: Open | undefined;
  for (const [i, part] of partsOf(operations, (one) => counts(model, one)).entries()) {
    const order = ordinary.keys[i]!.linearisation!.map((id) => byId.get(id)!);
    if (meetsDeadlines(order, deadlines)) continue;
    const found = searchWithDeadlines(model, part.operations, deadlines, meter);
    if (found === 'violation')
      return { explain: () => lateEffectEvidence(model, history, { operations: part.operations, deadlines }, meter) };
    if (found !== 'ok') open ??= { unjudged: found };
  }
  return open ?? 'ok';
}

function asLevelEvidence({ part, fitsNowhere, why, minimal }: Evidence): LevelEvidence {
  const failing = part.find(({ id }) => id === fitsNowhere)!;
  return { pattern: 'NoOrder', says: `${failing.text} ${why}`, operations: part, steps: [], minimal };
}
