import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type SimulationConfig } from '../../../engine/index.js';
import { marks, probe } from '../probe.js';

const ticking = probe({
  onStart: (node) => node.setTimer('look', ms(10)),
  onTimer: {
    look(node) {
      node.mark('clock', { wall: node.wall(), monotonic: node.monotonic() });
      node.setTimer('look', ms(10));
    },
  },
});

const config: SimulationConfig = {
  protocol: ticking,
  nodes: 2,
  seed: '1',
  until: seconds(1),
  clocks: { byHand: true },
  trace: 'events',
};

function withManualClocks(more: Partial<SimulationConfig> = {}): Simulation {
  const simulation = new Simulation({ ...config, live: true, ...more });
  simulation.goTo({ time: ms(500) });
  return simulation;
}

const fired = (simulation: Simulation): unknown[] =>
  marks(simulation, 'clock').map(({ node, detail }) => [node, detail.monotonic, detail.wall]);

describe('manual clocks', () => {
  it('do not advance or fire timers on their own', () => {
    expect(fired(withManualClocks())).toEqual([]);
    expect(withManualClocks().run().ending).toBe('finished');
  });

  it('advance one node at a time and fire the timers that become due', () => {
    const simulation = withManualClocks();
    simulation.intervene({ do: 'tick', node: 'n1', by: ms(25) });
    expect(fired(simulation)).toEqual([
      ['n1', ms(10), ms(10)],
      ['n1', ms(20), ms(20)],
    ]);
    expect(simulation.clock('n1')).toMatchObject({ wall: ms(25), monotonic: ms(25) });
    const timers = simulation.pendingEvents().filter(({ kind }) => kind === 'timer');
    expect(timers.map(({ at, time, onClock }) => [at, time, onClock])).toEqual([
      ['n2', null, ms(10)],
      ['n1', null, ms(30)],
    ]);
    simulation.intervene({ do: 'tick', node: 'n1', by: ms(5) });
    expect(fired(simulation)).toHaveLength(3);
  });

  it('reproduce the run from the same interventions', () => {
    const simulation = withManualClocks();
    simulation.intervene({ do: 'tick', node: 'n2', by: ms(25) });
    const { interventions } = simulation;
    const { digest } = simulation.run();
    expect(new Simulation({ ...config, interventions }).run().digest).toBe(digest);
    expect(new Simulation(config).run().digest).not.toBe(digest);
  });

  it('defer the timers of a paused node', () => {
    const simulation = withManualClocks();
    simulation.intervene({ do: 'pause', target: 'n1' });
    simulation.intervene({ do: 'tick', node: 'n1', by: ms(25) });
    simulation.intervene({ do: 'tick', node: 'n1', by: ms(25) });
    expect(fired(simulation)).toEqual([]);
    simulation.intervene({ do: 'resume', target: 'n1' });
    expect(fired(simulation)).toEqual([['n1', ms(50), ms(50)]]);
  });

  it('reject invalid ticks and drift faults', () => {
    const restless = probe({
      onStart: (node) => node.setTimer('look', 1),
      onTimer: { look: (node) => node.setTimer('look', 0) },
    });
    const tick = { do: 'tick', node: 'n1', by: ms(1) } as const;
    expect(() => withManualClocks({ protocol: restless }).intervene(tick)).toThrow(
      'the timers of n1 keep firing without end',
    );
    expect(() => withManualClocks({ clocks: {} }).intervene(tick)).toThrow(
      'the clocks of this run advance automatically',
    );
    expect(() => withManualClocks().intervene({ ...tick, by: -1 })).toThrow(
      'expected a whole number of microseconds ≥ 0, got -1',
    );
    expect(() => withManualClocks().intervene({ do: 'clock', target: 'n1', driftPpm: 10 })).toThrow(
      'cannot set a clock drift',
    );
  });
});
