import { clone, ms, type CallResult, type Micros, type Plain } from '../../engine/index.js';
import { applyChange, type Change, type ClusterState } from './cluster-state.js';
import { workersOf, type Heartbeat, type Member, type Orchestrator } from './shape.js';

/*
 * The work of the Kubernetes API server and its client library, on a store that has only read, write and
 * compare-and-set. Nodes decide from a cache that may be stale, and their changes are applied to the current state.
 */

function call(node: Member, request: string, args: Plain, context: Orchestrator['ports']['store']): void {
  node.call('store', request, args, context, { timeout: ms(node.options.timeoutMs) });
}

function heartbeatKey({ options }: Member, worker: string): string {
  return `${options.key}/${worker}`;
}

/** Interprets the value of the cluster's key, which is null until the first write. */
export function stateOf({ options }: Member, value: Plain): ClusterState {
  return (value as ClusterState | null) ?? { version: 0, replicas: options.replicas, pods: [], lost: [] };
}

export function pollState(node: Member): void {
  call(node, 'read', { key: node.options.key }, { step: 'poll' });
}

export function pollHeartbeats(node: Member): void {
  for (const worker of workersOf(node))
    call(node, 'read', { key: heartbeatKey(node, worker) }, { step: 'heartbeat', worker, sentAt: node.monotonic() });
}

export function writeHeartbeat(node: Member, value: Heartbeat): void {
  call(node, 'write', { key: heartbeatKey(node, node.id), value }, { step: 'beat' });
}

/**
 * Counts the reads in a row that find the same heartbeat. An outage of the store must not make the workers look dead,
 * so failed reads do not count, and reads that waited for the store together count once.
 */
export function onHeartbeat(node: Member, worker: string, sentAt: Micros, heartbeat: Heartbeat | null): void {
  const { heartbeats } = node.volatile;
  const known = heartbeats.get(worker);
  const readAt = node.monotonic();
  if (known === undefined || known.latest?.at !== heartbeat?.at)
    heartbeats.set(worker, {
      latest: clone(heartbeat),
      misses: 0,
      excused: 0,
      hasChanged: known !== undefined,
      readAt,
    });
  else if (sentAt >= known.readAt) {
    known.misses += 1;
    known.readAt = readAt;
  }
}

/** Returns true if the cache reflects every write of this node. */
export function expectationsAreMet({ volatile: { writes, cache, written } }: Member): boolean {
  return writes.length === 0 && cache !== null && cache.version >= written.version;
}

/** Queues changes that take effect together. `ref` is a request to answer once they have. */
export function submit(node: Member, changes: Change[], ref: string | null = null): void {
  node.volatile.writes.push({ changes, ref });
  flush(node);
}

/** Starts a read–modify–write of all queued changes. After an error, the next period calls this function again. */
export function flush(node: Member): void {
  const { volatile } = node;
  if (volatile.isWriting || volatile.writes.length === 0) return;
  volatile.isWriting = true;
  call(node, 'read', { key: node.options.key }, { step: 'prepare' });
}

export function onPrepared(node: Member, result: CallResult): void {
  const { volatile, options } = node;
  if (result.outcome !== 'ok') {
    volatile.isWriting = false;
    return;
  }
  const writes = clone(volatile.writes);
  const state = writes.flatMap(({ changes }) => changes).reduce(applyChange, stateOf(node, result.value));
  const version = state.version + 1;
  const args = { key: options.key, from: result.value, to: { ...state, version } };
  call(node, 'cas', args, { step: 'commit', writes: writes.length, version });
}

export function onCommitted(node: Member, result: CallResult, writes: number, version: number): void {
  const { volatile } = node;
  volatile.isWriting = false;
  if (result.outcome !== 'ok') return;
  if (result.value === true) {
    volatile.written = { version, at: node.monotonic() };
    for (const { ref } of volatile.writes.splice(0, writes))
      if (ref !== null) node.relay(ref, { outcome: 'ok', value: null });
  } else node.mark('write-conflict');
  flush(node);
}
