import { clone, defineProtocol, type AnyRequest, type DeepReadonly, type RequestOutcome } from '../../engine/index.js';
import { keyValueRequests, type KeyValueCommand } from '../parts/key-value.js';
import { COUNT_FROM_1, distinctList, POSITIVE, wholeNumberOrNull } from '../parts/option-rules.js';
import { acknowledge, begin, onLookedUp } from './change-log.js';
import { beginDualWrite, onCopyRead, onCopyWritten, onFirstResult, onSecondResult } from './dual-writes.js';
import { checkWatchedKeys, feed, onApplied, onChecked, onConfirmed, recover } from './feed.js';
import { invariants } from './invariants.js';
import { abandonSwitch, complete, copyChunk, startBackfill, startSwitch, trySwitch } from './phases.js';
import {
  STORES,
  waitingRequests,
  type Migration,
  type MigrationNode,
  type PendingRequest,
  type Store,
  type StoreCall,
} from './shape.js';

export type { Migration } from './shape.js';

const onOperation = thenAdvance((node, { ref, name, args, session }: AnyRequest) => {
  if (waitingRequests(node.volatile) >= node.options.requestsMax)
    return node.relay(ref, { outcome: 'failed', reason: 'overloaded' });
  const operation = clone({ ref, command: { ...(args as object), op: name } as KeyValueCommand, session });
  if (name !== 'read' && node.volatile.switching !== null) node.volatile.held.push(operation);
  else start(node, operation);
});

/** A proxy that moves the data of a key-value store to another store while clients keep using it. */
export const migration = defineProtocol<Migration>({
  name: 'migration',
  source: 'Kleppmann, Using Logs to Build a Solid Data Infrastructure, 2015; Andreakis, Papapanagiotou, DBLog, 2020',
  summary: 'Live migration between two stores, by dual writes or a change feed, with backfill, cutover and rollback.',
  options: {
    strategy: 'change-feed',
    existingKeys: [],
    chunkSize: 10,
    chunkMs: 100,
    pauseMsMax: 500,
    timeoutMs: 300,
    requestsMax: 1_000,
    lanes: 8,
    retryMs: 20,
    fenced: [],
    checkMs: 500,
    checksToSettle: 20,
    logMax: 1_000,
    sessionsMax: 1_000,
  },
  validOptions: {
    strategy: ['change-feed', 'dual-writes'],
    existingKeys: distinctList('a list of distinct keys', (key) => typeof key === 'string'),
    chunkSize: COUNT_FROM_1,
    chunkMs: { min: 1 },
    pauseMsMax: POSITIVE,
    timeoutMs: POSITIVE,
    requestsMax: COUNT_FROM_1,
    lanes: COUNT_FROM_1,
    retryMs: { min: 1 },
    fenced: distinctList('a list of distinct stores (old, new)', (store) => STORES.includes(store as Store)),
    checkMs: { min: 1 },
    checksToSettle: wholeNumberOrNull(1),
    logMax: COUNT_FROM_1,
    sessionsMax: COUNT_FROM_1,
  },
  ports: {
    old: { summary: 'the store that has the data', needs: ['read', 'write'] },
    new: { summary: 'the store that takes over', needs: ['read', 'write'] },
  },
  wiringConflict(_, backends, nodes) {
    const [from, to] = STORES.map((store) => backends(store)[0]?.name);
    if (from !== undefined && from === to)
      return `the ports old and new both use ${from} (expected two different parts)`;
    return nodes === 1 ? null : `nodes is ${nodes} (expected 1, because one proxy must see all updates)`;
  },
  durable: () => ({
    phase: 'idle',
    uncopied: new Set(),
    log: new Map(),
    position: 0,
    sequence: 0,
    sessions: new Map(),
  }),
  volatile: () => ({
    lookups: new Map(),
    lookupCount: 0,
    unapplied: [],
    busy: { old: new Set(), new: new Set() },
    copying: 0,
    dualWrites: 0,
    switching: null,
    held: [],
    lastApplied: null,
    switchCount: 0,
  }),
  onStart: thenAdvance((node) => {
    recover(node);
    copyChunk(node);
    if (node.options.strategy === 'change-feed') checkWatchedKeys(node);
  }),
  requests: { ...keyValueRequests, backfill: {}, cutover: {}, rollback: {}, complete: {} },
  onRequest: {
    read: onOperation,
    write: onOperation,
    cas: onOperation,
    append: onOperation,
    backfill: thenAdvance((node, { ref }) => startBackfill(node, ref)),
    cutover: thenAdvance((node, { ref }) => startSwitch(node, ref, 'new')),
    rollback: thenAdvance((node, { ref }) => startSwitch(node, ref, 'old')),
    complete: thenAdvance((node, { ref }) => complete(node, ref)),
  },
  onResult: {
    old: thenAdvance((node, result, call) => onResult(node, 'old', call, result)),
    new: thenAdvance((node, result, call) => onResult(node, 'new', call, result)),
  },
  onTimer: {
    chunk: copyChunk,
    check: checkWatchedKeys,
    retry: thenAdvance((node, { store, lane }) => void node.volatile.busy[store].delete(lane)),
    abandon: thenAdvance(abandonSwitch),
  },
  queueLength: ({ volatile }) => waitingRequests(volatile),
  marks: [
    'caught-up',
    'copied',
    'copy-skipped',
    'entered-phase',
    'holding-updates',
    'log-full',
    'repairing',
    'retrying',
    'second-write-failed',
    'switch-abandoned',
  ],
  invariants,
  bugs: {
    'backfill-overwrites-change': {
      summary: 'The backfill copies the value that it has read, even if the feed has since delivered a newer one.',
      property: 'linearizable',
      source:
        'the race is described in estuary/connectors, pull request 1520, and risingwavelabs/risingwave, issue 26860',
      scenario: 'migration/backfill-race',
    },
    'restart-skips-changes': {
      summary: 'After a restart during the backfill, pending changes are dropped as if the backfill would cover them.',
      property: 'Caught Up At Switch',
      source: 'risingwavelabs/risingwave, issue 27026',
      scenario: 'migration/proxy-crash',
    },
    'switches-during-backfill': {
      summary: 'A cutover waits for the change feed, but not for the end of the backfill.',
      property: 'Caught Up At Switch',
      source: 'vitessio/vitess, issue 6951',
      scenario: 'migration/rollback',
    },
  },
});

