/* Chooses the epochs, commands and earlier transactions that the lines of a given state omit. */
import type { ExpandedState } from '../../../engine/index.js';
import { listed } from '../../parts/narration.js';
import { combinations, highest, readCommand } from '../../parts/state-notation.js';
import type { Txn } from '../history.js';
import type { Zab } from '../shape.js';
import { compareZxids, showZxid, ZERO, type Zxid } from '../zxid.js';

/** A node as its line describes it. */
export interface Member {
  readonly id: string;
  txns: readonly WrittenTxn[];
  currentEpoch?: number;
  acceptedEpoch?: number;
}

export interface WrittenTxn {
  readonly zxid: Zxid;
  readonly command?: string | undefined;
}

type States = ExpandedState<Zab>['nodes'];
type History = Member['txns'];

/** The most transactions of one epoch that a range or a last zxid may stand for. */
export const COUNTER_MAX = 1_000;
/** Stands for an epoch after all known ones, in which no transaction has been proposed. */
const LATER = Infinity;

export function usualState(members: readonly Member[]): States {
  return statesOf(members, usualEpochs(members));
}

/** Generates the other meanings of the lines. */
export function* completions(written: readonly Member[]): Generator<ExpandedState<Zab>> {
  const isLiteralPlausible = written.every(({ txns }) => txns.length !== 1 || txns[0]!.zxid.counter === 1);
  if (isLiteralPlausible) for (const epochs of epochChoices(written)) yield completionOf(written, written, epochs);
  for (const members of withEarlierTxns(written)) yield completionOf(written, members, usualEpochs(members));
  for (const members of withEarlierTxns(written))
    for (const epochs of epochChoices(members)) yield completionOf(written, members, epochs);
}

function completionOf(written: readonly Member[], members: readonly Member[], epochs: number[]): ExpandedState<Zab> {
  const histories = members
    .filter(({ txns }, i) => txns.length > written[i]!.txns.length)
    .map(({ id, txns }) => `${id} has ${rangesOf(txns)}`);
  const joined = members.flatMap(({ id, txns, currentEpoch }, i) =>
    currentEpoch === undefined && epochs[i]! > lastZxid(txns).epoch ? `${id} is in epoch ${epochs[i]}` : [],
  );
  const assumed = listed([...histories, ...joined]);
  const omitted = histories.length > 0 ? 'give only the last zxid' : 'omit epochs';
  return {
    nodes: statesOf(members, epochs),
    ...(assumed !== '' && { assumption: `The lines ${omitted}, so the run assumes that ${assumed}.` }),
  };
}

function rangesOf(txns: History): string {
  return txns
    .filter(({ zxid }, i) => txns[i + 1]?.zxid.epoch !== zxid.epoch)
    .map(({ zxid }) => (zxid.counter === 1 ? showZxid(zxid) : `${zxid.epoch}.1-${showZxid(zxid)}`))
    .join(' ');
}

/** A transaction without a command has the one that another line gives for its zxid. */
function statesOf(members: readonly Member[], epochs: readonly number[]): States {
  const all = members.flatMap(({ txns }) => txns);
  const commands = new Map(all.flatMap(({ zxid, command }) => (command ? [[showZxid(zxid), command] as const] : [])));
  const txnOf = ({ zxid, command }: WrittenTxn): Txn => {
    const name = showZxid(zxid);
    return { zxid, command: readCommand(command ?? commands.get(name) ?? name), session: null, ref: `given ${name}` };
  };
  const latest = highest([...epochs, ...all.map(({ zxid }) => zxid.epoch)]);
  return members.map(({ txns, acceptedEpoch = latest }, i) => ({
    durable: { acceptedEpoch, currentEpoch: epochs[i]!, history: { snapshot: null, first: 1, txns: txns.map(txnOf) } },
  }));
}

function lastZxid(txns: History): Zxid {
  return txns.at(-1)?.zxid ?? ZERO;
}

/** Returns the epochs that another line shows to have begun with exactly this history. */
function epochsAfter(txns: History, members: readonly Member[]): number[] {
  return members.flatMap((other) => {
    const next = other.txns[txns.length]?.zxid.epoch ?? other.currentEpoch ?? 0;
    const isPrefix = txns.every(({ zxid }, i) => compareZxids(other.txns[i]?.zxid ?? ZERO, zxid) === 0);
    return isPrefix ? next : [];
  });
}

/**
 * Returns the epoch of each node's last transaction. But a majority has taken part in every epoch, so if too few nodes have
 * one of its transactions, those with its initial history count too. With `1.1 2.1`, `1.1 1.2` and `1.1`, the third node
 * must have been in epoch 2.
 */
