import { clone, ms, type DeepReadonly, type RequestOutcome } from '../../engine/index.js';
import { sameValue } from '../parts/values.js';
import {
  callStore,
  isPending,
  isSettled,
  lagOf,
  primaryIn,
  storesIn,
  type Change,
  type MigrationNode,
  type Store,
  type StoreCall,
  type Version,
} from './shape.js';

type LaneCall = DeepReadonly<Extract<StoreCall, { lane: number }>>;

/** Removes the entries that no store needs, and gives each idle lane the key that has waited for longest. */
export function feed(node: MigrationNode): void {
  const { log, phase } = node.durable;
  const stores = storesIn(phase);
  for (const [key, change] of log) if (stores.every((store) => isSettled(change, store))) log.delete(key);
  for (const store of stores) {
    const oldest = new Map<number, Change>();
    for (const change of log.values()) {
      if (!isPending(change, store) || node.volatile.busy[store].has(change.lane)) continue;
      if (change.applied[store] < (oldest.get(change.lane)?.applied[store] ?? Infinity))
        oldest.set(change.lane, change);
    }
    for (const change of oldest.values()) apply(node, store, change);
  }
}

/**
 * Writes the latest version of a key. Each lane is a session, and each attempt has a higher sequence number. Once an
 * attempt has succeeded, a store that keeps sessions therefore ignores all earlier attempts, however late they arrive.
 */
function apply(node: MigrationNode, store: Store, { latest, lane }: Change): void {
  const version = clone(latest);
  const session = { client: `${node.id}/${lane}`, sequence: ++node.durable.sequence };
  node.volatile.busy[store].add(lane);
  const write = { op: 'write', key: version.key, value: version.value } as const;
  callStore(node, store, write, { step: 'apply', version, lane }, session);
}

export function onApplied(node: MigrationNode, store: Store, call: LaneCall, result: RequestOutcome): void {
  const { key } = call.version;
  if (result.outcome === 'unknown') watch(node, store, key);
  if (result.outcome !== 'ok') retryLater(node, store, call);
  else if (node.options.fenced.includes(store)) advanceLane(node, store, call);
  // A last-writer-wins store acknowledges a write and discards it, if the previous one came from a faster clock.
  else callStore(node, store, { op: 'read', key }, { ...call, step: 'confirm' });
}

export function onConfirmed(node: MigrationNode, store: Store, call: LaneCall, result: RequestOutcome): void {
  if (result.outcome === 'ok' && sameValue(result.value, call.version.value)) advanceLane(node, store, call);
  else retryLater(node, store, call);
}

function retryLater(node: MigrationNode, store: Store, { lane, version }: LaneCall): void {
  node.mark('retrying', { store, key: version.key });
  node.setTimer('retry', ms(node.options.retryMs), { store, lane }, `${store} ${lane}`);
}

function advanceLane(node: MigrationNode, store: Store, { lane, version }: LaneCall): void {
  const { log, phase } = node.durable;
  node.volatile.busy[store].delete(lane);
  node.volatile.lastApplied = { store, version };
  // The entry may be gone if the migration was completed during a write to the old store.
  const change = log.get(version.key);
  if (change === undefined || !storesIn(phase).includes(store)) return;
  change.applied[store] = version.position;
  if (store !== primaryIn(phase) && lagOf(log, store) === 0) node.mark('caught-up', store);
}

/**
 * Keeps a key in the log after a write with an unknown outcome. Suppose that x=1 times out, its retry succeeds, and x=2
 * follows. A store without sessions may still execute the first attempt, and then only the log knows that x is 2.
 */
function watch(node: MigrationNode, store: Store, key: string): void {
  const change = node.durable.log.get(key);
  if (change !== undefined && !node.options.fenced.includes(store)) change.watched[store] = 0;
}

export function checkWatchedKeys(node: MigrationNode): void {
  node.setTimer('check', ms(node.options.checkMs));
  for (const [key, change] of node.durable.log) {
    for (const store of storesIn(node.durable.phase)) {
      if (change.watched[store] === undefined || isPending(change, store)) continue;
      callStore(node, store, { op: 'read', key }, { step: 'check', version: clone(change.latest) });
    }
  }
}

export function onChecked(
  node: MigrationNode,
  store: Store,
  version: DeepReadonly<Version>,
  result: RequestOutcome,
): void {
  const change = node.durable.log.get(version.key);
  if (result.outcome !== 'ok' || change?.latest.position !== version.position) return;
  const cleanChecks = change.watched[store];
  if (cleanChecks === undefined || isPending(change, store)) return;
  if (!sameValue(result.value, version.value)) {
    node.mark('repairing', { store, key: version.key });
    change.applied[store] = version.position - 1;
    change.watched[store] = 0;
  } else if (cleanChecks + 1 < (node.options.checksToSettle ?? Infinity)) change.watched[store] = cleanChecks + 1;
  else delete change.watched[store];
}

/** Resumes the feed after a restart. Any pending change may have been in flight, with an unknown outcome. */
export function recover(node: MigrationNode): void {
  const { log, phase } = node.durable;
  for (const [key, change] of log) {
    if (phase === 'backfilling' && node.bug('restart-skips-changes')) change.applied.new = change.latest.position;
    for (const store of storesIn(phase)) if (isPending(change, store)) watch(node, store, key);
  }
}
