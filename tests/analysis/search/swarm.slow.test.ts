import { describe, expect, it } from 'vitest';
import type { FaultFamily } from '../../../engine/index.js';
import { familyOf } from '../../../engine/faults/fault.js';
import { makeRepro, readRepro, runRepro } from '../../../analysis/diagnosis/index.js';
import {
  defineScenario,
  protocolNamed,
  runScenario,
  type Scenario,
  type ScenarioInput,
} from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { addedBy } from '../../../harness/check/added.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import type { SwarmPlan } from '../../../harness/swarm/swarm-plan.js';
import { uniform } from '../../../analysis/search/strategies/strategies.js';

const base: ScenarioInput = {
  name: 'my/swarm',
  summary: 'Servers join and leave.',
  nodes: 5,
  options: { voters: ['n1', 'n2', 'n3'] },
  until: '6s',
  clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }], think: '20ms' },
  check: { consistency: 'linearizable', model: 'kv', leaveOut: ['addServer', 'transferLeadership'] },
};
const everything = {
  late: true,
  requests: [
    { request: 'addServer', args: { server: '$node' } },
    { request: 'transferLeadership', args: { to: '$node' } },
  ],
  powerCutsAfter: ['appended-configuration'],
} satisfies ScenarioInput['swarm'];

function storm(swarm: ScenarioInput['swarm'], more: Partial<ScenarioInput> = {}): Scenario {
  return defineScenario({
    ...base,
    ...more,
    swarm: { strategies: 'uniform', ...swarm },
    protocol: protocolNamed('raft')!,
  });
}

const SEEDS = Array.from({ length: 60 }, (_, i) => `${i + 1}`);
const drawnBy = (scenario: Scenario): SwarmPlan[] => SEEDS.map((seed) => uniform.plan(scenario, seed));

