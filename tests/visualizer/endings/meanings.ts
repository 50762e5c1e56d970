import { isDeepStrictEqual as equal } from 'node:util';
import type { NodeView } from '../../../engine/index.js';
import type { Broadcast } from '../../../protocols/broadcast/protocol.js';
import type { Bully } from '../../../protocols/bully/shape.js';
import type { ByzantineGenerals } from '../../../protocols/byzantine-generals/protocol.js';
import type { Paxos } from '../../../protocols/paxos/shape.js';
import type { Pbft } from '../../../protocols/pbft/shape.js';
import type { Quorum } from '../../../protocols/quorum/shape.js';
import type { Raft } from '../../../protocols/raft/shape.js';
import type { TwoPhaseCommit } from '../../../protocols/two-phase-commit/shape.js';
import type { Zab } from '../../../protocols/zab/shape.js';
import type { Meanings, Truth } from './false-sentences.js';

/** The meaning of "entry I is committed, and is on K of N disks", for logs that have not been compacted. */
function stored<P>(
  logOf: (node: NodeView<P>) => readonly unknown[],
  committedOf: (node: NodeView<P>) => number,
  isMajority: boolean,
): Meanings<P>[string] {
  return (t, index, count, total) => {
    const running = t.moments.flat().filter(({ up }) => up);
    const [witness] = running.toSorted((a, b) => committedOf(b) - committedOf(a));
    if (witness === undefined || committedOf(witness) !== Number(index)) return false;
    const stores = (node: NodeView<P>): boolean =>
      equal(logOf(node)[Number(index) - 1], logOf(witness)[Number(index) - 1]);
    return t.count(stores) === Number(count) && t.nodes.length === Number(total) && t.isMajority(stores) === isMajority;
  };
}

const raftStored = (isMajority: boolean) =>
  stored<Raft>(
    (n) => n.durable.log,
    (n) => n.volatile.commitIndex,
    isMajority,
  );
const canCommit = (t: Truth<Raft>, id: string): boolean =>
  t.isMajority((n) => t.talk(id, n.id) && n.durable.currentTerm <= t.node(id).durable.currentTerm);

const raft: Meanings<Raft> = {
  '(\\w+) leads term (\\d+)': (t, id, term) =>
    t.node(id).volatile.role === 'leader' && t.node(id).durable.currentTerm === Number(term) && canCommit(t, id),
  '(\\w+) still believes that it leads, but cannot commit without a majority': (t, id) =>
    t.node(id).volatile.role === 'leader' && !canCommit(t, id),
  'No server leads, and new writes must wait for an election': (t) =>
    t.count((n) => n.volatile.role === 'leader') === 0,
  'The log is committed up to entry (\\d+), which a majority stores \\((\\d) of (\\d) disks\\)': raftStored(true),
  'Entry (\\d+) was committed, but is now on only (\\d) of (\\d) disks': raftStored(false),
};

const zabStored =
  (isMajority: boolean): Meanings<Zab>[string] =>
  (t, named, ...counts) => {
    const holds = stored<Zab>(
      (n) => n.durable.history.txns,
      (n) => n.volatile.delivered,
      isMajority,
    );
    const indexes = t.moments
      .flat()
      .map(({ durable }) => durable.history.txns.findIndex(({ zxid }) => `${zxid.epoch}.${zxid.counter}` === named));
    return holds(t, String(1 + Math.max(...indexes)), ...counts);
  };
const isEstablished = (t: Truth<Zab>, { id, volatile }: NodeView<Zab>): boolean =>
  volatile.state === 'leading' &&
  t.events('became-leader').some(({ node, body }) => node === id && body['epoch'] === volatile.epoch) &&
  t.isMajority((n) => t.talk(id, n.id) && n.durable.acceptedEpoch === volatile.epoch);

const zab: Meanings<Zab> = {
  '(\\w+) is the established leader of epoch (\\d+)': (t, id, epoch) =>
    isEstablished(t, t.node(id)) && t.node(id).durable.currentEpoch === Number(epoch),
  'No established leader has a majority, so new writes must wait': (t) => !t.nodes.some((n) => isEstablished(t, n)),
  'The history is delivered up to transaction (\\d+\\.\\d+), which a majority stores \\((\\d) of (\\d) disks\\)':
    zabStored(true),
  'Transaction (\\d+\\.\\d+) was delivered, but is now on only (\\d) of (\\d) disks': zabStored(false),
};

/** The paper's definition: a majority has voted for the value in one ballot. */
function wasChosen(t: Truth<Paxos>, value: string): boolean {
  const votes = [...t.run.result.trace!.events(['send'])].filter(
    ({ name, body }) => name === 'Phase2b' && (body as { val: string }).val === value,
  );
  return votes.some((vote) =>
    t.isMajority(({ id }) => votes.some(({ node, body }) => node === id && equal(body, vote.body))),
  );
}

