import type { NodeView } from '../../../engine/index.js';
import type { History, Txn } from '../../../protocols/zab/history.js';
import type { Zab } from '../../../protocols/zab/protocol.js';
import { showZxid, type Zxid } from '../../../protocols/zab/zxid.js';
import type { MessageInFlight, StillRun } from '../../script/scripted-run.js';
import type { Compared, Move, Specification, SpecificationTrace, Translation } from './specification.js';
import {
  violatedIn,
  ZOOKEEPER_ACTIONS,
  zooKeeperState,
  type ModelZxid,
  type ZooKeeperAction,
  type ZooKeeperState,
} from './zookeeper-state.js';

/** Lets every chain of disk syncs finish. */
const SYNC = 'wait 10ms';
/** Lets the nodes notice a crash, or open their connections again. */
const RECONNECT = 'wait 5s';
/** Synchronization takes fewer rounds of messages and disk syncs than this. */
const ROUNDS_MAX = 10;

/** Matches the actions of an election and of the synchronization after it. */
const DEPENDS_ON_ZXIDS = /Election|Sync|NEWLEADER|ACKLD/;

const LIMITS = {
  staleZxid: [
    'In the model, a server reports the last transaction that it has applied, and not the last in its log (ZOOKEEPER-2845).',
    'The bug keeps-uncommitted does that in votes and ACK-E, but a leader still synchronizes from its whole log.',
  ],
  unlogged: [
    'In the model, a follower acknowledges NEWLEADER before it logs the DIFF (ZOOKEEPER-3911).',
    'The protocol logs it first.',
  ],
  epochFirst: [
    'In the model, a follower writes its epoch before the DIFF (ZOOKEEPER-4643).',
    'Only the bug updates-epoch-first does that.',
  ],
  earlyCommit: ["A late follower's ACK-LD also acknowledges the open proposals, so the leader commits them earlier."],
  snap: ['Across an epoch boundary the leader sends SNAP, where the model sends TRUNC.'],
};

/** ZooKeeper's mixed-grained specifications, in which election and discovery are a single step. */
export const zooKeeperSpecification: Specification<ZooKeeperState> = {
  name: 'zookeeper',
  title: "ZooKeeper's mixed_v1.tla or MSPEC_2.tla",
  actions: ZOOKEEPER_ACTIONS,
  servers: 'zabState',
  state: zooKeeperState,
  settings: (trace) => ({
    protocol: 'zab',
    nodes: byServerId(trace),
    options: { synchronization: 'zookeeper', snapshotAfter: trace.states.length + 2 },
    disk: { syncLatency: '1ms' },
  }),
  translate: (trace, run) => new ZooKeeperTranslation(trace, run),
};

/** The IDs that break ties in an election ascend or descend with the names. The first leader has the highest. */
function byServerId({ servers, states }: SpecificationTrace<ZooKeeperState>): readonly string[] {
  const firstLeader = states[1]?.recorder.pc.servers[0];
  return firstLeader === servers[0] ? servers.toReversed() : servers;
}

/** A partition needs no fault: its messages stay in flight, and the servers that it separates time out. */
class ZooKeeperTranslation implements Translation {
  readonly partial = {
    'the values in history': 'only the zxids are compared',
    'most of rcvBuffer': 'only the proposals before NEWLEADER are compared',
    'lastCommitted outside the phase BROADCAST': 'the protocol has no such value then',
  };
  readonly violation: { readonly index: number; readonly invariant: string } | null;
  /**
   * The followers between the two steps in which MSPEC_2.tla handles NEWLEADER, with their leaders. The protocol gets the
   * message in the second step, or just before the follower is interrupted.
   */
  private readonly halfway = new Map<string, string>();
  /** True if a server took part in the latest election with a zxid that is not the end of its log. */
  private hasStaleZxid = false;

  constructor(
    private readonly trace: SpecificationTrace<ZooKeeperState>,
    private readonly run: StillRun,
  ) {
    const index = trace.states.findIndex((state) => violatedIn(state) !== undefined);
    this.violation = index < 0 ? null : { index, invariant: violatedIn(trace.states[index]!)! };
  }

