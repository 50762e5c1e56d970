import * as realFs from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderWith, printed, runPrograms } from '../../programs.js';

type Call = readonly [name: string, ...args: unknown[]];

/**
 * Runs calls below a folder, in the synchronous or the callback form, and returns their results. The same text runs on
 * the real file system and in the simulation. A string that starts with `@` is a path, and `{ fd: 2 }` is the third
 * descriptor that was opened.
 */
const INTERPRETER = `async (fs, promisify, root, calls, isSync) => {
  const fds = [];
  const argument = (value) => {
    if (typeof value === 'string' && value[0] === '@') return root + '/' + value.slice(1);
    if (value?.fd !== undefined) return fds[value.fd % fds.length] ?? 987654;
    if (value?.bytes !== undefined) return Buffer.from(value.bytes);
    return Array.isArray(value) ? value.map(argument) : value;
  };
  const show = (value) => {
    if (typeof value === 'string') return value.replace(root, '@');
    if (Buffer.isBuffer(value)) return value.toString('latin1');
    if (Array.isArray(value)) return value.map(show).sort();
    if (value?.parentPath) return [value.name, value.isFile(), value.isDirectory(), value.isSymbolicLink()].join();
    if (value?.mode) return value.isFile() ? [value.size, value.nlink, value.mode & 0o700] : value.mode >> 12;
    return value?.bytesRead ?? value?.bytesWritten ?? value;
  };
  const results = [];
  for (const [name, ...given] of calls) {
    const args = given.map(argument);
    try {
      const result = isSync ? fs[name + 'Sync'](...args) : await promisify(fs[name])(...args);
      if (name === 'open') fds.push(result);
      if (name === 'close') fds[fds.indexOf(args[0])] = undefined;
      results.push([name, name === 'open' || show(result), /^readv?$/.test(name) && show(args[1])]);
    } catch (error) {
      // Node's two forms of a recursive mkdir disagree about a dangling link in the path.
      results.push([name, name === 'mkdir' && args[1] ? error.code.replace('ENOENT', 'ENOTDIR') : error.code]);
    }
  }
  for (const fd of fds) if (fd !== undefined) fs.closeSync(fd);
  return JSON.stringify(results);
}`;

const path = fc.constantFrom('@a', '@a', '@b', '@b', '@c', '@d', '@d', '@d/a', '@d/e', '@d/e/a', '@a/b', '@c/a');
const lookedUp = fc.oneof({ weight: 6, arbitrary: path }, fc.constantFrom('@d/', '@a/', '@d/../a', '@d/./a'));
const fd = fc.record({ fd: fc.nat(3) });
const text = fc.stringMatching(/^[a-z]{1,9}$/);
const bytes = fc.record({ bytes: text });
const buffers = fc.array(bytes, { minLength: 1, maxLength: 3 });
const position = fc.option(fc.nat(20), { freq: 2 });
const flags = fc.constantFrom('r', 'r+', 'rs+', 'w', 'wx', 'w+', 'wx+', 'a', 'ax', 'a+', 'as+');
const options = (...names: string[]) => fc.record(Object.fromEntries(names.map((name) => [name, fc.boolean()])));
const call = (names: string, ...args: fc.Arbitrary<unknown>[]): fc.Arbitrary<Call> =>
  fc.tuple(fc.constantFrom(...names.split(' ')), ...args);

const anyCall = fc.oneof(
  call('open', lookedUp, flags),
  call('close fsync fdatasync fstat', fd),
  call('write', fd, text, position),
  call('read write', fd, bytes, fc.constant(0), fc.constant(1), position),
  call('readv writev', fd, buffers, position),
  call('ftruncate', fd, fc.nat(20)),
  call('truncate', path, fc.nat(20)),
  call('writeFile appendFile', fc.oneof(lookedUp, fd), text),
  call('readFile stat lstat access exists readlink unlink rmdir', lookedUp),
  call('readFile realpath', path),
  call('rename link', path, path),
  call('rename', path, path),
  call('copyFile', fc.constant('@kept'), path, fc.nat(1)),
  call('symlink', fc.constantFrom('a', 'd', 'c', 'e', '@b'), path),
  call('mkdir', path),
  call('mkdir', fc.constantFrom('@d/e', '@d/e/a'), fc.constant({ recursive: true })),
  call('rm', fc.constantFrom('@a', '@b', '@d'), options('recursive', 'force')),
  call('readdir', fc.oneof(lookedUp, fc.constant('@')), options('withFileTypes')),
  call('chmod', path, fc.constantFrom(0o700, 0o755)),
);

const SETUP: Call[] = [
  ['writeFile', '@kept', 'original'],
  ['mkdir', '@d'],
  ['open', '@a', 'w+'],
];

test.runIf(process.platform === 'linux')('generated calls give the same results as on the real disk', async () => {
  const samples = await fc.sample(fc.array(anyCall, { minLength: 40, maxLength: 40 }), { seed: 1, numRuns: 80 });
  const sequences = samples.map((calls) => [...SETUP, ...calls]);
  const run = await runPrograms(
    {
      'main.js': `
        const fs = require('fs');
        const interpret = ${INTERPRETER};
        (async () => {
          for (const [index, calls] of require('./sequences.json').entries())
            console.log(await interpret(fs, require('util').promisify, fs.mkdtempSync('/tmp/t'), calls, index % 2));
        })();`,
      'sequences.json': JSON.stringify(sequences),
    },
    { until: '60s' },
  );
  const simulated = printed(run);
  expect(simulated).toHaveLength(sequences.length);

  const interpret = (0, eval)(INTERPRETER) as (...args: unknown[]) => Promise<string>;
  const folder = realFs.realpathSync(folderWith({}));
  for (const [index, calls] of sequences.entries()) {
    const real = await interpret(realFs, promisify, realFs.mkdtempSync(join(folder, 't')), calls, index % 2);
    const labelled = (results: string): string[] =>
      (JSON.parse(results) as unknown[]).map((result, at) => JSON.stringify([calls[at], result]));
    const actual = labelled(simulated[index]!);
    for (const [at, expected] of labelled(real).entries())
      expect(actual[at], `call ${at} of sequence ${index}`).toBe(expected);
  }
});
