import type { Micros } from '../../engine/index.js';
import { US_PER_SECOND } from '../../engine/time.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro.js';
import { partOfPlan } from './parts-of-plan.js';
import { NAMED_MAX, namedChoices, type Search } from './search.js';

/** So many are tried for a small plan that has come from a failure with many named choices. */
const SEEDS = 64;
/** Of one failure, all in all. */
const PARTS_MAX = 1_000;
/** A smaller run may need so much more time than the one before it. */
export const SPARE: Micros = 2 * US_PER_SECOND;

/** Named choices fit the plan that they came with. This tries plans without them, with the chance of other seeds. */
export class OtherLuck {
  private partsTried = 0;

  /** @param found the plan as it was found */
  constructor(
    private readonly search: Search,
    private readonly found: RunPlan,
  ) {}

  /** A seed in place of hundreds of named choices. It may take a little longer to fail. */
  async takeSeed(): Promise<void> {
    const { best } = this.search;
    if (best.others !== 'dull' || best.plan === undefined || namedChoices(best) <= NAMED_MAX) return;
    const longer = { ...best.plan, until: Math.min(this.found.until, 2 * best.plan.until) };
    await this.search.take(this.rolled(1, SEEDS, () => longer));
  }

  /** Parts of the best plan, with the network and the disks that the failure was found with. @returns whether one of them has failed */
  async takePart(): Promise<boolean> {
    const { search, partsTried } = this;
    const { plan } = search.best;
    if (plan === undefined) return false;
    const { network, disk, until } = this.found;
    const whole = {
      ...plan,
      ...(network && { network }),
      ...(disk && { disk }),
      until: Math.min(until, plan.until + SPARE),
    };
    const { special } = await search.writeOut();
    const parts = this.rolled(partsTried + 1, PARTS_MAX, (seed) => partOfPlan(whole, special, seed));
    const place = await search.take(parts, PARTS_MAX - partsTried);
    this.partsTried += place + 1;
    return place >= 0;
  }

  private *rolled(first: number, last: number, planFor: (seed: string) => RunPlan): Generator<Repro> {
    const { others: _, overrides: __, ...rest } = this.search.best;
    for (let roll = first; roll <= last; roll++) {
      const seed = this.search.seedOf(roll);
      yield { ...rest, seed, plan: planFor(seed) };
    }
  }
}
