import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { coordinatorCrash, cutOffWhenDecided, oneTransaction } from './parts.js';

export const happyPath: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/happy-path',
  summary: 'Transactions come and go, some are voted down, and nothing fails.',
  teaches:
    'One round of votes, one round of decisions: a transaction commits if every node votes Yes and aborts if one ' +
    'votes No. After that no node may change its mind.',
  nodes: 4,
  options: { yesProbability: 0.9, repairedAfterMs: 0 },
  until: '5s',
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], stop: '4s' },
  properties: [{ name: 'nobody is blocked', property: 'always', holds: { not: { mark: 'blocked' } } }],
  progress: '1s',
};

export const coordinatorCrashes: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/coordinator-crash',
  summary:
    'The coordinator crashes when one participant has heard that the transaction commits, and the other two have not.',
  teaches:
    'A participant that has voted Yes and has not heard the decision may neither commit nor abort: it is blocked, ' +
    'until the coordinator is back two seconds later. Nothing wrong is ever decided, so this run is ok; waiting is ' +
    'the price. Count the mark blocked.',
  nodes: 4,
  options: { repairedAfterMs: 3000 },
  until: '5s',
  script: oneTransaction,
  faults: coordinatorCrash,
};

export const cooperativeTermination: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/cooperative-termination',
  summary:
    'The coordinator crashes as in two-phase-commit/coordinator-crash, but participants ask one another, and one of them knows.',
  teaches:
    'An uncertain participant need not wait for the coordinator if another participant knows the decision. No ' +
    'participant is blocked here, though the coordinator stays away for two seconds.',
  nodes: 4,
  options: { cooperative: true, repairedAfterMs: 3000 },
  until: '5s',
  script: oneTransaction,
  faults: coordinatorCrash,
};

export const uncertainTogether: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/uncertain-together',
  summary: 'Two participants that have voted Yes are cut off together, before either has heard the decision.',
  teaches:
    'Asking one another helps only if one of them knows the decision. Two participants that are both uncertain can ' +
    'only wait together: in this case two-phase commit always blocks.',
  nodes: 4,
  options: { cooperative: true, repairedAfterMs: 2500 },
  until: '5s',
  script: oneTransaction,
  faults: [{ do: 'partition', shape: { isolate: ['n3', 'n4'] }, when: { delivered: 'Yes', nth: 3 }, for: '2s' }],
};

export const partitionDuringDecision: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/partition-during-decision',
  summary: 'One participant is cut off for a second, just when it would hear that the transaction commits.',
  teaches:
    'After its Yes a participant has no choice left: it waits and asks. With --bug presumes-abort-after-yes it gives ' +
    'up and aborts, although the others have committed.',
  nodes: 3,
  options: { repairedAfterMs: 1500 },
  until: '4s',
  script: oneTransaction,
  faults: cutOffWhenDecided,
};

export const presumedAbortLateInquiry: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/presumed-abort-late-inquiry',
  summary: 'A transaction that is not known to have committed is presumed to have aborted; one participant asks late.',
  teaches:
    'Presuming abort saves records and messages, but then a commit may be forgotten only when all participants have ' +
    'acknowledged it. With --bug forgets-before-acknowledged the late inquiry is told Abort.',
  nodes: 3,
  options: { presume: 'abort', repairedAfterMs: 1500 },
  until: '4s',
  script: oneTransaction,
  faults: cutOffWhenDecided,
};

export const lateQuestion: ScenarioDefinition = {
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/late-question',
  summary: 'A participant asks the others for the decision, and one of its questions takes three seconds.',
  teaches:
    'A node that has forgotten a commit looks as if it had never voted, and a node that has not voted may answer ' +
    'Abort. So a node may forget only when no question can come any more, not even one that is under way. With --bug ' +
    'acknowledges-with-question-open one arrives too late, and is answered Abort.',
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
};
