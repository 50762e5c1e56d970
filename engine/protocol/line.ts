/**
 * A concurrency limit with a FIFO queue, such as a server's thread pool or a connection pool. It is plain data, so it
 * can be stored in a node's state.
 * @example
 * ```ts
 * import { emptyLine, enterLine, leaveLine } from 'splitbrain';
 *
 * // A server with one thread and room for one waiting request.
 * const line = emptyLine<string>();
 * enterLine(line, 1, 1, 'a'); // => 'begins'
 * enterLine(line, 1, 1, 'b'); // => 'waits'
 * enterLine(line, 1, 1, 'c'); // => 'refused'
 * leaveLine(line); // => 'b'
 * ```
 */
export interface Line<Job> {
  /** The number of running jobs. */
  busy: number;
  /** The queued jobs, oldest first. */
  readonly waiting: Job[];
}

/** Creates a `Line` with no running or waiting jobs. */
export function emptyLine<Job>(): Line<Job> {
  return { busy: 0, waiting: [] };
}

/**
 * Submits a job, which starts now, waits in the queue, or is refused.
 * @param places the maximum number of jobs that run at the same time
 * @param waitingMax the maximum length of the queue
 */
export function enterLine<Job>(
  line: Line<Job>,
  places: number,
  waitingMax: number,
  job: Job,
): 'begins' | 'waits' | 'refused' {
  if (line.busy < places) {
    line.busy += 1;
    return 'begins';
  }
  if (line.waiting.length >= waitingMax) return 'refused';
  line.waiting.push(job);
  return 'waits';
}

/**
 * Reports that a running job has finished.
 * @returns the waiting job that starts in its place, if any
 */
export function leaveLine<Job>(line: Line<Job>): Job | undefined {
  const next = line.waiting.shift();
  if (next === undefined) line.busy -= 1;
  return next;
}
