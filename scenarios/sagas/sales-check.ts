import { begunBefore, eachReply } from '../shared/reply-checks.js';

/** The view may lag behind the orders, but it cannot run ahead of them, nor count a sale that a customer was refused. */
export const salesWereOrdered = eachReply('sales were ordered', ['read'], (read, all) => {
  const orders = begunBefore(read, all, ['order']).filter(({ args }) => args.item === read.args.item);
  const amountOf = (some: typeof orders): number => some.reduce((sum, { args }) => sum + (args.amount ?? 1), 0);
  const { waiting, sold } = read.output;
  const soldMax = amountOf(orders.filter(({ output }) => output !== 'refused'));
  if (sold > soldMax) return `but only ${soldMax} were ordered and not refused`;
  return waiting + sold > amountOf(orders) ? `but only ${amountOf(orders)} were ordered` : null;
});
