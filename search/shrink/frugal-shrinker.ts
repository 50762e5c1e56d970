import type { Fault, Micros } from '../../engine/index.js';
import type { RunPlan } from '../../harness/index.js';
import { endOfCandidates, restoreEndTime } from './end-time.js';
import type { WrittenOut } from './explicit-plan.js';
import { roundAllChoices } from './fewer-choices.js';
import { withoutIdleTimes } from './idle-times.js';
import { likelySubset } from './likely-subset.js';
import { asNetworkSetting, mergedLinks, withoutTypeFilter } from './merged-links.js';
import { mergedStops, oneLongFault } from './merged-stops.js';
import { fewerNodes } from './node-names.js';
import { entryCount, planEntries, withEntries, type PlanEntry } from './plan-entries.js';
import { endsAnother } from './remove-entries.js';
import { simultaneousOperations, withRoundTimes } from './round-times.js';
import { BY_INDEX_MAX, overrideCount, type ShrinkSearch } from './search.js';
import { oneKey, simpleKeys, smallValues } from './simplify-arguments.js';
import { FINE_SIMPLIFICATIONS, withDurations, type Simplification } from './simplify-plan.js';
import { simplerCallTriggers } from './system-call-triggers.js';
import { defaultsExcept, nonDefaultChoices, type Candidate, type NonDefaultChoice } from './timed-choices.js';

/**
 * If a failure needs more faults, entries or choices than these, most of them probably serve only to keep the timing of
 * the original run. Other seeds may then give a smaller repro.
 */
const [FAULTS_MAX, ENTRIES_MAX, CHOICES_MAX] = [3, 6, 8];
/** A repro with at most this many faults and operations is not worth a longer search. */
const SMALL = 4;
/** The number of seeds with which a plan is tried if it needs too many choices. */
const SEEDS = 10;
const IDLE_TIMES_MAX = 3;

/**
 * Shrinks a failure in a few dozen runs, for nodes whose every run is slow. It keeps the random choices of the failing
 * run for as long as it can, tries each simplification once, and rounds all values together.
 */
export class FrugalShrinker {
  /** For a liveness violation, how long the system had to recover in the original run. */
  private readonly recovery: Micros;
  /** The time of the original failure. */
  private readonly failure: Micros;

  constructor(
    private readonly search: ShrinkSearch,
    private readonly found: WrittenOut,
  ) {
    this.recovery = search.outcome.at - search.outcome.peaceFrom;
    this.failure = search.outcome.at;
  }

  /** Returns true if the result is small. Otherwise the search is left where a thorough one should start. */
  async shrink(): Promise<boolean> {
    const { search } = this;
    if (this.found.isExperiment === true) return this.trimExperiment();
    const start = search.checkpoint();
    let isRobust = await this.takeExplicitPlan();
    if (isRobust) await search.checkingLast(async () => (isRobust = await this.removeAndSimplify()), true);
    if (!isRobust) {
      search.restore(start);
      return false;
    }
    await restoreEndTime(search, this.found.plan.until);
    const { online, ...offline } = search.best;
    if (online !== start.best.online) await search.take([offline]);
    return entryCount(search.best) <= SMALL;
  }

  /** Only removes entries. Other times would need new serial runs, and a trigger also works on real processes. */
  private async trimExperiment(): Promise<boolean> {
    const { plan, drawn } = this.found;
    if (!(await this.takeInTurn([this.search.withPlan({ ...drawn, clients: plan.clients! })]))) return false;
    if (entryCount(this.search.best) > 2) await this.removeEntries();
    return true;
  }

  /** Returns false as soon as the failure turns out to depend on the timing of many entries. */
  private async removeAndSimplify(): Promise<boolean> {
    const { search } = this;
    const { isMissing } = search.outcome;
    await this.simplify([withDurations, oneKey]);
    await this.removeEntries();
    if (entryCount(search.best) > ENTRIES_MAX || this.plan.faults!.length > FAULTS_MAX) return false;
    await withoutIdleTimes(search, IDLE_TIMES_MAX);
    await this.simplify([simplerCallTriggers, mergedLinks, mergedStops]);
    await this.takeDefaultChoices();
    await this.takeFirst(withRoundTimes(this.plan, isMissing));
    await this.resetChoices();
    if (overrideCount(search.best) > CHOICES_MAX && !(await this.takeSeed())) return false;
    await this.simplify([withoutTypeFilter, ...(isMissing ? [] : [asNetworkSetting])]);
    // With fewer nodes, a liveness violation may have another reason.
    await this.simplify(FINE_SIMPLIFICATIONS.filter((one) => !isMissing || one !== fewerNodes));
    await this.simplify([oneLongFault]);
    if (entryCount(search.best) > 1) await this.removeEntries();
    await this.simplify([simpleKeys, smallValues]);
    await roundAllChoices(search);
    return true;
  }

  private get plan(): RunPlan {
    return this.search.best.plan!;
  }

