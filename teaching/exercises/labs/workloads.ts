import { never } from '../../../scenarios/shared/liveness-properties.js';

export const read = { request: 'read', args: { key: '$key' } } as const;
export const write = { request: 'write', args: { key: '$key', value: '$unique' } } as const;
/** A list keeps its whole history, so any later read shows an append that was lost, repeated or reordered. */
export const append = { request: 'append', args: { key: '$key', value: '$unique' } } as const;

const cas = (from: number | null, to: number | null) => ({ request: 'cas', args: { key: '$key', from, to } });
/** Values recur, so a compare-and-set that has failed could succeed if it were executed again. */
export const toggles = [cas(null, 1), cas(1, 2), cas(2, 1), read];

const onKey = <T extends { readonly args: object }>(key: string, operation: T): T => ({
  ...operation,
  args: { ...operation.args, key },
});
/** An answer may treat each kind of update differently. These have a key of their own, so they disturb no toggle. */
export const otherUpdates = [onKey('v', write), onKey('v', append), onKey('v', read)];
/** Every kind of update. The compare-and-set always succeeds, so only its executions matter, and not its result. */
export const everyUpdate = [append, read, ...otherUpdates, onKey('u', cas(null, null))];

export const linearizable = { consistency: 'linearizable', model: 'kv' } as const;
/** Unlike `availability`, this accepts a compare-and-set that returns false. */
export const noClientGivesUp = never('no client has to give up', { event: 'info' });

export function between(minMs: number, maxMs: number): { readonly uniform: readonly [string, string] } {
  return { uniform: [`${minMs}ms`, `${maxMs}ms`] };
}
