import { defineProtocol, ms, type Node } from '../../engine/index.js';
import { electionProperties } from '../parts/election-properties.js';
import { identityOf, validNumbering } from '../parts/identities.js';
import { NODE_NAMES, NON_NEGATIVE } from '../parts/option-rules.js';
import { successor } from '../parts/topology.js';
import { bugs } from './bugs.js';
import type { ChangRoberts } from './shape.js';

export type { ChangRobertsOptions } from './shape.js';

type Process = Node<ChangRoberts>;

/** The Chang–Roberts leader election on an asynchronous, unidirectional ring. */
export const changRoberts = defineProtocol<ChangRoberts>({
  name: 'chang-roberts',
  // Processes may be slow, but they do not fail and every message arrives.
  faultModel: { families: ['pause', 'clock'], disk: false },
  source: 'Chang, Roberts 1979',
  summary:
    'Ring election in which each process forwards only numbers larger than its own, so only the largest number completes the circuit.',
  options: { placement: 'random', identities: [], starters: [], startWithinMs: 0 },
  validOptions: {
    ...validNumbering,
    starters: NODE_NAMES,
    startWithinMs: NON_NEGATIVE,
  },
  durable: () => ({ identity: null }),
  volatile: () => ({ status: 'unknown', participating: false, leader: null }),

  onStart(node) {
    node.durable.identity ??= identityOf(node);
    const { starters, startWithinMs } = node.options;
    if (starters.length > 0 && !starters.includes(node.id)) return;
    if (startWithinMs === 0) return begin(node);
    node.setTimer('start', node.random.integer('start', 0, ms(startWithinMs)));
  },

  onTimer: { start: begin },

  onMessage: {
    Election(node, { number }) {
      const own = node.durable.identity!;
      if (number === own) return elected(node);
      if (beats(node, number, own) || node.bug('forwards-smaller')) {
        node.volatile.participating = true;
        return pass(node, 'Election', number);
      }
      // Discard a smaller number. A process that has not started yet sends its own, larger number instead.
      if (!node.bug('sleeper-swallows')) begin(node);
    },
    Elected(node, { number }) {
      if (number === node.durable.identity) return; // The announcement has gone around the ring.
      node.volatile.status = 'non-leader';
      node.volatile.leader = number;
      node.volatile.participating = false;
      pass(node, 'Elected', number);
    },
  },

  roles: ['leader', 'participant', 'bystander'],
  marks: ['elected'],
  role: ({ volatile: { status, participating } }) => ({
    name: status === 'leader' ? 'leader' : participating ? 'participant' : 'bystander',
  }),
  invariants: electionProperties<ChangRoberts>('Chang, Roberts 1979'),
  bugs,
});

/** Sends this process's number, unless the process is already participating or knows the leader. */
function begin(node: Process): void {
  if (node.volatile.participating || node.volatile.leader !== null) return;
  node.volatile.participating = true;
  pass(node, 'Election', node.durable.identity!);
}

/**
 * Called when the process receives its own number. That number has travelled around the whole ring, so it is the
 * largest.
 */
function elected(node: Process): void {
  if (node.volatile.status === 'leader') return; // A duplicated message.
  node.volatile.status = 'leader';
  node.volatile.leader = node.durable.identity;
  node.volatile.participating = false;
  node.mark('elected', { number: node.durable.identity });
  pass(node, 'Elected', node.durable.identity!);
}

function beats(node: Process, number: number, own: number): boolean {
  return node.bug('prefers-smaller') ? number < own : number > own;
}

function pass(node: Process, type: 'Election' | 'Elected', number: number): void {
  node.send(successor(node.members, node.id), { type, number });
}