describe('the strategy uniform', () => {
  it('generates the same faults for a seed when more features are enabled', () => {
    const old = drawnBy(storm({}));
    const more = drawnBy(storm(everything));
    old.forEach(({ added, drawn }, i) => {
      expect(more[i]!.added.faults?.slice(0, drawn.length) ?? []).toEqual(added.faults ?? []);
      expect(more[i]!.added.network).toEqual(added.network);
      expect(added.script).toBeUndefined();
    });
  });

  it("delays a few messages heavily during a recurring fault, regardless of a link's normal latency", () => {
    const far = { from: 'n1', latency: '40ms' };
    const added = drawnBy(storm({ late: true, families: ['link', 'crash'] }, { network: { links: [far] } }))
      .map(({ added: { faults = [] } }) => faults)
      .filter((faults) => JSON.stringify(faults).includes('mixture'));
    expect(added.length).toBeGreaterThan(SEEDS.length / 4);
    for (const faults of added) {
      const tails = faults.flatMap((fault) =>
        fault.do === 'link' && 'mixture' in (fault.rule.latency ?? {}) ? [fault] : [],
      );
      expect(tails.map(({ from }) => from)).toEqual([undefined, 'n1']);
      expect(JSON.stringify(tails[1]!.rule)).toContain('{"constant":40000}');
      expect(
        faults.some((fault) => fault.do === 'crash' && fault.times !== undefined && fault.at === tails[0]!.at),
      ).toBe(true);
    }
  });

  it('sends administrative requests from separate clients, before the recovery period', () => {
    const scenario = storm({ requests: everything.requests });
    const asked = drawnBy(scenario).flatMap(({ added: { script = [] } }) => script);
    expect(new Set(asked.map(({ request }) => request))).toEqual(new Set(['addServer', 'transferLeadership']));
    expect(new Set(asked.map(({ client }) => client))).toEqual(new Set(['c3', 'c4']));
    expect(Math.max(...asked.map(({ at }) => at))).toBeLessThanOrEqual(0.6 * scenario.until);
  });

  it('injects a power failure after a mark, and adds disks with torn writes', () => {
    const cut = drawnBy(storm({ powerCutsAfter: ['appended-configuration'], families: ['crash'] })).filter(
      ({ added: { faults = [] } }) => faults.some(({ when }) => when?.mark === 'appended-configuration'),
    );
    expect(cut.length).toBeGreaterThan(SEEDS.length / 4);
    for (const { added } of cut) expect(added.disk?.torn).toBeGreaterThan(0);
  });

  it("does not change a scenario's own disk settings", () => {
    const scenario = storm({ powerCutsAfter: ['appended-configuration'] }, { disk: { syncLatency: '1ms' } });
    for (const { added } of drawnBy(scenario)) expect(added.disk).toBeUndefined();
  });

  it('generates faults only from the enabled families', () => {
    const scenario = storm({ ...everything, families: ['link', 'crash'] });
    for (const { added, drawn } of drawnBy(scenario)) {
      expect((added.faults ?? []).map(familyOf)).toEqual(drawn);
      for (const family of drawn) expect(['link', 'crash']).toContain(family);
    }
  });

  describe('per-seed cluster sizes and options', () => {
    const free = { options: {} };

    it('varies the node count and options without changing any other random choice', () => {
      const usual = drawnBy(storm({}, free));
      const own = drawnBy(storm({ nodesMin: 3, options: true }, free));
      expect(own.map(({ added: { nodes: _, options: __, ...rest } }) => rest)).toEqual(usual.map(({ added }) => added));
      expect(usual.every(({ added }) => added.nodes === undefined && added.options === undefined)).toBe(true);
      // The scenario has five nodes.
      expect(new Set(own.map(({ added }) => added.nodes))).toEqual(new Set([3, 4, undefined]));
      expect(new Set(own.map(({ added }) => added.options?.['snapshotAfter']))).toEqual(new Set([1, 2, 5, undefined]));
    });

    it('keeps the options that the scenario sets, and any options that depend on them', () => {
      const options = { heartbeatMs: 20, snapshotAfter: 10 };
      const drawn = drawnBy(storm({ options: true }, { options })).flatMap(({ added }) =>
        Object.keys(added.options ?? {}),
      );
      expect(drawn).toContain('pipelineMax');
      for (const kept of ['heartbeatMs', 'electionTimeoutMsMin', 'snapshotAfter']) expect(drawn).not.toContain(kept);
    });

    it('picks options from the values that the scenario lists', () => {
      const drawn = drawnBy(storm({ options: { snapshotAfter: [3, 4] } }, { options: { snapshotAfter: 10 } }));
      const values = drawn.map(({ added }) => added.options);
      expect(values).toContainEqual({ snapshotAfter: 3 });
      expect(values).toContainEqual({ snapshotAfter: 4 });
      expect(new Set(values.map((options) => JSON.stringify(options))).size).toBe(2);
    });

    it('records the chosen node count and options in the repro, and applies them to the run', () => {
      const scenario = storm({ nodesMin: 3, options: true }, free);
      const seed = SEEDS.find((one) => {
        const { nodes, options } = drawSwarm(scenario, one).added;
        return nodes === 3 && options?.['snapshotAfter'] === 1;
      })!;
      const run = runScenario(scenario, { seed, ...drawSwarm(scenario, seed).added, trace: 'events' });
      expect(run.result.marks.get('compacted-log')).toBeGreaterThan(20);
      expect(new Set([...run.result.trace!.events(['start'])].map(({ node }) => node))).toEqual(
        new Set(['n1', 'n2', 'n3']),
      );
      const repro = readRepro(JSON.stringify(makeRepro(run, {})), 'r.json');
      expect(repro).toMatchObject({ nodes: 3, options: { snapshotAfter: 1 } });
      expect(runRepro(scenario, repro).result.digest).toBe(run.result.digest);
      const typo = { ...repro, options: { snapshotAftr: 1 } };
      expect(() => runRepro(scenario, typo)).toThrow('did you mean snapshotAfter?');
    });

    it.each<[Partial<ScenarioInput>, string]>([
      [
        { faults: [{ do: 'crash', target: ['n1', 'n5'], at: '1s' }] },
        'faults.0.target.1: n5 does not exist in every seed',
      ],
      [{ nodeOptions: { n4: { preVote: true } } }, 'nodeOptions.n4: n4 does not exist in every seed'],
      [{ options: { voters: ['n1', 'n4'] } }, 'options.voters.1: n4 does not exist in every seed'],
      [{ nodes: 2 }, 'swarm.nodesMin: expected at most 2'],
      [{ nodes: ['a', 'b', 'c'] }, 'swarm.nodesMin: this setting requires "nodes" to be a number'],
    ])('rejects a nodesMin that could remove a node that the scenario names: %j', (more, message) => {
      expect(() => storm({ nodesMin: 3 }, { options: {}, ...more })).toThrow(message);
    });
  });

  it.each([
    [{ options: { snapshotAftr: [1] } }, 'swarm.options.snapshotAftr: unknown option'],
    [
      { options: { snapshotAfter: [1, 'two'] } },
      'swarm.options.snapshotAfter: expected an integer of at least 1, got "two"',
    ],
    [{ late: true, families: ['crash'] }, 'swarm.late: this setting requires link in swarm.families'],
    [
      { powerCutsAfter: ['x'], families: ['link'] },
      'swarm.powerCutsAfter: this setting requires crash in swarm.families',
    ],
    [{ powerCutsAfter: ['x'], disk: false }, 'swarm.powerCutsAfter: power cuts require disks with delayed syncs'],
    [{ requests: [{ request: 'addSever' }] }, 'did you mean addServer?'],
  ] satisfies [ScenarioInput['swarm'], string][])('rejects %j', (swarm, message) => {
    expect(() => storm(swarm)).toThrow(message);
  });

  it("is recorded in the seed's repro, which replays it", () => {
    const scenario = storm(everything);
    const seed = SEEDS.find((one) => {
      const { faults = [], script = [] } = drawSwarm(scenario, one).added;
      return script.length > 1 && JSON.stringify(faults).includes('mixture') && faults.some(({ when }) => when);
    })!;
    const run = runScenario(scenario, { seed, ...drawSwarm(scenario, seed).added });
    expect(run.result.history.some(({ f }) => f === 'addServer' || f === 'transferLeadership')).toBe(true);
    const repro = readRepro(JSON.stringify(makeRepro(run, {})), 'r.json');
    expect(runScenario(scenario, { seed: repro.seed, ...addedBy(repro) }).result.digest).toBe(run.result.digest);
  });
});

