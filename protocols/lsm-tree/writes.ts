import { clone } from '../../engine/index.js';
import { applyCommand, readKey, type KeyValueData } from '../parts/key-value.js';
import { copySessions, rememberResult, sessionState } from '../parts/sessions.js';
import { copyValue } from '../parts/values.js';
import { lookUp } from './reads.js';
import type { LogRecord, Store, Update } from './shape.js';
import { copyEntry } from './tables.js';

/** Executes an update, or stalls it if the memtable is full and the previous one has not been flushed yet. */
export function onUpdate(node: Store, update: Update): void {
  const { stalled } = node.volatile;
  if (!isMemtableFull(node)) return execute(node, update);
  if (stalled.length >= node.options.stalledMax) return node.fail(update.ref, 'overloaded');
  node.mark('stalled', undefined, 'the memtable is full, and the previous one has not been flushed yet');
  stalled.push(clone(update));
}

/** Makes room after a flush or a restart, and executes the stalled updates that fit. */
export function resumeUpdates(node: Store): void {
  const { stalled } = node.volatile;
  freezeIfFull(node);
  while (stalled.length > 0 && !isMemtableFull(node)) execute(node, stalled.shift()!);
}

/** Appends an update to the log and applies it. The engine holds the reply until the log record is synced. */
function execute(node: Store, { ref, command, session }: Update): void {
  const { durable, volatile } = node;
  const state = session === null ? 'new' : sessionState(volatile.sessions, session);
  if (state !== 'new')
    return node.reply(ref, state === 'repeated' ? volatile.sessions.get(session!.client)!.result : null);
  const { key } = command;
  // A plain write does not look for the old value, which is what makes writes cheap in an LSM tree.
  const data: KeyValueData = new Map(command.op === 'write' ? [] : [[key, lookUp(node, key)]]);
  const result = applyCommand(data, command);
  const sequence = volatile.sequence + 1;
  const entry = result === false ? null : { key, value: readKey(data, key), sequence };
  const record = { sequence, entry, session: session && { ...session }, result };
  durable.log.push(record);
  applyRecord(node, record);
  volatile.counters.updates += 1;
  freezeIfFull(node);
  node.reply(ref, result);
}

/** Applies a log record to the memtable and to the session table. */
export function applyRecord({ volatile, options }: Store, { sequence, entry, session, result }: LogRecord): void {
  volatile.sequence = sequence;
  if (entry !== null) volatile.memtable.set(entry.key, copyEntry(entry));
  if (session !== null) rememberResult(volatile.sessions, session, copyValue(result), sequence, options.sessionsMax);
}

/** Counts updates rather than keys, so that overwriting one key cannot make the log grow without limit. */
function isMemtableFull({ durable, volatile, options }: Store): boolean {
  return volatile.sequence - (volatile.frozen?.sequence ?? durable.manifest.flushedSequence) >= options.memtableSize;
}

function freezeIfFull(node: Store): void {
  const { volatile } = node;
  if (volatile.frozen !== null || !isMemtableFull(node)) return;
  const { memtable, sequence, sessions } = volatile;
  volatile.frozen = { entries: memtable, sequence, sessions: copySessions(sessions) };
  volatile.memtable = new Map();
}
