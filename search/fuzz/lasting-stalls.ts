import { getOrInsert } from '../../collections/maps.js';
import type { Scenario, ScenarioRun } from '../../harness/index.js';
import type { ContinuationShortcuts } from '../../harness/run/scenario-run.js';
import { atFullLength, type SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import { strategyOf } from '../strategies/portfolio.js';
import { dense } from '../strategies/strategies.js';
import { seedIndex } from './seed-index.js';

/** The samples cost about as much as this many seeds, so the first seeds of a campaign do without them. */
const FIRST_SEEDS = 12;
/** A stall is lasting if it has outlasted the continuations of this many samples, and has ended in none. */
const CONFIRMATIONS = 5;
/** After this many samples in a row without the stall, it is too rare to be worth a shortcut. */
const MISSES_MAX = 8;

/** For each stalled request or kind of hang in a sample run, true if it has outlasted the whole continuation. */
type Sample = ReadonlyMap<string | undefined, boolean>;

const samples = new WeakMap<Scenario, Map<string | undefined, Sample[]>>();

export interface SampleContext {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  /** Runs a plan, and continues it without shortcuts. */
  readonly runSample: (seed: string, plan: SwarmPlan) => ScenarioRun;
}

export type LastingSymptoms = Omit<ContinuationShortcuts, 'isSuperseded'>;

/** The shortcuts of a sample run itself. */
export const IN_SAMPLE: LastingSymptoms = { isSample: true, isLasting: () => false, mayBeLasting: () => false };

/**
 * Uses sample runs to tell whether a stall or a hang never ends once it has begun. Their seeds are fixed, so every worker
 * gets the same answer, whichever seeds it has run before.
 */
export function lastingSymptoms(context: SampleContext): LastingSymptoms {
  const ofScenario = getOrInsert(samples, context.scenario, () => new Map<string | undefined, Sample[]>());
  const known = getOrInsert(ofScenario, context.bug, () => []);
  const verdictOn = (symptom: string): boolean | undefined =>
    seedIndex(context.seed) < FIRST_SEEDS ? false : verdictOf(known, symptom);
  return {
    mayBeLasting: (symptom) => verdictOn(symptom) !== false,
    isLasting(symptom) {
      while (verdictOn(symptom) === undefined) known.push(takeSample(`sample-${known.length + 1}`, context));
      return verdictOn(symptom) === true;
    },
  };
}

/** Returns undefined if more samples are needed. */
function verdictOf(known: readonly Sample[], symptom: string): boolean | undefined {
  let confirmations = 0;
  let misses = 0;
  for (const sample of known) {
    const hasLasted = sample.get(symptom);
    misses = hasLasted === undefined ? misses + 1 : 0;
    if (hasLasted === false || misses === MISSES_MAX) return false;
    if (hasLasted === true && ++confirmations === CONFIRMATIONS) return true;
  }
  return undefined;
}

function takeSample(seed: string, { scenario, runSample }: SampleContext): Sample {
  const { plan = dense.plan } = strategyOf(scenario, seed).strategy;
  const { stalls, symptoms } = runSample(seed, atFullLength(plan(scenario, seed)));
  // A sample that could not be continued reports no symptoms, and its stalls speak against a shortcut.
  return symptoms ?? new Map(stalls.map(({ request }) => [request, false]));
}
