import { clone, ms, type NodeId, type RequestRef } from 'splitbrain';
import type { DocReplicas, Self } from './shape.js';

const RESEND_PERIOD = ms(120);
const RESEND_MAX = 3;

function replicate(node: Self, to: NodeId, seq: number): void {
  const operation = clone(node.durable.log[seq - 1]!);
  node.send(to, { type: 'Replicate', operation, globalCheckpoint: node.volatile.globalCheckpoint });
}

function answer(node: Self): void {
  const { volatile } = node;
  const done = volatile.waiting.filter(({ seq }) => seq <= volatile.globalCheckpoint);
  for (const { ref, result } of done) node.reply(ref, result);
  if (done.length > 0) volatile.waiting = volatile.waiting.filter(({ seq }) => seq > volatile.globalCheckpoint);
}

export function write(node: Self, ref: RequestRef<DocReplicas>, key: string, value: number | null): void {
  const seq = node.durable.log.length + 1;
  node.durable.log.push({ seq, key, value });
  node.volatile.waiting.push({ ref, seq, result: null });
  for (const replica of node.peers) replicate(node, replica, seq);
}

export function readAtPrimary(node: Self, ref: RequestRef<DocReplicas>, key: string): void {
  const latest = node.durable.log.findLast((operation) => operation.key === key);
  node.volatile.waiting.push({ ref, seq: latest?.seq ?? 0, result: latest?.value ?? null });
  answer(node);
}

export function noteStored(node: Self, replica: NodeId, checkpoint: number): void {
  const { checkpoints } = node.volatile;
  checkpoints[replica] = Math.max(checkpoints[replica] ?? 0, checkpoint);
  node.volatile.globalCheckpoint = Math.min(...node.peers.map((peer) => checkpoints[peer] ?? 0));
  answer(node);
}

export function resend(node: Self): void {
  node.setTimer('resend', RESEND_PERIOD);
  for (const replica of node.peers) {
    const stored = node.volatile.checkpoints[replica] ?? 0;
    for (const { seq } of node.durable.log.slice(stored, stored + RESEND_MAX)) replicate(node, replica, seq);
  }
}
