import { getOrInsert } from '../../collections/maps.js';
import { DEFAULT_TIMEOUT } from '../../engine/clients/client-phase.js';
import type { Micros, SimulationConfig } from '../../engine/index.js';
import { rulesOf } from '../../engine/programs/runtime-version.js';
import type { Scenario } from '../../harness/index.js';
import { LOST_REPLY_DELAY } from '../../harness/self/holds.js';
import { firstRequestTime, requestKinds, settleTime, type Step } from '../../harness/self/experiment.js';
import { GAP } from '../../harness/self/serial-runs.js';
import { allowedFaults } from '../../harness/swarm/allowed-faults.js';
import { PlanRandom } from '../../harness/swarm/plan-random.js';
import { plannerOf, rulesOfPlanner } from '../../harness/swarm/planner-version.js';
import { burstSubjects } from './bursts.js';
import { profileRequests } from './profile.js';
import { faultSubjects } from './fault-subjects.js';
import { pairSubjects, type Round, type Subject } from './subjects.js';
import { PREFIX_INSTANCE, promisingPrefixes } from './probes.js';
import { seedIndex } from '../fuzz/seed-index.js';

const PREFIX_MAX = 4;
const ROUNDS_KEPT_MAX = 16;

export interface PlannedRound extends Round {
  readonly subjects: readonly Subject[];
}

/** A round depends only on the scenario and the code, so every worker plans the same one. */
const planned = new WeakMap<Scenario, Map<number, PlannedRound | null>>();
const promising = new WeakMap<Scenario, Step[][]>();

/**
 * Returns a seed's round and subject, or null if the requests cannot even run one at a time. Seeds that end in
 * consecutive numbers sweep the subjects of one round after another.
 */
export function subjectOf(scenario: Scenario, config: SimulationConfig): readonly [PlannedRound, Subject] | null {
  const rounds = getOrInsert(planned, scenario, () => new Map());
  if (rounds.size > ROUNDS_KEPT_MAX) rounds.clear();
  const roundAt = (number: number): PlannedRound | null =>
    getOrInsert(rounds, number, () =>
      planRound(scenario, config, number, number === 0 ? scenario.selfCheck!.settle : roundAt(0)!.settle),
    );
  const length = roundAt(0)?.subjects.length;
  if (length === undefined) return null;
  const index = seedIndex(config.seed);
  const round = roundAt(Math.floor(index / length));
  return round && [round, round.subjects[(index % length) % round.subjects.length]!];
}

/** Returns the time within which a lost reply arrives, and a crashed server starts again. */
export function recoveryTime(scenario: Scenario): Micros {
  return LOST_REPLY_DELAY + firstRequestTime(scenario) + (scenario.clients!.timeout ?? DEFAULT_TIMEOUT);
}

function planRound(
  scenario: Scenario,
  config: SimulationConfig,
  number: number,
  settle: Micros | undefined,
): PlannedRound | null {
  const random = new PlanRandom(`round ${number}`);
  const prefix = prefixOf(scenario, config, number, random);
  const profile = profileRequests(scenario, config, prefix, settle);
  if (profile === null) return null;
  const gap = GAP * (1 + Math.round((3 * Math.max(...profile.requests.map(({ duration }) => duration))) / GAP));
  // Only runtime version 5 can judge the experiments of planner 5, and a scenario without `swarm` names no planner.
  const planner = rulesOf(config.runtimeVersion).laterWorkIsJudged ? plannerOf(scenario) : 4;
  const round = { ...profile, number, rules: rulesOfPlanner(planner), random, prefix, gap };
  const families = scenario.swarm === undefined ? [] : allowedFaults(scenario).families;
  const retryAt = (request: string): Micros | undefined =>
    scenario.selfCheck!.idempotent?.includes(request) ? recoveryTime(scenario) : undefined;
  const faults = faultSubjects(round, families, {
    retryAt,
    timeout: scenario.clients!.timeout ?? DEFAULT_TIMEOUT,
    recovery: settleTime(scenario.selfCheck!, true) + recoveryTime(scenario),
  });
  // A fault of the scenario would excuse the errors in a burst, and earlier runtime versions cannot judge one.
  const hasBursts = round.rules.bursts && !scenario.faults?.length;
  const concurrent = [...pairSubjects(round), ...(hasBursts ? burstSubjects(round) : [])];
  // A later round has only as many seeds as the first.
  return { ...round, subjects: [...concurrent, ...(number === 0 ? faults : random.shuffled(faults))] };
}

/** The first round starts from the set-up, the next ones after the promising prefixes, and the rest mostly at random. */
function prefixOf(scenario: Scenario, config: SimulationConfig, number: number, random: PlanRandom): Step[] {
  if (number === 0) return [];
  const kinds = requestKinds(scenario);
  const found = getOrInsert(promising, scenario, () => promisingPrefixes(scenario, config));
  if (number <= found.length + 1) return found[number - 1] ?? kinds[0]!.steps('c1', 0);
  if (found.length > 0 && random.chance(0.5)) return random.pick(found);
  const length = random.integer(0, PREFIX_MAX);
  return Array.from({ length }, (_, i) =>
    random.pick(kinds).steps(random.pick(['c1', 'c2']), PREFIX_INSTANCE + i),
  ).flat();
}
