import type { DeepReadonly, NodeView, World } from '../../engine/index.js';
import { apply, NO_SALES } from './event-log.js';
import type { EventLog, SagaMessage, OutboxEntry, Purchase, Sagas, Sales } from './shape.js';

/* Functions that the invariants use to reconcile the event log with the view and with the accounts. */

type Service = NodeView<Sagas>;

/** Returns the messages in one service's outbox that the receiver has not processed yet. */
export function messagesInFlight(sender: Service, receiver: Service): DeepReadonly<SagaMessage>[] {
  const taken = receiver.durable.database.taken.get(sender.id) ?? 0;
  return outboxOf(sender).flatMap(({ to, letter }) => (to === receiver.id && letter.number > taken ? [letter] : []));
}

function outboxOf({ options, durable, volatile, up }: Service): readonly DeepReadonly<OutboxEntry>[] {
  if (options.publishing === 'outbox') return durable.database.outbox;
  return up ? volatile.outbox : [];
}

/**
 * Returns the confirmed orders that the payment or stock service has not settled yet. The orders service usually
 * confirms, closes and deletes an order in one step, so most of these orders exist only as a `Close` message.
 */
export function confirmedAndUnsettled(orders: Service, participant: Service): (Purchase & { readonly saga: number })[] {
  const confirmed: (Purchase & { readonly saga: number })[] = [];
  for (const [saga, { outcome, item, amount }] of orders.durable.database.orders)
    if (outcome === 'confirmed') confirmed.push({ saga, item, amount });
  for (const letter of messagesInFlight(orders, participant))
    if (letter.type === 'Close' && letter.confirmed) confirmed.push(letter);
  return confirmed;
}

/**
 * Returns the sales after the first `position` events, or null if later events have already been folded into the
 * snapshot.
 */
export function replayed(
  { folded, sales, events }: DeepReadonly<EventLog>,
  position: number,
): Map<string, Sales> | null {
  if (position < folded) return null;
  const result = new Map(sales);
  for (const event of events.slice(0, position - folded)) apply(result, event);
  return result;
}

export function viewMismatch({ id, volatile: { view } }: Service, expected: ReadonlyMap<string, Sales>): string | null {
  for (const item of new Set([...expected.keys(), ...view.sales.keys()])) {
    const { waiting, sold } = expected.get(item) ?? NO_SALES;
    const shown = view.sales.get(item);
    if (shown?.waiting !== waiting || shown.sold !== sold)
      return `after event ${view.position}, ${item} should have ${sold} sold and ${waiting} pending, but ${id} shows ${shown?.sold} sold and ${shown?.waiting} pending`;
  }
  return null;
}

/**
 * Reconciles the event log with the open orders, the stock and the payments. The totals must agree at all times, even
 * while sagas are open.
 */
export function ledgerMismatch(nodes: World<Sagas>['nodes']): string | null {
  const [orders, payment, stock] = nodes as [Service, Service, Service];
  const { log, orders: open } = orders.durable.database;
  const sales = replayed(log, log.folded + log.events.length)!;
  const undecided = [...open.values()].filter(({ outcome }) => outcome === null);
  const leaving = confirmedAndUnsettled(orders, stock);
  let soldInAll = 0;
  for (const item of new Set([...sales.keys(), ...stock.durable.database.accounts.keys()])) {
    const { waiting, sold } = sales.get(item) ?? NO_SALES;
    const ordered = total(undecided.filter((order) => order.item === item));
    if (ordered !== waiting)
      return `open orders have ${ordered} of ${item} pending, but the event log counts ${waiting}`;
    const gone = settled(stock, item) + total(leaving.filter((order) => order.item === item));
    if (gone !== sold) return `the event log counts ${sold} of ${item} as sold, but ${gone} have left the stock`;
    soldInAll += sold;
  }
  const { price } = payment.options;
  const revenue = soldInAll * price;
  const paid = settled(payment, 'money') + total(confirmedAndUnsettled(orders, payment)) * price;
  return paid === revenue ? null : `the confirmed orders cost ${revenue} in total, but customers paid ${paid}`;
}

function settled({ durable }: Service, account: string): number {
  return durable.database.accounts.get(account)?.settled ?? 0;
}

function total(purchases: readonly Purchase[]): number {
  return purchases.reduce((sum, { amount }) => sum + amount, 0);
}