  move(index: number): Move {
    if (index === 0) return { action: 'Init' };
    const before = this.trace.states[index - 1]!;
    const after = this.trace.states[index]!;
    if (after.recorder.step === before.recorder.step) return { action: null };
    const { name, servers } = after.recorder.pc;
    return {
      action: `${name}(${servers.join(', ')})`,
      lines: this.linesOf(after.recorder.pc, before, after),
      limit: () => this.limitOf(before, after),
      ...(name === 'FollowerProcessPROPOSALInSync' && this.checksOfDiff(after)),
    };
  }

  /** Before NEWLEADER, the model's proposals are the protocol's DIFF, which is still in flight. */
  private checksOfDiff(after: ZooKeeperState): Pick<Move, 'compared' | 'violations'> {
    const { servers, zxid } = after.recorder.pc;
    const [to, from] = servers as [string, string];
    if (zxid === undefined || hasNewLeader(to, after)) return {};
    const name = zxid.join('.');
    const isSent = this.run.messages({ from, to }).some((message) => zxidsIn(message).includes(name));
    const isLogged = this.node(to).durable.history.txns.some((txn) => showZxid(txn.zxid) === name);
    const repeats = isSent && isLogged && after.daInv['proposalConsistent'] === false;
    const violation = `BROKEN proposalConsistent, an invariant of the model: ${from} sends ${name} to ${to}, which has already logged it`;
    return {
      compared: () => [{ variable: 'rcvBuffer', of: `${to} (contains ${name})`, model: true, ours: isSent }],
      violations: () => (repeats ? [violation] : []),
    };
  }

  *compared(index: number): Iterable<Compared> {
    const model = this.trace.states[index]!;
    for (const of of this.trace.servers) {
      if (this.halfway.has(of)) continue;
      const { durable, volatile, up } = this.node(of);
      yield { variable: 'acceptedEpoch', of, model: model.acceptedEpoch[of], ours: durable.acceptedEpoch };
      yield { variable: 'currentEpoch', of, model: model.currentEpoch[of], ours: durable.currentEpoch };
      const txns = [...durable.history.txns, ...((up && volatile.unlogged) || [])];
      const ours = txns.map(({ zxid }) => [zxid.epoch, zxid.counter]);
      if (!this.awaitsSnap(of, model)) yield { variable: 'history', of, model: receivedBy(of, model), ours };
      yield { variable: 'status', of, model: model.status[of], ours: up ? 'ONLINE' : 'OFFLINE' };
      if (!up) continue;
      yield { variable: 'state', of, model: model.state[of], ours: volatile.state.toUpperCase() };
      // The model's election includes discovery, whereas the protocol's leader still waits for ACK-E.
      const phase = volatile.phase === 'discovery' ? 'synchronization' : volatile.phase;
      yield { variable: 'zabState', of, model: model.zabState[of], ours: phase.toUpperCase() };
      if (volatile.state === 'following')
        yield { variable: 'leaderAddr', of, model: model.leaderAddr[of], ours: volatile.leader };
      if (model.zabState[of] === 'BROADCAST')
        yield { variable: 'lastCommitted', of, model: model.lastCommitted[of]!.index, ours: volatile.delivered };
    }
  }

  /** The protocol's invariants are about deliveries, so each leader finishes its synchronization and commits a write. */
  *aftermath(): Iterable<string> {
    if (this.violation === null) return;
    const { state, leaderAddr } = this.trace.states[this.violation.index]!;
    for (const leader of this.trace.servers.filter((server) => state[server] === 'LEADING')) {
      const members = this.trace.servers.filter((server) => server === leader || leaderAddr[server] === leader);
      yield* this.settle(members);
      yield* this.write(leader);
      yield* this.settle(members);
    }
  }

