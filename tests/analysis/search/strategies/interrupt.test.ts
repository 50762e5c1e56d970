import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { matchesFile, patternOfFile } from '../../../../engine/faults/file-pattern.js';
import { inMacrotask } from '../../../../programs/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { runPrograms, scenarioOf, type Setup } from '../../../programs/programs.js';

/**
 * A node logs an entry every 10 ms, and compacts its log every 2 s. The counter in the file `acknowledged` stands for the
 * replies to clients. With BUG=order, the log is emptied before the snapshot has its name. With BUG=lazy, it is never synced.
 */
const STORE = `const fs = require('fs'), { BUG } = process.env;
  const sizeOf = (name) => (fs.existsSync(name) ? fs.statSync(name).size : 0);
  const put = (name, text, flags, isSynced = true) => {
    const fd = fs.openSync(name, flags);
    fs.writeSync(fd, text);
    if (isSynced) fs.fsyncSync(fd);
    fs.closeSync(fd);
  };
  const stored = () => Math.max(0, ...fs.readdirSync('.').filter((name) => name.endsWith('.snap')).map(sizeOf)) + sizeOf('log');
  if (stored() < sizeOf('acknowledged')) throw new Error('entries were lost');
  setInterval(() => { put('log', 'x', 'a', BUG !== 'lazy'); put('acknowledged', 'x', 'a'); }, 10);
  setInterval(() => {
    console.log('compacting');
    const count = stored();
    put(count + '.tmp', 'x'.repeat(count), 'w');
    const name = () => { fs.renameSync(count + '.tmp', count + '.snap'); fs.fsyncSync(fs.openSync('.')); };
    if (BUG !== 'order') name();
    put('log', '', 'w');
    if (BUG === 'order') name();
  }, 2000);`;

async function firstFailure(bug: string, seeds: number, { define, ...setup }: Setup = {}) {
  const swarm = { strategies: 'interrupt' };
  const definition = { env: { BUG: bug }, fileSystem: 'ext4', ...define } as const;
  const scenario = scenarioOf({ 'main.js': STORE }, { until: '8s', swarm, ...setup, define: definition });
  for (let seed = 1; seed <= seeds; seed++) {
    const outcome = await inMacrotask(() => fuzzSeed(scenario, `${seed}`, { settings: {} }));
    if (outcome.verdict !== 'ok') return outcome;
  }
  return undefined;
}

describe('the strategy interrupt', () => {
  it('finds a compaction that empties the log too early', async () => {
    const lost = { strategy: 'interrupt', message: expect.stringContaining('entries were lost') };
    expect(await firstFailure('order', 6)).toMatchObject(lost);
    expect(await firstFailure('none', 4)).toBeUndefined();
  });

  it('begins with a power failure of several nodes', async () => {
    const { repro } = (await firstFailure('lazy', 1, { nodes: 3, until: '2s' }))!;
    expect(repro!.faults).toMatchObject([{ do: 'crash', scope: 'machine', target: expect.any(Array) }]);
  });
});

describe('a trigger for a system call', () => {
  const interruption = async (when: object) => {
    const faults = [{ do: 'crash', scope: 'process', target: 'subject', when }] as Setup['faults'];
    const define = { logs: { marks: { compaction: 'compacting' } } };
    const { result } = await runPrograms(STORE, { until: '2100ms', faults, define });
    return /before \S+ \S+|and \S+ \S+/.exec(
      [...result.trace!.events()].findLast(({ output }) => output)!.output!,
    )?.[0];
  };

  it('can name a file', async () => {
    expect(await interruption({ systemCall: 'write', file: '*.tmp' })).toMatch(/write \d+\.tmp/);
  });

  it('can count the calls after a mark', async () => {
    expect(await interruption({ systemCall: '*', afterMark: 'compaction', nth: 3 })).toMatch(/fsync \d+\.tmp/);
  });

  it('is refused with a file but without the call', async () => {
    await expect(interruption({ mark: 'compaction', file: 'log' })).rejects.toThrow('apply only to a systemCall');
  });
});

it('file patterns agree with regular expressions, and match the name from which they were made', async () => {
  const text = (letters: string) => fc.string({ unit: fc.constantFrom(...letters), maxLength: 6 });
  const agrees = (pattern: string, name: string): boolean =>
    matchesFile(pattern, name) === new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(name) &&
    matchesFile(patternOfFile(name), name);
  await fc.assert(fc.property(text('a1-*'), text('a1-'), agrees), { seed: 1, numRuns: 2_000 });
});
