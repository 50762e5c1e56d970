import { ms, type RequestOutcome, type Session } from '../../engine/index.js';
import { backoff } from '../parts/backoff.js';
import { copyValue } from '../parts/values.js';
import { giveUp, messagesOf, remove } from './queue.js';
import type { Broker, Message, MessageRef, OpenQueue } from './shape.js';

/** Starts every delivery that the prefetch limits allow (AMQP 0-9-1, basic.qos). Each handler ends by calling this. */
export function dispatch(node: Broker): void {
  for (const [name, open] of node.volatile.queues) {
    const { config, inFlight, backingOff } = open;
    if (config.to === undefined || (config.backoffPer === 'queue' && backingOff.size > 0)) continue;
    while (open.credit > 0) {
      const next = messagesOf(node, name).find(({ id }) => !inFlight.has(id) && !backingOff.has(id));
      if (next === undefined) break;
      deliver(node, open, config.to, next);
    }
  }
}

function deliver(node: Broker, open: OpenQueue, to: string, message: Message): void {
  const { name: queue, request, timeoutMs } = open.config;
  if (message.deliveryId === null || node.bug('new-id-per-attempt')) message.deliveryId = newDeliveryId(node, queue);
  const { id, key, value, deliveryId } = message;
  open.credit -= 1;
  open.inFlight.set(id, { ...deliveryId });
  const options = { to, timeout: ms(timeoutMs), session: { ...deliveryId } };
  node.call('subscribers', request, { key, value: copyValue(value) }, { queue, id }, options);
}

/**
 * A delivery ID is a session, so that stores and idempotency proxies recognize a retry. They ignore a sequence number
 * once they have seen a higher one from the same client: if messages 1 and 2 shared a client name and 2 arrived first,
 * 1 would be acknowledged without any effect. A message therefore takes the lowest slot that no other message in its
 * queue holds. Reusing the slots keeps the subscriber's session table small.
 */
function newDeliveryId(node: Broker, queue: string): Session {
  const taken = new Set<string>();
  for (const { deliveryId } of messagesOf(node, queue)) if (deliveryId !== null) taken.add(deliveryId.client);
  let slot = 1;
  while (taken.has(`${node.id}/${queue}/${slot}`)) slot += 1;
  return { client: `${node.id}/${queue}/${slot}`, sequence: ++node.durable.store.deliveries };
}

/**
 * A successful reply is the subscriber's basic.ack. A failure or a timeout is a basic.reject with requeue: the message
 * keeps its position, and is delivered again after a backoff until it has used up its attempts.
 */
export function onOutcome(node: Broker, result: RequestOutcome, { queue, id }: MessageRef): void {
  const open = node.volatile.queues.get(queue)!;
  const { config } = open;
  open.inFlight.delete(id);
  open.credit += 1;
  if (result.outcome === 'ok') {
    const { key, value } = remove(node, queue, id);
    node.durable.store.queues.get(queue)!.acknowledged += 1;
    return node.mark('acknowledged', { queue, key, value });
  }
  const message = messagesOf(node, queue).find((one) => one.id === id)!;
  const failures = ++message.failures;
  if (failures >= (config.attemptsMax ?? Infinity)) {
    if (node.bug('credits-twice')) open.credit += 1;
    return giveUp(node, queue, id, 'attempts');
  }
  node.mark('requeued', { queue, key: message.key, value: copyValue(message.value), reason: result.reason });
  const pause = backoff({ options: config, random: node.random }, failures - 1);
  if (pause === 0) return;
  open.backingOff.add(id);
  node.setTimer('backoff', pause, { queue, id }, `${id}`);
}

export function onBackoffEnd(node: Broker, { queue, id }: MessageRef): void {
  node.volatile.queues.get(queue)!.backingOff.delete(id);
}
