import { type MessageOfType, ms } from '../../engine/index.js';
import { publish, type Site } from './outbox.js';
import type { Account, LocalTransaction, Purchase, Sagas } from './shape.js';

/* The payment and stock services. Each takes a resource (money or goods) and returns it if the saga fails. */

const MONEY = 'money';

function isStock({ id, members }: Site): boolean {
  return id === members[2];
}

function partOf(node: Site, { item, amount }: Purchase): Pick<LocalTransaction, 'account' | 'amount'> {
  return isStock(node) ? { account: item, amount } : { account: MONEY, amount: amount * node.options.price };
}

function accountOf(node: Site, name: string): Account {
  const { accounts } = node.durable.database;
  if (!accounts.has(name)) accounts.set(name, { supply: isStock(node) ? node.options.stock : 0, taken: 0, settled: 0 });
  return accounts.get(name)!;
}

export function onDo(node: Site, message: MessageOfType<Sagas, 'Do'>): void {
  const { saga } = message;
  const { parts } = node.durable.database;
  if (parts.has(saga)) {
    // The compensation arrived before the step that it undoes, so refuse the step.
    answer(node, saga, 'Refused');
    return;
  }
  parts.set(saga, { ...partOf(node, message), state: 'waits' });
  decide(node, saga);
}

/** Reserves the resource, refuses the step, or leaves it waiting for stock that other sagas have reserved. */
function decide(node: Site, saga: number): void {
  const part = node.durable.database.parts.get(saga)!;
  const account = accountOf(node, part.account);
  const { amount } = part;
  if (isStock(node) ? account.taken + amount <= account.supply : isPaid(node)) {
    account.taken += amount;
    part.state = 'done';
    node.mark(isStock(node) ? 'reserved' : 'charged', { saga });
    answer(node, saga, 'Done');
  } else if (!isStock(node) || node.options.reserved === 'refuse' || account.settled + amount > account.supply) {
    part.state = 'refused';
    answer(node, saga, 'Refused');
  }
}

function isPaid(node: Site): boolean {
  return !node.random.chance('payment-refused', node.options.refusedPayments);
}

function answer(node: Site, saga: number, type: 'Done' | 'Refused'): void {
  const [orders, payment, stock] = node.members;
  publish(node, orders!, { type, saga });
  if (type === 'Refused' && node.options.style === 'choreographed')
    publish(node, isStock(node) ? payment! : stock!, { type, saga });
}

/** Compensates this service's step after the saga has failed elsewhere. */
export function onUndo(node: Site, { saga }: MessageOfType<Sagas, 'Undo' | 'Refused'>): void {
  const { parts } = node.durable.database;
  const part = parts.get(saga);
  if (part === undefined) {
    // The step has not arrived yet. A tombstone prevents it from running later.
    if (!node.bug('forgets-early-undo')) parts.set(saga, { account: '', amount: 0, state: 'undone' });
    node.mark('undone-early', { saga });
  } else {
    if (part.state === 'waits') answer(node, saga, 'Refused');
    if (part.state === 'done') giveBack(node, saga, part);
    part.state = 'undone';
  }
  publish(node, node.members[0]!, { type: 'Undone', saga });
  decideOthers(node);
}

function giveBack(node: Site, saga: number, { account, amount }: LocalTransaction): void {
  accountOf(node, account).taken -= amount;
  node.mark(isStock(node) ? 'released' : 'refunded', { saga });
}

/**
 * Handles a duplicate compensation, which is retried after a lost acknowledgement. With the planted bug
 * `compensates-again`, it takes effect a second time.
 */
export function undoAgain(node: Site, { saga }: MessageOfType<Sagas, 'Undo' | 'Refused'>): void {
  const part = node.durable.database.parts.get(saga);
  if (part !== undefined && node.bug('compensates-again')) giveBack(node, saga, part);
}

export function onClose(node: Site, message: MessageOfType<Sagas, 'Close'>): void {
  const { account, amount } = partOf(node, message);
  if (message.confirmed) accountOf(node, account).settled += amount;
  node.durable.database.parts.delete(message.saga);
  decideOthers(node);
}

/** Reconsiders waiting orders after stock was released, sold or delivered. */
function decideOthers(node: Site): void {
  for (const [saga, { state }] of [...node.durable.database.parts]) if (state === 'waits') decide(node, saga);
}

export function awaitDelivery(node: Site): void {
  const { deliveryMs } = node.options;
  if (isStock(node) && deliveryMs > 0) node.setTimer('delivery', ms(deliveryMs));
}

export function onDelivery(node: Site): void {
  for (const account of node.durable.database.accounts.values()) account.supply = account.taken + node.options.stock;
  decideOthers(node);
  awaitDelivery(node);
}
