import { isEndless } from '../../../engine/faults/fault.js';
import type { Fault, HostServices, Violation } from '../../../engine/index.js';
import {
  choosesFreely,
  isSafety,
  lengthFor,
  PROBE_SEED,
  PURPOSE,
  runScenario,
  violates,
  violationInStep,
  type Scenario,
  type ScenarioRun,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { horizonOf } from '../strategies/horizon.js';
import { allowsFamiliesOf } from '../strategies/plan-of.js';
import { runPlan, type PlanOptions } from './run-plan.js';
import type { LedgerEntry } from './ledger-entry.js';

type ProbeOptions = Pick<PlanOptions, 'bug' | 'host'>;

const PROBE = { seed: PROBE_SEED, executionMode: 'direct' } as const;

interface Probe {
  readonly run: ScenarioRun;
  /** The run's violation, if it has one. */
  readonly entries: readonly LedgerEntry[];
}

/** Makes a profiling run. */
export function runProbe(scenario: Scenario, plan: SwarmPlan, code: ProbeOptions, hooks?: HostServices): Probe {
  const options = { ...code, ...plan.added, ...PROBE, ...PURPOSE.profiling };
  const run = runScenario(scenario, { ...options, host: { ...code.host, ...hooks }, trace: 'events' });
  // A smaller cluster is only being tested, and need not work.
  const mayFail = run.expected || plan.added.nodes !== undefined;
  const unsafe = mayFail ? undefined : run.violations.find(isSafety);
  const failure = unsafe && asFailure(scenario, plan, unsafe, code);
  if (failure !== undefined) return { run, entries: [failure] };
  const violation = unsafe ?? run.result.violations[0];
  if (violation === undefined) return { run, entries: [] };
  // A probe ends without time to recover, so its final checks mean nothing.
  const isNotable = violationInStep(run.result) !== undefined && !mayFail;
  const notable = isAllowed(scenario, plan) ? 'question' : 'warning';
  const recurs = recurrenceOf(violation, () => runScenario(scenario, options));
  return { run, entries: [{ plan, run, violation, recurs, ifRecurring: isNotable ? notable : 'cleared' }] };
}

/**
 * Shows a probe's violation in an ordinary plan, whose faults end and which leaves time to recover. A corrected system
 * passes such a plan in full. Returns undefined if the scenario does not allow the plan, or if that run is safe.
 */
function asFailure(
  scenario: Scenario,
  probe: SwarmPlan,
  violation: Violation,
  code: ProbeOptions,
): LedgerEntry | undefined {
  const { until = scenario.until, faults: drawn = [], ...others } = probe.added;
  const end = Math.min(until, horizonOf(scenario));
  // Faults after the violation cannot have caused it, and need not count against `faultsMax`.
  const faults = drawn
    .filter(({ at = 0 }) => at <= (violation.node === undefined ? end : (violation.time ?? end)))
    .map((fault): Fault => (isEndless(fault) ? { ...fault, for: Math.max(1, end - (fault.at ?? 0)) } : fault));
  const added = { ...others, faults, ...(faults.length > 0 && lengthFor(scenario, end)) };
  const plan = { ...probe, drawn: probe.drawn.slice(0, faults.length), added };
  if (!isAllowed(scenario, plan)) return undefined;
  const execute = (): ScenarioRun => runPlan(scenario, plan, { ...code, ...PROBE });
  const run = execute();
  if (!violates(run, violation.property)) return undefined;
  return { plan, run, violation, recurs: recurrenceOf(violation, execute), ifRecurring: 'failure' };
}

function isAllowed(scenario: Scenario, { added }: SwarmPlan): boolean {
  const { swarm, clients } = scenario;
  const { faults = [] } = added;
  const overridesTargets = added.clients?.target === 'random' && clients !== undefined && !choosesFreely(clients);
  return !overridesTargets && faults.length <= (swarm?.faultsMax ?? Infinity) && allowsFamiliesOf(scenario, faults);
}

/** Many seeds share a probe, and one repetition answers for all of them. */
function recurrenceOf({ property }: Violation, execute: () => ScenarioRun): () => boolean {
  let hasRecurred: boolean | undefined;
  return () => (hasRecurred ??= violates(execute(), property));
}
