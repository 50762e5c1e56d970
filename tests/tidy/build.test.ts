import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

// A minimal checkout: the real build script and launcher, and bundlers that only print the name of their target.
let checkout: string;

beforeEach(() => {
  checkout = realpathSync(mkdtempSync(join(tmpdir(), 'splitbrain-build-')));
  for (const path of ['bin', 'tools/build.js'])
    cpSync(new URL(`../../${path}`, import.meta.url), join(checkout, path), { recursive: true });
  write('package.json', '{ "type": "module" }');
  write('engine/tsconfig.json', '{}');
  write('host/tsconfig.json', '{}');
  write('node_modules/rolldown/package.json', '{}');
  write('tools/bundle.js', "console.log(process.argv[2] ?? 'code');");
  write('node_modules/vite/bin/vite.js', "console.log('page');");
  write('tools/bundle-types.js', "console.log('types');");
  write('dist/cli/main.js', 'export const main = () => 0;');
  write('dist/visualizer/page.html', '');
  write('dist/types/engine.d.ts', '');
});
afterEach(() => rmSync(checkout, { recursive: true, force: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(checkout, path)), { recursive: true });
  writeFileSync(join(checkout, path), text);
}

function node(...args: string[]) {
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: checkout, encoding: 'utf8' });
  return { status, lines: stderr.split('\n').slice(0, -1) };
}

const builtBy = (...targets: string[]) => node('tools/build.js', ...targets).lines;
const remainingOutput = () => ['visualizer', 'types'].filter((folder) => existsSync(join(checkout, 'dist', folder)));
const refusal = (pattern: RegExp) => ({ status: 1, lines: [expect.stringMatching(pattern)] });

describe('the build refuses in one line', () => {
  it('a version of Node that its tools do not support', () => {
    const pretend = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'22.11.0'})`;
    expect(node('--import', pretend, 'tools/build.js')).toEqual(refusal(/Node 26.*this is Node 22\.11\.0/));
  });

  it('a clone without its development dependencies', () => {
    rmSync(join(checkout, 'node_modules'), { recursive: true });
    expect(node('tools/build.js')).toEqual(refusal(/npm ci --include=dev/));
  });

  it('an unknown target', () => {
    expect(node('tools/build.js', 'qiuck')).toEqual(refusal(/"qiuck".*quick/));
  });
});

describe('a quick build', () => {
  it('serves the command until the next edit', () => {
    expect(builtBy('quick')).toEqual(['quick']);
    expect(node('bin/splitbrain.js', 'run', 'raft/intro')).toEqual({ status: 0, lines: [] });
    write('engine/time.ts', '');
    expect(node('bin/splitbrain.js', 'run', 'raft/intro').lines).toEqual([
      expect.stringMatching(/older than engine\/time\.ts.*npm run build -- quick/),
    ]);
  });

  it('keeps whatever is up to date, and is replaced by the next full build', () => {
    builtBy();
    expect(builtBy('quick')).toEqual([]);
    write('host/cli/main.ts', '');
    expect(builtBy('quick')).toEqual(['quick']);
    expect(remainingOutput()).toEqual(['visualizer', 'types']);
    expect(builtBy()).toEqual(['code']);
  });

  it('removes an outdated page and outdated types, which are rebuilt even if the edit is undone', () => {
    builtBy();
    write('engine/time.ts', '');
    builtBy('quick');
    expect(remainingOutput()).toEqual([]);
    rmSync(join(checkout, 'engine/time.ts'));
    expect(builtBy()).toEqual(['code', 'page', 'types']);
    expect(node('bin/splitbrain.js', 'list')).toEqual({ status: 0, lines: [] });
  });
});
