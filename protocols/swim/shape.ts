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
    /** The protocol period, in milliseconds. Default 200. */
    periodMs: number;
    /** The wait for a direct Ack, in milliseconds. It must be less than `periodMs`. Default 50. */
    pingTimeoutMs: number;
    /** The number of members that are asked to ping the target (k in the paper). Default 3. */
    indirectProbes: number;
    /** A suspicion lasts this many times ⌈ln(n + 1)⌉ periods; 0 gives the basic protocol. Default 3. */
    suspicionMultiplier: number;
    /** A node sends each update this many times ⌈ln(n + 1)⌉ (λ in the paper). Default 3. */
    retransmitMultiplier: number;
    /** The maximum number of updates that one message spreads, besides those on its sender and receiver. Default 6. */
    piggybackMax: number;
    /**
     * The order in which a node pings the members. `random` has no worst case, and so disables `Views Converge`.
     * Default `round-robin`.
     */
    probing: 'round-robin' | 'random';
    /** If true, each node starts its periods at a random time. Otherwise all start together. Default true. */
    staggered: boolean;
    /** If true, a node announces itself when it first starts. A `standby` node needs this. Default false. */
    joins: boolean;
    /**
     * The time at which the scenario's last fault ends, in milliseconds. If null, `Views Converge` is not checked.
     * Default null.
     */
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
