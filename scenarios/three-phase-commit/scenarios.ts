import { threePhaseCommit } from '../../protocols/three-phase-commit/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { oneTransaction } from '../two-phase-commit/parts.js';
import { eachReply } from '../shared/reply-checks.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** A single transaction, coordinated by n1, in which all nodes vote Yes. */
const one = {
  protocol: threePhaseCommit,
  nodes: 4,
  until: '4s',
  script: oneTransaction,
} as const;

export const happyPath: ScenarioDefinition = {
  protocol: threePhaseCommit,
  name: 'three-phase-commit/happy-path',
  summary:
    'Clients run a series of transactions without failures. Some commit, and others abort because a node votes No.',
  teaches:
    'Three-phase commit adds a round between the votes and the decision, so that every node knows that all votes ' +
    'were Yes before any node commits. It costs two more messages per participant and two more message delays.',
  nodes: 4,
  options: { repairedAfterMs: 0 },
  until: '5s',
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], stop: '4s' },
  progress: '1s',
};

export const coordinatorCrash: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/coordinator-crash',
  summary: 'The coordinator crashes permanently after one participant has received Commit.',
  teaches:
    'The participants elect a new coordinator, which collects their states and decides without waiting for the old ' +
    'one. Compare two-phase-commit/coordinator-crash.',
  faults: [{ do: 'crash', target: 'n1', when: { delivered: 'Commit' } }],
};

export const uncertainTogether: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/uncertain-together',
  summary: 'The coordinator crashes after receiving all votes. All participants are uncertain, and they abort.',
  teaches:
    'Two-phase commit blocks here, because the coordinator may have committed. With three phases, that is ' +
    'impossible, because no node has received PreCommit, so the uncertain nodes may abort (rule TR3). With --bug ' +
    'skips-pre-commit, the coordinator has already committed, so the nodes disagree.',
  faults: [{ do: 'crash', target: 'n1', when: { delivered: 'Yes', nth: 3 } }],
};

export const cascadingCrash: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/cascading-crash',
  summary:
    'The coordinator crashes when only one participant has received PreCommit. That participant takes over, ' +
    'commits, and also crashes.',
  teaches:
    'Before committing, the new coordinator makes all uncertain nodes committable (rule TR4), so the next ' +
    'coordinator also commits. With --bug commits-over-uncertain it skips this step, and the remaining nodes abort.',
  network: { latency: '5ms', links: [{ from: 'n1', to: ['n3', 'n4'], types: ['PreCommit'], latency: '20ms' }] },
  faults: [
    { do: 'crash', target: 'n1', when: { delivered: 'PreCommit', node: 'n2' } },
    { do: 'crash', target: 'n2', when: { mark: 'commit', node: 'n2' } },
  ],
};

export const returningCoordinator: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/returning-coordinator',
  summary: 'The coordinator crashes before deciding, and restarts after the others have decided without it.',
  teaches:
    'The coordinator’s log cannot tell it what happened while it was down, so it must ask. With --bug ' +
    'aborts-on-recovery it aborts immediately, as a two-phase commit coordinator may, although the others have ' +
    'committed.',
  options: { repairedAfterMs: 1500 },
  faults: [{ do: 'crash', target: 'n1', when: { delivered: 'PreCommit' }, for: '1s' }],
};

export const totalFailure: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/total-failure',
  summary: 'All nodes crash one after another, and then restart one after another.',
  teaches:
    'A recovering node must not decide alone, because another node may have continued without it. Only when all ' +
    'nodes have restarted can they be sure that the last node to fail is among them, and use its state to decide.',
  options: { repairedAfterMs: 2500 },
  faults: [
    { do: 'crash', target: 'n1', when: { delivered: 'PreCommit' }, for: '1s' },
    { do: 'crash', target: ['n3', 'n4'], when: { delivered: 'PreCommit' }, after: '3ms', for: '500ms' },
    { do: 'crash', target: 'n2', when: { delivered: 'PreCommit' }, after: '40ms', for: '2s' },
  ],
};

export const partition: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/partition',
  summary:
    'The network is partitioned just after one participant has received PreCommit. One side commits and the other ' +
    'aborts.',
  teaches:
    'This is not a bug: three-phase commit assumes that a node that does not respond has failed. A partition ' +
    'violates that assumption, so atomicity is no longer guaranteed. Two-phase commit would have blocked but ' +
    'stayed safe.',
  faults: [{ do: 'partition', shape: { isolate: ['n3', 'n4'] }, when: { delivered: 'PreCommit', node: 'n2' } }],
  network: { links: [{ from: 'n1', to: 'n2', types: ['PreCommit'], latency: '1ms' }], latency: '5ms' },
  expects: { violation: 'AC1 agreement' },
};

export const slowNetwork: ScenarioDefinition = {
  ...one,
  name: 'three-phase-commit/slow-link',
  summary: 'No node fails, but some links are slower than the failure detector’s timeout.',
  teaches:
    'The coordinator concludes that two participants have failed, and commits. Those two participants conclude ' +
    'that the coordinator has failed, and abort. A timeout is a reliable failure detector only if message latency ' +
    'is bounded.',
  network: {
    latency: '5ms',
    links: [
      { from: 'n1', to: ['n3', 'n4'], types: ['PreCommit', 'Commit'], latency: '2s' },
      { from: ['n3', 'n4'], to: 'n2', latency: '2s' },
    ],
  },
  expects: { violation: 'AC1 agreement' },
  swarm: NO_ADDED_FAULTS,
};

export const stormy: ScenarioDefinition = {
  protocol: threePhaseCommit,
  name: 'three-phase-commit/stormy',
  summary: 'Nodes crash and recover constantly, several at a time, while message latency stays within its bound.',
  teaches:
    'Under its assumptions, the algorithm guarantees that all nodes reach the same decision and that a node that ' +
    'stays up never blocks.',
  nodes: 5,
  // Every fault that swarm testing injects has ended by this time.
  options: { repairedAfterMs: 8000 },
  until: '11s',
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], timeout: '500ms', stop: '9500ms' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '70ms', times: 30, every: '170ms' },
    { do: 'crash', target: 'coordinator', at: '450ms', for: '300ms', times: 12, every: '530ms' },
    { do: 'crash', target: 'all', when: { mark: 'new-coordinator', nth: 3 }, for: '200ms' },
  ],
  progress: '2s',
  // An abort also counts as a reply, so the `progress` check alone would accept a protocol that always aborts.
  properties: [marksOnce('a transaction commits', 'commit', '2s')],
  swarm: { families: ['crash'], disk: true },
};

export const stormyReplies: ScenarioDefinition = {
  ...stormy,
  name: 'three-phase-commit/stormy-replies',
  summary: 'The faults of three-phase-commit/stormy, with clients that know whether a node will vote No.',
  teaches:
    'The invariants see only the logs. Here the replies are checked too: nobody is told of a commit after a No vote.',
  clients: {
    ...stormy.clients!,
    operations: [
      { request: 'begin', args: {}, weight: 4 },
      { request: 'begin', args: { no: ['$node'] } },
    ],
  },
  notChecked: { 'fault 3': 'an aborted transaction is short, so a run may have fewer than nine takeovers' },
  check: eachReply('a No vote aborts', ['begin'], ({ args, output }) =>
    args.no !== undefined && output !== 'abort' ? `although ${args.no} voted No` : null,
  ),
};
