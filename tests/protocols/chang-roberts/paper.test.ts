import { describe, expect, it } from 'vitest';
import { changRoberts } from '../../../protocols/chang-roberts/protocol.js';
import type { ChangRoberts } from '../../../protocols/chang-roberts/shape.js';
import { ScriptedCluster } from '../scripted-cluster.js';

// Chang, Roberts 1979, rule by rule. The ring runs n1, n2, …, and back to n1.

type Cluster = ScriptedCluster<ChangRoberts>;

function ring(identities: readonly number[], options: Partial<ChangRoberts['options']> = {}): Cluster {
  const members = identities.map((_, i) => `n${i + 1}`);
  return new ScriptedCluster(changRoberts, members, { options: { identities, ...options } });
}

function inFlight(c: Cluster): string[] {
  return c.pending.map(({ from, to, message }) => `${from}>${to} ${message.type} ${message.number}`);
}

/** Delivers all messages, oldest first, and returns the number of each type. */
function deliverAll(c: Cluster): Record<string, number> {
  const counts: Record<string, number> = {};
  while (c.pending.length > 0) {
    const { type } = c.pending[0]!.message;
    counts[type] = (counts[type] ?? 0) + 1;
    c.deliver();
  }
  return counts;
}

describe('the election', () => {
  it('a starter sends its own number to its successor', () => {
    const c = ring([3, 1, 2]);
    expect(inFlight(c)).toEqual(['n1>n2 Election 3', 'n2>n3 Election 1', 'n3>n1 Election 2']);
  });

  it('a larger number is forwarded', () => {
    const c = ring([3, 1, 2]).deliver({ from: 'n1' });
    expect(inFlight(c)).toContain('n2>n3 Election 3');
  });

  it('a smaller number is discarded', () => {
    const c = ring([3, 1, 2]).deliver({ from: 'n3' });
    expect(inFlight(c)).toEqual(['n1>n2 Election 3', 'n2>n3 Election 1']);
  });

  it('a sleeping process replaces a smaller number with its own', () => {
    const c = ring([1, 3, 2], { starters: ['n1'] }).deliver();
    expect(inFlight(c)).toEqual(['n2>n3 Election 3']);
    expect(c.node('n2').role()?.name).toBe('participant');
  });

  it('a process that has forwarded a larger number no longer sends its own', () => {
    const c = ring([3, 1, 2], { starters: ['n1', 'n2'], startWithinMs: 100 });
    c.do('n1', (node) => node.fire('start'));
    c.deliver({ from: 'n1' });
    c.do('n2', (node) => node.fire('start'));
    expect(inFlight(c)).toEqual(['n2>n3 Election 3']);
  });

  it('only the process whose own number returns is elected', () => {
    const c = ring([3, 1, 2]);
    const { Election } = deliverAll(c);
    expect(Election).toBe(3 + 1 + 1);
    expect(['n1', 'n2', 'n3'].map((id) => c.node(id).volatile.status)).toEqual(['leader', 'non-leader', 'non-leader']);
    expect(c.end()).toEqual([]);
  });

  it('the announcement takes n more messages', () => {
    for (const n of [1, 2, 5, 9]) {
      const c = ring(Array.from({ length: n }, (_, i) => ((i * 7) % 13) + i / 100));
      expect(deliverAll(c)['Elected']).toBe(n);
      expect(new Set([...c.nodes.values()].map(({ volatile }) => volatile.leader)).size).toBe(1);
    }
  });
});

describe('message complexity', () => {
  it.each([1, 2, 3, 8])('n = %d: 2n − 1 at best, n(n + 1)/2 at worst', (n) => {
    const rising = Array.from({ length: n }, (_, i) => i + 1);
    expect(deliverAll(ring(rising))['Election']).toBe(2 * n - 1);
    expect(deliverAll(ring(rising.reverse()))['Election']).toBe((n * (n + 1)) / 2);
  });
});

describe('with any delivery order', () => {
  it('the same process is elected', () => {
    for (let i = 0; i < 40; i++) {
      const c = ring([4, 2, 6, 1, 5, 3]);
      for (let step = 0; c.pending.length > 0; step++) {
        const chosen = c.pending[(step * step * (i + 1) + i) % c.pending.length]!;
        c.deliver({ from: chosen.from });
      }
      expect(c.node('n3').volatile.status).toBe('leader');
      expect(c.end()).toEqual([]);
    }
  });

  it('a duplicate of the winning number has no effect', () => {
    const c = ring([3, 1, 2]).deliverAll();
    c.do('n1', (node) => node.deliver('n3', { type: 'Election', number: 3 }));
    expect(c.pending).toEqual([]);
  });
});

describe('each invariant can fail', () => {
  it('the maximum leads', () => {
    const c = ring([3, 1, 2]).deliverAll();
    c.do('n2', (node) => node.deliver('n1', { type: 'Elected', number: 2 }));
    expect(c.violations).toEqual([
      'the maximum leads: n2 considers identity 2 the leader, but n1 has the larger identity 3',
    ]);
  });

  it('one leader', () => {
    const c = ring([3, 1, 3]).deliverAll();
    expect(c.violations[0]).toMatch(/^one leader: n[13] and n[13] both consider themselves the leader$/);
  });

  it('everybody learns', () => {
    const c = ring([3, 1, 2]).drop({ from: 'n1' });
    c.deliverAll();
    expect(c.end()).toEqual(['everybody learns: n1, n2, n3 never learned who the leader is']);
  });
});
