import type { DeepReadonly, ImpossibleState, PicturedNode } from '../../../engine/index.js';
import { listed } from '../../parts/narration.js';
import { sameValue } from '../../parts/values.js';
import type { Txn } from '../history.js';
import type { Zab } from '../shape.js';
import { compareZxids, showZxid, ZERO, type Zxid } from '../zxid.js';

type Member = PicturedNode<Zab>;

/** The evidence that an epoch has begun: a node that has joined it, and the last transaction of its initial history. */
interface Beginning {
  readonly epoch: number;
  readonly witness: Member;
  readonly after: Zxid;
  /** The length of the initial history. */
  readonly length: number;
}

/** Checks the order of the histories, and the beginning of each epoch. A state that passes may still be unreachable. */
export function zabImpossibility(nodes: readonly Member[]): ImpossibleState[] {
  if (!areWhole(nodes)) return [];
  const disorders = [
    ...nodes.flatMap(disordersOf),
    ...nodes.flatMap((a, i) => nodes.slice(i + 1).flatMap((b) => mismatchOf(a, b, nodes) ?? [])),
  ];
  const epochs = nodes.flatMap((node) => [unpromisedEpochOf(node) ?? [], minorityEpochOf(node, nodes) ?? []].flat());
  // Only ordered histories show how their epochs began.
  const beginnings = disorders.length === 0 ? nodes.flatMap(beginningsOf) : [];
  const firsts = beginnings.filter((one) => beginnings.find(({ epoch }) => epoch === one.epoch) === one);
  const elections = firsts.flatMap(
    (first) =>
      secondBeginningOf(first, beginnings) ?? lostHistoryOf(first, nodes) ?? refusedEpochOf(first, firsts, nodes) ?? [],
  );
  return [...new Map([...disorders, ...epochs, ...elections].map((found) => [found.message, found])).values()];
}

/** Names the epoch that a possible state needs, but does not show. */
export function zabUnseenEvents(nodes: readonly Member[]): string | undefined {
  const beginnings = areWhole(nodes) ? nodes.flatMap(beginningsOf) : [];
  const refused = beginnings.find((beginning) => objectorsTo(beginning, beginnings, nodes, false).length > 0);
  if (refused === undefined) return undefined;
  const refusal = `Epoch ${refused.epoch} cannot begin ${afterText(refused)} from these histories.`;
  return `${refusal} An unseen earlier epoch must have made that history the most recent one.`;
}

/** The rules assume histories that begin with the first transaction. */
function areWhole(nodes: readonly Member[]): boolean {
  return nodes.every(({ durable }) => durable.history.first === 1);
}

function txnsOf({ durable }: Member): readonly DeepReadonly<Txn>[] {
  return durable.history.txns;
}

function lastZxidOf(node: Member): Zxid {
  return txnsOf(node).at(-1)?.zxid ?? ZERO;
}

function namesOf(nodes: readonly Member[]): string {
  return listed(nodes.map(({ id }) => id));
}

function disordersOf(node: Member): ImpossibleState[] {
  const { id } = node;
  return txnsOf(node).flatMap(({ zxid }, offset) => {
    const previous = txnsOf(node)[offset - 1]?.zxid ?? ZERO;
    const entries = [{ node: id, index: offset + 1 }];
    if (compareZxids(zxid, previous) <= 0) {
      const property = zxid.epoch === previous.epoch ? 'Local Primary Order' : 'Global Primary Order';
      return { property, message: `${id} has ${showZxid(zxid)} after ${showZxid(previous)}`, entries };
    }
    const due = { epoch: zxid.epoch, counter: zxid.epoch === previous.epoch ? previous.counter + 1 : 1 };
    if (zxid.counter === due.counter) return [];
    return {
      property: 'Local Primary Order',
      message: `${id} has ${showZxid(zxid)} without ${showZxid(due)}`,
      entries,
    };
  });
}

