import { lateVotes } from '../election.js';
import type { Exercise } from '../exercise.js';
import { LAB_SEEDS } from '../goal-seeds.js';
import {
  changingOutsider,
  leadersInMinority,
  outdatedLongLog,
  overwrittenLongLog,
  returningLeader,
  shortTenures,
  twoLeadersCrash,
  unreliableLinks,
} from './cluster-faults.js';
import { electionsOnly, impatient, underFaults, whileStable } from './cluster-goal.js';
import { REPLICA_STARTER } from './starter-code.js';
import { between } from './workloads.js';

export const replicatedLog: Exercise = {
  name: 'replicated-log',
  title: 'Lab 2: a replicated log',
  task: `Replicate the store of lab 1 on three to five nodes. Start from your solution to the exercise \`election\`, and
add log replication as in sections 5.3 and 5.4 of the extended Raft paper (Ongaro and Ousterhout, 2014). The network may
partition the nodes, and drop, duplicate, delay or reorder the messages between them. In this lab a crashed node never
returns, and clients do not retry, so \`session\` is null.

- **Safety:** the store is *linearizable*: each operation takes effect at one instant between its request and its reply.
  Two stores with the same \`version\` always have the same \`data\`. A running node's \`version\` never decreases.
  There is at most one leader in a term.
- **Liveness:** within four seconds of the last fault, clients are served again and every running node has caught up,
  even from 200 entries behind. From then on, a request is answered within 300 ms, and every running node executes an
  update within a second. Without faults, this holds after three seconds, and a message takes up to 10 ms.

The messages and the format of the log are up to you. The goals rely only on this interface:

- Each node keeps its store in \`volatile.store\` (or else in \`durable.store\`), and passes committed commands to
  \`execute\`.
- A new leader calls \`node.mark('became-leader', { term })\`.
- A client may ask any node. \`node.reply(ref, result)\` answers it, and you can store \`ref\` to answer later.
- \`node.redirect(ref, leader)\` sends the client to another node (any, if \`leader\` is null). This promises that the
  request will never take effect. If you cannot know, do not answer.

Sending a message copies it, so a receiver may keep or modify it. A run may have 60,000 events, which
is enough for a heartbeat every 10 ms.

Hints: put reads in the log too. Which candidates deserve a vote now? What may a follower delete when an old message
arrives? Is an entry safe once a majority has it? Is the entry at an index still the one that a client is waiting for?`,
  start: REPLICA_STARTER,
  seeds: LAB_SEEDS,
  goals: [
    whileStable('executes every command on every node', 3, {}),
    underFaults('survives the crash of two leaders', 5, twoLeadersCrash, {
      count: 4,
      target: 'leader',
      think: between(100, 300),
    }),
    underFaults('replicates correctly when a leader is in a minority', 5, leadersInMinority),
    underFaults('elects a node whose log is up to date', 3, outdatedLongLog, impatient),
    underFaults('repairs logs that have diverged', 3, overwrittenLongLog, impatient),
    underFaults('tolerates partitions of four nodes', 4, [...shortTenures(200, 5, 20, 0), ...changingOutsider]),
    underFaults('keeps committed entries when leaders change quickly', 3, shortTenures(0, 0, 40, 40), {
      think: between(10, 400),
    }),
    underFaults('tolerates lost, late and duplicated messages', 3, [...unreliableLinks, ...shortTenures(300, 60, 150)]),
    underFaults('forgets the replies of earlier terms', 5, returningLeader, impatient),
    electionsOnly('elects exactly one leader when votes arrive late', 5, '15s', lateVotes),
  ],
};
