import { assert, UsageError } from '../errors.js';
import type { System } from '../system.js';
import type { Micros } from '../time.js';
import type { Driver } from './driver.js';
import type { HandAction, Intervention } from './intervention.js';
import { reachableFrom, takeMemento, type Depth } from './memento.js';
import { afterEvents, Snapshots, type Target, type Snapshot } from './snapshots.js';

/** One branch of a live run: its interventions and how far it has been run. */
export interface Future {
  /** Branches are numbered from 0 in order of creation. */
  readonly number: number;
  readonly interventions: readonly Intervention[];
  readonly events: number;
  readonly time: Micros;
}

type Followed = { -readonly [K in keyof Future]: Future[K] } & {
  /** The furthest point at which the invariants are known to hold. */
  sound: { readonly events: number; readonly time: Micros };
};

/** The initial number of events between snapshots, and the maximum number of snapshots. */
const LIGHT = { spacing: 50, most: 500 } as const;
const WHOLE = { spacing: 800, most: 16 } as const;

/**
 * Rewinds a run by restoring the last snapshot before the target and running forward from there. Every branch is kept
 * and can be revisited.
 *
 * Invariant memories grow with the run, so only a few snapshots include them. After any other snapshot is restored, the
 * invariants are out of date. The run can still be inspected, and can advance as far as the invariants are already
 * known to hold. Beyond that point, the invariants must catch up first.
 */
export class TimeTravel {
  readonly futures: Followed[] = [];
  private future: Followed;
  private readonly light = new Snapshots(LIGHT.spacing, LIGHT.most);
  private readonly whole = new Snapshots(WHOLE.spacing, WHOLE.most);
  /** Objects reachable from the configuration. They never change, so snapshots skip them. */
  private readonly fixed: ReadonlySet<object>;
  /** The current position in the run. */
  private place: Target = afterEvents(0);

  constructor(
    private readonly system: System,
    private readonly driver: Driver,
    planned: readonly Intervention[],
  ) {
    this.fixed = reachableFrom([system.config, ...system.runtimes]);
    this.future = this.begin(planned);
    this.keep('whole', 0);
  }

  get present(): Future {
    return this.future;
  }

  /** The current virtual time. It can be later than the last event if the run was moved to a time without events. */
  get now(): Micros {
    return this.place.time === Infinity ? this.system.kernel.now : Math.max(this.place.time, this.system.kernel.now);
  }

  /** @returns false if the run ends before the target */
  goTo(aim: Target, number = this.future.number): boolean {
    const future = this.futures[number];
    if (future === undefined) {
      const last = this.futures.length - 1;
      throw new UsageError('unknown-future', `unknown branch ${number}`, `the branches are numbered 0 to ${last}`);
    }
    const isAhead = future === this.future && !this.needsRewind(aim);
    this.future = future;
    const isKnown = isSound(future, aim);
    const nearest = this.lastBefore(aim, isKnown);
    // When moving forward, a snapshot can save work too.
    if (!isAhead || nearest.events > this.system.kernel.events) nearest.restore();
    else if (!isKnown) this.catchUp();
    return this.follow(aim);
  }

  /**
   * Applies a manual action at the current position. If the run had already gone further, that part is kept and a new
   * branch starts here.
   * @throws UsageError if the action is impossible or would have no effect; the run is then unchanged
   */
  intervene(action: HandAction): Intervention {
    if (this.driver.loop.ending !== null)
      throw new UsageError('ended', 'cannot intervene, because the run has ended', 'rewind it first');
    this.catchUp();
    const { driver, future, place } = this;
    const { events } = this.system.kernel;
    const intervention: Intervention =
      place.time === Infinity ? { ...action, afterEvent: events } : { ...action, afterTime: place.time };
    const made = future.interventions.slice(0, driver.made);
    const isAtBranchEnd =
      made.length === future.interventions.length && events === future.events && this.now >= future.time;
    const undo = this.save('whole');
    try {
      const why = driver.intervene(intervention);
      if (why !== null) throw new UsageError('no-effect', why);
    } catch (error) {
      undo();
      throw error;
    }
    if (!isAtBranchEnd) this.future = this.begin([]);
    this.future.interventions = [...made, intervention];
    this.place = afterEvents(this.system.kernel.events);
    this.noteProgress();
    return intervention;
  }

