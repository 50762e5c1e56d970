import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { HALF_FIXES as OF_BENCHMARK, writeHalfFix } from '../../../bench/fixes/half-fixes.js';
import { readRepro, runRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { withSettings, type Scenario } from '../../../harness/index.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { loadOnce } from '../../../host/input/loading/loaded-scenarios.js';
import { tryVariation } from '../../../analysis/search/fixes/try-variation.js';
import { freedomOf, variationOf } from '../../../analysis/search/fixes/variation.js';

const folder = mkdtempSync(join(tmpdir(), 'half-fixes-'));
cpSync(new URL('../../fixtures/wrong-suspects', import.meta.url), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true }));

/** A default search of these repros makes at least this many variations. */
const VARIATIONS = 120;

const HALF_FIXES = {
  // The tombstone exists only in memory, so it takes a restart between two Restore messages to lose it.
  'slots-tombstone.json': {
    before: 'if (drop) delete volatile.data[key];',
    after: "if (drop && durable.slot.state !== 'importing') delete volatile.data[key];",
  },
  // Only the first Probe of a term is ignored, so it takes a further read to send a second one.
  'handover-probe.json': {
    before: 'if (!follow(node, term, from)) return;\n      commitTo(node, commit);',
    after: `const knewLeader = node.volatile.leader === from && node.durable.vote.term === term;
      if (!follow(node, term, from)) return;
      if (knewLeader) commitTo(node, commit);`,
  },
};

function reproIn(file: string): Repro {
  return readRepro(readFileSync(join(folder, file), 'utf8'), file);
}

function variationsOf(scenario: Scenario, repro: Repro): Repro[] {
  const freedom = freedomOf(scenario, repro);
  return Array.from({ length: VARIATIONS }, (_, i) => variationOf(repro, freedom, i + 1));
}

function isRejected(scenario: Scenario, repro: Repro): boolean {
  return variationsOf(scenario, repro).some((varied) => tryVariation(scenario, varied, {})!.failure !== undefined);
}

describe.each(Object.entries(HALF_FIXES))('the variations of %s', (file, { before, after }) => {
  const repro = reproIn(file);
  const original = join(folder, repro.file!);

  it('reject a half fix that the saved run accepts', async () => {
    const edited = join(folder, `half-fixed-${repro.file}`);
    writeFileSync(edited, readFileSync(original, 'utf8').replace(before, after));
    const scenario = await loadOnce(edited, {}, loadScenario);
    expect(runRepro(scenario, repro).violations).toEqual([]);
    expect(isRejected(scenario, repro)).toBe(true);
  });

  it('accept the true fix', async () => {
    const { bug: _, ...fixed } = repro;
    expect(isRejected(await loadOnce(original, {}, loadScenario), fixed)).toBe(false);
  });
});

it('earlier writes reject a fix that handles only an empty store, and accept the true fix', async () => {
  const bug = 'writes-during-recovery';
  const plan = {
    nodes: ['server', 'cache1', 'cache2'],
    clocks: true,
    script: [
      { at: '500ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'cache2' },
      { at: '500ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'cache1' },
      { at: '500ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'cache2' },
    ],
    faults: [{ at: '530ms', do: 'crash', target: 'server', for: '100ms' }],
    until: '5s',
  };
  const fields = { format: 'splitbrain-repro', version: 1, scenario: 'cache-leases', seed: '1', others: 'default' };
  const repro = readRepro(JSON.stringify({ ...fields, property: 'linearizable', plan }), 'repro.json');
  const halfFix = OF_BENCHMARK.find((edit) => edit.bug === bug)!;
  const edited = await loadOnce(writeHalfFix(halfFix, folder), {}, loadScenario);
  const original = await loadOnce('bench/first-drafts/cache-leases/scenario.ts', {}, loadScenario);
  expect(runRepro(original, { ...repro, bug }).verdict).toBe('violation');
  expect(runRepro(edited, repro).violations).toEqual([]);
  expect(isRejected(edited, repro)).toBe(true);
  expect(isRejected(original, repro)).toBe(false);
});

it('a variation restarts a node and holds its messages only if the swarm allows that', async () => {
  const scenario = await loadOnce(join(folder, 'slots.ts'), {}, loadScenario);
  const kindsWith = (families: string[]): string[] => {
    const variations = variationsOf(
      withSettings(scenario, { 'swarm.families': JSON.stringify(families) }),
      reproIn('slots-tombstone.json'),
    );
    return [...new Set(variations.flatMap(({ plan }) => (plan!.faults ?? []).map((fault) => fault.do)))].sort();
  };
  expect(kindsWith(['crash'])).toEqual(['crash']);
  expect(kindsWith(['pause'])).toEqual(['pause']);
});
