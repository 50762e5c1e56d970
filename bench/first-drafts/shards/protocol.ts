// Live migration of shards between groups, in the style of MongoDB's chunk migration. A group is one durable node.
// The donor copies the shard while it serves, freezes it, sends the changes, and commits the move at the controller.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef, type Session } from 'splitbrain';
import { bugs } from './bugs.js';

interface Content {
  values: Record<string, number>;
  sessions: Record<string, number>;
}
interface Route {
  owner: NodeId;
  version: number;
}
interface Move {
  id: number;
  shard: number;
  from: NodeId;
  to: NodeId;
}
interface Read {
  kind: 'read';
  ref: RequestRef<Shards, 'read'>;
  key: string;
}
interface Write {
  kind: 'write';
  ref: RequestRef<Shards, 'write'>;
  key: string;
  value: number;
  session: Session | null;
}

interface Shards {
  durable: {
    /** Authoritative at the controller, and a cache elsewhere. */
    routes: Route[];
    /** The newest move that this node has begun. */
    lastMove: number;
    /** The move that the controller has yet to decide. */
    active: Move | null;
    owned: Map<number, Content>;
    outgoing: { move: Move; phase: 'cloning' | 'frozen' | 'committing' } | null;
    incoming: { move: Move; content: Content; ready: boolean } | null;
  };
  volatile: {
    changes: Content;
    blocked: (Read | Write)[];
    /** True if this incarnation drives the outgoing move. */
    hasTask: boolean;
  };
  messages: {
    Migrate: { move: Move };
    Clone: { move: Move; content: Content };
    Cloned: { id: number };
    Changes: { id: number; changes: Content };
    Ready: { id: number };
    Commit: { id: number };
    Abort: { id: number };
    Poll: object;
    Routes: { routes: Route[]; decided: number };
  };
  timers: { balance: void; giveUp: number; tick: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}

const CONTROLLER = 'ctl' as NodeId;
const GROUPS = ['g1', 'g2', 'g3'] as NodeId[];
const SHARDS = 2;
const TICK = ms(100);
const BALANCE_EVERY = ms(200);
const MOVE_TIMEOUT = ms(400);

const shardOf = (key: string) => key.charCodeAt(key.length - 1) % SHARDS;
const routeOf = (node: Node<Shards>, shard: number) => node.durable.routes[shard]!;
const emptyContent = (): Content => ({ values: {}, sessions: {} });

function isRetry(content: Content, { session }: Write): boolean {
  return session !== null && session.sequence <= (content.sessions[session.client] ?? -1);
}

function store(content: Content, { key, value, session }: Write): void {
  content.values[key] = value;
  if (session !== null) content.sessions[session.client] = session.sequence;
}

function serve(node: Node<Shards>, call: Read | Write): void {
  const { owned, incoming, outgoing } = node.durable;
  const shard = shardOf(call.key);
  const phase = outgoing?.move.shard === shard ? outgoing.phase : null;
  const isArriving = incoming?.move.shard === shard && incoming.ready;
  const isLeaving = phase === 'committing' || (phase === 'frozen' && call.kind === 'write');
  if (isArriving || isLeaving) {
    node.volatile.blocked.push(call);
    return;
  }
  const content = owned.get(shard);
  if (content === undefined) return node.redirect(call.ref, routeOf(node, shard).owner);
  if (call.kind === 'read') return node.reply(call.ref, content.values[call.key] ?? null);
  if (!isRetry(content, call)) {
    store(content, call);
    if (phase === 'cloning') store(node.volatile.changes, call);
  }
  node.reply(call.ref, null);
}

/** Sends, or sends again, the message of the donor's current phase. */
function drive(node: Node<Shards>): void {
  if (node.durable.outgoing === null || !node.volatile.hasTask) return;
  const { move, phase } = node.durable.outgoing;
  if (phase === 'cloning') node.send(move.to, { type: 'Clone', move, content: node.durable.owned.get(move.shard)! });
  if (phase === 'frozen') node.send(move.to, { type: 'Changes', id: move.id, changes: node.volatile.changes });
  if (phase === 'committing') node.send(CONTROLLER, { type: 'Commit', id: move.id });
}

function recoverMove(node: Node<Shards>): void {
  const { outgoing } = node.durable;
  if (outgoing === null || node.bug('orphaned-move')) return;
  node.volatile.hasTask = true;
  if (outgoing.phase === 'committing') return;
  // The changes were in memory, so a move that has not reached its commit cannot continue.
  node.send(CONTROLLER, { type: 'Abort', id: outgoing.move.id });
  node.durable.outgoing = null;
}

function publish(node: Node<Shards>, group: NodeId): void {
  const { routes, lastMove, active } = node.durable;
  node.send(group, { type: 'Routes', routes, decided: active === null ? lastMove : lastMove - 1 });
}

function decide(node: Node<Shards>, id: number, outcome: 'committed' | 'aborted'): void {
  const { active, routes } = node.durable;
  if (active?.id === id) {
    if (outcome === 'committed') routes[active.shard] = { owner: active.to, version: id };
    node.mark(`${outcome}-move`, { id });
    node.durable.active = null;
    node.cancelTimer('giveUp');
  }
  for (const group of GROUPS) publish(node, group);
}

export const shards = defineProtocol<Shards>({
  name: 'shards',
  durable: () => ({ routes: [], lastMove: 0, active: null, owned: new Map(), outgoing: null, incoming: null }),
  volatile: () => ({ changes: emptyContent(), blocked: [], hasTask: false }),
  onStart(node) {
    const { routes, owned, active } = node.durable;
    if (routes.length === 0) {
      for (const [shard, owner] of GROUPS.slice(0, SHARDS).entries()) {
        routes.push({ owner, version: 0 });
        if (owner === node.id) owned.set(shard, emptyContent());
      }
    }
    if (node.id === CONTROLLER) {
      if (active !== null) node.setTimer('giveUp', MOVE_TIMEOUT, active.id);
      return node.setTimer('balance', BALANCE_EVERY);
    }
    recoverMove(node);
    node.setTimer('tick', TICK);
  },
  onTimer: {
    balance(node) {
      const { durable } = node;
      if (durable.active === null) {
        const shard = node.random.integer('shard', 0, SHARDS - 1);
        const from = routeOf(node, shard).owner;
        const others = GROUPS.filter((group) => group !== from);
        durable.lastMove += 1;
        durable.active = { id: durable.lastMove, shard, from, to: node.random.pick('to', others) };
        node.setTimer('giveUp', MOVE_TIMEOUT, durable.active.id);
      }
      node.send(durable.active.from, { type: 'Migrate', move: durable.active });
      node.setTimer('balance', BALANCE_EVERY);
    },
    giveUp: (node, id) => decide(node, id, 'aborted'),
    tick(node) {
      drive(node);
      node.send(CONTROLLER, { type: 'Poll' });
      node.setTimer('tick', TICK);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => serve(node, { kind: 'read', ref, key: args.key }),
    write: (node, { ref, args, session }) => serve(node, { kind: 'write', ref, ...args, session: clone(session) }),
  },
  onMessage: {
    Migrate(node, { move }) {
      const { durable, volatile } = node;
      if (move.id <= durable.lastMove || durable.outgoing !== null || !durable.owned.has(move.shard)) return;
      durable.lastMove = move.id;
      durable.outgoing = { move: clone(move), phase: 'cloning' };
      volatile.changes = emptyContent();
      volatile.hasTask = true;
      drive(node);
    },
    Clone(node, { move, content }, from) {
      const { durable } = node;
      if (durable.incoming?.move.id !== move.id) {
        if (move.id <= durable.lastMove || durable.incoming?.ready || durable.owned.has(move.shard)) return;
        durable.lastMove = move.id;
        durable.incoming = { move: clone(move), content: clone(content), ready: false };
      }
      node.send(from, { type: 'Cloned', id: move.id });
    },
    Cloned(node, { id }) {
      const { outgoing } = node.durable;
      if (outgoing?.move.id !== id || outgoing.phase !== 'cloning') return;
      outgoing.phase = 'frozen';
      drive(node);
    },
    Changes(node, { id, changes }, from) {
      const { incoming } = node.durable;
      if (incoming?.move.id !== id) return;
      Object.assign(incoming.content.values, changes.values);
      Object.assign(incoming.content.sessions, changes.sessions);
      incoming.ready = true;
      node.send(from, { type: 'Ready', id });
    },
    Ready(node, { id }) {
      const { outgoing } = node.durable;
      if (outgoing?.move.id !== id || outgoing.phase !== 'frozen') return;
      outgoing.phase = 'committing';
      drive(node);
    },
    Commit: (node, { id }) => decide(node, id, 'committed'),
    Abort: (node, { id }) => decide(node, id, 'aborted'),
    Poll: (node, _, from) => publish(node, from),
    Routes(node, { routes, decided }) {
      const { durable, volatile } = node;
      for (const [shard, route] of routes.entries()) {
        if (route.version > routeOf(node, shard).version) durable.routes[shard] = clone(route);
      }
      if (volatile.hasTask && durable.outgoing !== null && durable.outgoing.move.id <= decided) {
        const { shard } = durable.outgoing.move;
        if (routeOf(node, shard).owner !== node.id) durable.owned.delete(shard);
        durable.outgoing = null;
      }
      if (durable.incoming !== null && durable.incoming.move.id <= decided) {
        const { move, content } = durable.incoming;
        if (routeOf(node, move.shard).owner === node.id) durable.owned.set(move.shard, clone(content));
        durable.incoming = null;
      }
      for (const call of volatile.blocked.splice(0)) serve(node, call);
    },
  },
  bugs,
});
