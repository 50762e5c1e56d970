import type { ScenarioInput } from '../../harness/schema/schema.js';
import { coordinatorCrash, cutOffWhenDecided, oneTransaction } from './parts.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const coordinatorCrashes: ScenarioInput = {
  name: 'two-phase-commit/coordinator-crash',
  summary: 'The coordinator crashes after one participant has received Commit but before the other two have.',
  teaches:
    'A participant that has voted Yes and has not received the decision may neither commit nor abort. It is ' +
    'blocked until the coordinator restarts two seconds later. No node makes a wrong decision, so the run passes, ' +
    'but the participants have to wait. Look for the `blocked` mark in the trace.',
  nodes: 4,
  options: { repairedAfterMs: 3000 },
  until: '5s',
  script: oneTransaction,
  faults: coordinatorCrash,
};

const partitionDuringDecision: ScenarioInput = {
  name: 'two-phase-commit/partition-during-decision',
  summary: 'One participant is partitioned for a second, just before it would receive Commit.',
  teaches:
    'After voting Yes, a participant can only wait and ask for the decision. With --bug presumes-abort-after-yes, it ' +
    'times out and aborts although the others have committed.',
  nodes: 3,
  options: { repairedAfterMs: 1500 },
  until: '4s',
  script: oneTransaction,
  faults: cutOffWhenDecided,
};

export const scenarios: readonly ScenarioInput[] = [
  {
    name: 'two-phase-commit/happy-path',
    summary:
      'Clients run a series of transactions without failures. Some commit, and others abort because a node votes No.',
    teaches:
      'One round collects the votes and another announces the decision. A transaction commits if every node votes ' +
      'Yes and aborts if any node votes No. No node may reverse its decision.',
    nodes: 4,
    options: { yesProbability: 0.9, repairedAfterMs: 0 },
    until: '5s',
    clients: { count: 3, operations: [{ request: 'begin', args: {} }], stop: '4s' },
    properties: [{ name: 'nobody is blocked', property: 'always', holds: { not: { mark: 'blocked' } } }],
    progress: '1s',
    swarm: NO_ADDED_FAULTS,
  },
  coordinatorCrashes,
  {
    ...coordinatorCrashes,
    name: 'two-phase-commit/cooperative-termination',
    summary:
      'The crash from two-phase-commit/coordinator-crash, but participants query each other, and one of them knows ' +
      'the decision.',
    teaches:
      'An uncertain participant need not wait for the coordinator if another participant knows the decision. No ' +
      'participant blocks here, although the coordinator is down for two seconds.',
    options: { cooperative: true, repairedAfterMs: 3000 },
  },
  {
    name: 'two-phase-commit/uncertain-together',
    summary: 'Two participants that have voted Yes are partitioned together before either has received the decision.',
    teaches:
      'Cooperative termination helps only if a reachable participant knows the decision. If all of them are ' +
      'uncertain, two-phase commit always blocks.',
    nodes: 4,
    options: { cooperative: true, repairedAfterMs: 2500 },
    until: '5s',
    script: oneTransaction,
    faults: [{ do: 'partition', shape: { isolate: ['n3', 'n4'] }, when: { delivered: 'Yes', nth: 3 }, for: '2s' }],
  },
  partitionDuringDecision,
  {
    ...partitionDuringDecision,
    name: 'two-phase-commit/presumed-abort-late-inquiry',
    summary: 'Under presumed abort, one participant asks for the decision long after the transaction has committed.',
    teaches:
      'Presumed abort saves log records and messages, but the coordinator may forget a committed transaction only ' +
      'after all participants have acknowledged it. With --bug forgets-before-acknowledged, the late inquiry is ' +
      'answered with Abort.',
    options: { presume: 'abort', repairedAfterMs: 1500 },
  },
  {
    name: 'two-phase-commit/late-question',
    summary: 'A participant asks the others for the decision, and one of its requests is delayed by three seconds.',
    teaches:
      'A node that has forgotten a committed transaction behaves as if it had never voted, and a node that has not ' +
      'voted may answer Abort. A node may therefore forget a transaction only when no request for it can still ' +
      'arrive. With --bug acknowledges-with-question-open, a delayed request arrives too late and is answered with ' +
      'Abort.',
    nodes: 3,
    options: { cooperative: true, repairedAfterMs: 4000 },
    network: {
      latency: '5ms',
      links: [
        { from: 'n1', to: 'n3', types: ['Commit'], latency: '300ms' },
        { from: 'n3', to: 'n2', types: ['DecisionReq'], latency: '3s' },
      ],
    },
    until: '6s',
    script: oneTransaction,
    swarm: NO_ADDED_FAULTS,
  },
];
