import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { lcr } from '../../../protocols/lcr/protocol.js';
import type { Lcr } from '../../../protocols/lcr/shape.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Lynch 1996, section 3.3. The ring runs n1, n2, …, and back to n1.

type Cluster = ScriptedCluster<Lcr>;

function ring(uids: readonly number[], script: Pick<Script<Lcr>, 'bugs'> = {}): Cluster {
  const members = uids.map((_, i) => `n${i + 1}`);
  return new ScriptedCluster(lcr, members, { options: { identities: uids }, ...script });
}

function inFlight(c: Cluster): string[] {
  return c.pending.map(
    ({ from, to, message }) => `${from}>${to} ${message.type} ${message.uid} in round ${message.round}`,
  );
}

/** Delivers this round's messages and ends the round on every node. */
function round(c: Cluster): number {
  const messages = c.pending.length;
  for (let i = 0; i < messages; i++) c.deliver();
  c.now += ms(20);
  for (const node of c.nodes.values()) if (node.hasTimer('round')) c.do(node.id, () => node.fire('round'));
  return messages;
}

function statuses(c: Cluster): string[] {
  return [...c.nodes.values()].map(({ volatile }) => volatile.status);
}

describe('msgs', () => {
  it('in round 1, every process sends its own UID', () => {
    expect(inFlight(ring([3, 1, 2]))).toEqual([
      'n1>n2 Uid 3 in round 1',
      'n2>n3 Uid 1 in round 1',
      'n3>n1 Uid 2 in round 1',
    ]);
  });

  it('in later rounds, only processes with a UID to relay send a message', () => {
    const c = ring([3, 1, 2]);
    round(c);
    expect(inFlight(c)).toEqual(['n2>n3 Uid 3 in round 2']);
  });

  it('rounds end on schedule even if timers fire late', () => {
    const c = ring([3, 1, 2]);
    const node = c.node('n1');
    c.now = ms(21);
    c.do('n1', () => node.fire('round'));
    expect(node.timers.get('round')?.after).toBe(ms(19));
  });
});

describe('trans', () => {
  it('v > u is relayed and v < u is discarded, at the end of the round', () => {
    const c = ring([3, 1, 2]);
    const before = c.pending.length;
    for (let i = 0; i < before; i++) c.deliver();
    expect(c.pending).toEqual([]);
    round(c);
    expect(['n1', 'n2', 'n3'].map((id) => c.node(id).volatile.send)).toEqual([null, 3, null]);
  });

  it('v = u elects the leader in round n', () => {
    for (const n of [1, 2, 3, 7]) {
      const c = ring(Array.from({ length: n }, (_, i) => i + 1));
      for (let r = 1; r < n; r++) round(c);
      expect(statuses(c)).not.toContain('leader');
      round(c);
      expect(statuses(c).filter((status) => status === 'leader')).toHaveLength(1);
      expect(c.node(`n${n}`).volatile).toMatchObject({ status: 'leader', learnedInRound: n });
    }
  });

  it('a message for a future round is buffered', () => {
    const c = ring([3, 1, 2]);
    c.do('n2', (node) => node.deliver('n1', { type: 'Uid', round: 2, uid: 9 }));
    c.do('n2', (node) => node.fire('round'));
    expect(c.node('n2').volatile.send).toBeNull();
    c.do('n2', (node) => node.fire('round'));
    expect(c.node('n2').volatile.send).toBe(9);
  });

  it('a message for a past round is dropped', () => {
    const c = ring([3, 1, 2]);
    c.do('n2', (node) => node.fire('round'));
    c.deliver({ from: 'n1' });
    expect(c.node('n2').marked('too-late')).toBe(1);
    c.do('n2', (node) => node.fire('round'));
    expect(c.node('n2').volatile.send).toBeNull();
  });
});

describe('halting with a report from the leader', () => {
  it('all nodes know the leader after round 2n − 1 and halt after 2n, at the cost of n more messages', () => {
    const n = 6;
    const c = ring([2, 6, 3, 1, 5, 4]);
    let messages = 0;
    for (let r = 1; r <= 2 * n - 1; r++) messages += round(c);
    expect([...c.nodes.values()].map(({ volatile }) => volatile.leader)).toEqual(Array(n).fill(6));
    messages += round(c);
    expect([...c.nodes.values()].map(({ volatile }) => volatile.halted)).toEqual(Array(n).fill(true));
    expect([...c.nodes.values()].some((node) => node.hasTimer('round'))).toBe(false);
    // Hops per UID: 2 → 1, 6 → 6, 3 → 2, 1 → 1, 5 → 3, 4 → 2.
    expect(messages).toBe(1 + 6 + 2 + 1 + 3 + 2 + n);
    expect(c.end()).toEqual([]);
  });
});

describe('planted bugs', () => {
  it('relays-smaller', () => {
    const c = ring([3, 1, 2], { bugs: ['relays-smaller'] });
    for (let r = 0; r < 3; r++) round(c);
    expect(statuses(c)).toEqual(['leader', 'leader', 'leader']);
    expect(c.violations[0]).toMatch(/^the maximum leads: n2 \(identity 1\) considers itself the leader/);
  });

  it('halts-before-relaying', () => {
    const c = ring([3, 1, 2], { bugs: ['halts-before-relaying'] });
    for (let r = 0; r < 8; r++) round(c);
    expect(c.end()).toEqual(['everybody learns: n3 never learned who the leader is']);
  });
});
