import { expect, test } from 'vitest';
import { evaluate, inFreshNode } from './results.js';

test.each([
  ['Temporal in vm', "isNow(require('vm').runInNewContext('Temporal.Now.instant().epochMilliseconds'))"],
  [
    'Intl in vm',
    "require('vm').runInNewContext('new Intl.DateTimeFormat().format()') === new Intl.DateTimeFormat().format()",
  ],
  [
    'DONT_CONTEXTIFY',
    "((vm) => isNow(vm.runInContext('Date.now()', vm.createContext(vm.constants.DONT_CONTEXTIFY))))(require('vm'))",
  ],
  ['File of node:buffer', "isNow(new (require('buffer').File)([], 'a').lastModified)"],
  ['Database', "new (require('node:sqlite').Database)(':memory:').prepare('select 42 as a').get().a"],
  ['the constants of SQLite', "require('node:sqlite').constants.SQLITE_DENY"],
  [
    'Stats.mtimeInstant',
    "(fs.writeFileSync('a', ''), fs.utimesSync('a', 1, 2.5), String(fs.statSync('a').mtimeInstant))",
  ],
  [
    'using Dir',
    "(() => { let dir; { using one = (dir = fs.opendirSync('.')); } try { dir.readSync(); } catch (error) { return error.code; } })()",
  ],
  [
    'using monitorEventLoopDelay',
    "(() => { const delay = require('perf_hooks').monitorEventLoopDelay(); { using one = delay; one.enable(); } return delay.disable(); })()",
  ],
  ['process.unref', '((timer) => (process.unref(timer), timer.hasRef()))(setTimeout(() => {}, 1))'],
  ['process.features', '[process.features.typescript, process.features.require_module]'],
  ['toJSON of a mark', "performance.mark('a', { startTime: 1 }).toJSON()"],
  ['SHA-3', "Buffer.from(await crypto.subtle.digest('SHA3-256', new Uint8Array(1))).toString('hex')"],
  ['the timeout for an address', "require('net').getDefaultAutoSelectFamilyAttemptTimeout()"],
  ['styleText', "[true, false].map((validateStream) => require('util').styleText('red', 'a', { validateStream }))"],
  ['console.createTask', "console.createTask('a').run(() => 7)"],
  [
    'cp onto a folder with errorOnExist',
    `(['a', 'b'].forEach((name) => fs.mkdirSync(name)),
      await fs.promises.cp('a', 'b', { recursive: true, errorOnExist: true, force: false }).then(() => 'copied', ({ code }) => code))`,
  ],
  [
    'cp of a link onto its copy',
    `(fs.mkdirSync('a'), fs.writeFileSync('a/file', 'x'), fs.symlinkSync('file', 'a/link'),
      [1, 2].forEach(() => fs.cpSync('a', 'b', { recursive: true })), fs.readFileSync('b/link', 'utf8'))`,
  ],
  [
    'a read at a negative position',
    `await Promise.try(() => fs.readSync(fs.openSync(__filename), Buffer.alloc(1), 0, 1, -2n)).catch(({ code }) => code)`,
  ],
  [
    'this in a callback of fs',
    `await new Promise((resolve) => fs.stat('missing', function () { 'use strict'; resolve(typeof this); }))`,
  ],
  [
    'clearImmediate of a timeout',
    `await new Promise((resolve) => (clearImmediate(setTimeout(resolve, 1, 'fired')), setTimeout(resolve, 50, 'cleared')))`,
  ],
  [
    'data on an idle connection of an agent',
    `await new Promise((resolve) => {
      const [http, sockets] = [require('http'), []];
      const server = http.createServer((request, response) => (sockets.push(request.socket), response.end()));
      const agent = new http.Agent({ keepAlive: true }).once('free', (socket) => {
        sockets[0].write('unasked');
        const timer = setTimeout(() => socket.destroy(), 2000);
        socket.on('close', () => (resolve(timer._destroyed ? 'kept' : 'closed'), clearTimeout(timer), server.close()));
      });
      server.listen(0, '127.0.0.1', () => http.get({ agent, host: '127.0.0.1', port: server.address().port }, (response) => response.resume()));
    })`,
  ],
  [
    'the URL in the performance entry of a request',
    `await new Promise((resolve) => {
      const server = require('http').createServer((_, response) => response.end());
      new PerformanceObserver((list) => {
        for (const { detail } of list.getEntriesByName('HttpClient'))
          (resolve(detail.req.url.replace(server.address().port, 'PORT')), server.close());
      }).observe({ type: 'http' });
      server.listen(0, '127.0.0.1', () => require('http').get('http://127.0.0.1:' + server.address().port, (response) => response.resume()));
    })`,
  ],
  ['module.constants', "require('module').constants"],
  [
    'zstd in fetch',
    `await new Promise((resolve) => {
      const headers = { 'content-encoding': 'zstd', connection: 'close' };
      const server = require('http').createServer((_, response) => response.writeHead(200, headers).end(require('zlib').zstdCompressSync('hello')));
      server.listen(0, '127.0.0.1', async () => (resolve(await (await fetch('http://127.0.0.1:' + server.address().port)).text()), server.close()));
    })`,
  ],
])('%s gives the result of real Node', async (_, expression) => {
  const body = `const fs = require('fs'); const isNow = (ms) => Math.abs(ms - Date.now()) < 5000; return ${expression};`;
  expect(await evaluate(body)).toEqual(inFreshNode(body));
});
