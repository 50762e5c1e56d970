import { describe, expect, it } from 'vitest';
import {
  PHENOMENA as PHENOMENA_OF_SQL,
  transactions as judge,
  type IsolationLevel,
  type Phenomenon,
} from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import {
  transactions,
  type Asked,
  type TransactionStep,
  type Transactions,
} from '../../../protocols/transactions/protocol.js';
import { ScriptedNode, type Script } from '../scripted-cluster.js';

// Tests for Berenson, Bernstein, Gray, Melton, O'Neil and O'Neil 1995 (isolation levels and phenomena), Gray et al.
// 1976 (locks) and Kung and Robinson 1981 (validation). Each test schedules the steps explicitly; a blocked transaction
// skips its turn.

type Options = Partial<Transactions['options']>;

const r = (key: string): TransactionStep => ['r', key, null];
const a = (key: string, value: number): TransactionStep => ['append', key, value];

class Store {
  readonly node: ScriptedNode<Transactions>;
  private readonly begun: { readonly ref: string; readonly steps: readonly Asked[]; at: number }[] = [];
  private turns = 0;

  constructor(options: Options = {}, script: Script<Transactions> = {}) {
    this.node = new ScriptedNode(transactions, { ...script, options: { filled: ['x', 'y'], ...options } }).start();
  }

  /** Starts a transaction and returns its number, counting from 1. */
  begin(...steps: Asked[]): number {
    this.begun.push({ ref: this.node.request('txn', steps), steps, at: this.turns++ });
    return this.begun.length;
  }

  /** Runs one step of each listed transaction, in order. Blocked and finished transactions are skipped. */
  step(...numbers: number[]): this {
    for (const number of numbers) if (this.node.hasTimer('step', `${number}`)) this.node.fire('step', `${number}`);
    return this;
  }

  /** Runs all transactions to completion, oldest first. */
  drain(): this {
    while (this.node.timers.size > 0) this.step(...this.begun.map((_, i) => i + 1));
    return this;
  }

  outcome(number: number): unknown {
    return this.node.answerTo(this.begun[number - 1]!.ref);
  }

  reads(number: number): unknown[] {
    const answer = this.node.answerTo(this.begun[number - 1]!.ref)!;
    return (answer.value as TransactionStep[]).filter(([f]) => f === 'r').map(([, , value]) => value);
  }

  /** Returns the client history, in which all transactions are concurrent and each has its own process. */
  history(): HistoryEvent[] {
    const events: Omit<HistoryEvent, 'index' | 'time'>[] = [];
    for (const [process, { steps }] of this.begun.entries())
      events.push({ type: 'invoke', process, f: 'txn', value: steps as Value });
    for (const [process, { ref, steps }] of this.begun.entries()) {
      const answer = this.node.answerTo(ref);
      if (answer === undefined) continue;
      const ok = answer.kind === 'reply';
      events.push({
        type: ok ? 'ok' : 'fail',
        process,
        f: 'txn',
        value: (ok ? answer.value : steps) as Value,
      });
    }
    return events.map((event, index) => ({ ...event, index, time: index }));
  }

  keeps(consistency: IsolationLevel): boolean {
    return judge(this.history(), { consistency }).verdict === 'ok';
  }
}

/** Each phenomenon from the paper, as its transactions and the order of their steps, including commits and aborts. */
const PHENOMENA: Readonly<
  Record<
    string,
    { readonly of: readonly TransactionStep[][]; readonly order: readonly number[]; readonly firstAborts?: true }
  >