const fuzzed = catalogue.filter((entry): entry is Scenario => entry.kind === 'scenario' && entry.swarm !== undefined);

describe('a swarm adds only what the scenario allows', () => {
  it.each(fuzzed.map((scenario) => [scenario.name, scenario] as const))('%s', (_, scenario) => {
    const { families, disk, duplicates, requests, powerCutsAfter } = scenario.swarm!;
    const allows = (family: FaultFamily): boolean =>
      families === undefined ? family !== 'disk' && family !== 'membership' : families.includes(family);
    for (const { added, drawn } of drawnBy(scenario)) {
      expect(drawn.find((family) => !allows(family))).toBeUndefined();
      // Restarts are generated as part of the membership fault family.
      expect(added.faults?.find((fault) => !allows(familyOf(fault)) && fault.do !== 'restart')).toBeUndefined();
      if (added.network !== undefined) expect(allows('link')).toBe(true);
      if (duplicates === false) expect(added.network?.duplicate).toBeUndefined();
      if (added.disk !== undefined) {
        expect(scenario.disk).toBeUndefined();
        expect(disk ?? (families === undefined || powerCutsAfter !== undefined)).toBe(true);
      }
      expect(added.script?.find(({ request }) => !requests?.some((one) => one.request === request))).toBeUndefined();
    }
  });

  it('slow disks are not added if the scenario lists families without enabling disks', () => {
    const disks = (swarm: ScenarioInput['swarm']): number =>
      drawnBy(storm(swarm)).filter(({ added }) => added.disk !== undefined).length;
    expect(disks({ families: ['crash', 'link'] })).toBe(0);
    expect(disks({ families: ['crash', 'link'], disk: true })).toBe(disks({}));
    expect(disks({})).toBeGreaterThan(0);
  });
});
