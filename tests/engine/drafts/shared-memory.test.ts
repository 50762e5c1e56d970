import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { assertSameAtBothSpeeds } from '../../laws/index.js';
import { details, eventsOf, probe, quiet, run, runQuiet, type ProbeNode } from '../probe.js';
import { doing } from '../doing.js';

const MODES = ['direct', 'recorded'] as const;

describe('shared memory', () => {
  const receiving = (
    onItem: (node: ProbeNode, message: { list: number[]; map: Map<string, number>; set: Set<number> }) => void,
  ) =>
    doing((node) => node.broadcast({ type: 'Item', list: [1], map: new Map([['a', 1]]), set: new Set([1]) }), {
      onMessage: {
        Item(node, message) {
          onItem(node, message);
          node.mark('saw', { list: message.list, map: message.map, set: message.set });
        },
      },
    });

  it.each([
    ['a list', (_: ProbeNode, { list }: { list: number[] }) => void list.push(2)],
    ['a map', (_: ProbeNode, { map }: { map: Map<string, number> }) => void map.set('b', 2)],
    ['a set', (_: ProbeNode, { set }: { set: Set<number> }) => void set.add(2)],
    ['a map, by clearing it', (_: ProbeNode, { map }: { map: Map<string, number> }) => map.clear()],
    ['a set, by emptying it', (_: ProbeNode, { set }: { set: Set<number> }) => void set.delete(1)],
  ] as [string, (node: ProbeNode, message: never) => void][])(
    'the other receivers do not see that %s of a message is modified',
    (_, change) => {
      const protocol = receiving((node, message) => (node.id === 'n1' ? change(node, message as never) : undefined));
      for (const executionMode of MODES) {
        const [changed, untouched] = details(runQuiet({ protocol, executionMode, until: ms(20) }), 'saw');
        expect(untouched).toEqual({ list: [1], map: new Map([['a', 1]]), set: new Set([1]) });
        expect(changed).not.toEqual(untouched);
      }
    },
  );

  it.each(MODES)('the history keeps the arguments that a handler modifies, in %s mode', (executionMode) => {
    const protocol = probe({ onRequest: { ask: (node, { ref, args }) => node.reply(ref, args.list.push(2)) } });
    const script = [{ at: 0, client: 'c1', request: 'ask', args: { list: [1] }, target: 'n1' }];
    for (const trace of ['events', 'off'] as const) {
      const { history } = runQuiet({ protocol, executionMode, script, trace });
      expect(history).toMatchObject([{ args: { list: [1] } }, { reply: 2 }]);
    }
  });

  it.each([
    ['a duplicate', { duplicate: 1 }, ['n1']],
    ['a message that is sent to two nodes', {}, ['n1', 'n3']],
    ['a message whose first link is simple', { links: [{ to: 'n3', bandwidth: 1e6 }] }, ['n1', 'n3']],
    ['a message whose second link is simple', { links: [{ to: 'n1', bandwidth: 1e9 }] }, ['n1', 'n3']],
    ['a corrupted message that is sent to two nodes', { corrupt: 1, corruptionNoticed: false }, ['n1', 'n3']],
  ])('%s is intact after its first receiver has modified it, in a run without a trace', (_, network, receivers) => {
    const lengths: number[] = [];
    const message = { type: 'Item', list: [], n: 1 };
    const protocol = doing((node) => receivers.forEach((to) => node.send(nodeId(to), message)), {
      onMessage: { Item: (_node, { list }) => void lengths.push(list.push(2)) },
    });
    runQuiet({ protocol, network, trace: 'off', until: ms(20) });
    expect(lengths).toEqual([1, 1]);
  });

  it('the trace has a message as it was sent', () => {
    const protocol = doing((node) => node.send(nodeId('n1'), { type: 'Item', list: [1] }), {
      onMessage: { Item: (_, { list }) => void list.push(2) },
    });
    expect(eventsOf(runQuiet({ protocol }), 'send')).toMatchObject([{ body: { list: [1] } }]);
  });

  it('a received value may be stored in the state and modified in later steps', () => {
    const protocol = doing((node) => node.broadcast({ type: 'Item', map: new Map([['a', 1]]), list: [1] }), {
      onMessage: {
        Item(node, message) {
          node.volatile['map'] = message.map;
          node.volatile['list'] = message.list;
          node.setTimer('later', ms(1));
        },
      },
      onTimer: {
        later(node) {
          node.volatile['map'].set(node.id, 1);
          node.volatile['list'].push(2);
          node.mark('has', { map: node.volatile['map'], list: node.volatile['list'] });
        },
      },
    });
    const recorded = runQuiet({ protocol, executionMode: 'recorded', until: ms(20) });
    expect(recorded.violations).toEqual([]);
    expect(details(recorded, 'has')).toEqual(
      ['n1', 'n3'].map((id) => ({
        map: new Map([
          ['a', 1],
          [id, 1],
        ]),
        list: [1, 2],
      })),
    );
    assertSameAtBothSpeeds(quiet({ protocol, until: ms(20) }), ['1']);
  });

  it('modifying a message after sending it affects the message only if done in the same step', () => {
    const protocol = doing(
      (node) => {
        const list = [1];
        node.broadcast({ type: 'Item', list });
        list.push(2);
        node.volatile['list'] = list;
        node.setTimer('later', 1);
      },
      {
        onTimer: { later: (node) => void node.volatile['list'].push(3) },
        onMessage: { Item: (node, { list }) => node.mark('saw', list) },
      },
    );
    for (const executionMode of MODES)
      expect(details(runQuiet({ protocol, executionMode }), 'saw')).toEqual([
        [1, 2],
        [1, 2],
      ]);
    assertSameAtBothSpeeds(quiet({ protocol }), ['1']);
  });

  it('a recorded step does not modify earlier states', () => {
    const protocol = doing((node) => {
      node.volatile['list'].push(node.volatile['list'].length);
      if (node.volatile['list'].length < 5) node.setTimer('act', ms(1));
    });
    const states: unknown[] = [];
    const watched = {
      ...protocol,
      invariants: [
        {
          name: 'w',
          says: '',
          memory: () => null,
          afterStep: (_: unknown, node: { volatile: { list: unknown } }) => void states.push(node.volatile.list),
        },
      ],
    } as unknown as typeof protocol;
    run(quiet({ protocol: watched, nodes: ['n2'], executionMode: 'recorded' }));
    expect(states).toEqual([[], [0], [0, 1], [0, 1, 2], [0, 1, 2, 3], [0, 1, 2, 3, 4]]);
  });
});
