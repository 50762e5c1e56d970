import type { LivenessGoal, Simulation, SimulationConfig } from '../../../../engine/index.js';
import { DEADLOCK, type Scenario } from '../../../../harness/search-entry.js';
import { MISSING } from '../search/pair-table.js';
import { ReadTree } from '../search/read-tree.js';
import {
  VIOLATED,
  type Move,
  type StatePart,
  type Read,
  type Reductions,
  type TransitionSystem,
} from '../transition-system.js';
import type { NodeMove } from './context.js';
import { encode } from './encoding.js';
import { freshState, initialRow, withSilentStarts } from './initial-state.js';
import type { Bounds } from './limits/bounds.js';
import { modelCoverageOf, whyNoDeadlockCheck, type ModelCoverage } from './limits/coverage.js';
import { growingFields, type GrowingField } from './limits/growing-fields.js';
import { Reached } from './limits/reached.js';
import { ExploredModel } from './model.js';
import { together, type ModelViolation } from './monitors/violation.js';
import { CUTTING_BOUNDS } from './operations.js';
import { pausedSetup, pausedState, unbornNodes } from './paused-run.js';
import { setUp, type ScenarioSize, type Setup } from './setup.js';
import { silentStep, type PathStep } from './step.js';

export type { ModelViolation };

/** The options of `buildModel`. */
export interface BuildModelOptions {
  /** Bounds that replace the protocol's own and the defaults. */
  readonly bounds?: Partial<Bounds>;
  /** A planted bug to enable, overriding the scenario's. With `from`, the run's bug applies instead. */
  readonly bug?: string | undefined;
  /** A paused run of the scenario, whose current state becomes the initial state. */
  readonly from?: Simulation | undefined;
}

/** A scenario's protocol as a transition system. */
export interface ProtocolModel extends TransitionSystem<PathStep, ModelViolation> {
  /** The bounds in force. */
  readonly limits: Bounds;
  readonly transport: 'datagram' | 'connection';
  readonly size: ScenarioSize;
  /** The scenario's configuration with the model's nodes, options and bug. */
  readonly config: SimulationConfig;
  /** The problem with the latest state that `isValidEnd` rejected: a deadlock, or an invariant's final check. */
  endViolation(): ModelViolation | null;
  coverage(): ModelCoverage;
  growingFields(): GrowingField[];
}

/**
 * Turns a scenario's handlers into a transition system. The scenario supplies the nodes, options, requests and checks;
 * its faults, latencies and duration play no part.
 * @throws UsageError if the scenario cannot be modelled (`not-explorable`), or if a bound or a declaration is invalid
 */
export function buildModel(scenario: Scenario, { bounds = {}, bug, from }: BuildModelOptions = {}): ProtocolModel {
  const setup = setUp(scenario, bounds, bug, from ? pausedSetup(from) : null);
  // Upgrades may have changed the options of a running node.
  from?.system.nodes.options.forEach((options, i) => (setup.nodes.options[i] = options));
  let { model, parts, initial, goals, reached } = assemble(scenario, setup, from);
  let endViolation: ModelViolation | null = null;
  return {
    identity: identityOf(scenario, model, initial, from),
    slotCount: model.operations.slotCount,
    bounds: CUTTING_BOUNDS,
    ...(setup.bounds.messages < Infinity && {
      inFlight: { max: setup.bounds.messages, bound: CUTTING_BOUNDS.indexOf('messages') },
    }),
    goals: (setup.declared.eventually ?? []).map(({ name }) => name),
    permutationCount: model.renamings.length,
    limits: model.workload.limits,
    transport: setup.usesConnections ? 'connection' : 'datagram',
    size: setup.size,
    config: setup.config,
    use: (reductions) => void ({ model, parts, initial, goals, reached } = assemble(scenario, setup, from, reductions)),
    verify(isLast) {
      parts.merges.verify(isLast);
      return model.refutation ?? parts.merges.refutation ?? model.invariants.refutation ?? model.clients.refutation;
    },
    initial: () => initial,
    moves: (part) => parts.moves(part),
    receiverOf: (part) => parts.receiverOf(part),
    deliveries: (part, receiver) => reached.offered(parts.deliveries(part, receiver), receiver),
    taken(move) {
      move.step.marks.forEach((mark) => model.nodes.marks.add(mark));
      reached.taken(move);
    },
    apply(operation, part, read) {
      const result = model.operations.all[operation]!(part, read);
      return typeof result === 'number' ? result : VIOLATED;
    },
    violation: (move: NodeMove, cause) =>
      cause ? (model.operations.all[cause.operation]!(cause.part, cause.read) as ModelViolation) : move.violation!,
    isValidEnd(row) {
      const violation = together([model.invariants.atEnd(row), deadlockIn(model, row)]);
      endViolation = violation ?? endViolation;
      return violation === null;
    },
    unmetGoals: (slots) => reached.unmet(goals.reduce((mask, holds, i) => (holds(slots) ? mask : mask | (1 << i)), 0)),
    goalsChecked: (coverage) => void (reached.goals = coverage),
    hash: (part) => parts.hash(part),
    rename: (part, permutation) => parts.rename(part, model.renamings[permutation]!),
    updatesOf: ({ step }) => model.nodes.updatesOf(step),
    exportPart: (part) => parts.export(part),
    importPart: (contents) => parts.import(contents),
    endViolation: () => endViolation,
    coverage: () => modelCoverageOf(model, scenario, reached),
    growingFields: () => growingFields(model),
  };
}

