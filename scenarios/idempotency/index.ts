import { appServer } from '../../protocols/app-server/protocol.js';
import { idempotency, type Idempotency } from '../../protocols/idempotency/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { doubleClicks } from './experiments/double-clicks.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type ScriptedRequests = NonNullable<SystemDefinition['script']>;

/** Two servers call a payment service that takes 100 ms, and then appends the amount to a list in the ledger. */
function shop(keys: 'per-server' | 'shared', options: Partial<Idempotency['options']> = {}) {
  const uses = { backend: 'payments', ...(keys === 'shared' && { store: 'keys' }) };
  return {
    parts: {
      api: { protocol: idempotency, nodes: 2, options, uses },
      payments: {
        protocol: appServer,
        options: { serviceMs: 100, serviceTimes: 'constant' },
        uses: { backend: 'ledger' },
      },
      ledger: { protocol: raft, nodes: 1 },
      ...(keys === 'shared' && { keys: { protocol: raft, nodes: 1 } }),
    },
    network: { latency: '1ms' },
    clocks: true,
    until: '3s',
  } satisfies Partial<SystemDefinition>;
}

/** Sends the same order at each time, in milliseconds, to the two servers in turn, and finally reads the ledger. */
function clicks(times: readonly number[], amounts: readonly number[] = []): ScriptedRequests {
  const orders = times.map((at, i) => ({
    at: `${at}ms`,
    client: `c${i + 1}`,
    target: `api-${(i % 2) + 1}`,
    request: 'once',
    args: { idempotencyKey: 'order-1', request: 'append', args: { key: 'charges', value: amounts[i] ?? 25 } },
  }));
  return [...orders, { at: '2800ms', client: 'c1', target: 'ledger', request: 'read', args: { key: 'charges' } }];
}

const chargedTwice: SystemDefinition = {
  ...shop('per-server'),
  name: 'idempotency/charged-twice',
  summary: 'A double click reaches two servers that each keep their own keys, and the card is charged twice.',
  teaches: 'A key in one server’s memory protects only against the duplicates that reach that server.',
  script: clicks([1_000, 1_200]),
  expects: { violation: 'At Most Once' },
  swarm: NO_ADDED_FAULTS,
};

const chargedOnce: SystemDefinition = {
  ...shop('shared'),
  name: 'idempotency/charged-once',
  summary: 'A double click reaches two servers that share their keys, and the second click gets the stored response.',
  teaches: 'Both clicks succeed, but only the first reaches the payment service.',
  script: clicks([1_000, 1_200]),
  swarm: NO_ADDED_FAULTS,
};

const inProgress: SystemDefinition = {
  ...shop('shared'),
  name: 'idempotency/in-progress',
  summary:
    'Two more clicks arrive while the first is being charged, and are refused. A fourth gets the stored response.',
  teaches:
    'A key needs three states: unseen, in progress and completed. The server must claim the key atomically before ' +
    'it causes the effect.',
  script: clicks([1_000, 1_020, 1_040, 1_300]),
  swarm: NO_ADDED_FAULTS,
};

const reusedKey: SystemDefinition = {
  ...shop('shared', { ttlMs: 1_000 }),
  name: 'idempotency/reused-key',
  summary: 'A key that is reused with another amount is refused. After the key has expired, it is charged as new.',
  teaches:
    'Replaying the first response would confirm a charge that was never made. A key protects only until it expires, ' +
    'so it must outlive the longest retry.',
  script: clicks([1_000, 1_200, 2_200], [25, 40, 40]),
  swarm: NO_ADDED_FAULTS,
};

const crashBeforeRecord: SystemDefinition = {
  ...shop('shared', { takeoverMs: 500 }),
  name: 'idempotency/crash-before-record',
  summary: 'A server crashes after the charge but before recording it. A retry is refused, and a later one takes over.',
  teaches:
    'The record cannot show whether the charge happened. A takeover repeats the call with the original session, ' +
    'which is safe only because the ledger deduplicates. Without takeoverMs, the key stays locked until it expires.',
  script: clicks([1_000, 1_300, 1_700]),
  faults: [{ do: 'crash', target: 'api-1', when: { sent: 'reply:ok', node: 'payments-1' }, for: '100ms' }],
};

const stormy: SystemDefinition = {
  name: 'idempotency/stormy',
  summary: 'Random faults hit two servers and the Raft group that holds their keys and the clients’ data.',
  teaches: 'With shared keys, each retried operation takes effect at most once, whichever server receives it.',
  parts: {
    api: {
      protocol: idempotency,
      nodes: 2,
      options: { timeoutMs: 150, takeoverMs: 300 },
      uses: { backend: 'db', store: 'db' },
    },
    db: { protocol: raft, nodes: 3, options: { snapshotAfter: 20 } },
  },
  clients: {
    count: 3,
    keys: 2,
    target: 'random',
    retry: true,
    attemptTimeout: '80ms',
    think: { exponential: { mean: '150ms' } },
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: { ...linearizableStore, leaveOut: ['once'] },
  progress: '2s',
  until: '6s',
  swarm: {
    requests: [
      { request: 'once', args: { idempotencyKey: 'order', request: 'append', args: { key: 'charges', value: 25 } } },
    ],
  },
};

export const scenarios = [chargedTwice, chargedOnce, inProgress, reusedKey, crashBeforeRecord, stormy, doubleClicks];
