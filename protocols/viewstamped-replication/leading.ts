import type { MessageOfType } from '../../engine/index.js';
import { sendToOthers } from './group.js';
import { opNumber } from './log.js';
import type { Entry, Replica, ViewstampedReplication } from './shape.js';

// The primary's state at the start of a view, and the messages that it retransmits until its backups respond.

export function startLeading(replica: Replica): void {
  const { volatile } = replica;
  volatile.viewStart = opNumber(volatile);
  volatile.opNumberAtHeartbeat = volatile.viewStart;
  volatile.prepared = [];
  volatile.leases.clear();
  volatile.early.clear();
  volatile.behind = null;
}

/**
 * Section 4.1, step 6: sends COMMIT to all backups. Also resends the last PREPARE to any backup that has not yet
 * acknowledged a request sent before the previous heartbeat. Deviation: COMMIT is sent even if the primary is not idle.
 */
export function sendHeartbeats(replica: Replica): void {
  const { volatile } = replica;
  const { epochNumber: e, viewNumber: v, commitNumber: k, opNumberAtHeartbeat, prepared } = volatile;
  sendToOthers(replica, { type: 'Commit', e, v, k, sentAt: replica.monotonic() });
  const last = volatile.log.at(-1);
  if (last !== undefined && k < opNumberAtHeartbeat) {
    for (const other of volatile.configuration) {
      const n = prepared.find(({ backup }) => backup === other)?.n ?? 0;
      if (other !== replica.id && n < opNumberAtHeartbeat) replica.send(other, prepareMessage(replica, last));
    }
  }
  volatile.opNumberAtHeartbeat = opNumber(volatile);
}

export function prepareMessage({ volatile }: Replica, m: Entry): MessageOfType<ViewstampedReplication, 'Prepare'> {
  const { epochNumber: e, viewNumber: v, commitNumber: k } = volatile;
  return { type: 'Prepare', e, v, m, n: m.opNumber, k };
}
