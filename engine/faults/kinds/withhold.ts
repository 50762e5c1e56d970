import { chosenConnection, CONNECTION_FIELD, type ConnectionChoice } from '../chosen-connection.js';
import type { NetworkFaultKind } from '../fault-kind.js';

/**
 * Holds back the bytes that are in flight on one connection of a program, as the loss of a TCP segment does. Later
 * bytes wait behind them. Unlike a `link` rule, it can delay the message that triggers it, and spares other connections.
 */
export const withhold: NetworkFaultKind<ConnectionChoice> = {
  family: 'link',
  fields: { from: { type: 'selector' }, to: { type: 'selector' }, connection: CONNECTION_FIELD },
  caption: ({ from, to }, { isEnd }) =>
    `The bytes on a connection from ${from as string} to ${to as string} ${isEnd ? 'arrive' : 'are held back'}`,
  lasts: () => true,
  prepare(fault, context) {
    const chosen = chosenConnection(fault, context);
    const begin = chosen?.hold;
    if (chosen === undefined || begin === undefined) {
      const sentence = 'withhold: no such connection between programs is open';
      return { sentence, unmatched: sentence, endpoints: [], resolved: {}, begin: () => null };
    }
    const [from, to] = [context.nameOf(chosen.from), context.nameOf(chosen.to)];
    return {
      sentence: `withhold the bytes in flight on a connection from ${from} to ${to}`,
      endpoints: [chosen.from, chosen.to],
      resolved: { from, to, connection: chosen.name },
      begin,
    };
  },
};
