import type { MessageOfType, Node, NodeId } from '../../engine/index.js';
import type { SagaMessage, SagaPayload, OutboxEntry, Sagas } from './shape.js';

/*
 * Messaging between services, with a transactional outbox. A message stays in the outbox until it is acknowledged. The
 * receiver processes each message exactly once, by storing its effect, its sequence number and any follow-up messages
 * in one disk write.
 */

export type Site = Node<Sagas>;

function outboxOf({ options, durable, volatile }: Site): OutboxEntry[] {
  return options.publishing === 'outbox' ? durable.database.outbox : volatile.outbox;
}

export function publish(node: Site, to: NodeId, news: SagaPayload): void {
  const { posted } = node.durable.database;
  const outbox = outboxOf(node);
  const letter: SagaMessage = { ...news, number: (posted.get(to) ?? 0) + 1 };
  const before = outbox.findLast((one) => one.to === to);
  posted.set(to, letter.number);
  outbox.push({ to, letter });
  node.send(to, { ...letter, after: before?.letter.number ?? 0 });
}

/** Resends the outbox, because messages in flight are lost when a connection breaks. */
export function resendOutbox(node: Site, receiver?: NodeId): void {
  const last = new Map<NodeId, number>();
  for (const { to, letter } of outboxOf(node)) {
    if (receiver !== undefined && to !== receiver) continue;
    node.send(to, { ...letter, after: last.get(to) ?? 0 });
    last.set(to, letter.number);
  }
}

export function onTaken(node: Site, { number }: MessageOfType<Sagas, 'Taken'>, from: NodeId): void {
  const outbox = outboxOf(node);
  const left = outbox.filter(({ to, letter }) => to !== from || letter.number > number);
  if (left.length < outbox.length) outbox.splice(0, outbox.length, ...left);
}

type Handler<K extends SagaMessage['type']> = (node: Site, letter: MessageOfType<Sagas, K>, from: NodeId) => void;

/**
 * Wraps a handler so that it processes each message exactly once, in publication order.
 *
 * @param again the handler for duplicates, used by a planted bug.
 */
export function once<K extends SagaMessage['type']>(take: Handler<K>, again?: Handler<K>): Handler<K> {
  return (node, letter, from) => {
    const { taken } = node.durable.database;
    const last = taken.get(from) ?? 0;
    // The previous message was lost when a connection broke. The sender will resend both messages when it reconnects.
    if (letter.after > last) return;
    if (letter.number > last) {
      taken.set(from, letter.number);
      take(node, letter, from);
    } else {
      node.mark('came-again', { saga: letter.saga });
      again?.(node, letter, from);
    }
    node.send(from, { type: 'Taken', number: letter.number });
  };
}
