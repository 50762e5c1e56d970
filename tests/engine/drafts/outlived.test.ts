import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { marks, probe, runQuiet } from '../probe.js';

/** At 1 ms, n1 moves a log entry into its volatile state. At 2 ms, it runs the test's action. */
const moving = (later: (node: { readonly volatile: { last: { n: number } | null } }) => void, copy = false) =>
  probe({
    durable: () => ({ log: [{ n: 1 }] }),
    volatile: () => ({ last: null }),
    onStart: (node) => node.setTimer('first', ms(1)),
    onTimer: {
      first(node) {
        const entry = node.durable['log'][0];
        node.volatile['last'] = copy ? { ...entry } : entry;
        node.setTimer('second', ms(1));
      },
      second: (node) => later(node as never),
    },
  });

describe('a durable draft stored in the volatile state, with a disk', () => {
  const world = { nodes: ['n1'], disk: {}, until: ms(5) };

  it('causes a violation with a hint if a later handler uses it', () => {
    const { violations } = runQuiet({ ...world, protocol: moving((node) => void node.volatile.last!.n) });
    expect(violations[0]).toMatchObject({ property: 'no-exceptions', node: 'n1' });
    expect(violations[0]!.message).toMatch(
      /onTimer\.second at n1 used a stale reference to state .*copy such values before storing them/,
    );
  });

  it('causes a violation that names the field if no handler uses it', () => {
    const { violations } = runQuiet({ ...world, protocol: moving(() => undefined) });
    expect(violations[0]).toMatchObject({ property: 'plain-data', node: 'n1' });
    expect(violations[0]!.message).toMatch(
      /^n1's volatile state, at last, contains a stale reference to state from an earlier/,
    );
  });

  it('causes no violation if it was copied', () => {
    const protocol = moving((node) => void node.volatile.last!.n++, true);
    expect(runQuiet({ ...world, protocol }).violations).toEqual([]);
    expect(runQuiet({ ...world, protocol, executionMode: 'recorded' }).violations).toEqual([]);
  });
});

describe('node state that is stored outside the node and used by another node', () => {
  it('causes a violation in recorded mode', () => {
    let kept: { n: number } | null = null;
    const protocol = probe({
      volatile: () => ({ n: 0 }),
      onStart(node) {
        if (node.id === 'n1') kept = node.volatile as { n: number };
        else kept!.n++;
      },
    });
    const [violation] = runQuiet({ protocol, nodes: ['n1', 'n2'], executionMode: 'recorded' }).violations;
    expect(violation!.message).toMatch(/onStart at n2 used a stale reference to state from an earlier step/);
  });

  it('is not reachable through a saved Node, which always refers to the node that is taking a step', () => {
    let kept: { volatile: { n?: number } } | null = null;
    const protocol = probe({
      volatile: () => ({ n: 0 }),
      onStart(node) {
        kept ??= node as never;
        kept!.volatile.n = Number(kept!.volatile.n) + 1;
        node.mark('n', node.volatile['n']);
      },
    });
    const seen = marks(runQuiet({ protocol, nodes: ['n1', 'n2'] }), 'n');
    expect(seen.map(({ node, detail }) => [node, detail])).toEqual([
      ['n1', 1],
      ['n2', 1],
    ]);
  });
});
