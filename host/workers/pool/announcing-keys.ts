import { isProgramStep } from '../../../engine/programs/step-name.js';
import { PROGRAM_KEYS, type WorkerMessage } from './jobs.js';

/**
 * Returns a function that gives each handler a key for `SHARED.handler`. A name is sent to the main thread only once,
 * because sending a message takes as long as dozens of simulation steps.
 */
export function announcingKeys(post: (message: WorkerMessage) => void): (handler: string) => number {
  const keys = new Map<string, number>();
  return (handler) => {
    let key = keys.get(handler);
    if (key === undefined) {
      key = keys.size + 1 + (isProgramStep(handler) ? PROGRAM_KEYS : 0);
      keys.set(handler, key);
      post({ type: 'announce', key, handler });
    }
    return key;
  };
}
