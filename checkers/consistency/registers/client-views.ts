import type { BudgetMeter } from '../../budget.js';
import type { CausalOrder } from '../causal-order.js';
import type { FindingResult } from '../finding.js';
import type { RegisterHistory } from './register-history.js';
import { Saturation } from './saturation.js';

/**
 * Checks PRAM consistency. For each client, it must be possible to order the client's own operations together with all
 * writes, so that every session order is respected and each of the client's reads returns the latest write.
 */
export function pram(history: RegisterHistory, meter: BudgetMeter): FindingResult {
  return eachClient(history, (p) => {
    const chains = history.sessions.map((ops, s) => (s === p ? ops : ops.filter((i) => history.writes[i] === 1)));
    return view(history, p, chains, meter);
  });
}

/**
 * Checks causal memory (CM). For each client, take the causal past of its last operation. There must be an order of
 * those operations that respects the causal order, and in which each of the client's reads returns the latest write.
 * This also covers the client's earlier operations, so they need no separate check.
 */
export function causalMemory(history: RegisterHistory, order: CausalOrder, meter: BudgetMeter): FindingResult {
  const k = history.sessions.length;
  return eachClient(history, (p) => {
    const last = history.sessions[p]?.at(-1);
    if (last === undefined) return undefined;
    const chains = history.sessions.map((ops, s) => ops.slice(0, order.clock[last * k + s] as number));
    return view(history, p, chains, meter);
  });
}

function eachClient(history: RegisterHistory, check: (p: number) => FindingResult): FindingResult {
  let open: FindingResult;
  for (let p = 0; p < history.sessions.length; p++) {
    const found = check(p);
    if (typeof found === 'object') return found;
    open ??= found;
  }
  return open;
}

function view(
  history: RegisterHistory,
  p: number,
  chains: readonly (readonly number[])[],
  meter: BudgetMeter,
): FindingResult {
  const own = meter.part();
  const judged = (chains[p] as readonly number[]).filter((i) => history.writes[i] === 0);
  if (judged.length === 0) return undefined;
  const shape = {
    chains,
    judged,
    readsBeforeOverwrites: false,
    cycle: 'CyclicHB',
    initial: 'WriteHBInitRead',
  } as const;
  const found = new Saturation(history, shape, own).run();
  own.release();
  return found;
}
