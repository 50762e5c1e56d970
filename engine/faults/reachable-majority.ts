import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint } from '../kernel/numbers.js';
import { STATUS } from '../nodes/nodes.js';
import { byzantineTolerance, quorumSize } from './fault-model.js';

/**
 * True if the active faults leave a majority that clients can reach. In a system with several groups, it is enough for
 * one group to have such a majority. In a composed system, a request may need any part, so every group must have one.
 *
 * The test is whether some running node can exchange messages with a majority, including itself ("quorum-connected"; Ng
 * et al., Omni-Paxos, EuroSys 2023). This is the weakest condition under which a consensus protocol can work, so as few
 * liveness failures as possible are blamed on the faults.
 */
export function hasReachableMajority(kernel: Kernel): boolean {
  // Byzantine quorums must overlap in f + 1 nodes.
  return canReach(kernel, (model, members, options) => {
    return Math.floor((members + byzantineTolerance(model, members, options)) / 2) + 1;
  });
}

/** Like `hasReachableMajority`, for the quorum that the protocol declares. */
export function hasReachableQuorum(kernel: Kernel): boolean {
  return canReach(kernel, quorumSize);
}

/** True if one group has its quorum, or a majority if the protocol declares none, without the `excluded` nodes. */
export function groupHasQuorum(kernel: Kernel, group: number, excluded?: ReadonlySet<Endpoint>): boolean {
  return hasQuorumIn(kernel, quorumSize, group, excluded);
}

type QuorumSize = typeof quorumSize;

function canReach(kernel: Kernel, sizeOf: QuorumSize): boolean {
  const { groups } = kernel.nodes;
  const all = Array.from({ length: groups.count }, (_, group) => group);
  const hasQuorum = (group: number): boolean => hasQuorumIn(kernel, sizeOf, group);
  return kernel.boundaries === null ? all.some(hasQuorum) : all.every(hasQuorum);
}

function hasQuorumIn(kernel: Kernel, sizeOf: QuorumSize, group: number, excluded?: ReadonlySet<Endpoint>): boolean {
  const { nodes, network, clientNames, config } = kernel;
  const [from, to] = nodes.groups.range(group);
  const all = Array.from({ length: to - from }, (_, i) => from + i);
  const standby = new Set(config.standby);
  const initialMembers = all.filter((node) => !standby.has(nodes.ids[node]!));
  const present = all.filter((node) => nodes.status[node] === STATUS.up || nodes.status[node] === STATUS.down);
  // A stopped node still counts as a member, unless a standby node has replaced it.
  const members = Math.max(initialMembers.length, present.length);
  const size = sizeOf(nodes.runtimes[from]!.protocol.faultModel, members, nodes.options[from]!);
  // A quorum cannot count on a Byzantine node.
  const counts = (node: Endpoint): boolean => nodes.byzantine[node] === 0 && excluded?.has(node) !== true;
  const running = present.filter((node) => counts(node) && isSparedByFaults(kernel, node));
  if (running.length < size) return false;
  const connected = (a: Endpoint, b: Endpoint): boolean => network.links.delivers(a, b) && network.links.delivers(b, a);
  const hasClient = (node: Endpoint): boolean =>
    clientNames.length === 0 || clientNames.some((_, client) => connected(nodes.count + client, node));
  return running.some((hub) => {
    const neighbours = running.filter((node) => connected(hub, node));
    return neighbours.length >= size && neighbours.some(hasClient);
  });
}

/**
 * True if no fault is keeping the node from running. A node that halted itself despite having a healthy disk also
 * counts, because it was the protocol, not a fault, that made the node unavailable.
 */
export function isSparedByFaults({ nodes }: Kernel, node: Endpoint): boolean {
  const disk = nodes.disks[node]?.disk;
  if (disk?.full === true || nodes.isPaused(node)) return false;
  return nodes.isUp(node) || (nodes.haltedItself[node] === 1 && disk?.isDamaged !== true);
}
