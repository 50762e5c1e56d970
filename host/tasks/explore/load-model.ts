import { UsageError, type Simulation } from '../../../engine/index.js';
import { DEADLOCK } from '../../../harness/check/explored-run.js';
import type { Scenario, Settings } from '../../../harness/index.js';
import { openRun } from '../../../harness/run/live-run.js';
import { withoutKnown, type KnownViolation } from '../../../analysis/search/explore/known-violations.js';
import type { Bounds } from '../../../analysis/search/explore/model/limits/bounds.js';
import {
  buildModel,
  type ModelViolation,
  type ProtocolModel,
} from '../../../analysis/search/explore/model/build-model.js';
import type { ModelCoverage } from '../../../analysis/search/explore/model/limits/coverage.js';
import type { GrowingField } from '../../../analysis/search/explore/model/limits/growing-fields.js';
import { setUp, type ScenarioSize } from '../../../analysis/search/explore/model/setup.js';
import { pausedSetup } from '../../../analysis/search/explore/model/paused-run.js';
import { ModelRequests } from '../../../analysis/search/explore/model/workload.js';
import type { Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { optionsOf, scenarioOf } from '../../../analysis/diagnosis/repro/run-repro.js';
import { loadScenario } from '../../input/loading/load.js';
import { loadOnce, warnIfRenamed } from '../../input/loading/loaded-scenarios.js';

/** The plain data from which any thread can build the same model. */
export interface ModelSource {
  /** A catalogue name or a scenario file. */
  readonly target: string;
  readonly settings: Settings;
  readonly bug?: string;
  readonly bounds: Partial<Bounds>;
  /** True if a request may remain unanswered. */
  readonly allowsDeadlock?: boolean;
  /** The violations that are not to be reported again. */
  readonly known?: readonly KnownViolation[];
  /** Starts from the state that a repro reaches after `at` events. */
  readonly from?: { readonly repro: Repro; readonly at: number };
}

/** The facts about a model that are known before it is built. */
export interface ModelOutline {
  /** The bounds in force. */
  readonly bounds: Bounds;
  readonly transport: ProtocolModel['transport'];
  readonly size: ScenarioSize;
}

/** The facts that a model collects during a search. */
export interface ModelDiagnostics extends ModelOutline {
  readonly coverage: ModelCoverage;
  readonly growingFields: readonly GrowingField[];
  /** The problem with the last state of a `deadlock` counterexample. */
  readonly endViolation: ModelViolation | null;
}

const NO_COVERAGE: ModelCoverage = {
  checked: [],
  vacuous: [],
  goals: [],
  notChecked: [],
  assumptions: [],
  marks: [],
  sampled: [],
  caveats: [],
  obstacles: [],
  goalsNeverRegained: [],
  hasCompletedRequest: false,
  needsClock: false,
  skipsSafetyCheck: false,
  timedProperties: [],
  unreached: { handlers: [], messages: [], timers: [], goals: [] },
};

/** @throws UsageError if the scenario cannot be loaded or modelled */
export async function loadModel({
  target,
  settings,
  bug,
  bounds,
  allowsDeadlock = false,
  known = [],
  from,
}: ModelSource): Promise<ProtocolModel> {
  const scenario = await loadOnce(target, settings, loadScenario);
  const explored = allowsDeadlock ? withoutDeadlockCheck(scenario) : scenario;
  const model = buildModel(explored, { bounds, bug, from: from && pausedRun(scenario, from.repro, from.at) });
  return withoutKnown(model, known);
}

/** @throws UsageError if the scenario cannot be loaded or modelled */
export async function loadOutline({ target, settings, bug, bounds, from }: ModelSource): Promise<ModelOutline> {
  const scenario = await loadOnce(target, settings, loadScenario);
  const run = from && pausedRun(scenario, from.repro, from.at);
  const setup = setUp(scenario, bounds, bug, run ? pausedSetup(run) : null);
  const { limits } = new ModelRequests(setup);
  return { bounds: limits, transport: setup.usesConnections ? 'connection' : 'datagram', size: setup.size };
}

/** Returns the diagnostics of a search whose workers could not be asked. */
export function emptyDiagnostics(outline: ModelOutline, obstacles: readonly string[]): ModelDiagnostics {
  return { ...outline, coverage: { ...NO_COVERAGE, obstacles }, growingFields: [], endViolation: null };
}

/**
 * @param withGrowth true to look for growing fields, which takes a pass over all node states, messages and memories
 * @param ambient the warnings about calls of `Math.random` and of the real clock
 */
export function diagnosticsOf(model: ProtocolModel, withGrowth: boolean, ambient: readonly string[]): ModelDiagnostics {
  const coverage = model.coverage();
  return {
    bounds: model.limits,
    transport: model.transport,
    size: model.size,
    coverage: { ...coverage, obstacles: [...ambient, ...coverage.obstacles] },
    growingFields: withGrowth ? model.growingFields() : [],
    endViolation: model.endViolation(),
  };
}

function withoutDeadlockCheck(scenario: Scenario): Scenario {
  const { protocol } = scenario;
  const unchecked = { ...protocol.exploration?.unchecked, [DEADLOCK]: '--no-deadlock allows unanswered requests' };
  return { ...scenario, protocol: { ...protocol, exploration: { ...protocol.exploration, unchecked } } };
}

function pausedRun(scenario: Scenario, repro: Repro, event: number): Simulation {
  warnIfRenamed(repro, scenario);
  const { simulation } = openRun(scenarioOf(scenario, repro), optionsOf(repro));
  if (simulation.goTo({ event })) return simulation;
  throw new UsageError('bad-event', `cannot start at event ${event}: the run ends after ${simulation.events} events`);
}
