import { expect, it } from 'vitest';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { claimsOf } from '../../../harness/description/claims.js';
import { inMacrotask } from '../../../programs/index.js';
import { scenarioOf } from '../../programs/programs.js';

/** n2 sends lines. With FRAMES=no, n1 takes each read for one line. */
const LINES = `const net = require('net'), { HOSTNAME, FRAMES } = process.env, line = 'x'.repeat(3000) + '\\n';
  if (HOSTNAME === 'n1')
    net.createServer((socket) => socket.on('data', (data) => {
      if (FRAMES === 'no' && String(data) !== line) throw new Error('half a line');
    })).listen(80);
  else setTimeout(() => {
    const socket = net.connect(80, 'n1');
    setInterval(() => socket.write(line), 50);
  }, 100);`;

async function firstSeed(frames: string, splitWrites: boolean) {
  const swarm = { families: [], tolerates: { splitWrites } };
  const scenario = scenarioOf(
    { 'main.js': LINES },
    { nodes: 2, until: '2s', swarm, define: { env: { FRAMES: frames } } },
  );
  return inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
}

it('swarm.tolerates.splitWrites', async () => {
  expect((await firstSeed('no', true)).message).toContain('half a line');
  expect((await firstSeed('no', false)).verdict).toBe('ok');
  const twin = await firstSeed('yes', true);
  expect([twin.verdict, twin.reach!.done.claims]).toEqual(['ok', ['swarm.tolerates.splitWrites']]);
});

it('20 seeds try every claim about the disks and the versions of programs', async () => {
  const main = `const fs = require('fs'), log = fs.openSync('log', 'a');
    setInterval(() => { fs.writeSync(log, 'x'); fs.fsync(log, () => {}); }, 50);`;
  const swarm = {
    permanent: true,
    wipes: true,
    upgrade: { options: { VERSION: '2' }, rollback: 'always' },
    disk: true,
    tolerates: { lostWrites: true, tornWrites: true, reorderedWrites: true, slowSyncs: true, failedSyncs: true },
    kinds: ['shutdown'],
  };
  const scenario = scenarioOf({ 'main.js': main }, { nodes: 3, until: '2s', swarm, define: { env: { VERSION: '1' } } });
  const tried = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const { message, reach } = await inMacrotask(() => fuzzSeed(scenario, `${seed}`, { settings: {} }));
    expect(message).toBeNull();
    for (const setting of reach!.done.claims ?? []) tried.add(setting);
  }
  expect(tried).toEqual(new Set(claimsOf(scenario).map(({ setting }) => setting)));
});
