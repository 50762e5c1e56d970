import {
  Simulation,
  type RunResult,
  type HostServices,
  type Change,
  type Plain,
  type SimulationConfig,
  type TraceEvent,
  type Violation,
} from '../../engine/index.js';
import { changesBetween, valueAt } from '../../engine/trace/changes.js';
import { simulationConfig, type Scenario } from '../../scenarios/index.js';

/** Two runs that should have been one. */
export interface Difference {
  /** What was compared, e.g. `direct, run twice`. */
  readonly between: string;
  /** The first event after which they differ; null when only the final states do. */
  readonly event: number | null;
  readonly left: TraceEvent | null;
  readonly right: TraceEvent | null;
  /** Where only the final states differ: the first place that does, and what either run has there. */
  readonly state: StateDifference | null;
  readonly digests: readonly [string, string];
}

export interface StateDifference {
  readonly node: string;
  /** Begins with `durable` or `volatile`. */
  readonly path: Change['path'];
  readonly left: Plain;
  readonly right: Plain;
}

export interface VerifyResult {
  readonly digest: string;
  readonly events: number;
  readonly difference: Difference | null;
  /** What handlers did that none may: used chance or time of their own, waited, sent what is no plain data. */
  readonly findings: readonly Violation[];
}

const RULES: ReadonlySet<string> = new Set(['determinism', 'no-waiting', 'plain-data', 'no-exceptions']);

/**
 * Runs a body with everything that would make a run depend on the outside made to throw. The host provides it, since no code
 * that runs in a simulation can even name those globals.
 */
export type Poison = <T>(body: () => T) => T;

/** Runs a scenario twice at the direct speed and once recorded, globals poisoned: one digest, or the first event that differs. */
export function verifyScenario(
  scenario: Scenario,
  seed: string,
  poison: Poison,
  options: { readonly bug?: string; readonly host?: HostServices } = {},
): VerifyResult {
  const config = simulationConfig(scenario, { seed, compare: true, trace: 'events', ...options });
  // The recorded one as a page of the run has it: with all that each step changed, and every role.
  const run = (speed: SimulationConfig['speed'] & string): Outcome =>
    poison(() => {
      const trace = speed === 'recorded' ? 'states' : 'events';
      const simulation = new Simulation({ ...config, speed, trace, continueAfterViolation: false });
      return { result: simulation.run(), simulation };
    });
  const first = run('direct');
  const { digest, events, violations } = first.result;
  const difference =
    differenceBetween('the direct speed, run twice', first, run('direct')) ??
    differenceBetween('the direct and the recorded speed', first, run('recorded'));
  const findings = violations.filter(({ property }) => RULES.has(property));
  return { digest, events, difference, findings };
}

interface Outcome {
  readonly result: RunResult;
  readonly simulation: Simulation;
}

function differenceBetween(between: string, left: Outcome, right: Outcome): Difference | null {
  const digests = [left.result.digest, right.result.digest] as const;
  if (digests[0] === digests[1]) return null;
  const event = left.result.trace!.firstDifference(right.result.trace!);
  const at = ({ result }: Outcome): TraceEvent | null =>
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