  /** Switches to the explicit plan. If possible, the history is checked online, so that a run stops at the failure. */
  private async takeExplicitPlan(): Promise<boolean> {
    const { search } = this;
    const { afterEvents, choices } = this.found;
    const { isMissing } = search.outcome;
    const plan = isMissing ? this.found.plan : this.endingSoon(this.found.plan);
    const explicit = [plan.faults!, afterEvents].map((faults) => search.withPlan({ ...plan, faults }));
    const timed = explicit.map((repro): Candidate => ({ ...repro, others: 'dull', overrides: {}, like: choices }));
    // A liveness failure may depend on the choices of its recovery period, which only the seed reproduces.
    if (isMissing) return this.takeInTurn([...timed, ...explicit]);
    const online = { ...timed[0]!, online: true };
    // A plain race between clients needs neither faults nor choices, and is much easier to shrink without them.
    const race = { ...online, like: {}, plan: { ...simultaneousOperations(plan), faults: [] } };
    if (await this.takeInTurn([...(plan.script!.length > 0 ? [race] : []), online, ...timed])) return true;
    // A fault at a fixed time can miss the event that triggered it. The run then differs, but may fail with its seed.
    return (await this.takeInTurn(explicit)) && this.takeInTurn([search.withChoices(await search.choices())]);
  }

  /** The first candidate is the likeliest, and a second worker would have to load and compile the programs again. */
  private async takeInTurn(candidates: readonly Candidate[]): Promise<boolean> {
    for (const candidate of candidates) if ((await this.search.take([candidate])) >= 0) return true;
    return false;
  }

  private endingSoon(plan: RunPlan): RunPlan {
    return { ...plan, until: endOfCandidates(this.search, plan, this.recovery) };
  }

  /** Accepts the first of these plans that fails with the current choices. */
  private async takeFirst(plans: readonly RunPlan[]): Promise<boolean> {
    const { search } = this;
    if (plans.length === 0) return false;
    const base = overrideCount(search.best) > BY_INDEX_MAX ? search.withChoices(await search.choices()) : search.best;
    return this.takeInTurn(plans.map((plan) => ({ ...base, plan: this.endingSoon(plan) })));
  }

  private async simplify(simplifications: readonly Simplification[]): Promise<void> {
    for (const simplification of simplifications)
      while (await this.takeFirst(simplification(this.plan, this.found.special)));
  }

  private async removeEntries(): Promise<void> {
    const { isMissing, at: failure } = this.search.outcome;
    const entries = planEntries(this.plan).filter(({ at = 0 }) => at <= failure);
    const plan = withEntries(this.plan, entries);
    const { faults = [], script = [] } = plan;
    const needed: readonly PlanEntry[] = isMissing ? faults.filter(endsAnother) : [];
    // Long faults and the last operations are needed most often.
    const faultWeight = (fault: Fault): number => (1 + (4 * (fault.for ?? failure)) / (failure + 1)) / faults.length;
    const weights = new Map<PlanEntry, number>([
      ...faults.filter((fault) => !needed.includes(fault)).map((fault) => [fault, faultWeight(fault)] as const),
      ...script.map((operation, i) => [operation, 2 / (script.length - i + 1)] as const),
    ]);
    const estimate =
      script.length > 0 ? { expected: 3, neededMax: ENTRIES_MAX } : { expected: 1, neededMax: FAULTS_MAX };
    const only = (kept: readonly PlanEntry[]): PlanEntry[] => entries.filter((one) => kept.includes(one));
    await likelySubset(weights, estimate, (kept) => this.takeFirst([withEntries(plan, only([...needed, ...kept]))]));
  }

  /** Tries to do without any random choice. With equal latencies, only simultaneous operations can still race. */
  private async takeDefaultChoices(): Promise<void> {
    const { search } = this;
    if (search.best.others === 'dull' && overrideCount(search.best) === 0) return;
    await search.take([{ ...search.withChoices({}), plan: simultaneousOperations(this.plan) }]);
  }

  /** A seed is shorter than many choices. The original seed fits at least the original plan, which may be large. */
  private takeSeed(): Promise<boolean> {
    const { search, plan } = this;
    const { faults = [], script = [] } = this.found.plan;
    const begun = [...faults, ...script].filter(({ at = 0 }) => at <= this.failure);
    const others = Array.from({ length: SEEDS }, (_, roll) => search.withSeed(roll, plan));
    return this.takeInTurn([...others, search.withSeed(0, withEntries(this.found.plan, begun))]);
  }

  private async resetChoices(): Promise<void> {
    const { search } = this;
    if (search.best.others !== 'dull' || overrideCount(search.best) === 0) return;
    const all = await search.choices();
    const choices = nonDefaultChoices(all);
    // A rare kind of choice, such as an election timeout, matters more often than one of many latencies. So does a
    // value that is far from the default.
    const counts = new Map<string, number>();
    const labelOf = ({ stream }: NonDefaultChoice): string => stream.split(' ', 1)[0]!;
    for (const label of choices.map(labelOf)) counts.set(label, (counts.get(label) ?? 0) + 1);
    const weightOf = (choice: NonDefaultChoice): number =>
      (0.1 + Math.abs(choice.value - all[choice.stream]!.dull)) / Math.sqrt(counts.get(labelOf(choice))!);
    await likelySubset(
      new Map(choices.map((choice) => [choice, weightOf(choice)])),
      { expected: 1.5, neededMax: CHOICES_MAX },
      (kept) => this.takeInTurn([search.withChoices(defaultsExcept(all, kept))]),
    );
  }
}
