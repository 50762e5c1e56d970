import { defineProtocol } from '../../engine/index.js';
import { COUNT_FROM_1, distinctList, NON_NEGATIVE, PROBABILITY } from '../parts/option-rules.js';
import { bugs } from './bugs.js';
import { begin, onStep } from './execution.js';
import { invariants } from './invariants.js';
import type { Transactions } from './shape.js';
import { logLate, recover } from './versions.js';

export type { Asked, TransactionStep, Transactions } from './shape.js';
export type {} from './shape.js';

/** A single-node transactional store with two-phase locking, snapshot isolation or optimistic concurrency control. */
export const transactions = defineProtocol<Transactions>({
  name: 'transactions',
  faultModel: { disk: true },
  source: 'Berenson et al. 1995; Gray et al. 1976; Kung and Robinson 1981',
  summary:
    'A single-node transactional store with locking at four isolation levels, snapshot isolation, or optimistic ' +
    'validation.',
  options: {
    concurrency: 'locking',
    level: 'serializable',
    thinkMs: 20,
    rollbackChance: 0,
    checkpointEvery: 50,
    filled: [],
    balances: {},
    runningMax: 100,
  },
  validOptions: {
    concurrency: ['locking', 'snapshot', 'optimistic'],
    level: ['read-uncommitted', 'read-committed', 'repeatable-read', 'serializable'],
    thinkMs: NON_NEGATIVE,
    rollbackChance: PROBABILITY,
    checkpointEvery: COUNT_FROM_1,
    filled: distinctList('a list of distinct keys', (key) => typeof key === 'string' || typeof key === 'number'),
    balances: {
      expected: 'a map from account names to numbers',
      accepts: (value) =>
        typeof value === 'object' &&
        value !== null &&
        !Array.isArray(value) &&
        Object.values(value).every(Number.isFinite),
    },
    runningMax: COUNT_FROM_1,
  },
  optionsToTry: [{ checkpointEvery: [1, 2, 20] }, { rollbackChance: [0.2] }, { runningMax: [2] }, { thinkMs: [1] }],
  durable: () => ({ checkpoint: { commit: 0, values: {} }, log: [] }),
  volatile: () => ({
    commits: 0,
    lastId: 0,
    running: new Map(),
    versions: new Map(),
    locks: new Map(),
    validated: [],
    unlogged: [],
  }),
  onStart: recover,
  requests: { txn: [['r', 'append', 'w', 'add']] },
  onRequest: { txn: begin },
  onTimer: { step: onStep, log: logLate },
  roles: ['locking', 'snapshot', 'optimistic'],
  marks: ['aborted', 'checkpoint', 'committed', 'deadlock', 'waits'],
  role: ({ options }) => ({ name: options.concurrency }),
  invariants,
  bugs,
});
