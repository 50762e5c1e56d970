import type { KeyValueDatum } from '../parts/key-value.js';
import { applied, type Asked, type TransactionStep, type Value } from '../parts/transaction-steps.js';
import { isSameAttempt, releaseCommitted, resolveLock } from './locks.js';
import { locate, propose, recordedOutcome, update, type Located } from './records.js';
import type { Lock, Router, Task } from './shape.js';
import { answer, end, finish } from './storage.js';

/**
 * Coordinates a transaction by two-phase commit, with its state in the shards (Peng and Dabek, Percolator, OSDI 2010).
 * If another router aborts the attempt, the primary's lock is gone, and the next step begins a new attempt.
 *
 * Deviation: there are no timestamps or snapshots. Every key is locked, even if it is only read, which gives strict
 * serializability. Keys are locked in sorted order, so transactions cannot deadlock.
 */
export function advanceTransaction(node: Router, task: Task): undefined {
  const steps = task.request.args as readonly Asked[];
  const [first, ...others] = [...new Set(steps.map(([, key]) => String(key)))].sort((a, b) => (a < b ? -1 : 1));
  if (first === undefined) return finish(node, task, { outcome: 'ok', value: [] });
  const primary = locate(node, task, first);
  if (primary === undefined) return;
  const { lock, version } = primary.record;
  const owner = `${task.request.ref} at ${node.id}`;
  const outcome = recordedOutcome(node, task, primary.record);
  if (outcome !== null) answer(node, task, outcome);
  if (task.isAnswered) {
    if (lock?.owner !== owner) return end(node, task);
    return lock.committed === null
      ? update(node, task, primary, { lock: null })
      : releaseCommitted(node, task, primary);
  }
  if (lock?.owner !== owner)
    return prepare(node, task, primary, { owner, primary: first, primaryVersion: version + 1, committed: null });
  const secondaries: Located[] = [];
  for (const key of others) {
    const secondary = locate(node, task, key);
    if (secondary === undefined) return;
    if (!isSameAttempt(secondary.record.lock, lock)) return prepare(node, task, secondary, lock);
    secondaries.push(secondary);
  }
  node.mark('committing', { keys: [first, ...others] });
  const committed = secondaries.map(({ key, record }) => ({ key, version: record.version }));
  const { done } = execute(steps, [primary, ...secondaries]);
  propose(node, task, primary, { lock: { ...lock, committed } }, done as KeyValueDatum);
}

/** Phase 1: locks one key. The lock holds the new value, so that any router can apply it. */
function prepare(node: Router, task: Task, located: Located, attempt: Omit<Lock, 'value'>): undefined {
  const { key, record } = located;
  if (record.lock !== null) return resolveLock(node, task, located, record.lock);
  const steps = (task.request.args as readonly Asked[]).filter((step) => String(step[1]) === key);
  update(node, task, located, { lock: { ...attempt, value: execute(steps, [located]).values.get(key)! } });
}

/** Runs steps on the values of these records. Returns the completed steps and the final values. */
function execute(
  steps: readonly Asked[],
  records: readonly Located[],
): { done: TransactionStep[]; values: Map<string, Value> } {
  const values = new Map(records.map(({ key, record }) => [key, record.value as Value]));
  const done = steps.map((asked): TransactionStep => {
    const key = asked[1];
    const before = values.get(String(key)) as Value;
    if (asked[0] === 'r') return ['r', key, before];
    const step: TransactionStep =
      asked[0] === 'add' ? ['w', key, (typeof before === 'number' ? before : 0) + asked[2]] : asked;
    values.set(String(key), applied(before, step));
    return step;
  });
  return { done, values };
}
