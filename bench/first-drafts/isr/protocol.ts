// Kafka-style replication: a controller, an in-sync replica set (ISR), a high watermark and leader epochs.
// See Wang et al., "Building a Replicated Logging System with Apache Kafka" (2015), and KIP-101.
// Reads go through the log, so the store should be linearizable.
import {
  clone,
  defineProtocol,
  invariant,
  ms,
  type Invariant,
  type Node,
  type NodeId,
  type RequestRef,
} from 'splitbrain';

interface Partition {
  leader: NodeId;
  epoch: number;
  version: number;
  isr: NodeId[];
}
interface Entry {
  epoch: number;
  key: string;
  /** Null for a read. */
  value: number | null;
}
interface Follower {
  end: number;
  caughtUpAt: number;
}

interface Isr {
  durable: {
    partition: Partition;
    log: Entry[];
    /** The ISR that the leader has asked for. Its members already count for the watermark. */
    proposed: NodeId[] | null;
  };
  volatile: {
    heard: Map<NodeId, number>;
    /** The epoch in which this broker restarted, and which it therefore must not lead. */
    resigned: number;
    watermark: number;
    followers: Map<NodeId, Follower>;
    waiting: Map<number, RequestRef<Isr>>;
  };
  messages: {
    Heartbeat: { resigned: number };
    State: { partition: Partition };
    Alter: { version: number; isr: NodeId[] };
    Fetch: { epoch: number; offset: number; lastEpoch: number };
    Records: { epoch: number; offset: number; lastEpoch: number; entries: Entry[]; watermark: number };
    Diverged: { epoch: number; offset: number; lastEpoch: number; commonEpoch: number; end: number };
  };
  timers: { tick: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs:
    | 'admits-after-restart'
    | 'deposed-leader-replies'
    | 'truncates-to-watermark'
    | 'ignores-common-epoch'
    | 'admits-before-epoch-start';
}

export const CONTROLLER = 'controller' as NodeId;
const TICK = ms(20);
const LAG_MAX = ms(100);
const SESSION = ms(200);

const brokers = (node: Node<Isr>) => node.members.filter((id) => id !== CONTROLLER);
const leads = (node: Node<Isr>) =>
  node.durable.partition.leader === node.id && node.durable.partition.epoch > node.volatile.resigned;
const epochAt = (log: readonly Entry[], end: number) => log[end - 1]?.epoch ?? 0;
/** The offset after the last entry whose epoch is at most `epoch`. */
const endOf = (log: readonly Entry[], epoch: number) => log.findLastIndex((entry) => entry.epoch <= epoch) + 1;

function sendFetch(node: Node<Isr>): void {
  const { partition, log } = node.durable;
  node.send(partition.leader, {
    type: 'Fetch',
    epoch: partition.epoch,
    offset: log.length,
    lastEpoch: epochAt(log, log.length),
  });
}

function resetFollowers(node: Node<Isr>): void {
  node.volatile.followers = new Map(brokers(node).map((id) => [id, { end: 0, caughtUpAt: node.monotonic() }]));
}

function valueBefore(log: readonly Entry[], offset: number, key: string): number | null {
  return log.slice(0, offset).findLast((entry) => entry.key === key && entry.value !== null)?.value ?? null;
}

/** Raises the high watermark, and answers the requests that wait below it. */
function commitUpTo(node: Node<Isr>, end: number): void {
  const { log } = node.durable;
  const { waiting } = node.volatile;
  while (node.volatile.watermark < end) {
    const offset = node.volatile.watermark++;
    const ref = waiting.get(offset);
    if (ref === undefined) continue;
    waiting.delete(offset);
    const { key, value } = log[offset]!;
    node.reply(ref, value === null ? valueBefore(log, offset, key) : null);
  }
}

function advanceWatermark(node: Node<Isr>): void {
  const { partition, log, proposed } = node.durable;
  const counted = [...partition.isr, ...(proposed ?? [])].filter((id) => id !== node.id);
  const ends = counted.map((id) => node.volatile.followers.get(id)!.end);
  commitUpTo(node, Math.min(log.length, ...ends));
}

function propose(node: Node<Isr>, isr: NodeId[]): void {
  node.durable.proposed = isr;
  node.send(CONTROLLER, { type: 'Alter', version: node.durable.partition.version, isr });
}

function append(node: Node<Isr>, ref: RequestRef<Isr>, key: string, value: number | null): void {
  const { partition, log } = node.durable;
  if (!leads(node)) return node.redirect(ref, partition.leader === node.id ? null : partition.leader);
  node.volatile.waiting.set(log.length, ref);
  log.push({ epoch: partition.epoch, key, value });
  advanceWatermark(node);
}

function publish(node: Node<Isr>, change: Partial<Partition>): void {
  const old = node.durable.partition;
  node.durable.partition = { ...clone(old), ...change, version: old.version + 1 };
  node.broadcast({ type: 'State', partition: node.durable.partition });
}

function controllerTick(node: Node<Isr>): void {
  const { leader, epoch, isr } = node.durable.partition;
  const alive = (id: NodeId) => node.monotonic() - node.volatile.heard.get(id)! < SESSION;
  const living = isr.filter(alive);
  const successor = living[0];
  if (alive(leader) || successor === undefined) return;
  publish(node, { leader: successor, epoch: epoch + 1, isr: living });
  node.mark('elected', successor);
}

const committedEntriesAgree: Invariant<Isr> = invariant({
  name: 'Committed Entries Agree',
  says: 'Below their high watermarks, all brokers have the same entries.',
  memory: () => ({ entries: [] as string[], checked: new Map<NodeId, number>() }),
  afterStep({ entries, checked }, node) {
    if (!node.up) return void checked.delete(node.id);
    // Until a new epoch is synced, the synced log may still have entries that the broker has since truncated.
    if (node.synced.partition.epoch !== node.durable.partition.epoch) return null;
    const { watermark } = node.volatile;
    const end = Math.min(watermark, node.synced.log.length);
    for (let offset = Math.min(checked.get(node.id) ?? 0, end); offset < end; offset++) {
      const { epoch, key, value } = node.synced.log[offset]!;
      const text = `${key}=${value} of epoch ${epoch}`;
      entries[offset] ??= text;
      if (entries[offset] !== text) {
        return `${node.id} has committed ${text} at offset ${offset}, where ${entries[offset]} was committed`;
      }
    }
    checked.set(node.id, end);
    return null;
  },
});

export const isr = defineProtocol<Isr>({
  name: 'isr',
  durable: () => ({ partition: { leader: '' as NodeId, epoch: 0, version: 0, isr: [] }, log: [], proposed: null }),
  volatile: () => ({ heard: new Map(), resigned: 0, watermark: 0, followers: new Map(), waiting: new Map() }),
  role: (node) => ({
    name: node.id === CONTROLLER ? 'controller' : node.durable.partition.leader === node.id ? 'leader' : 'follower',
    term: node.durable.partition.epoch,
  }),
  invariants: [committedEntriesAgree],
  onStart(node) {
    // A restarted leader has lost its watermark, so it needs a new epoch before it can admit followers.
    if (!node.bug('admits-after-restart')) node.volatile.resigned = node.durable.partition.epoch;
    if (node.durable.partition.epoch === 0) {
      node.durable.partition = { leader: brokers(node)[0]!, epoch: 1, version: 1, isr: brokers(node) };
    }
    if (node.id === CONTROLLER) for (const id of brokers(node)) node.volatile.heard.set(id, node.monotonic());
    if (leads(node)) resetFollowers(node);
    node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      node.setTimer('tick', TICK);
      if (node.id === CONTROLLER) return controllerTick(node);
      node.send(CONTROLLER, { type: 'Heartbeat', resigned: node.volatile.resigned });
      if (!leads(node)) return sendFetch(node);
      const { followers } = node.volatile;
      const { proposed } = node.durable;
      const { isr } = node.durable.partition;
      const inSync = isr.filter((id) => id === node.id || node.monotonic() - followers.get(id)!.caughtUpAt < LAG_MAX);
      if (proposed !== null) propose(node, proposed);
      else if (inSync.length < isr.length) propose(node, inSync);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => append(node, ref, args.key, null),
    write: (node, { ref, args }) => append(node, ref, args.key, args.value),
  },
  onMessage: {
    Heartbeat(node, { resigned }, from) {
      const { leader, epoch } = node.durable.partition;
      if (from === leader && resigned === epoch) publish(node, { epoch: epoch + 1 });
      node.volatile.heard.set(from, node.monotonic());
      node.send(from, { type: 'State', partition: node.durable.partition });
    },
    Alter(node, { version, isr }, from) {
      const { partition } = node.durable;
      if (from === partition.leader && version === partition.version) publish(node, { isr: [...isr] });
    },
    State(node, { partition }) {
      const old = node.durable.partition;
      if (partition.version <= old.version) return;
      node.durable.partition = clone(partition);
      node.durable.proposed = null;
      if (partition.epoch > old.epoch) {
        if (!node.bug('deposed-leader-replies')) node.volatile.waiting.clear();
        if (!leads(node) && node.bug('truncates-to-watermark')) {
          node.durable.log.length = Math.min(node.durable.log.length, node.volatile.watermark);
        }
        resetFollowers(node);
      }
      if (leads(node)) advanceWatermark(node);
    },
    Fetch(node, { epoch, offset, lastEpoch }, from) {
      const { partition, log } = node.durable;
      if (!leads(node) || epoch !== partition.epoch) return;
      const end = endOf(log, lastEpoch);
      const lacksEpoch = epochAt(log, end) !== lastEpoch && !node.bug('ignores-common-epoch');
      if (lacksEpoch || end < offset) {
        return node.send(from, { type: 'Diverged', epoch, offset, lastEpoch, commonEpoch: epochAt(log, end), end });
      }
      const follower = node.volatile.followers.get(from)!;
      follower.end = Math.max(follower.end, offset);
      if (offset === log.length) follower.caughtUpAt = node.monotonic();
      // A new leader's watermark can lag behind its predecessor's, so any entry of an earlier epoch may be committed.
      const hasEarlierEpochs = offset >= endOf(log, epoch - 1) || node.bug('admits-before-epoch-start');
      const caughtUp = offset >= node.volatile.watermark && hasEarlierEpochs;
      if (caughtUp && !partition.isr.includes(from) && node.durable.proposed === null) {
        follower.caughtUpAt = node.monotonic();
        propose(node, [...partition.isr, from]);
      }
      advanceWatermark(node);
      node.send(from, {
        type: 'Records',
        epoch,
        offset,
        lastEpoch,
        entries: log.slice(offset),
        watermark: node.volatile.watermark,
      });
    },
    Records(node, { epoch, offset, lastEpoch, entries, watermark }) {
      const { partition, log } = node.durable;
      if (epoch !== partition.epoch || offset !== log.length || lastEpoch !== epochAt(log, offset)) return;
      log.push(...clone(entries));
      commitUpTo(node, Math.min(watermark, log.length));
      if (entries.length > 0) sendFetch(node);
    },
    Diverged(node, { epoch, offset, lastEpoch, commonEpoch, end }) {
      const { partition, log } = node.durable;
      if (epoch !== partition.epoch || offset !== log.length || lastEpoch !== epochAt(log, offset)) return;
      log.length = node.bug('ignores-common-epoch') ? end : Math.min(end, endOf(log, commonEpoch));
      node.mark('truncated', log.length);
      sendFetch(node);
    },
  },
  bugs: {
    'admits-after-restart': {
      summary:
        'A restarted leader keeps its epoch with a watermark of 0, and admits a follower that lacks a committed ' +
        'write. ' +
        'Origin: first version.',
      property: 'Committed Entries Agree',
    },
    'deposed-leader-replies': {
      summary:
        'A deposed leader keeps its waiting requests, and answers them when other entries commit at their ' +
        'offsets. ' +
        'Origin: first version.',
      property: 'linearizable',
    },
    'truncates-to-watermark': {
      summary:
        'In a new epoch, a follower truncates its log to its own watermark, which may lag behind committed ' +
        'entries. ' +
        'Origin: first version.',
      property: 'Committed Entries Agree',
    },
    'ignores-common-epoch': {
      summary:
        "Logs are reconciled by end offset alone, even if the leader has no entry of the follower's last epoch. " +
        'Origin: published, Kafka KIP-279.',
      property: 'Committed Entries Agree',
    },
    'admits-before-epoch-start': {
      summary:
        'A new leader admits a follower that has reached its lagging watermark, but not the start of its epoch. ' +
        'Origin: published, KAFKA-7128.',
      property: 'Committed Entries Agree',
    },
  },
});
