import { succeedAfterFaults } from '../../scenarios/shared/liveness-properties.js';
import type { Exercise, Goal } from './exercise.js';
import {
  interruptedWrites,
  longPartitions,
  partialWrites,
  read,
  twoSites,
  write,
  type Schedule,
} from './register-schedules.js';

const operations = [{ ...read, weight: 2 }, write];
const clients = { count: 1, operations, target: 'random', think: { uniform: ['5ms', '30ms'] } } as const;
/** Faults between replicas only: the exercise is not about clients whose requests are lost or duplicated. */
const betweenNodes = { do: 'link', from: 'all', to: 'all' } as const;
/** Linearizability alone is not enough, because a register that never answers is linearizable. */
const checked = {
  nodes: 5,
  check: { consistency: 'linearizable', model: 'register' },
  properties: succeedAfterFaults('2s', 'read', 'write'),
} as const;

const oftenSlow = {
  mixture: [
    { weight: 3, of: { uniform: ['1ms', '3ms'] } },
    { weight: 1, of: { uniform: ['20ms', '80ms'] } },
  ],
} as const;

/**
 * A write at n1 that reaches n2 long before the other nodes, while a client reads again and again. A read that hears
 * from n2 returns the new value, and the next read may hear only from n3, n4 and n5.
 */
const slowWrite = [
  { ...write, at: '1500ms', client: 'c1', target: 'n1' },
  ...Array.from({ length: 16 }, (_, i) => ({
    ...read,
    at: `${1500 + 25 * i}ms`,
    client: 'c2',
    target: `n${3 + (i % 3)}`,
  })),
];

/**
 * Returns a scenario for a schedule. Clients are close to the nodes, so that they observe even a short-lived stale
 * value. Liveness is checked with requests from two more clients, which no earlier request can block.
 */
function scheduled({ endMs, clients: workload, script, faults }: Schedule): Goal['scenario'] {
  const at = `${endMs + 100}ms`;
  return {
    ...checked,
    until: `${endMs + 2200}ms`,
    clients: workload,
    faults,
    network: { latency: { uniform: ['0.5ms', '1ms'] } },
    clocks: { offsetMax: '1s' },
    script: [...script, { ...write, at, client: 'c11' }, { ...read, at, client: 'c12' }],
  };
}

