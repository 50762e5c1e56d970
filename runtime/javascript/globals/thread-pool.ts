import type { Micros } from '../../../engine/time.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

// Node computes hashes and compresses data in a pool of threads. A simulation computes the result at once, and delivers
// it in a later step.

const JOB_TIME_MIN: Micros = 100;
const JOB_TIME_SPREAD: Micros = 900;

/** Calls back when a job of the thread pool would have finished. Concurrent jobs can finish in any order. */
export function afterJob(process: SimulatedProcess, module: 'crypto' | 'zlib', callback: () => void): void {
  process.after(
    JOB_TIME_MIN + Math.floor(process.host.machine.draw('process.job') * JOB_TIME_SPREAD),
    callback,
    module,
  );
}