const paxos: Meanings<Paxos> = {
  'The value (\\w+) is chosen, and no later ballot can change that': (t, value) =>
    wasChosen(t, value) && t.isMajority((n) => n.durable.acceptor.maxVal === value),
  'The value (\\w+) was chosen, and is now on (\\d) of 3 disks': (t, value, count) =>
    wasChosen(t, value) && t.count((n) => JSON.stringify(n.durable).includes(`"${value}"`)) === Number(count),
  '(.+) (?:was|were) wiped, and Paxos is safe only if acceptors remember their votes': (t, list) =>
    t.areExactly(list, ({ id }) => t.events('wiped').some(({ node }) => node === id)),
  '(\\w+) was never chosen, although (.+) (?:has|have) accepted it: that takes a majority in one ballot': (
    t,
    value,
    list,
  ) => !wasChosen(t, value) && t.areExactly(list, (n) => n.durable.acceptor.maxVal === value),
  'No node has learned (?:a value|it yet)': (t) => t.nodes.every((n) => n.durable.outcome === null),
  '(\\d+) ballots have begun: Paxos cannot promise to finish': (t, count) =>
    t.run.result.marks.get('began-ballot') === Number(count),
};

const claims = ({ id, volatile }: NodeView<Bully>): boolean => volatile.c === id;
const runningOf = (t: Truth<Bully>) => t.nodes.filter(({ id }) => t.status(id) === 'up');

const bully: Meanings<Bully> = {
  'Every running node follows (\\w+)(, the running node with the highest number)?': (t, id, highest) =>
    t.status(id) === 'up' && runningOf(t).every((n) => n.volatile.c === id && (!highest || n.id <= id)),
  'Only a new election can settle that': (t) => t.count((n) => n.up && claims(n)) > 1,
  'Messages (?:in all|since the last fault|of the earlier election): (\\d+) Election \\+ (\\d+) Answer \\+ (\\d+) Coordinator = (\\d+)':
    (_, elections, answers, announcements, total) =>
      Number(elections) + Number(answers) + Number(announcements) === Number(total),
  'No running node is the coordinator': (t) => !runningOf(t).some(claims),
  '(\\w+) is the coordinator, but (.+) (?:does|do) not follow it': (t, id, list) =>
    t.areExactly(id, claims) && t.areExactly(list, (n) => t.status(n.id) === 'up' && n.volatile.c !== id),
  '(.+) each claim to be the coordinator(, and cannot reach each other)?': (t, list, apart) =>
    t.areExactly(list, claims) &&
    (!apart || t.nodes.filter(claims).every((a, i, all) => all.slice(0, i).every((b) => !t.talk(a.id, b.id)))),
};

const valuesAt = ({ durable }: NodeView<Quorum>, key: string): string =>
  (durable.store.get(key) ?? []).map(({ value }) => JSON.stringify(value)).join(' | ');
const differ = (t: Truth<Quorum>, key: string): boolean =>
  new Set(t.nodes.map((n) => valuesAt(n, key)).filter(Boolean)).size > 1;

const quorum: Meanings<Quorum> = {
  '(?:At this point, )?(.+) (?:has|have) (?:no )?([xy])=?(.*)': (t, list, key, values) =>
    t.areExactly(list, (n) => valuesAt(n, key) === values),
  'No replica stores a value': (t) => t.nodes.every((n) => n.durable.store.size === 0),
  'The stored copies of (.+) still differ': (t, keys) => keys.split(' and ').every((key) => differ(t, key)),
  'The stored copies of both keys agree': (t) => !differ(t, 'x') && !differ(t, 'y'),
};

const planOf = (t: Truth<object>, id: string): string =>
  ['attack', 'retreat'].filter((plan) => t.events(plan).some(({ node }) => node === id)).join();
const both = (plan: string) => (t: Truth<object>) => t.nodes.every(({ id }) => planOf(t, id) === plan);

const twoGenerals: Meanings<object> = {
  'Both generals attack, but only by luck: .*': both('attack'),
  'The generals agree only by giving up: neither heard enough to attack': both('retreat'),
  'Time ran out: the run ends before dawn': (t) => both('')(t) && t.nodes.some(({ id }) => t.status(id) === 'up'),
  'Time ran out: no messenger was lost, but dawn came before the last one, so both retreat': (t) =>
    both('retreat')(t) && [...t.run.result.trace!.events(['drop'])].length === 0,
  'Neither general has decided, so nobody attacks': both(''),
  '(\\w) (attack|retreat)s(?: alone)?, and cannot know that (\\w) has not decided': (t, id, plan, other) =>
    planOf(t, id).includes(plan) && planOf(t, other) === '',
  'Extra copies only lower the risk': (t) => t.run.verdict === 'violation',
  'More acknowledgements would not help, because the last one can always be lost': (t) =>
    t.events('attack').length > 0 && t.events('retreat').length > 0,
};

const decided = (t: Truth<TwoPhaseCommit>, how: string) => new Set(t.events(how).map(({ body }) => body['txn']));

