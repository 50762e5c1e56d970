import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { gossip, type Gossip } from '../../../protocols/gossip/protocol.js';
import { rounds } from '../../../scenarios/gossip/experiments/rounds.js';
import { assertFailsWithoutGuarantee, dropsMessages, replacesHandlers } from '../../laws/fails-without-guarantee.js';
import { ScriptedCluster, ScriptedNode } from '../scripted-cluster.js';

function valueAt(node: ScriptedNode<Gossip>, key: string): unknown {
  return node.answerTo(node.request('read', { key }))!.value;
}

describe('one round of n1 with n2', () => {
  it.each([
    ['push', [1, null], [1, 2]],
    ['pull', [1, 2], [null, 2]],
    ['push-pull', [1, 2], [1, 2]],
  ] as const)('%s', (style, first, second) => {
    const cluster = new ScriptedCluster(gossip, ['n1', 'n2'], { options: { style } });
    cluster.do('n1', (node) => node.request('write', { key: 'x', value: 1 }));
    cluster.do('n2', (node) => node.request('write', { key: 'y', value: 2 }));
    cluster.do('n1', (node) => node.fire('round'));
    cluster.deliverAll();
    const values = ['n1', 'n2'].map((id) => ['x', 'y'].map((key) => valueAt(cluster.node(id), key)));
    expect(values).toEqual([first, second]);
  });

  it('breaks a tie between timestamps in the same way at both nodes', () => {
    const cluster = new ScriptedCluster(gossip, ['n1', 'n2']);
    for (const id of ['n1', 'n2']) cluster.do(id, (node) => node.request('write', { key: 'x', value: id }));
    cluster.do('n1', (node) => node.fire('round'));
    cluster.deliverAll();
    expect(['n1', 'n2'].map((id) => valueAt(cluster.node(id), 'x'))).toEqual(['n2', 'n2']);
  });
});

it('a write replaces an entry from a faster clock, even if that entry arrives again', () => {
  const node = new ScriptedNode(gossip).start();
  const entries = new Map([['x', { timestamp: ms(500), origin: nodeId('n2'), value: 1 }]]);
  node.deliver('n2', { type: 'Push', entries }).request('write', { key: 'x', value: 2 });
  expect(valueAt(node.deliver('n2', { type: 'Push', entries }), 'x')).toBe(2);
});

it('a partner is any other node, and a single node has none', () => {
  const script = { id: 'n2', members: ['n1', 'n2', 'n3', 'n4'], options: { fanout: 3 } };
  const node = new ScriptedNode(gossip, { ...script, draws: { partner: [0, 0.4, 0.8] } }).start().fire('round');
  expect(node.sent.map(({ to }) => to)).toEqual(['n1', 'n4', 'n3']);
  expect(new ScriptedNode(gossip, { members: ['n1'] }).start().hasTimer('round')).toBe(false);
});

it.each([
  ['nodes ignore the entries that they receive', dropsMessages('Push')],
  [
    'nodes agree by discarding their entries',
    replacesHandlers({ onTimer: { round: discardEntries as never }, onMessage: { Push: () => {} } }),
  ],
])('gossip/stormy fails if %s', (_, sabotage) => {
  expect(assertFailsWithoutGuarantee('gossip/stormy', sabotage)).toBe('Convergence');
});

function discardEntries(node: Parameters<typeof gossip.onTimer.round>[0]): void {
  node.durable.entries.clear();
  node.setTimer('round', ms(node.options.roundMs));
}

it('gossip/rounds: the rounds follow their formulas, and push–pull is fastest', () => {
  const { comparisons } = rounds.run({ seed: '1', settings: { nodesMax: 100, runs: 6 }, progress: () => undefined });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  const [push, pull, both] = comparisons.slice(3).map(({ measured }) => measured);
  expect(push).toBeGreaterThan(pull!);
  expect(pull).toBeGreaterThan(both!);
});
