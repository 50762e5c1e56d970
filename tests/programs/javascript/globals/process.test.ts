import { describe, expect, test } from 'vitest';
import { printed, runPrograms } from '../../programs.js';
import { evaluate, output } from './results.js';

describe('the process object', () => {
  test('shows nothing of the real environment', async () => {
    const body = `
      process.env.PORT = 80;
      const os = require('os');
      return [process.env, process.cwd(), String(process), process === require('process'), process.stdout.isTTY,
        process.getBuiltinModule('node:os') === os, typeof process.getBuiltinModule('module').createRequire,
        process.getBuiltinModule('express'), os.hostname(), os.networkInterfaces().eth0[0].address, os.cpus().length,
        require('tty').isatty(1), require('v8').getHeapStatistics().used_heap_size === process.memoryUsage().heapUsed];`;
    const env = {
      PATH: expect.any(String),
      HOME: '/home/node',
      TZ: 'UTC',
      HOSTNAME: 'n1',
      NODES: 'n1',
      NODE_ENV: 'production',
      PORT: '80',
    };
    expect(await evaluate(body)).toEqual([
      env,
      '/data',
      '[object process]',
      true,
      null,
      true,
      'function',
      null,
      'n1',
      '198.18.0.1',
      1,
      false,
      true,
    ]);
  });

  test('has another pid on each node and in each incarnation', async () => {
    const faults = [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }] as const;
    expect(new Set(await output('console.log(process.pid)', { nodes: 2, faults })).size).toBe(3);
  });

  test('resolves paths against its own working directory', async () => {
    const body = `
      const path = require('path');
      require('fs').mkdirSync('sub');
      process.chdir('sub');
      let code;
      try { process.chdir('absent'); } catch (error) { code = error.code; }
      return [path.resolve('a'), path.relative('/data', 'a'), require('url').pathToFileURL('a/').href, code];`;
    expect(await evaluate(body)).toEqual(['/data/sub/a', 'sub/a', 'file:///data/sub/a/', 'ENOENT']);
  });

  test('changes its directory without calling cwd, which a package may have wrapped in a cache', async () => {
    const body = `
      const { cwd } = process;
      let cached;
      process.cwd = () => (cached ??= cwd());
      process.chdir('/tmp');
      return process.cwd();`;
    expect(await evaluate(body)).toBe('/tmp');
  });

  test('measures simulated time', async () => {
    const body = `
      const [pair, big] = [process.hrtime(), process.hrtime.bigint()];
      await require('timers/promises').setTimeout(1500);
      return [process.hrtime(pair), String(process.hrtime.bigint() - big), process.uptime()];`;
    expect(await evaluate(body)).toEqual([[1, 5e8], '1500000000', 1.5]);
  });

  test('exit runs the listeners, and nothing after it has an effect', async () => {
    const run = await runPrograms(`
      process.on('exit', (code) => console.log('exit', code));
      setTimeout(() => console.log('timer'), 1);
      process.exitCode = 3;
      try { process.exit(); } catch { console.log('caught'); }`);
    expect(printed(run)).toEqual(['exit 3']);
    expect(run.violations[0]!.message).toContain('exited with status 3');
    expect(run.violations[0]!.stack).toMatchObject([{ line: 5 }]);
  });

  test('listeners handle uncaught errors', async () => {
    const text = `
      process.on('uncaughtException', (error, origin) => console.log(origin, error));
      Promise.reject('first');
      setTimeout(() => { process.on('unhandledRejection', (error) => console.log('own', error)); Promise.reject('second'); }, 1);
      setTimeout(() => { throw 'third'; }, 2);`;
    expect(await output(text)).toEqual(['unhandledRejection first', 'own second', 'uncaughtException third']);
  });

  test('a signal calls its listener, or else ends the process', async () => {
    const run = await runPrograms(`
      process.once('SIGTERM', (name) => { console.log(name); process.kill(process.pid); });
      try { process.kill(1, 0); } catch (error) { console.log(error.code); }
      process.kill(process.pid);`);
    expect(printed(run)).toEqual(['ESRCH', 'SIGTERM']);
    expect(run.violations[0]!.message).toContain('exited with status 143');
  });

  test("receives its own warnings and Node's", async () => {
    const lines = await output(`
      process.on('warning', ({ name }) => console.log(name));
      process.emitWarning('careful', { code: 'W1' });
      const emitter = new (require('events'))().setMaxListeners(1);
      emitter.on('a', () => {}).on('a', () => {});`);
    expect(lines).toEqual([
      '(node:1001) [W1] Warning: careful',
      'Warning',
      expect.stringContaining('memory leak'),
      'MaxListenersExceededWarning',
    ]);
  });
});

test.each([
  ['main.cjs', /^outer \/.*main\.cjs:2:21 1$/],
  ['main.mjs', /^outer file:\/\/\/.*main\.mjs:2:21 1$/],
])('util.getCallSites names %s as Node does', async (name, expected) => {
  const text = `const { getCallSites } = process.getBuiltinModule('util');
const outer = () => getCallSites(1);
const sites = outer(), [{ functionName, scriptName, lineNumber, columnNumber }] = sites;
console.log(functionName, [scriptName, lineNumber, columnNumber].join(':'), sites.length);`;
  expect(await output({ [name]: text })).toEqual([expect.stringMatching(expected)]);
});

describe('output', () => {
  test('the console and the streams print in order, and piping does not close them', async () => {
    const text = `
      const { Readable, promises } = require('stream');
      console.time('pipe'); console.group('%d items', 2); console.error({ a: 1 }); console.groupEnd();
      require('util').debuglog('app')('on'); require('util').debuglog('other')('off');
      promises.pipeline(Readable.from(['piped\\n']), process.stdout).then(() => setTimeout(() => {
        process.stdout.write('open\\n');
        console.timeEnd('pipe');
      }, 7));`;
    const lines = await output(text, { define: { env: { NODE_DEBUG: 'a*' } } });
    expect(lines).toEqual(['2 items', '  { a: 1 }', 'APP 1001: on', 'piped', 'open', 'pipe: 7ms']);
  });

  test('an untraced run formats only what the program captures', async () => {
    const text = `
      console.log({ [Symbol.for('nodejs.util.inspect.custom')]() { throw new Error('formatted'); } });
      process.stdout.write = (text) => { throw new Error(text); };
      console.log('captured');`;
    const { violations } = await runPrograms(text, {}, { trace: 'off' });
    expect(violations[0]!.message).toContain('captured');
  });
});
