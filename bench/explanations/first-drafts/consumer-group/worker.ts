import { clone, ms, type DeepReadonly, type RequestRef } from 'splitbrain';
import { COORDINATOR, type ConsumerGroup, type Self } from './shape.js';

type Assign = DeepReadonly<ConsumerGroup['messages']['Assign']>;

const BEAT_PERIOD = ms(50);
const PATIENCE = ms(200);

export function startWorker(node: Self): void {
  node.durable.boots += 1;
  beat(node);
}

export function beat(node: Self): void {
  const { state, joined } = node.volatile;
  node.setTimer('beat', BEAT_PERIOD);
  if (state === 'joining') node.send(COORDINATOR, { type: 'Join', joined });
  if (state === 'member') node.send(COORDINATOR, { type: 'Heartbeat', generation: joined });
}

export function takeAssignment(node: Self, { generation, owners, offsets }: Assign): void {
  const { volatile, durable } = node;
  volatile.assignment = generation >= volatile.joined ? clone(owners) : volatile.assignment;
  if (generation <= durable.generation) return;
  durable.generation = generation;
  Object.assign(volatile, { state: 'member', joined: generation, cache: clone(offsets), jobs: [] });
}

function leave(node: Self): void {
  Object.assign(node.volatile, { state: 'idle', jobs: [] });
}

export function fenced(node: Self, generation: number): void {
  if (generation !== node.volatile.joined || node.volatile.state !== 'member') return;
  leave(node);
  if (!node.bug('fenced-worker-stays-out')) node.volatile.state = 'joining';
}

/** A commit without an answer may still take effect, so the worker needs a new generation with fresh offsets. */
export function giveUp(node: Self, call: string): void {
  if (!node.volatile.jobs.some((job) => job.call === call)) return;
  leave(node);
  node.volatile.state = 'joining';
}

export function submit(node: Self, ref: RequestRef<ConsumerGroup>, key: string, value: number | null): void {
  const { volatile } = node;
  const owner = volatile.assignment[key] ?? null;
  if (volatile.state !== 'member' || owner !== node.id) return node.redirect(ref, owner === node.id ? null : owner);
  if (volatile.jobs.some((job) => job.key === key)) return node.redirect(ref, null);
  volatile.calls += 1;
  const call = `${node.id}.${node.durable.boots}.${volatile.calls}`;
  volatile.jobs.push({ ref, call, key, value });
  node.setTimer('giveUp', PATIENCE, call, call);
  node.send(COORDINATOR, { type: 'Commit', generation: volatile.joined, call, key, value });
}

export function committed(node: Self, call: string): void {
  const { volatile } = node;
  const job = clone(volatile.jobs.find((one) => one.call === call));
  if (job === undefined) return;
  volatile.jobs = volatile.jobs.filter((one) => one.call !== call);
  node.cancelTimer('giveUp', call);
  if (job.value === null) return node.reply(job.ref, volatile.cache[job.key] ?? null);
  volatile.cache[job.key] = job.value;
  node.reply(job.ref, null);
}
