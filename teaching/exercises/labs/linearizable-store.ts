import { onePerTerm } from '../election.js';
import type { Exercise } from '../exercise.js';
import { LAB_SEEDS } from '../goal-seeds.js';
import * as faults from './cluster-faults.js';
import { amended, smallState, underFaults, whileStable } from './cluster-goal.js';
import { REPLICA_STARTER } from './starter-code.js';
import { storeProgram } from './store-program.js';
import { append, noClientGivesUp, otherUpdates, read, toggles, write } from './workloads.js';

const retrying = { retry: true, attemptTimeout: '150ms', timeout: '3s' };
const reading = { ...retrying, keys: 1, operations: [append, { ...read, weight: 2 }] };
const reader = { ...retrying, count: 1, keys: 1, operations: [read] };
const oneWrite = [{ ...write, at: '3s', client: 'c1' }];

export const linearizableStore: Exercise = {
  name: 'linearizable-store',
  title: 'Lab 4: a linearizable store',
  task: `Continue with your solution to lab 3 (\`snapshots\`). The interface and the requirements of labs 2 and 3 still
apply, including the limit on space. There are two more:

- **Retries:** each request now has a \`session\`, as in lab 1. A client that has no reply after 150 ms sends the request
  again, to any node, and copies may arrive seconds late. An operation must take effect only once, and a retry must get
  the original result. You may now redirect a copy although another copy may still take effect.
- **Reads without the log:** while the leader is stable and clients only read, no node keeps changing \`durable\`. Reads
  must still be linearizable. A clock may run at any speed, so a lease is not safe.

Section 8 of the extended Raft paper outlines both. The goals of labs 2 and 3 are not repeated here, so check them with
\`--exercise replicated-log\` and \`--exercise snapshots\`.

Hints: two copies of a request can both be in the log, so when can you detect the second? What else belongs in a
snapshot? Does a new leader know which entries are committed? How can a leader learn that it had not been replaced when
a read arrived, and which replies prove that?`,
  start: REPLICA_STARTER,
  seeds: LAB_SEEDS,
  program: storeProgram,
  goals: [
    underFaults(
      'executes a retried request once, whichever node leads',
      3,
      [...faults.lostReplies, ...faults.shortTenures(400, 20)],
      { ...retrying, keys: 1, operations: [...toggles, ...otherUpdates] },
    ),
    amended(
      underFaults(
        'remembers requests across snapshots and restarts',
        3,
        [...faults.lateRequests, ...faults.lostReplies, ...faults.longOutages, ...faults.powerCuts],
        { ...retrying, timeout: '1min' },
      ),
      { properties: [onePerTerm, noClientGivesUp] },
    ),
    amended(whileStable('reads without writing to disk', 3, { ...reader, stop: '6s' }, { idleDiskWritesMax: 8 }), {
      script: oneWrite,
    }),
    amended(
      whileStable('answers reads when nobody writes', 3, { ...reader, start: '4s', stop: '8500ms', think: '300ms' }),
      {
        script: oneWrite,
        faults: [{ do: 'crash', target: 'all', at: '4s', for: '10ms' }],
        properties: [onePerTerm],
        progress: '4s',
      },
    ),
    underFaults('serves fresh reads when a leader is deposed', 3, faults.unawareLeaders, reading),
    underFaults('serves fresh reads when a leader is in a minority', 5, faults.leadersInMinority, reading),
    underFaults(
      'serves fresh reads when a new leader is not up to date',
      3,
      [...faults.unreliableLinks, ...faults.quickRestarts, ...faults.shortTenures(300, 100)],
      reading,
    ),
    underFaults('serves fresh reads when messages of an earlier term arrive', 3, faults.messagesOfEarlierTerm, reading),
    smallState(retrying),
  ],
};
