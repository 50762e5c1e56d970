import { invariant, type Invariant, type NodeView, type World } from '../../engine/index.js';
import { confirmedAndUnsettled, ledgerMismatch, viewMismatch, messagesInFlight, replayed } from './audit.js';
import type { Sagas } from './shape.js';

const conserved: Invariant<Sagas> = invariant({
  name: 'Nothing Is Made Or Lost',
  says: 'All money and stock that was taken and not returned is either settled or held by an open saga.',
  source: 'Garcia-Molina and Salem 1987: a compensation undoes the effect of its step',
  memory: () => null,
  vacuous: (_, { nodes }) =>
    nodes.some(({ durable }) => durable.database.accounts.size > 0) ? null : 'no order reached payment or stock',
  afterStep(_, { id, durable: { database } }) {
    const { accounts, parts } = database;
    for (const [name, { taken, settled }] of accounts) {
      let open = 0;
      for (const { account, amount, state } of parts.values()) if (account === name && state === 'done') open += amount;
      if (taken !== settled + open)
        return `${id} has taken ${taken} of ${name}, but ${settled} are settled and ${open} are held by open sagas`;
    }
    return null;
  },
});

const allOrNothing: Invariant<Sagas> = invariant({
  name: 'All Or Nothing',
  says: 'No step of a confirmed order is refused or undone, and the participants settle exactly the confirmed orders.',
  source: 'Garcia-Molina and Salem 1987: either all steps of a saga run, or the completed steps are compensated',
  memory: () => ({ sawConfirmed: false }),
  vacuous: ({ sawConfirmed }) => (sawConfirmed ? null : 'no order was confirmed'),
  afterStep(memory, node, { nodes }) {
    if (node.id === node.members[3]) return null;
    for (const participant of nodes.slice(1, 3)) {
      for (const { saga } of confirmedAndUnsettled(nodes[0]!, participant)) {
        memory.sawConfirmed = true;
        const state = participant.durable.database.parts.get(saga)?.state;
        if (state === 'refused' || state === 'undone')
          return `order ${saga} is confirmed, but its step at ${participant.id} was ${state}`;
      }
    }
    return null;
  },
  allowsEarlyEnd: true,
  atEnd: (_, { nodes }) => ledgerMismatch(nodes),
});

const noOrderTwice: Invariant<Sagas> = invariant({
  name: 'No Order Twice',
  says: 'A retried order starts only one saga.',
  source: 'Helland 2012: requests are retried and must be idempotent',
  memory: () => new Map<string, { readonly sequence: number; readonly saga: number }>(),
  vacuous: (last) => (last.size > 0 ? null : 'no customer with `retry` placed an order'),
  // Use the synced state, because if a crash loses an unsynced order, its saga number is reused for another order.
  afterStep(last, { synced: { database } }) {
    for (const [saga, { session }] of database.orders) {
      if (session === null) continue;
      const { client, sequence } = session;
      const known = last.get(client);
      if (known?.sequence === sequence && known.saga < saga)
        return `order ${saga} from ${client} is a duplicate of order ${known.saga}`;
      if (known === undefined || known.sequence < sequence) last.set(client, { sequence, saga });
    }
    return null;
  },
});

const isReplay: Invariant<Sagas> = invariant({
  name: 'The View Is A Replay',
  says: 'The view equals the result of applying each event up to its position exactly once and in order.',
  source: 'Kleppmann 2017, chapter 11: state is derived from the event log',
  memory: () => ({ position: 0, wasCompared: false }),
  vacuous: ({ wasCompared }) => (wasCompared ? null : 'the view applied no event that the log still had'),
  afterStep(memory, node, { nodes }) {
    const { position } = node.volatile.view;
    if (node.id !== node.members[3] || position === memory.position) return null;
    memory.position = position;
    const expected = replayed(nodes[0]!.durable.database.log, position);
    if (expected === null) return null;
    memory.wasCompared = true;
    return viewMismatch(node, expected);
  },
});

function withoutOrders(_: unknown, { nodes }: World<Sagas>): string | null {
  return nodes[0]!.durable.database.lastSaga === 0 ? 'no order was placed' : null;
}