  /** Brings the invariant memories up to the current position. */
  catchUp(): void {
    const { invariants } = this.system;
    if (!invariants.areStale) return;
    const { place, driver } = this;
    const { made } = driver;
    this.lastBefore(place, false).restore();
    this.follow(place);
    while (driver.made < made) driver.makeNext(this.future.interventions);
    assert(!invariants.areStale, 'the invariants are still out of date after catching up');
  }

  /** Calls `body` and then undoes its effects on the run. */
  undoing<T>(body: () => T): T {
    const undo = this.save('whole');
    try {
      return body();
    } finally {
      undo();
    }
  }

  private begin(interventions: readonly Intervention[]): Followed {
    const { events, now: time } = this.system.kernel;
    const future = { number: this.futures.length, interventions, events, time, sound: { events, time } };
    this.futures.push(future);
    return future;
  }

  private follow(aim: Target): boolean {
    const { kernel, invariants } = this.system;
    for (;;) {
      const light = this.light.dueAfter(kernel.events);
      const whole = invariants.areStale ? Infinity : this.whole.dueAfter(kernel.events);
      const stop = { events: Math.min(aim.events, light, whole), time: aim.time };
      const goesOn = this.driver.advance(stop, this.future.interventions);
      this.place = goesOn ? aim : { events: Infinity, time: Infinity };
      this.noteProgress();
      if (!goesOn) return false;
      if (kernel.events >= whole) this.keep('whole', whole);
      if (kernel.events >= light) this.keep('light', light);
      if (kernel.events >= aim.events || kernel.events < stop.events) return true;
    }
  }

  private noteProgress(): void {
    const { kernel, invariants } = this.system;
    const { future } = this;
    const { events, now: time } = kernel;
    future.events = Math.max(events, future.events);
    future.time = Math.max(this.now, future.time);
    const isSoundHere = !invariants.areStale && kernel.recorder.violations.length === 0;
    if (isSoundHere && events > future.sound.events) future.sound = { events, time };
  }

  /** True if reaching `aim` requires a rewind. */
  private needsRewind(aim: Target): boolean {
    const { place } = this;
    const { events, now } = this.system.kernel;
    if (this.driver.loop.ending !== null) return aim.events < Infinity || aim.time < Infinity;
    if (aim.time < Infinity) return aim.time < now || (place.time < Infinity && aim.time < place.time);
    return aim.events < events || (aim.events === events && place.time < Infinity);
  }

  /**
   * Returns the latest snapshot before `aim`.
   * @param mayBeLight true if a snapshot without invariant memories is acceptable
   */
  private lastBefore(aim: Target, mayBeLight: boolean): Snapshot {
    const { interventions } = this.future;
    const whole = this.whole.before(aim, interventions);
    const light = mayBeLight ? this.light.before(aim, interventions) : undefined;
    const last = light !== undefined && (whole === undefined || light.events > whole.events) ? light : whole;
    assert(last !== undefined, 'the initial snapshot is missing');
    return last;
  }

  /** @param due the event count at which the snapshot was due */
  private keep(depth: Depth, due: number): void {
    const { events, now: time } = this.system.kernel;
    const interventions = this.future.interventions.slice(0, this.driver.made);
    if (!this[depth].has(events, interventions))
      this[depth].keep({ events, time, due, interventions, restore: this.save(depth) });
  }

  private save(depth: Depth): () => void {
    return takeMemento([this.system, this.driver], this.fixed, depth);
  }
}

/** True if the invariants are known to hold all the way to `aim`. */
function isSound({ sound }: Followed, aim: Target): boolean {
  return aim.events <= sound.events || aim.time < sound.time;
}
