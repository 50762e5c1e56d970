import { isEndless } from '../../../../engine/faults/fault.js';
import type { Fault, Micros, NotChecked } from '../../../../engine/index.js';
import { protocolOfNode } from '../../../../engine/layout/parts-of.js';
import { twinName } from '../../../../engine/layout/twin-names.js';
import { selectorOf } from '../../../../engine/selectors/node-selector.js';
import {
  allowedInPart,
  byzantineLimits,
  clientsOf,
  editAdvice,
  faultPeriodOf,
  namedBy,
  nodesOf,
  PlanRandom,
  slowestRoundTrip,
  withEnvironment,
  type ByzantineLimit,
  type Scenario,
  type SwarmPlan,
} from '../../../../harness/search-entry.js';
import { densePlan } from '../dense/dense-plan.js';
import { planOf } from '../plan-of.js';
import { seedsOf } from '../seeds-of.js';
import type { Strategy } from '../strategy.js';

const ROUNDS_MAX = 10;
const LIMIT = {
  check: 'forged or malformed messages',
  reason: 'twins send only what the protocol itself can; test these with lie',
};
const NO_TRAITORS = 'it needs a node that may be Byzantine (set swarm.byzantine to 1)';
const SAME_INPUTS = 'there are no requests, and each twin has the options of its original';

/**
 * Twins (Bano et al., OPODIS 2021): some nodes get twins, and each round divides the other nodes and the clients between
 * the copies. Deviation: rounds are periods of time, because the simulator does not know the protocol's own rounds.
 */
export const twins = {
  name: 'twins',
  plan: twinsPlan,
  weight: (scenario) => (clustersOf(scenario).length > 0 ? seedsOf('twins', scenario) : 0),
  obstacle: (scenario) => (clustersOf(scenario).length > 0 ? undefined : NO_TRAITORS),
  *propose({ scenario, seed }) {
    const plan = twinsPlan(scenario, seed);
    if (plan.added.faults?.some((fault) => fault.do === 'twin') === true) yield { plan };
  },
  limits: ({ scenario }) => limitsOf(scenario),
} satisfies Strategy;

function limitsOf(scenario: Scenario): NotChecked[] {
  const { clients, script, swarm } = scenario;
  if ((clients ?? script ?? swarm?.twinOptions) !== undefined) return [LIMIT];
  const reason = SAME_INPUTS + editAdvice(scenario, '; set swarm.twinOptions');
  return [LIMIT, { check: 'twins with other inputs', reason }];
}

function clustersOf(scenario: Scenario): ByzantineLimit[] {
  return byzantineLimits(scenario).filter(({ fuzzed }) => fuzzed > 0);
}

/** Takes the workload and the settings from the seed's dense plan, and in some seeds its faults too. */
function twinsPlan(written: Scenario, seed: string): SwarmPlan {
  const random = new PlanRandom(`twins ${seed}`);
  const dense = densePlan(written, seed);
  const scenario = withEnvironment(written, dense.added);
  const clusters = clustersOf(scenario);
  if (clusters.length === 0) return dense;
  const cluster = random.pick(clusters);
  const traitors = drawTraitors(random, scenario, cluster);
  if (traitors.length === 0) return dense;
  const others = random.chance(0.3) ? (dense.added.faults ?? []).filter((fault) => !isEndless(fault)) : [];
  const end = dense.endOnRecoveryFrom === undefined ? faultPeriodOf(scenario).last : dense.endOnRecoveryFrom - 1;
  const faults = [...drawRounds(random, scenario, cluster, traitors, end), ...others];
  return planOf(
    written,
    { ...dense.added, faults: faults.slice(0, written.swarm?.faultsMax) },
    dense.endOnRecoveryFrom,
  );
}

/** The scenario's own twins count towards the limit. If only a run can tell their nodes, no others are added. */
function drawTraitors(random: PlanRandom, scenario: Scenario, { nodes, fuzzed }: ByzantineLimit): string[] {
  const { faults = [], standby = [] } = scenario;
  const own = namedBy(
    scenario,
    faults.flatMap((fault) => (fault.do === 'twin' ? [fault.target] : [])),
  );
  if (own === null || [...own].some((name) => !nodesOf(scenario).includes(name))) return [];
  const taken = nodes.filter((node) => own.has(node));
  const free = nodes.filter((node) => !own.has(node) && !standby.includes(node));
  // The first nodes are often the first leaders.
  return [...taken, ...(random.chance(0.4) ? free : random.shuffled(free))].slice(0, fuzzed);
}

function drawRounds(
  random: PlanRandom,
  scenario: Scenario,
  { nodes, tolerated }: ByzantineLimit,
  traitors: readonly string[],
  end: Micros,
): Fault[] {
  const honest = nodes.filter((node) => !traitors.includes(node));
  const callers = [...clientsOf(scenario), ...nodesOf(scenario).filter((node) => !nodes.includes(node))];
  const { families } = allowedInPart(scenario, protocolOfNode(scenario.protocol, nodes[0]!));
  const partitioned = families.includes('partition') ? random.pick([0, 0.5, 1]) : 0;
  const forgetful = random.pick([0, 0, 0.3, 1]);
  const divided = random.pick([0, 0.8, 1, 1]);
  const shortest = slowestRoundTrip(scenario) / 2;
  const longest = random.pick([8 * shortest, end, end]);
  const inputs = Object.entries(scenario.swarm?.twinOptions ?? {});
  const target = selectorOf(traitors);
  const faults: Fault[] = [];
  let at = random.chance(0.5) ? 0 : random.logUniform(shortest, end / 2);
  for (let round = random.integer(1, ROUNDS_MAX); round > 0 && at < end; round--) {
    const length = round === 1 ? end - at : Math.min(end - at, random.logUniform(shortest, longest));
    const side = random.sample(honest, random.integer(1, Math.max(1, honest.length - Number(random.chance(0.8)))));
    const peers = [...side, ...callers.filter(() => random.chance(0.5))];
    // A protocol that tolerates these nodes must also make progress while they misbehave.
    const stays = round === 1 && traitors.length <= tolerated && random.chance(0.3);
    // If a fault overlaps the next one, the same twin continues. Otherwise the next round copies the node again.
    const lasts = random.chance(0.7) ? end - at : length - 1;
    faults.push({
      ...{ do: 'twin', target, at },
      ...(random.chance(divided) && { peers }),
      ...(random.chance(forgetful) && { amnesia: true }),
      ...(inputs.length > 0 &&
        random.chance(0.7) && {
          options: Object.fromEntries(inputs.map(([name, values]) => [name, random.pick(values)])),
        }),
      ...(!stays && { for: lasts }),
    });
    const groups = [nodes.filter((node) => !side.includes(node)), [...traitors.map(twinName), ...side]];
    if (random.chance(partitioned)) faults.push({ do: 'partition', shape: { groups }, at, for: length });
    at += length;
  }
  return faults;
}
