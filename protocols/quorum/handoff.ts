import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { ringName, sendMembership } from './membership.js';
import { collectTombstones, dropHint, keep } from './replica.js';
import type { Entry, Quorum, QuorumNode } from './shape.js';
import { dotsOf } from './versions.js';

/** Dynamo, 4.6: a node periodically tries to deliver its hints. */
export function onHandoffTimer(node: QuorumNode): void {
  const { durable, options } = node;
  node.setTimer('handoff', ms(options.handoffMs));
  // Hints are also used to transfer keys after a ring change, so they must then be delivered even if hinted handoff is
  // off.
  const offers = options.hintedHandoff || durable.membership!.number > 1;
  if (offers) for (const to of [...durable.hints.keys()]) offer(node, to);
  collectTombstones(node);
}

function offer(node: QuorumNode, to: NodeId): void {
  const kept = node.durable.hints.get(to)!;
  const entries: Entry[] = [];
  for (const [key, versions] of kept) {
    if (entries.length === node.options.batchMax) break;
    entries.push({ key, versions });
  }
  node.send(to, { type: 'Handoff', ring: ringName(node), entries });
  if (node.bug('forgets-hint-at-once')) dropAll(node, to, entries);
}

function dropAll(node: QuorumNode, to: NodeId, entries: readonly Entry[]): void {
  for (const { key, versions } of entries) dropHint(node, to, key, dotsOf(versions));
}

/**
 * Accepts a handoff only if both nodes have the same ring. Otherwise n1 could hand x to n6 while n6 hands x to n1, and
 * each would delete its copy after the other's acknowledgement.
 */
export function onHandoff(node: QuorumNode, message: MessageOfType<Quorum, 'Handoff'>, from: NodeId): void {
  const { ring, entries } = message;
  if (ring !== ringName(node) && !node.bug('ignores-ring-of-handoff')) return sendMembership(node, from);
  node.volatile.touched = [];
  for (const { key, versions } of entries) keep(node, key, versions);
  node.send(from, {
    type: 'HandedOff',
    ring,
    entries: entries.map(({ key, versions }) => ({ key, dots: dotsOf(versions) })),
  });
}

/**
 * Deletes the transferred versions from a hint, keeping any versions that were added in the meantime (Dynamo, section
 * 4.6). An acknowledgement from an earlier ring is ignored, because its sender may since have left and handed its keys
 * back.
 */
export function onHandedOff(node: QuorumNode, message: MessageOfType<Quorum, 'HandedOff'>, from: NodeId): void {
  const { ring, entries } = message;
  if (ring !== ringName(node) && !node.bug('ignores-ring-of-handoff')) return;
  if (!node.durable.hints.has(from)) return;
  for (const { key, dots } of entries) dropHint(node, from, key, dots);
  node.mark('handed-off', { to: from, keys: entries.length });
}
