import { parentPort, workerData } from 'node:worker_threads';
import { serializeError } from './serialize-error.js';
import { loggingKeptFiles } from '../../output/kept-files.js';
import { executeCheck } from '../jobs/check-job.js';
import { SHARED, type Job, type WorkerMessage } from './jobs.js';
import { announcingKeys } from './announcing-keys.js';
import { watchOwnCode } from './own-code-watch.js';
import { threadId } from './thread-time.js';

/**
 * The worker thread for history checks. It does not load protocols or scenarios, because loading them would take longer
 * than most checks do.
 */

const { progress } = workerData as { readonly progress: Int32Array };
const port = parentPort!;
const post = (message: WorkerMessage): void => port.postMessage(message);
const print = (text: string): void => post({ type: 'printed', text: `${text}\n` });

Atomics.store(progress, SHARED.thread, threadId());
watchOwnCode(progress, announcingKeys(post));
port.on('message', (job: Extract<Job, { kind: 'check' }>) => {
  loggingKeptFiles(print, () => executeCheck(job, () => Atomics.load(progress, SHARED.stop) === 1)).then(
    (result) => post({ type: 'result', result }),
    (error: unknown) => post({ type: 'error', error: serializeError(error) }),
  );
});
