import type { Micros, Simulation } from '../../../../engine/index.js';
import { US_PER_MS } from '../../../../engine/time.js';
import type { PathStep } from '../model/step.js';
import { pendingName } from './follow-steps.js';

/** One setting of a timer on a path. */
export interface TimerSpan {
  readonly node: string;
  /** The timer's name in `pendingEvents`. */
  readonly what: string;
  /** The index of the step that set the timer. */
  readonly from: number;
  /** The index of the step that fired, cancelled or replaced the timer, or of the path's last step. */
  to: number;
  readonly duration: Micros;
}

/** Collects the timers of a run with manual clocks, when `observe` is called after each step. */
export class TimerSpans {
  readonly spans: TimerSpan[] = [];
  private running = new Map<string, TimerSpan>();
  private index = 0;

  readonly observe = (simulation: Simulation): void => {
    const from = this.index++;
    for (const span of this.running.values()) span.to = from;
    const timers = simulation.pendingEvents().filter(({ kind }) => kind === 'timer');
    this.running = new Map(
      timers.map(({ at, what, cause, onClock }) => {
        const key = `${at} ${what} ${cause}`;
        const known = this.running.get(key);
        if (known !== undefined) return [key, known];
        const duration = onClock! - (simulation.clock(at!)?.monotonic ?? 0);
        const span = { node: at!, what, from, to: from, duration };
        this.spans.push(span);
        return [key, span];
      }),
    );
  };
}

/** A timer whose duration can be anything from `duration` to `durationMax`, depending on a random choice. */
export interface TimerRange extends TimerSpan {
  readonly durationMax: Micros;
}

/** Combines the timers of a path with those of the same path when every random duration is at its maximum. */
export function timerRanges(shortest: TimerSpans, longest: TimerSpans): TimerRange[] {
  return shortest.spans.map((span) => {
    const same = longest.spans.find(
      ({ node, what, from }) => node === span.node && what === span.what && from === span.from,
    );
    return { ...span, durationMax: Math.max(span.duration, same?.duration ?? 0) };
  });
}

/** The distances between consecutive steps to try. The first is easy to see in a diagram. */
const GAPS: readonly Micros[] = [5 * US_PER_MS, 2 * US_PER_MS, 1];

/** Requires `times[later] - times[earlier] >= atLeast`. */
type Constraint = readonly [earlier: number, later: number, atLeast: Micros];

/**
 * Proposes times for the steps of a path at which every timer step comes when its timer is due. In the first proposals,
 * no other timer becomes due. The last one lets other timers fire, which is often harmless, because their messages are
 * never delivered.
 */
export function realTimes(steps: readonly PathStep[], timers: readonly TimerRange[]): Micros[][] {
  const strict = GAPS.map((gap) => earliestTimes(steps, timers, gap));
  const fired = timers.filter((timer) => fires(steps, timer));
  const loose = GAPS.map((gap) => earliestTimes(steps, fired, gap));
  return [...strict, ...loose].filter((times) => times !== null);
}

/** Returns the index of the first timer step that cannot be on time, or -1 if all can. */
export function firstEarlyStep(steps: readonly PathStep[], timers: readonly TimerRange[]): number {
  return steps.findIndex((step, index) => {
    if (step.kind !== 'timer') return false;
    const prefix = steps.slice(0, index + 1);
    const set = timers.filter(({ from }) => from < index).map((one) => ({ ...one, to: Math.min(one.to, index) }));
    return earliestTimes(prefix, set, 1) === null;
  });
}

/** True if the span ends because its timer fires. */
export function fires(steps: readonly PathStep[], { node, what, from, to }: TimerSpan): boolean {
  const step = steps[to]!;
  return to > from && step.kind === 'timer' && step.node === node && pendingName(step) === what;
}

/** Solves the system of difference constraints with the Bellman–Ford algorithm. Returns null if it has no solution. */
function earliestTimes(steps: readonly PathStep[], timers: readonly TimerRange[], gap: Micros): Micros[] | null {
  const constraints: Constraint[] = [];
  for (let i = 1; i < steps.length; i++) {
    // The engine starts all nodes at the same time.
    if (steps[i]!.kind === 'start') constraints.push([i - 1, i, 0], [i, i - 1, 0]);
    else constraints.push([i - 1, i, gap]);
  }
  for (const timer of timers) {
    const { from, to, duration, durationMax } = timer;
    if (fires(steps, timer)) constraints.push([from, to, duration], [to, from, -durationMax]);
    else if (to > from) constraints.push([to, from, gap - durationMax]);
  }
  const times = steps.map(() => 0);
  for (let round = 0; round <= steps.length; round++) {
    const broken = constraints.filter(([earlier, later, atLeast]) => {
      if (times[later]! >= times[earlier]! + atLeast) return false;
      times[later] = times[earlier]! + atLeast;
      return true;
    });
    if (broken.length === 0) return times;
  }
  return null;
}
