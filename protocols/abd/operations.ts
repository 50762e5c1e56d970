import { ms, type Message, type MessageOfType, type NodeId, type RequestRef } from '../../engine/index.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import { copyValue } from '../parts/values.js';
import { isHigher, store } from './replica.js';
import type { Abd, AbdNode, AbdOperation, OperationId } from './shape.js';
import type { Tag } from './tag.js';

// -- Client requests --

/** Starts a read, which queries a majority and then writes back the newest value found. */
export function onRead(node: AbdNode, ref: RequestRef<Abd, 'read'>, key: string): void {
  begin(node, ref, 'read', key, null);
}

/**
 * Starts a write, which queries a majority for the highest tag and then stores the value with a higher tag. A single
 * writer skips the query, because it issued the highest tag itself.
 */
export function onWrite(node: AbdNode, ref: RequestRef<Abd, 'write'>, key: string, value: KeyValueDatum): void {
  const { writer } = node.options;
  if (writer !== null && writer !== node.id)
    return node.redirect(ref, node.members.find((id) => id === writer) ?? null);
  begin(node, ref, 'write', key, value);
}

/**
 * Rejects a read-modify-write request. Registers have consensus number 1, so they cannot implement such an operation
 * wait-free.
 */
export function refuse(node: AbdNode, ref: RequestRef<Abd>, what: string): void {
  node.fail(ref, `a register cannot ${what}: its consensus number is 1`);
}

function begin(
  node: AbdNode,
  ref: RequestRef<Abd>,
  kind: AbdOperation['kind'],
  key: string,
  value: KeyValueDatum,
): void {
  const { volatile, options } = node;
  if (volatile.operations.size >= options.pendingMax) return node.fail(ref, 'overloaded');
  const startedAt = node.monotonic();
  const operation: AbdOperation = {
    kind,
    key,
    ref,
    phase: 'query',
    tag: null,
    value,
    repliers: [],
    startedAt,
    sentAt: startedAt,
  };
  volatile.begun += 1;
  volatile.operations.set(volatile.begun, operation);
  if (volatile.operations.size === 1) node.setTimer('again', ms(options.retransmitMs));
  if (kind === 'write' && (options.writer !== null || node.bug('writes-without-query'))) {
    operation.tag = node.durable.registers.get(key)?.tag ?? null;
    update(node, volatile.begun, operation);
  } else {
    ask(node, volatile.begun, operation, node.members);
  }
}

// -- Phase 1: query a majority for the highest tag --

export function onQueryReply(node: AbdNode, message: MessageOfType<Abd, 'QueryReply'>, from: NodeId): void {
  const operation = operationOf(node, message.operation, 'query', from);
  if (operation === null) return;
  if (isHigher(node, message.tag, operation.tag)) {
    operation.tag = message.tag;
    if (operation.kind === 'read') operation.value = message.value;
  }
  if (!isMajority(node, operation)) return;
  const { number } = message.operation;
  if (operation.kind === 'write') return update(node, number, operation);
  // If no replica in the quorum has a value, there is nothing to write back.
  if (operation.tag === null || node.bug('reads-without-write-back')) return complete(node, number, operation);
  propagate(node, number, operation);
}

function update(node: AbdNode, number: number, operation: AbdOperation): void {
  const tag = nextTag(node, operation.tag);
  operation.tag = tag;
  // A single writer skips the query phase, so it must remember its highest tag across crashes. It therefore stores the
  // value locally before sending it to the other replicas.
  if (node.options.writer !== null) store(node, operation.key, { tag, value: copyValue(operation.value) });
  propagate(node, number, operation);
}

/**
 * Returns a tag that is higher than the tag of any completed write. Tags are unique even for concurrent writes on one
 * node.
 */
function nextTag(node: AbdNode, highest: Tag | null): Tag {
  const { durable, volatile, id } = node;
  if (node.bug('reuses-tags')) return { seq: (highest?.seq ?? 0) + 1, node: id, life: 0 };
  volatile.issued = Math.max(volatile.issued, highest?.seq ?? 0) + 1;
  return { seq: volatile.issued, node: id, life: durable.life };
}

// -- Phase 2: store the value on a majority --

function propagate(node: AbdNode, number: number, operation: AbdOperation): void {
  operation.phase = 'update';
  operation.repliers = [];
  operation.sentAt = node.monotonic();
  ask(node, number, operation, node.members);
}

export function onUpdateReply(node: AbdNode, message: MessageOfType<Abd, 'UpdateReply'>, from: NodeId): void {
  const operation = operationOf(node, message.operation, 'update', from);
  if (operation !== null && isMajority(node, operation)) complete(node, message.operation.number, operation);
}

function complete(node: AbdNode, number: number, { kind, key, tag, value, ref }: AbdOperation): void {
  const { volatile } = node;
  volatile.operations.delete(number);
  if (kind === 'read') return node.reply(ref as RequestRef<Abd, 'read'>, value);
  if (tag !== null) volatile.lastCompleted = { key, tag };
  volatile.completed += 1;
  node.reply(ref as RequestRef<Abd, 'write'>, null);
}

// -- Shared by both phases --

function ask(node: AbdNode, number: number, operation: AbdOperation, replicas: readonly NodeId[]): void {
  const { key, tag, value, phase } = operation;
  const id: OperationId = { life: node.durable.life, number };
  const message: Message<Abd> =
    phase === 'update' && tag !== null
      ? { type: 'Update', operation: id, key, tag, value }
      : { type: 'Query', operation: id, key };
  for (const replica of replicas) node.send(replica, message);
}

/** Records the sender of a reply and returns the matching operation. Returns null for a late or duplicated reply. */
function operationOf(
  node: AbdNode,
  { life, number }: OperationId,
  phase: AbdOperation['phase'],
  from: NodeId,
): AbdOperation | null {
  if (life !== node.durable.life && !node.bug('counts-replies-of-earlier-lives')) return null;
  const operation = node.volatile.operations.get(number);
  if (operation === undefined || operation.phase !== phase) return null;
  if (operation.repliers.includes(from) && !node.bug('counts-replies-not-repliers')) return null;
  operation.repliers.push(from);
  return operation;
}

function isMajority(node: AbdNode, { repliers }: AbdOperation): boolean {
  return repliers.length > node.members.length / 2;
}

/**
 * Retransmits to replicas that have not replied. The papers assume reliable links, but this network can lose messages.
 */
export function onRetransmitTimer(node: AbdNode): void {
  const { volatile, options } = node;
  const now = node.monotonic();
  for (const [number, operation] of volatile.operations) {
    if (now - operation.startedAt >= ms(options.giveUpMs)) {
      giveUp(node, number, operation);
    } else if (now - operation.sentAt >= ms(options.retransmitMs)) {
      operation.sentAt = now;
      const silent = node.members.filter((member) => !operation.repliers.includes(member));
      ask(node, number, operation, silent);
    }
  }
  if (volatile.operations.size > 0) node.setTimer('again', ms(options.retransmitMs));
}

/**
 * Abandons an operation. A write that has reached its update phase may still take effect, so it cannot be reported as
 * failed, and its client gets no reply.
 */
function giveUp(node: AbdNode, number: number, { kind, phase, ref }: AbdOperation): void {
  node.mark('gave-up');
  node.volatile.operations.delete(number);
  if (kind === 'read' || phase === 'query') node.fail(ref, 'no majority answers');
}
