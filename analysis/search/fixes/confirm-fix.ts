import { definedFields } from '../../../base/maps.js';
import { UsageError, type NotChecked } from '../../../engine/index.js';
import {
  addedTotals,
  CAMPAIGN,
  concludedTotals,
  FEW_UNDECIDED,
  missedObligation,
  type CheckTotal,
  addedReach,
  editAdvice,
  isAboutService,
  isEarlier,
  notCheckedIn,
  untriedAssumptions,
  type OutsideState,
  type Reach,
  type UntriedAssumption,
} from '../../../harness/search-entry.js';
import { DETERMINISM } from '../../diagnosis/repro/determinism.js';
import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro, ReproOrigin } from '../../diagnosis/repro/repro.js';
import type { SeedOutcome } from '../fuzz/fuzz-seed.js';
import type { PassedRuns } from '../invariants/doubt-invariants.js';
import { asNotChecked, type DoubtedInvariant } from '../invariants/doubted-invariant.js';
import { withChangedRequests } from './changed-requests.js';
import { FixBudget, SEEDS_MIN, type VariationStage } from './fix-budget.js';
import type { FixPlan } from './fix-plan.js';
import { inOrder } from './in-order.js';
import { withNewRequests } from './new-requests.js';
import { OtherRequests } from './other-requests.js';
import { missingCheck } from './reporting-checks.js';
import { SeedSequence } from './seed-sequence.js';
import type { MetFailure, VariationOutcome } from './try-variation.js';
import { variationOf } from './variation.js';

/** Makes the runs of a search, on a worker or in the calling thread. */
export interface FixHost {
  readonly plan: FixPlan;
  /** The number of seeds that may run at a time. It may change, and does not affect the result. */
  readonly workers: number;
  /** See `tryVariation`. */
  tryVariation(variation: Repro): Promise<VariationOutcome | null>;
  /** See `fuzzSeed`. */
  fuzzSeed(seed: string): Promise<SeedOutcome>;
  /** See `doubtInvariants`. */
  doubtInvariants(passed: PassedRuns): Promise<readonly DoubtedInvariant[]>;
  /** True once the user has stopped the search. The runs in progress may then reject. */
  isInterrupted?(): boolean;
  /** @param seedsExpected see `FixBudget` */
  progress?(tried: Tried, seedsExpected: number): void;
  /** Called at most once, when the failure is probably gone but the search continues. */
  provisional?(soFar: FixResult, seedsExpected: number): void;
}

interface Tried {
  readonly variations: number;
  readonly seeds: number;
  /** The seeds that neither failed nor were undecided. Any other seed may have ended before the failure could show. */
  readonly seedsPassed: number;
  readonly events: number;
}

/** The seeds without a verdict, with the first of them and its reason. */
interface UndecidedSeeds {
  readonly count: number;
  readonly seed: string;
  readonly reason: string;
}

export interface FixResult extends Tried {
  /**
   * - `found`: another run violates the repro's property.
   * - `unchecked`: the runs could not have failed, for example because the check was deleted or every request refused.
   * - `too-short`: fewer than `seedsNeeded` seeds passed, or the search was interrupted.
   * - `earlier-rules`: the repro was saved under earlier rules, and today's may not be able to reach its failure.
   */
  readonly result: 'found' | 'unchecked' | 'too-short' | 'earlier-rules' | 'gone';
  /** Set if the result would be `gone`, but for test cases that fail without the repro's requests. */
  readonly onlyOtherRequests?: true;
  readonly interrupted?: true;
  readonly seedsNeeded: number;
  /** A budget for a longer search. */
  readonly longerRuns: number;
  /** The first failure of each property, starting with the repro's own. */
  readonly failures: readonly MetFailure[];
  readonly notChecked: readonly NotChecked[];
  /** Set if a few seeds were undecided. As in a campaign, they do not change the result. More are in `notChecked`. */
  readonly undecided?: UndecidedSeeds;
  readonly outsideState?: OutsideState;
  /** If the failure is gone, the faults that no seed has had. */
  readonly assumes?: readonly UntriedAssumption[];
}

/** Each run in which a handler hangs lasts until a watchdog ends it. */
const HUNG = 'handlers-return';

/** Such a gap changes the sign of the result, but not the course of the search. */
function isAimOfSearch(gap: NotChecked): boolean {
  return missedObligation(gap, CAMPAIGN) !== undefined;
}

