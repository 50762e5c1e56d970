import { expect, it } from 'vitest';
import { defineProtocol, ms, Simulation, type AnyProtocol } from '../../../engine/index.js';
import { layOut } from '../../../engine/layout/lay-out.js';
import { systemProtocol } from '../../../engine/layout/system-protocol.js';
import { nodeKindOf, type NodeKind } from '../../../engine/protocol/node-kind.js';

const handlers = defineProtocol({ name: 'plain' });

/** Defines nodes that count their ticks outside the engine's state, and mark each count. */
function tickers(name: string): AnyProtocol {
  let entered: Map<string, number> | null = null;
  const boot: NodeKind['boot'] = () => {
    const counts = new Map<string, number>();
    return {
      enter: () => void (entered = counts),
      leave: () => void (entered = null),
      close: () => counts.clear(),
      crashed: (machine) => void counts.delete(machine.name),
    };
  };
  return defineProtocol<{ timers: { tick: void } }>({
    name,
    nodeKind: { ...nodeKindOf(handlers), name, canCopyState: false, explainedBy: 'causes', boot },
    onStart: (node) => node.setTimer('tick', ms(10)),
    onTimer: {
      tick(node) {
        entered!.set(node.id, (entered!.get(node.id) ?? 0) + 1);
        node.mark(`tick ${entered!.get(node.id)}`);
        node.setTimer('tick', ms(10));
      },
    },
  });
}

const config = { protocol: tickers('tickers'), nodes: 1, seed: '1', until: ms(45) };

it("reports a crash to the kind's operating system", () => {
  const { marks } = new Simulation({
    ...config,
    faults: [{ do: 'crash', target: 'n1', at: ms(25), for: ms(1) }],
  }).run();
  expect(Object.fromEntries(marks)).toEqual({ 'tick 1': 2, 'tick 2': 1 });
});

it('rewinds state that cannot be copied by running again', () => {
  const long = { ...config, until: ms(30_000) };
  const live = new Simulation({ ...long, live: true });
  live.goTo({ time: ms(29_000) });
  live.goTo({ time: ms(28_000) });
  expect(live.run().digest).toBe(new Simulation(long).run().digest);
});

it('gives a system the capabilities that all its parts have', () => {
  const system = systemProtocol('test', layOut({ a: { protocol: handlers }, b: { protocol: config.protocol } }));
  expect(nodeKindOf(system)).toMatchObject({
    name: 'tickers',
    canCopyState: false,
    explainedBy: 'causes',
    runsInBrowser: true,
    boot: nodeKindOf(config.protocol).boot,
  });
});

it('rejects parts that need different operating systems', () => {
  const layout = layOut({ a: { protocol: config.protocol }, b: { protocol: tickers('clocks') } });
  expect(() => systemProtocol('test', layout)).toThrow('tickers and clocks cannot be parts of one system');
});
