import { textOfThrown, UsageError } from '../../base/errors.js';
import { isObject } from '../../base/objects.js';
import { framesOf, isInPackage } from '../../base/stack-frames.js';
import { CheckError } from '../check-error.js';
import { ownCodeHost, positionPrefix } from '../../base/own-code-host.js';

/** The code of a user's model or history function. Its mistakes are reported with its name and line. */
export class OwnCode {
  /**
   * @param name names the code in messages, such as `model tickets`
   * @param definition an error whose second frame is the user's definition
   */
  constructor(
    readonly name: string,
    private readonly definition?: Error,
  ) {}

  /**
   * Returns a function that runs `code` under the host's watchdog, and refuses a promise as its result.
   *
   * @param part names the function, such as `init`
   */
  watched<Args extends unknown[], Result>(part: string, code: (...args: Args) => Result): (...args: Args) => Result {
    const name = `${part} of ${this.name}`;
    return (...args) => {
      const host = ownCodeHost();
      const before = host?.enter(name) ?? 0;
      try {
        const result = code(...args);
        if (!isPromise(result)) return result;
        // Otherwise, a rejection would end the process.
        result.then(undefined, () => undefined);
        throw this.mistake(`${name} returned a promise`, 'A check cannot wait. Remove async and await.');
      } finally {
        host?.leave(before);
      }
    };
  }

  /** Like `watched`, for a function that must not throw. */
  guarded<Args extends unknown[], Result>(part: string, code: (...args: Args) => Result): (...args: Args) => Result {
    const watched = this.watched(part, code);
    return (...args) => {
      try {
        return watched(...args);
      } catch (thrown) {
        throw this.exception(thrown, `in ${part}`);
      }
    };
  }

  /** Returns the error for an exception of this code. `when` follows its text, as in `for take 3`. */
  exception(thrown: unknown, when: string, hint?: string): Error {
    if (isOwnError(thrown)) return thrown;
    return this.mistake(`${this.name} throws ${textOfThrown(thrown)} ${when}`, hint, thrown);
  }

  /** Returns an error that begins with the line that threw `cause`, or else with the line of the definition. */
  mistake(message: string, hint?: string, cause?: unknown): UsageError {
    const frame = framesOf(cause).find((thrownAt) => !isInPackage(thrownAt)) ?? framesOf(this.definition)[1];
    return Object.assign(new UsageError('unfit-check', positionPrefix(frame) + message, hint), { cause });
  }
}

/** True for an error of splitbrain that already says what is wrong. */
export function isOwnError(thrown: unknown): thrown is UsageError | CheckError {
  return thrown instanceof UsageError || thrown instanceof CheckError;
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return isObject(value) && 'then' in value && typeof value.then === 'function';
}
