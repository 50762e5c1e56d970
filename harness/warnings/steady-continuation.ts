import type { Aftermath, RecoveryResults, Steering, Trouble } from '../../engine/control/aftermath.js';
import { seconds, type Micros } from '../../engine/index.js';
import type { Wait } from '../../engine/programs/wait.js';
import type { ContinuationShortcuts } from '../check/scenario-run.js';
import { withoutNames } from '../without-names.js';
import type { Outstanding } from './outstanding.js';

/** A continuation is steady only after this much time. */
const STEADY_MIN = seconds(5);
/** It must also have lasted this many times as long as its longest timer, because any timer may start a recovery. */
const TIMER_PERIODS_MIN = 10;
const RESTING_TIME_MIN = seconds(1);

/**
 * Shortens a continuation that waits only for hangs which fail no run, such as long polls. Its *symptoms* are the kinds of
 * hang that it follows.
 */
export class SteadyContinuation {
  isReached = false;
  /** The symptoms that a shortcut has taken to be lasting. Sample runs must still confirm them. */
  readonly assumed = new Set<string>();
  /** The hangs that have outlasted the probes that might have woken them. */
  private suspectedHangs: readonly Wait[] | undefined;
  private longestWait: Micros = 0;

  constructor(
    private readonly aftermath: Aftermath,
    private readonly outstanding: Outstanding,
    private readonly shortcuts: ContinuationShortcuts,
  ) {}

  /** Call this at every poll of the continuation. Returns what to do instead of the usual, if anything. */
  poll(trouble: Trouble, probes: RecoveryResults): ReturnType<Steering> | undefined {
    const { aftermath, outstanding } = this;
    if (!outstanding.awaitsOnlyHangs(trouble)) return undefined;
    this.longestWait = Math.max(this.longestWait, aftermath.longestWait());
    const durationMin = Math.max(STEADY_MIN, TIMER_PERIODS_MIN * this.longestWait);
    const isLong = trouble.now - outstanding.end >= durationMin;
    const hangs = outstanding.waits(trouble);
    if (hangs.length === 0 || !outstanding.hasTriedToWake(probes)) return undefined;
    this.suspectedHangs ??= hangs;
    const symptoms = hangs.map(symptomOf);
    if (!symptoms.every((symptom) => this.shortcuts.mayBeLasting(symptom))) return undefined;
    for (const symptom of symptoms) this.assumed.add(symptom);
    this.isReached = isLong;
    return isLong ? 'end' : 'wait';
  }

  /** The time after which code that hangs is taken to have reached its last line, or undefined if that is unknown. */
  get restingTime(): Micros | undefined {
    return this.suspectedHangs && Math.max(RESTING_TIME_MIN, TIMER_PERIODS_MIN * this.longestWait);
  }

  /**
   * Returns the number of cases of each symptom, or 0 unless all were still present when the continuation ended. Each
   * call that hangs is one case.
   */
  outcomes(trouble: Trouble): Map<string, number> {
    const { outstanding, suspectedHangs = [] } = this;
    const outcomes = new Map<string, number>();
    const remaining = new Set(outstanding.waits(trouble).map(({ id }) => id));
    for (const [symptom, hangs] of Map.groupBy(suspectedHangs, symptomOf))
      outcomes.set(symptom, hangs.every(({ id }) => remaining.has(id)) ? hangs.length : 0);
    return outcomes;
  }
}

function symptomOf({ subject }: Wait): string {
  return `hang of ${withoutNames(subject)}`;
}
