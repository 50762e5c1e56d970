// Write-through caches with leases (Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed
// File Cache Consistency", 1989). A write waits until every leaseholder has approved it or its lease has expired. The
// server keeps leases in memory, so after a restart it delays writes for one lease term.
import { defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';

type ReadRef = RequestRef<CacheLeases, 'read'>;
type WriteRef = RequestRef<CacheLeases, 'write'>;

interface StoredFile {
  version: number;
  value: number | null;
}
interface PendingWrite {
  ref: WriteRef;
  value: number;
  writer: NodeId;
}

/** The server's record of one file's leases, with their expiry times, and of the writes that wait for them. */
interface Sharing {
  leases: Map<NodeId, { id: string; expiresAt: number }>;
  writes: PendingWrite[];
}

export interface CacheLeases {
  durable: { files: Map<string, StoredFile>; written: Set<WriteRef>; incarnation: number };
  volatile: {
    sharing: Map<string, Sharing>;
    recovering: boolean;
    granted: number;
    copies: Map<string, { value: number | null; lease: string; expiresAt: number }>;
    reads: Map<ReadRef, { key: string; sentAt: number; cacheable: boolean }>;
    writes: Map<WriteRef, { key: string; value: number; lease: string | null }>;
  };
  messages: {
    Fetch: { ref: ReadRef; key: string };
    Data: { ref: ReadRef; value: number | null; lease: string | null };
    Write: { ref: WriteRef; key: string; value: number; lease: string | null };
    Written: { ref: WriteRef };
    Revoke: { key: string; version: number; lease: string };
    Approve: { key: string; version: number; lease: string };
  };
  timers: { recovered: void; advance: string; fetch: ReadRef; write: WriteRef };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: 'write-ends-newer-lease' | 'approval-matched-by-version' | 'writes-during-recovery' | 'term-starts-on-receipt';
}

type Host = Node<CacheLeases>;

const SERVER = 'server' as NodeId;
const TERM = ms(300);
/** A lease ends at the cache before it ends at the server, even if each clock drifts by 20%. */
const CLOCK_ALLOWANCE = ms(120);
const RETRY = ms(50);

function fileOf(node: Host, key: string): StoredFile {
  return node.durable.files.get(key) ?? { version: 0, value: null };
}

function sharingOf(node: Host, key: string): Sharing {
  const { sharing } = node.volatile;
  if (!sharing.has(key)) sharing.set(key, { leases: new Map(), writes: [] });
  return sharing.get(key)!;
}

/** Performs the waiting writes of a file if no lease can remain. */
function commitWrites(node: Host, key: string): void {
  const { leases, writes } = sharingOf(node, key);
  for (const [holder, { expiresAt }] of leases) if (node.monotonic() >= expiresAt) leases.delete(holder);
  if (node.volatile.recovering || leases.size > 0) return;
  for (const { ref, value, writer } of writes.splice(0)) {
    node.durable.files.set(key, { version: fileOf(node, key).version + 1, value });
    node.durable.written.add(ref);
    node.send(writer, { type: 'Written', ref });
  }
}

/** Asks the leaseholders of a file for approval until its writes are done. */
function advance(node: Host, key: string): void {
  commitWrites(node, key);
  const { leases, writes } = sharingOf(node, key);
  if (writes.length === 0) return;
  const { version } = fileOf(node, key);
  for (const [holder, { id }] of leases) node.send(holder, { type: 'Revoke', key, version, lease: id });
  node.setTimer('advance', RETRY, key, key);
}

/** Gives up a cache's lease on a file, including any lease that is still on its way. */
function invalidate(node: Host, key: string): void {
  node.volatile.copies.delete(key);
  for (const read of node.volatile.reads.values()) if (read.key === key) read.cacheable = false;
}

function sendFetch(node: Host, ref: ReadRef): void {
  const read = node.volatile.reads.get(ref);
  if (read === undefined) return;
  node.send(SERVER, { type: 'Fetch', ref, key: read.key });
  node.setTimer('fetch', RETRY, ref, ref);
}

function sendWrite(node: Host, ref: WriteRef): void {
  const write = node.volatile.writes.get(ref);
  if (write === undefined) return;
  node.send(SERVER, { type: 'Write', ref, ...write });
  node.setTimer('write', RETRY, ref, ref);
}

export const cacheLeases = defineProtocol<CacheLeases>({
  name: 'cache-leases',
  durable: () => ({ files: new Map(), written: new Set(), incarnation: 0 }),
  volatile: () => ({
    sharing: new Map(),
    recovering: false,
    granted: 0,
    copies: new Map(),
    reads: new Map(),
    writes: new Map(),
  }),
  onStart(node, { reason }) {
    if (node.id !== SERVER || reason === 'first') return;
    node.durable.incarnation += 1;
    node.volatile.recovering = !node.bug('writes-during-recovery');
    node.setTimer('recovered', TERM);
  },
  onTimer: {
    recovered(node) {
      node.volatile.recovering = false;
      node.mark('recovered');
    },
    advance,
    fetch: sendFetch,
    write: sendWrite,
  },
  onRequest: {
    read(node, { ref, args: { key } }) {
      if (node.id === SERVER) return node.redirect(ref, null);
      const { copies, reads, writes } = node.volatile;
      const copy = copies.get(key);
      if (copy !== undefined && node.monotonic() < copy.expiresAt) return node.reply(ref, copy.value);
      const isWriting = [...writes.values()].some((write) => write.key === key);
      reads.set(ref, { key, sentAt: node.monotonic(), cacheable: !isWriting });
      sendFetch(node, ref);
    },
    write(node, { ref, args: { key, value } }) {
      if (node.id === SERVER) return node.redirect(ref, null);
      node.volatile.writes.set(ref, { key, value, lease: node.volatile.copies.get(key)?.lease ?? null });
      invalidate(node, key);
      sendWrite(node, ref);
    },
  },
  onMessage: {
    Fetch(node, { ref, key }, from) {
      const { leases, writes } = sharingOf(node, key);
      // New leases would starve a waiting write.
      const lease = writes.length === 0 ? `${node.durable.incarnation}.${node.volatile.granted}` : null;
      if (lease !== null) {
        node.volatile.granted += 1;
        leases.set(from, { id: lease, expiresAt: node.monotonic() + TERM });
      }
      node.send(from, { type: 'Data', ref, value: fileOf(node, key).value, lease });
    },
    Data(node, { ref, value, lease }) {
      const { reads, copies } = node.volatile;
      const read = reads.get(ref);
      if (read === undefined) return;
      const start = node.bug('term-starts-on-receipt') ? node.monotonic() : read.sentAt;
      const expiresAt = start + TERM - CLOCK_ALLOWANCE;
      if (lease !== null && read.cacheable) copies.set(read.key, { value, lease, expiresAt });
      reads.delete(ref);
      node.reply(ref, value);
    },
    Write(node, { ref, key, value, lease }, from) {
      if (node.durable.written.has(ref)) return node.send(from, { type: 'Written', ref });
      const { leases, writes } = sharingOf(node, key);
      if (writes.some((write) => write.ref === ref)) return;
      // The request carries the writer's own approval.
      if (leases.get(from)?.id === lease || node.bug('write-ends-newer-lease')) leases.delete(from);
      writes.push({ ref, value, writer: from });
      advance(node, key);
    },
    Written(node, { ref }) {
      if (node.volatile.writes.delete(ref)) node.reply(ref, null);
    },
    Revoke(node, { key, version, lease }) {
      invalidate(node, key);
      node.send(SERVER, { type: 'Approve', key, version, lease });
    },
    Approve(node, { key, version, lease }, from) {
      const { leases } = sharingOf(node, key);
      const isCurrent = node.bug('approval-matched-by-version')
        ? version === fileOf(node, key).version
        : lease === leases.get(from)?.id;
      if (!isCurrent) return;
      leases.delete(from);
      commitWrites(node, key);
    },
  },
  bugs: {
    'write-ends-newer-lease': {
      summary:
        "A write counts as its cache's approval, even if the cache has since restarted and obtained a new lease. " +
        'Origin: first version, found by fuzzing.',
      property: 'linearizable',
    },
    'approval-matched-by-version': {
      summary:
        "An approval is matched by the file's version, so one from before the server's restart ends a lease that " +
        'was granted after it. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
    'writes-during-recovery': {
      summary: 'A restarted server does not wait for the leases that it has forgotten. ' + 'Origin: planted.',
      property: 'linearizable',
    },
    'term-starts-on-receipt': {
      summary: 'A cache counts the term from the arrival of the lease, not from its request. ' + 'Origin: planted.',
      property: 'linearizable',
    },
  },
});
