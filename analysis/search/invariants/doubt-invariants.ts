import { definedFields } from '../../../base/maps.js';
import { Simulation, type AnyProtocol, type Invariant } from '../../../engine/index.js';
import { mapProtocols } from '../../../engine/layout/system-protocol.js';
import { initialMemory } from '../../../engine/nodes/checked-invariant.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { simulationConfig, type RunOptions, type Scenario } from '../../../harness/search-entry.js';
import { drawSwarm } from '../strategies/draw-swarm.js';
import type { DoubtedInvariant } from './doubted-invariant.js';
import { InvariantTrial } from './invariant-trial.js';

const RUNS_MAX = { cheap: 16, costly: 3 };
/** Some branches of an invariant run only late or at the end. A short campaign cannot afford to wait for them. */
const WHOLE_RUNS_MAX = 2;
const PASSED_RUNS_PER_WHOLE_RUN = 20;
/** The number of events that all runs together may have. */
const EVENTS_MAX = 200_000;

/** The runs whose invariants have passed. */
export interface PassedRuns {
  readonly bug?: string | undefined;
  readonly runs: number;
  /** The seed of a run without added faults. Absent for a campaign, whose sample has the first seeds of `dense`. */
  readonly plainSeed?: string | undefined;
  /** The name of the only invariant to try. Default: all. */
  readonly only?: string | undefined;
}

type Trials = ReadonlyMap<string, InvariantTrial>;

/**
 * Returns the invariants that object to no altered state, or that seem to have a slip. The sample consists of
 * separate runs, so an altered state can never affect a verdict.
 */
export function doubtInvariants(
  scenario: Scenario,
  { bug, runs, plainSeed, only }: PassedRuns,
  host?: RunOptions['host'],
): DoubtedInvariant[] {
  const { isCostly, isRealTime } = nodeKindOf(scenario.protocol);
  if (isRealTime === true) return [];
  // One calm run is weak evidence, so it does not overrule an invariant that itself reports whether it had any input.
  const tried = (scenario.protocol.invariants ?? []).filter(
    ({ name, isCheckedByRuntime, vacuous }) =>
      name === (only ?? name) && isCheckedByRuntime !== true && (plainSeed === undefined || vacuous === undefined),
  );
  const wholeRuns = Math.min(WHOLE_RUNS_MAX, Math.floor(runs / PASSED_RUNS_PER_WHOLE_RUN));
  const trials: Trials = new Map(tried.map(({ name }) => [name, new InvariantTrial(wholeRuns)]));
  const runsMax = Math.min(runs, RUNS_MAX[isCostly === true ? 'costly' : 'cheap']);
  let eventsLeft = EVENTS_MAX;
  let open = trials;
  for (let run = 1; run <= runsMax && open.size > 0 && eventsLeft > 0; run++) {
    const seed = plainSeed ?? String(run);
    const added = plainSeed === undefined ? drawSwarm(scenario, seed).added : {};
    const options = { ...added, seed, ...definedFields({ bug, host }) };
    eventsLeft -= runTrials(scenario, options, open, eventsLeft);
    for (const trial of open.values()) trial.endRun();
    // An invariant that was never called is disabled.
    open = new Map([...open].filter(([, trial]) => !trial.isSettled && trial.triedSteps > 0));
  }
  const expected = typeof scenario.expects === 'object' ? scenario.expects.violation : undefined;
  return [...trials].flatMap(([name, trial]) => {
    const { violation, triedSteps, isDoubted } = trial;
    if (violation !== undefined && name !== expected) return { ...doubtOf(name, trial), violation };
    return triedSteps > 0 && isDoubted ? doubtOf(name, trial) : [];
  });
}

function doubtOf(invariant: string, { hasObjected, survey, memorySurvey }: InvariantTrial): DoubtedInvariant {
  const { missing, misspellings } = survey;
  const { unfilled } = memorySurvey;
  return {
    invariant,
    wasSeenToFail: hasObjected,
    missingFields: missing,
    ...(misspellings.length > 0 && { misspellings }),
    ...(unfilled.length > 0 && { unfilledMemory: unfilled }),
    reads: survey.summary(),
  };
}

/** @returns the number of events */
function runTrials(scenario: Scenario, options: RunOptions, trials: Trials, eventsMax: number): number {
  const config = simulationConfig({ ...scenario, finalReads: false }, { ...options, executionMode: 'direct' });
  const protocol = mapProtocols(config.protocol, (own) => withTrials(own, trials));
  return new Simulation({ ...config, protocol, budget: { ...config.budget, events: eventsMax } }).run().events;
}

function withTrials(protocol: AnyProtocol, trials: Trials): AnyProtocol {
  const all = (protocol.invariants ?? []) as readonly Invariant<object>[];
  const invariants = all
    .filter(({ name }) => trials.has(name))
    .map((invariant) => {
      const owner = all.find(({ note }) => note !== undefined && note === invariant.note) ?? invariant;
      return onTrial(invariant, owner, trials);
    });
  return { ...protocol, invariants };
}

/**
 * Returns a copy of an invariant with a memory of its own. It fails, and so ends the run, once all trials are settled.
 *
 * @param owner the first of the invariants that share a `note`, which decides for all of them
 */
function onTrial(invariant: Invariant<object>, owner: Invariant<object>, trials: Trials): Invariant<object> {
  const trial = trials.get(invariant.name)!;
  const all = [...trials.values()];
  return {
    name: invariant.name,
    says: invariant.says,
    ...definedFields(owner, ['whileDown']),
    memory: () => trial.memorySurvey.watch(initialMemory(owner)),
    given: (memory, node) => owner.given?.(memory, node),
    disabled: (options) => invariant.disabled?.(options),
    afterStep(memory, node, world) {
      if (trial.isSettled) return all.every((other) => other.isSettled || other.triedSteps === 0) ? 'settled' : null;
      if (node.up) trial.beforeStep(invariant, memory, node, world);
      invariant.note?.(memory, node, world);
      const answer = invariant.afterStep(memory, node, world);
      if (typeof answer === 'string' && node.up) {
        trial.hasObjected = true;
        trial.violation ??= answer;
      }
      return null;
    },
    atEnd(memory, world) {
      if (trial.isSettled || invariant.atEnd === undefined) return null;
      trial.beforeEnd(invariant, memory, world);
      if (typeof invariant.atEnd(memory, world) === 'string') trial.hasObjected = true;
      return null;
    },
  };
}
