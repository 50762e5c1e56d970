// A file of earlier rules opens and runs with today's. It can be failing or undecided, and is never called fixed.

import { cpSync, readFileSync } from 'node:fs';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { withSettings } from '../../../harness/index.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { loadScenario } from '../../../host/api/node.js';
import { scenarioNamed } from '../../../host/api/scenarios.js';
import { expectFixed, expectHolds, expectNoFailure } from '../../../host/api/testing.js';
import { LiveEngine } from '../../../visualizer/live/live-engine.js';
import { Workplace } from '../cli/workplace.js';
import { NIGHTLY, sampled } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());
afterEach(() => vi.restoreAllMocks());

for (const folder of ['halves', 'legacy'])
  cpSync(new URL(`../../golden/${folder}`, import.meta.url), place.folder, { recursive: true });

const read = (file) => readFileSync(place.path(file), 'utf8');

async function jsonOf(...argv) {
  const { status, stdout } = await place.run([...argv, '--json']);
  return { status, ...JSON.parse(stdout) };
}

/** Returns a function that gives the warnings so far. */
function spyOnWarnings() {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  return () => warn.mock.calls.join('\n');
}

// Up to release 1.6, `halves` left a majority. The code still has its bug, but no run can reach it now.
describe('a failure that only earlier rules allow', () => {
  const saved = { seed: '1', property: 'No Majority' };

  it.each(['1', '30'])('is undecided after %s runs of replay', async (runs) => {
    expect(await jsonOf('replay', 'repro.json', '--runs', runs)).toMatchObject({
      status: 3,
      failure: null,
      earlierRules: true,
    });
    const { stdout } = await place.run(['replay', 'repro.json', '--runs', runs]);
    expect(stdout).toMatch(/^\? undecided: [^]*no\s+evidence\s+of\s+a\s+fix[^]*on the unfixed code/);
  });

  it('is gone once the user has followed the advice', async () => {
    place.write('current.json', JSON.stringify({ ...JSON.parse(read('repro.json')), runtimeVersion: RUNTIME_VERSION }));
    expect(await jsonOf('replay', 'current.json', '--runs', '1')).toMatchObject({ status: 3, failure: 'gone' });
  });

  it.each(sampled(['explain', 'shrink'], { every: 2, from: 1 }))('leaves %s undecided', async (command) => {
    const { status, stderr } = await place.run([command, 'repro.json']);
    expect([status, stderr]).toEqual([3, expect.stringContaining('neither its run nor a search violates No Majority')]);
  });

  it('leaves its trace undecided, with the first difference and the recorded violation', async () => {
    expect(await jsonOf('replay', 'trace.jsonl')).toMatchObject({
      status: 3,
      same: false,
      difference: expect.stringMatching(/^event \d+ differs.*records a violation of No Majority/),
    });
  });

  it('gets a notice in the visualizer', async () => {
    const engine = new LiveEngine();
    engine.register(await loadScenario(place.path('halves.mjs')));
    const { about, repro } = engine.open(read('repro.json'));
    expect(about.earlierRules).toEqual({ missingViolation: 'No Majority' });
    // An export must not make the failure look fixed.
    expect(engine.open(repro).about.earlierRules).toEqual(about.earlierRules);
  });

  it.each([
    ['expectFixed', (scenario, run) => expectFixed(scenario, run, { runs: 41 })],
    ['expectFixed with one run', (scenario, run) => expectFixed(scenario, run, { runs: 1 })],
    ['expectHolds', async (scenario, run) => expectHolds(scenario, run)],
  ])('makes %s warn, and fail if the scenario is strict', async (_, test) => {
    const scenario = await loadScenario(place.path('halves.mjs'));
    const warnings = spyOnWarnings();
    await test(scenario, { ...saved, runtimeVersion: RUNTIME_VERSION });
    expect(warnings()).not.toContain('no evidence of a fix');
    await test(scenario, saved);
    expect(warnings()).toContain('no evidence of a fix');
    await expect(test(withSettings(scenario, { strict: 'true' }), saved)).rejects.toThrow('no evidence of a fix');
  });
});

