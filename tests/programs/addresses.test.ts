import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseEnvFile } from '../../programs/env-file.js';
import { AddressMap, whyNoMapping } from '../../programs/system/net/address-map.js';
import { printed, runPrograms, scenarioOf } from './programs.js';

const SERVER = `for (const [port, host] of [[80], [81], [82, 'localhost']])
  require('net').createServer((socket) => socket.end(process.env.HOSTNAME + ':' + port)).listen(port, host);`;

async function reach(host, port, addresses, more = {}) {
  const main = `require('net').connect(${port}, '${host}')
    .on('data', (data) => console.log('' + data)).on('error', (error) => console.log(error.code));`;
  const define = { programs: { web: 'main.js', '*': 'server.js' }, addresses };
  const setup = { nodes: ['web', 'a', 'b'], until: '200s', define, ...more };
  return printed(await runPrograms({ 'main.js': main, 'server.js': SERVER }, setup), 'web');
}

describe('addresses', () => {
  const ADDRESSES = {
    '*.example.com': 'b',
    'API.example.com': 'a',
    'api.example.com:8080': 'b:81',
    'localhost:80': 'a',
    '127.0.0.2:80': 'b',
    '127.0.0.1:5432': 'b:81',
    '10.0.0.5': 'a:81',
    'a:82': 'a',
    'db:80': 'b',
  };

  it.each([
    ['localhost', 80, 'a:80'],
    ['::1', 80, 'a:80'],
    ['0.0.0.0', 80, 'a:80'],
    ['127.0.0.2', 80, 'b:80'],
    ['127.0.0.3', 80, 'a:80'],
    ['localhost', 5432, 'b:81'],
    ['localhost', 99, 'ECONNREFUSED'],
    ['api.example.com', 81, 'a:81'],
    ['api.example.com', 8080, 'b:81'],
    ['x.y.example.com', 80, 'b:80'],
    ['badexample.com', 80, 'ENOTFOUND'],
    ['10.0.0.5', 1, 'a:81'],
    ['a', 82, 'a:82'],
    ['b', 82, 'ECONNREFUSED'],
    ['db', 80, 'b:80'],
    ['db', 81, 'EHOSTUNREACH'],
  ])('lead %s:%d to %s', async (host, port, expected) => {
    expect(await reach(host, port, ADDRESSES)).toEqual([expected]);
  });

  it('cross the network, so faults apply', async () => {
    const faults = [{ do: 'crash', scope: 'machine', target: 'a', at: 0 }];
    expect(await reach('localhost', 80, ADDRESSES, { faults })).toEqual(['ETIMEDOUT']);
  });

  it('are suggested if another node listens on a port of localhost', async () => {
    expect((await reach('localhost', 81))[0]).toContain("add addresses: { 'localhost:81': a }");
  });

  it.each([
    [{ localhost: 'n1' }, 'expected a port after localhost'],
    [{ 'https://a.com': 'n1' }, 'got https://a.com'],
    [{ 'a.com': 'n1:70000' }, 'expected a node or node:port, got n1:70000'],
    [{ 'a.com': 'n2' }, /addresses: .*n2/],
  ])('refuse %o', (addresses, message) => {
    expect(() => scenarioOf({ 'main.js': '' }, { define: { addresses } })).toThrow(message);
  });

  it('either explain an entry or accept it', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', '.', ':', '*', '[', ']', '1', 'localhost'), maxLength: 5 });
    const holds = (from, to) =>
      whyNoMapping(from, to) !== null || to.startsWith(new AddressMap({ [from]: to }).nodes[0]);
    await fc.assert(fc.property(text, text, holds), { seed: 1, numRuns: 500 });
  });
});

describe('envFile', () => {
  it('overrides the default NODE_ENV, and yields to env', async () => {
    const files = {
      'main.js': 'const { NODE_ENV, HOST, URL } = process.env; console.log(NODE_ENV, HOST, URL);',
      sample: '\uFEFFNODE_ENV=development # or test\r\nexport HOST="localhost"\r\nURL=${HOST}:${PORT:-80}/$x\r\n',
    };
    const run = await runPrograms(files, { define: { envFile: 'sample', env: { HOST: 'db' } } });
    expect(printed(run)).toEqual(['development db db:80/$x']);
  });

  it('refuses a missing file, and a value that explodes', () => {
    expect(() => scenarioOf({ 'main.js': '' }, { define: { envFile: 'x' } })).toThrow(/envFile: .*x: there is no such/);
    const doubling = Array.from({ length: 40 }, (_, i) => `A${i + 1}=\${A${i}}\${A${i}}`).join('\n');
    expect(() => parseEnvFile(doubling)).toThrow('expected at most 131072 characters');
  });
});

describe('addresses for UDP', () => {
  const ECHO = `const socket = require('dgram').createSocket('udp4').bind(4002, '127.0.0.1');
    socket.on('message', (data, { address, port }) => socket.send(address, port, address));`;
  const addresses = { 'localhost:4001': 'n1', 'localhost:4002': 'n2', 'localhost:53': 'n2:4002', 'localhost:9': 'n2' };

  async function exchange(ownPort: number, port: number, options = {}) {
    const main = `const socket = require('dgram').createSocket('udp4').bind(${ownPort}, '127.0.0.1');
      socket.on('message', (data, from) => console.log(from.address + ':' + from.port + ' saw ' + data));
      socket.on('error', (error) => console.log(error.code));
      setTimeout(() => socket.connect(${port}, '127.0.0.1', () => socket.send('ping')), 100);`;
    const define = { programs: { n1: 'main.js', n2: 'echo.js' }, addresses };
    return printed(await runPrograms({ 'main.js': main, 'echo.js': ECHO }, { nodes: 2, define }, options));
  }

  it.each([
    ['a peer sees a loopback address', 4001, 4002, '127.0.0.1:4002 saw 127.0.0.1'],
    ['a reply reaches a port without an entry', 0, 4002, '127.0.0.1:4002 saw 198.18.0.1'],
    ['a reply comes from the port that was called', 4001, 53, '127.0.0.1:53 saw 127.0.0.1'],
    ['a closed port refuses', 4001, 9, 'ECONNREFUSED'],
  ])('%s', async (_, ownPort, port, expected) => {
    expect(await exchange(ownPort, port)).toEqual([expected]);
  });
});