/**
 * Searches for the failure of a repro whose own run passes. One run says little about a fix, because any edit moves the
 * schedule. The search tries variations of the repro, and then seeds of the campaign that found it.
 *
 * @param runsMax the number of runs, including the repro's own. By default, `FixBudget` decides.
 */
export async function confirmFix(repro: Repro, host: FixHost, runsMax?: number): Promise<FixResult> {
  const search = new FixSearch(repro, host, runsMax);
  try {
    await search.tryVariations();
    await search.tryChangedRequests();
    await search.tryNewRequests();
    await search.trySeeds();
    await search.tryInvariant();
  } catch (error) {
    if (!search.isInterrupted) throw error;
  }
  return { ...search.result(), ...(search.isInterrupted && { interrupted: true }) };
}

class FixSearch {
  private readonly plan: FixPlan;
  private readonly origin: ReproOrigin;
  private readonly seeds: SeedSequence;
  private readonly budget: FixBudget;
  private readonly tried = { variations: 0, seeds: 0, seedsPassed: 0, events: 0 };
  private readonly failures = new Map<string | undefined, MetFailure>();
  /** The first violation of the repro's property by other requests. It does not end the search. */
  private unrelated: MetFailure | undefined;
  private readonly otherRequests: OtherRequests;
  private checks: readonly CheckTotal[] = [];
  private checksOfVariations: readonly CheckTotal[] = [];
  private reach: Reach | undefined;
  private undecided: UndecidedSeeds | undefined;
  /** The reason why no further seed could run. */
  private obstacle: NotChecked | undefined;
  private doubts: readonly NotChecked[] = [];
  private hasAnsweredProvisionally = false;

  constructor(
    private readonly repro: Repro,
    private readonly host: FixHost,
    runsMax: number | undefined,
  ) {
    this.plan = host.plan;
    this.origin = originOf(repro);
    this.otherRequests = new OtherRequests(repro);
    this.seeds = new SeedSequence(host.plan.seeds, host.plan.laterSeeds);
    this.budget = new FixBudget(
      host.plan.kind,
      this.origin,
      runsMax,
      this.seeds.campaignLength,
      host.plan.laterSeeds.length,
    );
  }

  get isInterrupted(): boolean {
    return this.host.isInterrupted?.() === true;
  }

  async tryVariations(): Promise<void> {
    const { freedom } = this.plan;
    if (freedom === null) return;
    for (let number = 1; !this.isOver && this.budget.allows('variations'); number++) {
      const outcome = await this.tryIn('variations', variationOf(this.repro, freedom, number));
      if (outcome !== null) this.count('variations', outcome.events, outcome.failure);
    }
  }

  async tryChangedRequests(): Promise<void> {
    const { freedom, changeable } = this.plan;
    if (freedom === null || changeable === null) return;
    while (!this.isOver && this.budget.allows('changed requests')) {
      const variation = withChangedRequests(this.repro, changeable, freedom, this.budget.nextVariation);
      const outcome = await this.tryIn('changed requests', variation);
      if (outcome !== null) this.count('variations', outcome.events, outcome.failure);
    }
  }

  /** A failure counts once it also has an ordinary plan, which a corrected system passes in full. */
  async tryNewRequests(): Promise<void> {
    const { requestSearch } = this.plan;
    if (requestSearch === null) return;
    while (!this.isOver && this.budget.allows('new requests')) {
      const { short, whole } = withNewRequests(this.repro, requestSearch, this.budget.nextVariation);
      const first = await this.tryIn('new requests', short);
      const outcome = first?.failure === undefined ? first : await this.withTimeToRecover(first, short, whole);
      if (outcome !== null) this.count('variations', outcome.events, outcome.failure);
    }
  }

  /** A short history may lack the reads that complete it, but a violation that does not recur is never dropped. */
  private async withTimeToRecover(
    first: VariationOutcome,
    short: Repro,
    whole: Repro,
  ): Promise<VariationOutcome | null> {
    const full = await this.host.tryVariation(whole);
    if (full?.failure !== undefined) return full;
    const again = await this.host.tryVariation(short);
    return again?.failure === undefined ? first : full;
  }

