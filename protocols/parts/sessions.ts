import type { Plain, Session } from '../../engine/index.js';
import { copyValue } from './values.js';

/**
 * A replicated state machine's record of one client, used to deduplicate retries (Ongaro's thesis, section 6.3). It is
 * part of the replicated state, so it is identical on every replica and is included in snapshots.
 */
export interface SessionRecord<Result> {
  /** The sequence number of this client's last applied operation. */
  sequence: number;
  /** The result of that operation. */
  result: Result;
  /** The log index of that operation. */
  usedAt: number;
}

/** Returns an ID for a command that stays the same across the client's retries. */
export function commandName(session: Session | null, ref: string | null): string {
  return session === null ? `request ${ref}` : `${session.client} ${session.sequence}`;
}

export type SessionTable<Result> = Map<string, SessionRecord<Result>>;

/**
 * The status of a command within its client's session.
 * - `new`: the command has not been applied yet.
 * - `repeated`: the command has been applied, and the session record holds its result.
 * - `stale`: the client has since sent a later command and is no longer waiting for this one.
 */
export type SessionState = 'new' | 'repeated' | 'stale';

export function sessionState<R>(table: SessionTable<R>, session: Session): SessionState {
  const record = table.get(session.client);
  if (record === undefined || session.sequence > record.sequence) return 'new';
  return session.sequence === record.sequence ? 'repeated' : 'stale';
}

/**
 * Records the result of a session's operation. With more than `sessionsMax` clients, the least recently active session
 * is evicted. Recency is measured by log index, so every replica evicts the same session. If that client retries, its
 * command runs again.
 */
export function rememberResult<R>(
  table: SessionTable<R>,
  session: Session,
  result: R,
  position: number,
  sessionsMax: number,
): void {
  table.set(session.client, { sequence: session.sequence, result, usedAt: position });
  if (table.size > sessionsMax) forgetOldest(table);
}

function forgetOldest<R>(table: SessionTable<R>): void {
  let oldest: string | null = null;
  let usedAt = Infinity;
  for (const [client, record] of table) {
    if (record.usedAt < usedAt) {
      oldest = client;
      usedAt = record.usedAt;
    }
  }
  if (oldest !== null) table.delete(oldest);
}

/** Returns a deep copy of a session table. */
export function copySessions<R extends Plain>(table: ReadonlyMap<string, Readonly<SessionRecord<R>>>): SessionTable<R> {
  const copy: SessionTable<R> = new Map();
  for (const [client, { sequence, result, usedAt }] of table) {
    copy.set(client, { sequence, result: copyValue(result), usedAt });
  }
  return copy;
}
