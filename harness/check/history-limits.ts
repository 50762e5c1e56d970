import { operationsOf } from '../../checkers/history/operation.js';
import type { AnyModel, Judgement } from '../../checkers/index.js';
import { isPure } from '../../checkers/models/model.js';
import { ValueMap } from '../../checkers/value-map.js';
import { counted } from '../../checkers/values.js';
import type { History, NotChecked } from '../../engine/index.js';

/** The levels that promise nothing except within one client's session. */
const SESSION_LEVELS = ['session', 'read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'];

/** Returns the parts of a history that a passing check says nothing about. */
export function historyLimits(judgement: Judgement | null, history: History, model?: AnyModel | null): NotChecked[] {
  if (judgement?.verdict !== 'ok') return [];
  if (judgement.kind === 'workload') return [...(judgement.result.notChecked ?? [])];
  if (judgement.kind !== 'levels' || !model) return [];
  const level = judgement.report().consistency;
  if (level.endsWith('eventual')) return unreadKeys(history, model);
  const endsSession = history.some(({ type, process }) => type === 'info' && process !== 'nemesis');
  return SESSION_LEVELS.includes(level) && endsSession
    ? [{ check: `${level} across a timeout`, reason: 'an operation with an unknown outcome ends its session' }]
    : [];
}

function unreadKeys(history: History, model: AnyModel): NotChecked[] {
  const keys = new ValueMap<{ updated: number; read: number }>();
  for (const one of operationsOf(history)) {
    if (one.outcome !== 'ok' || model.rule(one.f) === undefined) continue;
    const { updated, read } = keys.get(one.key) ?? { updated: -1, read: -1 };
    keys.set(
      one.key,
      isPure(model, one) ? { updated, read: one.call } : { updated: Math.max(updated, one.return), read },
    );
  }
  const count = [...keys.values()].filter(({ updated, read }) => read < updated).length;
  const reason = `no read followed the last update of ${counted(count, 'key')}`;
  return count === 0 ? [] : [{ check: 'convergence of every key', reason }];
}