export const register: Exercise = {
  name: 'register',
  title: 'Replicate a register',
  task: `Implement a register that holds one value and is replicated on five nodes. A client may send a \`read\` or a
\`write\` to any node. Before the first write, the value is \`null\`. Nodes may crash and restart, and the network may
delay, reorder, drop or duplicate the messages between them. Clocks are not synchronized. Your protocol must have two
properties:

- **Safety:** the register is *linearizable*. Each operation appears to take effect at one instant between its request
  and its reply. For example, once a read has returned a new value, no later read may return an older one.
- **Liveness:** a node answers each request within two seconds, as long as it can reach a majority of the nodes.

The starter code answers every request from the node's own copy. Run it first, and view a run that fails. State in
\`durable\` survives a crash; state in \`volatile\` does not.

- \`node.reply(ref, result)\` answers a request. You can store \`ref\` and answer in a later step.
- \`node.id\` is this node's name, and \`node.members\` lists all nodes.
- \`node.send(to, message)\` sends to one node, which may be the sender. \`node.broadcast(message)\` sends to all others.
- \`node.setTimer('retry', ms(50))\` starts or resets a one-shot timer.

Hints: how can a replica tell which of two values is newer? How many replicas must a write reach, and how many must a
read ask? What should a read do if it finds a value that only one replica has? How do you match replies to operations?`,
  start: `import { defineProtocol, ms, type RequestRef } from 'splitbrain';

/** Orders the writes. */
type Version = { counter: number; writer: string };
type Copy = { version: Version; value: number | null };

interface Register {
  /** Survives a crash. */
  durable: { copy: Copy };
  /** Lost in a crash. Add what you need for each operation in progress. */
  volatile: { pending: Record<string, { ref: RequestRef }> };
  messages: {
    Query: { operation: string };
    QueryReply: { operation: string; copy: Copy };
    Store: { operation: string; copy: Copy };
    StoreReply: { operation: string };
  };
  timers: { retry: void };
  requests: {
    read: { args: object; result: number | null };
    write: { args: { value: number }; result: null };
  };
}

export const protocol = defineProtocol<Register>({
  name: 'register',
  summary: 'A replicated register.',
  durable: () => ({ copy: { version: { counter: 0, writer: '' }, value: null } }),
  volatile: () => ({ pending: {} }),

  onStart(node) {
    // Runs at the beginning and after each restart.
  },
  onRequest: {
    read(node, { ref }) {
      // Another node may have a newer value.
      node.reply(ref, node.durable.copy.value);
    },
    write(node, { ref, args }) {
      // No other node learns of this value.
      node.durable.copy.value = args.value;
      node.reply(ref, null);
    },
  },
  onMessage: {
    Query(node, { operation }, from) {
      // Send your copy: node.send(from, { type: 'QueryReply', operation, copy: node.durable.copy })
    },
    QueryReply(node, { operation, copy }, from) {
      // Have enough replicas answered?
    },
    Store(node, { operation, copy }, from) {
      // Should this copy replace yours?
    },
    StoreReply(node, { operation }, from) {
      // Have enough replicas stored the value?
    },
  },
  onTimer: {
    retry(node) {
      // Messages can be lost.
    },
  },
});
`,
  goals: [
    {
      says: 'reads what was written',
      scenario: { ...checked, until: '3s', clients: { ...clients, timeout: '2s', stop: '800ms' }, availability: 1 },
    },
    {
      says: 'works with two nodes down',
      scenario: {
        ...checked,
        until: '3500ms',
        availability: 1,
        clients: { ...clients, target: { nodes: ['n3', 'n4', 'n5'] }, timeout: '2s', stop: '1200ms' },
        faults: [{ do: 'crash', target: ['n1', 'n2'], at: '300ms' }],
      },
    },
    {
      says: 'orders concurrent operations',
      scenario: {
        ...checked,
        until: '4500ms',
        clients: { ...clients, count: 5, operations: [read, write], timeout: '2s', stop: '700ms' },
        script: [...slowWrite, { ...write, at: '2300ms', client: 'c1' }, { ...read, at: '2300ms', client: 'c2' }],
        faults: [
          { ...betweenNodes, rule: { latency: oftenSlow }, at: 0, for: '700ms' },
          { do: 'link', from: 'n1', to: ['n3', 'n4', 'n5'], rule: { latency: '200ms' }, at: '1500ms', for: '700ms' },
        ],
      },
    },
    {
      says: 'tolerates lost and duplicated messages',
      scenario: {
        ...checked,
        until: '5s',
        availability: 1,
        clients: { ...clients, count: 3, timeout: '2s', stop: '2800ms' },
        faults: [
          { ...betweenNodes, rule: { loss: 0.3 }, at: 0, for: '500ms' },
          // n1 and n2 hear only each other, but hear each reply twice.
          { ...betweenNodes, rule: { duplicate: 1 }, at: '1s', for: '900ms' },
          {
            do: 'link',
            from: ['n1', 'n2'],
            to: ['n3', 'n4', 'n5'],
            bothWays: true,
            rule: { loss: 1 },
            at: '1s',
            for: '250ms',
            times: 3,
            every: '300ms',
          },
        ],
      },
    },
    {
      says: 'keeps the value across crashes',
      scenario: {
        ...checked,
        until: '4s',
        clients: { ...clients, count: 3, target: { nodes: ['n1', 'n2'] }, timeout: '300ms', stop: '2500ms' },
        faults: [
          { do: 'crash', target: 'all', at: '300ms', for: '20ms', times: 3, every: '400ms' },
          // Each seed takes two other nodes down for good, so that no solution can depend on a particular node.
          { do: 'crash', target: { random: 2, of: ['n3', 'n4', 'n5'] }, at: '1500ms' },
        ],
      },
    },
    { says: 'serves linearizable reads after a partial write', scenario: scheduled(partialWrites) },
    { says: 'serves clients correctly when messages overtake each other', scenario: scheduled(twoSites) },
    { says: 'serves clients correctly when nodes restart during operations', scenario: scheduled(interruptedWrites) },
    { says: 'waits for a majority during long partitions', scenario: scheduled(longPartitions) },
  ],
};