/** Wraps a handler so that its step also does all the work that the handler has made possible. */
function thenAdvance<Args extends unknown[]>(handler: (node: MigrationNode, ...args: Args) => void) {
  return (node: MigrationNode, ...args: Args): void => {
    handler(node, ...args);
    trySwitch(node);
    if (node.volatile.switching === null && node.volatile.held.length > 0)
      for (const operation of node.volatile.held.splice(0)) start(node, clone(operation));
    acknowledge(node);
    feed(node);
  };
}

function start(node: MigrationNode, operation: PendingRequest): void {
  const { op, key } = operation.command;
  if (op !== 'read' && node.durable.phase === 'idle') node.durable.uncopied.add(key);
  if (node.options.strategy === 'change-feed') begin(node, operation);
  else beginDualWrite(node, operation);
}

function onResult(node: MigrationNode, store: Store, call: DeepReadonly<StoreCall>, result: RequestOutcome): void {
  switch (call.step) {
    case 'lookup':
      return onLookedUp(node, call.id, result);
    case 'apply':
      return onApplied(node, store, call, result);
    case 'confirm':
      return onConfirmed(node, store, call, result);
    case 'check':
      return onChecked(node, store, call.version, result);
    case 'first':
      return onFirstResult(node, store, call.operation, result);
    case 'second':
      return onSecondResult(node, call, result);
    case 'copy-read':
      return onCopyRead(node, call.key, result);
    case 'copy-write':
      return onCopyWritten(node, call.key, result);
  }
}
