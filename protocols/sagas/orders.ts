import type { MessageOfType, NodeId, Request } from '../../engine/index.js';
import { rememberResult, sessionState } from '../parts/sessions.js';
import { record } from './event-log.js';
import { publish, type Site } from './outbox.js';
import type { Order, PurchaseOutcome, Sagas } from './shape.js';

/** The maximum number of customers whose last order is remembered for deduplication. */
const CUSTOMERS_MAX = 10_000;

/** Starts a saga for an order, unless the request is a retry. */
export function onOrder(node: Site, { ref, args, session }: Request<Sagas, 'order'>): void {
  const { database } = node.durable;
  const { item, amount = 1 } = args;
  if (!Number.isSafeInteger(amount) || amount < 1) {
    node.fail(ref, `the amount is ${amount}, and a whole number from 1 was expected`);
    return;
  }
  if (session !== null && !node.bug('orders-again') && sessionState(database.customers, session) !== 'new') {
    const { sequence, result, usedAt } = database.customers.get(session.client)!;
    if (session.sequence < sequence) return;
    if (result === null) node.volatile.waiting.set(usedAt, ref);
    else node.reply(ref, result);
    return;
  }
  const saga = ++database.lastSaga;
  const payment = { answer: null, undone: false };
  const stock = { answer: null, undone: false };
  database.orders.set(saga, { item, amount, session, payment, stock, outcome: null });
  if (session !== null) rememberResult(database.customers, session, null, saga, CUSTOMERS_MAX);
  node.volatile.waiting.set(saga, ref);
  record(node, { kind: 'ordered', item, amount });
  const [, atPayment, atStock] = node.members as [NodeId, NodeId, NodeId];
  publish(node, atPayment, { type: 'Do', saga, item, amount });
  if (node.options.style === 'choreographed') publish(node, atStock, { type: 'Do', saga, item, amount });
}

/** Handles a participant's report that its step succeeded or was refused. */
export function onAnswer(node: Site, { type, saga }: MessageOfType<Sagas, 'Done' | 'Refused'>, from: NodeId): void {
  const order = node.durable.database.orders.get(saga);
  if (order === undefined) return;
  const { payment, stock } = order;
  (from === node.members[1] ? payment : stock).answer = type === 'Done' ? 'done' : 'refused';
  if (node.options.style === 'orchestrated') orchestrate(node, saga, order);
  const isReserved = stock.answer === 'done' || node.bug('confirms-early');
  if (payment.answer === 'refused' || stock.answer === 'refused') conclude(node, saga, order, 'refused');
  else if (payment.answer === 'done' && isReserved) conclude(node, saga, order, 'confirmed');
  closeIfOver(node, saga, order);
}

export function onUndone(node: Site, { saga }: MessageOfType<Sagas, 'Undone'>, from: NodeId): void {
  const order = node.durable.database.orders.get(saga);
  if (order === undefined) return;
  (from === node.members[1] ? order.payment : order.stock).undone = true;
  closeIfOver(node, saga, order);
}

/**
 * Runs the orchestrator's next step: reserves stock after the payment succeeds, or refunds the payment if there is no
 * stock.
 */
function orchestrate(node: Site, saga: number, { item, amount, payment, stock }: Order): void {
  if (stock.answer === 'refused') publish(node, node.members[1]!, { type: 'Undo', saga });
  else if (stock.answer === null && payment.answer === 'done')
    publish(node, node.members[2]!, { type: 'Do', saga, item, amount });
}

/** Records the outcome and replies to the customer. A refusal is reported before the compensations have finished. */
function conclude(node: Site, saga: number, order: Order, outcome: PurchaseOutcome): void {
  if (order.outcome !== null) return;
  const { item, amount, session } = order;
  order.outcome = outcome;
  record(node, { kind: outcome, item, amount });
  const customer = session === null ? undefined : node.durable.database.customers.get(session.client);
  if (customer?.usedAt === saga) customer.result = outcome;
  const ref = node.volatile.waiting.get(saga);
  if (ref !== undefined) node.reply(ref, outcome);
  node.volatile.waiting.delete(saga);
  const refusing = order.payment.answer === 'refused' ? 'payment' : 'stock';
  node.mark(outcome, { saga }, outcome === 'refused' ? `the ${refusing} service refused the order` : undefined);
}

function closeIfOver(node: Site, saga: number, order: Order): void {
  const isOrchestrated = node.options.style === 'orchestrated';
  if (!(isOrchestrated ? isOrchestrationOver(order) : isChoreographyOver(order))) return;
  const { item, amount, payment, outcome } = order;
  const [, atPayment, atStock] = node.members as [NodeId, NodeId, NodeId];
  const asked = isOrchestrated && payment.answer === 'refused' ? [atPayment] : [atPayment, atStock];
  for (const to of asked) publish(node, to, { type: 'Close', saga, item, amount, confirmed: outcome === 'confirmed' });
  node.durable.database.orders.delete(saga);
}

function isOrchestrationOver({ payment, stock }: Order): boolean {
  return payment.answer === 'refused' || stock.answer === 'done' || payment.undone;
}

/** True if both participants have replied, and each has compensated its step if the other refused. */
function isChoreographyOver({ payment, stock }: Order): boolean {
  if (payment.answer === null || stock.answer === null) return false;
  return (payment.answer === 'done' || stock.undone) && (stock.answer === 'done' || payment.undone);
}
