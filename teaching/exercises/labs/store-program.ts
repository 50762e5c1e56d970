import type { Goal, ProgramExercise } from '../exercise.js';
import { PROGRAM_SEEDS } from '../goal-seeds.js';
import * as faults from './cluster-faults.js';
import { underFaults, type Clients } from './cluster-goal.js';
import { CLIENT, GO_STARTER, JAVASCRIPT_STARTER } from './program-starters.js';
import { append, between, noClientGivesUp, read } from './workloads.js';

/** A program records no marks, so no fault can wait for a leader. Each node is cut off in turn instead. */
const turn = (nth: number) => ({ at: `${1000 + 2000 * nth}ms`, for: '1500ms' });
const isolations: faults.Faults = ['n1', 'n2', 'n3'].map((node, nth) => ({
  do: 'partition',
  shape: { isolate: node },
  ...turn(nth),
}));

const PAIRS = [
  ['n1', 'n2'],
  ['n3', 'n4'],
  ['n5', 'n1'],
];
/**
 * Cuts off each of five nodes with one other, so that a deposed leader still gets replies. Their clocks slow down, so no
 * lease expires. The restart discards the timers that were set on a slow clock.
 */
const unawareMinorities: faults.Faults = [
  ...PAIRS.flatMap((pair, nth): faults.Faults => [
    { do: 'partition', shape: { isolate: pair }, ...turn(nth) },
    { do: 'clock', target: pair, driftPpm: -900_000, ...turn(nth) },
  ]),
  { do: 'restart', target: 'all', at: `${faults.FAULTS_END_MS}ms` },
];

const clients: Clients = {
  retry: true,
  attemptTimeout: '150ms',
  timeout: '3s',
  target: 'random',
  think: between(50, 250),
  keys: 1,
  operations: [append, read],
};
const appendsSucceed = {
  property: 'eventually',
  name: 'an update is served',
  holds: { event: 'ok', name: 'append' },
  within: '4s',
} as const;

/** Without this, a single server that the others redirect to would pass. It comes after any restart at that time. */
const lastCrash = { do: 'crash', target: { random: 1 }, at: `${faults.FAULTS_END_MS}ms` } as const;

function goal(says: string, weight: number, nodes: number, injected: faults.Faults, more: Clients = {}): Goal {
  const { scenario } = underFaults(says, nodes, injected, { ...clients, ...more });
  const properties = injected.length === 0 ? [noClientGivesUp] : [appendsSucceed];
  return { says, weight, scenario: { ...scenario, properties, budget: { events: 300_000 } } };
}

/** Lab 4 as a program. The weights add up to the number of goals that handlers have. */
export const storeProgram: ProgramExercise = {
  task: `Write a replicated key-value store as an ordinary program, which runs on three or five nodes. You may use Raft
(Ongaro and Ousterhout, 2014) or any other design: only your clients' history and your progress are judged.

HOSTNAME is the node's name, and NODES lists all nodes. Clients send JSON datagrams to UDP port 3000 of any node:

  { "type": "Request", "client": "c1", "sequence": 7, "command": { "name": "append", "args": { "key": "x", "value": 3 } } }

Answer the sender with { "sequence": 7, "result": … }, where the result is that of \`execute\`. Or send the client to
another node with { "sequence": 7, "leader": "n2" }, or do not answer. A client numbers its operations 1, 2, 3 and so on,
and has one in progress at a time. It repeats a request every 150 ms, and may abandon it. Nodes may talk to each other in
any way, such as with \`send\`, whose messages hold up to 64 kB.

- **Faults:** the network may partition the nodes, and drop, duplicate, delay or reorder messages. Nodes may lose power,
  even all at once, and then keep only what they have synced. A minority may never return. A clock may run at any speed.
- **Safety:** the store is linearizable. An operation takes effect at most once, and a retry gets the original result.
- **Liveness:** within four seconds of the last fault, updates are served again. Without faults, every request is
  answered within three seconds.

The starter code has the store, the socket and the file. Hints: what must be saved before a message leaves? Two copies of
a request can both be in the log, so when can you detect the second? How does a leader know that it still leads?`,
  starters: { 'main.go': GO_STARTER, 'server.mjs': JAVASCRIPT_STARTER },
  client: CLIENT,
  seeds: PROGRAM_SEEDS,
  goals: [
    goal('serves clients through any node', 1, 3, []),
    goal('executes a retried request once', 2, 3, [
      ...faults.lostReplies,
      ...faults.lateRequests,
      ...isolations,
      lastCrash,
    ]),
    goal('keeps its data and its sessions in a power failure', 2, 3, [
      ...faults.lostReplies,
      ...faults.powerCuts,
      lastCrash,
    ]),
    goal('serves fresh reads when a leader is in a minority', 2, 5, [...unawareMinorities, lastCrash], { count: 5 }),
    goal('tolerates partitions and unreliable links', 1, 5, [
      ...faults.unreliableLinks,
      ...faults.changingPartitions,
      lastCrash,
    ]),
    goal('serves clients without two of five nodes', 1, 5, [
      { do: 'crash', target: ['n1', { random: 1, of: { not: 'n1' } }], at: '3s' },
    ]),
  ],
};
