import type { BroadcastEvent, BroadcastProperty } from '../../../checkers/index.js';
import { chance } from '../random-history.js';

export const NODES: readonly string[] = ['a', 'b', 'c'];

/**
 * Generates a random broadcast trace for a few nodes. `care` is the probability that a node delivers the correct next
 * message rather than an arbitrary one.
 */
export function randomBroadcasts(seed: number, care = 0): BroadcastEvent[] {
  const random = chance(seed);
  const below = (n: number): number => Math.floor(random() * n);
  const sent: string[] = [];
  const next = new Map<string, number>();
  return Array.from({ length: 4 + below(9) }, (_, i): BroadcastEvent => {
    const node = NODES[below(3)]!;
    const kind = random();
    if (kind < 0.05) return { type: 'crash', node };
    if (kind < 0.35) {
      sent.push(`m${i}`);
      return { type: 'broadcast', node, message: `m${i}` };
    }
    const place = next.get(node) ?? 0;
    if (care === 0 || place >= sent.length || random() > care)
      return { type: 'deliver', node, message: `m${below(8)}` };
    next.set(node, place + 1);
    return { type: 'deliver', node, message: sent[place]! };
  });
}

/** Evaluates Hadzilacos and Toueg's definitions directly, over all pairs of messages. */
export function keptByDefinition(events: readonly BroadcastEvent[], property: BroadcastProperty): boolean {
  const firstAt = (type: string, message: string, node?: string): number =>
    events.findIndex((e) => e.type === type && e.message === message && (node === undefined || e.node === node));
  const got = (node: string, message: string): number => firstAt('deliver', message, node);
  const messages = [...new Set(events.flatMap(({ message }) => (message === undefined ? [] : [message])))];
  const isCorrect = (node: string): boolean => !events.some((e) => e.type === 'crash' && e.node === node);
  const correct = NODES.filter(isCorrect);
  const among = property.startsWith('uniform') ? NODES : correct;
  const sender = (message: string): string | undefined => events[firstAt('broadcast', message)]?.node;
  // Message m precedes m' if the sender of m' had already broadcast or delivered m. The relation is transitive.
  const direct = (m: string, n: string): boolean => {
    const at = firstAt('broadcast', n);
    return at !== -1 && m !== n && events.some((e, i) => i < at && e.node === sender(n) && e.message === m);
  };
  const causes = (m: string, n: string, left = messages.length): boolean =>
    direct(m, n) || (left > 0 && messages.some((k) => direct(k, n) && causes(m, k, left - 1)));
  const before = (rule: (m: string, n: string) => boolean): boolean =>
    messages.every((m) =>
      messages.every(
        (n) =>
          m === n ||
          !rule(m, n) ||
          among.every((node) => got(node, n) === -1 || (got(node, m) !== -1 && got(node, m) < got(node, n))),
      ),
    );
  switch (property) {
    case 'validity':
      return messages.every((m) => sender(m) === undefined || !isCorrect(sender(m)!) || got(sender(m)!, m) !== -1);
    case 'agreement':
    case 'uniform agreement':
      return messages.every(
        (m) => !among.some((node) => got(node, m) !== -1) || correct.every((node) => got(node, m) !== -1),
      );
    case 'integrity':
    case 'uniform integrity':
      return events.every(
        (e, i) =>
          e.type !== 'deliver' ||
          !among.includes(e.node) ||
          (firstAt('broadcast', e.message!) !== -1 &&
            firstAt('broadcast', e.message!) < i &&
            got(e.node, e.message!) === i),
      );
    case 'total order':
    case 'uniform total order':
      return among.every((p) =>
        among.every((q) =>
          messages.every((m) =>
            messages.every((n) => {
              const both = [got(p, m), got(p, n), got(q, m), got(q, n)];
              return both.includes(-1) || got(p, m) < got(p, n) === got(q, m) < got(q, n);
            }),
          ),
        ),
      );
    case 'FIFO order':
    case 'uniform FIFO order':
      return before(
        (m, n) =>
          sender(m) !== undefined && sender(m) === sender(n) && firstAt('broadcast', m) < firstAt('broadcast', n),
      );
    case 'causal order':
    case 'uniform causal order':
      return before((m, n) => causes(m, n));
  }
}
