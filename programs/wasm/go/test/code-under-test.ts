import { formatSeconds } from '../../../../base/format-time.js';
import { isInTestHarness } from '../../../../engine/programs/test-properties.js';
import { US_PER_MS, type Micros } from '../../../../engine/time.js';
import type { Host } from '../../../system/host.js';
import type { GoGuest } from '../go-module.js';
import { isBlocked, type LocatedGoroutine } from '../goroutine-waits.js';
import { positionOf, subjectOf, type BlockedGoroutines } from './blocked-goroutines.js';

/** A shorter wait may be due to a preemption, or to ordinary contention. */
const LONG_WAIT_MIN: Micros = 100 * US_PER_MS;
const GROUPS_SHOWN_MAX = 4;

/**
 * A snapshot of the goroutines that a failing test has started in the code under test. An assertion's own stack usually
 * has only lines of the test.
 */
export class CodeUnderTest {
  private readonly all: readonly LocatedGoroutine[];
  private readonly goroutines: readonly LocatedGoroutine[];
  private readonly now: Micros;

  /** @param testId the id of the test's goroutine. Older goroutines are the leftovers of other tests. */
  constructor(
    private readonly host: Host,
    private readonly guest: GoGuest,
    private readonly blocked: BlockedGoroutines,
    testId: number,
  ) {
    this.all = guest.goroutines();
    this.goroutines = this.all.filter(({ id, stack }) => id >= testId && !isInTestHarness(stack[0]!));
    this.now = host.cluster.now();
  }

  /** Returns one sentence for each line: first those with stuck goroutines, and then those that ran most recently. */
  describe(): string[] {
    const stateOf = this.blocked.stateReader(this.all);
    const ranked = this.goroutines.toSorted(
      (a, b) => Number(this.isStuck(b)) - Number(this.isStuck(a)) || b.lastRun - a.lastRun,
    );
    const states = Map.groupBy(ranked, (one) => `at ${positionOf(one.stack)}, ${stateOf(one)}`);
    return [...states].slice(0, GROUPS_SHOWN_MAX).map(([state, members]) => {
      const times = members.map(({ lastRun }) => lastRun).sort((a, b) => a - b);
      const distinct = new Set([times[0]!, times.at(-1)!].map((time) => formatSeconds(time)));
      return `${subjectOf(members)} ${state} (last active at ${[...distinct].join(' to ')})`;
    });
  }

  /** In a run that is being explained, reports the lines at which goroutines are stuck, or have taken an awaited lock. */
  reportLines(): void {
    const report = this.host.cluster.reportStuckLine;
    if (report === undefined) return;
    const stuck = this.goroutines.filter((one) => this.isStuck(one));
    const holds = new Set(stuck.flatMap((one) => this.blocked.holdsBefore(one)));
    for (const { calls } of holds) {
      const [frame] = this.guest.ownOrLibrary(calls);
      if (frame !== undefined) report({ ...frame, kind: 'lock' });
    }
    const holders = new Set(Array.from(holds, ({ goroutine }) => goroutine));
    // A receive may just be waiting for a slow reply, so it counts only if it keeps a lock from the others.
    for (const { id, kind, stack } of stuck)
      if (kind === 'send' || holders.has(id)) report({ ...stack[0]!, kind: 'blocked' });
  }

  private isStuck(goroutine: LocatedGoroutine): boolean {
    const isLong = this.now - goroutine.lastRun >= LONG_WAIT_MIN;
    return isLong && isBlocked(goroutine) && !this.blocked.mayBeIdle(goroutine);
  }
}
