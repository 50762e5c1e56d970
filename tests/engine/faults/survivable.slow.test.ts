import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  ms,
  Simulation,
  type Fault,
  type PartitionShape,
  type SimulationConfig,
  type World,
} from '../../../engine/index.js';
import { eventsOf, probe, quiet, runQuiet } from '../probe.js';
import { NIGHTLY } from '../../optional.js';

/** All nodes write and ping continuously. A node that has lost its data asks its peers for it after 30 ms. */
const busy = probe({
  durable: () => ({ n: 0, whole: false }),
  onStart(node, { reason, damage }) {
    if (reason === 'first') node.durable['whole'] = true;
    if (damage.length > 0) node.durable['whole'] = false;
    node.setTimer('tick', ms(7));
    if (!node.durable['whole']) node.setTimer('recover', ms(30));
  },
  onTimer: {
    tick(node) {
      node.durable['n']++;
      node.broadcast({ type: 'Ping' });
      node.setTimer('tick', ms(7));
    },
    recover(node) {
      node.durable['whole'] = true;
    },
  },
  onMessage: { Ping: () => undefined },
  recovered: (node) => node.durable['whole'] === true,
});

/** A protocol with no durable state. After 30 ms, a node asks its peers for its data. */
const diskless = probe({
  volatile: () => ({ whole: true }),
  onStart(node, { reason }) {
    node.volatile['whole'] = reason === 'first';
    node.setTimer('recover', ms(30));
  },
  onTimer: {
    recover(node) {
      node.volatile['whole'] = true;
    },
  },
  recovered: (node) => node.volatile['whole'] === true,
});

const base = (nodes: number): SimulationConfig => ({
  ...quiet({ protocol: busy, nodes }),
  until: ms(400),
  disk: { syncLatency: { constant: ms(1) } },
  survivable: true,
});

function faultEvents(faults: readonly Fault[], nodes = 5, config: Partial<SimulationConfig> = {}): string[] {
  const result = new Simulation({ ...base(nodes), faults, ...config }).run();
  return eventsOf(result, 'fault').map(({ name, why }) => `${name} ${why}`);
}

const crash = (target: string | string[], at: number, rest: object = {}): Fault =>
  ({ do: 'crash', target, at: ms(at), ...rest }) as Fault;

