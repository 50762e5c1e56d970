import { describe, expect, it } from 'vitest';
import { raft } from '../../../protocols/raft/protocol.js';
import {
  defineScenario,
  readYamlScenario,
  runScenario,
  withSettings,
  type Scenario,
  type ScenarioInput,
} from '../../../harness/index.js';
import { withPlan } from '../../../harness/run/plan.js';
import { readRepro } from '../../../analysis/diagnosis/repro/repro.js';

const base = { name: 'mine', summary: 'One crash.', nodes: 3, until: '500ms' };
const define = (faults: ScenarioInput['faults']): Scenario => defineScenario({ ...base, protocol: raft, faults });
const yaml = (fault: string): Scenario =>
  readYamlScenario(`name: mine\nsummary: s\nprotocol: raft\nnodes: 3\nuntil: 1s\nfaults:\n  - ${fault}\n`, 'a.yaml');

describe("a fault's target", () => {
  const withTarget = define([{ do: 'crash', target: 'n1', at: '100ms' }]);
  const withWhom = define([{ do: 'crash', whom: 'n1', at: '100ms' }]);

  it('gives the same scenario and digest as whom', () => {
    expect(JSON.stringify(withTarget)).toBe(JSON.stringify(withWhom));
    expect(withTarget.faults).toStrictEqual([{ do: 'crash', target: 'n1', at: 100_000 }]);
    expect(runScenario(withTarget, { seed: '1' }).result.digest).toBe(
      runScenario(withWhom, { seed: '1' }).result.digest,
    );
  });

  it('is accepted in YAML', () => {
    expect(yaml('{ do: crash, target: n1, at: 100ms }').faults).toEqual(withWhom.faults);
  });

  it.each(['target', 'whom'])('can be changed with --set faults.0.%s', (key) => {
    for (const scenario of [withTarget, withWhom]) {
      expect(withSettings(scenario, { [`faults.0.${key}`]: 'n2' }).faults).toMatchObject([{ target: 'n2' }]);
    }
    const random = define([{ do: 'crash', target: { random: 1 }, at: 0 }]);
    expect(withSettings(random, { [`faults.0.${key}.random`]: '2' }).faults).toMatchObject([{ target: { random: 2 } }]);
  });

  it('is required, and cannot be combined with whom', () => {
    expect(() => yaml('{ do: crash, at: 1s }')).toThrow(
      /^a\.yaml:7:.*target: required field is missing \(expected a node name/,
    );
    expect(() => yaml('{ do: crash, target: n1, whom: n1, at: 1s }')).toThrow('unknown key "whom"');
    expect(() => yaml('{ do: heal, target: n1, at: 1s }')).toThrow('unknown key "target"');
  });

  it.each(['target', 'whom'])('is called target in errors if it was written as %s', (key) => {
    expect(() => define([{ do: 'crash', [key]: 'leeder', at: 0 } as never])).toThrow('faults.0.target: unknown role');
  });

  it("is accepted in a repro's interventions, where a request keeps its own target", () => {
    const interventions = [
      { do: 'crash', whom: 'n1', afterEvent: 1 },
      { do: 'request', client: 'c1', request: 'get', target: 'n2', afterEvent: 2 },
    ];
    const repro = { format: 'splitbrain-repro', version: 1, scenario: 'mine', seed: '1' };
    const read = readRepro(JSON.stringify({ ...repro, interventions }), 'old.json');
    expect(read.interventions).toEqual([{ do: 'crash', target: 'n1', afterEvent: 1 }, interventions[1]]);
  });
});

describe('withSettings and withPlan', () => {
  it("neither change nor freeze the caller's objects", () => {
    const network = { loss: 0.1 };
    const swarm = { faultsMax: 2 };
    const options = { preVote: true };
    const scenario = defineScenario({ ...base, protocol: raft, network, swarm, options });
    expect(withSettings(scenario, { 'network.loss': '0.2' }).network).toEqual({ loss: 0.2 });
    const plan = { nodes: 5, until: 1_000 };
    expect(withPlan(scenario, plan).input).toEqual({ ...base, ...plan });
    expect(scenario.input).toEqual({ ...base, network: { loss: 0.1 }, swarm, options });
    expect([network, swarm, options, plan, scenario.input].filter(Object.isFrozen)).toEqual([]);
  });

  it('changes only the value at the given path, even if the same object is used twice', () => {
    const crash = { do: 'crash', target: 'n1', at: 0 } as const;
    expect(withSettings(define([crash, crash]), { 'faults.1.at': '5' }).faults).toMatchObject([{ at: 0 }, { at: 5 }]);
  });
});
