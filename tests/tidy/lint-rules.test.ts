import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { sourceModules } from '../../bin/build-stamp.js';
import { INEXACT_MATH } from '../../base/poison-globals.js';
import { folderOrder } from '../../tools/folder-order.js';
import { extensionEntries, mayImport } from '../../tools/module-imports.js';

const root = fileURLToPath(new URL('../../', import.meta.url));

type Snippet = readonly [path: string, code: string];

/** Lints the snippets in one run, as files of an otherwise empty checkout. Returns the rules that each one breaks. */
function lint(snippets: readonly Snippet[]): Map<string, string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-lint-'));
  for (const file of ['oxlint.config.js', 'tools/module-imports.js', 'tools/folder-order.js', 'package.json'])
    cpSync(root + file, join(folder, file));
  symlinkSync(`${root}node_modules`, join(folder, 'node_modules'));
  const files = snippets.map(([path, code], i) => {
    const file = path.replace('/x.', `/x${i}.`);
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), code);
    return file;
  });
  const argv = [`${root}node_modules/oxlint/bin/oxlint`, '--config', 'oxlint.config.js', '--format', 'json', ...files];
  const { stdout } = spawnSync(process.execPath, argv, { cwd: folder, encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  const { diagnostics } = JSON.parse(stdout) as { diagnostics: { filename: string; code?: string }[] };
  const rulesIn = (file: string): string[] =>
    diagnostics
      .filter(({ filename }) => filename === file)
      .map(({ code }) => /\((.*)\)/.exec(code ?? '')?.[1] ?? 'syntax error')
      .filter((rule) => rule !== 'no-unused-vars');
  return new Map(snippets.map((snippet, i) => [snippet.join(), rulesIn(files[i]!)]));
}

type Case = readonly [rule: string, path: string, breaks: string, keeps: string];

const sandbox = [
  'base/x.ts',
  'analysis/diagnosis/x.ts',
  'engine/x.ts',
  'protocols/raft/x.ts',
  'checkers/x.ts',
  'harness/x.ts',
  'scenarios/x.ts',
  'analysis/search/x.ts',
];
const everywhere = (rule: string, breaks: string, keeps: string): Case[] =>
  sandbox.map((path) => [rule, path, breaks, keeps] as const);

// oxfmt-ignore
const globals = [
  'Date.now()', 'performance.now()', 'crypto.randomUUID()', 'globalThis.x', 'process.pid', 'new Intl.Collator()',
  'setTimeout(f, 1)', 'setInterval(f, 1)', 'setImmediate(f)', 'queueMicrotask(f)', 'fetch("")', 'eval("1")',
  'new WeakRef({})', 'new FinalizationRegistry(f)', 'new SharedArrayBuffer(1)', 'console.log(1)', 'window.x',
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
    'analysis/report/html/x.tsx',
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
    'analysis/search/x.ts',
    'export const x = list.toSorted();',
    'export const x = list.toSorted(byTime);',
  ],
  ['no-restricted-syntax', 'engine/x.ts', 'export const M = Math;', 'export const m = Math.max(1, 2);'],
  ['no-restricted-syntax', 'engine/x.ts', 'export const x = Math[name](2);', 'export const x = table[name](2);'],
  ['no-restricted-syntax', 'engine/x.ts', 'export const x = import.meta.url;', 'export const x = file;'],
];

const ownTable = `import { FS_CONSTANTS } from './linux-constants.js';`;
const platforms: Case[] = [
  ['no-restricted-imports', 'programs/system/x.ts', `import { constants } from 'node:fs';`, ownTable],
  ['no-restricted-imports', 'programs/wasm/x.ts', `import { constants as numbers } from 'node:os';`, ownTable],
  ['no-restricted-imports', 'programs/x.ts', `import { getSystemErrorMap } from 'node:util';`, ownTable],
  ['no-restricted-imports', 'programs/web/services/x.ts', `import { constants } from 'node:fs';`, ownTable],
  ['no-restricted-imports', 'base/node/x.ts', `import { constants } from 'node:fs';`, `import fs from 'node:fs';`],
  ['no-restricted-properties', 'programs/x.ts', 'export const x = fs.constants.O_SYNC;', 'export const x = fs.open;'],
];

const waiting: Case[] = ['engine/x.ts', 'protocols/raft/x.ts'].flatMap((path): Case[] => [
  ['no-restricted-syntax', path, 'export async function f() {}', 'export function f() {}'],
  ['no-restricted-syntax', path, 'export const f = async () => {};', 'export const f = () => {};'],
  ['no-restricted-syntax', path, 'export const x = await y;', 'export const x = y;'],
  ['no-restricted-syntax', path, 'export const x = Promise.resolve(1);', 'export const x = 1;'],
]);

