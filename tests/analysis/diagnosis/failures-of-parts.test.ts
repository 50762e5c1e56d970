import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../host/api/fast-check.js';
import { expectHolds } from '../../../host/api/testing.js';
import {
  protocolNamed,
  runScenario,
  withSettings,
  type Scenario,
  type SystemDefinition,
} from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { stormsOf } from '../../../analysis/search/fuzz/zoo.js';
import { chainOf, makeRepro, readRepro, runRepro, shrink, type Repro } from '../../../analysis/diagnosis/index.js';
import { verifyScenario } from '../../../analysis/search/index.js';
import { switched, Switches } from '../../../analysis/search/mutate/switches.js';
import { reproYaml } from '../../../analysis/diagnosis/repro/repro-yaml.js';
import { writtenOut } from '../../../analysis/diagnosis/shrink/explicit-plan.js';
import { fewerNodes } from '../../../analysis/diagnosis/shrink/node-names.js';
import { tryRepro } from '../../../analysis/diagnosis/shrink/try-repro.js';
import { proxy, register, smallSystem, store } from '../search/small-systems.js';
import { checkProperty } from '../../check-property.js';

const script = [
  { at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
  { at: '500ms', client: 'c1', request: 'read', args: { key: 'x' } },
];
const crash = {
  script,
  faults: [{ do: 'crash', target: 'db', at: '200ms', for: '10ms' }],
} satisfies Partial<SystemDefinition>;
const lostReply = {
  script,
  faults: [{ do: 'link', from: 'db', to: 'edge', rule: { loss: 1 }, at: 0, for: '200ms' }],
} satisfies Partial<SystemDefinition>;

function failureOf(scenario: Scenario, bug?: string): Repro {
  const run = runScenario(scenario, { seed: '1', ...(bug !== undefined && { bug }) });
  expect(run.verdict).toBe('violation');
  return makeRepro(run, {});
}

async function shrunk(scenario: Scenario): Promise<Repro> {
  const host = {
    run: (repros: readonly Repro[]) => Promise.resolve(repros.map((repro) => tryRepro(scenario, repro))),
    writeOut: (repro: Repro) => Promise.resolve(writtenOut(scenario, repro)),
    stopped: () => false,
  };
  return (await shrink(failureOf(scenario), host, { runsMax: 200 }))!.repro;
}

describe('shrinking a composed system', () => {
  const parts = { edge: { protocol: proxy, nodes: 3, uses: { next: 'db' } }, db: { protocol: store, copies: 3 } };
  const scenario = smallSystem({ ...crash, parts, check: register });

  it('removes nodes and copies, and gives a repro that can be edited', async () => {
    const repro = await shrunk(scenario);
    expect(repro.plan!.parts).toEqual({ edge: { nodes: 1 }, db: { nodes: 1, copies: 1 } });
    const replay = (from: string, to: string) =>
      runRepro(scenario, readRepro(reproYaml(repro).replace(from, to), 'edited.yaml'));
    const larger = replay('edge: { nodes: 1 }', 'edge: { nodes: 2 }');
    expect([larger.verdict, larger.scenario.nodes]).toEqual(['violation', ['edge-1', 'edge-2', 'db-1']]);
    expect(() => replay('edge: {', 'egde: {')).toThrow(/plan\.parts\.egde.*edge/);
    expect(() => replay('copies: 1', 'copies: 2')).toThrow('db-1');
  });

  it('keeps a server and the workload, without which the repro would fail even after the fix', async () => {
    const fixed = scenarioNamed('live-updates/stormy') as Scenario;
    const repro = await shrunk(withSettings(fixed, { 'parts.feed.options.natIdleMs': '50' }));
    expect(repro.plan!.parts!['feed']!.nodes).toContain('www');
    expect(runRepro(fixed, repro).violations).toEqual([]);
  });

  it('renames what a plan says about the copies and nodes that remain', () => {
    const plan = {
      parts: { db: { nodes: 2, copies: 3 } },
      script: [{ at: 0, client: 'c1', request: 'compact', target: 'db3' }],
      faults: [{ do: 'crash', target: ['db2-1', 'db3-2', 'db3/leader'] }],
      until: 1,
    } as const;
    const summaries = (special: string[]) =>
      fewerNodes(plan, special).map((one) => [one.parts!['db'], one.script![0]?.target, one.faults![0]]);
    const crashOf = (target: unknown) => ({ do: 'crash', target });
    expect(summaries([])).toEqual([
      [{ nodes: 2, copies: 2 }, undefined, crashOf('db2-1')],
      [{ nodes: 2, copies: 2 }, 'db2', crashOf(['db2-2', 'db2/leader'])],
      [{ nodes: 2, copies: 2 }, 'db2', crashOf(['db1-1', 'db2-2', 'db2/leader'])],
      [{ nodes: 1, copies: 3 }, 'db3', crashOf(['db2-1', 'db3/leader'])],
      [{ nodes: 1, copies: 3 }, 'db3', crashOf(['db3-1', 'db3/leader'])],
    ]);
    expect(summaries(['db3-1'])).toHaveLength(1);
  });

  it('keeps a scripted target that names a copy', () => {
    const targeted = smallSystem({
      ...crash,
      parts,
      script: [...script, { at: 0, client: 'c2', request: 'compact', args: {}, target: 'db2' }],
    });
    const { plan } = writtenOut(targeted, makeRepro(runScenario(targeted, { seed: '1' }), {}));
    expect(plan.script!.find(({ request }) => request === 'compact')!.target).toBe('db2');
  });
});

describe('explaining a composed system', () => {
  const explained = async (scenario: Scenario, bug?: string) => {
    const { keySteps = [], links, mistake } = await chainOf(scenario, failureOf(scenario, bug));
    return { steps: keySteps.map(({ says }) => says), keySteps, chain: links.map(({ says }) => says), mistake };
  };

  it('follows a result from the client through the proxy to the store', async () => {
    const { steps, keySteps } = await explained(smallSystem({ ...crash, check: register }));
    expect(steps.slice(-4)).toEqual([
      'db-1: restarts; value: 1 → null',
      'c1 → edge-1  read x; edge-1: calls read x at db-1',
      'edge-1 → db-1  read x; db-1: replies to edge-1 with null',
      'db-1 → edge-1  response to read x: null; edge-1: replies to c1 with null',
    ]);
    expect(keySteps.at(-1)!.source!.handler).toBe('onResult.next');
  });

  it("starts from the calls to a part if that part's own check fails", async () => {
    const parts = { edge: { protocol: proxy, uses: { next: 'db' } }, db: { protocol: store, check: register } };
    const { steps } = await explained(smallSystem({ ...crash, parts }));
    expect(steps).toContain('db-1: restarts; value: 1 → null');
    expect(steps.slice(-2)).toEqual([
      'edge-1 → db-1  read x; db-1: replies to edge-1 with null',
      'db-1 → edge-1  response to read x: null; edge-1: replies to c1 with null',
    ]);
  });

  it('shows a lost reply, the timeout and the step that misreported it', async () => {
    const { steps, mistake } = await explained(smallSystem({ ...lostReply, check: register }), 'edge/denies-timeouts');
    expect(steps).toContain('edge-1: its call to db-1 (write x 1) times out; rejects c1: gave up');
    expect(steps).toContain('db-1 → edge-1  response (result null), lost');
    expect(mistake).toMatchObject({
      step: { says: 'edge-1: its call to db-1 (write x 1) times out' },
      withBug: ['sends rejection (reason gave up) to c1'],
      withoutBug: ['sends unknown outcome (reason timed out) to c1'],
    });
  });

  it('narrates an unknown outcome, and a reply that comes after its timeout', async () => {
    const held = { ...lostReply.faults[0]!, rule: { hold: true } };
    const reread = { at: '250ms', client: 'c2', request: 'read', args: { key: 'x' } };
    const faults = [held, { ...crash.faults[0]!, at: '400ms' }];
    const { chain } = await explained(smallSystem({ script: [...script, reread], faults, check: register }));
    expect(chain).toContain('c1: is told that write x = 1 may or may not have taken effect: "timed out"');
    expect(chain.join('\n')).toContain('response to write x 1: null, ignored because the call is over');
  });
});

describe('other tools on a composed system', () => {
  it('enables a mutant in the forwarding and result handlers of every part', () => {
    const scenario = smallSystem({ script: script.slice(0, 1) });
    let handlers = 0;
    const switches = Object.assign(new Switches(), { enter: () => void handlers++ });
    runScenario({ ...scenario, protocol: switched(scenario.protocol, switches) }, { seed: '1' });
    expect(handlers).toBe(3);
  });

  it("counts a system's storm for the protocol that it is about, and not for its backend", () => {
    const names = (protocol: string): string[] => stormsOf(protocolNamed(protocol)).map(({ name }) => name);
    expect(names('app-server')).toEqual(['app-server/stormy']);
    expect(names('raft')).not.toContain('app-server/stormy');
  });

  it('verifies determinism', () => {
    expect(verifyScenario(smallSystem(lostReply), '1', (body) => body())).toMatchObject({
      difference: null,
      findings: [],
    });
  });

  it('lets fast-check find the store that forgets', async () => {
    const clients = { count: 2, operations: [{ request: 'read' }, { request: 'write' }] };
    const scenario = smallSystem({ clients, check: register });
    const property = fc.property(runs(scenario), (run) => expectHolds(scenario, run, { page: false }));
    const { counterexample } = await checkProperty(property, { seed: 1, numRuns: 200, endOnFailure: true });
    expect(counterexample![0].plan!.faults).toContainEqual(expect.objectContaining({ do: 'crash' }));
  });
});
