import { describe, expect, it } from 'vitest';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { pbft } from '../../../protocols/pbft/protocol.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { genericScenario } from '../../../scenarios/shared/generic-scenarios.js';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { buildModel } from '../../../analysis/search/explore/model/build-model.js';
import { makeRepro, writtenOut } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/index.js';
import { twins } from '../../../analysis/search/strategies/twins/twins.js';
import { SOAK } from '../../checkers/soak.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { genericWithSwarm } from './generic-with-swarm.js';

const named = (name: string): Scenario => scenarioNamed(name) as Scenario;

/** Seeds that are known to fail, which saves the search for one. */
const FAILING_SEEDS: Record<string, number> = { 'accepts-second-pre-prepare': 3 };

function firstFailure(scenario: Scenario, seeds: number, bug?: string, firstSeed = 1): SeedOutcome | undefined {
  for (let seed = firstSeed; seed <= seeds; seed++) {
    const outcome = fuzzSeed(scenario, `${seed}`, { settings: {}, ...(bug !== undefined && { bug }) });
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
}

describe('fuzzing with twins', () => {
  it('breaks PBFT with f + 1 Byzantine replicas, but not with f', NIGHTLY, () => {
    expect(firstFailure(genericScenario('pbft')!, 8 * SOAK)).toBeUndefined();
    expect(firstFailure(genericWithSwarm('pbft', { byzantine: 2 }), 30)?.strategy).toBe('twins');
  });

  it.each(sampled(Object.entries(pbft.bugs), { every: 3 }))("finds PBFT's %s by default", (bug, { property }) => {
    expect(firstFailure(genericScenario('pbft')!, 300, bug, FAILING_SEEDS[bug])?.property).toBe(property);
  });

  it("breaks Raft's linearizability with one", () => {
    const raft = genericWithSwarm('raft', { families: ['byzantine', 'partition'], strategies: 'twins' });
    const unguarded = { ...raft, protocol: { ...raft.protocol, invariants: [] } };
    expect(firstFailure(unguarded, 100)?.property).toBe('linearizable');
  });

  it('gives a twin another input with twinOptions', () => {
    const settings = {
      'options.m': '0',
      'options.order': 'attack',
      'swarm.byzantine': '1',
      'swarm.twinOptions.order': '["retreat"]',
    };
    const failure = firstFailure(withSettings(named('byzantine-generals/stormy'), settings), 60)!;
    expect(failure.repro!.faults).toContainEqual(expect.objectContaining({ options: { order: 'retreat' } }));
  });

  it.each([
    [{ families: ['crash'] }, true],
    [{ strategies: 'dense' }, true],
    [{ strategies: 'twins' }, false],
  ])('says whether the swarm %j leaves out Byzantine nodes', (swarm, isListed) => {
    const { checks } = fuzzSeed(genericWithSwarm('pbft', swarm), '1', { settings: {} });
    expect(checks!.some(({ check }) => check === 'Byzantine nodes')).toBe(isListed);
  });

  it.each([
    [{}, true],
    [{ 'swarm.twinOptions.order': '["retreat"]' }, false],
  ])('says whether twins have no inputs of their own with %j', (more, isListed) => {
    const settings = { 'swarm.strategies': 'twins', ...more };
    const { checks } = fuzzSeed(withSettings(named('byzantine-generals/stormy'), settings), '1', { settings });
    expect(checks!.some(({ check }) => check === 'twins with other inputs')).toBe(isListed);
  });

  it("counts the scenario's own twins towards the limit", () => {
    const scenario = { ...named('byzantine-generals/intro'), swarm: {} };
    const faults = ['1', '2', '3', '4'].flatMap((seed) => twins.plan(scenario, seed).added.faults!);
    expect(new Set(faults.map((fault) => 'target' in fault && fault.target))).toEqual(new Set(['n4']));
  });
});

it('explains a failure through the twin, and shrinks it without removing nodes', () => {
  const scenario = named('pbft/two-traitors');
  const repro = makeRepro(runScenario(scenario, { seed: '1' }), {});
  expect(
    keyFindingsOf(scenario, repro, {})
      .keySteps.map(({ says }) => says)
      .join('\n'),
  ).toContain("n1' → n4  PrePrepare");
  expect(writtenOut(scenario, repro).special).toEqual(['n1', 'n2', 'n3', 'n4']);
});

it.each(['pbft/intro', 'byzantine-generals/intro', 'byzantine-generals/stormy'])('refuses to explore %s', (name) => {
  expect(() => buildModel(named(name))).toThrow('not modelled');
});

it('refuses twins of nodes whose state cannot be copied', () => {
  const intro = named('byzantine-generals/intro');
  const nodeKind = { ...nodeKindOf(intro.protocol), name: 'programs', canCopyState: false };
  const programs = { ...intro, protocol: { ...intro.protocol, nodeKind } };
  expect(() => runScenario(programs, { seed: '1' })).toThrow('this scenario runs programs');
  expect(() => withSettings(programs, { 'swarm.byzantine': '1' })).toThrow('twins need a protocol of handlers');
});
