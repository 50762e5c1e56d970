import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { loadExports } from '../../../../host/input/loading/load-code.js';
import { folderWith, printed, runPrograms } from '../../programs.js';

// The checkout has TypeScript's compiler, which would be found from every folder.
vi.mock('../../../../programs/javascript/loader/typescript/compiler.js', async (original) => ({
  ...(await original<object>()),
  compilerFor: () => undefined,
}));

const TSC = join(import.meta.dirname, '../../../../node_modules/typescript-native/bin/tsc');
const NEEDS = 'needs the compiler of TypeScript 4.7 to 6, which is not installed';

const config = (options: object): string =>
  JSON.stringify({ compilerOptions: { module: 'commonjs', lib: ['es5'], types: [], strict: false, ...options } });
const ASSIGNED_FIELDS = `class Base { size = 1; }
  class Derived extends Base { size!: number; doubled = this.n * 2; constructor(private n: number) { super(); } }`;
const DECORATED = 'const count = (...args: unknown[]) => void (given = args.length);\nclass A { @count m() {} }';

describe('without the compiler, a program', () => {
  test.each<[string, Record<string, string>]>([
    [
      'CommonJS, assigned fields and enums',
      {
        'main.ts': `console.log('before the imports');
          import { Level, unit, type Cents } from './types';
          import { Codes } from 'codes';
          declare global { namespace Express { interface Request { user: string } } }
          ${ASSIGNED_FIELDS}
          console.log(Level.High, unit, Codes.Ok, JSON.stringify(new Derived(2)));`,
        'types.ts': `console.log('types'); export const unit = 'c'; export type Cents = number;
          export const enum Level { High = 3 }`,
        'node_modules/codes/index.js': 'exports.Codes = { Ok: 200 };',
        'tsconfig.json': config({ target: 'es2020', experimentalDecorators: true, emitDecoratorMetadata: true }),
      },
    ],
    [
      'JSX with a factory',
      {
        'main.ts': `import { page } from './page'; console.log(JSON.stringify(page));`,
        'page.tsx': 'const h = (...parts: unknown[]) => parts; export const page = <p id="a">b {1}</p>;',
        'tsconfig.json': config({ target: 'es2022', jsx: 'react', jsxFactory: 'h' }),
      },
    ],
    [
      'JSX with a runtime',
      {
        'main.ts': `import { page } from './page'; console.log(JSON.stringify(page));`,
        'page.tsx': 'export const page = <p id="a" key="k">b {1}</p>;',
        'node_modules/view/jsx-runtime.js': 'exports.jsx = exports.jsxs = (...parts) => parts;',
        'tsconfig.json': config({ target: 'es2022', jsx: 'react-jsx', jsxImportSource: 'view' }),
      },
    ],
  ])('with %s prints what the output of tsc does', async (_, files) => {
    const folder = folderWith(files);
    const simulated = printed(await runPrograms({}, { define: { programs: join(folder, 'main.ts') } }));
    const node = (...args: string[]): string => execFileSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
    node(TSC, '--noCheck', '--outDir', 'out');
    expect(simulated).toEqual(node('out/main.js').trimEnd().split('\n'));
  });

  test('has the lines and columns of its source', async () => {
    const files = { 'main.ts': 'export {};\nconst a: unknown = null!.x;', 'tsconfig.json': config({}) };
    const { result } = await runPrograms(files);
    expect(result.violations[0]!.stack![0]).toMatchObject({ line: 2, column: 26 });
  });

  test.each([
    [DECORATED, `main.ts:2: a decorator ${NEEDS}`],
    ['class A {\n  accessor size = 1;\n}', `main.ts:2: an accessor field ${NEEDS}`],
    ['\nnamespace A { export namespace B { export const c = 1; } }', `main.ts:2: a namespace with values ${NEEDS}`],
    ['console.log(Level.High);', `main.ts: Level, which may be a const enum of another file, ${NEEDS}`],
  ])('is refused for %s', async (main, message) => {
    await expect(runPrograms({ 'main.ts': main, 'tsconfig.json': config({}) })).rejects.toMatchObject({
      message: expect.stringContaining(message),
      hint: 'run npm install --save-dev typescript@6',
    });
  });

  test('can have a using declaration, which Node runs itself', async () => {
    const main = '{ using file: Disposable = { [Symbol.dispose]: () => console.log(2) }; console.log(1); }';
    expect(printed(await runPrograms({ 'main.ts': main, 'tsconfig.json': config({}) }))).toEqual(['1', '2']);
  });

  test('beside TypeScript 7 is told to add version 6 under another name', async () => {
    const files = { 'main.ts': DECORATED, 'node_modules/typescript/package.json': '{ "version": "7.0.2" }' };
    await expect(runPrograms(files)).rejects.toMatchObject({
      hint: expect.stringMatching(/TypeScript 7\.0\.2, .* npm install --save-dev typescript-6@npm:typescript@6 /),
    });
  });

  test('with a syntax error gets that error', async () => {
    await expect(runPrograms({ 'main.ts': '/** {@link a} */\nconst a: = 1;' })).rejects.toThrow(
      'main.ts:2:10: syntax error: Unexpected token',
    );
  });
});

describe('without the compiler, a scenario file', () => {
  const load = (main: string, options: object) =>
    loadExports(join(folderWith({ 'main.ts': main, 'tsconfig.json': config(options) }), 'main.ts'));

  test.each([
    ['assigned fields', `${ASSIGNED_FIELDS} export const given = new Derived(2).doubled;`, { target: 'es2020' }, 4],
    ['a parameter property', 'class A { constructor(readonly n: number) {} } export const given = new A(2).n;', {}, 2],
    ['an experimental decorator', `export let given = 0; ${DECORATED}`, { experimentalDecorators: true }, 3],
    ['a using declaration', 'export let given = 0; { using a = { [Symbol.dispose]: (): number => given++ }; }', {}, 1],
    ['the word "using" in a string', `export const given = 'using quorum: 3';`, {}, 'using quorum: 3'],
  ])('can have %s', async (_, main, options, expected) => {
    expect((await load(main, options))['given']).toBe(expected);
  });

  test('is refused for a standard decorator', async () => {
    await expect(load(`export let given = 0; ${DECORATED}`, {})).rejects.toMatchObject({
      message: expect.stringContaining(`main.ts:2: a decorator ${NEEDS}`),
      hint: 'run npm install --save-dev typescript@6',
    });
  });
});
