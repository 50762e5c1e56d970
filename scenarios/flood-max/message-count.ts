import { adjacencyOf, diameterOf, directedEdges } from '../../protocols/parts/topology.js';
import type { MessageCount } from '../shared/message-count.js';

const grid = { kind: 'grid', extraEdges: 0, graph: 0 } as const;

export const messageCount: MessageCount = {
  what: 'an election on a grid of n² nodes',
  formula: 'diameter · directed edges',
  source: 'Lynch 1996, FloodMax',
  predicted: (n) => diameterOf(adjacencyOf(grid, n * n)) * directedEdges(adjacencyOf(grid, n * n)),
  config: (n) => ({
    nodes: n * n,
    options: { topology: 'grid', diameter: diameterOf(adjacencyOf(grid, n * n)), roundMs: 10 },
  }),
};
