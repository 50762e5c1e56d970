import { protocolsOf } from './parts-of.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import { hasSameHandlers } from '../protocol/same-handlers.js';
import type { AnyProtocol } from '../protocol/protocol.js';

/** The key is the protocol's `bugs`, which its copies keep. */
const declared = new WeakMap<object, AnyProtocol>();

/**
 * Declares that a protocol's handlers never depend on an object being in `durable` and in a second place. Only the
 * catalogue does so, because its tests compare every protocol in both execution modes.
 */
export function declareUnshared(protocol: AnyProtocol): void {
  for (const own of protocolsOf(protocol)) declared.set(own.bugs, own);
}

/**
 * True if a run with a disk may draft only `durable`. That makes a campaign of Raft a sixth faster than drafts of the
 * whole state, but only those can follow an object that is in two places.
 */
export function mayDraftOnlyDurable(protocol: AnyProtocol): boolean {
  return !nodeKindOf(protocol).hasUserHandlers || protocolsOf(protocol).every(isDeclared);
}

/** A copy such as `{ ...raft, invariants: [] }` keeps the declaration, unless it replaces a handler. */
function isDeclared(protocol: AnyProtocol): boolean {
  const original = declared.get(protocol.bugs);
  if (original === undefined || !hasSameHandlers(protocol, original)) return false;
  return protocol.durable === original.durable && protocol.volatile === original.volatile;
}
