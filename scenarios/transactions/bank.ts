import { transactions } from '../../protocols/transactions/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type Asked = readonly [f: 'r' | 'add', account: string, value: number | null];

const accounts = ['a', 'b', 'c', 'd'] as const;
const AMOUNT = 5;

function transfer(from: string, to: string): Asked[] {
  return [
    ['r', from, null],
    ['r', to, null],
    ['add', from, -AMOUNT],
    ['add', to, AMOUNT],
  ];
}

const audit = accounts.map((account): Asked => ['r', account, null]);
const transfers = accounts.flatMap((from) => accounts.filter((to) => to !== from).map((to) => transfer(from, to)));

/** Transfers between four accounts that hold 40 in total. Half of all requests are audits that read every account. */
const bankOf = (options: NonNullable<ScenarioInput['options']>) =>
  ({
    protocol: transactions,
    nodes: 1,
    options: { ...options, balances: { a: 10, b: 10, c: 10, d: 10 } },
    until: '6s',
    clients: {
      count: 6,
      operations: [
        ...transfers.map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) })),
        { request: 'txn', args: audit.map((step) => [...step]), weight: transfers.length },
      ],
      think: { exponential: { mean: '10ms' } },
      timeout: '3s',
      stop: '5s',
    },
    properties: [{ property: 'conservation', request: 'txn', accounts: [...accounts], total: 40 }],
  }) satisfies Partial<ScenarioInput> & { readonly protocol: typeof transactions };

export const bank: ScenarioInput = {
  ...bankOf({ concurrency: 'snapshot' }),
  name: 'transactions/bank',
  summary: 'Clients transfer money between accounts, and every audit sees the same total.',
  teaches:
    'A transfer reads two balances and writes two new ones. Snapshot isolation preserves the total, and so do ' +
    'locking and validation (--set options.concurrency=locking, or =optimistic). With --bug forgets-first-committer, ' +
    'two transfers start from the same balance, and money is permanently created or lost. With ' +
    '--bug snapshot-per-statement, an audit can count money twice while it is being transferred.',
  progress: '2s',
  swarm: NO_ADDED_FAULTS,
};

export const bankReadCommitted: ScenarioInput = {
  ...bankOf({ level: 'read-committed' }),
  name: 'transactions/bank-read-committed',
  summary: 'Bank transfers under READ COMMITTED: a transfer can overwrite a balance that changed after it was read.',
  teaches:
    'Every read returns committed data, but the total is still wrong because of lost updates (P4) and audits that ' +
    'see half of a transfer (A5A, read skew). Long read locks prevent both: --set options.level=repeatable-read.',
  expects: { violation: 'conservation' },
  swarm: NO_ADDED_FAULTS,
};
