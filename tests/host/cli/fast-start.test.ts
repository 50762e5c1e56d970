import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { NIGHTLY, sampled } from '../../optional.js';
import { toyScenario } from './workplace.js';

// These tests damage the code and its cache, so they use a copy of the package, without sources.
const root = fileURLToPath(new URL('../../../', import.meta.url));
const copy = mkdtempSync(join(tmpdir(), 'splitbrain-fast-start-'));
const cache = join(copy, 'dist/.code-cache');
const RUN = ['bin/splitbrain.js', 'run', 'raft/leader-crash', '--set', 'until=3s'];

beforeAll(() => {
  const folders = ['api', 'chunks', 'cli', 'harness', 'protocols', 'realms', 'runner', 'workers'];
  const filter = (path: string): boolean => !path.endsWith('.map') && !path.endsWith('.code-cache');
  for (const path of ['bin', 'package.json', ...folders.map((folder) => `dist/${folder}`)])
    cpSync(join(root, path), join(copy, path), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
});
afterAll(() => rmSync(copy, { recursive: true }));

function node(args: readonly string[], env: object = {}) {
  const options = { cwd: copy, encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '', ...env } } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  return { status, stdout, stderr };
}

const major = parseInt(process.versions.node);

describe.runIf(major === 26)("V8's flags", () => {
  const spy = `const v8 = require('node:v8');
    const set = v8.setFlagsFromString;
    v8.setFlagsFromString = (flag) => { console.log('SET', flag); set(flag); };`;
  const env = { NODE_OPTIONS: '--require ./spy.cjs' };
  beforeAll(() => writeFileSync(join(copy, 'spy.cjs'), spy));

  it('are set by the command, and known to V8', NIGHTLY, () => {
    const fuzz = ['bin/splitbrain.js', 'fuzz', 'raft/bug-stale-read', '--workers', '1'];
    const { status, stdout, stderr } = node(fuzz, env);
    expect([status, stdout.includes('SET --')]).toEqual([1, true]);
    expect(stderr).not.toMatch(/flag/i);
  });

  it('are left alone by the library, and if the user has passed a flag to Node', NIGHTLY, () => {
    writeFileSync(
      join(copy, 'library.js'),
      `import { fuzz } from 'splitbrain/node';
      console.log((await fuzz('abd/happy-path', { runs: 1, workers: 1 })).runs);`,
    );
    expect(node(['library.js'], env).stdout).toBe('1\n');
    expect(node(['--no-opt', ...RUN], env).stdout).toMatch(/^(?![^]*SET)[^]*digest/);
  });
});

describe.runIf(major === 26)('the code cache', () => {
  const entries = (): string[] => readdirSync(cache).map((name) => join(cache, name));

  it("gives the result of Node's loader, whether it is empty, full or damaged", () => {
    rmSync(cache, { recursive: true, force: true });
    const expected = node(['--no-deprecation', ...RUN]);
    expect(expected.stdout).toContain('digest');
    expect(node(RUN)).toEqual(expected);

    // An entry that V8 rejects would be written again.
    const times = (): number[] => entries().map((file) => statSync(file).mtimeMs);
    const written = times();
    expect(written).not.toHaveLength(0);
    expect([node(RUN), times()]).toEqual([expected, written]);

    for (const file of entries()) writeFileSync(file, readFileSync(file).fill(7, statSync(file).size - 50));
    expect(node(RUN)).toEqual(expected);
  });

  describe("with a user's scenario", () => {
    const throwing = toyScenario({
      outside: "import { LIMIT } from './limit.js';",
      onTimer: 'throw new Error(LIMIT);',
    });
    const isCached = (): boolean => readdirSync(cache).some((name) => name.includes('-run-worker-'));
    beforeEach(() => rmSync(cache, { recursive: true, force: true }));

    it.each(
      sampled(
        [
          { file: 'limit.ts', usesCache: true },
          { file: 'limit.js', usesCache: false },
        ],
        { every: 2 },
      ),
    )("gives the result of Node's loader, if it imports $file", ({ file, usesCache }) => {
      writeFileSync(join(copy, 'mine.ts'), throwing);
      writeFileSync(join(copy, file), "export const LIMIT = 'too many';");
      const run = ['bin/splitbrain.js', 'run', 'mine.ts'];
      const expected = node(['--no-deprecation', ...run]);
      expect(expected.stdout).toMatch(/too many[^]*mine\.ts:\d+/);
      expect([node(run), isCached()]).toEqual([expected, usesCache]);
    });
  });

  it('notices changed code, and a handler that never returns is still stopped and named', () => {
    const chunks = readdirSync(join(copy, 'dist/chunks')).map((name) => join(copy, 'dist/chunks', name));
    const raft = chunks.find((file) => readFileSync(file, 'utf8').includes('// protocols/raft/election.ts'))!;
    writeFileSync(raft, readFileSync(raft, 'utf8').replace(/^function onRequestVote\(.*\{$/m, '$& for (;;);'));
    const { status, stdout } = node(RUN, { SPLITBRAIN_HANG_MS: '200' });
    expect([status, stdout]).toEqual([1, expect.stringMatching(/RequestVote.* is stuck in a loop/)]);
  });
});
