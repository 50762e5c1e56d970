import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('new', () => {
  it('creates a program that runs in a CommonJS project', async () => {
    const project = new Workplace();
    onTestFinished(() => project.remove());
    project.write('package.json', '{ "type": "commonjs" }');
    expect((await project.run(['new', 'program', 'likes'])).stdout).not.toContain('npm install');
    const run = await project.run(['run', 'likes/scenario.yaml', '--set', 'clients.count=1']);
    expect(run).toMatchObject({ status: 0, stderr: '' });
  });

  it('creates a protocol that passes until its value is moved to volatile state', { timeout: 300_000 }, async () => {
    expect((await place.run(['new', 'my-register'])).status).toBe(0);
    expect(await place.refusal(['new', 'my-register'])).toMatch(/my-register already exists/);
    expect((await place.run(['run', 'my-register/scenario.ts'])).status).toBe(0);
    expect((await place.run(['fuzz', 'my-register/scenario.ts', '--runs', '20', '--workers', '1'])).status).toBe(0);
    expect((await place.run(['verify', 'my-register/scenario.ts', '--seeds', '1'])).status).toBe(0);
    const protocol = readFileSync(place.path('my-register/protocol.ts'), 'utf8');
    mkdirSync(place.path('careless'));
    writeFileSync(place.path('careless/scenario.ts'), readFileSync(place.path('my-register/scenario.ts')));
    const careless = protocol
      .replace('durable: {', 'volatile: {')
      .replace('durable: () =>', 'volatile: () =>')
      .replaceAll('node.durable.', 'node.volatile.')
      .replaceAll('node.synced', 'node.volatile');
    writeFileSync(place.path('careless/protocol.ts'), careless);
    const fuzzed = await place.run(['fuzz', 'careless/scenario.ts', '--runs', '20', '--workers', '1', '--no-shrink']);
    expect([fuzzed.status, fuzzed.stdout]).toEqual([
      1,
      expect.stringMatching(/violation: (Versions Grow|not linearizable)/),
    ]);
    expect(existsSync(place.path('.splitbrain'))).toBe(true);
  });

  // The compiler options that `tsc --init` writes, both before and since TypeScript 5.9.
  const strict = { strict: true, skipLibCheck: true, noEmit: true };
  const { ESNext, ES2016 } = ts.ScriptTarget;
  const { NodeNext, CommonJS } = ts.ModuleKind;
  const since59 = { verbatimModuleSyntax: true, noUncheckedIndexedAccess: true, exactOptionalPropertyTypes: true };
  it.each<[string, ts.CompilerOptions]>([
    ['since 5.9', { ...strict, ...since59, module: NodeNext, target: ESNext, types: [] }],
    [
      'before',
      {
        ...strict,
        module: CommonJS,
        target: ES2016,
        esModuleInterop: true,
        moduleResolution: ts.ModuleResolutionKind.Node10,
        ignoreDeprecations: '6.0',
      },
    ],
  ])(
    'writes files that compile in a project created with `npm init` and `tsc --init`, %s',
    NIGHTLY,
    async (when, options) => {
      const name = `typed-${when.replaceAll(/\W/g, '')}`;
      place.write('package.json', '{ "name": "user", "type": "commonjs" }');
      place.write('node_modules/.keep', '');
      const installed = place.path('node_modules/splitbrain');
      if (!existsSync(installed)) symlinkSync(fileURLToPath(new URL('../../../', import.meta.url)), installed);
      expect((await place.run(['new', name])).status).toBe(0);
      const files = ['protocol.ts', 'scenario.ts'].map((file) => place.path(`${name}/${file}`));
      const found = ts.getPreEmitDiagnostics(ts.createProgram(files, options));
      expect(found.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))).toEqual([]);
    },
  );
});
