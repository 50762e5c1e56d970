import { readFileSync } from 'node:fs';
import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';
import { describe, expect, it } from 'vitest';
import { sourceModules } from '../../bin/build-stamp.js';
import { mayImport } from '../../eslint.config.js';
import { INEXACT_MATH } from '../../node/jobs/poison.js';

// The snippets exist only in memory and belong to no TypeScript project, so type-aware rules are disabled.
const eslint = new ESLint({
  overrideConfig: [
    { languageOptions: { parserOptions: { projectService: false } } },
    tseslint.configs.disableTypeChecked,
  ],
});

async function rulesBroken(path: string, code: string): Promise<string[]> {
  const [result] = await eslint.lintText(code, { filePath: path });
  const messages = result!.messages.filter(({ severity }) => severity === 2);
  const parsing = messages.find(({ fatal }) => fatal);
  if (parsing !== undefined) throw new Error(`${path}: ${parsing.message}`);
  return messages.map(({ ruleId }) => ruleId!).filter((rule) => rule !== '@typescript-eslint/no-unused-vars');
}

type Case = readonly [rule: string, path: string, breaks: string, keeps: string];

const sandbox = ['engine/x.ts', 'protocols/raft/x.ts', 'checkers/x.ts', 'scenarios/x.ts', 'search/x.ts'];
const everywhere = (rule: string, breaks: string, keeps: string): Case[] =>
  sandbox.map((path) => [rule, path, breaks, keeps] as const);

const globals = [
  ...['Date.now()', 'performance.now()', 'crypto.randomUUID()', 'globalThis.x', 'process.pid', 'new Intl.Collator()'],
  ...['setTimeout(f, 1)', 'setInterval(f, 1)', 'setImmediate(f)', 'queueMicrotask(f)', 'fetch("")', 'eval("1")'],
  ...['new WeakRef({})', 'new FinalizationRegistry(f)', 'new SharedArrayBuffer(1)', 'console.log(1)', 'window.x'],
];
const exact = ['abs', 'ceil', 'clz32', 'floor', 'fround', 'imul', 'max', 'min', 'round', 'sign', 'sqrt', 'trunc'];
const locale = ['a.localeCompare(b)', 'n.toLocaleString()', 's.toLocaleUpperCase()', 's.toLocaleLowerCase()'];

const determinism: Case[] = [
  ...everywhere('no-restricted-globals', 'export const x = Date.now();', 'export const x = node.monotonic();'),
  ...globals.map((use): Case => [
    'no-restricted-globals',
    'engine/x.ts',
    `export const x = ${use};`,
    'export const x = 1;',
  ]),
  ...['document.title', 'process.pid'].map((use): Case => [
    'no-restricted-globals',
    'report/html/x.tsx',
    `export const x = ${use};`,
    'export const x = <p>1</p>;',
  ]),
  ...everywhere('no-restricted-properties', 'export const x = Math.random();', 'export const x = random.unit("x");'),
  ...INEXACT_MATH.map((name): Case => {
    const kept = `export const x = ${exact.map((one) => `Math.${one}(1)`).join(' + ')};`;
    return ['no-restricted-properties', 'protocols/raft/x.ts', `export const x = Math.${name}(1);`, kept];
  }),
  [
    'no-restricted-properties',
    'engine/x.ts',
    'export const { random } = { ...Math, ...{} }, { log } = Math;',
    'export const { max } = box;',
  ],
  ...locale.map((use): Case => [
    'no-restricted-properties',
    'checkers/x.ts',
    `export const x = ${use};`,
    'export const x = a < b;',
  ]),
  ...everywhere('no-restricted-syntax', 'export const x = 2 ** 3;', 'export const x = 2 * 2 * 2;'),
  ['no-restricted-syntax', 'engine/x.ts', 'let x = 2; x **= 3;', 'export let x = 2; x *= 3;'],
  ...everywhere(
    'no-restricted-syntax',
    'export const x = list.sort();',
    'export const x = list.sort((a, b) => a - b);',
  ),
  [
    'no-restricted-syntax',
    'search/x.ts',
    'export const x = list.toSorted();',
    'export const x = list.toSorted(byTime);',
  ],
  ['no-restricted-syntax', 'engine/x.ts', 'export const M = Math;', 'export const m = Math.max(1, 2);'],
  ['no-restricted-syntax', 'engine/x.ts', 'export const x = Math[name](2);', 'export const x = table[name](2);'],
  ['no-restricted-syntax', 'engine/x.ts', 'export const x = import.meta.url;', 'export const x = file;'],
];

