import { clone, ms, type RequestRef } from 'splitbrain';
import { PRIMARY, type DocReplicas, type Operation, type Self } from './shape.js';

const FLUSH_DELAY = ms(10);
const PRUNE_PERIOD = ms(40);

function deletions(node: Self): Operation[] {
  return Object.values(node.durable.docs).filter(({ value }) => value === null);
}

function contiguous(from: number, numbers: readonly number[]): number {
  let end = from;
  while (numbers.includes(end + 1)) end += 1;
  return end;
}

export function startReplica(node: Self): void {
  const { durable } = node;
  if (node.bug('restart-forgets-deletions')) for (const { key } of deletions(node)) delete durable.docs[key];
  if (!node.bug('restart-skips-gaps')) durable.checkpoint = contiguous(durable.checkpoint, durable.ahead);
  if (node.bug('restart-skips-gaps')) durable.checkpoint = Math.max(durable.checkpoint, ...durable.ahead);
  node.setTimer('prune', PRUNE_PERIOD);
}

export function receive(node: Self, operation: Operation, globalCheckpoint: number): void {
  const { durable, volatile } = node;
  volatile.globalCheckpoint = Math.max(volatile.globalCheckpoint, globalCheckpoint);
  if (operation.seq <= durable.checkpoint)
    return node.send(PRIMARY, { type: 'Stored', checkpoint: durable.checkpoint });
  if (volatile.buffer.length === 0) node.setTimer('flush', FLUSH_DELAY);
  volatile.buffer.push(operation);
  if (node.bug('confirms-before-flush'))
    if (operation.seq === durable.checkpoint + 1) node.send(PRIMARY, { type: 'Stored', checkpoint: operation.seq });
}

export function flush(node: Self): void {
  const { durable, volatile } = node;
  for (const operation of clone(volatile.buffer)) {
    if (operation.seq > (durable.docs[operation.key]?.seq ?? 0)) durable.docs[operation.key] = operation;
    if (!durable.ahead.includes(operation.seq)) durable.ahead.push(operation.seq);
  }
  volatile.buffer = [];
  durable.checkpoint = contiguous(durable.checkpoint, durable.ahead);
  durable.ahead = durable.ahead.filter((seq) => seq > durable.checkpoint);
  node.send(PRIMARY, { type: 'Stored', checkpoint: durable.checkpoint });
}

export function prune(node: Self): void {
  const { durable, volatile } = node;
  node.setTimer('prune', PRUNE_PERIOD);
  if (!node.bug('prunes-deletions-early'))
    for (const { key, seq } of deletions(node)) if (seq <= volatile.globalCheckpoint) delete durable.docs[key];
  if (node.bug('prunes-deletions-early')) for (const { key } of deletions(node)) delete durable.docs[key];
}

export function readAtReplica(node: Self, ref: RequestRef<DocReplicas>, key: string): void {
  const { durable, volatile } = node;
  const doc = durable.docs[key];
  const isSettled = (doc?.seq ?? durable.checkpoint) <= volatile.globalCheckpoint && durable.ahead.length === 0;
  if (!isSettled || volatile.buffer.some((operation) => operation.key === key)) return node.redirect(ref, PRIMARY);
  node.reply(ref, doc?.value ?? null);
}
