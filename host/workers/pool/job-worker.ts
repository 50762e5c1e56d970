import { parentPort, workerData } from 'node:worker_threads';
import { hashActivity, loadActivity, testActivity } from '../../../base/node/tool-activity.js';
import { permitOnly } from '../../input/loading/permitted-code.js';
import { ReadRecorder } from '../../input/loading/read-recorder.js';
import { scenarioWarnings } from '../../input/loading/scenario-warnings.js';
import { activeLoader } from '../code-cache/active-loader.js';
import type { Settings } from '../../../harness/index.js';
import { secretActivity } from '../applied-secrets.js';
import { watchAmbientCalls } from '../ambient/ambient-calls.js';
import { watchGlobalState } from './global-state.js';
import { jobContext, runJob, type RunningJob } from './job-runner.js';
import { FORGET_SCENARIOS, SHARED, type WorkerMessage } from './jobs.js';
import { listenForLateHandlers } from './late-handlers.js';
import { watchOwnCode } from './own-code-watch.js';
import { restrictProcess } from './protocol-process.js';
import { serializeError } from './serialize-error.js';
import { threadId } from './thread-time.js';
import { settingFiles } from '../../../harness/protocol-settings.js';

// The worker thread runs one job at a time. The main thread monitors it through this shared memory.
const { progress, permitted, isReused } = workerData as {
  readonly progress: Int32Array;
  readonly permitted?: readonly string[];
  readonly isReused: boolean;
};
if (permitted !== undefined) permitOnly(permitted);
const port = parentPort!;
const post = (message: WorkerMessage): void => port.postMessage(message);

/** The limit on what protocol code prints in one step. Messages to the main thread would queue up without a limit. */
const PRINTED_CHARS_MAX = 1_000_000;
let printed = { step: -1, chars: 0 };

function print(text: string): void {
  const step = Atomics.load(progress, SHARED.steps);
  if (printed.step !== step) printed = { step, chars: 0 };
  const room = PRINTED_CHARS_MAX - printed.chars;
  printed.chars += text.length;
  if (room > 0 && text !== '') post({ type: 'printed', text: text.slice(0, room) });
  if (room >= 0 && text.length > room)
    post({ type: 'warning', text: `output after the first ${PRINTED_CHARS_MAX} characters of a step is omitted` });
}

// Capture the clock at start-up, because `verify` replaces the `performance` global with a getter that throws.
let context = jobContext(progress, post, { now: performance.now.bind(performance) });

Atomics.store(progress, SHARED.thread, threadId());
hashActivity.subscribe(() => void Atomics.store(progress, SHARED.hashing, Atomics.load(progress, SHARED.steps) + 1));
loadActivity.subscribe(() => void Atomics.add(progress, SHARED.files, 1));
testActivity.subscribe((test) => post({ type: 'test', test: String(test) }));
secretActivity.subscribe((settings) => post({ type: 'secrets', settings: settings as Settings }));
scenarioWarnings.subscribe((text) => post({ type: 'warning', text: String(text) }));
restrictProcess(() => Atomics.load(progress, SHARED.handler) !== 0, print);
watchAmbientCalls(progress, { warn: (text) => post({ type: 'warning', text }) });
watchOwnCode(progress, context.host.keyOf!);
listenForLateHandlers();
// The default of 10 can be used up by the engine's frames between two functions of the protocol.
Error.stackTraceLimit = 40;
const recorder = new ReadRecorder((reads) => post({ type: 'reads', reads }));
const hasGlobalStateChanged = isReused ? watchGlobalState() : () => true;
port.on('message', (job: RunningJob | typeof FORGET_SCENARIOS) => {
  if (job === FORGET_SCENARIOS) {
    // Scenarios are cached for each loader.
    context = { ...context, load: context.load.bind(undefined) };
    recorder.forget();
    return post({ type: 'result', result: !hasGlobalStateChanged() });
  }
  printed.chars = 0;
  const targets = 'targets' in job ? job.targets : 'target' in job ? [job.target] : [];
  recorder.begin([...targets, ...('settings' in job ? settingFiles(job.settings) : [])]);
  void runJob(job, context).then(
    (result) => {
      // The pool may terminate this thread as soon as it has the result.
      activeLoader?.save();
      post({ type: 'result', result });
    },
    (error: unknown) => post({ type: 'error', error: serializeError(error) }),
  );
});
