import type { RequestOutcome } from '../../engine/index.js';
import { hash32 } from '../parts/hash.js';
import { applyOnce, type KeyValueDatum } from '../parts/key-value.js';
import { copyValue } from '../parts/values.js';
import { callStore, isSettled, primaryIn, type Change, type MigrationNode, type PendingRequest } from './shape.js';

/**
 * Starts an operation. The log orders all updates, and the stores only follow it (Kleppmann). An update therefore takes
 * effect when it is logged, and the log answers for a key until the primary store has settled on its latest version.
 */
export function begin(node: MigrationNode, operation: PendingRequest): void {
  const { key, op } = operation.command;
  const change = node.durable.log.get(key);
  if (op === 'write') execute(node, operation, null);
  else if (change === undefined || isSettled(change, primaryIn(node.durable.phase))) lookUp(node, key, operation);
  else execute(node, operation, change.latest.value);
}

/**
 * Starts to copy a key for the backfill. A key in the log needs no copy, and reading it would be unsafe: the read could
 * overtake the logged change on its way to the old store.
 */
export function copyThroughLog(node: MigrationNode, key: string): void {
  if (node.durable.log.has(key)) return skipCopy(node, key);
  node.volatile.copying++;
  lookUp(node, key, null);
}

function skipCopy(node: MigrationNode, key: string): void {
  node.durable.uncopied.delete(key);
  node.mark('copy-skipped', key);
}

/** Reads a key from the primary store, for an operation or (with null) for the backfill. */
function lookUp(node: MigrationNode, key: string, operation: PendingRequest | null): void {
  const id = ++node.volatile.lookupCount;
  node.volatile.lookups.set(id, { key, operation, newer: null });
  callStore(node, primaryIn(node.durable.phase), { op: 'read', key }, { step: 'lookup', id });
}

export function onLookedUp(node: MigrationNode, id: number, result: RequestOutcome): void {
  const { key, operation, newer } = node.volatile.lookups.get(id)!;
  node.volatile.lookups.delete(id);
  if (operation === null) onSnapshot(node, key, newer !== null, result);
  else if (newer !== null) execute(node, operation, newer.value);
  else if (result.outcome === 'ok') execute(node, operation, result.value as KeyValueDatum);
  else node.relay(operation.ref, result);
}

/**
 * Logs a value that the backfill has read, unless the key changed during the read (DBLog's watermark rule). Suppose that
 * the backfill reads x=1, and a client writes x=2 before that reply arrives. The feed delivers x=2 to the new store, so
 * the copy is not needed, and it would undo the write.
 */
function onSnapshot(node: MigrationNode, key: string, hasChanged: boolean, result: RequestOutcome): void {
  node.volatile.copying--;
  if (result.outcome !== 'ok') return;
  if (hasChanged && !node.bug('backfill-overwrites-change')) return skipCopy(node, key);
  node.durable.uncopied.delete(key);
  const change = append(node, key, result.value as KeyValueDatum, true);
  change.applied.old = change.latest.position;
  node.mark('copied', key);
}

/** Executes an operation on the current value of its key. The proxy deduplicates retries, so they survive a cutover. */
function execute(node: MigrationNode, { ref, command, session }: PendingRequest, current: KeyValueDatum): void {
  const { durable, options } = node;
  const { key } = command;
  if (command.op === 'read') return node.relay(ref, { outcome: 'ok', value: current });
  if (durable.log.size >= options.logMax && !durable.log.has(key)) {
    node.mark('log-full', key);
    return node.relay(ref, { outcome: 'failed', reason: 'the change log is full' });
  }
  const machine = { data: new Map([[key, current]]), sessions: durable.sessions };
  const { session: state, result } = applyOnce(machine, command, session, durable.position, options.sessionsMax);
  if (state === 'new' && result !== false) append(node, key, machine.data.get(key)!, false);
  node.volatile.unapplied.push({ ref, key, position: durable.log.get(key)?.latest.position ?? 0, result });
}

function append(node: MigrationNode, key: string, value: KeyValueDatum, isCopy: boolean): Change {
  const { durable } = node;
  const before = durable.position++;
  const version = () => ({ key, position: durable.position, value: copyValue(value), isCopy });
  const known = durable.log.get(key);
  if (known !== undefined) known.latest = version();
  else {
    const lane = hash32(key) % node.options.lanes;
    durable.log.set(key, { latest: version(), lane, applied: { old: before, new: before }, watched: {} });
  }
  for (const lookup of node.volatile.lookups.values()) if (lookup.key === key) lookup.newer = version();
  return durable.log.get(key)!;
}

/** Replies to the updates that the primary store has applied. */
export function acknowledge(node: MigrationNode): void {
  const { volatile, durable } = node;
  if (volatile.unapplied.length === 0) return;
  const primary = primaryIn(durable.phase);
  volatile.unapplied = volatile.unapplied.filter(({ ref, key, position, result }) => {
    if ((durable.log.get(key)?.applied[primary] ?? position) < position) return true;
    node.relay(ref, { outcome: 'ok', value: result });
    return false;
  });
}
