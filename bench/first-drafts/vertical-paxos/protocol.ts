// Vertical Paxos II (Lamport, Malkhi and Zhou, "Vertical Paxos and Primary-Backup Replication", 2009) as a key-value
// store. A write quorum is a whole configuration, and a read quorum is any one of its acceptors. The store is small,
// so a vote holds its numbered state instead of a sequence of commands.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';

interface Config {
  ballot: number;
  leader: NodeId | null;
  acceptors: NodeId[];
}
interface State {
  version: number;
  data: Record<string, number>;
}

interface Leadership {
  config: Config;
  previous: Config;
  phase: 'reading' | 'transferring' | 'complete' | 'active';
  state: State;
  accepted: Map<NodeId, number>;
  waiting: { ref: RequestRef<VerticalPaxos>; version: number; result: number | null }[];
}

export interface VerticalPaxos {
  /** `lastBallot` is the last ballot that the master has issued, or that a server has led. */
  durable: { active: Config; lastBallot: number; maxBallot: number; votes: Map<number, State> };
  volatile: {
    heard: Map<NodeId, { at: number; leads: number | null }>;
    changedAt: number;
    leadership: Leadership | null;
  };
  messages: {
    Heartbeat: { leads: number | null };
    NewBallot: { config: Config; previous: Config };
    Prepare: { ballot: number; previousBallot: number };
    Promise: { ballot: number; state: State };
    Accept: { ballot: number; state: State };
    Accepted: { ballot: number; version: number };
    Complete: { config: Config; previousBallot: number };
    Activated: { config: Config };
  };
  timers: { tick: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: 'keeps-superseded-ballot' | 'reports-latest-vote' | 'activates-any-higher-ballot' | 'forgets-promise';
}

const MASTER = 'master' as NodeId;
const REPLICAS = 3;
const TICK = ms(50);
const FAILED_AFTER = ms(200);

function masterTick(node: Node<VerticalPaxos>): void {
  const { active } = node.durable;
  const { heard, changedAt } = node.volatile;
  const now = node.monotonic();
  if (now - changedAt < FAILED_AFTER) return;
  const alive = node.peers.filter((id) => now - (heard.get(id)?.at ?? -Infinity) < FAILED_AFTER);
  const survivors = active.acceptors.filter((id) => alive.includes(id));
  const spares = alive.filter((id) => !survivors.includes(id));
  const acceptors = [...survivors, ...spares].slice(0, REPLICAS);
  const isLed = active.leader !== null && heard.get(active.leader)?.leads === active.ballot;
  // A later ballot that was never activated may still have stopped the acceptors of the active one.
  const isSuperseded = node.durable.lastBallot > active.ballot && !node.bug('keeps-superseded-ballot');
  if (isLed && !isSuperseded && acceptors.join() === active.acceptors.join()) return;
  const [leader] = acceptors;
  if (leader === undefined) return;
  node.durable.lastBallot += 1;
  node.volatile.changedAt = now;
  node.send(leader, {
    type: 'NewBallot',
    config: { ballot: node.durable.lastBallot, leader, acceptors },
    previous: active,
  });
}

/** Sends the messages of the leader's current phase that have not been answered. */
function drive(node: Node<VerticalPaxos>, { config, previous, phase, state, accepted }: Leadership): void {
  const { ballot } = config;
  if (phase === 'reading') {
    for (const id of previous.acceptors) node.send(id, { type: 'Prepare', ballot, previousBallot: previous.ballot });
  } else if (phase === 'complete') {
    node.send(MASTER, { type: 'Complete', config, previousBallot: previous.ballot });
  } else {
    for (const id of config.acceptors) {
      if (accepted.get(id) !== state.version) node.send(id, { type: 'Accept', ballot, state });
    }
  }
}

/** Executes a write, or a read if `value` is null. The reply waits until every acceptor has the resulting state. */
function execute(node: Node<VerticalPaxos>, ref: RequestRef<VerticalPaxos>, key: string, value: number | null): void {
  const { leadership } = node.volatile;
  if (leadership?.phase !== 'active') {
    const { leader } = node.durable.active;
    return leader === node.id ? node.fail(ref, 'reconfiguring') : node.redirect(ref, leader);
  }
  const { state } = leadership;
  state.version += 1;
  if (value !== null) state.data[key] = value;
  const result = value === null ? (state.data[key] ?? null) : null;
  leadership.waiting.push({ ref, version: state.version, result });
  drive(node, leadership);
}

export const verticalPaxos = defineProtocol<VerticalPaxos>({
  name: 'vertical-paxos',
  durable: () => ({
    active: { ballot: 0, leader: null, acceptors: [] },
    lastBallot: 0,
    maxBallot: 0,
    votes: new Map(),
  }),
  volatile: () => ({ heard: new Map(), changedAt: 0, leadership: null }),
  role(node) {
    const { ballot, acceptors } = node.durable.active;
    if (node.id === MASTER) return { name: 'master', term: ballot };
    if (node.volatile.leadership?.phase === 'active') return { name: 'leader', term: ballot };
    return { name: acceptors.includes(node.id) ? 'acceptor' : 'spare', term: ballot };
  },
  onStart(node) {
    if (node.bug('forgets-promise')) node.durable.maxBallot = Math.max(0, ...node.durable.votes.keys());
    node.volatile.changedAt = node.monotonic();
    node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      node.setTimer('tick', TICK);
      if (node.id === MASTER) return masterTick(node);
      const { leadership } = node.volatile;
      node.send(MASTER, { type: 'Heartbeat', leads: leadership?.config.ballot ?? null });
      if (leadership !== null) drive(node, leadership);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => execute(node, ref, args.key, null),
    write: (node, { ref, args }) => execute(node, ref, args.key, args.value),
  },
  onMessage: {
    Heartbeat(node, { leads }, from) {
      node.volatile.heard.set(from, { at: node.monotonic(), leads });
      node.send(from, { type: 'Activated', config: node.durable.active });
    },
    NewBallot(node, { config, previous }) {
      if (config.ballot <= node.durable.lastBallot) return;
      node.durable.lastBallot = config.ballot;
      node.volatile.leadership = {
        config: clone(config),
        previous: clone(previous),
        phase: previous.ballot === 0 ? 'transferring' : 'reading',
        state: { version: 0, data: {} },
        accepted: new Map(),
        waiting: [],
      };
      drive(node, node.volatile.leadership);
    },
    Prepare(node, { ballot, previousBallot }, from) {
      const { votes } = node.durable;
      const state = votes.get(node.bug('reports-latest-vote') ? Math.max(...votes.keys()) : previousBallot);
      if (ballot < node.durable.maxBallot || state === undefined) return;
      node.durable.maxBallot = ballot;
      node.send(from, { type: 'Promise', ballot, state });
    },
    Promise(node, { ballot, state }) {
      const { leadership } = node.volatile;
      if (leadership?.config.ballot !== ballot || leadership.phase !== 'reading') return;
      leadership.state = clone(state);
      leadership.phase = 'transferring';
      drive(node, leadership);
    },
    Accept(node, { ballot, state }, from) {
      const { votes, maxBallot } = node.durable;
      if (ballot < maxBallot) return;
      node.durable.maxBallot = ballot;
      if (state.version > (votes.get(ballot)?.version ?? -1)) votes.set(ballot, clone(state));
      node.send(from, { type: 'Accepted', ballot, version: state.version });
    },
    Accepted(node, { ballot, version }, from) {
      const { leadership } = node.volatile;
      if (leadership?.config.ballot !== ballot) return;
      const { accepted, config, waiting } = leadership;
      accepted.set(from, Math.max(version, accepted.get(from) ?? -1));
      const chosen = Math.min(...config.acceptors.map((id) => accepted.get(id) ?? -1));
      if (leadership.phase === 'transferring' && chosen >= 0) {
        leadership.phase = 'complete';
        drive(node, leadership);
      }
      for (const request of waiting) if (request.version <= chosen) node.reply(request.ref, request.result);
      leadership.waiting = waiting.filter((request) => request.version > chosen);
    },
    Complete(node, { config, previousBallot }) {
      const { ballot } = node.durable.active;
      const isSuccessor = node.bug('activates-any-higher-ballot') ? config.ballot > ballot : previousBallot === ballot;
      if (!isSuccessor) return;
      node.durable.active = clone(config);
      node.volatile.changedAt = node.monotonic();
      node.mark('activated', config.ballot);
      node.broadcast({ type: 'Activated', config });
    },
    Activated(node, { config }) {
      const { active, votes } = node.durable;
      if (config.ballot <= active.ballot) return;
      node.durable.active = clone(config);
      for (const ballot of votes.keys()) if (ballot < config.ballot) votes.delete(ballot);
      const { leadership } = node.volatile;
      if (leadership === null) return;
      if (leadership.config.ballot === config.ballot) leadership.phase = 'active';
      else if (leadership.previous.ballot < config.ballot) node.volatile.leadership = null;
    },
  },
  bugs: {
    'keeps-superseded-ballot': {
      summary:
        'The master keeps an active ballot whose servers are alive, although they have promised a later ballot ' +
        'that can no longer be activated. ' +
        'Origin: first version, found by fuzzing.',
      property: 'progress',
    },
    'reports-latest-vote': {
      summary:
        'An acceptor reports its latest vote, as in classic Paxos, instead of its vote in the previous active ' +
        'ballot. ' +
        'Origin: planted.',
      property: 'linearizable',
    },
    'activates-any-higher-ballot': {
      summary: 'The master activates a ballot that did not take its state from the active one. ' + 'Origin: planted.',
      property: 'linearizable',
    },
    'forgets-promise': {
      summary: 'An acceptor stores only its votes, so a restart undoes its promise. ' + 'Origin: planted.',
      property: 'linearizable',
    },
  },
});
