import { clone, ms, type DeepReadonly, type NodeId } from 'splitbrain';
import { PARTITIONS, type ConsumerGroup, type Self } from './shape.js';

type Commit = DeepReadonly<ConsumerGroup['messages']['Commit']>;

const CHECK_PERIOD = ms(60);
const MISSED_MAX = 3;
const REBALANCE_DELAY = ms(40);
const RETENTION_PERIOD = ms(250);

export function startCoordinator(node: Self): void {
  node.setTimer('check', CHECK_PERIOD);
  node.setTimer('retention', RETENTION_PERIOD);
}

function beginRebalance(node: Self): void {
  if (node.volatile.isRebalancing) return;
  node.volatile.isRebalancing = true;
  node.setTimer('rebalance', REBALANCE_DELAY);
}

function sendAssignment(node: Self, to: NodeId): void {
  const { generation, offsets } = node.durable;
  node.send(to, { type: 'Assign', generation, owners: clone(node.volatile.owners), offsets: clone(offsets) });
}

function assign(node: Self): void {
  const members = Object.keys(node.volatile.members).sort() as NodeId[];
  if (members.length === 0) return;
  node.volatile.owners = Object.fromEntries(PARTITIONS.map((key, i) => [key, members[i % members.length]!]));
  for (const member of members) sendAssignment(node, member);
}

export function rebalance(node: Self): void {
  node.volatile.isRebalancing = false;
  node.durable.generation += 1;
  assign(node);
}

export function join(node: Self, from: NodeId): void {
  node.volatile.members[from] = 0;
  beginRebalance(node);
}

export function check(node: Self): void {
  const { members } = node.volatile;
  node.setTimer('check', CHECK_PERIOD);
  for (const [member, missed] of Object.entries(members)) {
    members[member] = missed + 1;
    if (missed < MISSED_MAX) continue;
    delete members[member];
    if (!node.bug('eviction-keeps-generation')) beginRebalance(node);
    if (node.bug('eviction-keeps-generation')) assign(node);
  }
}

export function expireOffsets(node: Self): void {
  const { isRebalancing, owners } = node.volatile;
  node.setTimer('retention', RETENTION_PERIOD);
  let subscribed = Object.keys(owners);
  if (!node.bug('expires-while-rebalancing')) if (isRebalancing || subscribed.length === 0) subscribed = PARTITIONS;
  if (node.bug('expires-while-rebalancing')) if (!isRebalancing && subscribed.length === 0) subscribed = PARTITIONS;
  for (const key of Object.keys(node.durable.offsets)) if (!subscribed.includes(key)) delete node.durable.offsets[key];
}

export function heartbeat(node: Self, generation: number, from: NodeId): void {
  const { members } = node.volatile;
  if (members[from] === undefined) return node.send(from, { type: 'Fenced', generation });
  members[from] = 0;
  if (generation !== node.durable.generation && !node.volatile.isRebalancing) sendAssignment(node, from);
}

function mayCommit(node: Self, generation: number): boolean {
  const hasGroup = Object.keys(node.volatile.owners).length > 0;
  if (!node.bug('commits-without-group')) if (!hasGroup) return false;
  if (node.bug('commits-without-group')) if (!hasGroup) return true;
  return generation === node.durable.generation;
}

export function commit(node: Self, { generation, call, key, value }: Commit, from: NodeId): void {
  if (!mayCommit(node, generation)) return node.send(from, { type: 'Fenced', generation });
  const { applied } = node.volatile;
  if (value !== null && !applied.has(call)) {
    applied.add(call);
    node.durable.offsets[key] = value;
  }
  node.send(from, { type: 'Committed', call });
}
