// Every command accepts a scenario in each form that `run` accepts.

import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MutateReport } from '../../../analysis/report/json/mutate-report.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { RELAY_FIELDS, RELAY_PROTOCOL, writeRelayYaml } from './relay-files.js';
import { vitestResults } from './vitest-results.js';
import { Workplace } from './workplace.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const BROKEN = ['--set', 'options.cache=true'];

function scenarioCode(protocolFile: string): string {
  return `import { defineScenario } from 'splitbrain/scenarios';
import { relay } from '${protocolFile}';
export const scenario = defineScenario({ protocol: relay, ...${JSON.stringify(RELAY_FIELDS)} });
`;
}

const FORMS = [
  { form: 'TypeScript', scenario: 'ts/scenario.ts', protocol: 'ts/relay.ts' },
  { form: 'JavaScript', scenario: 'js/scenario.mjs', protocol: 'js/relay.mjs' },
  { form: 'one file with its protocol and model', scenario: 'one/all.mjs', protocol: 'one/all.mjs' },
  { form: "YAML that names a protocol's file", scenario: 'two words/scenario.yaml', protocol: 'two words/relay.mjs' },
  { form: "YAML that names a model's file too", scenario: 'modelled/scenario.yaml', protocol: 'modelled/relay.mjs' },
];

const MODEL = `import { defineModel } from 'splitbrain/checkers';
export const cell = defineModel({
  name: 'cell',
  init: () => ({ value: null }),
  requests: {
    read: (state) => state.value,
    write: (state, { value }) => ((state.value = value), null),
  },
});
`;

const SCRIPT = `
ask n2 write key: x, value: 1
settle
`;

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('package.json', '{ "type": "module" }');
  place.write('ts/relay.ts', RELAY_PROTOCOL.replace('{ cache: false }', '{ cache: false as boolean }'));
  place.write('ts/scenario.ts', scenarioCode('./relay.js'));
  place.write('js/relay.mjs', RELAY_PROTOCOL);
  place.write('js/scenario.mjs', scenarioCode('./relay.mjs'));
  const fields = `...${JSON.stringify(RELAY_FIELDS)}, check: { consistency: 'linearizable', model: cell }`;
  place.write(
    'one/all.mjs',
    `${(RELAY_PROTOCOL + MODEL).replaceAll('export const', 'const')}
import { defineScenario } from 'splitbrain/scenarios';
export const scenario = defineScenario({ protocol: relay, ${fields} });`,
  );
  place.write('nodes.log', '0 a up\n0 b up\n1 b down\n2 b up\n3 a up\n');
  writeRelayYaml(place, 'two words/scenario.yaml');
  place.write('modelled/cell.mjs', MODEL);
  writeRelayYaml(place, 'modelled/scenario.yaml', { check: { ...RELAY_FIELDS.check, model: './cell.mjs' } });
  mkdirSync(place.path('node_modules'));
  symlinkSync(ROOT, place.path('node_modules/splitbrain'));
  symlinkSync(`${ROOT}/node_modules/vitest`, place.path('node_modules/vitest'));
});
afterAll(() => place.remove());

async function expectStatus(status: number, ...argv: string[]): Promise<string> {
  const done = await place.run(argv);
  expect(done.status, done.stdout + done.stderr).toBe(status);
  return done.stdout;
}

async function mutated(...argv: string[]): Promise<MutateReport> {
  const { stdout, stderr } = await place.run(['mutate', ...argv, '--seeds', '2', '--json']);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as MutateReport;
}