> = {
  'P0 dirty write': {
    // w1[x] w2[x] w2[y] c2 w1[y] c1
    of: [
      [a('x', 1), a('y', 2)],
      [a('x', 3), a('y', 4)],
    ],
    order: [1, 2, 2, 2, 1, 1],
  },
  // w1[x] r2[x] a1 c2
  'P1 dirty read': { of: [[a('x', 1)], [r('x')]], order: [1, 2, 1, 2], firstAborts: true },
  // r1[x] w2[x] c2 r1[x] c1
  'P2 fuzzy read': { of: [[r('x'), r('x')], [a('x', 1)]], order: [1, 2, 2, 1, 1] },
  // r1[P] w2[y in P] r2[P] w1[z in P] c1 c2: both search for rows and find none.
  'P3 phantom': {
    of: [
      [r('new'), r('newer'), a('new', 1)],
      [r('new'), r('newer'), a('newer', 2)],
    ],
    order: [1, 1, 2, 2, 1, 2, 1, 2],
  },
  // r1[x] r2[x] w2[x] c2 w1[x] c1
  'P4 lost update': {
    of: [
      [r('x'), a('x', 1)],
      [r('x'), a('x', 2)],
    ],
    order: [1, 2, 2, 2, 1, 1],
  },
  // r1[x] w2[x] w2[y] c2 r1[y] c1
  'A5A read skew': {
    of: [
      [r('x'), r('y')],
      [a('x', 1), a('y', 2)],
    ],
    order: [1, 2, 2, 2, 1, 1],
  },
  // r1[x] r1[y] r2[x] r2[y] w1[x] w2[y] c1 c2
  'A5B write skew': {
    of: [
      [r('x'), r('y'), a('x', 1)],
      [r('x'), r('y'), a('y', 2)],
    ],
    order: [1, 1, 2, 2, 1, 2, 1, 2],
  },
};

/** The implemented rows of the paper's Table 4, plus optimistic concurrency control, which allows no phenomena. */
const ALLOWED: readonly (readonly [name: string, options: Options, phenomena: string])[] = [
  ['READ UNCOMMITTED', { level: 'read-uncommitted' }, 'P1 P2 P3 P4 A5A A5B'],
  ['READ COMMITTED', { level: 'read-committed' }, 'P2 P3 P4 A5A A5B'],
  ['REPEATABLE READ', { level: 'repeatable-read' }, 'P3'],
  ['SERIALIZABLE', { level: 'serializable' }, ''],
  ['Snapshot', { concurrency: 'snapshot' }, 'P3 A5B'],
  ['optimistic', { concurrency: 'optimistic' }, ''],
];

describe.each(ALLOWED)('Table 4, %s', (_, options, allowed) => {
  it.each(Object.entries(PHENOMENA))('%s', (name, { of, order, firstAborts = false }) => {
    const store = new Store(
      { ...options, rollbackChance: firstAborts ? 0.5 : 0 },
      { draws: { rollback: [firstAborts ? 0.9 : 0, 0] } },
    );
    for (const steps of of) store.begin(...steps);
    store.step(...order).drain();
    store.begin(r('x'), r('y'), r('new'), r('newer'));
    store.drain();
    const code = name.split(' ')[0] as Phenomenon;
    expect(store.keeps('serializable')).toBe(!allowed.split(' ').includes(code));
    // The checker reports the phenomenon if the level allows it, and reports nothing that the level forbids.
    const { phenomena } = judge(store.history(), { consistency: 'all' });
    const found = PHENOMENA_OF_SQL.filter((one) => phenomena[one] > 0);
    expect(found.includes(code)).toBe(allowed.split(' ').includes(code));
    // This phantom also has the form of a write skew, over items that did not exist and so could not be locked.
    const shape = code === 'P3' && allowed.includes('P3') ? ['A5B'] : [];
    expect(found.filter((one) => !allowed.split(' ').includes(one) && !shape.includes(one))).toEqual([]);
  });
});

describe('read-modify-write steps', () => {
  // H4 of section 4.1: r1[x=100] r2[x=100] w2[x=120] c2 w1[x=130] c1.
  it.each([
    ['read-committed', { level: 'read-committed' }, 'reply', [130]],
    ['snapshots', { concurrency: 'snapshot' }, 'fail', [120]],
    ['optimistic', { concurrency: 'optimistic' }, 'fail', [120]],
  ] as const)('H4, %s', (_, options, first, left) => {
    const store = new Store({ ...options, balances: { x: 100 } });
    const plus = (amount: number): Asked[] => [r('x'), ['add', 'x', amount]];
    store.begin(...plus(30));
    store.begin(...plus(20));
    store.step(1, 2, 2, 2, 1, 1);
    expect(store.outcome(1)).toMatchObject({ kind: first });
    expect(store.outcome(2)).toMatchObject({ kind: 'reply', value: [r('x').with(2, 100), ['w', 'x', 120]] });
    const audit = store.begin(r('x'));
    store.drain();
    expect(store.reads(audit)).toEqual(left);
  });

  it('a transaction sees its own writes, and no account is overdrawn', () => {
    const store = new Store({ balances: { x: 5 } });
    const [twice, more] = [
      store.begin(r('x'), ['add', 'x', -2], ['add', 'x', -3]),
      store.begin(r('x'), ['add', 'y', 1], ['add', 'x', -1]),
    ];
    store.drain();
    expect(store.outcome(twice)).toMatchObject({ value: [expect.anything(), ['w', 'x', 3], ['w', 'x', 0]] });
    expect(store.outcome(more)).toMatchObject({ kind: 'fail' });
    const audit = store.begin(r('x'), r('y'));
    store.drain();
    expect(store.reads(audit)).toEqual([0, []]);
  });
});

