import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, Simulation, type Fault, type World } from '../../../engine/index.js';
import { probe, quiet, runQuiet } from '../probe.js';

const checking = (afterStep, more = {}) => ({ name: 'Test', says: '', memory: () => new Map(), afterStep, ...more });
const SLOW_DISK = { syncLatency: { constant: ms(1) } };
const crash = (at: number, more = {}) => ({ do: 'crash', target: 'n1', at: ms(at), ...more }) as Fault;

/** Each node decides on its own name at 10 ms, and takes no further step. */
function decide(invariant, config = {}, halts = false) {
  const protocol = probe({
    durable: () => ({ decided: '' }),
    volatile: () => ({ isReady: true }),
    onStart: (node) => node.setTimer('decide', ms(10)),
    onTimer: {
      decide(node) {
        node.durable['decided'] = node.id;
        if (halts) node.halt('done');
      },
    },
    invariants: [invariant],
  });
  const result = runQuiet({ protocol, ...config });
  return { ...result, failedAt: result.violations[0]?.time };
}

describe('an invariant', () => {
  const agreement = checking((values, { synced: { decided } }) =>
    decided !== '' && values.set(decided, 0).size > 1 ? 'two decisions' : null,
  );

  it('sees a sync that no step follows', () => {
    expect(decide(agreement, { disk: SLOW_DISK }).failedAt).toBe(ms(11));
    expect(decide(agreement, { disk: {} }).failedAt).toBe(ms(10));
    const late = checking((_, node, { now }) => (now > ms(10) && node.synced.decided ? 'late' : null));
    expect(decide(late, { disk: SLOW_DISK }).failedAt).toBe(ms(11));
  });

  it('sees the writes of a step that halts, or is reported as not checked', () => {
    expect(decide(agreement, {}, true).failedAt).toBe(ms(10));
    const ofReady = checking((_, { volatile, durable }) => (volatile.isReady && durable.decided ? 'wrong' : null));
    expect(decide(ofReady, {}, true).reportedNotChecked).toMatchObject([
      { reason: expect.stringContaining('needs a running node') },
    ]);
  });

  it.each([[{}], [{ groupSize: 1 }]])('sees the crash of another node that it reads, with %o', (groups) => {
    const needsFirst = checking((_, { volatile }, world) => (volatile.isReady && !world.node('n1').up ? 'down' : null));
    expect(decide(needsFirst, { faults: [crash(20)], ...groups }).failedAt).toBe(ms(20));
  });

  it.each([
    ['durable', 10],
    ['synced', 11],
  ])('of an idle node sees another change its %s state', (state, atMs) => {
    const oneSided = checking((_, { id }, world) => (id === 'n1' && world.node('n3')[state].decided ? 'ahead' : null));
    expect(decide(oneSided, { disk: SLOW_DISK }).failedAt).toBe(ms(atMs));
    expect(decide(oneSided, { disk: SLOW_DISK, faults: [crash(5)] }).failedAt).toBe(ms(atMs));
  });

  it('that needs a running node keeps its memory until the restart', () => {
    const neverForgets = checking((last, node) => {
      const before = last.get(node.id);
      last.set(node.id, node.durable.decided);
      return before && !node.durable.decided && node.volatile.isReady ? 'forgot' : null;
    });
    expect(decide(neverForgets, { faults: [crash(20, { disk: 'wiped', for: ms(5) })] }).failedAt).toBe(ms(25));
  });

  it('that reads only volatile state is called once for each step', () => {
    let calls = 0;
    const counting = checking((_, { volatile }) => void (calls += Number(volatile.isReady)));
    const { statistics } = decide(counting, { disk: SLOW_DISK, faults: [crash(20)] });
    expect(calls).toBe(statistics.steps);
  });

  it('leaves a damaged disk to onStart, unless it declares whileDown', () => {
    const isOwn = (_, { id, durable }) => (['', id].includes(durable.decided) ? null : 'damaged');
    const faults = [crash(20), { do: 'disk', how: 'corrupt', target: 'n1', at: ms(30) }];
    expect(decide(checking(isOwn), { faults })).toMatchObject({ violations: [], reportedNotChecked: [{}] });
    expect(decide(checking(isOwn, { whileDown: true }), { faults }).failedAt).toBe(ms(30));
  });

  describe.each([{ do: 'upgrade' }, { do: 'restart' }, { do: 'shutdown' }, { do: 'crash', for: ms(5) }])(
    'after a $do',
    (fault) => {
      function statesSeen(whileDown: boolean): string[] {
        const seen = new Set<string>();
        const watching = checking(
          (_, { up, incarnation }) => void seen.add(`${up ? 'up' : 'down'} in ${incarnation}`),
          { whileDown },
        );
        decide(watching, { faults: [crash(20, fault)] });
        return [...seen];
      }

      it('sees a new incarnation', () => expect(statesSeen(false)).toEqual(['up in 0', 'up in 1']));
      it('sees the node down with whileDown', () =>
        expect(statesSeen(true)).toEqual(['up in 0', 'down in 1', 'up in 1']));
    },
  );

  it('that only an upgraded version has is reported as not checked', () => {
    const versions = { next: probe({ invariants: [checking(() => 'wrong', { name: 'New' })] }) };
    const faults = [{ do: 'upgrade', target: 'n1', version: 'next', at: ms(20) }];
    expect(
      decide(
        checking(() => null),
        { versions, faults },
      ).reportedNotChecked,
    ).toMatchObject([{ check: 'New' }]);
  });
});