  private *linesOf(action: ZooKeeperAction, before: ZooKeeperState, after: ZooKeeperState): Iterable<string> {
    const { name, servers, zxid } = action;
    const [i, j] = servers as [string, string];
    switch (name) {
      case 'SetInitState':
        yield* this.elect(servers, before);
        yield* this.settle(servers);
        yield* this.write(i);
        yield* this.settle(servers);
        return yield* this.write(i);
      case 'ElectionAndDiscovery':
        this.hasStaleZxid = servers.some((s) => before.lastProcessed[s]!.index !== before.history[s]!.length);
        yield* this.elect(servers, before);
        return yield* this.finishDiscovery(i, servers.slice(1), after);
      case 'NodeCrash':
      case 'PartitionStart':
        return yield* this.shutDown(before, after);
      case 'NodeStart':
        return yield* [`restart ${i}`, RECONNECT];
      case 'LeaderSyncFollower':
        yield* this.deliverThrough(j, i, 'ACK-E');
        return yield* this.finishDiscovery(i, this.trace.servers, after);
      case 'FollowerProcessSyncMessage':
        return yield* this.deliverThrough(j, i, 'TRUNC');
      case 'FollowerProcessNEWLEADER':
        if (after.servingState === undefined) return yield* this.acceptLeader(i, j, after);
        return void this.halfway.set(i, j);
      case 'FollowerProcessNEWLEADERAfterCurrentEpochUpdated':
        this.halfway.delete(i);
        return yield* this.acceptLeader(i, j, after);
      case 'FollowerProcessPROPOSALInSync':
        if (hasNewLeader(i, after)) yield* this.deliverThrough(j, i, 'PROPOSE', zxid);
        return;
      case 'LeaderProcessACKLD':
        return yield* this.deliverThrough(j, i, 'ACK-LD');
      case 'FollowerProcessUPTODATE':
        return yield* this.deliverThrough(j, i, 'COMMIT-LD');
      case 'LeaderProcessRequest':
        return yield* this.write(i);
      case 'FollowerProcessPROPOSAL':
        return yield* this.deliverThrough(j, i, 'PROPOSE', zxid);
      case 'LeaderProcessACK':
        return yield* this.deliverThrough(j, i, 'ACK', zxid);
      case 'FollowerProcessCOMMIT':
        return yield* this.deliverThrough(j, i, 'COMMIT', zxid);
      case 'Init':
      case 'PartitionRecover':
      case 'FollowerProcessCOMMITInSync':
    }
  }

  /** Holds an election among the servers, and lets the expected leader, which is the first, announce its epoch. */
  private *elect(servers: readonly string[], before: ZooKeeperState): Iterable<string> {
    const [leader, ...followers] = servers as [string, ...string[]];
    yield `settle ${servers.join(' ')}`;
    for (const server of servers) if (this.node(server).volatile.finalizing) yield `tick ${server} until finalize`;
    // The model's epoch exceeds those of all followers, but the protocol's leader chooses it once a majority has reported.
    for (const follower of followers.sort((a, b) => before.acceptedEpoch[b]! - before.acceptedEpoch[a]!))
      yield* this.deliverThrough(follower, leader, 'CEPOCH');
    for (const follower of followers) yield* this.deliverThrough(leader, follower, 'NEWEPOCH');
  }

  /** Delivers ACK-E until the leader writes its epoch, provided that the model's leader has done so. */
  private *finishDiscovery(leader: string, followers: readonly string[], after: ZooKeeperState): Iterable<string> {
    if (!hasNewLeader(leader, after)) return;
    for (const follower of followers.filter((server) => after.leaderAddr[server] === leader))
      if (this.node(leader).volatile.phase === 'discovery') yield* this.deliverThrough(follower, leader, 'ACK-E');
  }

  private *acceptLeader(follower: string, leader: string, after: ZooKeeperState): Iterable<string> {
    yield* this.deliverThrough(leader, follower, 'NEWLEADER');
    // The protocol's leader may have sent NEWLEADER before it made some of the proposals in the model's DIFF.
    const last = receivedBy(follower, after).at(-1);
    if (last !== undefined) yield* this.deliverThrough(leader, follower, 'PROPOSE', last);
  }

  /** In the model, the peers of a failed server return to the election in the same step. */
  private *shutDown(before: ZooKeeperState, after: ZooKeeperState): Iterable<string> {
    const { servers } = this.trace;
    const leaving = servers.filter((server) => before.state[server] !== 'LOOKING' && after.state[server] === 'LOOKING');
    for (const follower of leaving) {
      const leader = this.halfway.get(follower);
      if (leader !== undefined) yield* this.deliveries(leader, follower, 'NEWLEADER');
      this.halfway.delete(follower);
    }
    const crashed = servers.find((server) => after.status[server] !== before.status[server]);
    if (crashed !== undefined) yield `crash ${crashed} unsynced: kept`;
    for (const server of leaving) if (server !== crashed) yield `tick ${server} until looking`;
    yield RECONNECT;
  }