const waiting: Case[] = ['engine/x.ts', 'protocols/raft/x.ts'].flatMap((path): Case[] => [
  ['no-restricted-syntax', path, 'export async function f() {}', 'export function f() {}'],
  ['no-restricted-syntax', path, 'export const f = async () => {};', 'export const f = () => {};'],
  ['no-restricted-syntax', path, 'export const x = await y;', 'export const x = y;'],
  ['no-restricted-syntax', path, 'export const x = Promise.resolve(1);', 'export const x = 1;'],
]);

const named: Case[] = [...sandbox, 'cli/x.ts', 'visualizer/app/x.tsx', 'tests/x.test.ts', 'bench/x.ts'].flatMap(
  (path): Case[] => [
    ['no-restricted-syntax', path, 'export default 4;', 'export const four = 4;'],
    ['no-restricted-syntax', path, 'const four = 4; export { four as default };', 'const four = 4; export { four };'],
  ],
);

const imports: Case[] = [
  ...everywhere('layers/module-imports', `import fs from 'node:fs';`, `import { x } from './y.js';`),
  ...everywhere('layers/module-imports', `import { x } from 'splitbrain';`, `import { x } from './y.js';`),
  ...everywhere('layers/module-imports', `export const x = import('./y.js');`, `export { x } from './y.js';`),
  ...everywhere('layers/module-imports', `import { chunk } from 'lodash';`, `import { x } from './y.js';`),
  ['layers/module-imports', 'visualizer/x.ts', `import fs from 'node:fs';`, `import { x } from '../engine/index.js';`],
  ['layers/module-imports', 'cli/x.ts', `import { x } from 'splitbrain/checkers';`, `import fs from 'node:fs';`],
  ['layers/module-imports', 'engine/x.ts', `import { x } from 'yaml';`, `import { produce } from 'immer';`],
  [
    'layers/module-imports',
    'engine/x.ts',
    `import { x } from '../checkers/index.js';`,
    `import { x } from './trace/log.js';`,
  ],
  [
    'layers/module-imports',
    'engine/x.ts',
    `export * from '../protocols/raft/protocol.js';`,
    `export * from './time.js';`,
  ],
  ['layers/module-imports', 'engine/x.ts', `export type X = import('../search/x.js').X;`, `export type X = number;`],
  [
    'layers/module-imports',
    'engine/trace/x.ts',
    `import { x } from '../../search/x.js';`,
    `import { x } from '../time.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../zab/x.js';`,
    `import { x } from '../parts/ring.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/raft/x.ts',
    `import type { X } from '../zab/x.js';`,
    `import { x } from './log.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/parts/x.ts',
    `import { x } from '../raft/x.js';`,
    `import { x } from './ring.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../../checkers/index.js';`,
    `import { x } from '../../engine/index.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../../engine/time.js';`,
    `import { x } from '../../engine/index.js';`,
  ],
  [
    'layers/module-imports',
    'protocols/raft/engine/x.ts',
    `import { x } from '../../../engine/time.js';`,
    `import { x } from '../engine/y.js';`,
  ],
  [
    'layers/module-imports',
    'checkers/x.ts',
    `import { x } from '../engine/history.js';`,
    `import type { X } from '../engine/history.js';`,
  ],
  [
    'layers/module-imports',
    'checkers/x.ts',
    `import { type X, y } from '../engine/history.js';`,
    `import { type X } from '../engine/history.js';`,
  ],
  [
    'layers/module-imports',
    'checkers/x.ts',
    `import type { X } from '../protocols/raft/protocol.js';`,
    `import { x } from './values.js';`,
  ],
  [
    'layers/module-imports',
    'scenarios/x.ts',
    `import { x } from '../search/index.js';`,
    `import { raft } from '../protocols/raft/protocol.js';`,
  ],
  [
    'layers/module-imports',
    'scenarios/x.ts',
    `import { x } from '../cli/main.js';`,
    `import { x } from '../checkers/index.js';`,
  ],
  [
    'layers/module-imports',
    'search/x.ts',
    `import { x } from '../visualizer/x.js';`,
    `import { x } from '../scenarios/index.js';`,
  ],
  [
    'layers/module-imports',
    'search/x.ts',
    `import { x } from '../tests/x.js';`,
    `import { x } from '../engine/index.js';`,
  ],
  [
    'layers/module-imports',
    'cli/x.ts',
    `import { x } from '../bench/x.js';`,
    `import { x } from '../report/embed/embed-run.js';`,
  ],
  [
    'layers/module-imports',
    'cli/x.ts',
    `import { x } from '../visualizer/app/x.js';`,
    `import { x } from '../search/index.js';`,
  ],
  ['layers/module-imports', 'cli/x.ts', `import { x } from '../api/testing.js';`, `import { x } from './y.js';`],
  [
    'layers/module-imports',
    'api/x.ts',
    `import { x } from '../visualizer/app/app.js';`,
    `import { x } from '../node/terminal.js';`,
  ],
  ['layers/module-imports', 'api/x.ts', `import { x } from 'zod';`, `import { test } from 'vitest';`],
  [
    'layers/module-imports',
    'report/html/x.tsx',
    `import { x } from '../../visualizer/app/theme.js';`,
    `import { x } from '../../search/index.js';`,
  ],
  [
    'layers/module-imports',
    'report/html/x.tsx',
    `import { signal } from '@preact/signals';`,
    `import { h } from 'preact';`,
  ],
  [
    'layers/module-imports',
    'node/x.ts',
    `export * from '../cli/main.js';`,
    `export * from '../report/html/cap-page.js';`,
  ],
  [
    'layers/module-imports',
    'visualizer/x.ts',
    `import { x } from '../cli/main.js';`,
    `import { signal } from '@preact/signals';`,
  ],
];

