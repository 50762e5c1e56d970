import type { NodeId } from '../../engine/index.js';
import { executeUpTo } from './execution.js';
import { primaryOf } from './group.js';
import { opNumber } from './log.js';
import type { Replica } from './shape.js';

// Entering a view, and acknowledging prepared requests to the primary.

/** Enters a view with status normal. The replica must already have that view's log. */
export function enterView(replica: Replica, v: number): void {
  const { volatile } = replica;
  volatile.status = 'normal';
  volatile.viewNumber = v;
  volatile.lastNormalView = v;
  volatile.waiting.clear();
  volatile.timerResetAt = replica.monotonic();
}

/**
 * Called on a backup that has just adopted its view's log. Executes the requests up to commit-number k, and sends
 * PREPAREOK for the uncommitted requests.
 */
export function settle(replica: Replica, k: number): void {
  const { volatile } = replica;
  volatile.behind = null;
  volatile.early.clear();
  if (opNumber(volatile) > k) sendPrepareOk(replica, primaryOf(volatile, volatile.viewNumber));
  executeUpTo(replica, k);
}

export function sendPrepareOk(replica: Replica, primary: NodeId): void {
  const { epochNumber: e, viewNumber: v } = replica.volatile;
  replica.send(primary, { type: 'PrepareOk', e, v, n: opNumber(replica.volatile) });
}
