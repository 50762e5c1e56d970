import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { leases, type Leases } from '../../../protocols/leases/protocol.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Tests for each rule of Gray and Cheriton 1989 (leases), Kleppmann 2016 (fencing tokens) and Burrows 2006 (Chubby).
// Clocks do not advance unless a test changes `now`. The term is one second, and the drift bound is 0.1%.

type Cluster = ScriptedCluster<Leases>;

const DRIFT = ms(1);
const TERM = ms(1000);

function cluster(options: Partial<Leases['options']> = {}, bugs: Script<Leases>['bugs'] = []): Cluster {
  const c = new ScriptedCluster(leases, ['lock', 'storage', 'a', 'b'], { options, bugs });
  c.now = ms(5);
  return c;
}

function add(c: Cluster, id: string): string {
  return c.do(id, (node) => node.request('add', {}));
}

const holder = (c: Cluster, id: string) => c.node(id).volatile.holder;
const inFlight = (c: Cluster): string[] => c.pending.map(({ from, to, message }) => `${from}>${to} ${message.type}`);

/** Runs until `id` has acquired the lease, read the counter, and done its last lease check before writing. */
function checked(c: Cluster, id: string): string {
  const ref = add(c, id);
  for (const type of ['Acquire', 'Granted', 'Read', 'ReadOk'] as const) c.deliver({ type });
  return ref;
}

describe('a lease', () => {
  it('is granted for a term, during which no other node gets it', () => {
    const c = cluster();
    checked(c, 'a');
    add(c, 'b');
    c.deliver({ type: 'Acquire' });
    expect(inFlight(c)).toEqual(['lock>b Held']);
    c.deliver();
    c.now += TERM + DRIFT - 1;
    c.do('b', (node) => node.fire('askAgain'));
    c.deliver({ type: 'Acquire' });
    expect(inFlight(c)).toEqual(['lock>b Held']);
  });

  it('expires after the term plus the drift allowance, and can then be granted again', () => {
    const c = cluster();
    checked(c, 'a');
    c.now += TERM + DRIFT;
    add(c, 'b');
    c.deliver({ type: 'Acquire' });
    expect(inFlight(c)).toEqual(['lock>b Granted']);
  });

  it('is measured by the holder from its request, minus the drift allowance', () => {
    const c = cluster();
    add(c, 'a');
    const askedAt = c.now;
    c.deliver({ type: 'Acquire' });
    c.now += ms(300); // The reply is delayed.
    c.deliver({ type: 'Granted' });
    expect(holder(c, 'a').lease).toMatchObject({ token: { epoch: 1, number: 1 }, until: askedAt + TERM - DRIFT });
  });

  it('is ignored if it expired before the grant arrived', () => {
    const c = cluster();
    add(c, 'a');
    c.deliver({ type: 'Acquire' });
    c.now += TERM;
    c.deliver({ type: 'Granted' });
    expect(holder(c, 'a').lease).toBeNull();
    expect(inFlight(c)).toEqual([]);
  });

  it('is extended with the same token while there is work', () => {
    const c = cluster();
    checked(c, 'a');
    add(c, 'a');
    c.now += ms(950);
    c.do('a', (node) => node.fire('work'));
    for (const type of ['Write', 'WriteOk', 'Acquire', 'Granted'] as const) c.deliver({ type });
    expect(holder(c, 'a').lease).toMatchObject({ token: { epoch: 1, number: 1 }, until: c.now + TERM - DRIFT });
  });

  it('is released when there is no work left, and is available immediately', () => {
    const c = cluster();
    const ref = checked(c, 'a');
    c.do('a', (node) => node.fire('work'));
    c.deliver({ type: 'Write' }).deliver({ type: 'WriteOk' });
    expect(c.node('a').answerTo(ref)?.value).toBe(1);
    expect(holder(c, 'a').lease).toBeNull();
    add(c, 'b');
    c.deliver({ type: 'Release' }).deliver({ type: 'Acquire' });
    expect(inFlight(c)).toEqual(['lock>b Granted']);
  });

  it('is not revived by a late extension after it was released', () => {
    const c = cluster();
    checked(c, 'a');
    c.do('a', (node) => node.fire('work'));
    const { token } = holder(c, 'a').lease!;
    const late = { type: 'Granted', askedAt: c.now, token, termMs: 1000 } as const;
    c.deliver({ type: 'Write' }).deliver({ type: 'WriteOk' });
    c.do('a', (node) => node.deliver('lock', late));
    expect(holder(c, 'a').lease).toBeNull();
  });

  it('is left to expire if the outcome of a write is unknown', () => {
    const c = cluster();
    const ref = checked(c, 'a');
    c.do('a', (node) => node.fire('work'));
    c.do('a', (node) => node.fire('patience'));
    expect(c.node('a').answerTo(ref)).toBeUndefined();
    expect(inFlight(c)).toEqual(['a>storage Write']);
    expect(holder(c, 'a').lease).toMatchObject({ inDoubt: true });
    c.now += TERM;
    c.do('a', (node) => node.fire('lapse'));
    expect(holder(c, 'a').lease).toBeNull();
  });

  it('is not used if too little time is left for the work and the write', () => {
    const c = cluster();
    add(c, 'a');
    for (const type of ['Acquire', 'Granted', 'Read'] as const) c.deliver({ type });
    c.now += ms(950);
    c.deliver({ type: 'ReadOk' });
    expect(c.node('a').marked('checked-lease')).toBe(0);
    expect(inFlight(c)).toEqual(['a>lock Acquire']);
  });
});

