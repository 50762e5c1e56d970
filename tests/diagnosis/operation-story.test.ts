import { expect, test } from 'vitest';
import { chainOf, makeRepro } from '../../diagnosis/index.js';
import { runScenario } from '../../harness/index.js';
import { inMacrotask } from '../../runtime/index.js';
import { scenarioOf } from '../runtime/programs.js';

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
        { do: 'pause', target: 'n3', at: '1.5s', for: '100ms' },
        { do: 'pause', target: 'n2', at: '2s', for: '100ms' },
      ],
      until: '5s',
      finalReads: false,
      check: { model: 'register', consistency: 'linearizable' },
    },
  );
  const repro = await inMacrotask(() => makeRepro(runScenario(scenario, { seed: '1' }), {}));
  const { keySteps = [] } = await inMacrotask(() => chainOf(scenario, repro));
  expect(keySteps.map(({ says }) => says)).toEqual([
    expect.stringMatching(/^c1: write x = 5, sent to n1 at 1\.000 s/),
    '1 fault not shown (older, or of other nodes)',
    expect.stringMatching(/^pause n2 until 2\.100 s/),
    'n2: restored (index 7)',
    'c2: read x, sent to n2 at 4.000 s, returns null; this shows the failure',
  ]);
});
