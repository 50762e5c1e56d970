import { AsyncResource } from 'node:async_hooks';
import type { Machine } from '../../../engine/programs/operating-system.js';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { survey } from '../../system/survey.js';
import type { Phase } from './backlog.js';
import { isOwn, programFrames } from './call-site.js';

/**
 * The names under which a process's timers appear in traces. `io` is the completion of a simulated system call. In
 * other languages, `timer` ends a sleep, and `preempted` lets a preempted task continue.
 */
export const TIMER_NAMES = ['setTimeout', 'setInterval', 'setImmediate', 'io', 'timer', 'preempted'] as const;
export type TimerName = (typeof TIMER_NAMES)[number];

export type Callback = (...args: never[]) => unknown;

/** The type of the async resources that carry `AsyncLocalStorage` contexts through simulated callbacks. */
const SCOPE_TYPE = 'splitbrain';
const SCOPE_OPTIONS = { requireManualDestroy: true };

/** Captures the current asynchronous context. Call simulated I/O callbacks through its `runInAsyncScope`. */
export function captureScope(): AsyncResource {
  return new AsyncResource(SCOPE_TYPE, SCOPE_OPTIONS);
}

/** The probability that the clock ticks between the starts of two timers. */
const CLOCK_TICK = 0.05;

/** The timers that a program's own code has started during a survey. */
const surveyedTimers = new WeakSet<Timeout>();

/** The key of a timer's latest position among the changes of a step. */
const CHANGE_INDEX = Symbol('changeIndex');

/** The timers of one process. Changes reach the engine at the end of a step, so most short-lived timers never do. */
export class Timers {
  lastId = 0;
  /** The timers that the engine knows, by key. */
  private readonly armed = new Map<string, Timeout>();
  /**
   * The timers that were started, refreshed or cleared during this step, in the order of their last change. A timer
   * that changes again leaves a hole. A list is cheaper to create for each step than a set.
   */
  private changed: (Timeout | undefined)[] = [];

  /** The time from which new timers count at the earliest, so that a later timer never overtakes an equal one. */
  private tickedUntil: Micros = -Infinity;

  /**
   * @param prefix begins each key, to tell the timers of several threads apart
   */
  constructor(
    private readonly machine: Machine,
    readonly prefix: string,
  ) {}

  nextId(): number {
    return ++this.lastId;
  }

  change(timer: Timeout): void {
    if (this.hasChanged(timer)) this.changed[timer[CHANGE_INDEX]] = undefined;
    timer[CHANGE_INDEX] = this.changed.push(timer) - 1;
  }

  find(id: number): Timeout | undefined {
    return [...this.changed, ...this.armed.values()].find((timer) => Number(timer) === id);
  }

  /** True if a timer that has neither fired nor been cleared passes the test. */
  some(test: (timer: Timeout) => boolean): boolean {
    for (const timers of [this.changed, this.armed.values()])
      for (const timer of timers) if (timer?._destroyed === false && test(timer)) return true;
    return false;
  }

  get(key: string): Timeout | undefined {
    return this.armed.get(key);
  }

  /** Removes and returns the timer that the engine has fired. */
  take(key: string): Timeout | undefined {
    const timer = this.armed.get(key);
    this.armed.delete(key);
    return timer;
  }

  /** Returns the armed timer that is due first. */
  first(): Timeout | undefined {
    let first: Timeout | undefined;
    for (const timer of this.armed.values()) if (first === undefined || timer.dueAt < first.dueAt) first = timer;
    return first;
  }

  /** Shortens the system calls that take at least this long, as only a held sync does. */
  bringCallsForward(by: Micros): void {
    const { machine } = this;
    for (const timer of this.armed.values()) {
      if (timer.name !== 'io' || timer.delay < by) continue;
      timer.dueAt = Math.max(machine.monotonic(), timer.dueAt - by);
      machine.setTimer(timer.name, timer.dueAt - machine.monotonic(), timer.key);
    }
  }

  /** Takes an armed timer back from the engine. */
  disarm({ name, key }: Timeout): void {
    if (this.armed.delete(key)) this.machine.cancelTimer(name, key);
  }

  disarmAll(): void {
    for (const timer of this.armed.values()) this.disarm(timer);
  }

  get hasChanges(): boolean {
    return this.changed.length > 0;
  }

  /** True if the timer was refreshed or cleared during this step. */
  hasChanged(timer: Timeout): boolean {
    return this.changed[timer[CHANGE_INDEX]] === timer;
  }

