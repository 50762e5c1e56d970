import { getOrInsert } from '../../../base/maps.js';
import type { ContinuationShortcuts, Scenario, ScenarioRun } from '../../../harness/search-entry.js';
import { seedIndex } from './seed-index.js';

/** Another worker may have to repeat the samples, so the first seeds of a campaign do without them. */
const FIRST_SEEDS = 12;
/** A symptom is lasting if this many of its cases have outlasted the continuations of samples, and none has ended. */
const CONFIRMATIONS = 5;
/**
 * This many samples are examined, and as many again for each one that has a lasting symptom. If such samples are rarer
 * than that, a shortcut saves too little to repay their repetition on every worker.
 */
const SAMPLES_PER_FIND = 16;
const SAMPLES_MAX = 40;

/** For each kind of hang, the most cases that one run of a seed has had, or 0 if any has ended. */
type Sample = ReadonlyMap<string, number>;

/** The samples of each scenario and bug, by the index of their seed. The array has holes for the seeds of other workers. */
const samples = new WeakMap<Scenario, Map<string | undefined, Sample[]>>();

export type LastingSymptoms = Omit<ContinuationShortcuts, 'isSuperseded'>;

/**
 * Tells one seed whether a hang never ends once it has begun. The samples are the seeds `1`, `2` and so on, as
 * far as they precede this one. A worker that has not run them yet does so on demand, so every worker gets the same
 * answer, and a campaign on one worker makes no extra runs.
 */
export class SymptomSamples {
  private readonly known: Sample[];
  private readonly index: number;
  private readonly own = new Map<string, number>();

  constructor(
    scenario: Scenario,
    bug: string | undefined,
    private readonly seed: string,
  ) {
    const ofScenario = getOrInsert(samples, scenario, () => new Map<string | undefined, Sample[]>());
    this.known = getOrInsert(ofScenario, bug, () => []);
    this.index = seedIndex(seed);
  }

  /** @param runSample searches another seed, which must end with a call of `finish` */
  lasting(runSample: (seed: string) => void): LastingSymptoms {
    return {
      mayBeLasting: (symptom) => this.verdictOn(symptom) !== false,
      isLasting: (symptom) => {
        while (this.verdictOn(symptom) === undefined) runSample(String(this.firstUnknown() + 1));
        return this.verdictOn(symptom) === true;
      },
    };
  }

  /** Notes a run of this seed that was examined for warnings. */
  add({ verdict, symptoms = new Map() }: ScenarioRun): void {
    if (verdict !== 'ok') return;
    for (const [symptom, cases] of symptoms) {
      const earlier = this.own.get(symptom) ?? cases;
      this.own.set(symptom, earlier === 0 || cases === 0 ? 0 : Math.max(earlier, cases));
    }
  }

  /** Keeps the runs of this seed as a sample, if it is one. */
  finish(): void {
    if (this.index < SAMPLES_MAX && this.seed === String(this.index + 1)) this.known[this.index] = this.own;
  }

  private firstUnknown(): number {
    let index = 0;
    while (this.known[index] !== undefined) index++;
    return index;
  }

  /** Returns undefined if more samples are needed. */
  private verdictOn(symptom: string): boolean | undefined {
    if (this.index < FIRST_SEEDS) return false;
    let confirmations = 0;
    let budget = SAMPLES_PER_FIND;
    for (let index = 0; index < Math.min(this.index, budget, SAMPLES_MAX); index++) {
      const sample = this.known[index];
      if (sample === undefined) return undefined;
      if (sample.get(symptom) === 0) return false;
      confirmations += sample.get(symptom) ?? 0;
      if (confirmations >= CONFIRMATIONS) return true;
      if ([...sample.values()].some((cases) => cases > 0)) budget += SAMPLES_PER_FIND;
    }
    return false;
  }
}