/** The components of a model. Its parts depend on the reductions, so a change of these needs new components. */
interface Assembly {
  readonly model: ExploredModel;
  readonly parts: ExploredModel['parts'];
  readonly initial: readonly StatePart[];
  readonly goals: readonly ((slots: readonly StatePart[]) => boolean)[];
  readonly reached: Reached;
}

function assemble(scenario: Scenario, setup: Setup, from: Simulation | undefined, reductions?: Reductions): Assembly {
  const model = new ExploredModel(
    scenario,
    setup,
    from ? unbornNodes(from.system) : new Set(setup.config.standby),
    reductions,
  );
  const initial = slotsOf(
    model,
    from ? initialRow(model, pausedState(model, from)) : withSilentStarts(model, initialRow(model, freshState(model))),
  );
  const goals = (setup.declared.eventually ?? []).map((goal) => goalChecker(model, goal));
  return { model, parts: model.parts, initial, goals, reached: new Reached(model, initial) };
}

function identityOf(
  { name }: Scenario,
  { setup, parts }: ExploredModel,
  initial: readonly StatePart[],
  from?: Simulation,
): string {
  const { nodes, options, nodeOptions, bug } = setup.config;
  const hashes = initial.map((part) => parts.hash(part));
  return encode([name, setup.bounds, nodes, options, nodeOptions, bug, from?.digest, hashes]);
}

/**
 * An initial state has only slots. The datagrams of a paused run therefore enter through a first move, for which all
 * other slots wait.
 */
function slotsOf(
  { parts, operations, nodes, budget, invariants, setup }: ExploredModel,
  row: readonly StatePart[],
): readonly StatePart[] {
  const slots = row.slice(0, operations.slotCount);
  const sends = row.slice(operations.slotCount);
  if (sends.length === 0) return slots;
  const others = slots.flatMap((part, slot) =>
    slot === budget.slot ? [] : operations.update(slot, `resume ${slot}`, () => part),
  );
  const resume: Move<PathStep> = {
    step: silentStep({ kind: 'start', node: setup.nodes.ids[0]! }),
    source: slots[budget.slot]!,
    updates: [...others, ...invariants.recheck],
    sends,
    isUnbounded: true,
  };
  const paused = parts.define<number>({
    name: 'paused',
    encode: String,
    moves: (slot) => (slot === budget.slot ? [resume] : []),
  });
  // Liveness goals read the nodes, so their slots must hold node states.
  return slots.map((part, slot) =>
    slot < setup.nodes.count
      ? nodes.states.intern({ ...nodes.states.get(part), status: 'standby' })
      : paused.intern(slot),
  );
}

function deadlockIn(model: ExploredModel, row: readonly StatePart[]): ModelViolation | null {
  // After a fault, a client that gets no reply times out, which is no error.
  const { budget, clients } = model;
  if (whyNoDeadlockCheck(model) !== null || budget.table.get(row[budget.slot]!).faults > 0) return null;
  const message = clients.waiting(row);
  return message === undefined ? null : { property: DEADLOCK, message };
}

function goalChecker(
  { world, parts }: ExploredModel,
  goal: LivenessGoal<object>,
): (slots: readonly StatePart[]) => boolean {
  const results = new ReadTree();
  const holds = (read: Read): number => (goal.holds(world.show(read, 0)) ? 1 : 0);
  const observed = (read: Read): number => parts.merges.observe(() => `the goal "${goal.name}"`, read, holds, String);
  return (slots) => {
    const read: Read = (slot) => slots[slot]!;
    const known = results.find(0, 0, read);
    return (known !== MISSING ? known : results.compute(0, 0, read, observed)) === 1;
  };
}
