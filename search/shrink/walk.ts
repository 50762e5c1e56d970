import type { Micros } from '../../engine/index.js';
import { US_PER_MS, US_PER_SECOND } from '../../engine/time.js';
import { Dice } from '../../scenarios/swarm/seeded-draws.js';
import type { RunPlan } from '../../scenarios/index.js';
import { happeningsOf } from './plan-entries.js';
import { timesOf } from './idle-times.js';
import { nearbyPlan, partOfPlan, type Leeway } from './nearby-plans.js';
import type { Search } from './search.js';
import type { Candidate, TimedChoices } from './timed-choices.js';

/** A walk ends after so many runs that have brought nothing smaller. */
const PATIENCE = 1_200;
/** So many runs are left for making the end of a walk plain. */
const RESERVE = 400;
/** Of the candidates, so many are parts of the plan; of the others, so many have a new seed. Both were chosen on the planted bugs. */
const [PARTS, NEW_SEEDS] = [0.25, 0.2];
/** A smaller run may need so much more time than the one before it. */
export const SPARE: Micros = 2 * US_PER_SECOND;
/** A plan that differs little may fail so much later. */
const A_LITTLE_LATER: Micros = 500 * US_PER_MS;

/**
 * A random walk among the plans that fail. It takes a changed plan even if that is no smaller, as the next change may then make a fault needless.
 *
 * Delta debugging ends where each fault is needed. Say three power cuts only fill a log until a snapshot is due, and a fourth crash must hit
 * the write of that snapshot. The walk may come to a plan in which the crash strikes upon the snapshot, then to one with a snapshot after
 * every entry. Neither is smaller, but now the power cuts can go.
 */
export class Walk {
  private steps = 0;

  /** @param found the plan as it was found */
  constructor(
    private readonly search: Search,
    private readonly found: RunPlan,
  ) {}

  /** @param small with so many faults and operations it ends */
  async downTo(small: number): Promise<void> {
    const { search } = this;
    for (let size = happeningsOf(search.best); size > small; size = happeningsOf(search.best)) {
      const leeway = await search.writeOut();
      const end = Math.max(RESERVE, search.runsLeft - PATIENCE);
      while (happeningsOf(search.best) === size) {
        const place = await search.take(this.candidates(leeway, await search.choices()), search.runsLeft - end);
        if (place < 0) return;
        this.steps += place + 1;
      }
    }
  }

  /** More than there are runs for, as some were tried before. */
  private *candidates(leeway: Leeway, choices: TimedChoices): Generator<Candidate> {
    const { search } = this;
    const { network, disk } = this.found;
    const { at, isMissing } = search.outcome;
    const plan = search.best.plan!;
    const until = (later: Micros): Micros => Math.min(this.found.until, (isMissing ? plan.until : at) + later);
    const whole = { ...plan, ...(network && { network }), ...(disk && { disk }), until: until(SPARE) };
    const near = isMissing ? plan : { ...plan, until: until(A_LITTLE_LATER) };
    for (let step = this.steps + 1; step <= this.steps + 4 * PATIENCE; step++) {
      const seed = search.seedOf(step);
      const dice = new Dice(seed);
      const next = dice.chance('part', PARTS) ? null : nearbyPlan(near, leeway, seed);
      // What should happen in the end does not happen either if a fault comes too late for it.
      if (next === null || (isMissing && lastTime(next) > lastTime(plan)))
        yield search.withSeed(step, partOfPlan(whole, leeway, seed));
      else if (dice.chance('new seed', NEW_SEEDS)) yield search.withSeed(step, next);
      else yield { ...search.withChoices(choices), plan: next };
    }
  }
}

function lastTime(plan: RunPlan): Micros {
  return timesOf(plan).at(-1)!;
}