describe('locks', () => {
  it('a writer waits for readers, a reader waits for a writer, and readers do not block each other', () => {
    const store = new Store();
    const [one, two, three] = [store.begin(r('x')), store.begin(r('x')), store.begin(a('x', 1))] as const;
    store.step(one, two, three);
    expect(store.node.volatile.running.get(three)?.waitsFor).toBe('x');
    const four = store.begin(r('x'));
    store.step(four);
    expect(store.node.volatile.locks.get('x')?.queue.map(({ id }) => id)).toEqual([three, four]);
    store.drain();
    expect(store.reads(four)).toEqual([[1]]);
  });

  it('strict: write locks are released only when the transaction ends', () => {
    const store = new Store();
    const one = store.begin(a('x', 1), r('y'));
    const two = store.begin(r('x'));
    store.step(one, one, two);
    expect(store.node.volatile.locks.get('x')?.holders).toEqual([{ id: one, mode: 'X' }]);
    store.step(one);
    expect(store.node.volatile.locks.get('x')?.holders).toEqual([{ id: two, mode: 'S' }]);
  });

  it('an upgrade goes ahead of the waiters, which are already blocked by its shared lock', () => {
    const store = new Store();
    const [one, two] = [store.begin(r('x'), a('x', 1)), store.begin(r('x'))];
    const three = store.begin(a('x', 2));
    store.step(one, two, three, one);
    expect(store.node.volatile.locks.get('x')?.queue.map(({ id }) => id)).toEqual([one, three]);
    store.drain();
    expect(store.node.volatile.versions.get('x')?.at(-1)?.value).toEqual([1, 2]);
  });
});

describe('deadlocks', () => {
  const circle = (store: Store): void => {
    store.begin(a('x', 1), a('y', 1));
    store.begin(a('y', 2), a('z', 2));
    store.begin(a('z', 3), a('x', 3));
    store.step(1, 2, 3, 3, 1, 2);
  };

  it('in a cycle of three, the youngest is the victim and its writes are rolled back', () => {
    const store = new Store();
    circle(store);
    expect(store.outcome(3)).toMatchObject({ kind: 'fail', value: 'victim of a deadlock' });
    expect(store.node.volatile.versions.get('z')?.map(({ value }) => value)).toEqual([null]);
    store.drain();
    expect([store.outcome(1), store.outcome(2)]).toMatchObject([{ kind: 'reply' }, { kind: 'reply' }]);
    expect(store.node.volatile.locks.size).toBe(0);
  });

  it('two readers that both upgrade their locks deadlock', () => {
    const store = new Store();
    store.begin(r('x'), a('x', 1));
    store.begin(r('x'), a('x', 2));
    store.step(1, 2, 1, 2).drain();
    expect([store.outcome(1), store.outcome(2)]).toMatchObject([{ kind: 'reply' }, { kind: 'fail' }]);
  });
});