  private write(leader: string): string[] {
    return [`ask ${leader} write key: x, value: ${this.node(leader).durable.history.txns.length + 1}`, SYNC];
  }

  private *settle(servers: readonly string[]): Iterable<string> {
    const isAmong = ({ from, to }: MessageInFlight): boolean => servers.includes(from) && servers.includes(to);
    for (let round = 0; round < ROUNDS_MAX && this.run.messages().some(isAmong); round++)
      yield* [`settle ${servers.join(' ')}`, SYNC];
  }

  /** Delivers a message if it is in flight, and lets the receiver write to its disk. */
  private deliverThrough(from: string, to: string, type: string, zxid?: ModelZxid): string[] {
    const lines = this.deliveries(from, to, type, zxid);
    return lines.length === 0 ? [] : [...lines, SYNC];
  }

  /** A connection delivers in order, so the messages before the wanted one arrive too. */
  private deliveries(from: string, to: string, type: string, zxid?: ModelZxid): string[] {
    const queue = this.run.messages({ from, to });
    const isWanted = (message: MessageInFlight): boolean =>
      message.type === type && (zxid === undefined || zxidsIn(message).includes(zxid.join('.')));
    const wanted = queue.slice(0, queue.findIndex(isWanted) + 1);
    return wanted.map(({ name }) => `deliver ${name}`);
  }

  /** SNAP replaces the model's TRUNC and its DIFF, so it is delivered only with NEWLEADER. */
  private awaitsSnap(follower: string, model: ZooKeeperState): boolean {
    const from = model.leaderAddr[follower] ?? null;
    return from !== null && this.run.messages({ from, to: follower, type: 'SNAP' }).length > 0;
  }

  private limitOf(before: ZooKeeperState, after: ZooKeeperState): readonly string[] | undefined {
    const { name, servers } = after.recorder.pc;
    const leaving = this.trace.servers.filter((s) => before.state[s] === 'FOLLOWING' && after.state[s] === 'LOOKING');
    const losesDiff = leaving.some((server) => receivedBy(server, before).length > after.history[server]!.length);
    if (losesDiff) return after.servingState === undefined ? LIMITS.unlogged : LIMITS.epochFirst;
    if (leaving.some((server) => after.currentEpoch[server]! > this.node(server).durable.currentEpoch))
      return LIMITS.epochFirst;
    const commitsEarlier = this.node(servers[0]!).volatile?.delivered > after.lastCommitted[servers[0]!]!.index;
    const isLate = name === 'LeaderProcessACKLD' && before.zabState[servers[0]!] === 'BROADCAST';
    if (isLate && commitsEarlier) return LIMITS.earlyCommit;
    if (this.hasStaleZxid && DEPENDS_ON_ZXIDS.test(name)) return LIMITS.staleZxid;
    return leaving.some((server) => this.awaitsSnap(server, before)) ? LIMITS.snap : undefined;
  }

  private node(name: string): NodeView<Zab> {
    return this.run.simulation.node(name) as unknown as NodeView<Zab>;
  }
}

/** Returns the transactions that a message contains or refers to. */
function zxidsIn({ type, body }: MessageInFlight): string[] {
  const { zxid, txn, txns, history } = body as { zxid?: Zxid; txn?: Txn; txns?: Txn[]; history?: History | null };
  if (type === 'ACK' || type === 'COMMIT') return [showZxid(zxid!)];
  return (txn === undefined ? (txns ?? history?.txns ?? []) : [txn]).map((sent) => showZxid(sent.zxid));
}

function hasNewLeader(server: string, { currentEpoch, acceptedEpoch }: ZooKeeperState): boolean {
  return currentEpoch[server] === acceptedEpoch[server];
}

/** Returns a server's log, followed by the proposals that the protocol has logged but the model still holds in memory. */
function receivedBy(server: string, model: ZooKeeperState): ModelZxid[] {
  const isSynchronizing = model.state[server] === 'FOLLOWING' && model.zabState[server] === 'SYNCHRONIZATION';
  const held = isSynchronizing && hasNewLeader(server, model) ? model.packetsSync[server]!.notCommitted : [];
  return [...model.history[server]!, ...held].map(({ zxid }) => zxid);
}
