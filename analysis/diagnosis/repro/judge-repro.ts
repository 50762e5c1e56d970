import { definedFields, getOrInsert } from '../../../base/maps.js';
import { descriptionOf } from '../../../harness/description/system-description.js';
import { runScenario, type Added, type RunOptions, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { judgePlan } from '../../../harness/judge/judge-plan.js';
import type { Probe, Profile, ProfileQuestion } from '../../../harness/judge/profile.js';
import { PROBE_SEED } from '../../../harness/judge/sole-server.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { violates } from '../../../harness/check/scenario-run.js';
import { NO_ADDITIONS, type SwarmPlan } from '../../../harness/swarm/swarm-plan.js';
import type { Repro } from './repro.js';

/** The fields of a repro that say what runs, and who chose that. */
type ReproPlan = Pick<Repro, 'plan' | 'faults' | 'clients' | 'fuzzed'>;

type Answers = Map<ProfileQuestion<unknown>, unknown>;

/** By scenario and planted bug. */
const answers = new WeakMap<Scenario, Map<string | undefined, Answers>>();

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
    profile: profileOf(scenario, repro, options),
  };
  const judged = judgePlan({ ...NO_ADDITIONS, added }, runner, run).run;
  const [first] = run.violations;
  return first !== undefined && violates(judged, first.property) ? run : judged;
}

/** Returns the parts of a repro that an excuse may change, or undefined if the user has written its plan. */
export function additionsIn(scenario: Scenario, repro: ReproPlan): Added | undefined {
  const { fuzzed, plan } = repro;
  // An explicit plan does not say which of its lasting faults are the scenario's own.
  const mayHaveOwnFaults = plan !== undefined && descriptionOf(scenario).timeline.hasLastingFault;
  return fuzzed !== true || mayHaveOwnFaults ? undefined : definedFields(plan ?? repro, ['faults', 'clients']);
}

function withAdditions(repro: Repro, { until, ...changed }: Added): Repro {
  const { plan } = repro;
  const fields = plan === undefined ? changed : { plan: { ...plan, ...changed } as typeof plan };
  return { ...repro, ...fields, ...definedFields({ until }) };
}

function profileOf(scenario: Scenario, { bug }: Repro, { host = {} }: Pick<RunOptions, 'host'>): Profile {
  const options = { ...PURPOSE.observation, ...definedFields({ bug }), seed: PROBE_SEED, trace: 'events' } as const;
  const watchdog = definedFields(host, ['now', 'progress']);
  const probe: Probe = ({ added }, hooks) =>
    runScenario(scenario, { ...options, ...added, host: { ...watchdog, ...hooks } });
  return <Answer>(question: ProfileQuestion<Answer>) => {
    const ofScenario = getOrInsert(answers, scenario, () => new Map<string | undefined, Answers>());
    const known = getOrInsert(ofScenario, bug, (): Answers => new Map());
    return getOrInsert(known, question, () => question(scenario, probe)) as Answer;
  };
}