describe('after a restart, the lock service', () => {
  it('has only its epoch and the longest term, and waits for all earlier leases to expire', () => {
    const c = cluster();
    checked(c, 'a');
    c.now += ms(100);
    c.crash('lock').do('lock', (node) => node.restart());
    expect(c.node('lock').durable).toMatchObject({ epoch: 2, longestTermMs: 1000 });
    c.now += TERM + DRIFT - 1;
    add(c, 'b');
    c.deliver({ type: 'Acquire' });
    expect(inFlight(c)).toEqual(['lock>b Held']);
    c.now += 1;
    c.deliver().do('b', (node) => node.fire('askAgain'));
    c.deliver({ type: 'Acquire' }).deliver({ type: 'Granted' });
    expect(holder(c, 'b').lease).toMatchObject({ token: { epoch: 2, number: 1 } });
  });

  it('waits for the longest term that it ever granted, not the current term', () => {
    const c = new ScriptedCluster(leases, ['lock', 'storage', 'a', 'b'], {
      options: { termMs: 100 },
      durable: { epoch: 7, longestTermMs: 1000 },
    });
    expect(c.node('lock').volatile.service.freeAt).toBe(TERM + DRIFT);
    expect(c.node('lock').durable).toMatchObject({ epoch: 8, longestTermMs: 1000 });
  });
});

describe('fencing tokens', () => {
  it('increase with every holder and every restart of the service', () => {
    const c = cluster();
    checked(c, 'a');
    c.now += TERM + DRIFT;
    c.pending = [];
    add(c, 'b');
    c.deliver({ type: 'Acquire' }).deliver({ type: 'Granted' });
    expect(holder(c, 'b').lease?.token).toEqual({ epoch: 1, number: 2 });
  });

  it('a holder that has crashed gets a new token immediately', () => {
    const c = cluster();
    checked(c, 'a');
    c.crash('a').do('a', (node) => node.restart());
    c.now += 1;
    add(c, 'a');
    c.deliver({ type: 'Acquire' }).deliver({ type: 'Granted' });
    expect(holder(c, 'a').lease?.token).toEqual({ epoch: 1, number: 2 });
  });

  it('the storage rejects a write with a stale token and accepts others', () => {
    const c = cluster();
    checked(c, 'a');
    c.now += TERM + DRIFT;
    checked(c, 'b');
    c.do('a', (node) => node.fire('work')); // The node was paused and does not know that its lease has expired.
    c.deliver({ type: 'Write', from: 'a' });
    expect(inFlight(c)).toEqual(['storage>a Refused']);
    c.do('b', (node) => node.fire('work'));
    c.deliver({ type: 'Write', from: 'b' });
    expect(c.node('storage').durable.storage).toMatchObject({ value: 1, writes: 1, by: 'b' });
    expect(c.violations).toEqual([]);
  });

  it('the same token can be used repeatedly', () => {
    const c = cluster();
    checked(c, 'a');
    const second = add(c, 'a');
    c.do('a', (node) => node.fire('work'));
    for (const type of ['Write', 'WriteOk', 'Read', 'ReadOk'] as const) c.deliver({ type });
    c.do('a', (node) => node.fire('work'));
    c.deliver({ type: 'Write' }).deliver({ type: 'WriteOk' });
    expect(c.node('a').answerTo(second)?.value).toBe(2);
  });

  it('the storage remembers the highest token across a restart', () => {
    const c = cluster();
    checked(c, 'a');
    c.crash('storage').do('storage', (node) => node.restart());
    expect(c.node('storage').durable.storage.highest).toEqual({ epoch: 1, number: 1 });
  });

  it('a rejected holder retries with a new lease', () => {
    const c = cluster();
    const ref = checked(c, 'a');
    c.now += TERM + DRIFT;
    checked(c, 'b');
    c.do('a', (node) => node.fire('work'));
    c.deliver({ type: 'Write', from: 'a' }).deliver({ type: 'Refused' });
    expect(holder(c, 'a').waiting).toEqual([ref]);
    expect(inFlight(c)).toEqual(['a>lock Acquire']);
  });
});

it('the service and the storage do not accept add requests', () => {
  const c = cluster();
  expect(c.node('lock').answerTo(add(c, 'lock'))?.kind).toBe('redirect');
  expect(c.node('storage').answerTo(add(c, 'storage'))?.kind).toBe('redirect');
});

it('a request is rejected when ten are already waiting', () => {
  const c = cluster();
  const refs = Array.from({ length: 11 }, () => add(c, 'a'));
  expect(refs.map((ref) => c.node('a').answerTo(ref)?.kind)).toEqual([...Array<undefined>(10), 'fail']);
});
