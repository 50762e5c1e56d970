import { describe, expect, test } from 'vitest';
import { runPrograms, type Setup } from './programs.js';

/** Every node sends its state to its peers. With BUSY, n1 also announces a stream of edits. */
const REPLICAS = `const { id, peers } = splitbrain;
const tell = (type) => peers.forEach((peer) => splitbrain.send(peer, { type }));
splitbrain.onMessage(() => {});
setInterval(tell, 200, 'State');
if (process.env.BUSY && id === 'n1') setInterval(tell, 20, 'Edit');`;

/** n1 sends heartbeats until 2 s, and n2 from then on. */
const FOLLOWERS = `const { id, peers } = splitbrain;
splitbrain.onMessage(({ type }, from) => type === 'Beat' && splitbrain.send(from, { type: 'Ack' }));
const leads = () => id === (performance.now() < 2000 ? 'n1' : 'n2');
setInterval(() => leads() && peers.forEach((peer) => splitbrain.send(peer, { type: 'Beat' })), 100);`;

const probes = ['1900ms', '3900ms'].map((at) => ({ do: 'pause', target: 'leader', at, for: '1ms' }) as const);

async function leadersIn(main: string, { faults = [], define, ...setup }: Setup = {}): Promise<unknown[]> {
  const all = { nodes: 3, until: '4s', faults: [...faults, ...probes], define: { library: true, ...define } };
  const { result } = await runPrograms(main, { ...all, ...setup });
  return result.struckFaults.flatMap((fault) => (fault.do === 'pause' && 'target' in fault ? fault.target : []));
}

describe('among nodes that use the hooks', () => {
  test.each<[string, Setup]>([
    ['is the busiest', { define: { env: { BUSY: 'yes' } } }],
    ['alone reaches both peers', { faults: [{ do: 'partition', shape: { bridge: 'n1' }, at: 0 }] }],
    ['alone is heard', { faults: [{ do: 'link', from: ['n2', 'n3'], to: 'all', rule: { loss: 1 }, at: 0 }] }],
  ])('a symmetric replica that %s is no leader', async (_, setup) => {
    expect(await leadersIn(REPLICAS, setup)).toEqual([]);
  });

  test('a node whose heartbeats are answered is the leader', async () => {
    expect(await leadersIn(FOLLOWERS)).toEqual(['n1', 'n2']);
  });
});
