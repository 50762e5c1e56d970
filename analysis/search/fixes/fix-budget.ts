import { sumOf } from '../../../harness/search-entry.js';
import type { ReproOrigin } from '../../diagnosis/repro/repro.js';
import { FUZZ_RUNS } from '../fuzz/default-runs.js';
import { seedIndex } from '../fuzz/seed-index.js';

/** The things that a scenario's seeds run. `experiments` are those of `model: self`. */
export type SystemKind = 'handlers' | 'programs' | 'experiments';

interface Costs {
  /** The work of starting a run. */
  readonly run: number;
  readonly event: number;
  readonly variationsMax: number;
}

/**
 * The unit of work is one event of handlers, which takes roughly 10 µs in a campaign. A seed of experiments makes many
 * runs that report no events. It also tries every interleaving of its requests, so variations would add nothing.
 */
const COSTS: Readonly<Record<SystemKind, Costs>> = {
  handlers: { run: 200, event: 1, variationsMax: 200 },
  programs: { run: 800, event: 16, variationsMax: 80 },
  experiments: { run: 20_000, event: 16, variationsMax: 0 },
};

export type VariationStage = 'variations' | 'changed requests' | 'new requests';

/** Changed requests make tiny runs, each of which rarely fails. New requests make long runs. */
const REQUEST_STAGES = {
  'changed requests': { runsMax: 2_000, workMax: 600_000 },
  'new requests': { runsMax: 300, workMax: 1_200_000 },
};
const VARIATIONS_WORK_MAX = 80_000;
/** A third of the variations have an added fault. The default search makes up for them, and `runsMax` keeps its seeds. */
const DEFAULT_VARIATIONS_FACTOR = 1.5;
/** A failure that was found early may have been lucky, so seeds get this much work however soon it was found. */
const SEEDS_WORK_MIN = 300_000;
const SEEDS_WORK_MAX = 20_000_000;

/** The default search aims at this multiple of the seeds that first found the failure. */
const EFFORT_AIMED = 6;
/** A failure is not called gone after less than this multiple, or after fewer than `SEEDS_MIN` seeds. */
const EFFORT_NEEDED = 3;
export const SEEDS_MIN = 20;
/** For a rare failure, `EFFORT_AIMED` is the whole search, so the provisional answer waits only for the failure's own effort. */
const PROVISIONAL_SEEDS_MAX = 200;
const TEST_RUNS = { handlers: 200, programs: 50 };
/** A few seeds may be undecided, and those do not count as passed. */
const SPARE_SEEDS_FACTOR = 1.05;
/** A larger seed is probably a date or the number of a build, and not a position in a campaign. */
const COUNTED_SEED_MAX = 10_000;

/** Returns the number of seeds that it took to find a failure. */
function effortOf({ seed, runs }: ReproOrigin): number {
  const position = seedIndex(seed) + 1;
  return runs ?? (position <= COUNTED_SEED_MAX ? position : 1);
}

/**
 * Returns the number of seeds that a failure's strategy gets after a default campaign. A partial fix of a bug that was
 * hard to find can leave one that a whole campaign misses.
 */
export function laterSeedCount(kind: SystemKind, origin: ReproOrigin): number {
  const effort = effortOf(origin);
  return kind === 'handlers' && effort > SEEDS_MIN ? Math.min(EFFORT_AIMED * effort, FUZZ_RUNS) : 0;
}

/** Returns the default number of runs of a test: a few hundred, or as many as it takes to confirm the fix of a rare failure. */
export function runsOfTest(hasPrograms: boolean, origin: ReproOrigin): number {
  const seeds = Math.ceil(SPARE_SEEDS_FACTOR * EFFORT_NEEDED * effortOf(origin));
  const variations = Math.min(seeds, COSTS[hasPrograms ? 'programs' : 'handlers'].variationsMax);
  return Math.max(hasPrograms ? TEST_RUNS.programs : TEST_RUNS.handlers, 1 + variations + seeds);
}

