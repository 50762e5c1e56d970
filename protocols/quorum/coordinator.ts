import { ms, type MessageOfType, type NodeId, type RequestRef } from '../../engine/index.js';
import { NOTHING_SEEN, withDot, type CausalContext } from '../parts/causal-context.js';
import type { KeyValueDatum } from '../parts/key-value.js';
import { isSuspect, ownersOf, preferenceList } from './placement.js';
import { respondents } from './quorum-sets.js';
import { keepHint } from './replica.js';
import type {
  Level,
  QuorumOperation,
  Quorum,
  QuorumNode,
  ReadOperation,
  Version,
  Versions,
  WriteOperation,
} from './shape.js';
import { clockOf, contextOf, merge, sameVersions } from './versions.js';

/**
 * Returns the number of replies required for a consistency level, or the default `usual` if the request specifies no
 * level.
 */
export function neededFor(n: number, level: Level | undefined, usual: number): number {
  switch (level) {
    case undefined:
      return usual;
    case 'ONE':
      return 1;
    case 'QUORUM':
      return Math.floor(n / 2) + 1;
    case 'ALL':
      return n;
  }
}

export interface WriteRequest {
  readonly kind: WriteOperation['kind'];
  readonly ref: RequestRef<Quorum, 'write' | 'put'>;
  readonly key: string;
  readonly value: KeyValueDatum;
  /** The versions that the writer has seen, or null for a blind write. */
  readonly context: CausalContext | null;
  readonly consistency: Level | undefined;
}

/**
 * Starts a write (Dynamo, section 4.5). The coordinator creates the new version and its vector clock, and sends them to
 * the key's replicas. The write succeeds after W acknowledgements.
 */
export function beginWrite(node: QuorumNode, request: WriteRequest): void {
  const { kind, ref, key, value, consistency } = request;
  const context = request.context === null ? null : asContext(request.context);
  const version: Version = {
    value,
    dot: { actor: node.durable.actor!, counter: nextCounter(node, key) },
    context: context !== null && node.bug('forgets-context') ? NOTHING_SEEN : context,
    timestamp: node.wall(),
  };
  const owners = ownersOf(node, key);
  const needed = neededFor(node.options.n, consistency, node.options.w);
  const operation: WriteOperation = {
    kind,
    ref,
    key,
    needed,
    owners,
    version,
    answered: false,
    acknowledged: [],
    stored: [],
    standIns: new Map(),
  };
  node.volatile.begun = { ref, key, needed, version, context };
  begin(node, operation);
}

/** Converts a client's `context` argument, which the engine does not validate, to a record of arrays. */
function asContext(given: CausalContext): CausalContext {
  const context: Record<string, readonly number[]> = {};
  for (const actor in given) context[actor] = [...given[actor]!];
  return context;
}

/**
 * Returns this node's next counter for a key. The counter is synced to disk before the version is sent, so no two
 * versions of a key share a dot.
 */
function nextCounter(node: QuorumNode, key: string): number {
  const { counters } = node.durable;
  const counter = node.bug('keeps-counter') ? 1 : (counters.get(key) ?? 0) + 1;
  counters.set(key, counter);
  return counter;
}

export interface ReadRequest {
  readonly kind: ReadOperation['kind'];
  readonly ref: RequestRef<Quorum, 'read' | 'get'>;
  readonly key: string;
  readonly consistency: Level | undefined;
}

/** Starts a read (Dynamo, section 4.5). The coordinator queries all of the key's replicas and waits for R replies. */
export function beginRead(node: QuorumNode, { kind, ref, key, consistency }: ReadRequest): void {
  const needed = neededFor(node.options.n, consistency, node.options.r);
  node.volatile.begun = { ref, key, needed, version: null, context: null };
  begin(node, {
    kind,
    ref,
    key,
    needed,
    owners: ownersOf(node, key),
    answered: false,
    replies: new Map(),
    standIns: new Map(),
  });
}

