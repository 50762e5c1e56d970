import type { RequestRef } from '../../engine/index.js';
import { applyCommand, type KeyValueResult } from '../parts/key-value.js';
import { rememberResult } from '../parts/sessions.js';
import { beginEpoch } from './epochs.js';
import { entryAt, opNumber, takeCheckpoint } from './log.js';
import type { Entry, Replica, ViewstampedReplication } from './shape.js';

/**
 * Section 4.1, steps 5 and 7: executes the committed requests up to k in order, stopping at the end of the log. Results
 * are stored in the client-table and sent to the clients waiting at this replica.
 */
export function executeUpTo(replica: Replica, k: number): void {
  const { volatile } = replica;
  const last = Math.min(k, opNumber(volatile));
  while (volatile.commitNumber < last) {
    const entry = entryAt(volatile, volatile.commitNumber + 1);
    if (entry === undefined) break;
    volatile.commitNumber = entry.opNumber;
    answer(replica, entry.opNumber, execute(replica, entry));
  }
  takeCheckpoint(replica);
}

function execute(replica: Replica, entry: Entry): KeyValueResult {
  const { volatile, options } = replica;
  const { command, session, opNumber } = entry;
  // Duplicates are filtered on arrival (client.ts), so the log contains each request once.
  const result = command.op === 'reconfigure' ? null : applyCommand(volatile.machine.data, command);
  if (session !== null) {
    rememberResult(volatile.machine.sessions, session, result, opNumber, options.sessionsMax);
    if (volatile.underWay.get(session.client)?.opNumber === opNumber) volatile.underWay.delete(session.client);
  }
  if (command.op === 'reconfigure') beginEpoch(replica, entry.opNumber, command.configuration);
  else if (opNumber === volatile.recoverAfter) volatile.recoverAfter = null; // A later view replaced the reconfiguration.
  return result;
}

function answer(replica: Replica, n: number, result: KeyValueResult): void {
  const { waiting } = replica.volatile;
  const ref = waiting.get(n);
  if (ref === undefined) return;
  waiting.delete(n);
  replica.reply(ref as RequestRef<ViewstampedReplication, 'cas'>, result as boolean);
}