/** Decides how long the search for a repro's failure continues. It counts work, so every machine stops at the same run. */
export class FixBudget {
  /** The number of seeds that must pass before the failure counts as gone. */
  readonly seedsNeeded: number;
  /** The number of seeds that must pass before a provisional answer. */
  readonly seedsProvisional: number;
  private seedsAimed: number;
  private readonly costs: Costs;
  private readonly spent = {
    variations: { runs: 0, work: 0 },
    'changed requests': { runs: 0, work: 0 },
    'new requests': { runs: 0, work: 0 },
    seeds: { runs: 0, work: 0 },
  };

  /**
   * @param runsMax replaces the default budget. It includes the repro's own run.
   * @param campaignLength see `SeedSequence`
   * @param laterSeeds see `laterSeedCount`
   */
  constructor(
    kind: SystemKind,
    origin: ReproOrigin,
    private readonly runsMax: number | undefined,
    campaignLength: number,
    laterSeeds = 0,
  ) {
    const effort = effortOf(origin);
    this.costs = COSTS[kind];
    // An edit can make a bug much rarer. Handlers are cheap, so no fix is confirmed that `fuzz` would refute.
    const seedsMin = kind === 'handlers' && runsMax === undefined ? campaignLength : SEEDS_MIN;
    this.seedsNeeded = Math.max(seedsMin, EFFORT_NEEDED * effort);
    const forEffort = Math.max(SEEDS_MIN, EFFORT_AIMED * effort);
    this.seedsProvisional = Math.max(effort, Math.min(forEffort, PROVISIONAL_SEEDS_MAX));
    this.seedsAimed = Math.max(seedsMin + (runsMax === undefined ? laterSeeds : 0), forEffort);
  }

  /** The number of the next variation, counted over all stages. */
  get nextVariation(): number {
    return this.runs - this.spent.seeds.runs;
  }

  allows(stage: VariationStage): boolean {
    const { runs, work } = this.spent[stage];
    const halfOfRuns = Math.floor(((this.runsMax ?? Infinity) - 1) / 2);
    if (this.nextVariation > halfOfRuns) return false;
    if (stage !== 'variations') {
      const leavesEnoughSeeds = (this.runsMax ?? Infinity) - this.nextVariation > this.seedsAimed;
      return leavesEnoughSeeds && runs < REQUEST_STAGES[stage].runsMax && work < REQUEST_STAGES[stage].workMax;
    }
    const factor = this.runsMax === undefined ? DEFAULT_VARIATIONS_FACTOR : 1;
    return runs < factor * this.costs.variationsMax && work < factor * VARIATIONS_WORK_MAX;
  }

  get allowsSeed(): boolean {
    if (this.runsMax !== undefined) return this.runs < this.runsMax;
    const { runs, work } = this.spent.seeds;
    return work < (runs < this.seedsAimed ? SEEDS_WORK_MAX : SEEDS_WORK_MIN);
  }

  /** The number of seeds after which the search will end, if later seeds take as much work as those so far. */
  get seedsExpected(): number {
    if (this.runsMax !== undefined) return this.runsMax - this.nextVariation;
    const { runs, work } = this.spent.seeds;
    if (runs === 0) return this.seedsAimed;
    const seedsFor = (limit: number): number => Math.ceil((limit * runs) / work);
    return Math.max(runs, seedsFor(SEEDS_WORK_MIN), Math.min(this.seedsAimed, seedsFor(SEEDS_WORK_MAX)));
  }

  /** A number of runs for a longer search. */
  get longerRuns(): number {
    return Math.max(2 * this.runs, 1 + this.costs.variationsMax + this.seedsAimed);
  }

  spend(stage: VariationStage | 'seeds', events: number): void {
    this.spent[stage].runs++;
    this.spent[stage].work += this.costs.run + this.costs.event * events;
  }

  /** Adds a seed to the search, in place of one that had no verdict. */
  replaceSeed(): void {
    this.seedsAimed++;
  }

  private get runs(): number {
    return 1 + sumOf(Object.values(this.spent), ({ runs }) => runs);
  }
}
