import { PENDING } from '../events/events.js';
import type { System } from '../system.js';
import { formatDuration, type Micros } from '../time.js';
import type { Ending } from '../trace/record.js';
import { grantOvertime } from './overtime.js';

const EVENTS_MAX = 10_000_000;
const PER_INSTANT_MAX = 100_000;
const PER_INSTANT_AND_NODE_MAX = 20;
const QUEUE_MAX = 10_000_000;
const HOST_CHECK_INTERVAL = 4_096;
/** Later than any event, but not than the time of an empty queue, which is Infinity. */
const NEVER: Micros = Number.MAX_VALUE;

/** Dispatches pending events in order and enforces the budget. */
export class RunLoop {
  /** How the run ended, or null while it is running. */
  ending: Ending | null = null;
  /** A message that explains why the run ended, if it exhausted a budget or was stopped by an observer. */
  message = '';
  private instantEvents = 0;
  private popped = 0;
  private isReopened = false;
  /** The remaining real time in milliseconds. Infinite unless the budget sets a limit and the host provides a clock. */
  private wallLeft: number;

  constructor(private readonly system: System) {
    const { budget, host } = system.config;
    this.wallLeft = host?.now === undefined ? Infinity : (budget?.wallMs ?? Infinity);
  }

  /**
   * Advances until the run has `events` events in total, or until all events up to `time` have happened.
   * @returns false if the run has ended
   */
  advance(events: number, time: Micros): boolean {
    if (this.ending !== null) return false;
    if (this.wallLeft === Infinity) return this.take(events, time, null);
    const now = this.system.config.host!.now!;
    const begun = now();
    const isRunning = this.take(events, time, begun + this.wallLeft);
    this.wallLeft -= now() - begun;
    return isRunning;
  }

  /** The time at which the loop ends the run. A final phase ends the run itself. */
  private get until(): Micros {
    const { config, kernel } = this.system;
    return config.finalPhase === undefined && !this.isReopened ? kernel.until : NEVER;
  }

  private get eventsMax(): number {
    return this.isReopened ? Infinity : (this.system.config.budget?.events ?? EVENTS_MAX);
  }

  /** With synchronized clocks, a large system can legitimately have many events at one instant. */
  private get perInstantMax(): number {
    const { config, nodes } = this.system;
    return config.budget?.eventsPerInstant ?? Math.max(PER_INSTANT_MAX, PER_INSTANT_AND_NODE_MAX * nodes.count);
  }

  private take(eventsWanted: number, timeWanted: Micros, deadline: number | null): boolean {
    const { kernel, dispatcher, faults, config, os } = this.system;
    const { queue, pending, recorder } = kernel;
    const { budget } = config;
    const { eventsMax, perInstantMax } = this;
    let { until } = this;
    const queueMax = budget?.queue ?? QUEUE_MAX;
    while (!recorder.stopping) {
      if (recorder.events >= eventsWanted) return true;
      const time = queue.peekTime();
      if (timeWanted < until && time > timeWanted) return true;
      if (time > until) {
        if (!this.goesIntoOvertime(time)) return this.end('finished');
        until = kernel.until;
        continue;
      }
      const entry = queue.pop();
      if (time !== kernel.now) {
        kernel.advance(time);
        this.instantEvents = 0;
      } else if (++this.instantEvents > perInstantMax) {
        return this.livelock();
      }
      const isInternal = pending.kindOf(entry) > PENDING.timer;
      if (os !== null) os.beforeEvent(entry);
      dispatcher.dispatch(entry);
      // Inject any triggered faults. For messages and timers, the post-step hook has already done so.
      if (isInternal) faults.flush();
      if (recorder.events >= eventsMax) return this.exhausted('events-exhausted', `${eventsMax} events`);
      if (queue.size > queueMax) return this.exhausted('queue-full', `${queueMax} pending events`);
      if ((++this.popped & (HOST_CHECK_INTERVAL - 1)) !== 0) continue;
      config.host?.reached?.(time);
      if (deadline !== null && config.host!.now!() > deadline)
        return this.exhausted('wall-exhausted', `${budget!.wallMs} ms`);
    }
    return this.stopped();
  }

  /** Called when all events up to `until` have happened. The clock stays at the last one if no other is pending. */
  private goesIntoOvertime(nextTime: Micros): boolean {
    const { system, until } = this;
    if (nextTime < Infinity) system.kernel.rest(until);
    return until < NEVER && grantOvertime(system.kernel, system);
  }

  /** Lets a run that has ended advance further. The caller must limit its time and its events. */
  reopen(): void {
    this.ending = null;
    this.message = '';
    this.isReopened = true;
  }

  /** Ends the run. Returns false so that `advance` can return the result directly. */
  end(ending: Ending, message = ''): false {
    this.ending = ending;
    this.message = message;
    return false;
  }

  private get hasReachedMark(): boolean {
    const { kernel, finalPhase } = this.system;
    const { stopMark, violations } = kernel.recorder;
    if ((stopMark?.reached ?? null) === null || this.isReopened || violations.length > 0) return false;
    return finalPhase === null || finalPhase.result?.isOver === true;
  }

  private stopped(): false {
    const { kernel, finalPhase, clients } = this.system;
    if (clients.setup?.failure) return this.end('stopped', clients.setup.failure);
    if (this.hasReachedMark) return this.end('reached-mark');
    if (finalPhase?.result?.isOver === true && !this.isReopened)
      return finalPhase.isEarly ? this.end('stopped', 'ended early') : this.end('finished');
    if (!kernel.recorder.stopped) return this.end('violation');
    return this.end('stopped', `stopped by an observer at ${formatDuration(kernel.now)}`);
  }

  private livelock(): false {
    const { kernel, steps } = this.system;
    const cycle = livelockCycle(steps.handlers.last());
    const count = this.instantEvents - 1;
    return this.end('livelock', `livelock: more than ${count} events at ${formatDuration(kernel.now)}${cycle}`);
  }

  private exhausted(ending: Ending, what: string): false {
    return this.end(ending, `stopped after ${what} at ${formatDuration(this.system.kernel.now)}`);
  }
}

const HANDLERS_SHOWN = 6;

/**
 * Describes the handlers that keep triggering each other, for the livelock message.
 * @param recent the names of the most recent handlers, oldest first
 */
function livelockCycle(recent: readonly string[]): string {
  // Find the shortest period with which the recent handlers repeat.
  for (let period = 1; period * 2 <= recent.length; period++) {
    const repeats = recent.every((name, i) => i + period >= recent.length || name === recent[i + period]);
    if (repeats)
      return `, repeating ${recent.slice(-period).slice(0, HANDLERS_SHOWN).join(' → ')}${period > HANDLERS_SHOWN ? ' → …' : ''}`;
  }
  return `, most recently in ${[...new Set(recent.slice(-HANDLERS_SHOWN))].join(', ')}`;
}
