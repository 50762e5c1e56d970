import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { inMacrotask } from '../../../../programs/index.js';
import { runScenario } from '../../../../harness/index.js';
import { folderWith, printed, runPrograms, scenarioOf, type Setup } from '../../programs.js';
import { PRELUDE } from './cases.js';

const PACKAGE = { 'node_modules/ws/package.json': '{ "name": "ws" }' };

/** Runs the body of an async function that has `fs` and `fsp`, and returns what it printed. */
async function output(body: string, files: Record<string, string> = {}, setup: Setup = {}): Promise<string[]> {
  const main = `
    const fs = require('node:fs');
    const fsp = require('node:fs/promises');
    (async () => { ${body} })().catch((error) => console.log(error.stack));`;
  return printed(await runPrograms({ 'main.js': main, ...files }, setup));
}

describe('the files of a new machine', () => {
  test('are private to each node', async () => {
    const body = `
      fs.appendFileSync('log', 'x');
      console.log(fs.readFileSync('/data/log', 'utf8'), fs.readdirSync('.'));`;
    expect(await output(body, {}, { nodes: 2 })).toEqual(["x [ 'log' ]", "x [ 'log' ]"]);
  });

  test('include the project and its packages, with fixed times', async () => {
    const body = `
      console.log(fs.readFileSync(__dirname + '/views/a.html', 'utf8'), fs.readFileSync('./config.json', 'utf8'));
      console.log(fs.readdirSync('views'), fs.statSync(__filename).mtime.toISOString());
      console.log(JSON.parse(fs.readFileSync(__dirname + '/node_modules/ws/package.json')).name);`;
    const files = { ...PACKAGE, 'views/a.html': '<p>', 'config.json': '{}' };
    expect(await output(body, files)).toEqual(['<p> {}', "[ 'a.html' ] 2029-01-01T00:00:00.000Z", 'ws']);
  });

  test('lead from the root to the project, for globs that walk there', async () => {
    const body = `
      const names = __filename.split('/').slice(1);
      console.log(names.filter((name, i) => !fs.readdirSync('/' + names.slice(0, i).join('/')).includes(name)));`;
    expect(await output(body, PACKAGE)).toEqual(['[]']);
  });

  test('exclude the rest of the real disk, and the state of earlier real runs', async () => {
    const elsewhere = folderWith({ 'package.json': '{}' });
    const paths = [elsewhere, '/etc/passwd', '/proc/self', './data/log', 'likes.txt'];
    const body = `
      const paths = ${JSON.stringify(paths)};
      console.log(paths.filter(fs.existsSync), fs.readdirSync('/tmp'), fs.readdirSync('.'));`;
    expect(await output(body, { 'data/log': 'old', 'likes.txt': '7' })).toEqual([
      expect.stringMatching(/^note: \.\/data starts absent/),
      expect.stringMatching(/^note: \.\/likes\.txt starts absent/),
      '[] [] []',
    ]);
  });

  test('can be changed without touching the real ones', async () => {
    const body = `
      fs.appendFileSync(__dirname + '/a.txt', ' changed');
      fs.renameSync(__dirname + '/a.txt', __dirname + '/b.txt');
      fs.rmSync(__dirname + '/sub', { recursive: true });
      console.log(fs.readFileSync(__dirname + '/b.txt', 'utf8'), fs.readdirSync(__dirname).join());
      console.log(__dirname);`;
    const [note, result, folder] = await output(body, { ...PACKAGE, 'a.txt': 'real', 'sub/c.txt': '' });
    expect(note).toMatch(/^note: .*a\.txt starts with the content of the real file/);
    expect(result).toBe('real changed b.txt,main.js,node_modules');
    expect(readFileSync(join(folder!, 'a.txt'), 'utf8')).toBe('real');
    expect(readdirSync(folder!).sort()).toEqual(['a.txt', 'main.js', 'node_modules', 'sub']);
    expect(existsSync(join(folder!, 'sub/c.txt'))).toBe(true);
  });

  test('include devices', async () => {
    const body = `
      fs.writeSync(1, 'out\\n');
      await require('util').promisify(fs.write)(2, 'error\\n');
      fs.writeFileSync('/dev/null', 'nothing');
      const random = Buffer.alloc(16);
      fs.readSync(fs.openSync('/dev/urandom'), random);
      console.log(fs.readFileSync('/dev/null').length, new Set(random).size > 8, performance.now() < 0.01);`;
    expect(await output(body)).toEqual(['out', 'error', '0 true true']);
  });
});