  private async tryIn(stage: VariationStage, variation: Repro): Promise<VariationOutcome | null> {
    const outcome = await this.host.tryVariation(variation);
    this.budget.spend(stage, outcome?.events ?? 0);
    if (stage === 'variations') this.checksOfVariations = addedTotals(this.checksOfVariations, outcome?.checks ?? []);
    return outcome;
  }

  async trySeeds(): Promise<void> {
    const { host } = this;
    try {
      await inOrder({
        get workers() {
          return host.workers;
        },
        isWanted: () => this.wantsSeed,
        start: (index) => host.fuzzSeed(this.seeds.at(index)),
        take: (outcome) => this.takeSeed(outcome),
      });
    } catch (error) {
      // Some scenarios can be replayed but not fuzzed, such as a script of a protocol with a reliable network.
      if (!(error instanceof UsageError)) throw error;
      this.obstacle = { check: `seed ${this.seeds.at(this.tried.seeds)} and later seeds`, reason: error.message };
    }
  }

  /** An edit may have disarmed the invariant that failed, for example by renaming the field that it reads. */
  async tryInvariant(): Promise<void> {
    const { property: only, bug } = this.repro;
    if (this.isOver || this.tried.seeds === 0 || only === undefined) return;
    const doubted = await this.host.doubtInvariants({ bug, only, runs: this.tried.seeds });
    this.doubts = doubted.map(asNotChecked);
  }

  result(): FixResult {
    const { seedsNeeded, longerRuns } = this.budget;
    // A violation that does not recur may be the repro's own, and passing runs of such code prove nothing.
    const own = this.failures.get(this.repro.property) ?? this.failures.get(DETERMINISM);
    const others = [...this.failures.values()].filter((failure) => failure !== own);
    const few = this.areFewUndecided ? this.undecided : undefined;
    const counts = { ...this.tried, seedsNeeded, longerRuns, ...(few && { undecided: few }) };
    if (own !== undefined) return { ...counts, result: 'found', failures: [own, ...others], notChecked: [] };
    const totals = [...concludedTotals(this.checks), ...this.refusedRequests()];
    const idle = totals.filter((total) => total.runs === 0 && this.mayHideFailure(total));
    const notChecked = [
      ...this.propertyGaps(),
      ...this.doubts,
      ...notCheckedIn(idle),
      ...this.obstacles(),
      ...notCheckedIn(totals.filter(({ runs }) => runs === 0)).filter(isAimOfSearch),
    ];
    const result = this.conclusion(idle);
    const assumed = result === 'gone' && this.reach && { assumes: untriedAssumptions(this.reach) };
    if (this.unrelated === undefined) return { ...counts, result, failures: others, notChecked, ...assumed };
    const isConfirmed = result === 'gone' && notChecked.every(isAimOfSearch);
    const failures = [this.unrelated, ...others];
    return { ...counts, result: 'found', ...(isConfirmed && { onlyOtherRequests: true }), failures, notChecked };
  }

  private get areFewUndecided(): boolean {
    return !this.plan.isStrict && (this.undecided?.count ?? 0) <= FEW_UNDECIDED * this.tried.seeds;
  }

  private obstacles(): NotChecked[] {
    const { obstacle, undecided } = this;
    if (obstacle !== undefined) return [obstacle];
    if (undecided === undefined || this.areFewUndecided) return [];
    return [{ check: `seed ${undecided.seed}`, reason: undecided.reason }];
  }

  private refusedRequests(): CheckTotal[] {
    const { sent = [], succeeded = [] } = this.reach?.done ?? {};
    const refused = sent.filter((name) => this.plan.neededRequests.includes(name) && !succeeded.includes(name));
    const reason = `it never succeeded${editAdvice(this.reach ?? {}, '; if that is intended, set check.requireInput: false')}`;
    return refused.map((check) => ({ check, reason, runs: 0, isRequired: true }));
  }

  /** The totals of the checks that can report the repro's property; null if the search needs no such check. */
  private get ownChecks(): readonly CheckTotal[] | null {
    const { reportingChecks, needsExploration } = this.plan;
    if (reportingChecks === null || needsExploration) return null;
    return [...this.checks, ...this.checksOfVariations].filter(({ check }) => reportingChecks.includes(check));
  }

  private get lacksCheck(): boolean {
    return this.tried.seedsPassed > 0 && this.ownChecks?.length === 0;
  }