function begin(node: QuorumNode, operation: QuorumOperation): void {
  const { volatile, options } = node;
  volatile.operations.set(operation.ref, operation);
  for (const owner of operation.owners) {
    // A replica that is suspected to be down is still contacted if no fallback node is available.
    const passed = options.sloppy && isSuspect(node, owner) && findStandIn(node, operation, owner);
    if (!passed) ask(node, operation, owner, null);
  }
  node.setTimer('replicas', ms(options.replicaTimeoutMs), { ref: operation.ref }, operation.ref);
  node.setTimer('request', ms(options.requestTimeoutMs), { ref: operation.ref }, operation.ref);
}

function ask(node: QuorumNode, operation: QuorumOperation, target: NodeId, hintFor: NodeId | null): void {
  const { ref, key } = operation;
  if (isRead(operation)) node.send(target, { type: 'Fetch', ref, key });
  else node.send(target, { type: 'Replicate', ref, key, version: operation.version, hintFor });
}

function isRead(operation: QuorumOperation): operation is ReadOperation {
  return operation.kind === 'read' || operation.kind === 'get';
}

/**
 * Sends the request to a fallback node in place of an unreachable replica (Dynamo, section 4.6). The fallback is the
 * next healthy node on the ring after the key's replicas. Returns false if there is no such node.
 */
function findStandIn(node: QuorumNode, operation: QuorumOperation, owner: NodeId): boolean {
  const { owners, standIns, silentStandIns = [] } = operation;
  const asked = [...standIns.values(), ...silentStandIns];
  const standIn = preferenceList(node, operation.key).find(
    (other) => !owners.includes(other) && !asked.includes(other) && !isSuspect(node, other),
  );
  if (standIn === undefined) return false;
  standIns.set(owner, standIn);
  node.mark('asked-stand-in', { owner, standIn });
  ask(node, operation, standIn, owner);
  return true;
}

/**
 * Handles the replicas and fallback nodes that have not replied in time. A fallback node that is asked now may be down
 * too, so the check repeats until the request has reached the first N healthy nodes (Dynamo, section 4.6).
 */
export function onReplicasTimer(node: QuorumNode, { ref }: { readonly ref: string }): void {
  const operation = node.volatile.operations.get(ref);
  if (operation === undefined) return;
  const unserved = unservedOwners(operation);
  for (const owner of unserved) replaceSilentNode(node, operation, owner);
  const awaitsStandIn = unserved.some((owner) => operation.standIns.has(owner));
  if (awaitsStandIn) node.setTimer('replicas', ms(node.options.replicaTimeoutMs), { ref }, ref);
}

/** Suspects the node that was last asked for `owner`. The request goes to the next fallback node, or becomes a hint. */
function replaceSilentNode(node: QuorumNode, operation: QuorumOperation, owner: NodeId): void {
  const { volatile, options } = node;
  const standIn = operation.standIns.get(owner);
  volatile.suspects.set(standIn ?? owner, node.monotonic() + ms(options.suspectMs));
  if (standIn !== undefined) {
    operation.standIns.delete(owner);
    operation.silentStandIns = [...(operation.silentStandIns ?? []), standIn];
  }
  if (options.sloppy && findStandIn(node, operation, owner)) return;
  // The replica may have been skipped on a suspicion that is no longer true.
  if (standIn !== undefined) ask(node, operation, owner, null);
  if (!isRead(operation) && options.hintedHandoff) keepHint(node, owner, operation.key, [operation.version]);
}

/** Returns the replicas for which neither the replica itself nor its fallback node has replied. */
function unservedOwners(operation: QuorumOperation): NodeId[] {
  const replied = respondents(operation);
  return operation.owners.filter(
    (owner) => !replied.some((id) => id === owner || id === operation.standIns.get(owner)),
  );
}

/** Times out a request. A read fails, but a write gets no reply because it may have taken effect. */
export function onRequestTimer(node: QuorumNode, { ref }: { readonly ref: string }): void {
  const operation = node.volatile.operations.get(ref);
  if (operation === undefined) return;
  if (isRead(operation)) {
    if (!operation.answered) node.fail(operation.ref, 'too few replicas answered');
    else if (node.options.readRepair) repair(node, operation);
  }
  end(node, operation);
}