describe('a survivable plan', () => {
  it('skips faults that would leave no majority, and records them as skipped', () => {
    expect(faultEvents([crash('n1', 10), crash(['n2', 'n3', 'n4'], 20)])).toEqual([
      'begin crash n1',
      'skipped crash n2 n3 n4: it would leave no majority',
      'begin crash n2',
    ]);
  });

  it('skips nothing if survivable is false', () => {
    expect(faultEvents([crash('all', 10)], 3, { survivable: false })).toEqual(['begin crash n1 n2 n3']);
  });

  it('allows further faults after earlier ones have ended', () => {
    expect(faultEvents([crash(['n1', 'n2'], 10, { for: ms(10) }), crash(['n3', 'n4'], 30)])).toEqual([
      'begin crash n1 n2',
      'end crash n1 n2',
      'begin crash n3 n4',
    ]);
  });

  it('counts nodes that are partitioned, paused or out of disk space', () => {
    const others: Fault[] = [
      { do: 'partition', shape: { isolate: 'n1' }, at: ms(5) },
      { do: 'pause', target: 'n1', at: ms(5) },
      { do: 'disk', how: 'full', target: 'n1', at: ms(5) },
      { do: 'link', from: 'n1', rule: {}, at: ms(5) },
    ];
    const allowed = others.map(
      (fault) =>
        faultEvents([fault, crash('n2', 6)], 3)
          .at(-1)!
          .split(' ')[0],
    );
    expect(allowed).toEqual(['skipped', 'skipped', 'skipped', 'begin']);
  });

  it('allows another fault on a node that is already impaired', () => {
    const faults: Fault[] = [{ do: 'partition', shape: { isolate: 'n1' }, at: ms(5) }, crash('n1', 6)];
    expect(faultEvents(faults, 3)).toEqual(['begin partition {n1} | {n2 n3}', 'begin crash n1']);
  });

  it('considers a partition together with the nodes that are down', () => {
    const isolate = (target: string, at: number): Fault => ({
      do: 'partition',
      shape: { isolate: target },
      at: ms(at),
    });
    expect(faultEvents([crash('n1', 5), isolate('n2', 6)], 3).at(-1)).toMatch(/^skipped/);
    expect(
      faultEvents([crash('n1', 5), isolate('n2', 6), isolate('n3', 7)], 5).map((line) => line.split(' ')[0]),
    ).toEqual(['begin', 'begin', 'skipped']);
    // The hub reaches every node, but no majority is fully connected.
    expect(faultEvents([{ do: 'partition', shape: { hub: 'n1' }, at: ms(5) }], 5)[0]).toMatch(/^skipped/);
    expect(faultEvents([{ do: 'partition', shape: { bridge: 'n3' }, at: ms(5) }], 5)[0]).toMatch(/^begin/);
  });

  it('counts a wiped node until it has recovered', () => {
    const wiped = crash('n1', 10, { disk: 'wiped', for: ms(1) });
    expect(faultEvents([wiped, crash('n2', 30)], 3).at(-1)).toMatch(/^skipped/);
    expect(faultEvents([wiped, crash('n2', 60)], 3).at(-1)).toMatch(/^begin/);
    const { recovered: _, ...forgetful } = busy;
    expect(faultEvents([wiped, crash('n2', 300)], 3, { protocol: forgetful as never }).at(-1)).toMatch(/^skipped/);
  });

  it('does not count a slow node as impaired, even while it is busy', () => {
    const slow: Fault = { do: 'slow', target: 'n1', processing: { constant: ms(100) }, at: ms(1) };
    expect(faultEvents([slow, crash('n2', 20), crash('n1', 21)], 3).at(-1)).toMatch(/^skipped crash n1/);
  });

  it('without durable state, counts a crash as data loss until the node has recovered', () => {
    const restart: Fault = { do: 'restart', target: 'n2', at: ms(30) };
    const first = crash('n1', 10, { for: ms(1) });
    const upgrade: Fault = { do: 'upgrade', target: 'n2', at: ms(30) };
    for (const second of [crash('n2', 30), restart, upgrade]) {
      expect(faultEvents([first, second], 3, { protocol: diskless }).at(-1)).toMatch(/^skipped/);
      expect(faultEvents([first, { ...second, at: ms(60) }], 3, { protocol: diskless }).at(-1)).toMatch(/^begin/);
    }
    // This protocol has recovered as soon as it has read its disk.
    expect(faultEvents([first, restart], 3).at(-1)).toMatch(/^begin/);
  });

  it('counts a restarted node that stores only a part of its state until it has recovered', () => {
    const protocol = { ...diskless, durable: () => ({ starts: 0 }) };
    const first = crash('n1', 10, { for: ms(1) });
    for (const second of [crash('n2', 30), { do: 'upgrade', target: 'n2', at: ms(30) } as const]) {
      expect(faultEvents([first, second], 3, { protocol }).at(-1)).toMatch(/^skipped/);
      expect(faultEvents([first, { ...second, at: ms(60) }], 3, { protocol }).at(-1)).toMatch(/^begin/);
    }
  });

  it('counts a node that lost writes which its disk had reported as synced', () => {
    const { recovered: _, ...forgetful } = busy;
    const config: Partial<SimulationConfig> = {
      protocol: forgetful as never,
      disk: { syncLatency: { constant: ms(1) }, lyingSync: 1 },
      choices: { overrides: new Map([['disk.survivors n1#1', 0]]) },
    };
    const faults = [crash('n1', 20, { for: ms(1) }), crash('n2', 100)];
    expect(faultEvents(faults, 3, config).at(-1)).toMatch(/^skipped/);
    expect(faultEvents(faults, 3, { ...config, disk: { syncLatency: { constant: ms(1) } } }).at(-1)).toMatch(/^begin/);
  });

  it('keeps a healthy majority at all times, for any plan', NIGHTLY, async () => {
    const name = (nodes: number) => fc.integer({ min: 1, max: nodes }).map((n) => `n${n}`);
    const some = (nodes: number) =>
      fc.oneof(name(nodes), fc.array(name(nodes), { minLength: 1, maxLength: 3 }), fc.constant({ random: 2 }));
    const shape = (nodes: number): fc.Arbitrary<PartitionShape> =>
      fc.oneof(
        some(nodes).map((isolate) => ({ isolate })),
        fc.constant<PartitionShape>({ halves: true }),
        fc.constant<PartitionShape>({ ring: 'majorities' }),
        name(nodes).map((bridge) => ({ bridge })),
        name(nodes).map((hub) => ({ hub })),
        fc.constant<PartitionShape>({ chain: true }),
        fc.tuple(some(nodes), some(nodes)).map(([from, to]) => ({ from, to })),
      );
    const plan = (nodes: number): fc.Arbitrary<Fault[]> => {
      const action = fc.oneof(
        fc.record({
          do: fc.constant('crash' as const),
          target: some(nodes),
          disk: fc.constantFrom('kept' as const, 'wiped' as const),
        }),
        fc.record({ do: fc.constant('pause' as const), target: some(nodes) }),
        fc.record({ do: fc.constant('stop' as const), target: name(nodes) }),
        fc.record({ do: fc.constant('restart' as const), target: some(nodes) }),
        fc.record({ do: fc.constant('partition' as const), shape: shape(nodes) }),
        fc.record({ do: fc.constant('heal' as const) }),
        fc.record({
          do: fc.constant('disk' as const),
          target: some(nodes),
          how: fc.constantFrom('full' as const, 'corrupt' as const, 'unreadable' as const),
        }),
      );
      const when = fc.record({
        at: fc.integer({ min: 5, max: 300 }).map(ms),
        for: fc.option(fc.integer({ min: 1, max: 120 }).map(ms), { nil: undefined }),
      });
      const line = fc
        .tuple(action, when)
        .map(
          ([what, { at, for: lasts }]) => ({ ...what, at, ...(lasts === undefined ? {} : { for: lasts }) }) as Fault,
        );
      return fc.array(line, { minLength: 1, maxLength: 10 });
    };
    const systems = fc
      .integer({ min: 3, max: 6 })
      .chain((nodes) => fc.record({ nodes: fc.constant(nodes), faults: plan(nodes), seed: fc.string() }));
    let skipped = 0;
    let taken = 0;
    await fc.assert(
      fc.property(systems, ({ nodes, faults, seed }) => {
        const { worst, result } = watched({ ...base(nodes), faults, seed });
        expect(worst).toBeGreaterThan(nodes / 2);
        skipped += eventsOf(result, 'fault').filter((event) => event.name === 'skipped').length;
        if (worst < nodes) taken++;
      }),
      { seed: 1, numRuns: 120 },
    );
    // Make sure that the test did not pass vacuously: many faults must have been injected, and many skipped.
    expect(skipped).toBeGreaterThan(50);
    expect(taken).toBeGreaterThan(80);
  });

  it('is needed for the property above, which fails if survivable is false', () => {
    const faults = [crash(['n1', 'n2'], 10)];
    expect(watched({ ...base(3), faults, survivable: false }).worst).toBe(1);
    const cut: Fault[] = [{ do: 'partition', shape: { hub: 'n2' }, at: ms(5) }];
    expect(watched({ ...base(3), faults: cut, survivable: false }).worst).toBe(2);
    expect(watched({ ...base(5), faults: cut, survivable: false }).worst).toBe(2);
  });

  /**
   * Returns the smallest size that the largest fully connected set of healthy nodes had during the run. This is
   * measured independently of the engine's own check.
   */
  function watched(config: SimulationConfig) {
    const nodes = config.nodes as number;
    let worst = nodes;
    const holder: { simulation?: Simulation } = {};
    const invariant = {
      name: 'majority',
      says: '',
      memory: () => null,
      afterStep(_: unknown, __: unknown, world: World) {
        // At first no node has any data.
        if (world.now > 0) worst = Math.min(worst, largestClique(holder.simulation!, world, nodes));
        return null;
      },
    };
    const protocol = { ...config.protocol, invariants: [invariant] } as unknown as SimulationConfig['protocol'];
    holder.simulation = new Simulation({ ...config, protocol });
    return {
      result: holder.simulation.run(),
      get worst() {
        return worst;
      },
    };
  }

  interface Inside {
    system: {
      kernel: {
        nodes: { paused: Uint8Array; disks: ({ disk: { full: boolean } } | undefined)[] };
        network: { links: { reachable(a: number, b: number): boolean } };
      };
    };
  }

  function largestClique(simulation: Simulation, world: World, nodes: number): number {
    const { kernel } = (simulation as unknown as Inside).system;
    const whole = Array.from({ length: nodes }, (_, i) => i).filter((i) => {
      const view = world.node(`n${i + 1}` as never);
      return view?.up === true && kernel.nodes.paused[i] === 0 && (view.durable as { whole?: boolean }).whole === true;
    });
    const { links } = kernel.network;
    const talk = (a: number, b: number): boolean => links.reachable(a, b) && links.reachable(b, a);
    let best = 0;
    for (let set = 1; set < 1 << whole.length; set++) {
      const members = whole.filter((_, i) => (set & (1 << i)) !== 0);
      if (members.length > best && members.every((a) => members.every((b) => a === b || talk(a, b))))
        best = members.length;
    }
    return best;
  }

  it('lists the skipped nodes in the fault note', () => {
    const result = runQuiet({ protocol: busy, faults: [crash(['n1', 'n2'], 5)], survivable: true });
    expect(eventsOf(result, 'fault')[0]).toMatchObject({
      name: 'skipped',
      body: { family: 'crash', nodes: ['n1', 'n2'] },
    });
  });
});
