import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

const yaml = 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\n';

describe('seeds', () => {
  const digest = async (...seed: string[]): Promise<string> => {
    const { status, stdout } = await place.run(['run', 'raft/happy-path', '--set', 'until=1s', ...seed, '--json']);
    expect(status).toBe(0);
    return (JSON.parse(stdout) as { readonly digest: string }).digest;
  };
  it('can be negative numbers', async () => expect(await digest('--seed', '-5')).toBe(await digest('--seed=-5')));
  it('are equal if they differ only in Unicode normalisation', async () =>
    expect(await digest('--seed', 'caf\u00e9')).toBe(await digest('--seed', 'cafe\u0301')));
});

describe('scenario files', () => {
  const typescript = (more = ''): string => `import { seconds } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';
import { raft } from 'splitbrain/protocols/raft';
export const mine = defineScenario({ protocol: raft, name: 'mine', summary: 'Short.', nodes: 3, until: seconds(1) });
${more}`;

  it('in YAML, TypeScript and on standard input give the same run', async () => {
    place.write('mine.yaml', yaml);
    place.write('mine.ts', typescript());
    const digests = [
      await place.run(['run', 'mine.yaml', '--json']),
      await place.run(['run', 'mine.ts', '--json']),
      await place.run(['run', '-', '--json'], { input: yaml }),
    ].map(({ stdout }) => (JSON.parse(stdout) as { readonly digest: string }).digest);
    expect(new Set(digests).size).toBe(1);
  });
  it.each([
    ['syntax', 'export const a = ;\n', /^splitbrain: syntax\.ts:1:\d+: .*syntax error/],
    ['throws', '\nthrow new Error("boo");\nexport {};\n', /^splitbrain: throws\.ts:2:\d+: .*it threw Error: boo/],
    ['none', 'export const a = 1;\n', /none\.ts exports no scenario\n.*got a/],
    [
      'two',
      typescript('export const other = { ...mine, name: "other" };'),
      /two\.ts exports 2 scenarios \(mine, other\)/,
    ],
    [
      'nowhere',
      "\nimport { raft } from 'splitbrain/protocols/rft';\nexport const a = raft;\n",
      /nowhere\.ts:2:23: .*\n  did you mean splitbrain\/protocols\/raft\?/,
    ],
  ])('in TypeScript: %s', async (name, text, message) => {
    place.write(`${name}.ts`, text);
    expect(await place.refusal(['run', `${name}.ts`])).toMatch(message);
  });
  it('must name nodes that exist', async () => {
    place.write('target.yaml', `${yaml}faults:\n  - {do: crash, target: n9, at: 10ms}\n`);
    expect(await place.refusal(['run', 'target.yaml'])).toMatch(/target\.yaml:7:25: .*"n9"/);
  });
});

it.each([
  [['run', 'raft', '--set', 'clients.timeout=500'], '--set clients.timeout: expected a duration with a unit'],
  [
    ['cap', 'raft/happy-path', '--vary', 'clients.timeout=1s,500'],
    '--vary clients.timeout: expected a duration with a unit',
  ],
  [
    ['fuzz', 'bare.yaml'],
    'bare.yaml:7:35: faults.0.for: expected a duration with a unit, such as 2000ms or 2000us, got 2000',
  ],
])('refuses a duration without a unit in %j', async (words, message) => {
  place.write('bare.yaml', `${yaml}faults:\n  - { do: pause, target: n1, for: 2000 }\n`);
  expect(await place.refusal(words)).toContain(message);
});