const named: Case[] = [...sandbox, 'host/cli/x.ts', 'visualizer/app/x.tsx', 'tests/x.test.ts', 'bench/x.ts'].flatMap(
  (path): Case[] => [
    ['no-restricted-syntax', path, 'export default 4;', 'export const four = 4;'],
    ['no-restricted-syntax', path, 'const four = 4; export { four as default };', 'const four = 4; export { four };'],
  ],
);

const imports: Case[] = [
  ...everywhere('module-imports', `import fs from 'node:fs';`, `import { x } from './y.js';`),
  ...everywhere('module-imports', `import { x } from 'splitbrain';`, `import { x } from './y.js';`),
  ...everywhere('module-imports', `export const x = import('./y.js');`, `export { x } from './y.js';`),
  ...everywhere('module-imports', `import { chunk } from 'lodash';`, `import { x } from './y.js';`),
  ...Object.entries(mayImport).flatMap(([module, { modules, types = [] }]) =>
    [...Object.keys(mayImport), 'tests', 'bench']
      .filter((target) => ![module, ...modules, ...types].includes(target))
      .map((target): Case => {
        const path = posix.relative(module, `${target}/y.js`).replace(/^(?!\.)/, './');
        return ['module-imports', `${module}/x.ts`, `import type { X } from '${path}';`, `import { x } from './y.js';`];
      }),
  ),
  ['no-restricted-globals', 'programs/web/self/x.ts', 'export const x = Date.now();', 'export const x = 0;'],
  ['no-restricted-globals', 'teaching/x.ts', 'export const x = document.title;', 'export const x = 0;'],
  ['module-imports', 'visualizer/x.ts', `import fs from 'node:fs';`, `import { x } from '../engine/index.js';`],
  ['module-imports', 'host/cli/x.ts', `import { x } from 'splitbrain/checkers';`, `import fs from 'node:fs';`],
  [
    'module-imports',
    'programs/system/x.ts',
    `import type { X } from '../javascript/y.js';`,
    `import { x } from './host.js';`,
  ],
  ['module-imports', 'engine/x.ts', `import { x } from 'yaml';`, `import { produce } from 'immer';`],
  ['module-imports', 'engine/x.ts', `import { x } from '../checkers/index.js';`, `import { x } from './trace/log.js';`],
  ['module-imports', 'engine/x.ts', `export * from '../protocols/raft/protocol.js';`, `export * from './time.js';`],
  ['module-imports', 'engine/x.ts', `export type X = import('../harness/x.js').X;`, `export type X = number;`],
  ['module-imports', 'engine/trace/x.ts', `import { x } from '../../harness/x.js';`, `import { x } from '../time.js';`],
  [
    'module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../zab/x.js';`,
    `import { x } from '../parts/ring.js';`,
  ],
  ['module-imports', 'protocols/raft/x.ts', `import type { X } from '../zab/x.js';`, `import { x } from './log.js';`],
  ['module-imports', 'protocols/parts/x.ts', `import { x } from '../raft/x.js';`, `import { x } from './ring.js';`],
  [
    'module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../../checkers/index.js';`,
    `import { x } from '../../engine/index.js';`,
  ],
  [
    'module-imports',
    'protocols/raft/x.ts',
    `import { x } from '../../engine/time.js';`,
    `import { x } from '../../engine/index.js';`,
  ],
  [
    'module-imports',
    'protocols/raft/engine/x.ts',
    `import { x } from '../../../engine/time.js';`,
    `import { x } from '../engine/y.js';`,
  ],
  [
    'module-imports',
    'checkers/x.ts',
    `import { x } from '../engine/history.js';`,
    `import type { X } from '../engine/history.js';`,
  ],
  [
    'module-imports',
    'checkers/x.ts',
    `import { type X, y } from '../engine/history.js';`,
    `import { type X } from '../engine/history.js';`,
  ],
  [
    'module-imports',
    'checkers/x.ts',
    `import type { X } from '../protocols/raft/protocol.js';`,
    `import { x } from './values.js';`,
  ],
  ['module-imports', 'host/api/x.ts', `import { x } from 'zod';`, `import { test } from 'vitest';`],
  [
    'module-imports',
    'analysis/report/x.tsx',
    `import { signal } from '@preact/signals';`,
    `import { h } from 'preact';`,
  ],
  [
    'module-imports',
    'analysis/search/x.ts',
    `import type { X } from '../../harness/run/run.js';`,
    `import { x } from '../../harness/search-entry.js';`,
  ],
  ['module-imports', 'visualizer/x.ts', `import { x } from 'yaml';`, `import { signal } from '@preact/signals';`],
];

const folders = Object.entries(folderOrder).flatMap(([module, order]) =>
  order.slice(1).flatMap((higher, i): Case[] => {
    const lower = order[i]!;
    const upward = `import { x } from '../${higher}/y.js';`;
    return [
      ['module-imports', `${module}/${lower}/x.ts`, upward, `import type { X } from '../${higher}/y.js';`],
      [
        'module-imports',
        `${module}/${higher}/x.ts`,
        `import { x } from '../new/y.js';`,
        `import { x } from '../${lower}/y.js';`,
      ],
    ];
  }),
);

