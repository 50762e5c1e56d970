import { definedFields, getOrInsert } from '../../collections/maps.js';
import { isEndless } from '../../engine/faults/fault.js';
import type { NodeId } from '../../engine/index.js';
import { runScenario, type Added, type RunOptions, type Scenario, type ScenarioRun } from '../../harness/index.js';
import { judgePlan } from '../../harness/judge/judge-plan.js';
import { findSoleServer, PROBE_SEED } from '../../harness/judge/sole-server.js';
import { PURPOSE } from '../../harness/run/purpose.js';
import { violates } from '../../harness/run/scenario-run.js';
import { NO_ADDITIONS, type SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import type { Repro } from './repro.js';

/** The fields of a repro that say what runs, and who chose that. */
export type ReproPlan = Pick<Repro, 'plan' | 'faults' | 'clients' | 'fuzzed'>;

const soleServers = new WeakMap<Scenario, Map<string | undefined, NodeId | null>>();

/**
 * Gives the run of a repro the verdict that a campaign would give it. Returns that run unless it has an excuse, and
 * otherwise the run of the milder plan.
 *
 * @param scenario the scenario without the repro's plan
 * @param execute runs a milder repro
 */
export function judgeRepro(
  scenario: Scenario,
  repro: Repro,
  run: ScenarioRun,
  execute: (milder: Repro) => ScenarioRun,
  options: Pick<RunOptions, 'host'>,
): ScenarioRun {
  const added = additionsIn(scenario, repro);
  if (added === undefined) return run;
  const runner = {
    scenario,
    run: (milder: SwarmPlan) => execute(withAdditions(repro, milder.added)),
    soleServer: () => soleServerOf(scenario, repro, options),
  };
  const judged = judgePlan({ ...NO_ADDITIONS, added }, runner, run).run;
  const [first] = run.violations;
  return first !== undefined && violates(judged, first.property) ? run : judged;
}

/** Returns the parts of a repro that an excuse may change, or undefined if the user has written its plan. */
export function additionsIn(scenario: Scenario, repro: ReproPlan): Added | undefined {
  const { fuzzed, plan } = repro;
  // An explicit plan does not say which of its lasting faults are the scenario's own.
  const mayHaveOwnFaults = plan !== undefined && scenario.faults?.some(isEndless) === true;
  return fuzzed !== true || mayHaveOwnFaults ? undefined : definedFields(plan ?? repro, ['faults', 'clients']);
}

function withAdditions(repro: Repro, { until, ...changed }: Added): Repro {
  const { plan } = repro;
  const fields = plan === undefined ? changed : { plan: { ...plan, ...changed } as typeof plan };
  return { ...repro, ...fields, ...definedFields({ until }) };
}

function soleServerOf(scenario: Scenario, { bug }: Repro, { host = {} }: Pick<RunOptions, 'host'>): NodeId | null {
  const known = getOrInsert(soleServers, scenario, () => new Map<string | undefined, NodeId | null>());
  const options = { ...PURPOSE.observation, ...definedFields({ bug }), seed: PROBE_SEED, trace: 'events' } as const;
  const watchdog = definedFields(host, ['now', 'progress']);
  return getOrInsert(known, bug, () =>
    findSoleServer(scenario, ({ added }, hooks) =>
      runScenario(scenario, { ...options, ...added, host: { ...watchdog, ...hooks } }),
    ),
  );
}
