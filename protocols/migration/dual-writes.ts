import { type DeepReadonly, type RequestOutcome } from '../../engine/index.js';
import type { KeyValueCommand, KeyValueDatum } from '../parts/key-value.js';
import {
  callStore,
  otherStore,
  primaryIn,
  storesIn,
  type MigrationNode,
  type PendingRequest,
  type Store,
} from './shape.js';

/*
 * Dual writes, as applications usually implement them: update the primary store, and then try to repeat the update in
 * the other one. Nothing orders the second writes or remembers those that fail (Kleppmann).
 */

export function beginDualWrite(node: MigrationNode, operation: PendingRequest): void {
  if (operation.command.op !== 'read') node.volatile.dualWrites++;
  callStore(node, primaryIn(node.durable.phase), operation.command, { step: 'first', operation }, operation.session);
}

export function onFirstResult(
  node: MigrationNode,
  store: Store,
  operation: DeepReadonly<PendingRequest>,
  result: RequestOutcome,
): void {
  const { ref, command, session } = operation;
  const { key } = command;
  if (command.op === 'read') return node.relay(ref, result);
  const hasChanged = result.outcome === 'ok' && (command.op !== 'cas' || result.value === true);
  if (!hasChanged || !storesIn(node.durable.phase).includes(otherStore(store))) return finish(node, ref, result);
  const second: KeyValueCommand = command.op === 'cas' ? { op: 'write', key, value: command.to } : command;
  callStore(
    node,
    otherStore(store),
    second,
    { step: 'second', ref, key, result: result.value as KeyValueDatum },
    session,
  );
}

/** The primary store has the update, so the client gets a success whatever happened in the other store. */
export function onSecondResult(
  node: MigrationNode,
  { ref, key, result }: DeepReadonly<{ ref: string; key: string; result: KeyValueDatum }>,
  { outcome }: RequestOutcome,
): void {
  if (outcome !== 'ok') node.mark('second-write-failed', key);
  finish(node, ref, { outcome: 'ok', value: result });
}

function finish(node: MigrationNode, ref: string, outcome: RequestOutcome): void {
  node.volatile.dualWrites--;
  node.relay(ref, outcome);
}

/** Copies a key for the backfill. The copy is not ordered with concurrent dual writes of that key. */
export function copyDirectly(node: MigrationNode, key: string): void {
  node.volatile.copying++;
  callStore(node, 'old', { op: 'read', key }, { step: 'copy-read', key });
}

export function onCopyRead(node: MigrationNode, key: string, result: RequestOutcome): void {
  if (result.outcome !== 'ok') node.volatile.copying--;
  else callStore(node, 'new', { op: 'write', key, value: result.value as KeyValueDatum }, { step: 'copy-write', key });
}

export function onCopyWritten(node: MigrationNode, key: string, { outcome }: RequestOutcome): void {
  node.volatile.copying--;
  if (outcome !== 'ok') return;
  node.durable.uncopied.delete(key);
  node.mark('copied', key);
}
