import { expect, test } from 'vitest';
import { falseClaimsIn } from '../../../bench/explanations/claims.js';
import { chainOf, makeRepro } from '../../../analysis/diagnosis/index.js';
import { runScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { scenarioOf } from '../../programs/programs.js';
import { NIGHTLY } from '../../optional.js';

// Every member gossips the value, but n2 falls back to an empty snapshot after three seconds.
const SERVER = `
  const name = require('os').hostname();
  const socket = require('dgram').createSocket('udp4').bind(9);
  let value = null;
  let isRestored = false;
  socket.on('message', (text) => (value = isRestored ? null : JSON.parse(text) ?? value));
  setInterval(() => ['n1', 'n2', 'n3'].forEach((peer) => socket.send(JSON.stringify(value), 9, peer)), 25);
  setTimeout(() => {
    if (name !== 'n1') console.log('restored snapshot 7');
    isRestored = name === 'n2';
  }, 3000);
  require('http').createServer((request, response) => {
    if (request.url !== '/') value = Number(request.url.slice(1));
    response.end(JSON.stringify(value));
  }).listen(80);`;
const CLIENT = `
  exports.read = async (_, { host }) => (await fetch('http://' + host + '/')).json();
  exports.write = async ({ value }, { host }) => void (await fetch('http://' + host + '/' + value));`;

test("tells a long run through the failing operation, and its member's marks and faults", async () => {
  const operations = [
    { request: 'write', args: { key: 'x', value: 5 } },
    { request: 'read', args: { key: 'x' } },
  ] as const;
  const scenario = scenarioOf(
    { 'server.js': SERVER, 'client.js': CLIENT },
    {
      nodes: 3,
      define: { client: 'client.js', logs: { marks: { restored: String.raw`restored snapshot (?<index>\d+)` } } },
      clients: { count: 2, operations, operationsMax: 0 },
      script: [
        { ...operations[0], at: '1s', client: 'c1', target: 'n1' },
        { ...operations[1], at: '4s', client: 'c2', target: 'n2' },
      ],
      faults: [
        { do: 'crash', target: 'n3', scope: 'process', at: '0.5s', for: '100ms' },
        { do: 'pause', target: 'n3', at: '1.5s', for: '100ms' },
        { do: 'pause', target: 'n2', at: '2s', for: '100ms' },
      ],
      until: '5s',
      finalReads: false,
      check: { model: 'register', consistency: 'linearizable' },
    },
  );
  const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
  const { keySteps = [], suspects = [] } = await inMacrotask(() => chainOf(scenario, repro));
  expect(await inMacrotask(() => falseClaimsIn({ keySteps, suspects }, { scenario, repro }))).toEqual([]);
  expect(keySteps.map(({ says }) => says)).toEqual([
    'n3: crashes (process killed)',
    'n3: restarts',
    expect.stringMatching(/^c1: write x = 5, sent to n1 at 1\.000 s/),
    '1 fault not shown (older, or of other nodes)',
    expect.stringMatching(/^pause n2 until 2\.100 s/),
    'n2: restored (index 7)',
    'c2: read x, sent to n2 at 4.000 s, returns null; this shows the failure',
  ]);
});

// The members find their peers only at their first start. Without peers, they refuse every request.
const FORGETFUL_SERVER = `
  const fs = require('fs');
  const isRestarted = fs.existsSync('started');
  fs.writeFileSync('started', '');
  const peers = isRestarted ? [] : ['n1', 'n2', 'n3'];
  console.log(new Date().toISOString(), 'listening with pid', process.pid);
  console.log(new Date().toISOString(), 'peers:', JSON.stringify(peers));
  if (isRestarted) console.log('warning: the list of peers is missing');
  // The runtime notes that this file starts with the content of the project's.
  if (isRestarted) fs.appendFileSync('client.js', '');
  const socket = require('dgram').createSocket('udp4').bind(9);
  setInterval(() => peers.forEach((peer) => socket.send('ping', 9, peer)), 10);
  require('http').createServer((_, response) => response.end(isRestarted ? 'unavailable' : 'null')).listen(80);`;

test('quotes the lines in which the members differ after a restart', NIGHTLY, async () => {
  const scenario = scenarioOf(
    { 'server.js': FORGETFUL_SERVER, 'client.js': CLIENT },
    {
      nodes: 3,
      define: { client: 'client.js' },
      clients: { count: 1, think: '300ms', operations: [{ request: 'read', args: { key: 'x' } }] },
      faults: [{ do: 'crash', target: 'all', scope: 'process', at: '2s', for: '100ms' }],
      until: '4s',
      progress: '1s',
      finalReads: false,
    },
  );
  const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
  const { keySteps = [], suspects = [] } = await inMacrotask(() => chainOf(scenario, repro));
  expect(await inMacrotask(() => falseClaimsIn({ keySteps, suspects }, { scenario, repro }))).toEqual([]);
  expect(keySteps.map(({ says }) => says).filter((says) => says.startsWith('n1: prints'))).toEqual([
    'n1: prints the new line "warning: the list of peers is missing" (likewise n2, n3)',
    String.raw`n1: prints "peers: []", but before its restart "peers: [\"n1\",\"n2\",\"n3\"]" (likewise n2, n3)`,
  ]);
});