function end(node: QuorumNode, operation: QuorumOperation): void {
  node.volatile.operations.delete(operation.ref);
  node.cancelTimer('replicas', operation.ref);
  node.cancelTimer('request', operation.ref);
}

export function onReplicated(node: QuorumNode, { ref }: MessageOfType<Quorum, 'Replicated'>, from: NodeId): void {
  const operation = node.volatile.operations.get(ref);
  if (operation === undefined || isRead(operation)) return;
  const counted = operation.acknowledged.includes(from) && !node.bug('counts-acknowledgements-not-replicas');
  // Fallback nodes are used only in a sloppy quorum, where their acknowledgements count towards W.
  if (!counted) operation.acknowledged.push(from);
  if (operation.owners.includes(from) && !operation.stored.includes(from)) operation.stored.push(from);
  if (!operation.answered && operation.acknowledged.length >= operation.needed) answerWrite(node, operation);
  if (operation.stored.length === operation.owners.length) end(node, operation);
}

function answerWrite(node: QuorumNode, operation: WriteOperation): void {
  const { ref, key, needed, version } = operation;
  operation.answered = true;
  node.volatile.answered = { ref, key, needed, versions: [version] };
  if (operation.kind === 'write') node.reply(ref as RequestRef<Quorum, 'write'>, null);
  else node.reply(ref as RequestRef<Quorum, 'put'>, { context: seenAfter(version) });
}

/** Returns the writer's new context: its previous context plus its own version, without any concurrent versions. */
function seenAfter(version: Version): CausalContext {
  return version.context === null ? withDot(NOTHING_SEEN, version.dot) : clockOf(version);
}

export function onFetched(node: QuorumNode, message: MessageOfType<Quorum, 'Fetched'>, from: NodeId): void {
  const operation = node.volatile.operations.get(message.ref);
  if (operation === undefined || !isRead(operation)) return;
  operation.replies.set(from, message.versions);
  const needed = node.bug('answers-with-first-reply') ? 1 : operation.needed;
  if (!operation.answered && operation.replies.size >= needed) answerRead(node, operation);
  if (!operation.answered || !operation.owners.every((owner) => operation.replies.has(owner))) return;
  if (node.options.readRepair) repair(node, operation);
  end(node, operation);
}

/**
 * Merges the replies to a read (Dynamo, section 4.5). Returns all concurrent versions or, with timestamps, the latest
 * version.
 */
function mergeReplies(node: QuorumNode, { replies }: ReadOperation): Versions {
  let versions: Versions = [];
  for (const reply of replies.values()) versions = merge(node.options.versions, versions, reply);
  return versions;
}

function answerRead(node: QuorumNode, operation: ReadOperation): void {
  const { ref, key, needed } = operation;
  const versions = mergeReplies(node, operation);
  operation.answered = true;
  node.volatile.answered = { ref, key, needed, versions };
  const values = versions.map(({ value }) => value).filter((value) => value !== null);
  if (operation.kind === 'get')
    return node.reply(ref as RequestRef<Quorum, 'get'>, { values, context: contextOf(versions) });
  if (values.length > 1) return node.fail(ref, 'siblings need a get');
  node.reply(ref as RequestRef<Quorum, 'read'>, values[0] ?? null);
}

/**
 * Read repair (Dynamo, 5): after waiting briefly for the remaining replies, the coordinator updates the replicas that
 * returned stale versions.
 */
function repair(node: QuorumNode, operation: ReadOperation): void {
  const versions = mergeReplies(node, operation);
  for (const [replica, reply] of operation.replies) {
    if (!operation.owners.includes(replica) || sameVersions(reply, versions)) continue;
    node.mark('repaired', { replica, key: operation.key });
    node.send(replica, { type: 'Repair', key: operation.key, versions });
  }
}
