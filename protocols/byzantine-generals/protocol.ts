import { defineProtocol, invariant, ms, type Invariant, type Node, type NodeId } from '../../engine/index.js';
import { POSITIVE } from '../parts/option-rules.js';

const SOURCE = 'Lamport, Shostak, Pease: The Byzantine Generals Problem (1982)';
/** Section 3: the order that stands in for a missing message, and for a missing majority. */
const DEFAULT_ORDER = 'retreat';

/** The oral-message algorithm OM(m). The first node is the commander, and the others are its lieutenants. */
export interface ByzantineGenerals {
  options: {
    /** The number of traitors to withstand, which takes m + 1 rounds and more than 3m generals. Default 1. */
    m: number;
    /** The commander's order. Default `attack`. */
    order: 'attack' | 'retreat' | 'random';
    /** The length of a round. Every message between loyal generals must arrive within it. Default 100. */
    roundMs: number;
  };
  volatile: {
    /** The current round, from 1. It is 0 at the commander, and at a general who has restarted and takes no part. */
    round: number;
    /** The orders received, by path: `n1 n3` is what n3 says that n1 ordered. */
    heard: Map<string, string>;
    /** The order that a lieutenant obeys, or that the commander has given. */
    decision: string | null;
  };
  messages: {
    /** `path` lists the generals through whom the order has passed, from the commander to the sender. */
    Order: { path: NodeId[]; order: string };
  };
  timers: { round: void };
}

type General = Node<ByzantineGenerals>;

/** Returns the lieutenants of the instance of OM that the last general of `path` commands, except this node. */
function othersBelow(node: General, path: readonly NodeId[]): NodeId[] {
  return node.peers.filter((peer) => !path.includes(peer));
}

function heardAlong(node: General, path: readonly NodeId[]): string {
  return node.volatile.heard.get(path.join(' ')) ?? DEFAULT_ORDER;
}

/** OM(m), step 2: a lieutenant acts as the commander in OM(m − 1) for each value of the round that has ended. */
function relay(node: General, path: readonly NodeId[]): void {
  for (const peer of othersBelow(node, path)) {
    if (path.length < node.volatile.round) relay(node, [...path, peer]);
    else node.send(peer, { type: 'Order', path: [...path, node.id], order: heardAlong(node, path) });
  }
}

/** OM(m), step 3: the majority of the lieutenant's own value and those that OM(m − 1) gave it from the others. */
function decide(node: General, path: readonly NodeId[]): string {
  const others = path.length > node.options.m ? [] : othersBelow(node, path);
  const values = [heardAlong(node, path), ...others.map((peer) => decide(node, [...path, peer]))];
  return values.find((one) => 2 * values.filter((value) => value === one).length > values.length) ?? DEFAULT_ORDER;
}

const agreement: Invariant<ByzantineGenerals> = invariant({
  name: 'Agreement',
  says: 'All loyal lieutenants obey the same order.',
  source: `${SOURCE}, IC1`,
  memory: () => new Map<string, string>(),
  afterStep(decisions, { id, members, volatile: { decision } }, world) {
    if (decision === null || id === members[0] || decisions.has(id)) return null;
    decisions.set(id, decision);
    const other = world.nodes.find((loyal) => (decisions.get(loyal.id) ?? decision) !== decision);
    return other && `${id} decides to ${decision}, but ${other.id} to ${decisions.get(other.id)}, and both are loyal`;
  },
  isRequired: true,
  vacuous: (decisions) => (decisions.size === 0 ? 'no loyal lieutenant decided, which takes m + 1 rounds' : null),
});

const validity: Invariant<ByzantineGenerals> = invariant({
  name: 'Validity',
  says: 'If the commander is loyal, every loyal lieutenant obeys its order.',
  source: `${SOURCE}, IC2`,
  memory: () => ({ order: null as string | null, obeyed: new Set<string>() }),
  afterStep(memory, { id, members: [commander], volatile: { decision } }, world) {
    if (id === commander) memory.order ??= decision;
    if (id === commander || decision === null || memory.obeyed.has(id)) return null;
    if (memory.order === null || world.nodes[0]?.id !== commander) return null;
    memory.obeyed.add(id);
    if (decision === memory.order) return null;
    return `the loyal commander ${commander} ordered ${memory.order}, but the loyal ${id} decides to ${decision}`;
  },
  vacuous: ({ obeyed }) => (obeyed.size === 0 ? 'no loyal lieutenant decided under a loyal commander' : null),
});

/** The Byzantine generals with oral messages, which are unsigned and travel in reliable, synchronous rounds. */
export const byzantineGenerals = defineProtocol<ByzantineGenerals>({
  name: 'byzantine-generals',
  source: SOURCE,
  summary: 'Lieutenants relay their orders and obey the majority, so 3m + 1 generals withstand m traitors.',
  options: { m: 1, order: 'attack', roundMs: 100 },
  validOptions: { m: { min: 0, max: 3, integer: true }, order: ['attack', 'retreat', 'random'], roundMs: POSITIVE },
  // Theorem 1. Assumptions A1 and A3 rule out every other fault.
  faultModel: { families: [], duplicates: false, disk: false, byzantine: (nodes, { m }) => (nodes > 3 * m ? m : 0) },
  volatile: () => ({ round: 0, heard: new Map(), decision: null }),
  roles: ['commander', 'lieutenant'],
  role: ({ id, members }) => ({ name: id === members[0] ? 'commander' : 'lieutenant' }),
  marks: ['decided'],
  onStart(node, { reason }) {
    if (reason !== 'first') return;
    if (node.id !== node.members[0]) {
      node.volatile.round = 1;
      return node.setTimer('round', ms(node.options.roundMs));
    }
    // OM(m), step 1.
    const order =
      node.options.order === 'random' ? node.random.pick('order', ['attack', 'retreat']) : node.options.order;
    node.volatile.decision = order;
    node.broadcast({ type: 'Order', path: [node.id], order });
  },
  onMessage: {
    Order({ volatile: { heard, round } }, { path, order }, from) {
      // A2: the receiver knows the sender. A3: a message that has missed its round is absent.
      if (path.at(-1) === from && path.length >= round && !heard.has(path.join(' '))) heard.set(path.join(' '), order);
    },
  },
  onTimer: {
    round(node) {
      const { volatile, options, members } = node;
      if (volatile.round <= options.m) {
        relay(node, [members[0]!]);
        node.setTimer('round', ms(options.roundMs));
      } else {
        volatile.decision = decide(node, [members[0]!]);
        node.mark('decided', { order: volatile.decision });
      }
      volatile.round++;
    },
  },
  invariants: [validity, agreement],
});
