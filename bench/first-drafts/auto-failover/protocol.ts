// A monitor and three databases, in the style of pg_auto_failover. The primary answers once one standby has its state.
// If the primary is silent, the monitor starts an epoch, collects the positions of two databases, and promotes the
// more advanced one. Deviations: the primary ships its whole state instead of a log, and reads are replicated too.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

interface Goal {
  epoch: number;
  /** Null during an election. */
  primary: NodeId | null;
}
interface Position {
  /** The epoch of the primary that wrote the state. */
  timeline: number;
  lsn: number;
}

interface AutoFailover {
  durable: {
    goal: Goal;
    position: Position;
    values: Record<string, number>;
    /** The primary that the monitor last gave up on. */
    failed: NodeId | null;
    /** The replaced primary, until it has caught up with its successor. */
    demoted: NodeId | null;
  };
  volatile: {
    candidates: Map<NodeId, Position>;
    /** The primary's replies that wait for a standby, by their LSN. */
    replies: Map<number, { ref: RequestRef<AutoFailover>; result: number | null }>;
  };
  messages: {
    Report: { epoch: number; position: Position };
    Assign: Goal;
    Replicate: { position: Position; values: Record<string, number> };
    Flushed: Position;
  };
  timers: { report: undefined; silence: undefined };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}

const MONITOR = 'monitor' as NodeId;
const QUORUM = 2;
const REPORT_INTERVAL = ms(100);
const SILENCE_MAX = ms(400);

function compare(left: Position, right: Position): number {
  return left.timeline - right.timeline || left.lsn - right.lsn;
}

function isPrimary({ id, durable }: Node<AutoFailover>): boolean {
  return durable.goal.primary === id;
}

function replicate(node: Node<AutoFailover>): void {
  const { position, values } = node.durable;
  for (const peer of node.peers) if (peer !== MONITOR) node.send(peer, { type: 'Replicate', position, values });
}

function replyWhenFlushed(node: Node<AutoFailover>, ref: RequestRef<AutoFailover>, result: number | null): void {
  const { position } = node.durable;
  position.lsn += 1;
  node.volatile.replies.set(position.lsn, { ref, result });
  replicate(node);
}

function addCandidate(node: Node<AutoFailover>, candidate: NodeId, position: Position): void {
  const { durable } = node;
  const { candidates } = node.volatile;
  if (candidate === durable.demoted && node.bug('excludes-demoted-node')) return;
  candidates.set(candidate, { ...position });
  if (candidates.size < QUORUM) return;
  const lacksStandby = node.peers.some((peer) => peer !== durable.failed && !candidates.has(peer));
  if (lacksStandby && node.bug('waits-for-every-standby')) return;
  const ranked = [...candidates].sort(([, left], [, right]) => compare(right, left));
  const [winner] = ranked[0]!;
  durable.goal.primary = winner;
  durable.demoted = winner === durable.failed ? null : durable.failed;
  candidates.clear();
  node.setTimer('silence', SILENCE_MAX);
}

export const autoFailover = defineProtocol<AutoFailover>({
  name: 'auto-failover',
  durable: () => ({
    goal: { epoch: 1, primary: 'db1' as NodeId },
    position: { timeline: 1, lsn: 0 },
    values: {},
    failed: null,
    demoted: null,
  }),
  volatile: () => ({ candidates: new Map(), replies: new Map() }),
  onStart(node) {
    if (node.id !== MONITOR) node.setTimer('report', 0);
    else if (node.durable.goal.primary !== null) node.setTimer('silence', SILENCE_MAX);
  },
  onRequest: {
    read(node, { ref, args }) {
      if (!isPrimary(node)) return node.redirect(ref, node.durable.goal.primary);
      replyWhenFlushed(node, ref, node.durable.values[args.key] ?? null);
    },
    write(node, { ref, args }) {
      if (!isPrimary(node)) return node.redirect(ref, node.durable.goal.primary);
      node.durable.values[args.key] = args.value;
      replyWhenFlushed(node, ref, null);
    },
  },
  onTimer: {
    report(node) {
      const { goal, position } = node.durable;
      node.send(MONITOR, { type: 'Report', epoch: goal.epoch, position });
      if (isPrimary(node)) replicate(node);
      node.setTimer('report', REPORT_INTERVAL);
    },
    silence({ durable }) {
      durable.failed = durable.goal.primary;
      durable.goal = { epoch: durable.goal.epoch + 1, primary: null };
    },
  },
  onMessage: {
    Report(node, { epoch, position }, from) {
      const { durable } = node;
      const { goal } = durable;
      if (from === goal.primary) node.setTimer('silence', SILENCE_MAX);
      if (from === durable.demoted && position.timeline === goal.epoch) durable.demoted = null;
      // A database that knows the new epoch refuses the former primary, so its position is final.
      if (goal.primary === null && epoch === goal.epoch) addCandidate(node, from, position);
      node.send(from, { type: 'Assign', ...goal });
    },
    Assign(node, { epoch, primary }) {
      const { durable } = node;
      const endsElection = epoch === durable.goal.epoch && durable.goal.primary === null && primary !== null;
      if (epoch <= durable.goal.epoch && !endsElection) return;
      durable.goal = { epoch, primary };
      node.volatile.replies.clear();
      if (isPrimary(node)) durable.position.timeline = epoch;
    },
    Replicate(node, { position, values }, from) {
      const { durable } = node;
      if (position.timeline !== durable.goal.epoch) return;
      if (compare(position, durable.position) > 0) {
        durable.position = clone(position);
        durable.values = clone(values);
      }
      node.send(from, { type: 'Flushed', ...position });
    },
    Flushed(node, flushed) {
      if (flushed.timeline !== node.durable.goal.epoch) return;
      for (const [lsn, { ref, result }] of node.volatile.replies) {
        if (lsn > flushed.lsn) continue;
        node.reply(ref, result);
        node.volatile.replies.delete(lsn);
      }
    },
  },
  role({ id, durable }) {
    if (id === MONITOR) return { name: 'arbiter' };
    return { name: durable.goal.primary === id ? 'primary' : 'standby' };
  },
  bugs,
});