const noneIsHalfDone: Invariant<Sagas> = invariant({
  name: 'No Saga Is Half Done',
  says: 'Given enough time, every saga finishes and the view reflects all events.',
  source: 'Garcia-Molina and Salem 1987: a saga either completes or is compensated',
  memory: () => null,
  disabled: ({ settles }) => (settles ? null : 'options.settles is false'),
  vacuous: withoutOrders,
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(_, { nodes }) {
    const [open] = openSagas(nodes);
    if (open !== undefined) return `order ${open.saga} is still open at ${open.at} at the end of the run`;
    const [orders, , , view] = nodes;
    if (view === undefined) return null;
    const { log } = orders!.durable.database;
    const length = log.folded + log.events.length;
    if (!view.up) return length === 0 ? null : `${view.id} is down, so it shows none of the ${length} events`;
    const { position } = view.volatile.view;
    if (position !== length) return `${view.id} has applied only ${position} of ${length} events`;
    return viewMismatch(view, replayed(log, length)!);
  },
});

function openSagas(nodes: World<Sagas>['nodes']): { readonly saga: number; readonly at: string }[] {
  return nodes.flatMap(({ id, durable: { database } }) =>
    [...database.orders.keys(), ...database.parts.keys()].map((saga) => ({ saga, at: id })),
  );
}

/**
 * Checks that sagas terminate, but as a safety property, so that the scenario needs no fault-free period at the end.
 * Only a message can move a saga forward, and a message stays in its outbox until it has taken effect. An open saga
 * without a pending message therefore stays open forever, unless it is waiting for stock that another saga holds.
 * Because a stuck saga never recovers, a single check at the end of the run is enough.
 */
const noneIsStuck: Invariant<Sagas> = invariant({
  name: 'No Saga Is Stuck',
  says: 'Every open saga has a message in an outbox, or is waiting for stock that another saga has reserved.',
  source: 'Garcia-Molina and Salem 1987: a saga either completes or is compensated',
  memory: () => null,
  vacuous: withoutOrders,
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(_, { nodes }) {
    // If `settles` is set, the invariant `No Saga Is Half Done` already reports every open saga, whether or not it is
    // stuck.
    if (nodes.every(({ options }) => options.settles)) return null;
    const messages = nodes.flatMap((sender) => nodes.flatMap((receiver) => messagesInFlight(sender, receiver)));
    const moving = new Set(messages.map(({ saga }) => saga));
    const stuck = openSagas(nodes).find(({ saga }) => !moving.has(saga) && !waitsForGoods(nodes[2]!, saga));
    return (
      stuck && `order ${stuck.saga} is stuck: it is open at ${stuck.at}, but no service has a pending message for it`
    );
  },
});

function waitsForGoods({ durable: { database } }: NodeView<Sagas>, saga: number): boolean {
  const part = database.parts.get(saga);
  if (part?.state !== 'waits') return false;
  return [...database.parts.values()].some(({ account, state }) => account === part.account && state === 'done');
}

const noDirtyRead: Invariant<Sagas> = invariant({
  name: 'No Dirty Read',
  says: 'No order is refused because of stock that another order reserved and later released.',
  source: 'Berenson et al. 1995, A1: a transaction reads a write of another transaction that later aborts',
  // `blamed` maps an order that held stock to an order that was refused because of it.
  memory: () => ({ refused: new Set<number>(), blamed: new Map<number, number>(), sawUndo: false }),
  disabled: ({ isolated }) => (isolated ? null : 'options.isolated is false'),
  vacuous: ({ refused, sawUndo }) => (refused.size > 0 || sawUndo ? null : 'stock neither refused nor undid an order'),
  afterStep(memory, node) {
    const { refused, blamed } = memory;
    if (node.id !== node.members[2]) return null;
    for (const [saga, part] of node.durable.database.parts) {
      memory.sawUndo ||= part.state === 'undone';
      if (part.state === 'undone' && blamed.has(saga))
        return `dirty read: order ${blamed.get(saga)} was refused because order ${saga} had reserved the stock, but that reservation was later released`;
      if (part.state !== 'refused' || refused.has(saga)) continue;
      refused.add(saga);
      for (const holder of holdersOf(node, part)) blamed.set(holder, saga);
    }
    return null;
  },
});

/**
 * Returns the open orders that caused this request to be refused. An order is included if releasing its reservation
 * alone would have freed enough stock for the request.
 */
function holdersOf(
  { durable: { database } }: NodeView<Sagas>,
  { account, amount }: { readonly account: string; readonly amount: number },
): number[] {
  const { supply, taken } = database.accounts.get(account)!;
  return [...database.parts]
    .filter(([, one]) => one.account === account && one.state === 'done' && taken - one.amount + amount <= supply)
    .map(([saga]) => saga);
}

export const invariants: readonly Invariant<Sagas>[] = [
  conserved,
  allOrNothing,
  noOrderTwice,
  isReplay,
  noneIsHalfDone,
  noneIsStuck,
  noDirtyRead,
];
