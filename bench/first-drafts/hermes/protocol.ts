// Hermes (Katsarakis et al., 2020) with read-modify-writes, replays, leased membership and shadow replicas.
// Unlike in the paper, an Ack also carries the version that its sender holds.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';

interface View {
  epoch: number;
  members: NodeId[];
}
interface Timestamp {
  number: number;
  writer: NodeId;
}
interface Version extends Timestamp {
  rmw: boolean;
  value: number | null;
}
interface Cell {
  version: Version;
  valid: boolean;
}
interface Update {
  version: Version;
  acks: NodeId[];
  ref: RequestRef<Hermes> | null;
}
interface Waiting {
  ref: RequestRef<Hermes>;
  op: 'read' | 'write' | 'cas';
  from: number | null;
  to: number | null;
}

interface Hermes {
  durable: {
    view: View;
    cells: Record<string, Cell>;
    /** True while the replica may lack committed writes, and must copy them before it serves clients. */
    shadow: boolean;
    boots: number;
  };
  volatile: {
    heard: Map<NodeId, number>;
    /** At the master: the replicas that have reported, in the current epoch, that they are not shadows. */
    upToDate: Set<NodeId>;
    leaseUntil: number;
    updates: Record<string, Update>;
    waiting: Record<string, Waiting[]>;
  };
  messages: {
    Heartbeat: { sentAt: number; boot: number; epoch: number; shadow: boolean };
    Membership: { view: View; sentAt: number | null; boot?: number };
    Inv: { epoch: number; key: string; version: Version };
    Ack: { epoch: number; key: string; number: number; writer: NodeId; held: Version };
    Val: { epoch: number; key: string; number: number; writer: NodeId };
    Copy: { epoch: number };
    Cells: { epoch: number; versions: Record<string, Version> };
  };
  timers: { tick: void; replay: string };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
    cas: { args: { key: string; from: number | null; to: number }; result: boolean };
  };
  bugs:
    | 'view-of-only-shadows'
    | 'lease-from-earlier-boot'
    | 'fails-replayed-cas'
    | 'rejoins-with-old-updates'
    | 'validates-superseded-write';
}

export const MASTER = 'master' as NodeId;
const TICK = ms(40);
const LEASE = ms(150);
const FAILED_AFTER = ms(200);
const REPLAY_AFTER = ms(50);

const replicas = (node: Node<Hermes>) => node.members.filter((id) => id !== MASTER);
const others = (node: Node<Hermes>) => node.durable.view.members.filter((id) => id !== node.id);

function compare(left: Timestamp, right: Timestamp): number {
  if (left.number !== right.number) return left.number - right.number;
  if (left.writer === right.writer) return 0;
  return left.writer < right.writer ? -1 : 1;
}

function cellOf(node: Node<Hermes>, key: string): Cell {
  node.durable.cells[key] ??= { version: { number: 0, writer: '' as NodeId, rmw: false, value: null }, valid: true };
  return node.durable.cells[key];
}

function isOperational(node: Node<Hermes>): boolean {
  const { view, shadow } = node.durable;
  return view.members.includes(node.id) && !shadow && node.monotonic() < node.volatile.leaseUntil;
}

function invalidate(node: Node<Hermes>, key: string): void {
  const update = node.volatile.updates[key]!;
  const missing = others(node).filter((id) => !update.acks.includes(id));
  if (missing.length === 0) return commit(node, key);
  for (const id of missing) {
    node.send(id, { type: 'Inv', epoch: node.durable.view.epoch, key, version: update.version });
  }
  node.setTimer('replay', REPLAY_AFTER, key, key);
}

function commit(node: Node<Hermes>, key: string): void {
  const { version, ref } = node.volatile.updates[key]!;
  delete node.volatile.updates[key];
  if (ref !== null) node.reply(ref, version.rmw ? true : null);
  const cell = cellOf(node, key);
  const isLatest = compare(cell.version, version) === 0;
  if (!isLatest && !node.bug('validates-superseded-write')) return serve(node, key);
  if (isLatest) cell.valid = true;
  const { epoch } = node.durable.view;
  for (const id of others(node)) {
    node.send(id, { type: 'Val', epoch, key, number: version.number, writer: version.writer });
  }
  serve(node, key);
}

