import type { AnyProtocol, HostServices } from '../../engine/index.js';

/** The parts of a protocol that no run reached, and that the campaign therefore did not test. */
export interface Missed {
  /** Marks that the protocol declares but no run reached. */
  readonly marks: readonly string[];
  /** Message, timer and request handlers that never ran, such as `onMessage.InstallSnapshot`. */
  readonly handlers: readonly string[];
}

/**
 * Records which handlers run. The engine calls the host's `keyOf` with a handler's name before the handler first runs
 * on a node, so recording adds no cost per step.
 */
export class HandlerCoverage {
  private readonly ran = new Set<string>();
  readonly host: HostServices;

  constructor(host: HostServices = {}) {
    const keyOf = (name: string): number => {
      this.ran.add(handlerIn(name));
      return host.keyOf?.(name) ?? 1;
    };
    this.host = { progress: new Int32Array(2), ...host, keyOf };
  }

  missed(protocol: AnyProtocol, marks: ReadonlyMap<string, number>): Missed {
    const handlers = (['onMessage', 'onTimer', 'onRequest'] as const).flatMap((kind) =>
      Object.keys(protocol[kind]).map((name) => `${kind}.${name}`),
    );
    return {
      marks: (protocol.marks ?? []).filter((mark) => !marks.has(mark)),
      // The handlers of programs belong to splitbrain, not to the user.
      handlers: protocol.programs === undefined ? handlers.filter((name) => !this.ran.has(name)) : [],
    };
  }
}

/** Extracts `onMessage.Vote` from `raft's onMessage.Vote at n1`. */
function handlerIn(name: string): string {
  return name.slice(name.indexOf("'s ") + 3, name.lastIndexOf(' at '));
}

/** Returns the marks and handlers that both campaigns missed. */
export function missedByBoth(one: Missed | null, other: Missed | null): Missed | null {
  if (one === null || other === null) return one ?? other;
  return {
    marks: one.marks.filter((mark) => other.marks.includes(mark)),
    handlers: one.handlers.filter((handler) => other.handlers.includes(handler)),
  };
}
