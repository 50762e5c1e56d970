import type { RequestOutcome } from '../../engine/index.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import type { KeyRecord, Router, Task } from './shape.js';
import { addressesOf, adoptMap } from './shard-map.js';
import { load, swap, type Address } from './storage.js';

/** A key's record, which was live at this address when the task last saw it. */
export interface Located {
  readonly key: string;
  readonly address: Address;
  readonly record: KeyRecord;
}

const UNWRITTEN: KeyRecord = { version: 0, value: null, sessions: [], lock: null, movedBy: null };

/**
 * Finds a key's live record. If a split has reassigned the key, the record is first pulled to its new shard, on demand
 * as in Zephyr (Elmore et al., SIGMOD 2011).
 *
 * @param versionMin a version that the record is known to have reached. An older copy is read again.
 */
export function locate(node: Router, task: Task, key: string, versionMin = 0): Located | undefined {
  const addresses = addressesOf(node, key);
  for (let i = addresses.length - 1; ; i--) {
    const address = addresses[i]!;
    const stored = load(node, task, address) as KeyRecord | null | undefined;
    if (stored === undefined) return;
    if (stored === null && i > 0) continue;
    const record = stored ?? UNWRITTEN;
    const next = addresses[i + 1];
    if (next !== undefined) return move(node, task, { key, address, record }, next);
    if (record.movedBy !== null) {
      node.mark('stale-map', { key }, `${address.shard} holds a tombstone for ${key}, so this router's map is stale`);
      adoptMap(node, record.movedBy);
    } else if (record.version >= versionMin) return { key, address, record };
    else task.seen.delete(address.storageKey);
    return locate(node, task, key, versionMin);
  }
}

/**
 * Moves a record in two steps: turn it into a tombstone, then copy the tombstone's content to the empty new address.
 *
 * The order matters. Suppose that a stale router has read version 7 of x from db1, and its compare-and-set is delayed.
 * If that call arrives before the tombstone, the tombstone's own compare-and-set fails, and the mover reads version 8.
 * If it arrives later, it fails. Either way, the copy contains every write that db1 has accepted or ever will.
 */
function move(node: Router, task: Task, old: Located, next: Address): undefined {
  const { key, record } = old;
  if (record.movedBy === null && !node.bug('copies-without-fence')) {
    node.mark('fencing', { key, shard: old.address.shard });
    return update(node, task, old, { movedBy: node.volatile.map });
  }
  node.mark('copying', { key, shard: next.shard });
  update(node, task, { key, address: next, record }, { movedBy: null });
}

/** Starts to replace a record with its next version. */
export function update(node: Router, task: Task, { address, record }: Located, changes: Partial<KeyRecord>): undefined {
  swap(node, task, address, { ...record, ...changes, version: record.version + 1 });
}

/** Like `update`, for the change by which the request takes effect. The same change stores the request's result. */
export function propose(
  node: Router,
  task: Task,
  located: Located,
  changes: Partial<KeyRecord>,
  result: KeyValueDatum,
): undefined {
  const { version, sessions } = located.record;
  const others = sessions.filter(({ client }) => client !== task.session.client);
  task.proposedAt = version;
  update(node, task, located, {
    ...changes,
    sessions: [...others, { ...task.session, result }].slice(-node.options.sessionsMax),
  });
}

/** Returns the outcome of the request according to a record's sessions, or null if it has yet to be executed. */
export function recordedOutcome(node: Router, { session, proposedAt }: Task, record: KeyRecord): RequestOutcome | null {
  const latest = record.sessions.find(({ client }) => client === session.client);
  if (latest?.sequence === session.sequence) return { outcome: 'ok', value: latest.result };
  if (latest !== undefined && latest.sequence > session.sequence)
    return { outcome: 'unknown', reason: 'its client has sent a later request' };
  // Each version evicts at most one session, so until then a successful proposal would still be listed.
  if (proposedAt !== null && record.version - proposedAt > node.options.sessionsMax)
    return { outcome: 'unknown', reason: 'its session may have been evicted' };
  return null;
}
