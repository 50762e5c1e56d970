import { ProtocolFault } from '../../base/errors.js';
import type { System } from '../system.js';
import type { Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import { withOutputTo } from '../trace/output-receiver.js';
import { ManualActions } from './manual-actions.js';
import type { Intervention } from './intervention.js';
import { RunLoop } from './run-loop.js';
import type { Target } from './snapshots.js';

/** An intervention that had no effect, with the reason. */
export interface UnusedIntervention {
  readonly intervention: Intervention;
  readonly why: string;
}

/** Advances a run to a target position and applies the planned interventions along the way. */
export class Driver {
  readonly loop: RunLoop;
  /** The number of planned interventions applied so far. */
  made = 0;
  readonly unused: UnusedIntervention[] = [];
  /** True if the caller closes the operating system, instead of the end of the run. */
  keepsProcesses = false;
  private readonly hand: ManualActions;

  constructor(private readonly system: System) {
    this.loop = new RunLoop(system);
    this.hand = new ManualActions(system);
  }

  /**
   * Advances until `aim.events` events have happened in total, or until all events up to `aim.time` have happened. If
   * an intervention is planned exactly at the target, the behaviour depends on the kind of target: for a time, the
   * intervention is applied now; for an event count, it is left for the next call.
   * @returns false if the run has ended
   */
  advance(aim: Target, planned: readonly Intervention[]): boolean {
    const { os } = this.system;
    if (os === null) return this.advanceTo(aim, planned);
    let isRunning = false;
    try {
      return (isRunning = this.loop.ending === null && os.around(() => this.advanceTo(aim, planned)));
    } finally {
      if (!isRunning && !this.keepsProcesses) os.close();
    }
  }

  private advanceTo(aim: Target, planned: readonly Intervention[]): boolean {
    const { kernel } = this.system;
    for (;;) {
      const next = planned[this.made];
      const events = Math.min(aim.events, next?.afterEvent ?? Infinity);
      const time = Math.min(aim.time, next?.afterTime ?? Infinity);
      if (!this.guarded(() => this.loop.advance(events, time))) return false;
      if (kernel.events >= aim.events) return true;
      if (next !== undefined && this.isDue(next, aim.time)) this.makeNext(planned);
      else if (kernel.queue.peekTime() > aim.time) return true;
    }
  }

  /**
   * Applies an intervention.
   * @returns null on success, or the reason why the intervention had no effect
   */
  intervene(intervention: Intervention): string | null {
    const { kernel, os } = this.system;
    const { afterTime } = intervention;
    if (afterTime !== undefined && afterTime > kernel.now) kernel.advance(afterTime);
    this.made++;
    return os === null ? this.hand.act(intervention) : os.around(() => this.hand.act(intervention));
  }

  /** Applies the next planned intervention now. */
  makeNext(planned: readonly Intervention[]): void {
    this.guarded(() => {
      const intervention = planned[this.made]!;
      const why = this.intervene(intervention);
      if (why !== null) this.unused.push({ intervention, why });
      return true;
    });
  }

  private isDue({ afterEvent, afterTime }: Intervention, targetTime: Micros): boolean {
    const { kernel } = this.system;
    if (afterEvent !== undefined) return kernel.events >= afterEvent;
    return afterTime <= targetTime && kernel.queue.peekTime() > afterTime;
  }

  /**
   * Runs `body` and records any violation from protocol code that runs outside a handler, such as `role` or a state
   * initializer.
   */
  guarded(body: () => boolean): boolean {
    const { kernel } = this.system;
    // The output of an invariant belongs to the latest event.
    const print = (text: string): void => kernel.trace!.addOutput(kernel.current || kernel.events, text);
    try {
      return withOutputTo(kernel.trace === null ? undefined : print, body);
    } catch (error) {
      if (!(error instanceof ProtocolFault)) throw error;
      const { recorder } = kernel;
      recorder.recordThrown(error, NONE, recorder.events);
      return this.loop.end('violation');
    }
  }
}
