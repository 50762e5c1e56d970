import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { operationsOf } from '../history/operation.js';
import { initially, type ModelOptions } from '../models/model.js';
import { readNames } from '../models/register.js';
import { ValueMap } from '../value-map.js';

/**
 * Rewrites a register history so that other tools can check it without splitbrain's model options. Initial values
 * become writes by an extra client at the start of the history. With `nil: 'unknown'`, reads that returned null are
 * removed.
 */
export function spelledOut(history: History, known: ModelOptions): History {
  const operations = operationsOf(history);
  const initial = initially(known, null);
  const seen = new ValueMap<boolean>();
  const first: HistoryEvent[] = [];
  const process = operations.reduce((most, one) => Math.max(most, Number(one.process)), -1) + 1;
  for (const { key } of operations) {
    const value: Value = initial(key);
    if (!seen.add(key, true) || value === null) continue;
    const write = { index: 0, time: 0, process, f: 'write', ...(key !== undefined && { key }), value } as const;
    first.push({ ...write, type: 'invoke' }, { ...write, type: 'ok' });
  }
  const silent = new Set<number>();
  for (const { f, output, call, return: end } of operations)
    if (known.nil === 'unknown' && output === null && readNames.has(f)) silent.add(call).add(end);
  if (first.length + silent.size === 0) return history;
  return [...first, ...history.filter((_, at) => !silent.has(at))].map((event, index) => ({ ...event, index }));
}
