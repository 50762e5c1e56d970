import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { testFileOf } from '../../node/files/test-file.js';
import { readRepro, type Repro } from '../../search/index.js';
import { Workplace } from './workplace.js';

const repro: Repro = {
  format: 'splitbrain-repro',
  version: 1,
  scenario: 'raft/calm',
  seed: `it's`,
  settings: { 'network.loss': '0.1' },
  plan: { nodes: 3, until: 2_000_000, faults: [{ do: 'crash', whom: 'n1', at: 500_000 }] },
  digest: '0123456789abcdef',
};

it('writes a readable test', async () => {
  expect(await testFileOf(repro, 'tests/calm.test.ts'))
    .toBe(`import { scenarioNamed, type Scenario, withSettings } from 'splitbrain/scenarios';
import { expectHolds } from 'splitbrain/testing';
import { test } from 'vitest';

const scenario = scenarioNamed('raft/calm') as Scenario;

// Written by splitbrain. It fails for as long as the bug is there; every line of the run may be changed.
test("raft/calm, seed it's: no failure", () => {
  expectHolds(withSettings(scenario, { 'network.loss': '0.1' }), {
    seed: "it's",
    plan: {
      nodes: 3,
      until: '2 s',
      faults: [
        { at: '500 ms', do: 'crash', whom: 'n1' },
      ],
    },
  });
});
`);
});

it('loads a YAML scenario by a path relative to the test', async () => {
  const text = await testFileOf({ ...repro, file: 'worlds/calm.yaml' }, 'tests/calm.test.ts');
  expect(text).toContain(`import { readYamlScenario, withSettings } from 'splitbrain/scenarios';`);
  expect(text).toContain(`readYamlScenario(readFileSync(new URL('../worlds/calm.yaml', import.meta.url), 'utf8')`);
});

let place: Workplace;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place.remove());

it('export --to test prints the test, or writes it unless that would overwrite edits', async () => {
  const json = JSON.stringify({ ...repro, scenario: 'raft/leader-crash' });
  const written = await testFileOf(readRepro(json, 'calm.json'), 'calm.test.ts');
  place.write('calm.json', json);
  const printed = await place.run(['export', 'calm.json', '--to', 'test']);
  expect([printed.status, printed.stdout]).toEqual([0, written]);
  expect((await place.run(['export', 'calm.json', '--to', 'test', '--out', 'calm.test.ts'])).status).toBe(0);
  expect(readFileSync(place.path('calm.test.ts'), 'utf8')).toBe(written);
  place.write('calm.test.ts', 'mine');
  const refused = await place.run(['export', 'calm.json', '--to', 'test', '--out', 'calm.test.ts']);
  expect([refused.status, refused.stderr]).toEqual([2, expect.stringContaining('already exists')]);
});
