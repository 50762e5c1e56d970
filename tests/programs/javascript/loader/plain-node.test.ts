import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { folderWith, printed, runPrograms } from '../../programs.js';

type Files = Readonly<Record<string, string>>;

const ENUM = 'console.log("before");\nenum Role { Leader }\nconsole.log(Role[0]);';
const FIELDS = {
  'tsconfig.json': '{ "compilerOptions": { "target": "ES2020", "module": "NodeNext" } }',
  'main.ts': `class Stored { constructor() { Object.assign(this, { term: 7 }); } }
    class Replica extends Stored { term!: number; }
    console.log(new Replica().term);`,
};
const ES_MODULES = { 'package.json': '{ "type": "module" }' };
const VALUE = { ...ES_MODULES, 'value.ts': 'export type Id = number; export const value: Id = 1;' };
const importing = (statement: string): Files => ({ ...VALUE, 'main.ts': `${statement}; console.log(value);` });

async function simulated(line: string, files: Files): Promise<string> {
  const base = join(folderWith({ 'package.json': '{}', ...files }), 'scenario.yaml');
  const run = await runPrograms({}, { define: { base, programs: line } });
  if (run.result.violations.length > 0) throw new Error(run.result.violations[0]!.message);
  return printed(run).join();
}

describe('node main.ts', () => {
  const real = (files: Files): { status: number | null; stdout: string; stderr: string } =>
    spawnSync(process.execPath, ['main.ts'], { cwd: folderWith({ 'package.json': '{}', ...files }), encoding: 'utf8' });

  test.each<[string, Files]>([
    ['class fields, whatever tsconfig.json says', FIELDS],
    ['an import of a type and a value', importing("import { type Id, value } from './value.ts'")],
    [
      'an unused import',
      { ...ES_MODULES, 'a.ts': 'console.log(1); export const a = 1;', 'main.ts': "import { a } from './a.ts';" },
    ],
    [
      'the default export of CommonJS',
      {
        ...ES_MODULES,
        'a.cts': 'exports.__esModule = true; exports.default = 1 as number;',
        'main.ts': "import a from './a.cts'; console.log(a.default);",
      },
    ],
    ['no require beside import', { 'main.ts': "import 'node:fs'; console.log(typeof require);" }],
    [
      'using',
      { ...ES_MODULES, 'main.ts': 'using a: Disposable = { [Symbol.dispose]: () => console.log(2) }; console.log(1);' },
    ],
  ])('prints what Node prints for %s', async (_, files) => {
    const { status, stdout } = real(files);
    expect([0, await simulated('node main.ts', files)]).toEqual([status, stdout.trim().replaceAll('\n', ',')]);
  });

  test.each<[string, Files, RegExp]>([
    ['an enum', { 'main.ts': ENUM }, /main\.ts:2: .*enum is not supported/],
    ['a parameter property', { 'main.ts': 'class A { constructor(private a: number) {} }' }, /parameter property/],
    ['a type that is imported as a value', importing("import { Id, value } from './value.ts'"), /export named 'Id'/],
    [
      'a type that is exported as a value',
      importing("export { Id } from './value.ts'; const value = 1"),
      /export named 'Id'/,
    ],
    ['an import without an extension', importing("import { value } from './value'"), /Cannot find/],
    ['value.js in place of value.ts', importing("import { value } from './value.js'"), /Cannot find/],
    ['JSON without an attribute', { ...importing("import value from './a.json'"), 'a.json': '1' }, /import attribute/],
    ['JSX', { ...importing("import { value } from './a.tsx'"), 'a.tsx': 'export const value = 1;' }, /extension/],
    [
      'import in CommonJS',
      { 'package.json': '{ "type": "commonjs" }', 'main.ts': "import 'node:fs';" },
      /import statement/,
    ],
    [
      'TypeScript in a package',
      { 'node_modules/a/a.ts': 'exports.a = 1;', 'main.ts': "require('a/a.ts');" },
      /node_modules/,
    ],
    [
      'an enum in a worker',
      { 'a.ts': ENUM, 'main.ts': "new (require('worker_threads').Worker)(__dirname + '/a.ts');" },
      /enum/,
    ],
  ])('fails as Node does for %s, which tsx runs', async (_, files, message) => {
    expect(real(files).status).toBe(1);
    await expect(simulated('node main.ts', files)).rejects.toThrow(message);
    await simulated('tsx main.ts', files);
  });
});

test.each([
  ['./main.ts --port 1'],
  ['node --import tsx main.ts'],
  ['NODE_OPTIONS="-r ts-node/register" node main.ts'],
  ['node register.js'],
  ['nodemon main.ts'],
  ['tsx fork.js'],
])('%s compiles TypeScript', async (line) => {
  const files = {
    'main.ts': ENUM,
    'fork.js': "require('child_process').fork('main.ts');",
    'register.js': "require('ts-node/register/index.js'); require('./main');",
    'node_modules/ts-node/register/index.js': '',
  };
  expect(await simulated(line, files)).toBe('before,Leader');
});

test('each command of a line has its own way to run one file', async () => {
  expect(await simulated('tsx main.ts && node main.ts && tsx main.ts', FIELDS)).toBe('7,undefined,7');
});

test('the flag for enums is refused, because Node has removed it', async () => {
  await expect(simulated('node --experimental-transform-types main.ts', FIELDS)).rejects.toThrow('is not supported');
});
