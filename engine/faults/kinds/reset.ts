import { chosenConnection, CONNECTION_FIELD, type ConnectionChoice } from '../chosen-connection.js';
import type { NetworkFaultKind } from '../fault-kind.js';

type ResetFault = ConnectionChoice & { readonly keep?: number };

/** Resets one connection, as a proxy or a firewall does. Both ends keep running, and may connect again at once. */
export const reset: NetworkFaultKind<ResetFault> = {
  family: 'link',
  needsConnections: true,
  fields: {
    from: { type: 'selector' },
    to: { type: 'selector' },
    keep: {
      type: { min: 0, max: 1 },
      description: 'The fraction of the bytes in flight between programs that still arrive. Default: 0',
    },
    connection: CONNECTION_FIELD,
  },
  caption: ({ from, to, keep }, { isEnd }) =>
    `A connection from ${from as string} to ${to as string} ${isEnd ? 'was reset' : `is reset${keptInWords(keep)}`}`,
  ignores: ({ keep }, { hasPrograms }) => ({
    keep: !hasPrograms && keep !== 0 && 'handlers exchange whole messages, and a reset loses all that are in flight',
    connection: !hasPrograms && 'only the connections of programs have names',
  }),
  draw: ({ random, target }) => ({ from: target, keep: random.pick([0, 0.5, 1]) }),
  simplify: ({ keep = 0 }) =>
    (keep === 0 ? [] : keep === 0.5 || keep === 1 ? [0] : [0, 0.5]).map((one) => ({ keep: one })),
  prepare(fault, context) {
    const chosen = chosenConnection(fault, context);
    if (chosen === undefined) {
      const sentence = 'reset: no such connection is open';
      return { sentence, unmatched: sentence, endpoints: [], resolved: {}, begin: () => null };
    }
    const [from, to] = [context.nameOf(chosen.from), context.nameOf(chosen.to)];
    return {
      sentence: `reset a connection from ${from} to ${to}${keptInWords(fault.keep)}`,
      endpoints: [chosen.from, chosen.to],
      resolved: { from, to, ...(chosen.name !== undefined && { connection: chosen.name }) },
      begin: (event) => (chosen.reset(fault.keep ?? 0, event), null),
    };
  },
};

/** Describes `keep`, as the end of a sentence. */
export function keptInWords(keep = 0): string {
  return keep === 0 ? '' : ` after ${keep === 1 ? '' : `${Math.round(keep * 1000) / 10} % of `}the bytes in flight`;
}
