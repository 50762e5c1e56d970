import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { sampled } from '../optional.js';

it('the published declarations import only packages that users have', () => {
  const folder = fileURLToPath(new URL('../../dist/types/', import.meta.url));
  const entries = readdirSync(folder, { recursive: true }).filter((file) =>
    /^api\/[^/]+\.ts$|\/protocol\.d\.ts$/.test(file),
  );
  const program = ts.createProgram(
    entries.map((file) => folder + file),
    { module: ts.ModuleKind.NodeNext, noLib: true, types: [] },
  );
  const available = Object.keys({ ...packageJson.dependencies, ...packageJson.peerDependencies });
  const missing = program
    .getSourceFiles()
    .filter(({ fileName }) => fileName.startsWith(folder))
    .flatMap(({ fileName, text }) =>
      ts
        .preProcessFile(text)
        .importedFiles.map((imported) => imported.fileName)
        .filter((name) => !name.startsWith('.') && !available.includes(name.split('/')[0]))
        .map((name) => `${fileName.slice(folder.length)}: ${name}`),
    );
  expect(entries).not.toHaveLength(0);
  expect(missing).toEqual([]);
});

it('no bundled package is installed a second time', () => {
  const notices = readFileSync(new URL('../../dist/LICENSES.txt', import.meta.url), 'utf8');
  // Each notice begins with a line that lists its packages.
  const bundled = notices.split('\n').flatMap((line) => line.split(', '));
  expect(bundled).toContain('zod');
  expect(Object.keys(packageJson.dependencies).filter((name) => bundled.includes(name))).toEqual([]);
});

it.each(sampled(['typescript', 'typescript-native'], { every: 2, from: 1 }))(
  'the published declarations compile without skipLibCheck in %s',
  (name) => {
    const entries = Object.values(packageJson.exports).flatMap((entry) =>
      typeof entry === 'string' ? [] : entry.types,
    );
    const options = ['--ignoreConfig', '--noEmit', '--strict', '--module', 'nodenext', '--types', 'node'];
    const files = entries.filter((file) => file !== undefined && !file.includes('*'));
    const { stdout, status } = spawnSync(process.execPath, [`node_modules/${name}/bin/tsc`, ...options, ...files], {
      cwd: new URL('../../', import.meta.url),
      encoding: 'utf8',
    });
    expect(files.length).toBeGreaterThan(5);
    expect({ stdout, status }).toEqual({ stdout: '', status: 0 });
  },
);