describe.each(sampled(FORMS, { every: 3 }))('a scenario in $form', ({ scenario, protocol }) => {
  it.each([
    { command: 'run', flags: [] },
    { command: 'fuzz', flags: ['--runs', '3'] },
    { command: 'explore', flags: ['--bound', 'faults=0'] },
  ])('passes $command, and fails it with a bug', async ({ command, flags }) => {
    await expectStatus(0, command, scenario, ...flags);
    expect(await expectStatus(1, command, scenario, ...flags, ...BROKEN)).toContain('linearizable');
  });

  it('is the base of an import', async () => {
    await expectStatus(0, 'import', 'nodes.log', '--scenario', scenario, '--out', 'imports/log.yaml');
    await expectStatus(0, 'run', 'imports/log.yaml');
    expect(await expectStatus(1, 'fuzz', 'imports/log.yaml', ...BROKEN)).toContain('linearizable');
  });

  it('passes verify', async () => {
    expect(await expectStatus(0, 'verify', scenario)).toContain('identical');
  });

  it("has its protocol's file mutated", async () => {
    const { mutants } = await mutated(scenario, '--kinds', 'write');
    const lostWrite = mutants.find(({ from }) => from.includes('node.durable.value = value'));
    expect(lostWrite).toMatchObject({ file: protocol, fate: 'killed' });
    expect(mutants.filter(({ file }) => file !== protocol)).toEqual([]);
  });

  it.each([scenario, protocol])('gives a script its protocol through %s', async (path) => {
    place.write('script.txt', `protocol: ./${path} # the register\n${SCRIPT}`);
    await expectStatus(0, 'script', 'script.txt', '--update');
    expect(readFileSync(place.path('script.txt'), 'utf8')).toContain('n2>n1 Write#1 arrives');
  });

  it.each([scenario, protocol])('gives a mapping its protocol through %s', async (path) => {
    const actions = 'actions:\n  Write: |\n    ask n2 write key: x, value: 1\n    settle\n';
    place.write('mapping.yaml', `protocol: "./${path}"\n${actions}state:\n  role: role\n`);
    const state = 'role = (n1 :> "owner")';
    place.write('trace.out', `State 1: <Initial predicate>\n${state}\n\nState 2: <Write>\n${state}\n`);
    await expectStatus(0, 'follow', 'trace.out', '--map', 'mapping.yaml');
  });
});

it('import refuses a base whose file exports another protocol than the one that it uses', async () => {
  const code = scenarioCode('./relay.mjs').replace('protocol: relay', 'protocol: { ...relay }');
  place.write('js/other.mjs', `${code}export { relay };`);
  const { status, stderr } = await place.run(['import', 'nodes.log', '--scenario', 'js/other.mjs', '--out', 'o.yaml']);
  expect([status, stderr]).toEqual([2, expect.stringContaining('cannot refer to the protocol of js/other.mjs')]);
});

it('mutate takes the scenario of a folder', async () => {
  expect((await mutated('two words', '--kinds', 'write')).scenarios).toEqual(['two words/scenario.yaml']);
});

it.each(['lcr/worst-placement', 'built-in.yaml'])(
  "mutate changes a built-in protocol's source for %s",
  NIGHTLY,
  async (target) => {
    place.write('built-in.yaml', 'name: ring\nsummary: A ring.\nprotocol: lcr\nnodes: 3\nuntil: 1s\n');
    const { scenarios, mutants } = await mutated(target, '--kinds', 'compare');
    expect(scenarios).toEqual([target]);
    expect(mutants.filter(({ file, fate }) => file.includes('protocols/lcr/') && fate === 'killed')).not.toEqual([]);
  },
);

it('the exported test of each form, and of a script, fails until the bug is fixed', NIGHTLY, async () => {
  place.write(
    'start.txt',
    `protocol: ./two words/scenario.yaml\ncheck: ${JSON.stringify(RELAY_FIELDS.check)}\n${SCRIPT}`,
  );
  await expectStatus(0, 'script', 'start.txt', '--update');
  const targets = [...FORMS.map(({ scenario }) => scenario), 'start.txt'];
  for (const [i, target] of targets.entries()) {
    await expectStatus(1, 'fuzz', target, ...BROKEN);
    const repro = readFileSync(place.path('.splitbrain/latest'), 'utf8').trim();
    const test = await expectStatus(0, 'export', repro, '--to', 'test');
    const fixed = test.replace(`'options.cache': 'true'`, '').replace('cache: true', '');
    place.write(`broken-${i}.test.ts`, test);
    place.write(`fixed-${i}.test.ts`, fixed);
  }
  const testResults = vitestResults(place);
  expect(testResults).toHaveLength(2 * targets.length);
  for (const { name, message, assertionResults } of testResults) {
    const failures = assertionResults.map(({ failureMessages }) => failureMessages.join());
    expect(failures, `${name}: ${message}`).toEqual([
      name.includes('broken-') ? expect.stringContaining('linearizable') : '',
    ]);
  }
});