const entries = extensionEntries.flatMap((entry): Case[] => {
  const [allowed, sibling] = [entry, posix.join(posix.dirname(entry), 'y.js')].map((file) => `'../../${file}'`);
  return [
    ['module-imports', 'host/cli/x.ts', `import { x } from ${sibling};`, `import { x } from ${allowed};`],
    ['module-imports', 'host/cli/x.ts', `export const x = import(${sibling});`, `export const x = import(${allowed});`],
    ['module-imports', 'host/cli/x.ts', `export { x } from ${sibling};`, `import type { X } from ${sibling};`],
  ];
});

const typed: Case[] = [
  ['no-floating-promises', 'host/cli/x.ts', 'Promise.resolve();', 'void Promise.resolve();'],
  ['no-misused-promises', 'host/cli/x.ts', '[1].forEach(async () => {});', '[1].forEach(() => {});'],
  ['await-thenable', 'host/cli/x.ts', 'export const x = await 1;', 'export const x = await Promise.resolve();'],
  [
    'switch-exhaustiveness-check',
    'engine/x.ts',
    'export function f(x: 1 | 2) { switch (x) { case 1: } }',
    'export function f(x: 1) { switch (x) { case 1: } }',
  ],
];

const UNRESTRICTED = `import fs from 'node:fs'; import { x } from '../engine/kernel.js'; export const y = [fs, x, Date.now(), 2 ** 3];`;
const unrestricted = ['tests/x.test.ts', 'bench/x.ts'].map((path): Snippet => [path, UNRESTRICTED]);
const groups = Object.entries({
  determinism,
  platforms,
  waiting,
  'named exports': named,
  'import rules': imports,
  'order of folders': folders,
  'entry files of the code for programs': entries,
  types: typed,
});

let broken: Map<string, string[]>;
const rulesBroken = (...snippet: Snippet): string[] | undefined => broken.get(snippet.join());
beforeAll(() => {
  const cases = groups.flatMap(([, group]) => group);
  broken = lint([
    ...cases.flatMap(([, path, ...codes]) => codes.map((code): Snippet => [path, code])),
    ...unrestricted,
  ]);
});

describe.each(groups)('%s', (_name, cases) => {
  it.each(cases)('%s in %s: %s', (rule, path, breaks, keeps) => {
    expect(rulesBroken(path, breaks)).toContain(rule);
    expect(rulesBroken(path, keeps)).toEqual([]);
  });
});

it('has import rules for every module in the tree', () => {
  const folders = new Set(Object.keys(mayImport).map((module) => module.split('/')[0]));
  expect(folders).toEqual(new Set(sourceModules()));
});

it.each(Object.entries(folderOrder))('orders every folder of %s', (module, order) => {
  const children = readdirSync(root + module, { withFileTypes: true });
  const present = children.filter((child) => child.isDirectory()).map(({ name }) => name);
  expect(order.toSorted()).toEqual(present.sort());
});

it.each(extensionEntries)('lists %s as an entry file, which exists', (entry) => {
  expect(existsSync(root + entry.replace(/js$/, 'ts'))).toBe(true);
});

it('lets imports between top-level folders point only one way', () => {
  const folderOf = (module: string) => module.split('/')[0];
  const order = Object.keys(mayImport).map(folderOf);
  const rank = (module: string) => order.indexOf(folderOf(module));
  const upward = Object.entries(mayImport).flatMap(([from, { modules, types = [] }]) =>
    [...modules, ...types].filter((to) => rank(to) > rank(from)).map((to) => `${from} may import ${to}`),
  );
  expect(upward).toEqual([]);
});

it('documents the same import rules in the architecture page', () => {
  const page = readFileSync(new URL('../../docs/internals/architecture.md', import.meta.url), 'utf8');
  const names = Object.keys(mayImport);
  for (const [name, { modules, types = [] }] of Object.entries(mayImport)) {
    const others = names.slice(0, names.indexOf(name)).filter((above) => !modules.includes(above));
    const listed = [...modules, ...types.map((module) => `${module} (types only)`)].join(', ') || 'nothing';
    const isMost = modules.length >= 4 && others.length < modules.length;
    const allowed = isMost ? `all above${others.length === 0 ? '' : ` except ${others.join(', ')}`}` : listed;
    expect(page).toMatch(new RegExp(`^\\| \`${name}/\` \\| .* \\| ${allowed.replaceAll(/[()]/g, '\\$&')} \\|$`, 'm'));
  }
});

it.each(unrestricted)('lets %s import anything and read the clock', (path, code) => {
  expect(rulesBroken(path, code)).toEqual([]);
});
