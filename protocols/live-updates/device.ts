import { ms, type MessageOfType } from '../../engine/index.js';
import { serverOf } from '../parts/devices.js';
import type { Endpoint, LiveUpdates } from './shape.js';

/**
 * Starts to follow the feed on a new connection. The first poll comes after a random delay, so that devices do not poll
 * in step.
 */
export function follow(node: Endpoint): void {
  const { transport, intervalMs } = node.options;
  if (transport === 'polling') node.setTimer('poll', node.random.integer('first-poll', 0, ms(intervalMs)));
  else get(node);
}

export function onPollTimer(node: Endpoint): void {
  get(node);
  node.setTimer('poll', ms(node.options.intervalMs));
}

function get(node: Endpoint): void {
  node.volatile.requests += 1;
  node.send(serverOf(node), { type: 'Get', after: node.durable.feed.cursor });
}

/** Polls overlap if the round trip is longer than their interval, so a response may repeat updates. */
export function onUpdates(node: Endpoint, message: MessageOfType<LiveUpdates, 'Updates'>): void {
  const { options } = node;
  const { feed } = node.durable;
  for (const update of message.updates) {
    if (update.sequence <= feed.cursor) continue;
    feed.cursor = update.sequence;
    feed.updates.push({ ...update });
    // Keep the largest possible response and the update before it, so that the invariant sees any gap between them.
    if (feed.updates.length > options.retainedMax + 1) feed.updates.shift();
    node.mark('delivered', { sequence: update.sequence });
  }
  if (options.transport === 'long-polling') get(node);
}

/** A device that has missed too many updates skips them. An application would now read all of its data again. */
export function onGone(node: Endpoint, { cursor }: MessageOfType<LiveUpdates, 'Gone'>): void {
  const { options } = node;
  const { feed } = node.durable;
  if (cursor > feed.cursor) {
    node.mark('reloaded', { skipped: cursor - feed.cursor }, 'the server no longer has the next update');
    node.durable.feed = { cursor, updates: [], reloadedAt: cursor };
  }
  if (options.transport === 'long-polling') get(node);
}
