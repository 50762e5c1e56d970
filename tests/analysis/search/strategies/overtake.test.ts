import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms } from '../../../../engine/index.js';
import { defineScenario, withSettings, type Scenario } from '../../../../harness/index.js';
import { scenarioNamed } from '../../../../scenarios/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { strategyOf } from '../../../../analysis/search/strategies/portfolio.js';

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);
const failures = (scenario: Scenario, count: number, bug?: string) =>
  seeds(count)
    .map((seed) => fuzzSeed(scenario, seed, { settings: {}, ...(bug && { bug }) }))
    .filter(({ verdict }) => verdict !== 'ok');

interface Rounds {
  volatile: { round: number; applied: number; wentBack: boolean };
  messages: { Ask: { round: number }; Answer: { round: number }; Apply: { round: number } };
  timers: { burst: void };
  bugs: 'short-memory';
}

/** n1 makes bursts of rounds. With the bug, n2 recognizes an old `Apply` only if it is at most 20 rounds old. */
const rounds = defineProtocol<Rounds>({
  name: 'rounds',
  volatile: () => ({ round: 0, applied: 0, wentBack: false }),
  onStart: (node) => void (node.id === 'n1' && node.setTimer('burst', ms(1))),
  onTimer: {
    burst(node) {
      node.send('n2', { type: 'Ask', round: ++node.volatile.round });
      node.setTimer('burst', ms(500));
    },
  },
  onMessage: {
    Ask: (node, { round }, from) => node.send(from, { type: 'Answer', round }),
    Answer(node, { round }, from) {
      if (round !== node.volatile.round) return;
      node.send(from, { type: 'Apply', round });
      if (round % 30 !== 0) node.send(from, { type: 'Ask', round: ++node.volatile.round });
    },
    Apply(node, { round }) {
      const { volatile } = node;
      volatile.wentBack ||= volatile.applied - round > 20 && node.bug('short-memory');
      volatile.applied = Math.max(volatile.applied, round);
    },
  },
  invariants: [
    invariant({
      name: 'Monotonic',
      says: 'No old round is applied again.',
      memory: () => null,
      afterStep: (_, { volatile }) => (volatile.wentBack ? 'an old round was applied' : null),
    }),
  ],
  bugs: { 'short-memory': { summary: 'Only the latest rounds are remembered.', property: 'Monotonic' } },
});

describe('the strategy overtake', () => {
  it('lets many rounds overtake one message', () => {
    const swarm = { strategies: 'overtake' };
    const scenario = defineScenario({ name: 'a', summary: 'A.', protocol: rounds, nodes: 2, until: '3s', swarm });
    // A restart of n1 in a profiling run also sends old rounds.
    const own = failures(scenario, 4, 'short-memory').filter(({ strategy }) => strategy === 'overtake');
    expect(own).toMatchObject([{ property: 'Monotonic' }]);
    expect(failures(scenario, 4)).toEqual([]);
  });

  it('lets clients reach a leader that has not heard of its successor', () => {
    const settings = { nodes: '3', swarm: JSON.stringify({ strategies: 'overtake' }) };
    const scenario = withSettings(scenarioNamed('raft/generic') as Scenario, settings);
    const fails = (seed: string): boolean =>
      fuzzSeed(scenario, seed, { settings: {}, bug: 'reads-local', warnings: false }).verdict !== 'ok';
    expect(seeds(6).some(fails)).toBe(true);
    expect(failures(scenario, 3)).toEqual([]);
  });

  it('has no seeds if messages may not be late', () => {
    const hasSeeds = (settings: Record<string, string>): boolean => {
      const scenario = withSettings(scenarioNamed('raft/generic') as Scenario, settings);
      return seeds(60).some((seed) => strategyOf(scenario, seed).strategy.name === 'overtake');
    };
    expect(hasSeeds({})).toBe(true);
    expect(hasSeeds({ 'swarm.late': 'false' })).toBe(false);
  });
});