  flush(): void {
    const { armed, changed, machine } = this;
    if (changed.length === 0) return;
    // Most steps change one timer, which cannot be close to another.
    const started = changed.length === 1 ? undefined : new Set<Micros>();
    for (const timer of changed) {
      if (timer === undefined) continue;
      if (!timer._destroyed) {
        const delay = timer.delay + this.latenessOf(timer, started);
        armed.set(timer.key, timer);
        timer.dueAt = machine.monotonic() + delay;
        machine.setTimer(timer.name, delay, timer.key);
        if (survey.current !== null && surveyedTimers.has(timer) && timer.adopted === undefined)
          survey.current.noteTimer?.(timer.delay);
      } else {
        this.disarm(timer);
      }
    }
    this.changed = [];
  }

  /**
   * Node reads its clock for each timer. After a tick, `setTimeout(a, 10); setTimeout(b, 9)` calls `a` first, and I/O can
   * come between two equal timers. Only timers that close to each other draw a choice.
   *
   * @param started the delays of the step's earlier timers, to which it adds this one
   */
  private latenessOf({ name, delay }: Timeout, started: Set<Micros> | undefined): Micros {
    if (name !== 'setTimeout' && name !== 'setInterval') return 0;
    const now = this.machine.monotonic();
    const isClose = started !== undefined && (started.has(delay) || started.has(delay + US_PER_MS));
    started?.add(delay);
    if (isClose && this.machine.draw('process.clock-tick') >= 1 - CLOCK_TICK) this.tickedUntil = now + US_PER_MS;
    return Math.max(0, this.tickedUntil - now);
  }
}

const HAS_REF = Symbol('refed');

/** Something that keeps its process alive, unless the program calls `unref`. */
export class Referenced {
  // A private field would throw if a method were called on another object, such as a proxy.
  [HAS_REF] = true;

  ref(): this {
    this[HAS_REF] = true;
    return this;
  }

  unref(): this {
    this[HAS_REF] = false;
    return this;
  }

  hasRef(): boolean {
    return this[HAS_REF];
  }
}

/** A simulated timer, with the interface of Node's `Timeout`. */
export class Timeout extends Referenced {
  /** True once the timer is cleared. The name is Node's, because some packages read it. */
  _destroyed = false;
  readonly key: string;
  /** The time on the host's monotonic clock for which the timer was last armed. */
  dueAt: Micros = 0;
  [CHANGE_INDEX] = 0;
  /** The real timer of one of Node's own modules, if this timer has taken its place. */
  declare adopted?: { hasRef(): boolean };
  readonly #id: number;
  readonly #timers: Timers;
  readonly #scope = captureScope();
  readonly #callback: Callback;
  readonly #args: readonly unknown[];

  constructor(
    timers: Timers,
    readonly name: TimerName,
    readonly delay: Micros,
    callback: Callback,
    args: readonly unknown[] = [],
    description = `${delay / US_PER_MS} ms`,
  ) {
    super();
    this.#timers = timers;
    this.#id = timers.nextId();
    this.#callback = callback;
    this.#args = args;
    if (survey.current !== null && name !== 'io' && programFrames(false).slice(0, 1).some(isOwn))
      surveyedTimers.add(this);
    this.key = `${timers.prefix}${description} #${this.#id}`;
    timers.change(this);
  }

  /** The phase of the event loop in which the timer's callback runs. */
  get phase(): Phase {
    return this.name === 'io' ? 'poll' : this.name === 'setImmediate' ? 'check' : 'timers';
  }

  fire(): void {
    if (this.name === 'setInterval') this.refresh();
    this.#scope.runInAsyncScope(this.#callback as (...args: unknown[]) => unknown, this, ...this.#args);
  }

  override hasRef(): boolean {
    return this.adopted?.hasRef() ?? super.hasRef();
  }

  refresh(): this {
    if (!this._destroyed) this.#timers.change(this);
    return this;
  }

  close(): this {
    this.refresh();
    this._destroyed = true;
    return this;
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** A simulated immediate, with the interface of Node's `Immediate`. */
export class Immediate extends Referenced {
  _destroyed = false;
  readonly #scope = captureScope();
  readonly #callback: Callback;
  readonly #args: readonly unknown[];

  constructor(callback: Callback, args: readonly unknown[] = []) {
    super();
    this.#callback = callback;
    this.#args = args;
  }

  fire(): void {
    if (this._destroyed) return;
    this._destroyed = true;
    this.#scope.runInAsyncScope(this.#callback as (...args: unknown[]) => unknown, this, ...this.#args);
  }

  [Symbol.dispose](): void {
    this._destroyed = true;
  }
}
