import { describe, expect, test } from 'vitest';
import { packetContent, packetInWords } from '../../analysis/diagnosis/explain/programs/packet-in-words.js';
import type { ScenarioRun } from '../../harness/index.js';
import { runPrograms, type Setup } from './programs.js';

/** n1 sends heartbeats until 3 s, and n2 from then on. With EQUAL, every node does. Each one is answered. */
const CLUSTER = `const net = require('net'), { HOSTNAME, NODES, EQUAL } = process.env;
  net.createServer((socket) => socket.on('data', () => socket.write('+OK\\r\\n'))).listen(7);
  setTimeout(() => {
    const peers = NODES.split(',').filter((name) => name !== HOSTNAME).map((name) => net.connect(7, name).resume());
    const leads = () => EQUAL || HOSTNAME === (performance.now() < 3000 ? 'n1' : 'n2');
    setInterval(() => leads() && peers.forEach((peer) => peer.write('BEAT ' + 'Some words '.repeat(400) + '\\r\\n')), 100);
  }, 50);`;

const run = (setup: Setup = {}) => runPrograms(CLUSTER, { nodes: 3, until: '6s', ...setup });
const leadersIn = ({ result }: ScenarioRun) => result.struckFaults.map((fault) => 'target' in fault && fault.target);
const labelsIn = ({ result }: ScenarioRun) =>
  new Set([...result.trace!.events(['send'])].filter(({ body }) => 'data' in (body as object)).map(({ name }) => name));
const faults = ['2s', '5s'].map((at) => ({ do: 'pause', target: 'leader', at, for: '1ms' }) as const);

describe('a cluster that declares no roles', () => {
  test('has an inferred leader, and the result says so', async () => {
    const ran = await run({ faults });
    expect(leadersIn(ran)).toEqual(['n1', 'n2']);
    expect(ran.result.reportedNotChecked).toContainEqual({
      check: 'roles',
      reason: expect.stringContaining('was taken for a leader'),
    });
  });

  test('has no leader if its nodes send alike', async () => {
    expect(leadersIn(await run({ faults, define: { env: { EQUAL: 'yes' } } }))).toEqual([]);
  });

  test('has no leader if its nodes send alike, and a partition lets only one reach both peers', async () => {
    const bridge = { do: 'partition', shape: { bridge: 'n1' }, at: '2s', for: '3s' } as const;
    const { result } = await run({ faults: [bridge], define: { env: { EQUAL: 'yes' } } });
    expect(result.strikes).toEqual([1]);
    expect(result.reportedNotChecked ?? []).not.toContainEqual(expect.objectContaining({ check: 'roles' }));
  });
});

describe('an unknown text protocol', () => {
  test('is labelled with the first word of each write, also if the write takes several packets', async () => {
    expect(labelsIn(await run())).toEqual(new Set(['BEAT', '+OK']));
  });

  test('does not repeat the label in the description of a packet', async () => {
    const beat = [...(await run({ until: '1s' })).result.trace!.events(['send'])].find(({ name }) => name === 'BEAT')!;
    expect(packetInWords(beat)).toMatch(/^BEAT Some words/);
    expect(packetContent(beat)).toMatch(/^Some words/);
  });

  test('gives the rest of a line the label of its beginning', async () => {
    const main = `const net = require('net');
      if (process.env.HOSTNAME === 'n1') net.createServer((socket) => socket.resume()).listen(7);
      else setTimeout(() => { const socket = net.connect(7, 'n1'); for (const part of ['PING\\n', 'PUB $S', 'YS\\n']) socket.write(part); }, 50);`;
    expect(labelsIn(await runPrograms(main, { nodes: 2, until: '1s' }))).toEqual(new Set(['PING', 'PUB']));
  });
});
