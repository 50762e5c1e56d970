type AnyFunction = (...given: never[]) => unknown;

/** A call that protocol code has made. */
export interface Call {
  readonly given: readonly unknown[];
  /** True for a call with `new`. */
  readonly isConstruction: boolean;
  /** Calls the real function, by default with the same arguments. */
  proceed(given?: readonly unknown[]): unknown;
  /** Gives an object the stack trace of the call, and returns it. */
  thrownAtCaller<Thrown extends object>(thrown: Thrown): Thrown;
}

/** Replaces functions, so that a callback answers the calls of protocol code. Other callers get the real function. */
export class Interceptor {
  private readonly restores: (() => void)[] = [];
  /** True during an answer. The real `console.log` of a test runner reads the clock, for example. */
  private isAnswering = false;

  constructor(private readonly isProtocolCode: () => boolean) {}

  replace(owner: object, key: string, answer: (call: Call) => unknown): void {
    const apply = (target: AnyFunction, self: unknown, given: unknown[]): unknown => {
      if (this.isAnswering || !this.isProtocolCode()) return Reflect.apply(target, self, given);
      return this.answered(answer, apply, given, false, (used) => Reflect.apply(target, self, used));
    };
    const construct = (target: AnyFunction, given: unknown[], subclass: AnyFunction): object => {
      if (this.isAnswering || !this.isProtocolCode()) return Reflect.construct(target, given, subclass) as object;
      return this.answered(answer, construct, given, true, (used) =>
        Reflect.construct(target, used, subclass),
      ) as object;
    };
    const original = Reflect.get(owner, key) as AnyFunction;
    const isOwn = Object.hasOwn(owner, key);
    Reflect.set(owner, key, new Proxy(original, { apply, construct }));
    this.restores.unshift(() => (isOwn ? Reflect.set(owner, key, original) : Reflect.deleteProperty(owner, key)));
  }

  restore(): void {
    for (const restore of this.restores) restore();
  }

  /** @param trap the proxy's trap, at whose caller stack traces start */
  private answered(
    answer: (call: Call) => unknown,
    trap: AnyFunction,
    given: readonly unknown[],
    isConstruction: boolean,
    real: (given: readonly unknown[]) => unknown,
  ): unknown {
    this.isAnswering = true;
    try {
      return answer({
        given,
        isConstruction,
        proceed: (used = given) => real(used),
        thrownAtCaller(thrown) {
          Error.captureStackTrace(thrown, trap);
          return thrown;
        },
      });
    } finally {
      this.isAnswering = false;
    }
  }
}