function serve(node: Node<Hermes>, key: string): void {
  const queue = node.volatile.waiting[key] ?? [];
  while (queue.length > 0) {
    const cell = cellOf(node, key);
    if (!isOperational(node)) {
      node.redirect(queue.shift()!.ref, null);
      continue;
    }
    if (!cell.valid || key in node.volatile.updates) return;
    const { ref, op, from, to } = queue.shift()!;
    if (op === 'read') node.reply(ref, cell.version.value);
    else if (op === 'cas' && cell.version.value !== from) node.reply(ref, false);
    else {
      const rmw = op === 'cas';
      // A write takes the larger step, so that it outranks a concurrent read-modify-write.
      cell.version = { number: cell.version.number + (rmw ? 1 : 2), writer: node.id, rmw, value: to };
      cell.valid = false;
      node.volatile.updates[key] = { version: clone(cell.version), acks: [], ref };
      invalidate(node, key);
    }
  }
}

function enqueue(node: Node<Hermes>, key: string, waiting: Waiting): void {
  if (node.id === MASTER) return node.redirect(waiting.ref, null);
  (node.volatile.waiting[key] ??= []).push(waiting);
  serve(node, key);
}

function adopt(node: Node<Hermes>, key: string, version: Readonly<Version>): void {
  const cell = cellOf(node, key);
  if (compare(version, cell.version) <= 0) return;
  cell.version = clone(version);
  cell.valid = false;
  node.setTimer('replay', REPLAY_AFTER, key, key);
  const update = node.volatile.updates[key];
  if (update?.version.rmw) {
    // Another replica may have replayed and committed the update, so its outcome is unknown.
    const outcome = node.bug('fails-replayed-cas') ? 'failed' : 'unknown';
    if (update.ref !== null) node.relay(update.ref, { outcome, reason: 'aborted' });
    delete node.volatile.updates[key];
  }
}

function installView(node: Node<Hermes>, view: View): void {
  const mayHaveBeenRemoved = !view.members.includes(node.id) || view.epoch > node.durable.view.epoch + 1;
  node.durable.view = view;
  // A member that acknowledged in an earlier epoch may since have discarded its cells.
  for (const update of Object.values(node.volatile.updates)) update.acks = [];
  if (!mayHaveBeenRemoved) return;
  node.durable.shadow = true;
  if (node.bug('rejoins-with-old-updates')) return;
  // An update that the members never saw could outrank one that they have committed in the meantime.
  node.durable.cells = {};
  node.volatile.updates = {};
}

function masterTick(node: Node<Hermes>): void {
  const { view } = node.durable;
  const alive = replicas(node).filter((id) => node.monotonic() - node.volatile.heard.get(id)! < FAILED_AFTER);
  if (alive.length < 2 || alive.join() === view.members.join()) return;
  // Shadows cannot copy from each other, so each view needs a member that has the data.
  const keepsData = alive.some((id) => node.volatile.upToDate.has(id));
  if (!keepsData && !node.bug('view-of-only-shadows')) return;
  node.volatile.upToDate.clear();
  node.durable.view = { epoch: view.epoch + 1, members: alive };
  node.mark('reconfigured', clone(node.durable.view));
  node.broadcast({ type: 'Membership', view: node.durable.view, sentAt: null });
}

