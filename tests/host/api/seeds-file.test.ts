import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { SeedsFile } from '../../../host/api/test-support/seeds-file.js';

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-seeds-'));
afterAll(() => rmSync(folder, { recursive: true }));
let files = 0;
const PLAN = {
  format: 'splitbrain-repro',
  version: 1,
  scenario: 'store',
  seed: '1',
  digest: '0123456789abcdef',
  runtimeVersion: RUNTIME_VERSION,
};
const withoutPlans = (text: string): string => text.replaceAll(/^.*"splitbrain-repro".*\n/gm, '');

function fileWith(text: string): [SeedsFile, string] {
  const path = join(folder, `${++files}.seeds`);
  writeFileSync(path, text);
  return [new SeedsFile(path), path];
}

it('stores each seed once, in sorted order, whatever characters it contains', () => {
  const path = join(folder, 'new.seeds');
  const file = new SeedsFile(path);
  expect(file.seeds()).toEqual([]);
  const seeds = ['100', '9', 'storm-1', 'two words', '# no comment', '"quoted"', '=======', 'a\nb'];
  for (const seed of seeds) expect(file.add(seed, 'store: a\nbroken', PLAN)).toBe(true);
  expect(file.add('9', 'store: broken', PLAN)).toBe(false);
  expect(file.seeds().toSorted()).toEqual(seeds.toSorted());
  expect(file.seeds().indexOf('9')).toBeLessThan(file.seeds().indexOf('100'));
  expect(withoutPlans(readFileSync(path, 'utf8'))).toMatch(/^# .*\n# .*\n(.+ {2}# store: a\\nbroken\n){8}$/);
  expect(readdirSync(folder)).toEqual(['new.seeds']);
});

it('preserves manual edits', () => {
  const [file, path] = fileWith('# Ours.\r\n\r\n7\r\n  12   # an old one\r\n');
  expect(file.seeds()).toEqual(['7', '12']);
  file.add('8', 'why', PLAN);
  expect(withoutPlans(readFileSync(path, 'utf8'))).toBe('# Ours.\r\n\r\n7\r\n8  # why\n  12   # an old one\n');
});

it('reports the line of an invalid seed', () => {
  expect(() => fileWith(`1\n${'x'.repeat(300)}\n`)[0].seeds()).toThrow(/\.seeds:2: expected a seed, got xxx/);
  expect(() => fileWith('"half\\q"\n')[0].seeds()).toThrow(/\.seeds:1: /);
});

const lacksGit = spawnSync('git', ['--version']).status !== 0;

it.skipIf(lacksGit)('merges cleanly in git, and can be read even with conflict markers', () => {
  const base = '1  # a\n10  # a\n20  # a\n30  # a\n';
  const [ours, oursPath] = fileWith(base);
  const [theirs, theirsPath] = fileWith(base);
  const [, basePath] = fileWith(base);
  const merged = (): string => spawnSync('git', ['merge-file', '-p', oursPath, basePath, theirsPath]).stdout.toString();
  ours.add('5', 'b', PLAN);
  theirs.add('25', 'c', PLAN);
  expect(fileWith(merged())[0].seeds()).toEqual(['1', '5', '10', '20', '25', '30']);
  theirs.add('6', 'd', PLAN);
  expect(merged()).toContain('<<<<<<<');
  expect(fileWith(merged())[0].seeds()).toEqual(['1', '5', '6', '10', '20', '25', '30']);
});
