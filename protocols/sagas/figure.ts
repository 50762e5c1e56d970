import type { DeepReadonly } from '../../engine/index.js';
import type { FigureCell, FigureOf } from '../parts/figure.js';
import type { Account, Order, Sagas } from './shape.js';

/**
 * Shows one row per open saga at the orders service, with the progress of its steps and compensations. The payment and
 * stock services show their own steps, and the view shows its totals.
 */
export const sagasFigure: FigureOf<Sagas> = ({ durable: { database }, volatile }) => {
  const { orders, parts, accounts, outbox } = database;
  const toPublish = outbox.length + (volatile?.outbox.length ?? 0);
  const held = [...parts].map(([saga, { account, amount, state }]) => ({
    text: state === 'done' ? `${saga}: ${amount} ${account}` : `${saga}`,
    group: state,
  }));
  const shown = [...(volatile?.view.sales ?? [])].map(([item, { waiting, sold }]) => ({
    text: `${item}: ${sold} sold${waiting === 0 ? '' : `, ${waiting} pending`}`,
    isFinal: true,
  }));
  return {
    facts: {
      ...Object.fromEntries([...accounts].map(([name, account]) => [name, accountText(account)])),
      'to publish': toPublish === 0 ? null : toPublish,
    },
    rows: [
      ...[...orders].map(([saga, order]) => ({
        name: `${saga}: ${order.amount} ${order.item}`,
        cells: [
          ...stepsOf('payment', 'refund', order.payment, order),
          ...stepsOf('stock', 'release', order.stock, order),
        ],
      })),
      { cells: [...held, ...shown] },
    ],
    waits: waitsOf(orders),
  };
};

/** Returns the cells for one saga step and its compensation, as known to the orders service. */
function stepsOf(step: string, undo: string, report: Order['payment'], { outcome }: DeepReadonly<Order>): FigureCell[] {
  const { answer, undone } = report;
  const asked = { text: step, group: answer ?? 'no answer', isFinal: answer !== null };
  if (answer !== 'done' || outcome !== 'refused') return [asked];
  return [asked, { text: undo, group: undone ? 'done' : 'no answer', isFinal: undone }];
}

function accountText({ supply, taken, settled }: DeepReadonly<Account>): string {
  return supply === 0 ? `${settled} earned` : `${supply - taken} left, ${settled} sold`;
}

function waitsOf(orders: ReadonlyMap<number, DeepReadonly<Order>>): string[] {
  const reasons: readonly [(order: DeepReadonly<Order>) => boolean, string][] = [
    [({ outcome, payment }) => outcome === null && payment.answer === null, 'not decided: no answer from payment yet'],
    [({ outcome, payment }) => outcome === null && payment.answer !== null, 'not decided: no answer from stock yet'],
    [({ outcome }) => outcome === 'refused', 'refused, and waiting for its completed steps to be compensated'],
  ];
  return reasons.flatMap(([applies, reason]) => {
    const waiting = [...orders].filter(([, order]) => applies(order)).map(([saga]) => saga);
    return waiting.length === 0 ? [] : [`order ${waiting.join(', ')}: ${reason}`];
  });
}
