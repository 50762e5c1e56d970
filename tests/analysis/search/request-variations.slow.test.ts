import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readRepro, runRepro } from '../../../analysis/diagnosis/index.js';
import { withChangedRequests } from '../../../analysis/search/fixes/changed-requests.js';
import { confirmFix } from '../../../analysis/search/fixes/confirm-fix.js';
import { FixBudget } from '../../../analysis/search/fixes/fix-budget.js';
import { fixPlanOf } from '../../../analysis/search/fixes/fix-plan.js';
import { localFixHost } from '../../../analysis/search/fixes/local-fix-host.js';
import { tryVariation } from '../../../analysis/search/fixes/try-variation.js';
import { variationOf } from '../../../analysis/search/fixes/variation.js';
import { HALF_FIXES, writeHalfFix } from '../../../bench/fixes/half-fixes.js';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { NIGHTLY } from '../../optional.js';

const folder = mkdtempSync(join(tmpdir(), 'request-variations-'));
cpSync(new URL('../../fixtures/wrong-suspects', import.meta.url), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

function reproOf(scenario, property, plan) {
  const fields = { format: 'splitbrain-repro', version: 1, scenario, seed: '1', others: 'default', property, plan };
  return readRepro(JSON.stringify(fields), 'repro.json');
}

/** Makes the default search, and stops it before its first seed. */
async function searchVariations(scenario, repro) {
  const host = await localFixHost(scenario, repro, async (work) => work());
  let hasReachedSeeds = false;
  const fuzzSeed = () => ((hasReachedSeeds = true), Promise.reject(new Error('stopped')));
  return confirmFix(repro, { ...host, fuzzSeed, isInterrupted: () => hasReachedSeeds });
}

describe('changed requests', () => {
  const { bug: _, ...repro } = readRepro(readFileSync(join(folder, 'names-loop.json'), 'utf8'), 'names-loop.json');
  const original = join(folder, 'names.ts');

  it('reject a move that validates only one more ancestor', NIGHTLY, async () => {
    const edited = join(folder, 'one-more-ancestor.ts');
    const source = readFileSync(original, 'utf8');
    const oneMore = '!isFile(name) ? [name, to, rows[to]!.parent ?? to]';
    writeFileSync(edited, source.replace("node.bug('validates-two-rows') ? [name, to]", oneMore));
    const scenario = await loadScenario(edited);
    expect(runRepro(scenario, repro).violations).toEqual([]);
    const { result, failures } = await searchVariations(scenario, repro);
    expect([result, failures[0].repro.plan.script.length > repro.plan.script.length]).toEqual(['found', true]);
  });

  it('are requests of the workload, which the true fix passes', async () => {
    const scenario = await loadScenario(original);
    const { changeable, freedom } = fixPlanOf(scenario, repro, {});
    const variations = Array.from({ length: 200 }, (_, i) => withChangedRequests(repro, changeable, freedom, i + 1));
    for (const variation of variations) {
      expect(tryVariation(scenario, variation, {}).failure).toBeUndefined();
      const values = variation.plan.script.flatMap(({ args }) => args.value ?? []);
      expect(new Set(values).size).toBe(values.length);
    }
    const argumentsNamed = (name) =>
      new Set(variations.flatMap(({ plan }) => plan.script.map(({ args }) => args[name])));
    expect(argumentsNamed('name')).toEqual(new Set('abcdfg'));
    expect(argumentsNamed('to')).toEqual(new Set('/abcd'));
  });
});

it('new requests reject a half fix of a compare-and-set, in a plan that the true fix passes', async () => {
  const cas = (at, to, target) => ({ at, client: 'c1', request: 'cas', args: { key: 'y', from: null, to }, target });
  const repro = reproOf('caspaxos', 'linearizable', {
    nodes: 3,
    script: [cas('400ms', 1, 'n2'), cas('500ms', 2, 'n1'), cas('700ms', 3, 'n1')],
    faults: [
      { at: '300ms', do: 'link', from: 'all', to: 'n3', bothWays: true, rule: { loss: 1 }, for: '300ms' },
      { at: '400ms', do: 'partition', shape: { groups: ['n1', ['n2', 'n3']] }, for: '100ms' },
    ],
    until: '5s',
  });
  const halfFix = HALF_FIXES.find(({ draft }) => draft === 'caspaxos');
  const { result, failures } = await searchVariations(await loadScenario(writeHalfFix(halfFix, folder)), repro);
  expect([result, failures[0].repro]).toMatchObject(['found', { fuzzed: true, clients: { opening: {} } }]);
  const fixed = await loadScenario('bench/first-drafts/caspaxos/scenario.ts');
  expect(runRepro(fixed, failures[0].repro).verdict).toBe('ok');
});

describe('a workload with follow-up requests', () => {
  /** The server trusts that only the holder releases the lock. */
  const trusting = defineProtocol({
    name: 'lock',
    options: { grantsAlways: false },
    durable: () => ({ holder: null }),
    onRequest: {
      acquire(node, { ref, args }) {
        const isGranted = node.durable.holder === null || node.options.grantsAlways;
        if (isGranted) node.durable.holder = args.owner;
        node.reply(ref, isGranted);
      },
      release(node, { ref, args }) {
        if (node.durable.holder !== args.owner) throw new Error('released by another client');
        node.durable.holder = null;
        node.reply(ref, null);
      },
    },
  });
  const args = { owner: '$client' };
  const lock = (more) =>
    defineScenario({
      protocol: trusting,
      name: 'lock',
      summary: 'Clients acquire and release a lock.',
      nodes: 1,
      until: '1s',
      clients: { count: 2, operations: [{ request: 'acquire', args, then: [{ request: 'release', args }] }] },
      swarm: { families: ['link'], duplicates: false },
      ...more,
    });
  const request = (at, client, name) => ({ at, client, request: name, args: { owner: client } });
  const script = [
    request('0ms', 'c1', 'acquire'),
    request('20ms', 'c1', 'release'),
    request('40ms', 'c2', 'acquire'),
    request('60ms', 'c2', 'release'),
  ];
  const repro = reproOf('lock', 'no-exceptions', { nodes: 1, script, until: '1s' });

  function variationsOf(scenario) {
    const { freedom } = fixPlanOf(scenario, repro, {});
    return Array.from({ length: 60 }, (_, i) => variationOf(repro, freedom, i + 1));
  }

  const rejects = (scenario) =>
    variationsOf(scenario).some((variation) => tryVariation(scenario, variation, {})?.failure !== undefined);

  it('is varied, so that a lock which is granted twice is rejected', () => {
    const broken = lock({ protocol: { ...trusting, options: { grantsAlways: true } } });
    expect([runRepro(broken, repro).violations, rejects(broken)]).toEqual([[], true]);
  });

  it('does not count a run in which a client releases a lock that it was refused', () => {
    const correct = lock();
    const failing = variationsOf(correct).filter((variation) => runRepro(correct, variation).verdict === 'violation');
    expect([failing.length > 0, rejects(correct)]).toEqual([true, false]);
  });

  it('is not varied if its requests cannot be late', () => {
    expect(fixPlanOf(lock({ swarm: { families: ['crash'] } }), repro, {}).freedom).toBeNull();
  });
});

it.each([
  { needed: 7, provisional: 42 },
  { needed: 100, provisional: 200 },
  { needed: 221, provisional: 221 },
])('a failure that took $needed seeds is provisionally gone after $provisional', ({ needed, provisional }) => {
  const budget = new FixBudget('handlers', { seed: String(needed), runs: needed }, undefined, 1_000);
  expect(budget.seedsProvisional).toBe(provisional);
});