describe("a failure whose saved run passes with today's rules", () => {
  it('is found again by replay, which writes a current repro and keeps the old one', async () => {
    const before = read('raft-found.json');
    const { status, failure, same, search } = await jsonOf('replay', 'raft-found.json');
    expect({ status, failure, same }).toEqual({ status: 1, failure: 'there', same: false });
    expect(JSON.parse(read(search.failures[0].repro)).runtimeVersion).toBe(RUNTIME_VERSION);
    expect(read('raft-found.json')).toBe(before);
  });

  it('is found again by shrink', async () => {
    const { repro } = await jsonOf('shrink', 'raft-found.json', '--runs', '20');
    const replayed = await jsonOf('replay', repro, '--runs', '1');
    expect([replayed.failure, replayed.earlierRules]).toEqual(['there', undefined]);
  });

  it('is found again by expectHolds', NIGHTLY, () => {
    const {
      format: _,
      version: __,
      scenario,
      digest: ___,
      settings: ____,
      ...run
    } = JSON.parse(read('raft-found.json'));
    expect(() => expectHolds(scenarioNamed(scenario), run)).toThrow(run.property);
  });
});

describe('a file of seeds', () => {
  const options = { seeds: 1, bug: 'forgets-promise' };

  it('gets a warning that names the seeds without a plan', async () => {
    const warnings = spyOnWarnings();
    const seedsFile = place.write(
      'bare.seeds',
      readFileSync(new URL('../../golden/with-rules.seeds', import.meta.url)),
    );
    await expectNoFailure(scenarioNamed('paxos/generic'), { seeds: 1, seedsFile: place.path(seedsFile) });
    expect(warnings()).toMatch(/may no longer test their failures: 33, 40;/);
  });

  it('saves a plan with every seed, which then needs no warning', async () => {
    const seedsFile = place.path('saved.seeds');
    const scenario = withSettings(scenarioNamed('paxos/generic'), { 'swarm.strategies': 'dense' });
    await expect(expectNoFailure(scenario, { ...options, seeds: 500, seedsFile, keepSeeds: true })).rejects.toThrow(
      'violation',
    );
    expect(read('saved.seeds')).toMatch(/^\d+ {2}# paxos\/generic: .+\n#plan \{/m);
    const warnings = spyOnWarnings();
    await expectNoFailure(scenario, { seeds: 1, seedsFile });
    expect(warnings()).not.toContain('may no longer test');
  });
});

describe('a scenario that selects a version', () => {
  it.each(['swarm.planner=10', 'runtimeVersion=9'])(
    'is refused in --set %s, with the upgrade step',
    async (setting) => {
      const message = await place.refusal(['fuzz', 'raft/leader-crash', '--set', setting]);
      expect(message).toMatch(/remove this setting; to repeat a seed of an earlier release, install that release/);
    },
  );

  it('runs from a file, with one warning', async () => {
    const fields = 'name: old\nsummary: Old.\nprotocol: lcr\nnodes: 3\nuntil: 1s\n';
    place.write('old.yaml', `${fields}runtimeVersion: 5\nswarm: { planner: 5 }`);
    place.write('new.yaml', `${fields}swarm: {}`);
    const old = await place.run(['run', 'old.yaml', '--json']);
    expect(old.stderr.match(/ignoring swarm.planner and runtimeVersion/g)).toHaveLength(1);
    expect(JSON.parse(old.stdout).digest).toBe((await jsonOf('run', 'new.yaml')).digest);
  });
});

it('a repro opens after its scenario has been renamed, with a warning', async () => {
  place.write('renamed.mjs', read('halves.mjs').replace('heard < 2', 'heard < 1'));
  const saved = { ...JSON.parse(read('repro.json')), scenario: 'former name', file: 'renamed.mjs' };
  const { status, stderr } = await place.run(['replay', place.write('renamed.json', JSON.stringify(saved))]);
  expect([status, stderr]).toEqual([1, expect.stringContaining('saved for the scenario "former name"')]);
});
