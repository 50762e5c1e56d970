import { definedFields } from '../../../base/maps.js';
import type { Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { optionsOf, runRepro, scenarioOf } from '../../../analysis/diagnosis/repro/run-repro.js';
import { Simulation, UsageError, type HostServices, type Invariant, type RunResult } from '../../../engine/index.js';
import { mapProtocols } from '../../../engine/layout/system-protocol.js';
import { simulationConfig, type RunOptions, type RunPlan, type Scenario } from '../../../harness/index.js';
import { behaveAlike, factsOf, type RunPair } from '../../../harness/instances/behave-alike.js';
import {
  OUTSIDE_STATE,
  outsideStateIn,
  UNREPEATABLE,
  type ChangedVariable,
  type ModuleComparison,
  type OutsideState,
} from '../../../harness/instances/outside-state.js';
import { VariableWatch } from '../../../harness/instances/variable-watch.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { shown } from '../../input/files/files.js';
import { reloadModules, type ReloadedModules } from '../../input/loading/reload-modules.js';
import { silently } from './execution-mode-note.js';
import { sourceLineIn } from '../../input/loading/user-sources.js';

export interface ComparedRuns {
  readonly bug?: string | undefined;
  /** A saved run to compare before the seeds. */
  readonly repro?: Repro | undefined;
  /** True in a test, which may have changed a module's settings, or mocked it. A new instance would lack that. */
  readonly mayBeConfigured?: boolean;
}

interface ComparedRun {
  readonly plan?: RunPlan;
  readonly options: RunOptions;
}

/** The seeds are the same for every campaign, so that shards and resumed campaigns get the same answer. */
const SEEDS = 4;
/** The number of instances among which `carriesState` spreads the steps of a run. */
const ROTATED_INSTANCES = 7;
/** The number of seeds among which those with crashes are sought. All are compared if a variable carries state. */
const SEEDS_SCANNED = 20;
/** A further seed starts only if it is likely to end within this many events in all. */
const EVENTS_MAX = 200_000;
/** After reading this many values, the variables are compared only at the end of the run. */
const WATCHED_VALUES_MAX = 300_000;

/** The result for a test whose modules cannot be loaded again as it has set them up. */
export const CONFIGURED_MODULES: ModuleComparison = {
  notChecked:
    "the files behave differently once they are loaded again, as they do if the test changes a module's settings or " +
    "mocks it; use the protocol's options instead",
};

/**
 * Looks for state outside the nodes. It makes a few runs twice: with one instance of the user's modules, and with one
 * for each node and restart. The single instance is new too, so the result does not depend on earlier runs.
 */
export async function compareModules(
  scenario: Scenario,
  runs: ComparedRuns,
  host: HostServices = {},
): Promise<ModuleComparison> {
  if (scenario.notChecked?.[OUTSIDE_STATE] !== undefined) return {};
  const { reloaded, ...gap } = await reloadModules(scenario);
  if (reloaded === undefined) return gap;
  try {
    return silently(() => {
      const compared = runsToCompare(scenario, runs, host);
      if (runs.mayBeConfigured === true && !matchesOwnModules(scenario, reloaded, compared)) return CONFIGURED_MODULES;
      return { ...gap, ...firstDifference(scenario, reloaded, compared) };
    });
  } catch (error) {
    // Some scenarios can be replayed but not fuzzed.
    if (error instanceof UsageError) return { notChecked: error.message };
    throw error;
  }
}

/**
 * True if a failure with separate modules says something about a test's own modules. A setting may matter only in the
 * failing run, and then none of the runs of `compareModules` has shown it.
 */
export async function appliesToOwnModules(scenario: Scenario, failure: Repro): Promise<boolean> {
  const { reloaded } = await reloadModules(scenario);
  if (reloaded === undefined) return false;
  const fails = (given: Scenario): boolean => runRepro(given, failure, { evidence: false }).verdict === 'violation';
  return silently(() => {
    if (fails(reloaded.protocols.sharing(reloaded.evaluate()))) return fails(scenario);
    return matchesOwnModules(scenario, reloaded, [savedRun(failure, {})]);
  });
}

/** True if one new instance of the modules, which all nodes share, gives the same runs as the scenario's own. */
function matchesOwnModules(
  scenario: Scenario,
  { protocols, evaluate }: ReloadedModules,
  runs: readonly ComparedRun[],
): boolean {
  let events = 0;
  for (const run of runs.slice(0, SEEDS)) {
    const shared = protocols.sharing(evaluate());
    const own = execute(scenario, run, []);
    const repeatsOwn = (): boolean => execute(shared, run, []).digest === own.digest;
    // A second run shows whether the new instance keeps state, as the scenario's own may have from earlier runs.
    const isSame = repeatsOwn() && repeatsOwn();
    if (!isSame && !behaveAlike(runTwice(scenario, run), runTwice(shared, run))) return false;
    events += own.events;
    if (events + own.events > EVENTS_MAX) break;
  }
  return true;
}

function runTwice(scenario: Scenario, run: ComparedRun): RunPair {
  const traced: ComparedRun = { ...run, options: { ...run.options, trace: 'events' } };
  return [factsOf(simulationOf(scenario, traced, [])), factsOf(simulationOf(scenario, traced, []))];
}

function savedRun(repro: Repro, host: HostServices): ComparedRun {
  return { ...definedFields(repro, ['plan']), options: { ...optionsOf(repro), host } };
}

/** Plans with and without crashes take turns, because a variable that each node keeps apart matters only in a crash. */
function runsToCompare(scenario: Scenario, { bug, repro }: ComparedRuns, host: HostServices): ComparedRun[] {
  const crashing: ComparedRun[] = [];
  const others: ComparedRun[] = [];
  for (let number = 1; number <= SEEDS_SCANNED; number++) {
    const seed = String(number);
    const { added, families } = drawSwarm(scenario, seed);
    const group = families.includes('crash') ? crashing : others;
    group.push({ options: { ...added, ...definedFields({ bug }), seed, host } });
  }
  const alternating = crashing.flatMap((run, i) => [run, ...others.slice(i, i + 1)]);
  return [...(repro ? [savedRun(repro, host)] : []), ...alternating, ...others.slice(crashing.length)];
}

function firstDifference(scenario: Scenario, modules: ReloadedModules, runs: readonly ComparedRun[]): ModuleComparison {
  const perNode = modules.protocols.perNode();
  const results: RunResult[] = [];
  let suspected: OutsideState | undefined;
  let events = 0;
  for (const run of runs) {
    const shared = runShared(modules, run, 0);
    const { digest } = shared.result;
    if (execute(perNode, run, []).digest !== digest) return examineDifference(scenario, modules, run, digest);
    if (suspected === undefined && shared.variables.length > 0 && carriesState(modules, run, digest))
      suspected = outsideStateIn(shared.variables);
    events += shared.result.events;
    results.push(shared.result);
    const isEnough = results.length >= SEEDS && suspected === undefined;
    if (isEnough || events + shared.result.events > EVENTS_MAX) break;
  }
  const violations = results.flatMap((result) => result.violations.slice(0, 1));
  if (violations.length === results.length)
    return { notChecked: `every run fails once the files are loaded again: ${violations[0]!.message}` };
  if (suspected === undefined) return {};
  const needsSearch = !runs.slice(0, results.length).some((run) => invariantReadsVariable(scenario, modules, run));
  return { suspected, needsSearch };
}

/**
 * True if a step depends on what an earlier step has left in a variable, which it does not for a cache or a counter
 * that only observes. For example, a map from each node to its vote changes a run only if a voter restarts during a
 * contested election, but it does so at once if successive steps use different instances. No real process behaves like
 * that, so this is only a reason to search.
 */
function carriesState({ protocols, evaluate }: ReloadedModules, run: ComparedRun, digest: string): boolean {
  const evaluations = Array.from({ length: ROTATED_INSTANCES }, evaluate);
  return execute(protocols.rotating(evaluations), run, []).digest !== digest;
}

/** Invariants keep the first instance. One that reads what handlers record there fails for lack of the records. */
function invariantReadsVariable(
  scenario: Scenario,
  { protocols, evaluate }: ReloadedModules,
  run: ComparedRun,
): boolean {
  const fails = (given: Scenario): boolean => execute(given, run).violations.length > 0;
  return fails(protocols.sharing(evaluate())) && !fails(scenario);
}

/** @param digest the digest of the run with shared modules */
function examineDifference(
  scenario: Scenario,
  modules: ReloadedModules,
  run: ComparedRun,
  digest: string,
): ModuleComparison {
  const { result, variables } = runShared(modules, run, WATCHED_VALUES_MAX);
  if (result.digest !== digest) return { outsideState: UNREPEATABLE };
  const outsideState = outsideStateIn(variables);
  return { outsideState, suspected: outsideState, needsSearch: !invariantReadsVariable(scenario, modules, run) };
}

/** @param valuesMax the budget for comparing the variables after each step, which finds a queue that ends up empty */
function runShared(
  { protocols, evaluate, compiled }: ReloadedModules,
  run: ComparedRun,
  valuesMax: number,
): { readonly result: RunResult; readonly variables: ChangedVariable[] } {
  const evaluation = evaluate();
  const { instance } = evaluation;
  const watch = new VariableWatch(instance);
  let values = 0;
  const observer: Invariant<object> = {
    name: 'variable watch',
    says: 'Compares the variables after each step.',
    memory: () => null,
    afterStep() {
      if (values < valuesMax) values += watch.update();
      return null;
    },
  };
  const result = execute(protocols.sharing(evaluation), run, valuesMax > 0 ? [observer] : []);
  watch.update();
  const declared = watch.changed.map((variable) => {
    const { path, code } = compiled[variable.module]!;
    return { name: variable.name, file: shown(path), line: sourceLineIn(code, variable) };
  });
  const variables = [
    ...declared,
    ...Object.keys(instance.globals).map((name) => ({ name: `globalThis.${name}` })),
    ...Object.keys(instance.nodeProperties).map((name) => ({ name: `node.${name}` })),
  ];
  return { result, variables };
}

function execute(scenario: Scenario, run: ComparedRun, invariants?: readonly Invariant<object>[]): RunResult {
  return simulationOf(scenario, run, invariants).run();
}

/** @param invariants if given, they replace the protocol's own, which may read a variable that only observes */
function simulationOf(scenario: Scenario, run: ComparedRun, invariants?: readonly Invariant<object>[]): Simulation {
  const config = simulationConfig(scenarioOf(scenario, run), run.options);
  const protocol = invariants ? mapProtocols(config.protocol, (own) => ({ ...own, invariants })) : config.protocol;
  return new Simulation({ ...config, protocol });
}
