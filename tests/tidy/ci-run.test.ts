import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SUBJECTS } from '../subjects.js';

const root = fileURLToPath(new URL('../../', import.meta.url));

function listOf(...args: string[]): string {
  return execFileSync(`${root}.ci/run`, ['--list', ...args], { encoding: 'utf8', stdio: 'pipe' });
}

const checksOf = (...args: string[]): string[] => listOf(...args).match(/^[^:\n]+/gm) ?? [];

/** A line of the script such as `nightly 'site build' tool npm run site`. */
const CHECK = /(?:^ *|then )(check|nightly) ('.*?'|"\w.*?"|[\w-]+) /gm;

describe('the tiers', () => {
  const script = readFileSync(`${root}.ci/run`, 'utf8');
  const written = [...script.matchAll(CHECK)].map(([, kind, name]) => ({
    kind,
    name: name!.replace(/^['"]|['"]$/g, ''),
  }));

  it('`all` has every check of the script', () => {
    expect(checksOf('all')).toEqual(written.map(({ name }) => name));
  });

  it('the default has every check that is not marked as nightly', () => {
    expect(checksOf()).toEqual(written.filter(({ kind }) => kind === 'check').map(({ name }) => name));
  });

  // subjects.test.ts checks the files of these modes.
  it.each([
    { args: ['all'], modes: ['quick', 'rest'] },
    { args: [], modes: ['quick', 'default-tier'] },
  ])('with the arguments $args, vitest runs in the modes $modes', ({ args, modes }) => {
    expect(listOf(...args).match(/(?<=run_(mode|tests) )\S+/g)).toEqual(modes);
  });

  it('the subjects together have every check', () => {
    const checks = [...SUBJECTS, 'lint'].flatMap((subject) => checksOf('all', subject));
    expect(new Set(checks)).toEqual(new Set(checksOf('all')));
  });

  it("the default has the README's commands and the golden traces", () => {
    expect(checksOf()).toEqual(
      expect.arrayContaining(['npm ci', "the README's first command", 'npm test', 'golden traces']),
    );
  });

  it("GitHub's workflow runs `all` on a schedule", () => {
    const workflow = readFileSync(`${root}.github/workflows/test.yml`, 'utf8');
    expect(workflow).toMatch(/schedule:\s+- cron: [^]*TIER: .*'schedule'.*&& 'all'[^]*run: \.ci\/run \$TIER /);
  });
});

/** Runs a copy of the script with an npm that does nothing, and fails if it gets the argument `failing`. */
function runWithFakeNpm(failing: string, ...args: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-ci-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of ['.ci/run', 'tools/v8-flags.js', 'package.json']) cpSync(root + file, join(folder, file));
  const bin = join(folder, 'splitbrain-ci/nodejs-24/alone');
  mkdirSync(bin, { recursive: true });
  symlinkSync(process.execPath, join(bin, 'node'));
  const npm = `#!/usr/bin/env bash
    [[ " $* " != *' ${failing} '* ]]`;
  writeFileSync(join(bin, 'npm'), npm, { mode: 0o755 });

  const env = { ...process.env, XDG_CACHE_HOME: folder, PATH: bin + delimiter + process.env['PATH'] };
  const { stdout, status } = spawnSync(join(folder, '.ci/run'), args, { encoding: 'utf8', env });
  const [run = ''] = readdirSync(join(folder, '.ci/runs'));
  const kept = (file: string): string => readFileSync(join(folder, '.ci/runs', run, file), 'utf8');
  return { status, stdout, lastLine: stdout.trimEnd().split('\n').at(-1), kept };
}

describe('a run', () => {
  const lintChecks = checksOf('lint');

  it('prints and keeps the CPU time of each check', () => {
    const { status, stdout, lastLine, kept } = runWithFakeNpm('nothing', 'lint');
    expect([status, lastLine]).toEqual([0, `${lintChecks.length} passed, 0 failed`]);
    expect(stdout).toMatch(/^-- types: 1 passed, 0 failed, \d+ s, \d+ s of CPU time$/m);
    expect(kept('checks.tsv')).toMatch(/^types\t1\t0\t\d+\t\d+$/m);
    expect(kept('failures.txt')).toBe('');
  });

  it.each([
    ['types', 'lint:types'],
    ['lint', 'lint:code'],
    ['formatting', 'lint:format'],
    ['generated files', 'tests/tidy/register.test.ts'],
    ['API reference', 'docs'],
  ])('stops before the tests if the check "%s" fails', (name, argument) => {
    const { status, lastLine, kept } = runWithFakeNpm(argument, 'core', 'lint');
    expect([status, lastLine]).toEqual([1, `${lintChecks.length - 1} passed, 1 failed`]);
    expect(kept('failures.txt')).toBe(`check: ${name}\n`);
  });
});
