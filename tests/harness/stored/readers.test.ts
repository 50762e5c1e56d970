import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRepro } from '../../../analysis/diagnosis/index.js';
import { readYamlScenario } from '../../../harness/index.js';
import { upgradedCampaign, upgradedRepro, upgradedScenario, upgradedStep } from '../../../harness/stored/readers.js';
import { isEarlier, RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { readAddress } from '../../../visualizer/source/address.js';

const ROLES = { leader: 'n1', hub: 'n2' };
const CONSTRAINED = { do: 'partition', shape: { constrained: ROLES }, at: 0 };

function repro(fields) {
  return readRepro(
    JSON.stringify({ format: 'splitbrain-repro', version: 1, scenario: 'a', seed: '1', ...fields }),
    'a',
  );
}

it.each([
  [{ runtimeVersion: RUNTIME_VERSION, property: 'P' }, false],
  [{ runtimeVersion: RUNTIME_VERSION - 1 }, true],
  [{ property: 'P' }, true],
  [{ digest: '00' }, true],
  [{}, false],
  [{ runtimeVersion: RUNTIME_VERSION, settings: { 'swarm.planner': '7' } }, true],
])('a repro with %j is earlier: %s', (fields, expected) => {
  expect(isEarlier(repro(fields))).toBe(expected);
});

it('a repro of a later release is refused', () => {
  expect(() => repro({ runtimeVersion: RUNTIME_VERSION + 1 })).toThrow('runtimeVersion');
});

describe('the meanings of constrained and failover', () => {
  const fields = { faults: [CONSTRAINED], clients: { target: 'failover' }, settings: { 'clients.target': 'failover' } };

  it.each([{ runtimeVersion: 6 }, { property: 'P' }])('are converted in a repro with %j', (label) => {
    expect(repro({ ...fields, ...label })).toMatchObject({
      faults: [{ shape: { pendant: ROLES } }],
      clients: { target: 'pinned' },
      settings: { 'clients.target': 'pinned' },
    });
  });

  it.each([{ runtimeVersion: 7 }, {}])('stay in a repro with %j', (label) => {
    expect(repro({ ...fields, ...label })).toMatchObject(fields);
  });

  it("stay in the user's own data", () => {
    const script = [{ at: 0, client: 'c1', request: 'move', args: { target: 'failover' } }];
    expect(repro({ runtimeVersion: 6, script }).script).toEqual(script);
  });

  it('are converted in a link without a label', () => {
    const link = readAddress(`#scenario=a&faults=${JSON.stringify([CONSTRAINED])}&show=cones,theatre`);
    expect(readRepro(link.repro, 'a').faults).toMatchObject([{ shape: { pendant: ROLES } }]);
    expect(link.view.show).toBe('cones,presentation');
  });
});

it('a repro loses the settings that selected a version, and its default choices are read', () => {
  const settings = { 'swarm.planner': '5', runtimeVersion: '5', swarm: '{"planner":5,"late":true}', nodes: '3' };
  const old = repro({ settings, others: 'dull', overrides: { a: 'dull' } });
  expect(old.settings).toEqual({ swarm: '{"late":true}', nodes: '3' });
  expect(old).toMatchObject(repro({ others: 'default', overrides: { a: 'default' } }));
});

it("a repro's faults and choices get today's names, also in a campaign", () => {
  const crash = (key) => ({ do: 'crash', [key]: { random: 1 }, at: 0 });
  const fields = (key, seed) => ({
    faults: [crash(key)],
    plan: { nodes: 3, until: 5, faults: [crash(key)] },
    interventions: [{ do: 'reseed', seed, afterEvent: 1 }],
    overrides: { [`fault.${key} 1#1`]: 0.5 },
  });
  expect(repro(fields('whom', 'peace'))).toMatchObject(fields('target', 'recovery'));
  const campaign = (key, seed) => ({
    tally: { failures: [{ repro: { format: 'splitbrain-repro', ...fields(key, seed) } }] },
  });
  expect(upgradedCampaign(campaign('whom', 'peace'))).toEqual(campaign('target', 'recovery'));
});

it('a scenario file may name the level causal-memory', () => {
  const text = `name: a\nsummary: A.\nprotocol: abd\nnodes: 3\nuntil: 1s\nclients: { count: 1, operations: [{ request: read }] }
check: { model: kv, consistency: causal-memory }`;
  expect(readYamlScenario(text, 'a.yaml').check).toMatchObject({ consistency: 'causal' });
});

it("a lesson's check may say hand", () => {
  expect(upgradedStep({ check: { hand: 'crash', then: 'a' } })).toEqual({ check: { action: 'crash', then: 'a' } });
});

it('the readers accept any content, and a second conversion changes nothing', async () => {
  const key = fc.constantFrom(
    'settings',
    'swarm',
    'planner',
    'key',
    'version',
    'shape',
    'constrained',
    'target',
    'check',
  );
  const value = fc.anything({ key, values: [fc.constantFrom('failover', '{', '1.2.0', 'dull', 5, null)] });
  const law = (content) => {
    for (const upgraded of [upgradedRepro, upgradedScenario, upgradedStep])
      expect(upgraded(upgraded(content))).toEqual(upgraded(content));
    expect(() => upgradedCampaign(content)).not.toThrow();
  };
  await fc.assert(fc.property(fc.dictionary(key, value), law), { seed: 1, numRuns: 300 });
});
