import { UsageError } from '../../base/errors.js';
import type { Interner } from '../kernel/interner.js';
import { ANY_MESSAGE } from '../programs/operating-system.js';
import { nodeKindOf } from './node-kind.js';
import type { AnyProtocol, PlantedBug } from './protocol.js';

/** A handler of any kind. It takes the node and up to two event-specific arguments. */
export type AnyHandler = (node: unknown, first: unknown, second: unknown) => unknown;

/** The key under which a wrapper of a handler offers the handler itself, for explanations to repeat and locate. */
export const REPEATABLE = Symbol('repeatable handler');

export const REQUEST_PREFIX = 'request:';
/** The prefix of the timer event that reports the timeout of a call, as in `timeout:store`. */
export const TIMEOUT_PREFIX = 'timeout:';

/** A protocol version prepared for execution, with its handlers indexed by interned name. */
export class Runtime {
  /** Indexed by message type, including `request:NAME`. */
  readonly onMessage: (AnyHandler | undefined)[] = [];
  /** Handles every packet. Only programs have such a handler, because their labels are not declared. */
  readonly onAnyMessage: AnyHandler | undefined;
  /** Indexed by timer name. */
  readonly onTimer: (AnyHandler | undefined)[] = [];
  /**
   * True if the protocol defines `onDisk`. The engine then syncs only on request, and messages do not wait for syncs.
   */
  readonly drivesDisk: boolean;
  /** True if the protocol defines `queueLength`. */
  readonly hasQueue: boolean;
  /**
   * The name that error messages use for the `role` function. It is precomputed because `role` may be called on every
   * step.
   */
  readonly roleTitle: string;

  constructor(
    readonly protocol: AnyProtocol,
    types: Interner,
    timers: Interner,
  ) {
    for (const [type, handler] of handlers(protocol.onMessage)) this.onMessage[types.index(type)] = handler;
    for (const [name, handler] of handlers(protocol.onRequest))
      this.onMessage[types.index(REQUEST_PREFIX + name)] = handler;
    for (const [name, handler] of handlers(protocol.onTimer)) this.onTimer[timers.index(name)] = handler;
    this.onAnyMessage = nodeKindOf(protocol).declaresMessages ? undefined : this.onMessage[types.index(ANY_MESSAGE)];
    this.roleTitle = `${protocol.name}'s role`;
    this.hasQueue = protocol.queueLength !== undefined;
    this.drivesDisk = protocol.onDisk !== undefined;
  }

  /**
   * Returns the runtime for a node that is starting. Nodes share one, unless the protocol has `instantiate`. The tables
   * of names are arguments, because time travel never rewinds an object that a runtime refers to.
   */
  forStart(code: { call<T>(name: string, body: () => T): T }, types: Interner, timers: Interner): Runtime {
    const { instantiate } = this.protocol;
    if (instantiate === undefined) return this;
    const own = code.call(`${this.protocol.name}'s module`, instantiate);
    return new Runtime({ ...own, instantiate }, types, timers);
  }
}

function handlers(group: object): [string, AnyHandler][] {
  return Object.entries(group) as [string, AnyHandler][];
}

/**
 * Looks up a planted bug by name.
 * @throws UsageError if the protocol does not declare it
 */
export function checkBug(protocol: AnyProtocol, name: string | undefined): PlantedBug | undefined {
  if (name === undefined) return undefined;
  const bug = protocol.bugs[name];
  if (bug === undefined || !Object.hasOwn(protocol.bugs, name)) {
    const known = Object.keys(protocol.bugs);
    throw new UsageError(
      'unknown-bug',
      `${protocol.name} has no planted bug "${name}"`,
      known.length === 0 ? 'this protocol has no planted bugs' : `known bugs: ${known.join(', ')}`,
    );
  }
  return bug;
}