function unpromisedEpochOf(node: Member): ImpossibleState | null {
  const { currentEpoch, acceptedEpoch } = node.durable;
  const epoch = Math.max(currentEpoch, lastZxidOf(node).epoch);
  if (epoch <= acceptedEpoch) return null;
  return {
    property: 'Epochs Rise',
    message: `${node.id} has taken part in epoch ${epoch}, but has promised only ${acceptedEpoch}`,
  };
}

/** One primary has proposed a transaction, after one particular history. */
function mismatchOf(a: Member, b: Member, nodes: readonly Member[]): ImpossibleState | null {
  const isSame = (txn: DeepReadonly<Txn>, other: DeepReadonly<Txn> | undefined): boolean =>
    sameValue(txn.zxid, other?.zxid) && sameValue(txn.command, other?.command);
  const offset = txnsOf(a).findIndex((txn, i) => i < txnsOf(b).length && !isSame(txn, txnsOf(b)[i]));
  if (offset < 0) return null;
  const zxids = new Set(
    txnsOf(b)
      .slice(offset)
      .map(({ zxid }) => showZxid(zxid)),
  );
  const shared = txnsOf(a)
    .slice(offset)
    .find(({ zxid }) => zxids.has(showZxid(zxid)));
  if (shared === undefined) return null;
  const all = nodes.filter((node) => txnsOf(node).some(({ zxid }) => sameValue(zxid, shared.zxid)));
  return {
    property: 'Total Order',
    message: `${namesOf(all)} share ${showZxid(shared.zxid)}, but differ at position ${offset + 1}`,
    entries: all.map(({ id }) => ({ node: id, index: offset + 1 })),
  };
}

/** A leader proposes transactions only after a majority has taken on its epoch. */
function minorityEpochOf(node: Member, nodes: readonly Member[]): ImpossibleState | null {
  const { epoch } = lastZxidOf(node);
  const joined = nodes.filter(({ durable }) => durable.currentEpoch >= epoch);
  if (2 * joined.length > nodes.length) return null;
  const who = joined.length === 0 ? 'no node' : `only ${namesOf(joined)}`;
  return {
    property: 'Majority Epoch',
    message: `epoch ${epoch} has transactions, but ${who} can have joined it`,
    entries: firstTxnsOf(epoch, nodes),
  };
}

function firstTxnsOf(epoch: number, nodes: readonly Member[]): NonNullable<ImpossibleState['entries']> {
  return nodes.flatMap((node) => {
    const offset = txnsOf(node).findIndex(({ zxid }) => zxid.epoch === epoch);
    return offset < 0 ? [] : { node: node.id, index: offset + 1 };
  });
}

/** Phase 2, step f.2.1: a node that joins an epoch takes on the epoch's initial history in the same step. */
function beginningsOf(witness: Member): Beginning[] {
  const epochs = new Set([...txnsOf(witness).map(({ zxid }) => zxid.epoch), witness.durable.currentEpoch]);
  epochs.delete(0);
  return [...epochs].map((epoch) => {
    const initial = txnsOf(witness).filter(({ zxid }) => zxid.epoch < epoch);
    return { epoch, witness, after: initial.at(-1)?.zxid ?? ZERO, length: initial.length };
  });
}

function afterText({ after, length }: Beginning): string {
  return length === 0 ? 'with an empty history' : `after ${showZxid(after)}`;
}

function secondBeginningOf(first: Beginning, beginnings: readonly Beginning[]): ImpossibleState | null {
  const second = beginnings.find(({ epoch, after }) => epoch === first.epoch && !sameValue(after, first.after));
  if (second === undefined) return null;
  return {
    property: 'One Leader Per Epoch',
    message: `epoch ${first.epoch} began ${afterText(first)} on ${first.witness.id}, but ${afterText(second)} on ${second.witness.id}`,
    entries: [first, second].map(({ witness, length }) => ({ node: witness.id, index: Math.max(1, length) })),
  };
}

