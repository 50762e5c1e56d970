import { ln, type Node, type NodeId } from '../../engine/index.js';

/** Within one incarnation, each status overrides those before it. */
export const STATUSES = ['alive', 'suspect', 'dead'] as const;

export type Belief = { readonly status: (typeof STATUSES)[number]; readonly incarnation: number };

export type Update = Belief & { readonly member: NodeId };

/** The identity of a probe. It travels with an indirect probe, so that the relay needs no state. */
export type Probe = { readonly prober: NodeId; readonly target: NodeId; readonly sequence: number };

/** The shape of SWIM. */
export interface Swim {
  options: {
    periodMs: number;
    pingTimeoutMs: number;
    indirectProbes: number;
    suspicionMultiplier: number;
    retransmitMultiplier: number;
    piggybackMax: number;
    probing: 'round-robin' | 'random';
    staggered: boolean;
    joins: boolean;
    repairedAfterMs: number | null;
  };
  durable: { incarnation: number };
  volatile: {
    /** The beliefs about other members. A member without an entry is alive, in incarnation 0. */
    view: Map<NodeId, Belief>;
    /** The members that are not in `node.members`. */
    joined: NodeId[];
    /** The members whose entries are being disseminated, with the number of messages that have carried each. */
    rumours: Map<NodeId, number>;
    /** True from a restart or a join until another member has sent its whole view. */
    needsView: boolean;
    /** The current pass of round-robin probing, which visits `left` more of the first `size` members. */
    pass: { size: number; stride: number; index: number; left: number };
    /** The dead members whose turn has come and that have not been pinged yet, oldest first. */
    deadToPing: Set<NodeId>;
    sequence: number;
    /** The unanswered probe of this period, with the incarnation that its target had at the start. */
    open: { target: NodeId; incarnation: number } | null;
  };
  messages: {
    Ping: { probe: Probe; needsView: boolean; updates: Update[] };
    PingReq: { probe: Probe; updates: Update[] };
    Ack: { probe: Probe; hasView: boolean; updates: Update[] };
  };
  timers: { period: void; pingTimeout: void; suspicion: void };
  requests: { lookup: { args: { service?: string }; result: NodeId[] } };
  ports: { instances: null };
  bugs: 'forgets-incarnation' | 'keeps-suspicion-timer';
}

export type Member = Node<Swim>;

interface MemberState {
  readonly members: readonly NodeId[];
  readonly volatile: { readonly view: ReadonlyMap<NodeId, Belief>; readonly joined: readonly NodeId[] };
}

/** Returns every member that a node has heard of, including itself and the dead. */
export function knownMembers({ members, volatile: { joined } }: MemberState): readonly NodeId[] {
  return joined.length === 0 ? members : [...members, ...joined];
}

/** Returns the members that are not dead. Section 4.2: a suspected member stays in the list. */
export function listedMembers(node: MemberState): NodeId[] {
  return knownMembers(node).filter((member) => node.volatile.view.get(member)?.status !== 'dead');
}

/** Returns ⌈ln(n + 1)⌉, which scales the number of retransmissions (section 4.1) and also the suspicion timeout. */
export function logScale(size: number): number {
  return Math.ceil(ln(size + 1));
}
