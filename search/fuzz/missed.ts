import type { AnyProtocol, HostServices } from '../../engine/index.js';

/** Parts of a protocol that no run came by: a campaign says nothing about them. */
export interface Missed {
  /** Of the marks that the protocol declares. */
  readonly marks: readonly string[];
  /** Handlers of messages, timers and requests, such as `onMessage.InstallSnapshot`. */
  readonly handlers: readonly string[];
}

/**
 * Notes which handlers run. The engine asks its host for a key before a handler runs for the first time at a node, and names the handler
 * then: so nothing is added to a step.
 */
export class HandlerNotes {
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
      handlers: handlers.filter((name) => !this.ran.has(name)),
    };
  }
}

/** `onMessage.Vote` of `raft's onMessage.Vote at n1`. */
function handlerIn(name: string): string {
  return name.slice(name.indexOf("'s ") + 3, name.lastIndexOf(' at '));
}

/** What two campaigns missed, each of them. */
export function missedByBoth(one: Missed | null, other: Missed | null): Missed | null {
  if (one === null || other === null) return one ?? other;
  return {
    marks: one.marks.filter((mark) => other.marks.includes(mark)),
    handlers: one.handlers.filter((handler) => other.handlers.includes(handler)),
  };
}