  private propertyGaps(): NotChecked[] {
    const { property = '' } = this.repro;
    if (this.plan.needsExploration) return [{ check: property, reason: 'seeds do not check it; run explore again' }];
    return this.lacksCheck ? [missingCheck(property)] : [];
  }

  private conclusion(idle: readonly CheckTotal[]): FixResult['result'] {
    const required = idle.filter(({ isRequired }) => isRequired);
    if (this.lacksCheck || required.some(({ code }) => code === 'request')) return 'unchecked';
    const isOwnIdle = this.tried.seedsPassed > 0 && this.ownChecks?.every(({ runs }) => runs === 0) === true;
    // A few seeds may leave a check without input by bad luck.
    if ((required.length > 0 || isOwnIdle) && this.tried.seeds >= SEEDS_MIN) return 'unchecked';
    if (isEarlier(this.repro)) return 'earlier-rules';
    return this.isInterrupted || this.tried.seedsPassed < this.budget.seedsNeeded ? 'too-short' : 'gone';
  }

  private mayHideFailure(total: CheckTotal): boolean {
    if (this.plan.reportingChecks?.includes(total.check) === true || total.code === 'request') return true;
    return total.isRequired && !isAboutService(total.check);
  }

  private get isOver(): boolean {
    const isFutile = this.tried.seedsPassed >= SEEDS_MIN && this.lacksCheck;
    const isDecided = [this.repro.property, HUNG, DETERMINISM].some((property) => this.failures.has(property));
    return this.isInterrupted || isFutile || isDecided;
  }

  private get wantsSeed(): boolean {
    return !this.isOver && this.budget.allowsSeed;
  }

  private takeSeed(outcome: SeedOutcome): void {
    const { seed, verdict, property, message, events, checks = [] } = outcome;
    this.budget.spend('seeds', events);
    this.checks = addedTotals(this.checks, checks);
    if (outcome.reach !== undefined) this.reach = addedReach(this.reach, outcome.reach);
    if (verdict === 'ok' || property === this.plan.expected) this.tried.seedsPassed++;
    if (verdict === 'undecided') this.noteUndecided(seed, message ?? verdict);
    const failure = this.failureIn(outcome);
    const isUnrelated = failure?.property === this.repro.property && this.otherRequests.explain(outcome);
    if (isUnrelated) this.unrelated ??= failure;
    this.count('seeds', events, isUnrelated ? undefined : failure);
    this.answerProvisionally();
  }

  private noteUndecided(seed: string, reason: string): void {
    const count = (this.undecided?.count ?? 0) + 1;
    this.undecided = { seed, reason, ...this.undecided, count };
    if (count <= FEW_UNDECIDED * this.budget.seedsNeeded) this.budget.replaceSeed();
  }

  private answerProvisionally(): void {
    const isDue = !this.hasAnsweredProvisionally && this.tried.seedsPassed >= this.budget.seedsProvisional;
    if (!isDue || !this.wantsSeed) return;
    const soFar = this.result();
    if (soFar.result === 'found' || !soFar.notChecked.every(isAimOfSearch)) return;
    this.hasAnsweredProvisionally = true;
    this.host.provisional?.(soFar, this.budget.seedsExpected);
  }

  /** A warning counts only if it is the repro's failure. */
  private failureIn(outcome: SeedOutcome): MetFailure | undefined {
    const warning = outcome.warnings?.find(({ repro }) => repro.property === this.repro.property);
    const { repro, message } = warning ?? outcome;
    if (repro?.property === undefined) return undefined;
    // The next fix must not get a smaller search merely because this search knew where to look.
    const runs = Math.max(this.origin.runs ?? 0, this.tried.seeds + 1);
    const origin = { seed: outcome.seed, ...definedFields(outcome, ['strategy']), runs };
    return { property: repro.property, message: message ?? '', repro: { ...repro, origin } };
  }

  private count(stage: 'variations' | 'seeds', events: number, failure: MetFailure | undefined): void {
    this.tried[stage]++;
    this.tried.events += events;
    this.host.progress?.(this.tried, this.budget.seedsExpected);
    if (failure === undefined || this.failures.has(failure.property)) return;
    const isExpected = failure.property === this.plan.expected && failure.property !== this.repro.property;
    if (!isExpected) this.failures.set(failure.property, failure);
  }
}
