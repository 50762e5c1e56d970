import { setOwnCodeHost } from '../../../checkers/models/own-code.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { SHARED } from './jobs.js';

/**
 * Lets the watchdog see the calls of a user's model or history function in this thread, as it sees handlers.
 *
 * @param keyOf returns the value of `SHARED.handler` for the named function
 */
export function watchOwnCode(progress: Int32Array, keyOf: (name: string) => number): void {
  setOwnCodeHost({
    enter(name) {
      const before = progress[SHARED.handler]!;
      progress[SHARED.checkCalls]!++;
      progress[SHARED.handler] = keyOf(name);
      return before;
    },
    leave: (before) => void (progress[SHARED.handler] = before),
    locate: locateFrame,
  });
}
