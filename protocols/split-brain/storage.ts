import type { MessageOfType, Node, NodeId } from '../../engine/index.js';
import { admits, store } from '../parts/fenced-storage.js';
import type { SplitBrain } from './shape.js';

type Site = Node<SplitBrain>;

/**
 * Handles a new leader's read of the stored value. Like a write, it checks and records the epoch, so that earlier
 * leaders cannot change the value after the new leader has read it.
 */
export function onMount(node: Site, { epoch }: MessageOfType<SplitBrain, 'Mount'>, from: NodeId): void {
  const { storage } = node.durable;
  if (!node.bug('mounts-without-fencing') && !isAdmitted(node, epoch)) return fence(node, from, null);
  node.send(from, { type: 'Mounted', epoch, value: storage.value });
}

export function onWrite(node: Site, { epoch, value, ref }: MessageOfType<SplitBrain, 'Write'>, from: NodeId): void {
  if (!isAdmitted(node, epoch)) return fence(node, from, ref);
  store(node.durable.storage, value, from);
  node.send(from, { type: 'Written', value, ref });
}

function isAdmitted(node: Site, epoch: number): boolean {
  return !node.options.fencing || admits(node.durable.storage, epoch, (a, b) => a - b);
}

function fence(node: Site, from: NodeId, ref: MessageOfType<SplitBrain, 'Fenced'>['ref']): void {
  node.mark('fenced', { from }, `the storage has already seen epoch ${node.durable.storage.highest!}`);
  node.send(from, { type: 'Fenced', epoch: node.durable.storage.highest!, ref });
}
