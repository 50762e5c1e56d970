import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import ts from 'typescript';
import { afterAll, describe, expect, it } from 'vitest';
import { codeVersion } from '../../../host/input/loading/code-version.js';
import { loadExports } from '../../../host/input/loading/load-code.js';
import { Workplace } from '../cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** Each program exports a `result` that depends on how it is compiled. */
const DECORATED = `let given = 0;
function counted(...args: unknown[]): void {
  given = args.length;
}
class Codec {
  @counted
  encode(): void {}
}
export const result = given;
`;
const FIELDS = `class Base {
  size = 1;
}
class Derived extends Base {
  size!: number;
}
export const result = new Derived().size ?? 'erased';
`;

let folders = 0;

function write(files: Record<string, string>, compilerOptions?: object): (name: string) => string {
  const folder = `project-${++folders}`;
  if (compilerOptions !== undefined) place.write(`${folder}/tsconfig.json`, JSON.stringify({ compilerOptions }));
  for (const [name, text] of Object.entries(files)) place.write(`${folder}/${name}`, text);
  return (name) => place.path(`${folder}/${name}`);
}

function resultWithTsc(source: string, options: object): unknown {
  const { options: compilerOptions } = ts.convertCompilerOptionsFromJson(
    { target: 'es2022', ...options, module: 'commonjs' },
    '/',
  );
  const file = write({ 'output.cjs': ts.transpileModule(source, { compilerOptions }).outputText })('output.cjs');
  return createRequire(import.meta.url)(file).result;
}

describe('a scenario file runs as the output of tsc does', () => {
  it.each([
    ['a standard decorator', DECORATED, { target: 'es2022' }, 2],
    ['a decorator without a tsconfig.json', DECORATED, undefined, 2],
    ['an experimental decorator', DECORATED, { experimentalDecorators: true }, 3],
    ['a field that is defined', FIELDS, { target: 'es2022' }, 'erased'],
    ['a field that is only assigned', FIELDS, { target: 'es2020' }, 1],
  ])('with %s', async (_, source, options, expected) => {
    const { result } = await loadExports(write({ 'main.ts': source }, options)('main.ts'));
    expect([result, resultWithTsc(source, options ?? {})]).toEqual([expected, expected]);
  });

  it('and an exception has the line of the source', async () => {
    const file = write({ 'main.ts': `${DECORATED}throw new Error('boo');\n` })('main.ts');
    await expect(loadExports(file)).rejects.toThrow('main.ts:10:7: cannot be loaded: it threw Error: boo');
  });
});

describe('an alias of paths', () => {
  const files = {
    'main.ts': "export { result } from '@lib/store.js';\n",
    'lib/store.ts': 'export const result: number = 7;\n',
  };
  const paths = { '@lib/*': ['./lib/*'] };

  it('is resolved, if tsconfig.json has it', async () => {
    expect((await loadExports(write(files, { paths })('main.ts')))['result']).toBe(7);
    await expect(loadExports(write(files, {})('main.ts'))).rejects.toThrow('cannot find module "@lib/store.js"');
  });

  it('is part of the version of the code', () => {
    const pathOf = write(files, { paths });
    const before = codeVersion(pathOf('main.ts'));
    writeFileSync(pathOf('lib/store.ts'), 'export const result = 8;\n');
    expect(codeVersion(pathOf('main.ts'))).not.toBe(before);
  });
});