const missedCommits = (t: Truth<TwoPhaseCommit>, { id }: NodeView<TwoPhaseCommit>): unknown[] =>
  [...decided(t, 'commit')].filter(
    (txn) => !t.events('commit').some(({ node, body }) => node === id && body['txn'] === txn),
  );

const twoPhaseCommit: Meanings<TwoPhaseCommit> = {
  'Transaction (.+)': (t, list) =>
    equal(
      new Set(list.split(' and ')),
      new Set([
        ...[...decided(t, 'commit')].map((txn) => `${txn as string} committed`),
        ...[...decided(t, 'abort')].map((txn) => `${txn as string} aborted`),
      ]),
    ),
  'Of \\d+ decided transactions, (\\d+) committed and (\\d+) aborted': (t, commits, aborts) =>
    decided(t, 'commit').size === Number(commits) && decided(t, 'abort').size === Number(aborts),
  'No node has logged a decision': (t) => decided(t, 'commit').size + decided(t, 'abort').size === 0,
  '(.+) (?:does|do) not know the decision: after voting Yes, a node cannot decide alone': (t, list) =>
    t.areExactly(list, (n) => [...n.durable.log.values()].some(({ state }) => state === 'yes')),
  '(.+) (?:has lost its|have lost their) part of a committed transaction, and will never commit it': (t, list) =>
    t.areExactly(list, (n) => missedCommits(t, n).some((txn) => !n.durable.log.has(txn as never))),
  'No node disagreed(?:, but (.+) (?:was|were) blocked without the coordinator)?': (t, list) =>
    t.nodes.every((n) => missedCommits(t, n).length === 0) &&
    ![...decided(t, 'commit')].some((txn) => decided(t, 'abort').has(txn)) &&
    (!list || t.areExactly(list, ({ id }) => t.events('blocked').some(({ node }) => node === id))),
};

const broadcast: Meanings<Broadcast> = {
  '(.+) delivered (.+)': (t, list, chat) =>
    t.areExactly(list, (n) =>
      equal(
        n.durable.delivered.map(({ text }) => text),
        [...(chat.match(/(?<=“)[^”]+/g) ?? [])],
      ),
    ),
  '(.+) (?:is|are) still holding posts back': (t, list) => t.areExactly(list, (n) => n.durable.held.length > 0),
};

const obey = (t: Truth<ByzantineGenerals>, list: string, order?: string): boolean =>
  t.areExactly(
    list,
    ({ id, volatile }) =>
      id !== 'n1' &&
      t.isHonest(id) &&
      (volatile.decision ?? t.events('decided').find(({ node }) => node === id)?.body['order']) === order,
  );

const generals: Meanings<ByzantineGenerals> = {
  'The loyal (.+) decides? to (\\w+)(, as the commander ordered)?': (t, list, order, isOrdered) =>
    obey(t, list, order) && (!isOrdered || (t.isHonest('n1') && t.node('n1').options.order === order)),
  '(.+) (?:has|have) not decided': (t, list) => obey(t, list),
  'A third or more of the generals are traitors, so nothing is guaranteed': (t) =>
    t.count(({ id }) => !t.isHonest(id)) >= 2,
  'Oral messages withstand m traitors only .*': (t) => t.run.verdict === 'violation',
};

const executedOf = (t: Truth<Pbft>, n: NodeView<Pbft>): number => (t.isHonest(n.id) ? n.durable.lastExecuted : 0);
const faultyIn = (t: Truth<Pbft>): number =>
  t.count(({ id }) => !t.isHonest(id) || t.events('wiped').some(({ node }) => node === id));

const pbft: Meanings<Pbft> = {
  'The honest (.+) (?:has|have) executed the log up to number (\\d+)': (t, list, last) =>
    t.areExactly(list, (n) => executedOf(t, n) === Number(last)) &&
    t.nodes.every((n) => executedOf(t, n) <= Number(last)),
  'Number (\\d+) was executed, but every honest replica that executed it has been wiped': (t, last) =>
    t.moments.flat().some((n) => executedOf(t, n) === Number(last)) &&
    t.nodes.every((n) => executedOf(t, n) < Number(last)),
  'No honest replica has a record of an executed request': (t) => t.nodes.every((n) => executedOf(t, n) === 0),
  'PBFT is safe with at most 1 of 4 replicas Byzantine or wiped, not ([2-4])': (t, count) =>
    faultyIn(t) === Number(count),
  'Progress is guaranteed only once 3 honest replicas can communicate': (t) =>
    t.nodes.every((hub) => t.count(({ id }) => t.isHonest(id) && t.talk(hub.id, id)) < 3),
  'Two quorums share f \\+ 1 replicas, and PBFT relies on one of those to follow the protocol': (t) => faultyIn(t) > 1,
};

/** The meanings of the sentences with which each protocol's runs can end. */
export const MEANINGS = {
  raft,
  zab,
  paxos,
  bully,
  quorum,
  broadcast,
  pbft,
  'byzantine-generals': generals,
  'two-generals': twoGenerals,
  'two-phase-commit': twoPhaseCommit,
} as unknown as Readonly<Record<string, Meanings<object>>>;
