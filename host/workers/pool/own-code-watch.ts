import { setOwnCodeHost } from '../../../checkers/models/own-code.js';
import { getOrInsert } from '../../../base/maps.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { SHARED, type WorkerMessage } from './jobs.js';

/** Above the keys of a protocol's handlers, and below those of programs. */
const FIRST_KEY = 1 << 23;

/** Lets the watchdog see the calls of a user's model or history function in this thread, as it sees handlers. */
export function watchOwnCode(progress: Int32Array, post: (message: WorkerMessage) => void): void {
  const keys = new Map<string, number>();
  const announce = (handler: string): number => {
    const key = FIRST_KEY + keys.size;
    post({ type: 'announce', key, handler });
    return key;
  };
  setOwnCodeHost({
    enter(name) {
      const before = progress[SHARED.handler]!;
      progress[SHARED.files]!++;
      progress[SHARED.handler] = getOrInsert(keys, name, () => announce(name));
      return before;
    },
    leave: (before) => void (progress[SHARED.handler] = before),
    locate: locateFrame,
  });
}
