import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { declareUnshared, mayDraftOnlyDurable } from '../../../engine/layout/unshared-states.js';
import { marks, probe, runQuiet, type ProbeNode } from '../probe.js';

/** At 1 ms, n1 stores a log entry in its volatile state. At 2 ms, it runs the test's action. */
const moving = (later: (node: ProbeNode) => void, copy = false) =>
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
      second: (node) => later(node),
    },
  });

function declared(protocol) {
  declareUnshared(protocol);
  return protocol;
}

const world = { nodes: ['n1'], disk: {}, until: ms(5) };
const changeInLog = (node: ProbeNode): void => void node.durable['log'][0].n++;

describe('an object in both the durable and the volatile state, with a disk', () => {
  const changeAndShow = (node: ProbeNode): void => {
    node.volatile['last'].n++;
    node.mark('log', node.durable['log']);
  };

  it('changes in both', () => {
    const protocol = moving(changeAndShow);
    expect(marks(runQuiet({ ...world, protocol }), 'log')).toMatchObject([{ detail: [{ n: 2 }] }]);
  });

  it('is followed in a copy of a declared protocol that has other handlers', () => {
    const protocol = declared(moving(changeInLog));
    expect(mayDraftOnlyDurable({ ...protocol, invariants: [] })).toBe(true);
    expect(mayDraftOnlyDurable({ ...protocol, onTimer: { ...protocol.onTimer, second: changeAndShow } })).toBe(false);
  });
});

describe('a durable draft in the volatile state of a protocol that is declared to share nothing', () => {
  it('can be read', () => {
    const protocol = declared(moving((node) => node.mark('last', node.volatile['last'])));
    expect(marks(runQuiet({ ...world, protocol }), 'last')).toMatchObject([{ detail: { n: 1 } }]);
  });

  it.each([
    ['modifies it while the log still has it', (node: ProbeNode) => void node.volatile['last'].n++],
    ['reads it after modifying it in the log', (node: ProbeNode) => void [changeInLog(node), node.volatile['last'].n]],
  ])('causes a violation with a hint if a handler %s', (_, later) => {
    const { violations } = runQuiet({ ...world, protocol: declared(moving(later)) });
    expect(violations[0]).toMatchObject({ property: 'no-exceptions', node: 'n1' });
    expect(violations[0]!.message).toMatch(
      /onTimer\.second at n1 used a second reference .*store a copy made with clone/,
    );
  });

  it('causes a violation that names the field if only the log is modified', () => {
    const { violations } = runQuiet({ ...world, protocol: declared(moving(changeInLog)) });
    expect(violations[0]).toMatchObject({ property: 'plain-data', node: 'n1' });
    expect(violations[0]!.message).toMatch(/^n1's volatile state, at last, contains a second reference/);
  });

  it('causes no violation if it was copied', () => {
    const protocol = declared(moving((node) => void node.volatile['last'].n++, true));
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
    expect(violation!.message).toMatch(/onStart at n2 used a second reference to a part of the state/);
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
