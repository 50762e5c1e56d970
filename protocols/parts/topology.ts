import type { NodeId } from '../../engine/index.js';
import { mix32 } from './hash.js';

/** The graphs that a protocol can run on. All are connected and undirected. */
export const TOPOLOGIES = ['ring', 'line', 'star', 'grid', 'tree', 'random', 'complete'] as const;
export type TopologyName = (typeof TOPOLOGIES)[number];

export interface Topology {
  readonly kind: TopologyName;
  /**
   * For a `random` topology, the number of random edges to add to the n − 1 edges of a random tree. Duplicate edges
   * count towards this number.
   */
  readonly extraEdges?: number;
  /**
   * For a `random` topology, the seed from which the graph is generated. It is passed as an option instead of being
   * drawn during the run, so that every node computes the same graph.
   */
  readonly graph?: number;
}

/** The neighbours of each node, as indexes in ascending order. */
export type Adjacency = readonly (readonly number[])[];

/**
 * Returns the adjacency lists of a topology with `n` nodes (1 or more). A `grid` is as square as possible, with its
 * last row filled from the left. A `tree` is a complete binary tree in level order. A `star` has node 0 at its centre.
 */
export function adjacencyOf(topology: Topology, n: number): Adjacency {
  const name = `${topology.kind} ${topology.extraEdges} ${topology.graph} ${n}`;
  if (latest.name !== name) latest = { name, adjacency: connect(topology, n) };
  return latest.adjacency;
}

/** The most recently built graph, cached because every node asks for the same graph. */
let latest: { readonly name: string; readonly adjacency: Adjacency } = { name: '', adjacency: [] };

function connect(topology: Topology, n: number): Adjacency {
  const edges = edgesOf(topology, n);
  const neighbours = Array.from({ length: n }, () => new Set<number>());
  for (const [a, b] of edges) {
    if (a === b) continue; // A ring of one node has a self-loop.
    neighbours[a]!.add(b);
    neighbours[b]!.add(a);
  }
  return neighbours.map((set) => [...set].sort((a, b) => a - b));
}

function edgesOf(topology: Topology, n: number): (readonly [number, number])[] {
  const others = Array.from({ length: n - 1 }, (_, i) => i + 1);
  switch (topology.kind) {
    case 'ring':
      return [...others.map((i) => [i - 1, i] as const), [n - 1, 0]];
    case 'line':
      return others.map((i) => [i - 1, i] as const);
    case 'star':
      return others.map((i) => [0, i] as const);
    case 'tree':
      return others.map((i) => [Math.floor((i - 1) / 2), i] as const);
    case 'complete':
      return others.flatMap((i) => Array.from({ length: i }, (_, j) => [j, i] as const));
    case 'grid':
      return gridEdges(n, Math.ceil(Math.sqrt(n)));
    case 'random':
      return randomEdges(n, topology.extraEdges ?? 0, topology.graph ?? 0);
  }
}

function gridEdges(n: number, columns: number): (readonly [number, number])[] {
  const edges: (readonly [number, number])[] = [];
  for (let i = 1; i < n; i++) {
    if (i % columns !== 0) edges.push([i - 1, i]);
    if (i >= columns) edges.push([i - columns, i]);
  }
  return edges;
}

function randomEdges(n: number, extraEdges: number, graph: number): (readonly [number, number])[] {
  const edges: (readonly [number, number])[] = [];
  for (let i = 1; i < n; i++) edges.push([scramble(graph, i) % i, i]);
  for (let k = 0; k < extraEdges; k++) edges.push([scramble(graph, n + 2 * k) % n, scramble(graph, n + 2 * k + 1) % n]);
  return edges;
}

/** Hashes two integers to 32 bits by applying the MurmurHash3 finaliser (Appleby) twice. */
function scramble(a: number, b: number): number {
  return mix32(mix32(a + 0x9e3779b9) ^ b);
}

/**
 * Returns the diameter of the graph: the number of edges in its longest shortest path. The first call runs a
 * breadth-first search from every node, in O(n · edges) time, and the result is cached.
 */
export function diameterOf(adjacency: Adjacency): number {
  const known = diameters.get(adjacency);
  if (known !== undefined) return known;
  let longest = 0;
  for (let start = 0; start < adjacency.length; start++) longest = Math.max(longest, eccentricity(adjacency, start));
  diameters.set(adjacency, longest);
  return longest;
}

const diameters = new WeakMap<Adjacency, number>();

function eccentricity(adjacency: Adjacency, start: number): number {
  const distance = new Array<number>(adjacency.length).fill(-1);
  distance[start] = 0;
  const reached = [start];
  // The loop also visits nodes appended during iteration, so the last node reached is the farthest.
  for (const at of reached) {
    for (const next of adjacency[at]!) {
      if (distance[next]! >= 0) continue;
      distance[next] = distance[at]! + 1;
      reached.push(next);
    }
  }
  return distance[reached.at(-1)!]!;
}

/** Returns the number of messages in a round in which every node sends to all its neighbours. */
export function directedEdges(adjacency: Adjacency): number {
  return adjacency.reduce((sum, neighbours) => sum + neighbours.length, 0);
}

/** Returns the next member on a unidirectional ring, wrapping from the last member to the first. */
export function successor(members: readonly NodeId[], id: NodeId): NodeId {
  return members[(members.indexOf(id) + 1) % members.length]!;
}
