// A registry of images. Stateless servers keep layers in an object store, and tags in a catalog. A push skips the upload
// of a layer that the catalog knows, and a collector deletes the layers that no tag names. Deviations: an image has one
// layer, whose name stands for its content, and uploads that never reach the catalog are not collected.
import { clone, defineProtocol, ms, type Node, type NodeId } from 'splitbrain';
import { bugs } from './bugs.js';
import type { Commit, ImageRegistry, Job, Query, Tag, Verdict } from './shape.js';

type Self = Node<ImageRegistry>;

const CATALOG = 'catalog' as NodeId;
const STORE = 'store' as NodeId;
const COLLECTOR = 'collector' as NodeId;
const CALL_TIMEOUT = ms(120);
const ATTEMPTS_MAX = 2;
const COLLECTION_PERIOD = ms(400);
const SWEEP_DELAY = ms(30);
const NO_TAG: Tag = { version: 0, writer: null, object: null };

function newId({ id, durable, volatile }: Self): string {
  volatile.ids += 1;
  return `${id}.${durable.boots}.${volatile.ids}`;
}

function newJob(node: Self, request: Pick<Job, 'ref' | 'kind' | 'key' | 'layer'>): Job {
  return { ...request, id: newId(node), version: null, hasUploaded: false };
}

function attempt(node: Self, call: string): void {
  const pending = node.volatile.calls[call]!;
  const { query } = pending;
  pending.attempts += 1;
  node.send(query.type === 'Upload' || query.type === 'Download' ? STORE : CATALOG, { ...clone(query), call });
  node.setTimer('timeout', CALL_TIMEOUT, call, call);
}

function ask(node: Self, job: Job, query: Query): void {
  const call = newId(node);
  node.volatile.calls[call] = { job, query, attempts: 0 };
  attempt(node, call);
}

/** Ends a call. Returns its job, or undefined if the call has ended before. */
function finish(node: Self, call: string): Job | undefined {
  const pending = node.volatile.calls[call];
  if (pending === undefined) return undefined;
  const job = clone(pending.job);
  delete node.volatile.calls[call];
  node.cancelTimer('timeout', call);
  return job;
}

function resolve(node: Self, job: Job): void {
  ask(node, job, { type: 'Resolve', key: job.key, layer: job.layer });
}

function commit(node: Self, job: Job, object: string | null, isVerified: boolean): void {
  const { id: writer, key, layer, version } = job;
  ask(node, job, { type: 'Commit', writer, key, layer, version: version!, object, isVerified });
}

function abandon(node: Self, job: Job, reason: string): void {
  if (job.hasUploaded) node.send(STORE, { type: 'Delete', object: job.id });
  node.fail(job.ref, reason);
}

function continuePush(node: Self, job: Job, layer: string, known: string | null): void {
  const { descriptors } = node.volatile;
  const cached = node.bug('trusts-cached-descriptor') ? descriptors[layer] : undefined;
  if (cached !== undefined) return commit(node, job, cached, true);
  if (known === null) return ask(node, job, { type: 'Upload', object: job.id, layer });
  descriptors[layer] = known;
  commit(node, job, known, false);
}

function continuePull(node: Self, job: Job, tag: Tag): void {
  if (tag.object === null) return node.reply(job.ref, null);
  // A failed download is repeated if the tag has moved, because the collector may then delete the old layer.
  if (tag.version === job.version) return node.reply(job.ref, 'layer missing');
  ask(node, { ...job, version: tag.version }, { type: 'Download', object: tag.object });
}

function decide(node: Self, { writer, key, layer, version, object, isVerified }: Commit): Verdict {
  const { tags, layers } = node.durable;
  const tag = tags[key] ?? NO_TAG;
  if (tag.version !== version) {
    if (node.bug('retry-reports-conflict')) return 'conflict';
    if (tag.writer === writer) return 'done';
    // After two more commits, the tag no longer shows whether an earlier attempt of this one was the first of them.
    return tag.version === version + 1 ? 'conflict' : 'unknown';
  }
  if (object !== null && layer !== null) {
    if (!isVerified && layers[object] === undefined) return 'layer unknown';
    layers[object] = layer;
  }
  tags[key] = { version: version + 1, writer, object };
  return 'done';
}

function isTagged({ durable }: Self, object: string): boolean {
  return Object.values(durable.tags).some((tag) => tag.object === object);
}

