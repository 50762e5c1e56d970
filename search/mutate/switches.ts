import type { AnyProtocol } from '../../engine/index.js';

/** The name under which altered code finds its switches. */
export const SWITCHES = 'splitbrainSwitches';

export const NONE = -1;

/** What is known of a mutant after a run without any. */
export const SEEN = {
  /** A handler executed its code. */
  byHandler: 1,
  /** Other code did: an invariant, a role, or the module itself. */
  elsewhere: 2,
  /** In a handler, the altered code would have given another value. */
  differs: 4,
} as const;

const ELSEWHERE_DIFFERS = 8;

/**
 * All mutants are in the code at once, each behind a switch, and one or none of them is on. So code is loaded, and made fast by the
 * machine, once for all of them. Each operand is evaluated once, as in the code itself.
 *
 * A mutant is on only while a handler runs. Invariants that share a function with the handlers, such as the one that tells a majority,
 * judge by the function as it was written.
 */
export class Switches {
  /** By mutant: the bits of `SEEN`. */
  seen: Uint8Array = new Uint8Array(0);
  /** The left side of the `&&` or `||` that was evaluated last. */
  left: unknown;
  private chosen = NONE;
  private active = NONE;
  private executed: number = SEEN.elsewhere;
  private differs = ELSEWHERE_DIFFERS;
  /** How often code came by a switch. */
  steps = 0;
  private stepsMax = Infinity;

  /** Before a run. @param stepsMax how often handlers may come by a switch; a loop without end comes by more often */
  choose(mutant: number, mutants: number, stepsMax: number): void {
    this.seen = new Uint8Array(mutants);
    this.chosen = mutant;
    this.steps = 0;
    this.stepsMax = stepsMax;
    this.leave();
  }

  enter(): void {
    this.active = this.chosen;
    this.executed = SEEN.byHandler;
    this.differs = SEEN.byHandler | SEEN.differs;
  }

  leave(): void {
    this.active = NONE;
    this.executed = SEEN.elsewhere;
    this.differs = SEEN.elsewhere | ELSEWHERE_DIFFERS;
  }

  /** Is a statement left out? */
  on(id: number): boolean {
    this.note(id);
    return this.active === id;
  }

  not(id: number, value: unknown): boolean {
    this.note(id);
    return this.active === id ? !value : Boolean(value);
  }

  /** A guard that is left out matters only where it holds. */
  skip(id: number, value: unknown): boolean {
    if (!value) {
      this.seen[id]! |= this.executed;
      return false;
    }
    this.note(id);
    return this.active !== id;
  }

  /** The condition under which the right side of `&&` is evaluated; otherwise the value is `left`. */
  and(id: number, value: unknown): boolean {
    this.left = value;
    this.note(id);
    return this.active === id ? !value : Boolean(value);
  }

  /** The condition under which the value of `||` is `left`; otherwise the right side is evaluated. */
  or(id: number, value: unknown): boolean {
    return this.and(id, value);
  }

  less(id: number, a: number, b: number): boolean {
    return this.either(id, a < b, a <= b);
  }

  atMost(id: number, a: number, b: number): boolean {
    return this.either(id, a <= b, a < b);
  }

  more(id: number, a: number, b: number): boolean {
    return this.either(id, a > b, a >= b);
  }

  atLeast(id: number, a: number, b: number): boolean {
    return this.either(id, a >= b, a > b);
  }

  same(id: number, a: unknown, b: unknown): boolean {
    this.note(id);
    return (a === b) !== (this.active === id);
  }

  other(id: number, a: unknown, b: unknown): boolean {
    this.note(id);
    return (a !== b) !== (this.active === id);
  }

  plus(id: number, a: number): number {
    this.note(id);
    return this.active === id ? a : a + 1;
  }

  minus(id: number, a: number): number {
    this.note(id);
    return this.active === id ? a : a - 1;
  }

  /** Only numbers are indices: a node's name is none. */
  index(id: number, key: unknown): unknown {
    if (typeof key !== 'number') {
      this.seen[id]! |= SEEN.elsewhere;
      return key;
    }
    this.note(id);
    return this.active === id ? key + 1 : key;
  }

  private either(id: number, own: boolean, altered: boolean): boolean {
    if (own === altered) {
      this.seen[id]! |= this.executed;
      return own;
    }
    this.note(id);
    return this.active === id ? altered : own;
  }

  private note(id: number): void {
    this.seen[id]! |= this.differs;
    if (++this.steps > this.stepsMax && this.executed === SEEN.byHandler) throw new Error('a loop without end');
  }
}

type Handler = (...given: unknown[]) => unknown;

/** A protocol whose handlers turn the switches on as they begin, and off as they end. */
export function switched<P extends AnyProtocol>(protocol: P, switches: Switches): P {
  const around =
    (handler: Handler): Handler =>
    (...given) => {
      switches.enter();
      try {
        return handler(...given);
      } finally {
        switches.leave();
      }
    };
  const all = (group: object | undefined): object =>
    Object.fromEntries(Object.entries(group ?? {}).map(([name, handler]) => [name, around(handler as Handler)]));
  const { onStart, onDisk, onConnection } = protocol;
  return {
    ...protocol,
    ...(onStart && { onStart: around(onStart as Handler) }),
    ...(onDisk && { onDisk: all(onDisk) }),
    ...(onConnection && { onConnection: all(onConnection) }),
    onMessage: all(protocol.onMessage),
    onTimer: all(protocol.onTimer),
    onRequest: all(protocol.onRequest),
  };
}
