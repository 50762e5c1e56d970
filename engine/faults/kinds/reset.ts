import type { Endpoint } from '../../kernel/numbers.js';
import type { NetworkFaultKind } from '../fault-kind.js';
import type { NodeSelector } from '../node-selector.js';

type ResetFault = {
  readonly from?: NodeSelector;
  readonly to?: NodeSelector;
  readonly keep?: number;
  readonly connection?: string;
};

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
    connection: { type: 'name', description: 'The connection to prefer, named as in a trace: web#3' },
  },
  caption: ({ from, to, keep }, { isEnd }) =>
    `A connection from ${from as string} to ${to as string} ${isEnd ? 'was reset' : `is reset${keptInWords(keep)}`}`,
  draw: ({ random, target }) => ({ from: target, keep: random.pick([0, 0.5, 1]) }),
  simplify: ({ keep = 0 }) =>
    (keep === 0 ? [] : keep === 0.5 || keep === 1 ? [0] : [0, 0.5]).map((one) => ({ keep: one })),
  prepare(fault, { select, nameOf, connections, hasMessage }) {
    const matcher = (selector?: NodeSelector): ((end: Endpoint) => boolean) => {
      const ends = selector === undefined ? undefined : select(selector);
      return (end) => ends?.includes(end) ?? true;
    };
    const [isFrom, isTo] = [matcher(fault.from), matcher(fault.to)];
    // If the message's connection has gone, a fault without selectors must not hit an unrelated one.
    const needsTrigger = hasMessage && (fault.from ?? fault.to) === undefined;
    const open = connections().filter(({ from, to }) => isFrom(from) && isTo(to));
    const chosen =
      open.find(({ isTrigger }) => isTrigger) ??
      (needsTrigger ? undefined : (open.find(({ name }) => name === fault.connection) ?? open[0]));
    if (chosen === undefined) {
      const sentence = 'reset: no such connection is open';
      return { sentence, unmatched: sentence, endpoints: [], resolved: {}, begin: () => null };
    }
    const [from, to] = [nameOf(chosen.from), nameOf(chosen.to)];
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
