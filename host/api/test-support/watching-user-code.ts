import { ambientWatch } from '../../../base/ambient-watch.js';
import { testRealms } from '../../../base/node/realm-bridge.js';
import { toolActivity } from '../../../base/node/tool-activity.js';
import { isProgramStep } from '../../../engine/programs/step-name.js';
import { watchAmbientCalls } from '../../workers/ambient/ambient-calls.js';
import { PROGRAM_KEYS, SHARED } from '../../workers/pool/jobs.js';
import { watchOwnCode } from '../../workers/pool/own-code-watch.js';

const progress = new Int32Array(SHARED.length);

/** A test has no watchdog, which would need the name of each handler. */
function keyOf(handler: string): number {
  return isProgramStep(handler) ? PROGRAM_KEYS : 1;
}

/**
 * Calls a synchronous function, whose runs are watched for real clocks, timers and randomness as those of a worker are.
 * The globals are restored afterwards, because the test runner may replace them too.
 */
export function watchingUserCode<T>(run: () => T): T {
  return ambientWatch() === undefined ? watched(run, 0) : run();
}

/**
 * Like `watchingUserCode`, for an exploration. The search itself reads no clock and draws no random numbers, so every
 * such call is the protocol's.
 */
export function watchingAllCode<T>(run: () => T, warn: (text: string) => void): T {
  return watched(run, 1, warn);
}

function watched<T>(run: () => T, key: number, warn?: (text: string) => void): T {
  progress[SHARED.handler] = key;
  const options = { services: { progress, keyOf }, realms: testRealms(), ...(warn && { warn }) };
  const restores = [watchOwnCode(progress, keyOf), watchAmbientCalls(progress, options), exemptLoading()];
  try {
    return run();
  } finally {
    for (const restore of restores) restore();
  }
}

/** With `modules=per-node`, the top-level code of a file runs within a node's start. It may use real timers. */
function exemptLoading(): () => void {
  let interrupted = 0;
  const onActivity = (isLoading: unknown): void => {
    const running = progress[SHARED.handler]!;
    progress[SHARED.handler] = isLoading === true ? 0 : interrupted;
    interrupted = running;
  };
  toolActivity.subscribe(onActivity);
  return () => void toolActivity.unsubscribe(onActivity);
}