export const imageRegistry = defineProtocol<ImageRegistry>({
  name: 'image-registry',
  durable: () => ({ boots: 0, tags: {}, layers: {}, objects: {} }),
  volatile: () => ({ ids: 0, calls: {}, descriptors: {} }),
  onStart(node) {
    node.durable.boots += 1;
    if (node.id === COLLECTOR) node.setTimer('collect', COLLECTION_PERIOD);
  },
  onRequest: {
    push: (node, { ref, args: { key, layer } }) => resolve(node, newJob(node, { ref, kind: 'push', key, layer })),
    pull: (node, { ref, args: { key } }) => resolve(node, newJob(node, { ref, kind: 'pull', key, layer: null })),
    untag: (node, { ref, args: { key } }) => resolve(node, newJob(node, { ref, kind: 'untag', key, layer: null })),
  },
  onTimer: {
    timeout(node, call) {
      const { query, attempts } = node.volatile.calls[call]!;
      if (attempts < ATTEMPTS_MAX) return attempt(node, call);
      const isCommit = query.type === 'Commit';
      const job = finish(node, call)!;
      if (isCommit && node.bug('cleans-up-unseen-commit')) return resolve(node, { ...job, kind: 'verify' });
      if (isCommit || job.kind === 'verify') return node.relay(job.ref, { outcome: 'unknown', reason: 'timeout' });
      node.fail(job.ref, 'timeout');
    },
    collect(node) {
      node.send(CATALOG, { type: 'Mark' });
      node.setTimer('collect', COLLECTION_PERIOD);
    },
    sweep(node, [object, ...rest]) {
      if (object === undefined) return;
      node.send(CATALOG, { type: 'Sweep', object });
      node.setTimer('sweep', SWEEP_DELAY, rest);
    },
  },
  onMessage: {
    Resolve(node, { call, key, layer }, from) {
      const { tags, layers } = node.durable;
      const known = Object.keys(layers).find((object) => layers[object] === layer) ?? null;
      node.send(from, { type: 'Resolved', call, tag: clone(tags[key] ?? NO_TAG), known });
    },
    Resolved(node, { call, tag, known }) {
      const job = finish(node, call);
      if (job === undefined) return;
      if (job.kind === 'pull') return continuePull(node, job, tag);
      if (job.kind === 'verify') {
        if (tag.writer === job.id) return node.reply(job.ref, null);
        if (tag.version === job.version) return abandon(node, job, 'not committed');
        return node.relay(job.ref, { outcome: 'unknown', reason: 'timeout' });
      }
      job.version = tag.version;
      if (job.layer === null) commit(node, job, null, false);
      else continuePush(node, job, job.layer, known);
    },
    Upload(node, { call, object, layer }, from) {
      node.durable.objects[object] = layer;
      node.send(from, { type: 'Uploaded', call });
    },
    Uploaded(node, { call }) {
      const job = finish(node, call);
      if (job !== undefined) commit(node, { ...job, hasUploaded: true }, job.id, true);
    },
    Commit(node, message, from) {
      node.send(from, { type: 'Decided', call: message.call, verdict: decide(node, message) });
    },
    Decided(node, { call, verdict }) {
      const job = finish(node, call);
      if (job === undefined) return;
      if (verdict === 'done') node.reply(job.ref, null);
      else if (verdict === 'unknown') node.relay(job.ref, { outcome: 'unknown', reason: 'the tag has moved' });
      else abandon(node, job, verdict);
    },
    Download(node, { call, object }, from) {
      node.send(from, { type: 'Downloaded', call, layer: node.durable.objects[object] ?? null });
    },
    Downloaded(node, { call, layer }) {
      const job = finish(node, call);
      if (job === undefined) return;
      if (layer === null) resolve(node, job);
      else node.reply(job.ref, layer);
    },
    Mark(node, _, from) {
      const orphans = Object.keys(node.durable.layers).filter((object) => !isTagged(node, object));
      node.send(from, { type: 'Marked', orphans });
    },
    Marked(node, { orphans }) {
      node.setTimer('sweep', SWEEP_DELAY, [...orphans]);
    },
    Sweep(node, { object }, from) {
      if (isTagged(node, object) && !node.bug('sweeps-by-old-marks')) return;
      delete node.durable.layers[object];
      node.send(from, { type: 'Swept', object });
    },
    Swept(node, { object }) {
      node.send(STORE, { type: 'Delete', object });
    },
    Delete({ durable }, { object }) {
      delete durable.objects[object];
    },
  },
  role: ({ id }) => ({ name: [CATALOG, STORE, COLLECTOR].includes(id) ? id : 'server' }),
  bugs,
});
