import { framesOf, type StackFrame } from '../../base/stack-frames.js';

/** A call of `defineProtocol`. */
export interface DefinitionSite {
  /** The protocol that the call returned. */
  readonly protocol: object;
  /** The callers, innermost first. */
  readonly frames: readonly StackFrame[];
}

/** Each call creates its own `bugs`, which a copy such as `{ ...raft, invariants: [] }` keeps. */
interface Defined {
  readonly bugs: object;
}

/** The frames of `withDefinitionSite` and `defineProtocol`. */
const OWN_FRAMES = 2;

const calls = new WeakMap<object, { readonly protocol: object; readonly trace: Error }>();

/** Records the stack of a definition. A test imports its scenario, so nothing else names the protocol's file. */
export function withDefinitionSite<Protocol extends Defined>(protocol: Protocol): Protocol {
  calls.set(protocol.bugs, { protocol, trace: new Error('definition site') });
  return protocol;
}

/** Returns a protocol as it was defined, given that protocol or a copy of it. */
export function definedProtocolOf<Protocol extends Defined>({ bugs }: Protocol): Protocol | undefined {
  return calls.get(bugs)?.protocol as Protocol | undefined;
}

/** Returns the call that defined a protocol, or the protocol of which it is a copy. */
export function definitionSiteOf({ bugs }: Defined): DefinitionSite | undefined {
  const call = calls.get(bugs);
  return call && { protocol: call.protocol, frames: framesOf(call.trace).slice(OWN_FRAMES) };
}
