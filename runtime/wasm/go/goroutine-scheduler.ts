import { basename } from 'node:path';
import type { StackFrame } from '../../../engine/stack-frames.js';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { Timeout } from '../../javascript/process/timers.js';
import type { GuestHost } from '../guest.js';

const PREEMPTION_PROBABILITY = 0.125;
/**
 * For each message or timer, this many points of a function may preempt. Further ones do so at growing intervals, so a
 * loop over n points is preempted about 2 ln n times.
 */
const DENSE_POINTS = 16;
const DELAY_MAX: Micros = 50 * US_PER_MS;
/** The shortest delay. Every other runnable goroutine still runs first. */
const YIELD: Micros = 1;
/** After this many points in one step, time passes, so that a goroutine that polls cannot starve the others. */
const SLICE = { points: 10_000, duration: 10 * US_PER_MS };
/** A program that uses up this many slices in a row is waiting in a loop, so shorter slices save real time. */
const BUSY = { slices: 20, points: 100, memory: 500 * US_PER_MS };
/** The result of `next` if no goroutine is ready. With 0, the runtime asks again. */
const NONE = 1;

/**
 * Decides at each preemption point whether the goroutine continues. A preempted goroutine is parked until the node has
 * handled its next message, or until its delay has passed. Merely yielding would not do: a handler takes no virtual
 * time, so the handlers of two requests would never overlap. Ending the delay early keeps a busy node's throughput.
 *
 * Each point is one choice in a stream of the calling function, so removing a preemption hardly disturbs the others.
 */
export class GoroutineScheduler {
  /** The parked goroutines that may continue. */
  readonly ready: number[] = [];
  private readonly preempted = new Map<number, { readonly timer: Timeout; readonly frame: StackFrame | undefined }>();
  private readonly outOfTime = new Set<number>();
  private parked = 0;
  /** For each choice, the points that have been passed since the last message or timer, and the next that may preempt. */
  private readonly visits = new Map<string, { count: number; next: number }>();
  /** The points that this step has passed. */
  private points = 0;
  private slices = 0;
  private busyUntil: Micros = 0;

  constructor(
    private readonly host: GuestHost,
    /** Returns the running goroutine's frames in the user's code. */
    private readonly frames: () => StackFrame[],
    /** If false, a random preemption also ends a row of slices. Stored runs of Maelstrom nodes rely on that. */
    private readonly isBusyUntilIdle: boolean,
  ) {}

  /** True if no goroutine is preempted or syncing. */
  get isSettled(): boolean {
    return this.parked === 0;
  }

  beginStep(): void {
    this.points = 0;
    if (this.ready.length === 0) this.visits.clear();
    if (this.isBusyUntilIdle ? !this.isSettled : this.outOfTime.size > 0) return;
    // A loop that has only waited for a lock needs one full slice to count as busy again.
    this.slices = this.host.process.host.cluster.now() < this.busyUntil ? BUSY.slices - 1 : 0;
  }

  onInput(): void {
    for (const [goroutine, { timer, frame }] of this.preempted) {
      if (timer.delay === YIELD) continue;
      timer.close();
      this.resumeAfter(goroutine, YIELD, frame);
    }
  }

  /** Returns true if the goroutine must park. */
  preempt(goroutine: number, choice: string): boolean {
    const delay = this.endOfSlice(goroutine) ?? this.randomDelay(choice);
    if (delay === null) return false;
    this.parked++;
    // The clients of other nodes start at once, so a slow setup would show messages that Maelstrom sends only later.
    const isBrief = this.host.isStarting() && !this.outOfTime.has(goroutine);
    this.resumeAfter(goroutine, isBrief ? YIELD : delay, this.parkingFrame());
    return true;
  }

  private endOfSlice(goroutine: number): Micros | null {
    if (++this.points <= (this.slices < BUSY.slices ? SLICE.points : BUSY.points)) return null;
    if (this.outOfTime.size === 0) this.slices++;
    if (this.isBusyUntilIdle && this.slices >= BUSY.slices)
      this.busyUntil = this.host.process.host.cluster.now() + BUSY.memory;
    this.outOfTime.add(goroutine);
    return SLICE.duration;
  }

  private randomDelay(choice: string): Micros | null {
    let visits = this.visits.get(choice);
    if (visits === undefined) this.visits.set(choice, (visits = { count: 0, next: 0 }));
    if (visits.count++ < visits.next) return null;
    visits.next = visits.count + Math.floor(visits.count / DENSE_POINTS);
    let fraction = 1 - (1 - this.host.process.host.machine.draw(choice)) / PREEMPTION_PROBABILITY;
    if (fraction < 0) return null;
    // The 16th power: half of the delays are the shortest, one in ten exceeds 9 ms, and their mean is 3 ms.
    for (let i = 0; i < 4; i++) fraction *= fraction;
    return YIELD + Math.floor(fraction * DELAY_MAX);
  }

  private resumeAfter(goroutine: number, delay: Micros, frame: StackFrame | undefined): void {
    const task = `goroutine${frame === undefined ? '' : ` at ${basename(frame.file)}:${frame.line}`}`;
    const timer = new Timeout(
      this.host.process.timers,
      'preempted',
      delay,
      () => this.resume(goroutine, frame),
      [],
      task,
    );
    this.preempted.set(goroutine, { timer, frame });
  }

  /** Other goroutines run during an `fsync`, as they do on a real machine. */
  sync(goroutine: number, fd: number): boolean {
    const [sync, frame] = [this.host.beginSync(fd), this.parkingFrame()];
    if (sync === null) return false;
    this.parked++;
    const complete = (): void => {
      sync.complete();
      this.visits.clear();
      this.resume(goroutine, frame);
    };
    this.host.process.after(sync.duration, complete, sync.call);
    return true;
  }

  private resume(goroutine: number, frame: StackFrame | undefined): void {
    if (frame !== undefined) this.host.process.host.cluster.codeReporter()?.(frame);
    this.preempted.delete(goroutine);
    this.ready.push(goroutine);
    this.host.run();
  }

  /** Called when no goroutine is runnable. Unless the runtime goes on to poll, it would report a deadlock. */
  next(willPoll: boolean): number {
    const goroutine = this.ready.shift();
    if (goroutine === undefined)
      return willPoll || this.parked === 0 ? NONE : this.host.block(() => this.ready.length > 0);
    this.parked--;
    this.outOfTime.delete(goroutine);
    return goroutine;
  }

  /** Returns the line at which the running goroutine parks, and reports it as a line of this step. */
  private parkingFrame(): StackFrame | undefined {
    const { cluster } = this.host.process.host;
    const frame = cluster.isTraced ? this.frames()[0] : undefined;
    if (frame !== undefined) cluster.codeReporter()?.(frame);
    return frame;
  }
}
