import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { compilerFor } from '../../../../programs/javascript/loader/typescript/compiler.js';
import { folderWith, printed, runPrograms } from '../../programs.js';

const require = createRequire(import.meta.url);
const TSC = join(import.meta.dirname, '../../../../node_modules/typescript-native/bin/tsc');

const config = (options: object): string =>
  JSON.stringify({ compilerOptions: { module: 'commonjs', lib: ['es5'], types: [], strict: false, ...options } });
const LEGACY = config({ target: 'es2021', experimentalDecorators: true, emitDecoratorMetadata: true });
const METADATA = `Reflect.metadata = (key, value) => () => console.log(key, [value].flat().map((type) => type?.name).join());
  const Column = (..._: unknown[]) => {};`;

const run = (folder: string, main = 'main.ts') => runPrograms({}, { define: { programs: join(folder, main) } });

test.each<[string, Record<string, string>]>([
  [
    'decorators, metadata and assigned fields',
    {
      'main.ts': `console.log('before the imports');
        import { Cents, Status, User } from './types';
        ${METADATA}
        class Order {
          @Column status: Status;
          @Column total?: Cents;
          @Column note!: string | null;
          @Column user: User = new User(Level.High);
          @Column upload(file: Uploads.Disk.File, at: Date): void {}
        }
        console.log(JSON.stringify(Object.entries(new Order())));`,
      'types.ts': `console.log('types'); export type Cents = number; export enum Status { Open = 'open' }
        export class User { doubled = this.level * 2; constructor(private level: number) {} }`,
      'ambient.d.ts': 'declare namespace Uploads.Disk { interface File {} } declare const enum Level { High = 3 }',
      'tsconfig.json': LEGACY,
    },
  ],
  [
    'standard decorators, JSX, const enums and defined fields',
    {
      'main.ts': `import { Mode } from 'modes'; import { page } from './page'; import { Box } from './box';
        console.log(Mode.Fast, JSON.stringify(page), Object.keys(new Box(1)).join(), new Box(1).size);`,
      'box.ts': `const twice = (_, { kind }) => ({ init: (n) => kind + n * 2 });
        export class Box { label?: string; @twice accessor size = 2; constructor(readonly id: number) {} }`,
      'page.tsx': 'const h = (...parts: unknown[]) => parts; export const page = <p id="a">b {1}</p>;',
      'node_modules/modes/index.d.ts': 'export const enum Mode { Fast = 4 }',
      'tsconfig.json': config({ target: 'es2022', module: 'nodenext', jsx: 'react', jsxFactory: 'h' }),
    },
  ],
])('%s mean what tsc makes of them', async (_, files) => {
  const folder = folderWith(files);
  const simulated = printed(await run(folder));
  const node = (...args: string[]): string => execFileSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  node(TSC, '--noCheck', '--outDir', 'out');
  expect(simulated).toEqual(node('out/main.js').trimEnd().split('\n'));
});

test("the project's own compiler runs again only after a change to the types", async () => {
  const folder = folderWith({
    'main.ts': `${METADATA} class A { @Column id: Id; }`,
    'tsconfig.json': LEGACY,
    'node_modules/typescript/package.json': '{ "version": "6.0.0" }',
    'node_modules/typescript/index.js': `module.exports = { ...require(${JSON.stringify(require.resolve('typescript'))}) };`,
  });
  const compiles = vi.spyOn(
    require(join(folder, 'node_modules/typescript')) as { createProgram(): void },
    'createProgram',
  );
  const after = async (file: string, text: string) => {
    writeFileSync(join(folder, file), text);
    return [...printed(await run(folder)), compiles.mock.calls.length];
  };
  expect(await after('a.txt', '')).toEqual(['design:type Object', 1]);
  expect(await after('b.txt', '')).toEqual(['design:type Object', 1]);
  expect(await after('id.d.ts', 'type Id = number;')).toEqual(['design:type Number', 2]);
  expect(await after('id.d.ts', 'type Id = string;')).toEqual(['design:type String', 3]);
});

test.each([
  ['5.9.2', '5.9.2'],
  ['7.0.2', '6.0.1'],
])('a project with TypeScript %s and the alias of 6.0.1 is compiled by %s', (own, chosen) => {
  const folder = folderWith({
    'node_modules/typescript/package.json': JSON.stringify({ version: own }),
    'node_modules/typescript-6/package.json': '{ "version": "6.0.1" }',
  });
  expect(compilerFor(folder)?.version).toBe(chosen);
});

test('an exception in code that tsc has moved has the lines of the source', async () => {
  const main = ['const Check = (test: () => void) => test;', 'class A {', '  @Check(() => null!.x) a = 1;', '}'];
  const { result } = await run(folderWith({ 'main.ts': main.join('\n'), 'tsconfig.json': LEGACY }));
  expect(result.violations[0]!.stack![0]).toMatchObject({ line: 3, column: 22 });
});

test('a package that registers a compiler only makes JavaScript find TypeScript files', async () => {
  const folder = folderWith({
    'main.js': `require('ts-node/register'); console.log(require('./a').a, '.ts' in require.extensions);`,
    'a.ts': 'export const a: number = 1;',
    'node_modules/ts-node/register/index.js': 'throw new Error()',
  });
  expect(printed(await run(folder, 'main.js'))).toEqual(['1 true']);
});

const FOR_TS_NODE = { 'ts-node': { compilerOptions: { module: 'commonjs' } } };

test.each([
  ['a file alone', { ...FOR_TS_NODE, compilerOptions: { module: 'esnext' } }],
  [
    'a whole project',
    { ...FOR_TS_NODE, compilerOptions: { module: 'esnext', emitDecoratorMetadata: true, lib: ['es5'], types: [] } },
  ],
  ['a project that inherits them', { extends: './base.json', compilerOptions: { module: 'esnext' } }],
])('ts-node.compilerOptions override the other options for %s', async (_, config) => {
  const folder = folderWith({
    'main.ts': `import * as make from './make'; console.log(make());`,
    'make.js': `module.exports = () => 'made';`,
    'node_modules/.keep': '',
    'base.json': JSON.stringify(FOR_TS_NODE),
    'tsconfig.json': JSON.stringify(config),
  });
  expect(printed(await run(folder))).toEqual(['made']);
});

test('a section for ts-node does not break a default import in a project that another tool runs', async () => {
  const folder = folderWith({
    'main.ts': `import make from './make'; console.log(make());`,
    'make.js': `module.exports = () => 'made';`,
    'tsconfig.json': JSON.stringify({ ...FOR_TS_NODE, compilerOptions: { module: 'esnext' } }),
  });
  expect(printed(await run(folder))).toEqual(['made']);
});

test('Next.js reads its configuration without SWC', async () => {
  const compiler = 'next/dist/build/next-config-ts/transpile-config.js';
  const folder = folderWith({
    'main.js': `require('${compiler}').transpileConfig({ nextConfigPath: '/data/next.config.ts' })
      .then((config) => console.log(config.default));`,
    'next.config.ts': 'export default 1 as number;',
    [`node_modules/${compiler}`]: 'throw new Error()',
  });
  expect(printed(await run(folder, 'main.js'))).toEqual(['1']);
});