describe.each([
  ['determinism', determinism],
  ['waiting', waiting],
  ['named exports', named],
  ['import rules', imports],
])('%s', (_name, cases) => {
  it.each(cases)('%s in %s: %s', async (rule, path, breaks, keeps) => {
    expect(await rulesBroken(path, breaks)).toContain(rule);
    expect(await rulesBroken(path, keeps)).toEqual([]);
  });
});

it('has import rules for every module in the tree', () => {
  expect(Object.keys(mayImport).sort()).toEqual(sourceModules().sort());
});

it('documents the same import rules in the architecture page', () => {
  const page = readFileSync(new URL('../../docs/internals/architecture.md', import.meta.url), 'utf8');
  for (const [name, { modules, types = [] }] of Object.entries(mayImport)) {
    const allowed = [...modules, ...types.map((module) => `${module} (types only)`)].join(', ') || 'nothing';
    expect(page).toMatch(new RegExp(`^\\| \`${name}/\` \\| .* \\| ${allowed.replaceAll(/[()]/g, '\\$&')} \\|$`, 'm'));
  }
});

it('lets tests and benchmarks import anything and read the clock', async () => {
  const code = `import fs from 'node:fs'; import { x } from '../engine/kernel.js'; export const y = [fs, x, Date.now(), 2 ** 3];`;
  expect(await rulesBroken('tests/x.test.ts', code)).toEqual([]);
  expect(await rulesBroken('bench/x.ts', code)).toEqual([]);
});

it('enables the type-aware rules for promises and switches', async () => {
  const { rules } = await eslint.calculateConfigForFile('cli/main.ts');
  // These rules are disabled for the snippets, so check that they are configured. A misspelt name would be missing.
  expect(Object.keys(rules)).toEqual(
    expect.arrayContaining([
      '@typescript-eslint/no-floating-promises',
      '@typescript-eslint/no-misused-promises',
      '@typescript-eslint/await-thenable',
      '@typescript-eslint/switch-exhaustiveness-check',
    ]),
  );
});