describe('node:fs', () => {
  test("shapes errors like Node's", async () => {
    const body = `
      await fsp.rename('a', 'b').catch((error) => console.log(error.message + '\\n' + JSON.stringify(error)));
      for (const call of [() => fs.readFile({}, () => {}), () => fs.stat('a'), () => fs.openSync('a', 'q')])
        try { call(); } catch (error) { console.log(error.code); }
      await fsp.writeFile('a', '', { signal: AbortSignal.abort() }).catch((error) => console.log(error.name));
      console.log(fs.statSync('a', { throwIfNoEntry: false }));`;
    expect(await output(body)).toEqual([
      "ENOENT: no such file or directory, rename 'a' -> 'b'",
      `{"errno":-2,"code":"ENOENT","syscall":"rename","path":"a","dest":"b"}`,
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_TYPE',
      'ERR_INVALID_ARG_VALUE',
      'AbortError',
      'undefined',
    ]);
  });

  test('has file handles, directory handles and streams', async () => {
    const body = `
      const { pipeline } = require('stream/promises');
      await fsp.mkdir('d/e', { recursive: true });
      await fsp.writeFile('d/a', ['one\\n', 'two\\n']);
      await pipeline(fs.createReadStream('d/a', { start: 1 }), fs.createWriteStream('d/e/b', { flush: true }));
      const handle = await fsp.open('d/e/b');
      const { buffer } = await handle.read(Buffer.alloc(2), 0, 2, 3);
      console.log(buffer.toString(), (await handle.stat({ bigint: true })).size);
      for await (const line of handle.readLines()) console.log(line);
      await handle.close();
      await handle.stat().catch((error) => console.log(error.code));
      for await (const entry of await fsp.opendir('d', { recursive: true })) console.log(entry.parentPath, entry.name);
      await fsp.utimes('d/a', 1, new Date(2500));
      const exists = require('util').promisify(fs.exists);
      console.log(fs.statSync('d/a').mtimeMs, await exists('d'), fs.realpathSync.native('d/../d'));`;
    expect(await output(body)).toEqual(['tw 7n', 'ne', 'two', 'EBADF', 'd a', 'd e', 'd/e b', '2500 true /data/d']);
  });

  test('can be cloned, patched and subclassed, and each process has its own', async () => {
    const body = `
      console.log('patched' in fs, 'patched' in fs.WriteStream.prototype);
      const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(fs));
      fs.patched = fs.WriteStream.prototype.patched = true;
      function Stream() { fs.WriteStream.apply(this, arguments); }
      Stream.prototype = Object.create(fs.WriteStream.prototype);
      Stream.prototype.open = function () {
        copy.open(this.path, this.flags, this.mode, (error, fd) => this.emit('open', (this.fd = fd)));
      };
      new Stream('a').end('text').on('close', () => console.log(copy.readFileSync('a', 'utf8')));`;
    expect(await output(body, {}, { nodes: 2 })).toEqual(['false false', 'false false', 'text', 'text']);
  });

  test('completes concurrent calls in any order, with one digest for each seed', async () => {
    const scenario = scenarioOf({
      'main.js': `
        const fs = require('fs/promises');
        Promise.all(['a', 'b'].map((text) => fs.appendFile('f', text)))
          .then(() => fs.readFile('f', 'utf8'))
          .then(console.log);`,
    });
    const seeds = ['1', '2', '3', '4', '5', '6', '7', '8'];
    const traced = await inMacrotask(() => seeds.map((seed) => runScenario(scenario, { seed, trace: 'events' })));
    const untraced = await inMacrotask(() => seeds.map((seed) => runScenario(scenario, { seed })));
    expect(new Set(traced.flatMap((run) => printed(run)))).toEqual(new Set(['ab', 'ba']));
    expect(untraced.map(({ result }) => result.digest)).toEqual(traced.map(({ result }) => result.digest));
  });

  test('interleaves large records in the promise form of appendFile only', async () => {
    const body = `
      for (const append of [fsp.appendFile, require('util').promisify(fs.appendFile)]) {
        await Promise.all(['a', 'b'].map((letter) => append('f', letter.repeat(512 * 1024 + 1))));
        console.log((await fsp.readFile('f', 'utf8')).match(/a+|b+/g).length);
        fs.unlinkSync('f');
      }`;
    const run = await runPrograms(`${PRELUDE} (async () => { ${body} })();`, {}, { choices: { missing: 'default' } });
    expect(printed(run)).toEqual(['4', '2']);
  });

  test('refuses globs, and files that are too large for memory', async () => {
    await expect(output(`fs.globSync('*');`)).rejects.toThrow(/main\.js:4: .* uses fs\.globSync, which cannot be/);
    await expect(output(`fs.writeSync(fs.openSync('a', 'w'), 'x', 2 ** 30);`)).rejects.toThrow(/more than 256 MB/);
  });
});
