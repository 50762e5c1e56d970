import { defineProtocol, invariant, ms, type Invariant, type Node, type NodeId } from '../../engine/index.js';
import { COUNT_FROM_0, COUNT_FROM_1, NON_NEGATIVE } from '../parts/option-rules.js';

/** A general's decision at dawn. */
export type Plan = 'attack' | 'retreat';

/** The types of the options, state and events of the Two Generals protocol. */
export interface TwoGenerals {
  options: {
    /** The number of copies of each message. Each copy is delayed or lost independently. */
    messengers: number;
    /**
     * The number of acknowledgements: 0 sends only the order, 1 acknowledges the order, 2 acknowledges the
     * acknowledgement, and so on.
     */
    acknowledgements: number;
    /**
     * The condition for attacking at dawn. `last-message`: the general has received the last message addressed to him.
     * `first-message`: he has received at least the first.
     */
    rule: 'last-message' | 'first-message';
    /** The time at which each general decides, on his own clock. */
    dawnMs: number;
  };
  volatile: {
    /**
     * The number of the last message received. The order to attack is message 0, so general B receives the even numbers
     * and general A the odd ones.
     */
    heard: number | null;
    plan: Plan | null;
  };
  messages: { Messenger: { number: number } };
  timers: { dawn: void };
}

/** No finite protocol can guarantee this invariant over a lossy channel. The scenarios demonstrate how it fails. */
const coordinatedAttack: Invariant<TwoGenerals> = invariant({
  name: 'coordinated attack',
  says: 'Either both generals attack or neither does.',
  impossibility:
    'this is no bug, but the two generals theorem: no protocol can avoid it, because the last message can always be lost',
  memory: () => new Map<NodeId, Plan>(),
  vacuous: (plans) => (plans.size > 1 ? null : 'fewer than two generals decided'),
  afterStep(plans, { id, volatile }) {
    if (volatile.plan !== null) plans.set(id, volatile.plan);
    const attacker = [...plans].find(([, plan]) => plan === 'attack');
    const other = [...plans].find(([, plan]) => plan === 'retreat');
    return attacker && other ? `${attacker[0]} attacks alone while ${other[0]} retreats` : null;
  },
});

/** The Two Generals problem: two nodes exchange acknowledgements, but message loss can always make them disagree. */
export const twoGenerals = defineProtocol<TwoGenerals>({
  name: 'two-generals',
  source: 'Akkoyunlu, Ekanadham, Huber 1975; Gray 1978',
  summary:
    'Two generals must attack together, but no number of messages over a lossy channel can guarantee that they agree.',
  options: { messengers: 1, acknowledgements: 1, rule: 'last-message', dawnMs: 1000 },
  validOptions: {
    // All copies are sent in one step, which no budget can interrupt.
    messengers: { ...COUNT_FROM_1, max: 1_000_000 },
    acknowledgements: COUNT_FROM_0,
    rule: ['last-message', 'first-message'],
    dawnMs: NON_NEGATIVE,
  },
  volatile: () => ({ heard: null, plan: null }),
  onStart(node) {
    node.setTimer('dawn', ms(node.options.dawnMs));
    if (isFirst(node)) dispatch(node, 0);
  },
  onMessage: {
    Messenger(node, { number }) {
      const { heard, plan } = node.volatile;
      if (plan !== null || (heard !== null && number <= heard)) return; // The message is late or a duplicate.
      node.volatile.heard = number;
      if (number < node.options.acknowledgements) dispatch(node, number + 1);
    },
  },
  onTimer: {
    dawn(node) {
      const needed = numberNeeded(node);
      node.volatile.plan = needed === null || (node.volatile.heard ?? -1) >= needed ? 'attack' : 'retreat';
      node.mark(node.volatile.plan, { heard: node.volatile.heard });
    },
  },
  roles: ['general-a', 'general-b', 'attack', 'retreat'],
  marks: ['attack', 'retreat'],
  role: ({ id, members, volatile }) => ({ name: volatile.plan ?? (id === members[0] ? 'general-a' : 'general-b') }),
  service: { says: 'decides at dawn', provider: ({ id, volatile }) => (volatile.plan === null ? null : id) },
  exploration: { clock: { tickMs: 1_000, delayTicksMax: 0 }, bounds: { nodes: 2 } },
  invariants: [coordinatedAttack],
});

function dispatch(node: Node<TwoGenerals>, number: number): void {
  for (let i = 0; i < node.options.messengers; i++) node.broadcast({ type: 'Messenger', number });
}

/** Returns the message number that this general must have received in order to attack, or null if he always attacks. */
function numberNeeded(node: Node<TwoGenerals>): number | null {
  const { acknowledgements, rule } = node.options;
  const first = isFirst(node) ? 1 : 0;
  if (first > acknowledgements) return null; // Without acknowledgements, general A sends the only message and expects no reply.
  return rule === 'first-message' ? first : acknowledgements - ((acknowledgements - first) % 2);
}

function isFirst(node: Node<TwoGenerals>): boolean {
  return node.id === node.members[0];
}
