import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { folderWith, printed, runPrograms } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';

const source = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');

const WITH_PACKAGES = ['websocket', 'grpc', 'connect'];
const CASES = ['http', 'fetch', 'timers', 'http2', ...WITH_PACKAGES];

test.for(CASES)('%s behaves as in Node on loopback', async (name, { skip }) => {
  skip(WITH_PACKAGES.includes(name) && lacksPackages);
  const files = { 'main.cjs': source(`${name}.cjs`), 'server.cjs': source('server.cjs') };
  const command = ['--experimental-websocket', join(folderWith(files), 'main.cjs')];
  const { stdout } = await promisify(execFile)(process.execPath, command);
  const run = await runPrograms(files);
  expect(run.violations).toEqual([]);
  // This note is the simulator's own output.
  const lines = printed(run).filter((line) => !line.startsWith('note: server.close() left'));
  expect(lines).toEqual(stdout.trimEnd().split('\n'));
  expect(lines.at(-1)).toBe('done');
});