/** An epoch with transactions has been established, so later epochs keep exactly the older transactions that it began with. */
function lostHistoryOf(beginning: Beginning, nodes: readonly Member[]): ImpossibleState | null {
  const { epoch, after, length } = beginning;
  if (firstTxnsOf(epoch, nodes).length === 0) return null;
  const olderOf = (node: Member): readonly DeepReadonly<Txn>[] => txnsOf(node).filter(({ zxid }) => zxid.epoch < epoch);
  const differing = nodes.filter(
    (node) => node.durable.currentEpoch > epoch && !sameValue(olderOf(node).at(-1)?.zxid ?? ZERO, after),
  );
  if (differing.length === 0) return null;
  return {
    property: 'Primary Integrity',
    message: `epoch ${epoch} was established ${afterText(beginning)}, but a later epoch has other transactions from before it on ${namesOf(differing)}`,
    entries: differing.map((node) => ({
      node: node.id,
      index: Math.max(1, Math.min(length + 1, olderOf(node).length)),
    })),
  };
}

/** Phase 1, step l.1.2: an epoch begins with the most recent history among a majority of promises. */
function refusedEpochOf(
  beginning: Beginning,
  beginnings: readonly Beginning[],
  nodes: readonly Member[],
): ImpossibleState | null {
  const { epoch, length } = beginning;
  const promisers = promisersOf(epoch, nodes);
  if (promisers.length === 0) return null;
  if (2 * promisers.length <= nodes.length)
    return {
      property: 'Majority Promise',
      message: `epoch ${epoch} has begun, but only ${namesOf(promisers)} promised it`,
    };
  const ahead = objectorsTo(beginning, beginnings, nodes, true);
  if (ahead.length === 0) return null;
  return {
    property: 'Most Recent History',
    message: `epoch ${epoch} cannot have begun ${afterText(beginning)}, because every majority of its promises includes a more recent history, on ${namesOf(ahead)}`,
    entries: ahead.map((node) => ({ node: node.id, index: Math.min(length + 1, txnsOf(node).length) })),
  };
}

function promisersOf(epoch: number, nodes: readonly Member[]): Member[] {
  return nodes.filter(({ durable }) => durable.acceptedEpoch >= epoch);
}

/**
 * Returns the nodes whose histories keep an epoch from beginning with its own, or none if a majority allows that. A node
 * that has joined no later epoch still has the history that it would have reported.
 *
 * An epoch without transactions can pass a short history on as the most recent one. So the rule follows the history from
 * the epoch of its last transaction, through each epoch that has begun with it or, if no line shows the epoch, may have.
 */
function objectorsTo(
  { epoch, after }: Beginning,
  beginnings: readonly Beginning[],
  nodes: readonly Member[],
  mayHaveUnseenEpochs: boolean,
): Member[] {
  let latest = after.epoch;
  const objectorsAt = (next: number): Member[] | null => {
    const promisers = promisersOf(next, nodes);
    const ahead = promisers.filter((node) => {
      const { currentEpoch } = node.durable;
      return currentEpoch < next && (currentEpoch - latest || compareZxids(lastZxidOf(node), after)) > 0;
    });
    return 2 * (promisers.length - ahead.length) > nodes.length ? null : ahead;
  };
  const shown = [0, ...beginnings.map((other) => other.epoch)];
  // The first epoch in a series of unseen epochs has the most promises.
  const unseen = mayHaveUnseenEpochs ? shown.map((one) => one + 1).filter((one) => !shown.includes(one)) : [];
  const same = beginnings.filter((other) => sameValue(other.after, after)).map((other) => other.epoch);
  for (const next of [...same, ...unseen].sort((a, b) => a - b))
    if (latest < next && next < epoch && objectorsAt(next) === null) latest = next;
  return objectorsAt(epoch) ?? [];
}
