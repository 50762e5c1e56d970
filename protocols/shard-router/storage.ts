import { ms, type CallResult, type RequestOutcome } from '../../engine/index.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import type { Call, Router, Task } from './shape.js';

/*
 * A task has no program counter. Whenever a call ends, the task starts again from the top and derives its next step
 * from the values that it has seen. A function that needs a call makes it and returns undefined, and its callers then
 * return too. A compare-and-set that fails or times out only makes the task read that value again. For the same reason,
 * any router can continue the work of one that crashed.
 */

/** The location of a stored value. */
export interface Address {
  readonly shard: string;
  readonly storageKey: string;
}

const PAUSE = { min: ms(2), max: ms(30) };

/** Returns the value that the task last saw at an address, or starts to read it. */
export function load(node: Router, task: Task, address: Address): KeyValueDatum | undefined {
  const value = task.seen.get(address.storageKey);
  if (value === undefined) call(node, task, address, 'read', { key: address.storageKey }, null);
  return value;
}

/** Starts to replace the value that the task last saw at an address. */
export function swap(node: Router, task: Task, address: Address, to: KeyValueDatum): undefined {
  const key = address.storageKey;
  call(node, task, address, 'cas', { key, from: task.seen.get(key)!, to }, to);
}

function call(
  node: Router,
  task: Task,
  { shard, storageKey }: Address,
  request: 'read' | 'cas',
  args: KeyValueDatum,
  written: KeyValueDatum,
): void {
  const context = { for: 'task', ref: task.request.ref, storageKey, written } as const;
  node.call('shards', request, args, context, { to: shard, timeout: ms(node.options.attemptTimeoutMs) });
}

/** Records what a call has revealed about a stored value. */
export function noteResult(task: Task, result: CallResult, { storageKey, written }: Call & { for: 'task' }): void {
  if (result.outcome === 'ok' && written === null) task.seen.set(storageKey, result.value as KeyValueDatum);
  else if (result.outcome === 'ok' && result.value === true) task.seen.set(storageKey, written);
  else task.seen.delete(storageKey);
  if (result.outcome !== 'ok') task.failure = result.reason;
}

/** Resumes the task after a short random pause. */
export function pause(node: Router, { request: { ref } }: Task): undefined {
  node.setTimer('resume', node.random.integer('pause', PAUSE.min, PAUSE.max), ref, ref);
}

/** Replies to the task's request, unless that has been done. */
export function answer(node: Router, task: Task, outcome: RequestOutcome): void {
  if (!task.isAnswered) node.relay(task.request.ref, outcome);
  task.isAnswered = true;
}

/** Replies, and ends the task. */
export function finish(node: Router, task: Task, outcome: RequestOutcome): undefined {
  answer(node, task, outcome);
  end(node, task);
}

export function end(node: Router, task: Task): undefined {
  node.volatile.tasks.delete(task.request.ref);
}