describe('the incremental check', () => {
  const DAMAGE = [
    { do: 'disk', how: 'corrupt' },
    { do: 'disk', how: 'unreadable' },
  ];
  const FAULTS = [
    { do: 'crash' },
    { do: 'crash', for: ms(6) },
    { do: 'crash', scope: 'process' },
    { do: 'crash', disk: 'wiped', for: ms(9) },
    { do: 'restart' },
    { do: 'stop' },
    { do: 'start' },
    { do: 'pause', for: ms(8) },
    { do: 'slow', processing: { constant: ms(4) } },
    { do: 'upgrade', options: { step: 2 } },
    { do: 'disk', how: 'full', for: ms(5) },
  ];
  const plans = (kinds: object[]) =>
    fc.array(
      fc
        .tuple(fc.constantFrom(...kinds), fc.constantFrom('n1', 'n2', 'n3'), fc.integer({ min: 1, max: 40 }))
        .map(([kind, target, at]) => ({ ...kind, target, at: ms(at) }) as Fault),
      { maxLength: 8 },
    );
  const writer = (drivesDisk: boolean, invariant) =>
    probe({
      options: { step: 1 },
      durable: () => ({ log: [] }),
      volatile: () => ({ ticks: 0 }),
      onStart: (node) => node.setTimer('tick', ms(2)),
      onTimer: {
        tick(node) {
          node.durable['log'].push((node.volatile['ticks'] += node.options['step']));
          if (drivesDisk) node.sync();
          if (node.random.chance('halt', 0.04)) node.halt('tired');
          node.setTimer('tick', ms(node.random.integer('wait', 1, 7)));
        },
      },
      ...(drivesDisk && { onDisk: { synced: () => undefined, failed: () => undefined } }),
      invariants: [invariant],
    });
  const stateOf = (node): string =>
    JSON.stringify([node.up, node.options, node.durable, node.synced, node.up && node.volatile]);

  it.each([
    ['by default', {}, FAULTS, 0],
    ['with whileDown and damaged disks', { whileDown: true }, [...FAULTS, ...DAMAGE], 0.5],
  ])('knows as much as a look at every node after every event, %s', async (_, declared, kinds, torn) => {
    const agrees = (faults: Fault[], drivesDisk: boolean, latencyMs: number, seed: number, standby: string[]): void => {
      let world!: World;
      const remember = (states, node, given): void => void ((world = given), states.set(node.id, stateOf(node)));
      const protocol = writer(drivesDisk, checking(remember, declared));
      const disk = { syncLatency: { constant: ms(latencyMs) }, lyingSync: 0.2, torn };
      const simulation = new Simulation(quiet({ protocol, faults, disk, standby, seed: `${seed}`, until: ms(50) }));
      while (simulation.step()) {
        const known = simulation.invariantMemories().get('Test') as Map<string, string>;
        // A standby node that is stopped has never had a state.
        for (const node of world.nodes) if (node.durable) expect(known.get(node.id)).toBe(stateOf(node));
      }
    };
    const property = fc.property(plans(kinds), fc.boolean(), fc.nat(5), fc.nat(), fc.subarray(['n3']), agrees);
    await fc.assert(property, { seed: 1, numRuns: 150 });
  });
});
