import { describe, expect, it } from 'vitest';
import { runSwarm } from '../../analysis/search/run-swarm.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import {
  defineScenario,
  protocolNamed,
  runScenario,
  type Scenario,
  type ScenarioInput,
} from '../../../harness/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { fuzzKeptSeed } from '../../analysis/search/kept-seed.js';
import { NIGHTLY } from '../../optional.js';

/** Returns a scenario with a `progress` check, whose time limit starts with the recovery period. */

const deaf: ScenarioInput['network'] = { loss: 0.99 };

function store(network: ScenarioInput['network'] = {}): Scenario {
  return defineScenario({
    protocol: protocolNamed('raft')!,
    name: 'my/peace',
    summary: 'Clients read and write.',
    nodes: 3,
    until: '4s',
    network,
    clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }] },
    progress: '1s',
    properties: [{ property: 'eventually', holds: { mark: 'became-leader' }, within: '3s' }],
  });
}

describe('the recovery period', () => {
  it('starts at time 0 if nothing is added, even if the scenario has its own message loss', () => {
    const { violations } = runScenario(store(deaf), { seed: '1' });
    expect(violations.map(({ property }) => property)).toEqual(['eventually']);
    const { properties: _, ...silent } = store(deaf).input;
    const run = runScenario(defineScenario({ ...silent, protocol: protocolNamed('raft')! }), { seed: '1' });
    expect(run.violations.map(({ property }) => property)).toEqual(['progress']);
  });

  it('never starts if added message loss lasts until the end', () => {
    expect(runScenario(store(), { seed: '1', network: { loss: 0.99 } }).verdict).toBe('ok');
    expect(runScenario(store(deaf), { seed: '1', network: { loss: 0.99 } }).verdict).toBe('violation');
  });

  it('starts at the last administrative request', () => {
    const cut = { do: 'partition', shape: { chain: true }, at: 0 } as const;
    const last = { at: 3_500_000, client: 'c3', request: 'read', args: { key: 'x' } };
    const lost = { do: 'link', rule: { loss: 0.99 }, at: 0 } as const;
    const properties = (script: (typeof last)[]): string[] =>
      runScenario(store(), { seed: '1', faults: [cut, lost], script }).violations.map(({ property }) => property);
    expect(properties([])).toEqual(['eventually']);
    // No deadline has passed, but neither request is ever served.
    expect(properties([last])).toEqual(['progress/stuck', 'progress/stuck']);
  });

  it('prevents a false alarm in zab/late-followers, where a swarm loses 17% of messages', () => {
    expect(fuzzKeptSeed(named('zab/late-followers'), '500012')).toMatchObject({ verdict: 'ok' });
  });

  it('does not stop swarms from finding a system that stalls forever', NIGHTLY, () => {
    const storm = named('raft/stormy');
    const options = { bug: 'keeps-old-vote', warnings: false };
    const found = ['1', '2', '3', '4', '5', '6'].map(
      (seed) => runSwarm(storm, seed, drawSwarm(storm, seed), options, 'direct').violations[0]?.property,
    );
    expect(
      found.filter((property) => property === 'progress' || property === 'short elections').length,
    ).toBeGreaterThan(2);
  });
});
