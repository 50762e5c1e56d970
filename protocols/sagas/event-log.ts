import { type MessageOfType, ms, type NodeId, type Request } from '../../engine/index.js';
import type { Site } from './outbox.js';
import type { SaleEvent, Sagas, Sales } from './shape.js';

/*
 * Event sourcing. The orders service appends every change to an event log. The view is derived from that log and can be
 * rebuilt by replaying it.
 */

export const NO_SALES: Sales = { waiting: 0, sold: 0 };

export function apply(sales: Map<string, Sales>, { kind, item, amount }: SaleEvent): void {
  const { waiting, sold } = sales.get(item) ?? NO_SALES;
  if (kind === 'ordered') sales.set(item, { waiting: waiting + amount, sold });
  else sales.set(item, { waiting: waiting - amount, sold: kind === 'confirmed' ? sold + amount : sold });
}

/** Appends an event. When the log is full, its older half is folded into a snapshot. */
export function record(node: Site, event: SaleEvent): void {
  const { log } = node.durable.database;
  log.events.push(event);
  if (log.events.length <= node.options.logLength) return;
  const old = log.events.splice(0, Math.ceil(log.events.length / 2));
  for (const one of old) apply(log.sales, one);
  log.folded += old.length;
}

export function onFollow(node: Site, { after }: MessageOfType<Sagas, 'Follow'>, from: NodeId): void {
  const { folded, sales, events } = node.durable.database.log;
  if (after >= folded + events.length) return;
  if (after < folded) node.send(from, { type: 'Feed', after: folded, sales: new Map(sales), events: [...events] });
  else node.send(from, { type: 'Feed', after, sales: null, events: events.slice(after - folded) });
}

export function onPoll(node: Site): void {
  node.send(node.members[0]!, { type: 'Follow', after: node.volatile.view.position });
  node.setTimer('poll', ms(node.options.pollMs));
}

/**
 * Applies new events to the view. A late response may contain events that the view has already applied; they are
 * skipped. A response to a poll sent before a crash may start beyond the view's position; it is ignored unless it
 * includes a snapshot.
 */
export function onFeed(node: Site, { after, sales, events }: MessageOfType<Sagas, 'Feed'>): void {
  const { view } = node.volatile;
  if (after > view.position) {
    if (sales === null) return;
    view.position = after;
    view.sales = new Map(sales);
    node.mark('snapshot', { after });
  }
  const known = node.bug('counts-again') ? 0 : view.position - after;
  for (const event of events.slice(known)) apply(view.sales, event);
  view.position = Math.max(view.position, after + events.length);
}

export function onRead(node: Site, { ref, args }: Request<Sagas, 'read'>): void {
  node.reply(ref, node.volatile.view.sales.get(args.item) ?? NO_SALES);
}
