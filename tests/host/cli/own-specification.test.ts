// A user's model, or function of the history, works in every command.

import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { byTier, NIGHTLY, sampled } from '../../optional.js';
import { STOCK_FIELDS, writeStockYaml } from './stock-files.js';
import { vitestResults } from './vitest-results.js';
import { Workplace } from './workplace.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const BROKEN = ['--set', 'options.oversell=true'];
const BY_MODEL = { consistency: 'linearizable', model: './model.mjs' };

const CODE = `import { defineScenario } from 'splitbrain/scenarios';
import { shelf } from './model.mjs';
import { stock } from './stock.mjs';

const check = { consistency: 'linearizable', model: shelf };
export const scenario = defineScenario({ protocol: stock, check, ...${JSON.stringify(STOCK_FIELDS)} });
`;

const FORMS = [
  { form: 'a model in code', target: ['shop/code.mjs'], evidence: /take \{.*\} → -1/ },
  { form: "a model's file", target: ['shop/model.yaml'], evidence: /take \{.*\} → -1/ },
  { form: 'a setting', target: ['shop/kv.yaml', '--set', 'check.model=./model.mjs'], evidence: /take \{.*\} → -1/ },
  { form: "a function's file", target: ['shop/rule.yaml'], evidence: /the stock is negative/ },
];

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  writeStockYaml(place, 'shop/model.yaml', { check: BY_MODEL });
  writeStockYaml(place, 'shop/kv.yaml', { check: { ...BY_MODEL, model: 'kv' } });
  writeStockYaml(place, 'shop/rule.yaml', { check: { history: './rule.mjs' } });
  place.write('shop/code.mjs', CODE);
  place.write('package.json', '{ "type": "module" }');
  mkdirSync(place.path('node_modules'));
  symlinkSync(ROOT, place.path('node_modules/splitbrain'));
  symlinkSync(`${ROOT}/node_modules/vitest`, place.path('node_modules/vitest'));
});
afterAll(() => place.remove());

async function expectStatus(status: number, ...argv: string[]): Promise<string> {
  const done = await place.run(argv);
  expect(done.status, done.stdout + done.stderr).toBe(status);
  return done.stdout + done.stderr;
}

const latestRepro = (): string => readFileSync(place.path('.splitbrain/latest'), 'utf8').trim();

describe.each(sampled(FORMS, { every: 4, from: 1 }))('$form', ({ target, evidence }) => {
  it('finds a bug, explains it, and confirms the fix', async () => {
    expect(await expectStatus(1, 'fuzz', ...target, ...BROKEN, '--runs', '10')).toMatch(evidence);
    const repro = latestRepro();
    expect(await expectStatus(1, 'replay', repro)).toMatch(evidence);
    expect((await place.run(['explain', repro])).stdout).toMatch(evidence);
    await expectStatus(0, 'replay', repro, '--set', 'options.oversell=false', ...byTier(['--runs', '100'], []));
    await expectStatus(0, 'fuzz', ...target, '--runs', '10');
  });

  it('is explored', async () => {
    const bounds = ['--bound', 'faults=0'];
    await expectStatus(0, 'explore', ...target, ...bounds);
    expect(await expectStatus(1, 'explore', ...target, ...bounds, ...BROKEN)).toMatch(evidence);
  });
});

it.each(FORMS.slice(1, 3))('verify and cap accept $form', async ({ target }) => {
  await expectStatus(0, 'verify', ...target);
  const cluster = ['--set', 'nodes=3', '--set', 'clients.target=random', '--seeds', '1'];
  expect((await place.run(['cap', ...target, ...cluster, '--full'])).stdout).toContain('cannot be linearized');
});

describe('a log of failures', () => {
  const LOG =
    'node,start,end\na,2024-01-01T00:00:00Z,2024-01-01T00:00:01Z\na,2024-01-01T00:00:03Z,2024-01-01T00:00:04Z\n';

  it('is imported with the model of its base', async () => {
    await expectStatus(
      0,
      'import',
      place.write('log.csv', LOG),
      '--scenario',
      'shop/model.yaml',
      '--out',
      'to/log.yaml',
    );
    expect(await expectStatus(0, 'run', 'to/log.yaml')).toContain('linearizable (shelf');
  });

  it('is studied with a model', NIGHTLY, async () => {
    const protocols = [{ protocol: './stock.mjs', check: BY_MODEL, options: { oversell: true } }];
    const fields = {
      trace: { file: '../log.csv' },
      protocols,
      set: { nodes: 1 },
      clients: STOCK_FIELDS.clients,
      seeds: 2,
    };
    place.write('log.csv', LOG);
    const study = place.write('shop/study.yaml', JSON.stringify({ name: 'shop', ...fields }));
    expect(await expectStatus(1, 'study', study, '--out', 'results')).toMatch(/^✗ [^]*violations\n.* 2 of 2\n/);
  });
});

it('workers load the model', NIGHTLY, async () => {
  await expectStatus(0, 'fuzz', 'shop/model.yaml', '--runs', '20', '--workers', '2');
  await expectStatus(1, 'fuzz', 'shop/model.yaml', '--runs', '20', '--workers', '2', ...BROKEN);
});

it('an exported test fails until the bug is fixed', NIGHTLY, async () => {
  for (const [i, { target }] of FORMS.entries()) {
    await expectStatus(1, 'fuzz', ...target, ...BROKEN);
    const { stdout: test } = await place.run(['export', latestRepro(), '--to', 'test']);
    place.write(`broken-${i}.test.ts`, test);
    place.write(
      `fixed-${i}.test.ts`,
      test.replaceAll(/(oversell'?: '?)true/g, '$1false').replace('runs: 200', 'runs: 5'),
    );
  }
  const testResults = vitestResults(place);
  expect(testResults).toHaveLength(2 * FORMS.length);
  for (const { name, message, assertionResults } of testResults) {
    const failures = assertionResults.map(({ failureMessages }) => failureMessages.join());
    expect(failures, `${name}: ${message}`).toEqual([name.includes('broken-') ? expect.stringContaining('take') : '']);
  }
});

it.each(['history.jsonl', 'history.edn'])("check gives a run's verdict for its %s", async (file) => {
  await expectStatus(0, 'run', 'shop/model.yaml', '--history', file);
  await expectStatus(0, 'check', file, '--model', 'shop/model.mjs');
  await expectStatus(1, 'run', 'shop/model.yaml', '--history', file, ...BROKEN);
  expect(await expectStatus(1, 'check', file, '--model', 'shop/model.mjs')).toContain('→ -1');
});

it('a refusal that the model accepts is an answer, and no stall', async () => {
  const operations = [{ request: 'take', args: { part: 'bolts', count: 1 } }];
  const clients = { ...STOCK_FIELDS.clients, operations };
  writeStockYaml(place, 'shop/empty.yaml', { check: BY_MODEL, clients, until: '2s', progress: '500ms' });
  await expectStatus(0, 'fuzz', 'shop/empty.yaml', '--runs', '10');
});

it.each([
  [{ ...BY_MODEL, model: './missing.mjs' }, 'missing.mjs'],
  [{ ...BY_MODEL, model: './rule.mjs' }, 'model'],
  [{ history: './model.mjs' }, 'function'],
  [[BY_MODEL], 'for several rules, use properties'],
  [{ ...BY_MODEL, consistency: 'causal' }, 'Only linearizable and sequential'],
])('%j is refused', async (check, text) => {
  writeStockYaml(place, 'shop/bad.yaml', { check });
  expect(await expectStatus(2, 'run', 'shop/bad.yaml')).toContain(text);
});
