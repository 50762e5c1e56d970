import { getHeapStatistics } from 'node:v8';
import { Worker, type ResourceLimits, type WorkerOptions } from 'node:worker_threads';
import type { UsageError } from '../../../base/errors.js';
import { addressSpaceError, addressSpaceLimit, addressSpaceUsed } from '../../../base/node/address-space.js';
import { activeLoader } from '../code-cache/active-loader.js';

const MIB = 2 ** 20;
/** Under `ulimit -v`, a thread reserves this much for compiled code, instead of V8's much larger default. */
const CODE_RANGE_MB = 64;
/** The virtual memory that a thread needs to start: its code range, its stack, a malloc arena and a small heap. */
const THREAD_BYTES = 640 * MIB;
/** The part of that memory which the heap may use. */
const SMALL_HEAP_BYTES = 80 * MIB;

/** The number of threads that may not have reserved their memory yet. */
let starting = 0;
const withSmallHeap = new WeakSet<Worker>();

/**
 * Starts a worker thread from a file.
 *
 * @throws UsageError if `ulimit -v` leaves no room for the thread, in which case V8 would abort the process
 */
export function startThread(entry: URL, workerData: object): Worker {
  const resourceLimits = limitsOfNextThread();
  const worker = newWorker(entry, { workerData, resourceLimits });
  if (resourceLimits.maxOldGenerationSizeMb !== undefined) withSmallHeap.add(worker);
  const started = (): void => {
    starting--;
    worker.off('online', started).off('exit', started);
  };
  starting++;
  return worker.on('online', started).on('exit', started);
}

function newWorker(entry: URL, options: WorkerOptions): Worker {
  if (activeLoader !== undefined) return activeLoader.startWorker(entry, options);
  // Threads inherit Node's flags. With `--input-type` (as in `node --input-type=module -e …`), Node does not accept a
  // file as the entry point, so import the file from evaluated code instead.
  return process.execArgv.some((flag) => flag.startsWith('--input-type'))
    ? new Worker(`import(${JSON.stringify(entry.href)})`, { eval: true, ...options })
    : new Worker(entry, options);
}

/** Returns the error for a thread that has run out of memory, if `ulimit -v` had reduced its heap. */
export function smallHeapError(worker: Worker): UsageError | undefined {
  return withSmallHeap.has(worker) ? addressSpaceError('a larger heap') : undefined;
}

/** A heap that reaches its own limit ends only its thread, but one that reaches `ulimit -v` aborts the process. */
function limitsOfNextThread(): ResourceLimits {
  const limit = addressSpaceLimit();
  if (limit === Infinity) return {};
  const room = limit - addressSpaceUsed() - (starting + 1) * THREAD_BYTES;
  if (room < 0) throw addressSpaceError('a worker thread');
  const heapBytes = SMALL_HEAP_BYTES + room / 2;
  const isReduced = heapBytes < getHeapStatistics().heap_size_limit;
  return { codeRangeSizeMb: CODE_RANGE_MB, ...(isReduced && { maxOldGenerationSizeMb: Math.floor(heapBytes / MIB) }) };
}
