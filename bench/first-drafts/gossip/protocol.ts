// Membership by gossip, with the incarnation numbers of SWIM. Each node sends its table to one peer after another, and
// declares a silent member dead. A member refutes that accusation with a higher incarnation. Nothing is stored on disk.
import { defineProtocol, invariant, ms, type Invariant, type Node, type NodeId } from 'splitbrain';
import { bugs } from './bugs.js';

interface Rumour {
  id: NodeId;
  incarnation: number;
  isAlive: boolean;
}

interface Gossip {
  volatile: { incarnation: number; round: number; table: Map<NodeId, Rumour> };
  messages: {
    Ping: { incarnation: number; rumours: Rumour[] };
    Accused: { incarnation: number };
  };
  timers: { round: undefined; silence: NodeId };
  bugs: keyof typeof bugs;
}

const ROUND = ms(50);
const SILENCE_MAX = ms(700);

function supersedes(rumour: Rumour, known: Rumour): boolean {
  if (rumour.incarnation !== known.incarnation) return rumour.incarnation > known.incarnation;
  return known.isAlive && !rumour.isAlive;
}

function learn(node: Node<Gossip>, rumour: Rumour): void {
  const known = node.volatile.table.get(rumour.id);
  if (known !== undefined && !supersedes(rumour, known)) return;
  node.volatile.table.set(rumour.id, { ...rumour });
  if (rumour.isAlive) node.setTimer('silence', SILENCE_MAX, rumour.id, rumour.id);
}

function onAlive(node: Node<Gossip>, claim: Rumour): void {
  const known = node.volatile.table.get(claim.id);
  if (known !== undefined && supersedes(known, claim)) {
    if (claim.incarnation < known.incarnation && node.bug('ignores-stale-alive')) return;
    return node.send(claim.id, { type: 'Accused', incarnation: known.incarnation });
  }
  node.volatile.table.set(claim.id, claim);
  node.setTimer('silence', SILENCE_MAX, claim.id, claim.id);
}

const accurateMembership: Invariant<Gossip> = invariant({
  name: 'Accurate Membership',
  says: 'In the end, each running node lists exactly the running peers as alive.',
  memory: () => null,
  afterStep: () => null,
  atEnd(_, { nodes }) {
    for (const node of nodes.filter(({ up }) => up)) {
      const peers = nodes.filter(({ id }) => id !== node.id);
      const mistaken = peers.find(({ id, up }) => up !== (node.volatile.table.get(id)?.isAlive ?? false));
      if (mistaken !== undefined) return `${node.id} believes that ${mistaken.id} is ${mistaken.up ? 'dead' : 'alive'}`;
    }
    return null;
  },
});

export const gossip = defineProtocol<Gossip>({
  name: 'gossip',
  volatile: () => ({ incarnation: 1, round: 0, table: new Map() }),
  onStart: (node) => node.setTimer('round', node.random.integer('first-round', 1, ROUND)),
  onTimer: {
    round(node) {
      const { volatile, peers } = node;
      volatile.round += 1;
      const peer = peers[volatile.round % peers.length]!;
      const rumours = [...volatile.table.values()].filter(({ id }) => id !== peer);
      node.send(peer, { type: 'Ping', incarnation: volatile.incarnation, rumours });
      node.setTimer('round', ROUND);
    },
    silence(node, member) {
      const { table } = node.volatile;
      if (node.bug('leaves-no-tombstone')) table.delete(member);
      else table.get(member)!.isAlive = false;
    },
  },
  onMessage: {
    Ping(node, { incarnation, rumours }, from) {
      onAlive(node, { id: from, incarnation, isAlive: true });
      for (const rumour of rumours) learn(node, rumour);
    },
    Accused({ volatile }, { incarnation }) {
      volatile.incarnation = Math.max(volatile.incarnation, incarnation + 1);
    },
  },
  invariants: [accurateMembership],
  bugs,
});