describe('snapshot isolation, section 4.2', () => {
  const options: Options = { concurrency: 'snapshot' };

  it('a transaction reads its starting snapshot plus its own writes', () => {
    const store = new Store(options);
    const one = store.begin(r('x'), a('x', 1), r('x'), r('y'));
    store.begin(a('y', 2));
    store.step(2, 2).drain();
    expect(store.reads(one)).toEqual([[], [1], []]);
  });

  it('the first committer wins, regardless of which transaction wrote first', () => {
    const store = new Store(options);
    store.begin(a('x', 1));
    store.begin(a('x', 2));
    store.step(1, 2, 2, 1);
    expect(store.outcome(2)).toMatchObject({ kind: 'reply' });
    expect(store.outcome(1)).toMatchObject({ kind: 'fail', value: 'first committer wins: x was written meanwhile' });
  });

  it('versions are kept exactly as long as a running transaction may read them', () => {
    const store = new Store(options);
    const reader = store.begin(r('x'), r('x'));
    for (const value of [1, 2, 3]) {
      const writer = store.begin(a('x', value));
      store.step(writer, writer);
    }
    expect(store.node.volatile.versions.get('x')).toHaveLength(4);
    store.step(reader, reader, reader);
    expect(store.reads(reader)).toEqual([[], []]);
    expect(store.node.volatile.versions.get('x')).toHaveLength(1);
  });
});

describe('optimistic, Kung and Robinson', () => {
  const options: Options = { concurrency: 'optimistic' };

  it('aborts a transaction if a key that it read was overwritten after it started', () => {
    const store = new Store(options);
    store.begin(r('x'), a('y', 1));
    store.begin(a('x', 2));
    store.step(1, 2, 2, 1, 1);
    expect(store.outcome(1)).toMatchObject({ kind: 'fail', value: 'validation failed: x was written meanwhile' });
  });

  it('does not abort for keys that were written but not read, or for commits from before the transaction started', () => {
    const store = new Store(options);
    store.begin(a('x', 1));
    store.begin(a('x', 2));
    store.step(1, 2, 2, 1);
    store.begin(r('x'));
    store.drain();
    expect(store.outcome(1)).toMatchObject({ kind: 'reply' });
    expect(store.reads(3)).toEqual([[2, 1]]);
  });

  it('keeps write sets as long as a running transaction must be validated against them', () => {
    const store = new Store(options);
    const long = store.begin(r('y'), r('y'));
    const short = store.begin(a('x', 1));
    store.step(short, short);
    expect(store.node.volatile.validated).toHaveLength(1);
    store.step(long, long, long);
    expect(store.node.volatile.validated).toHaveLength(0);
  });
});

describe('the log', () => {
  function fill(store: Store, from: number, to: number): void {
    for (let value = from; value <= to; value++) {
      store.begin(a('x', value));
      store.drain();
    }
  }

  it('recovers committed transactions after a crash, and discards running ones', () => {
    const store = new Store({ checkpointEvery: 3 });
    fill(store, 1, 8);
    const open = store.begin(a('x', 9));
    store.step(open);
    store.node.crash().restart();
    expect(store.node.volatile.versions.get('x')?.at(-1)?.value).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(store.node.volatile.commits).toBe(8);
  });

  it('recovers the same state if a crash persists only the new checkpoint or only the trimmed log', () => {
    const store = new Store({ checkpointEvery: 3 });
    fill(store, 1, 5);
    const old = structuredClone(store.node.durable);
    fill(store, 6, 6);
    while (store.node.durable.checkpoint.commit === old.checkpoint.commit) fill(store, 7, 7);
    const now = structuredClone(store.node.durable);
    const last = now.checkpoint.commit;
    for (const durable of [
      { checkpoint: old.checkpoint, log: now.log },
      { checkpoint: now.checkpoint, log: old.log },
    ]) {
      const node = new ScriptedNode(transactions, { durable }).start('restart');
      expect(node.volatile.commits).toBe(last);
      expect(node.volatile.versions.get('x')?.at(-1)?.value).toHaveLength(last);
    }
  });

  it('truncates a torn record, and halts on any other damage', () => {
    const store = new Store();
    fill(store, 1, 3);
    store.node.crash().restart([{ field: 'log', index: 2, kind: 'torn' }]);
    expect(store.node.volatile.versions.get('x')?.at(-1)?.value).toEqual([1, 2]);
    store.node.crash().restart([{ field: 'log', index: 0, kind: 'corrupt' }]);
    expect(store.node.haltedBecause).toBe('log is corrupt');
  });
});

it('a transaction is rejected when too many are running', () => {
  const store = new Store({ runningMax: 1 });
  store.begin(r('x'));
  store.begin(r('x'));
  expect(store.outcome(2)).toMatchObject({ kind: 'fail', value: 'too many transactions are running' });
});
