// The entry point of a search worker. It builds its own copy of the model and answers the coordinator's calls.

import { deserialize, getHeapStatistics, serialize } from 'node:v8';
import { parentPort, workerData } from 'node:worker_threads';
import type { ProtocolModel } from '../../../analysis/search/explore/model/build-model.js';
import { execute } from '../../../analysis/search/explore/search/coordinator.js';
import { Searcher } from '../../../analysis/search/explore/search/searcher.js';
import { VisitedSet } from '../../../analysis/search/explore/search/visited-set.js';
import { portableName } from '../../input/loading/file-reads.js';
import { ReadRecorder } from '../../input/loading/read-recorder.js';
import { recordVariables } from '../../input/loading/variable-reads.js';
import { watchAmbientCalls } from '../../workers/ambient/ambient-calls.js';
import { LOADING, SHARED } from '../../workers/pool/jobs.js';
import { watchOwnCode } from '../../workers/pool/own-code-watch.js';
import { restrictProcess } from '../../workers/pool/protocol-process.js';
import { serializeError } from '../../workers/pool/serialize-error.js';
import { threadId } from '../../workers/pool/thread-time.js';
import { diagnosticsOf, loadModel, loadOutline, type ModelSource } from './load-model.js';
import {
  IN_CHECK,
  WATCHED_CALLS,
  type SearchReply,
  type SearchRequest,
  type SearchWorkerData,
} from './worker-protocol.js';

/** Stop while the heap still has room for a checkpoint. */
const HEAP_FRACTION_MAX = 0.7;

const { source, visited, bytesMax, isAlone, endedRound, progress } = workerData as SearchWorkerData;
const port = parentPort!;

Atomics.store(progress, SHARED.thread, threadId());
// A handler runs once for each of its inputs, in no meaningful order, so its output is dropped.
restrictProcess(
  () => progress[SHARED.handler] !== 0,
  () => {},
);

watchOwnCode(progress, () => IN_CHECK);

const ambient: string[] = [];
watchAmbientCalls(progress, { warn: (warning) => ambient.push(warning) });

/** Makes the calls that run protocol code visible to the watchdog. */
function watch(system: ProtocolModel): void {
  for (const [index, [method]] of WATCHED_CALLS.entries()) {
    const call = system[method]!.bind(system) as (...args: unknown[]) => unknown;
    const watched = (...args: unknown[]): unknown => {
      progress[SHARED.steps]!++;
      progress[SHARED.handler] = index + 1;
      const result = call(...args);
      progress[SHARED.handler] = 0;
      return result;
    };
    Object.assign(system, { [method]: watched });
  }
}

const set = new VisitedSet(bytesMax, { buffer: visited, ...(isAlone ? {} : { atomics: Atomics }) });
let current: { readonly model: ProtocolModel; readonly searcher: Searcher<unknown, unknown> } | undefined;
let heapAtStart: number | undefined;

async function loading<T>(load: () => Promise<T>): Promise<T> {
  progress[SHARED.handler] = LOADING;
  const loaded = await load();
  progress[SHARED.handler] = 0;
  return loaded;
}

async function build(request: Pick<ModelSource, 'bounds' | 'known'>): Promise<void> {
  const model = await loading(() => loadModel({ ...source, ...request }));
  watch(model);
  const searcher = new Searcher<unknown, unknown>(model, set, {
    end: (round) => Atomics.store(endedRound, 0, round),
    hasEnded: (round) => Atomics.load(endedRound, 0) === round,
    isAborted: () => progress[SHARED.stop] === 1,
  });
  current = { model, searcher };
}

async function answer(request: SearchRequest): Promise<SearchReply> {
  let result: unknown;
  if ('withGrowth' in request) result = diagnosticsOf(current!.model, request.withGrowth, ambient);
  else if ('outline' in request) result = await loading(() => loadOutline({ ...source, bounds: request.outline }));
  else if ('bounds' in request) await build(request);
  else result = execute(current!.searcher, request);
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  heapAtStart ??= used;
  return {
    type: 'result',
    result,
    heapBytes: Math.max(0, used - heapAtStart),
    isHeapFull: used > HEAP_FRACTION_MAX * limit,
  };
}

const send = (reply: SearchReply): void => port.postMessage(serialize(reply));

// A scenario outside the working directory may use packages that have no portable name.
const nameOf = (path: string): string => portableName(path) ?? path;
new ReadRecorder((reads) => send({ type: 'reads', reads }), nameOf).begin([source.target]);
recordVariables((name) => send({ type: 'variable', name }));

port.on('message', (bytes: Uint8Array) => {
  answer(deserialize(bytes) as SearchRequest)
    .then(send)
    .catch((error: unknown) => send({ type: 'error', error: serializeError(error) }));
});
