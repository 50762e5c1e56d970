import { describe, expect, it } from 'vitest';
import {
  runScenario,
  simulationConfig,
  withSettings,
  type Scenario,
  type ScenarioRun,
} from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { assertReplaysIdentically, assertRunsPoisoned, assertSameAtBothSpeeds } from '../../laws/index.js';

const scenarios = catalogue.filter(
  (entry): entry is Scenario =>
    entry.kind === 'scenario' && /^(bully|chang-roberts|lcr|flood-max)$/.test(entry.protocol.name),
);

function named(name: string): Scenario {
  return scenarios.find((scenario) => scenario.name === name)!;
}

function run(name: string, settings: Record<string, string> = {}, seed = '1'): ScenarioRun {
  return runScenario(withSettings(named(name), settings), { seed });
}

function said(name: string, settings: Record<string, string> = {}): string[] {
  return run(name, settings).violations.map(({ message }) => message);
}

/** Returns the number of messages sent between nodes. */
function messages(name: string, settings: Record<string, string> = {}): number {
  return run(name, settings).result.statistics.sent;
}

describe.each([
  'bully/stormy',
  'bully/split-brain-quorum',
  'bully/textbook-cascade',
  'chang-roberts/stormy',
  'lcr/stormy',
  'flood-max/stormy',
])('determinism: %s', (name) => {
  it('both execution modes produce the same run', () => {
    assertSameAtBothSpeeds({ ...simulationConfig(named(name), { seed: '1' }), trace: 'events' }, ['1', '2', '3']);
  });

  it('replays from its recorded choices', () => {
    assertReplaysIdentically(simulationConfig(named(name), { seed: '4' }));
  });

  it('does not use the host’s clock or randomness', () => {
    assertRunsPoisoned(simulationConfig(named(name), { seed: '5' }));
  });
});

describe('the scenarios match their descriptions', () => {
  it('split brain: the two sides follow different coordinators', () => {
    expect(said('bully/split-brain')).toEqual([
      expect.stringMatching(/^n[123] \((Reorganization|Normal)\) follows n3, while n[45] \(Normal\) follows n5$/),
    ]);
  });

  it('the textbook variant is safe until the highest node recovers', () => {
    for (let seed = 1; seed <= 40; seed++) {
      const { violations } = run('bully/textbook-returning-coordinator', {}, String(seed));
      expect(violations[0], `seed ${seed}`).toMatchObject({ property: 'one coordinator', time: 2_500_000 });
    }
  });

  it('with a quorum, the minority’s coordinator steps down before the new one starts, and the highest node returns', () => {
    const { result } = runScenario(named('bully/split-brain-quorum'), { seed: '1', trace: 'events' });
    const marks = [...result.trace!.events()].filter(({ kind }) => kind === 'mark');
    const at = (name: string, node: string): number[] =>
      marks.filter((mark) => mark.name === name && mark.node === node).map(({ time }) => time);
    const [steppedDown] = at('stepped-down', 'n5');
    const [began] = at('became-coordinator', 'n3');
    expect(steppedDown).toBeGreaterThan(1_000_000);
    expect(began).toBeGreaterThan(steppedDown!);
    expect(at('became-coordinator', 'n5').at(-1)).toBeGreaterThan(3_000_000);
  });

  it('a slow network is harmless if the failure detector waits long enough', () => {
    expect(said('bully/slow-network')[0]).toMatch(/follows/);
    expect(said('bully/slow-network', { 'options.callMs': '250' })).toEqual([]);
  });

  it('the cascade takes (n − 1)² + (n − 2) messages, plus the reply to the client', () => {
    const { result } = runScenario(named('bully/textbook-cascade'), { seed: '1', trace: 'events' });
    const types = [...result.trace!.events()].filter(({ kind }) => kind === 'send').map(({ name }) => name!);
    const election = types.filter((type) => ['Election', 'Answer', 'Coordinator'].includes(type));
    expect(election).toHaveLength(25 + 4);
  });

  it('a ring takes n(n + 1)/2 or 2n − 1 messages, plus n for the announcement', () => {
    expect(messages('chang-roberts/worst-placement')).toBe(36 + 8);
    expect(messages('chang-roberts/worst-placement', { 'options.placement': 'ascending' })).toBe(15 + 8);
    expect(messages('lcr/worst-placement')).toBe(36 + 8);
  });

  it('longer rounds compensate for a slow link', () => {
    expect(said('lcr/slow-link', { 'options.roundMs': '100' })).toEqual([]);
    expect(said('flood-max/slow-network', { 'options.roundMs': '70' })).toEqual([]);
  });

  it('the drifting clock causes the failure', () => {
    expect(said('lcr/drifting-clock', { 'clocks.perNode.n4.driftPpm': '-50' })).toEqual([]);
  });

  it('an upper bound on the diameter is enough', () => {
    expect(said('flood-max/underestimated-diameter', { 'options.diameter': '5' })).toEqual([]);
    expect(said('flood-max/underestimated-diameter', { 'options.diameter': '4' })).not.toEqual([]);
  });

  it('the optimised variant takes fewer messages', () => {
    expect(messages('flood-max/far-ends')).toBe(5 * 10);
    expect(messages('flood-max/optimised')).toBeLessThan(30);
  });

  it('the grid takes six rounds of 48 messages', () => {
    expect(messages('flood-max/grid')).toBe(6 * 48);
  });
});
