import type { ScenarioInput } from '../../harness/schema/schema.js';
import type { ScriptedRequest } from '../shared/scripted-workload.js';
import { stormy } from './stormy.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const check = { consistency: 'linearizable', model: 'write-once' } as const;

const NODES = [1, 2, 3, 4, 5];
/** A node that times out decides after 200 ms, and keeps its decision for another 200 ms. */
const QUESTION_TIMES = ['100ms', '300ms'];

const begin = (node: number): ScriptedRequest => ({
  at: '10ms',
  client: `c${node}`,
  request: 'beginNamed',
  args: { key: `t${node}`, no: [] },
  target: `n${node}`,
});

const questionsTo = (node: number): ScriptedRequest[] =>
  QUESTION_TIMES.flatMap((at) =>
    NODES.map((txn) => ({ at, client: `c${node}`, request: 'outcome', args: { key: `t${txn}` }, target: `n${node}` })),
  );

export const outcomes: ScenarioInput = {
  name: 'two-phase-commit/outcomes',
  summary: 'Each node coordinates a transaction, and clients then ask every node for every outcome.',
  teaches:
    'The decision of a transaction is a write-once register: every node that gives an answer gives the same one. ' +
    'This is the scenario that `splitbrain cap` partitions.',
  nodes: NODES.length,
  until: '1s',
  script: [...NODES.map(begin), ...NODES.flatMap(questionsTo)],
  check,
  swarm: NO_ADDED_FAULTS,
};

const key = '$name';
const question = { request: 'outcome', args: { key }, think: '10ms' } as const;

/** Names a transaction, runs it, and asks two random nodes for its outcome before they forget it. */
const transaction = (votes: object): NonNullable<ScenarioInput['clients']>['operations'][number] => ({
  request: 'newKey',
  keep: 'name',
  then: [{ request: 'beginNamed', args: { key, ...votes }, think: '1ms', ifUnknown: 'continue' }, question, question],
});

export const stormyReplies: ScenarioInput = {
  ...stormy,
  name: 'two-phase-commit/stormy-replies',
  summary: 'The faults of two-phase-commit/stormy, with clients that ask for the outcome of each transaction.',
  teaches:
    'The invariants see only the logs. Here the replies are checked too: a client is never told a decision that ' +
    'another node contradicts, nor a commit after a No vote.',
  clients: {
    ...stormy.clients!,
    operations: [{ ...transaction({}), weight: 4 }, transaction({ no: ['$node'] })],
    target: 'random',
  },
  check: { ...check, leaveOut: ['newKey'] },
};