function usualEpochs(members: readonly Member[]): number[] {
  const lacksMajority = (epoch: number): boolean =>
    2 * members.filter(({ txns, currentEpoch = lastZxid(txns).epoch }) => currentEpoch >= epoch).length <=
    members.length;
  return members.map(({ txns, currentEpoch, acceptedEpoch = Infinity }) => {
    const longer = members.filter((other) => other.txns.length > txns.length);
    const joined = epochsAfter(txns, longer).filter((epoch) => epoch <= acceptedEpoch && lacksMajority(epoch));
    return currentEpoch ?? highest([lastZxid(txns).epoch, ...joined]);
  });
}

/**
 * A node may be in the epoch of its last transaction, or in any epoch that began with its history. That includes the epochs
 * that no line shows, before or after the latest one that a line does.
 */
function* epochChoices(members: readonly Member[]): Generator<number[]> {
  const shown = new Set(
    members.flatMap(({ txns, currentEpoch = 0 }) => [currentEpoch, ...txns.map(({ zxid }) => zxid.epoch)]),
  );
  const latest = highest([...shown]);
  const skipped = [...shown].map((epoch) => epoch - 1).filter((epoch) => !shown.has(epoch));
  const choices = members.map(({ txns, currentEpoch, acceptedEpoch = LATER }) => {
    if (currentEpoch !== undefined) return [currentEpoch];
    const own = lastZxid(txns).epoch;
    const joined = highest(epochsAfter(txns, members).filter((epoch) => epoch <= acceptedEpoch));
    const unseen = highest(skipped.filter((epoch) => epoch <= acceptedEpoch));
    const later = acceptedEpoch > latest ? LATER : own;
    return [...new Set([own, joined, acceptedEpoch, unseen, later].filter((epoch) => epoch >= own))];
  });
  for (const epochs of combinations(choices)) {
    // Each history needs a later epoch of its own, and the more recent history gets the higher one.
    const zxids = members.flatMap(({ txns }, i) => (epochs[i] === LATER ? lastZxid(txns) : []));
    const order = [...new Set(zxids.sort(compareZxids).map(showZxid))];
    yield epochs.map((epoch, i) =>
      epoch === LATER ? latest + 1 + order.indexOf(showZxid(lastZxid(members[i]!.txns))) : epoch,
    );
  }
}

/**
 * Questions about an election give only each node's last zxid. Generates the histories that may lead to those: an epoch
 * begins as a longer line shows, or else after the last zxid of a node in an earlier epoch, or with nothing.
 */
function* withEarlierTxns(members: readonly Member[]): Generator<Member[]> {
  const whole = members.filter(({ txns }) => txns.length > 1);
  // Beside whole histories, a lone `2.1` is a whole history too.
  const isLast = ({ txns }: Member): boolean => txns.length === 1 && (whole.length === 0 || txns[0]!.zxid.counter > 1);
  const epochs = [...new Set(members.filter(isLast).map(({ txns }) => lastZxid(txns).epoch))];
  if (epochs.length === 0) return;
  const shown = whole.flatMap(({ txns }) => txns.map(({ zxid }, i) => ({ zxid, before: txns[i - 1]?.zxid ?? ZERO })));
  const ends = [...new Map(members.map(({ txns }) => [showZxid(lastZxid(txns)), lastZxid(txns)])).values()];
  const shownBefore = (epoch: number): Zxid | undefined => shown.find(({ zxid }) => zxid.epoch === epoch)?.before;
  const choices = epochs.map((epoch) => {
    const earlier = ends.filter((zxid) => zxid.epoch < epoch && zxid !== ZERO).sort((a, b) => compareZxids(b, a));
    const before = shownBefore(epoch);
    return before === undefined ? [...earlier, ZERO] : [before];
  });
  for (const chosen of combinations(choices)) {
    const historyTo = ({ epoch, counter }: Zxid): WrittenTxn[] => {
      const before = chosen[epochs.indexOf(epoch)] ?? shownBefore(epoch) ?? ZERO;
      const own = Array.from({ length: counter }, (_, i) => ({ zxid: { epoch, counter: i + 1 } }));
      return [...(before.epoch < epoch && before.counter <= COUNTER_MAX ? historyTo(before) : []), ...own];
    };
    yield members.map((member) =>
      isLast(member) ? { ...member, txns: [...historyTo(lastZxid(member.txns)).slice(0, -1), ...member.txns] } : member,
    );
  }
}
