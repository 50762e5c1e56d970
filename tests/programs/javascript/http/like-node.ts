import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { folderWith, printed, runPrograms } from '../../programs.js';

const source = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');

/** Expects a program in `cases/` to print the same in a simulation as in the Node that runs the tests. */
export async function expectLikeNode(name: string): Promise<void> {
  const files = {
    'main.cjs': source(`${name}.cjs`),
    'server.cjs': source('server.cjs'),
    'http2-exchange.cjs': source('http2-exchange.cjs'),
  };
  const { stdout } = await promisify(execFile)(process.execPath, [join(folderWith(files), 'main.cjs')]);
  const run = await runPrograms(files);
  expect(run.violations).toEqual([]);
  const lines = printed(run);
  expect(lines).toEqual(stdout.trimEnd().split('\n'));
  expect(lines.at(-1)).toBe('done');
}
