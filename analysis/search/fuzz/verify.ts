import type { ExecutionMode } from '../../../engine/config.js';
import {
  Simulation,
  type AnyProtocol,
  type RunResult,
  type HostServices,
  type Change,
  type Plain,
  type TraceEvent,
  type Violation,
} from '../../../engine/index.js';
import { mapProtocols } from '../../../engine/layout/system-protocol.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { changesBetween, valueAt } from '../../../engine/trace/changes.js';
import {
  asLimit,
  coverageOf,
  disabledBug,
  hasExhaustedEvents,
  type CheckCoverage,
  experimentsOf,
  simulationConfig,
  type Scenario,
} from '../../../harness/search-entry.js';

/** A difference between two runs that should have been identical. */
export interface Difference {
  /** Describes the two runs, for example `two runs in direct mode`. */
  readonly between: string;
  /** The first event at which the runs differ, or null if only their final states do. */
  readonly event: number | null;
  readonly left: TraceEvent | null;
  readonly right: TraceEvent | null;
  /**
   * If only the final states differ, the first location at which they differ and its value in each run. Otherwise null.
   */
  readonly state: StateDifference | null;
  readonly digests: readonly [string, string];
}

/** The first location at which the final states of two runs differ. */
interface StateDifference {
  readonly node: string;
  /** The path of the value within the node's state. It starts with `durable` or `volatile`. */
  readonly path: Change['path'];
  readonly left: Plain;
  readonly right: Plain;
}

/** The result of `verifyScenario`. */
export interface VerifyResult {
  readonly digest: string;
  readonly events: number;
  /** Null if all three runs were identical. */
  readonly difference: Difference | null;
  /**
   * Violations of the rules for handlers, such as using ambient randomness or real time, returning a promise, or
   * sending non-plain data.
   */
  readonly findings: readonly Violation[];
  /** The first violation of an invariant, unless the scenario expects it. */
  readonly violation?: Violation;
  /** The reason why the set-up phase failed, in which case the runs cover no request. */
  readonly setupFailure?: string;
  /** The reason why the runs stopped early, if they reached their limit of events. */
  readonly exhausted?: string;
  /** The written faults and the other things that the scenario asks for, each with the reason if it did not happen. */
  readonly coverage: readonly CheckCoverage[];
}

const RULES: ReadonlySet<string> = new Set(['determinism', 'no-waiting', 'plain-data', 'no-exceptions']);

/**
 * Runs `body` with the nondeterministic globals, such as `Date` and `Math.random`, replaced by functions that throw.
 * The host provides this, because simulation code is not allowed to refer to those globals.
 */
export type Poison = <T>(body: () => T) => T;

/**
 * Checks that a scenario is deterministic. Runs the scenario twice in direct mode and once in recorded mode, with the
 * nondeterministic globals disabled, and reports the first difference. Programs may use those globals, which are
 * simulated for them, so `poison` is not applied to programs.
 */
export function verifyScenario(
  scenario: Scenario,
  seed: string,
  poison: Poison,
  options: { readonly bug?: string; readonly host?: HostServices } = {},
): VerifyResult {
  const requests = experimentsOf(scenario)?.plainRun(seed);
  const config = simulationConfig(scenario, { ...requests, seed, compare: true, trace: 'events', ...options });
  const guarded: Poison = nodeKindOf(scenario.protocol).hasUserHandlers ? poison : (body) => body();
  // The recorded run traces states and roles, as it would for the visualizer.
  const run = (executionMode: ExecutionMode): FinishedRun =>
    guarded(() => {
      const trace = executionMode === 'recorded' ? 'states' : 'events';
      const simulation = new Simulation({ ...config, executionMode, trace, continueAfterViolation: false });
      return { result: simulation.run(), simulation };
    });
  const first = run('direct');
  const { digest, events, violations, ending, endingMessage } = first.result;
  const difference =
    differenceBetween('two runs of one seed', first, run('direct')) ??
    differenceBetween('runs with and without recording of states', first, run('recorded'));
  const findings = violations.filter(({ property }) => RULES.has(property));
  // Nothing else stops these runs, because they have no observer.
  const hasSetupFailed = ending === 'stopped' && scenario.clients?.setup !== undefined;
  const { expects } = scenario;
  const isExpected = typeof expects === 'object' && violations.some(({ property }) => property === expects.violation);
  const violation = isExpected ? undefined : violations.find((found) => !findings.includes(found));
  return {
    digest,
    events,
    difference,
    findings,
    ...(violation && { violation }),
    ...(hasSetupFailed && { setupFailure: endingMessage! }),
    ...(hasExhaustedEvents(first.result) && { exhausted: endingMessage! }),
    coverage: violations.length > 0 ? [] : askedCoverage(scenario, config.bug, first.result),
  };
}

function askedCoverage(scenario: Scenario, bug: string | undefined, result: RunResult): CheckCoverage[] {
  const ofRun = coverageOf(scenario, { result, judgement: null, boundaries: [], isAsWritten: true }, []);
  return [...disabledBug(scenario, bug).map(asLimit), ...ofRun.filter(({ code }) => code !== undefined)];
}

/**
 * Checks that nodes keep nothing in their modules. Compares a run with one in which each node, and each restart, has
 * its own instance of them. Invariants are left out, because they may read what handlers have noted for them.
 *
 * @param instantiated the scenario's protocol with `instantiate`
 */
export function verifyInstances(
  scenario: Scenario,
  instantiated: AnyProtocol,
  seed: string,
  options: { readonly bug?: string; readonly host?: HostServices },
): Difference | null {
  const config = simulationConfig(scenario, { seed, compare: true, trace: 'events', ...options });
  const run = (given: AnyProtocol): FinishedRun => {
    const protocol = mapProtocols(given, (own) => ({ ...own, invariants: [] }));
    const simulation = new Simulation({ ...config, protocol, continueAfterViolation: false });
    return { result: simulation.run(), simulation };
  };
  const between = 'runs with shared modules and with modules for each node and restart';
  return differenceBetween(between, run(scenario.protocol), run(instantiated));
}

interface FinishedRun {
  readonly result: RunResult;
  readonly simulation: Simulation;
}

function differenceBetween(between: string, left: FinishedRun, right: FinishedRun): Difference | null {
  const digests = [left.result.digest, right.result.digest] as const;
  if (digests[0] === digests[1]) return null;
  const event = left.result.trace!.firstDifference(right.result.trace!);
  const at = ({ result }: FinishedRun): TraceEvent | null =>
    event === null || event > result.trace!.length ? null : result.trace!.event(event);
  const state = event === null ? firstStateThatDiffers(left.simulation, right.simulation) : null;
  return { between, event, left: at(left), right: at(right), state, digests };
}

function firstStateThatDiffers(left: Simulation, right: Simulation): StateDifference | null {
  for (const { id, durable, volatile } of left.world.nodes) {
    const before = { durable, volatile } as Plain;
    const node = right.node(id)!;
    const after = { durable: node.durable, volatile: node.volatile } as Plain;
    const change = changesBetween(before, after)[0];
    if (change !== undefined)
      return { node: id, path: change.path, left: valueAt(before, change.path), right: change.to };
  }
  return null;
}
