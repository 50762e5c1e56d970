import { expect, it } from 'vitest';
import { defineProtocol, invariant, ms, Simulation } from '../../../engine/index.js';

function violationsOf(afterStep) {
  const protocol = defineProtocol({
    name: 'ready',
    volatile: () => ({ isReady: false }),
    onStart: (node) => void (node.volatile.isReady = true),
    invariants: [invariant({ name: 'Ready', says: 'All nodes are ready.', memory: () => null, afterStep })],
  });
  return new Simulation({ protocol, nodes: 2, seed: '1', until: ms(1) }).run().violations;
}

const unready = (world) => (world.nodes.every(({ volatile }) => volatile.isReady) ? null : 'a node is not ready');

it('a violation at time 0 says that `world` includes a node before its onStart', () => {
  expect(violationsOf((_, __, world) => unready(world))).toMatchObject([
    { message: 'a node is not ready (`world` includes n2, whose onStart has not run yet)' },
  ]);
  expect(violationsOf((_, __, world) => (world.now === 0 ? null : unready(world)))).toEqual([]);
});
