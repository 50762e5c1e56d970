import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { NIGHTLY } from '../optional.js';
import type { Mutant } from './harness/mutant.js';

const root = path.resolve(import.meta.dirname, '../..');
const files = readdirSync(import.meta.dirname).filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'));
const groups = await Promise.all(
  files.map(async (file) => {
    const { mutants } = (await import(path.join(import.meta.dirname, file))) as { mutants: readonly Mutant[] };
    return { list: file.replace('.ts', ''), mutants };
  }),
);

/** Runs `npm run mutants` and returns its exit status and output lines. */
function run(...options: string[]): { status: number | null; lines: string[] } {
  const script = path.join(import.meta.dirname, 'harness/run.js');
  const { status, stdout } = spawnSync(process.execPath, [script, ...options], { encoding: 'utf8' });
  return { status, lines: stdout.trimEnd().split('\n') };
}

describe('the lists of mutants', () => {
  it.each(groups)(
    '$list: every mutant has a valid name, applies exactly once and names existing tests',
    ({ mutants }) => {
      expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
      for (const { name, file, find, replace, tests } of mutants) {
        const places = readFileSync(path.join(root, file), 'utf8').split(find).length - 1;
        expect(`${name}: ${places} in ${file}`).toBe(`${name}: 1 in ${file}`);
        expect(name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)*$/);
        expect(replace).not.toBe(find);
        expect(tests.length).toBeGreaterThan(0);
        for (const test of tests) expect(readFileSync(path.join(root, test), 'utf8')).toContain('expect');
      }
    },
  );
});

describe('npm run mutants', { timeout: 300_000 }, () => {
  it('reports surviving, stale and unloadable mutants and exits with status 1', NIGHTLY, () => {
    const lists = mkdtempSync(path.join(os.tmpdir(), 'splitbrain-lists-'));
    const file = 'visualizer/state/log-columns.ts';
    const tests = ['tests/visualizer/log-columns.test.ts'];
    const find = 'if (endsBefore(row, first))';
    const planted: Mutant[] = [
      { name: 'kept', file, find, replace: `${find} `, tests },
      { name: 'gone', file, find: 'no such text', replace: '', tests },
      { name: 'torn', file, find: 'return', replace: 'retrun', tests },
      { name: 'unloadable', file, find, replace: '(', tests },
      { name: 'killed', file, find, replace: 'if (false)', tests },
    ];
    writeFileSync(path.join(lists, 'planted.ts'), `export const mutants = ${JSON.stringify(planted)};\n`);
    const { status, lines } = run('--lists', lists);
    rmSync(lists, { recursive: true });
    expect(lines.map((line) => line.replace(/ +[\d.]+ s +/, ' ').replace(/ +› .*/, ''))).toEqual([
      'SURVIVED planted/kept',
      'stale planted/gone        its text occurs 0 times in visualizer/state/log-columns.ts',
      expect.stringMatching(/^stale planted\/torn +its text occurs [2-9] times in visualizer\/state\/log-columns.ts$/),
      expect.stringMatching(/^broken planted\/unloadable +log-columns.test.ts/),
      expect.stringMatching(/^killed planted\/killed +log-columns.test.ts/),
      '5 mutants: 4 not killed',
    ]);
    expect(status).toBe(1);
  });

  it('rejects an unknown mutant name', () => {
    expect(run('--only', 'nobody').status).toBe(2);
  });
});
