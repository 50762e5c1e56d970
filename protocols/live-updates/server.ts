import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import type { Endpoint, LiveUpdates } from './shape.js';

/** Appends an update to the feed, and sends it to the devices that are listening. */
export function publish(node: Endpoint, request: string, key: string | null): void {
  const { volatile, options } = node;
  const { feed } = node.durable;
  const sequence = ++feed.cursor;
  feed.updates.push({ sequence, request, key });
  if (feed.updates.length > options.retainedMax) feed.updates.shift();
  node.mark('published', { sequence });
  for (const device of [...volatile.listeners]) respond(node, device, sequence - 1);
}

/**
 * A poll is answered at once, and a long poll is held until there is an update (RFC 6202, section 2.1). A WebSocket
 * gets the updates that it has missed, and then stays open (RFC 6455, section 1.2).
 *
 * Only the device knows what it has received. For example, the server sends update 7 and the connection breaks before
 * the update arrives. The next request says `after: 6`, so update 7 is sent again.
 */
export function onGet(node: Endpoint, message: MessageOfType<LiveUpdates, 'Get'>, device: NodeId): void {
  const { volatile, options } = node;
  const { feed } = node.durable;
  let { after } = message;
  if (node.bug('trusts-sent-updates')) after = volatile.sentUpTo.get(device) ?? after;
  if (node.bug('subscribes-without-cursor') && options.transport === 'websocket') after = feed.cursor;
  if (options.transport !== 'polling') volatile.listeners.add(device);
  if (options.transport === 'long-polling' && after >= feed.cursor)
    node.setTimer('hold', ms(options.holdMs), device, device);
  else respond(node, device, after);
}

/** Sends a device the updates that follow the sequence number `after`. A response ends a long poll. */
export function respond(node: Endpoint, device: NodeId, after: number): void {
  const { cursor, updates } = node.durable.feed;
  const missed = Math.max(0, cursor - after);
  if (missed > updates.length) node.send(device, { type: 'Gone', cursor });
  else node.send(device, { type: 'Updates', updates: updates.slice(updates.length - missed) });
  node.volatile.sentUpTo.set(device, cursor);
  if (node.options.transport === 'long-polling') dropListener(node, device);
}

export function dropListener(node: Endpoint, device: NodeId): void {
  node.volatile.listeners.delete(device);
  node.cancelTimer('hold', device);
}
