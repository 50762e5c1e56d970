import type { Node, Request } from '../../engine/index.js';
import type { KeyValueRequests } from '../../protocols/parts/key-value.js';
import type { Transactions } from '../../protocols/transactions/shape.js';
import {
  dropsMessages,
  overridesNode,
  replacesHandlers,
  swallowsReplies,
  type Sabotage,
} from '../laws/fails-without-guarantee.js';

type Store = { requests: KeyValueRequests };

const nothing = (): void => {};

/** Replaces the handlers of `write` and `cas`. Reads work as usual. */
function onUpdates(write: (node: Node<Store>, request: Request<Store, 'write'>) => void): Sabotage {
  return replacesHandlers({ onRequest: { write, cas: nothing } });
}

const ofStores = {
  'refuses writes but answers reads': onUpdates((node, { ref }) => node.fail(ref, 'read-only')),
  'acknowledges writes and forgets them': onUpdates((node, { ref }) => node.reply(ref, null)),
  'never answers a read': swallowsReplies('read'),
};

const alwaysAborts = overridesNode(({ random }) => ({
  random: Object.assign(Object.create(random) as typeof random, { chance: () => true }),
}));

const commitsOnlyReaders: Sabotage = (protocol) =>
  replacesHandlers({
    onRequest: {
      txn(node: Node<Transactions>, request: Request<Transactions, 'txn'>) {
        if (request.args.some(([f]) => f !== 'r')) node.fail(request.ref, 'read-only');
        else (protocol.onRequest as Record<string, (...args: unknown[]) => void>)['txn']!(node, request);
      },
    },
  })(protocol);

function answersAtOnce(request: string, result: (args: never) => unknown): Sabotage {
  const answer = (node: Node, { ref, args }: { ref: never; args: never }): void =>
    node.reply(ref, result(args) as never);
  return replacesHandlers({ onRequest: { [request]: answer } });
}

/** Variants of an atomic commitment protocol. */
export const neverCommits = {
  'always aborts': alwaysAborts,
  'ignores Yes votes': dropsMessages('Yes'),
  'answers without a vote': answersAtOnce('begin', () => 'commit'),
};

/** Sabotaged variants of each protocol, each lacking one guarantee. The first variant is the hardest to detect. */
export const sabotages: Readonly<Record<string, Readonly<Record<string, Sabotage>>>> = {
  raft: {
    ...ofStores,
    'never commits': dropsMessages('AppendEntriesReply'),
    'never elects': dropsMessages('RequestVoteReply'),
  },
  'multi-paxos': { ...ofStores, 'never chooses': dropsMessages('Phase2b'), 'never elects': dropsMessages('Phase1b') },
  'primary-backup': {
    ...ofStores,
    'never copies': dropsMessages('Copy', 'State'),
    'never fails over': dropsMessages('Grant'),
  },
  pbft: { 'never commits': dropsMessages('Commit') },
  abd: { ...ofStores, 'never stores': dropsMessages('Update') },
  paxos: {
    'answers without a ballot': answersAtOnce('propose', ({ value }: { value: unknown }) => value),
    'never chooses': dropsMessages('Phase2a'),
  },
  transactions: {
    'commits only read-only transactions': commitsOnlyReaders,
    'always aborts': alwaysAborts,
    'acknowledges transactions and forgets them': answersAtOnce('txn', (steps) => steps),
  },
  'two-phase-commit': { 'never delivers a commit': dropsMessages('Commit') },
  'three-phase-commit': {
    ...neverCommits,
    'never terminates after a failure': replacesHandlers({ onTimer: { timeout: nothing } }),
  },
  leases: {
    'answers without a lease': answersAtOnce('add', () => 1),
    'never grants': dropsMessages('Acquire'),
    'never writes': dropsMessages('Write'),
  },
  'split-brain': {
    'answers without a leader': (protocol) => answersAtOnce('add', () => 1)(dropsMessages('Vote')(protocol)),
    'never elects': dropsMessages('Vote'),
    'never writes': dropsMessages('Write'),
  },
  bully: { 'never elects': replacesHandlers({ onMessage: { Response: nothing }, onTimer: { onTimeout: nothing } }) },
  'chang-roberts': { 'never announces': dropsMessages('Elected'), 'never elects': dropsMessages('Election') },
  lcr: { 'never announces': dropsMessages('Report'), 'never elects': dropsMessages('Uid') },
  'flood-max': {
    'never decides': replacesHandlers({ onTimer: { round: nothing } }),
    'never floods': dropsMessages('Max'),
  },
};

/** Sabotaged variants for the membership storms. */
export const membershipSabotages: Readonly<Record<string, Sabotage>> = {
  'raft/stormy-membership': replacesHandlers({
    onRequest: { addServer: nothing, addLearner: nothing, removeServer: nothing, changeMembers: nothing },
  }),
  'raft/stormy-snapshots': replacesHandlers({ onRequest: { changeMembers: nothing } }),
  'multi-paxos/stormy-reconfiguration': replacesHandlers({ onRequest: { reconfigure: nothing } }),
};
