import { ownCodeHost, setOwnCodeHost } from '../../../base/own-code-host.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { SHARED } from './jobs.js';
import { SESSION_CODE } from '../../../engine/sessions/session-instance.js';
import { unlessProtocolFails } from '../../../base/errors.js';

let running: string | undefined;

/** True while the code of a client's session runs in this thread. */
export function isSessionRunning(): boolean {
  return running === SESSION_CODE;
}

/** True while a user's model or history function runs in this thread. */
export function isCheckRunning(): boolean {
  return running !== undefined && !isSessionRunning();
}

/**
 * Lets the watchdog see the calls of a user's model, history function or session in this thread, as it sees handlers.
 *
 * @param keyOf returns the value of `SHARED.handler` for the named function
 * @returns a function that ends the watch
 */
export function watchOwnCode(progress: Int32Array, keyOf: (name: string) => number): () => void {
  const outer = ownCodeHost();
  setOwnCodeHost({
    enter(name) {
      const before = progress[SHARED.handler]!;
      progress[SHARED.checkCalls]!++;
      progress[SHARED.handler] = keyOf(name);
      running = name;
      return before;
    },
    leave(before) {
      progress[SHARED.handler] = before;
      running = undefined;
    },
    // During a run of `verify`, files cannot be read.
    locate: (frame) => unlessProtocolFails(() => locateFrame(frame)),
  });
  return () => setOwnCodeHost(outer);
}
