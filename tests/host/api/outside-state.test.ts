import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../../base/node/package-root.js';
import { IN_DURABLE, IN_MODULE, scenarioFile } from '../cli/ticket-files.js';
import { Workplace } from '../cli/workplace.js';

/** Imports its scenarios as a user's test does, and prints the warnings and the error of each call. */
const TEST = `${scenarioFile(IN_MODULE)}
import { scenarioNamed } from 'splitbrain/scenarios';
import { expectFixed, expectHolds, expectNoFailure } from 'splitbrain/testing';
import { scenario as outside } from './outside.mjs';
import { scenario as inside } from './inside.mjs';
import { scenario as harmless } from './harmless.mjs';
import { scenario as configured, settings } from './configured.mjs';
import { scenario as counting, settings as countingSettings } from './counting.mjs';
import { scenario as steered, settings as steeredSettings } from './steered.mjs';

for (const own of [settings, countingSettings, steeredSettings]) own.isDurable = true;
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
  configured: () => expectNoFailure(configured, { seeds: 2 }),
  counting: () => expectNoFailure(counting, { seeds: 2 }),
  steered: () => expectNoFailure(steered, { seeds: 2 }),
  steeredFix: () => expectFixed(steered, saved, { runs: 5 }),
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

/**
 * Returns a file whose tickets are correct with a setting that the test chooses.
 *
 * @param use what the handler does with a counter in the module
 */
function configurable(withoutSetting: string, use: string): string {
  const tickets = {
    declared: 'export const settings = { isDurable: false }; let issued = 0; let starts = 0;',
    next: `(${use}, settings.isDurable ? ${IN_DURABLE.next} : ${withoutSetting})`,
  };
  return scenarioFile(
    tickets,
    "protocol, nodes: 1, properties: [{ property: 'always', holds: { not: { mark: 'lost' } } }]",
  );
}

let place: Workplace;
let printed: Record<string, string>;
beforeAll(() => {
  place = new Workplace();
  mkdirSync(place.path('node_modules'));
  symlinkSync(PACKAGE_ROOT, place.path('node_modules/splitbrain'));
  place.write('outside.mjs', scenarioFile(IN_MODULE));
  place.write('inside.mjs', scenarioFile(IN_DURABLE));
  place.write('harmless.mjs', scenarioFile({ ...IN_MODULE, holds: 'durable.ticket > 0' }));
  place.write('configured.mjs', configurable(IN_MODULE.next, 'null'));
  place.write('counting.mjs', configurable(IN_MODULE.next, "node.mark('start', ++starts)"));
  // The name of the first mark hides all that follows it from a comparison of the events.
  place.write('steered.mjs', configurable(`(node.mark('lost'), ${IN_DURABLE.next})`, "node.mark('start-' + ++starts)"));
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

it('fails as undecided for a difference that violates nothing', () => {
  expect(printed['harmless']).toMatch(/^ScenarioFailure: \? tickets [^]*issued \(harmless\.mjs:2\)/);
});

it.each(['inline', 'oneRun'])('says that the test "%s" has not separated the modules', (name) => {
  expect(printed[name]).toMatch(/^tickets: not checked: state outside the nodes: /);
});

it.each(['configured', 'counting', 'steered', 'steeredFix'])(
  'passes the test "%s", which sets up its module',
  (name) => {
    expect(printed[name]).toMatch(/state outside the nodes: the files behave differently once they are loaded again/);
    expect(printed[name]).not.toContain('ScenarioFailure');
  },
);

it.each(['inside', 'builtIn'])('says nothing about modules in the test "%s"', (name) => {
  expect(printed[name]).not.toMatch(/outside the nodes|Failure|Error/);
});