export const hermes = defineProtocol<Hermes>({
  name: 'hermes',
  durable: () => ({ view: { epoch: 0, members: [] }, cells: {}, shadow: false, boots: 0 }),
  volatile: () => ({ heard: new Map(), upToDate: new Set(), leaseUntil: 0, updates: {}, waiting: {} }),
  onStart(node) {
    node.durable.boots += 1;
    if (node.durable.view.epoch === 0) node.durable.view = { epoch: 1, members: replicas(node) };
    if (node.id === MASTER) for (const id of replicas(node)) node.volatile.heard.set(id, node.monotonic());
    for (const key of Object.keys(node.durable.cells)) node.setTimer('replay', REPLAY_AFTER, key, key);
    node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      node.setTimer('tick', TICK);
      if (node.id === MASTER) return masterTick(node);
      const { view, shadow, boots } = node.durable;
      node.send(MASTER, { type: 'Heartbeat', sentAt: node.monotonic(), boot: boots, epoch: view.epoch, shadow });
      if (shadow) for (const id of others(node)) node.send(id, { type: 'Copy', epoch: view.epoch });
    },
    replay(node, key) {
      const cell = cellOf(node, key);
      if (!(key in node.volatile.updates)) {
        if (cell.valid) return;
        node.volatile.updates[key] = { version: clone(cell.version), acks: [], ref: null };
      }
      if (node.durable.view.members.includes(node.id)) invalidate(node, key);
      else node.setTimer('replay', REPLAY_AFTER, key, key);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => enqueue(node, args.key, { ref, op: 'read', from: null, to: null }),
    write: (node, { ref, args }) => enqueue(node, args.key, { ref, op: 'write', from: null, to: args.value }),
    cas: (node, { ref, args }) => enqueue(node, args.key, { ref, op: 'cas', from: args.from, to: args.to }),
  },
  onMessage: {
    Heartbeat(node, { sentAt, boot, epoch, shadow }, from) {
      if (epoch === node.durable.view.epoch && !shadow) node.volatile.upToDate.add(from);
      node.volatile.heard.set(from, node.monotonic());
      node.send(from, { type: 'Membership', view: node.durable.view, sentAt, boot });
    },
    Membership(node, { view, sentAt, boot }) {
      const old = node.durable.view;
      if (view.epoch < old.epoch) return;
      if (view.epoch > old.epoch) installView(node, clone(view));
      // The monotonic clock may restart at zero, so a reading from an earlier boot can be far in the future.
      const isOfThisBoot = boot === node.durable.boots || node.bug('lease-from-earlier-boot');
      if (sentAt !== null && isOfThisBoot) {
        node.volatile.leaseUntil = Math.max(node.volatile.leaseUntil, sentAt + LEASE);
      }
    },
    Inv(node, { epoch, key, version }, from) {
      if (epoch !== node.durable.view.epoch) return;
      adopt(node, key, version);
      const cell = cellOf(node, key);
      if (version.rmw && compare(version, cell.version) < 0) {
        return node.send(from, { type: 'Inv', epoch, key, version: cell.version });
      }
      node.send(from, { type: 'Ack', epoch, key, number: version.number, writer: version.writer, held: cell.version });
    },
    Ack(node, ack, from) {
      const update = node.volatile.updates[ack.key];
      if (ack.epoch !== node.durable.view.epoch || update === undefined || compare(ack, update.version) !== 0) return;
      // Suppose that r1 writes version (2, r1) while r2 writes (2, r2), and that the Inv of r2 is late. If r1 validated
      // its write, a cas could turn it into (3, r1), and overwrite (2, r2) without having compared that value.
      if (!node.bug('validates-superseded-write')) adopt(node, ack.key, ack.held);
      if (!update.acks.includes(from)) update.acks.push(from);
      if (others(node).every((id) => update.acks.includes(id))) commit(node, ack.key);
    },
    Val(node, val) {
      const cell = cellOf(node, val.key);
      if (val.epoch !== node.durable.view.epoch || compare(val, cell.version) !== 0) return;
      cell.valid = true;
      serve(node, val.key);
    },
    Copy(node, { epoch }, from) {
      if (epoch !== node.durable.view.epoch || node.durable.shadow) return;
      const versions = Object.fromEntries(Object.entries(node.durable.cells).map(([key, cell]) => [key, cell.version]));
      node.send(from, { type: 'Cells', epoch, versions });
    },
    Cells(node, { epoch, versions }) {
      if (epoch !== node.durable.view.epoch || !node.durable.shadow || !node.durable.view.members.includes(node.id)) {
        return;
      }
      for (const [key, version] of Object.entries(versions)) adopt(node, key, version);
      node.durable.shadow = false;
    },
  },
  bugs: {
    'view-of-only-shadows': {
      summary:
        'The master installs a view in which every member is a shadow, so none can copy the data or serve ' +
        'clients. ' +
        'Origin: first version.',
      property: 'progress',
    },
    'lease-from-earlier-boot': {
      summary:
        'A rebooted replica accepts a lease that its earlier boot asked for, although its clock has restarted. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
    'fails-replayed-cas': {
      summary:
        'A superseded cas is reported as failed, although another replica may have replayed and committed it. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
    'rejoins-with-old-updates': {
      summary:
        'A removed replica keeps its unfinished updates, and replays them over committed ones after it rejoins. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
    'validates-superseded-write': {
      summary:
        'A write is validated although an acknowledging replica holds a later one, which a cas can then skip. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
  },
});
