import type { Period } from '../../../harness/load/service-sample.js';
import { quantile } from '../../../harness/statistics.js';
import { Cadence, commonInterval, GAP_INTERVALS, SILENCE_INTERVALS, WINDOW } from './cadence.js';
import type { ObservedTime } from './observed-time.js';

export const DOWN = 0;
export const UP = 1;
export const UNOBSERVED = 2;
export type NodeState = typeof DOWN | typeof UP | typeof UNOBSERVED;

/** Receives the state that a node has from this time on. */
export type StateSink = (node: number, time: number, state: NodeState, line: number) => void;

/** A row that follows an equal one within this fraction of the log's longer distances is a copy. */
const COPY_FRACTION = 0.05;
/** A later row is always a sample of its own, because the rate of the samples may have changed. */
const COPY_SECONDS_MAX = 1;
/** Two distances belong to one rhythm if neither is more than this many times the other. */
const RHYTHM_RATIO = 2;
/** Fewer regular repeats may be an accident. */
const REPEATS_MIN = 3;
/** A node's samples are passed on when it has this many, so that memory does not grow with the number of rows. */
const BUFFERED_MAX = 5 * WINDOW;

/** The evidence on whether the rows of a log are periodic samples or changes of state. */
export interface Rhythm {
  /** True if most rows follow at a regular distance, and often repeat their node's state. Changes do neither. */
  readonly isSampled: boolean;
  readonly copySeconds: number;
}

/** @param replay passes the rows to a sink, in time order for each node */
export function rhythmOf(replay: (sink: StateSink) => void): Rhythm {
  const latest: number[] = [];
  const distances: number[] = [];
  replay((node, time) => {
    if (time > (latest[node] ?? Infinity)) distances.push(time - latest[node]!);
    latest[node] = time;
  });
  const copySeconds = distances.length === 0 ? 0 : COPY_FRACTION * quantile(Float64Array.from(distances).sort(), 0.9);
  const previous: { readonly time: number; readonly state: NodeState; readonly distance: number }[] = [];
  let steps = 0;
  let regular = 0;
  let repeats = 0;
  replay((node, time, state) => {
    const before = previous[node];
    const distance = time - (before?.time ?? NaN);
    if (distance <= copySeconds && state === before?.state) return;
    previous[node] = { time, state, distance };
    if (before === undefined || Number.isNaN(before.distance)) return;
    steps++;
    if (distance > RHYTHM_RATIO * before.distance || before.distance > RHYTHM_RATIO * distance) return;
    regular++;
    if (state === before.state) repeats++;
  });
  return { isSampled: 2 * regular > steps && repeats >= Math.max(REPEATS_MIN, steps / 3), copySeconds };
}

/** The latest samples of one node. */
interface Buffered {
  readonly times: number[];
  readonly states: NodeState[];
  readonly lines: number[];
  /** The time of the node's first sample, which may no longer be among them. */
  readonly firstTime: number;
  /** The number of buffered samples that have been passed on. */
  passed: number;
  /** If the log begins after this time, the node counts as observed from the start. NaN until a sample has been passed on. */
  expectedFrom: number;
}

/** Turns periodic samples into changes of state. A sample holds until the next, or for one interval if a gap follows. */
export class SampledStates {
  private readonly byNode = new Map<number, Buffered>();

  /** @param statedSeconds the interval that the user has given */
  constructor(
    private readonly copySeconds: number,
    private readonly statedSeconds: number | undefined,
    private readonly sink: StateSink,
    private readonly observed: ObservedTime,
  ) {}

  readonly add: StateSink = (node, time, state, line) => {
    let buffered = this.byNode.get(node);
    if (buffered === undefined) {
      buffered = { times: [], states: [], lines: [], firstTime: time, passed: 0, expectedFrom: NaN };
      this.byNode.set(node, buffered);
    }
    const { times, states, lines } = buffered;
    const isCopy = state === states.at(-1) && time - times.at(-1)! <= Math.min(this.copySeconds, COPY_SECONDS_MAX);
    if (isCopy && this.statedSeconds === undefined) return;
    times.push(time);
    states.push(state);
    lines.push(line);
    if (times.length < BUFFERED_MAX) return;
    this.passOn(node, buffered, new Cadence(times, 0, this.statedSeconds), times.length - WINDOW - 1);
    for (const column of [times, states, lines]) column.splice(0, buffered.passed - WINDOW);
    buffered.passed = WINDOW;
  };

  /** Passes on the samples before the index `end`. */
  private passOn(node: number, buffered: Buffered, cadence: Cadence, end: number): void {
    const { times, states, lines } = buffered;
    if (Number.isNaN(buffered.expectedFrom))
      buffered.expectedFrom = times[0]! - SILENCE_INTERVALS * cadence.intervalAt(-1);
    for (let index = buffered.passed; index < end; index++) {
      this.sink(node, times[index]!, states[index]!, lines[index]!);
      const next = times[index + 1];
      if (next === undefined || states[index] === UNOBSERVED) continue;
      const isLast = cadence.exceeds(index, next, GAP_INTERVALS);
      const heldUntil = isLast ? times[index]! + cadence.holdOf(index) : next;
      if (isLast) this.sink(node, heldUntil, UNOBSERVED, lines[index]!);
      if (states[index + 1] !== states[index])
        this.observed.resolutions.add(node, heldUntil, heldUntil - times[index]!);
    }
    buffered.passed = end;
  }

  /** Passes on the remaining samples. A node that misses a round at either end of the log is unobserved there. */
  finish(log: Period): void {
    const fallback = commonInterval(Array.from(this.byNode.values(), ({ times }) => times));
    for (const [node, buffered] of this.byNode) {
      const { times, lines } = buffered;
      const cadence = new Cadence(times, fallback, this.statedSeconds);
      const last = times.length - 1;
      this.passOn(node, buffered, cadence, times.length);
      if (buffered.expectedFrom <= log.from) this.observed.add(node, log.from, buffered.firstTime);
      if (cadence.exceeds(last, log.to, SILENCE_INTERVALS))
        this.sink(node, times[last]! + cadence.holdOf(last), UNOBSERVED, lines[last]!);
    }
  }
}
