import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../runner/input/package-root.js';
import { IN_DURABLE, IN_MODULE, scenarioFile } from '../cli/ticket-files.js';
import { Workplace } from '../cli/workplace.js';

/** Imports its scenarios as a user's test does, and prints the warnings and the error of each call. */
const TEST = `${scenarioFile(IN_MODULE)}
import { scenarioNamed } from 'splitbrain/scenarios';
import { expectFixed, expectHolds, expectNoFailure } from 'splitbrain/testing';
import { scenario as outside } from './outside.mjs';
import { scenario as inside } from './inside.mjs';
import { scenario as harmless } from './harmless.mjs';

const saved = { seed: '1', property: 'Fresh' };
const calls = {
  oneRun: () => expectHolds(outside, { seed: '1' }),
  outside: () => expectNoFailure(outside, { seeds: 2 }),
  listed: () => expectNoFailure(outside, { seeds: ['7'] }),
  inside: () => expectNoFailure(inside, { seeds: 2 }),
  harmless: () => expectNoFailure(harmless, { seeds: 2 }),
  inline: () => expectNoFailure(scenario, { seeds: 2 }),
  builtIn: () => expectNoFailure(scenarioNamed('abd/happy-path'), { seeds: 1 }),
  moved: () => expectFixed(outside, saved, { runs: 5 }),
  exported: () => expectFixed(outside, { ...saved, settings: { modules: 'per-node' } }, { runs: 1 }),
};
const printed = {};
for (const [name, call] of Object.entries(calls)) {
  printed[name] = '';
  console.warn = (text) => (printed[name] += text);
  await Promise.resolve().then(call).catch(console.warn);
}
console.log(JSON.stringify(printed));
`;

let place: Workplace;
let printed: Record<string, string>;
beforeAll(() => {
  place = new Workplace();
  mkdirSync(place.path('node_modules'));
  symlinkSync(PACKAGE_ROOT, place.path('node_modules/splitbrain'));
  place.write('outside.mjs', scenarioFile(IN_MODULE));
  place.write('inside.mjs', scenarioFile(IN_DURABLE));
  place.write('harmless.mjs', scenarioFile({ ...IN_MODULE, holds: 'durable.ticket > 0' }));
  const { stdout, stderr } = spawnSync(process.execPath, [place.write('main.mjs', TEST)], {
    cwd: place.folder,
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  printed = JSON.parse(stdout) as typeof printed;
});
afterAll(() => place.remove());

it.each(['outside', 'listed', 'moved'])('fails the test "%s", and names the variable', (name) => {
  expect(printed[name]).toMatch(/^ScenarioFailure: .*issued\s+\(outside\.mjs:2\)/s);
});

it("applies a repro's setting of the modules", () => {
  expect(printed['exported']).toMatch(/^ScenarioFailure: .*reused/s);
});

it('warns of a difference that violates nothing', () => {
  expect(printed['harmless']).toMatch(/^! tickets: .*issued \(harmless\.mjs:2\)/);
});

it.each(['inline', 'oneRun'])('says that the test "%s" has not separated the modules', (name) => {
  expect(printed[name]).toMatch(/^tickets: not checked: state outside the nodes: /);
});

it.each(['inside', 'builtIn'])('says nothing about modules in the test "%s"', (name) => {
  expect(printed[name]).not.toMatch(/outside the nodes|Failure|Error/);
});
