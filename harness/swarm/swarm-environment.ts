import type { OptionsToTry, Plain } from '../../engine/index.js';
import { areCounted } from '../../engine/layout/node-names.js';
import { protocolOfNode } from '../../engine/layout/parts-of.js';
import type { Added } from '../check/added.js';
import { withDrawnTimes } from './drawn-times.js';
import { resizedSystem } from './resized-system.js';
import type { SeededDraws } from './seeded-draws.js';
import { nodeOptionProblems, optionProblems } from '../schema/option-problems.js';
import { nodesOf } from '../schema/nodes-of.js';
import { ScenarioError, type Scenario } from '../schema/scenario.js';

type Options = Readonly<Record<string, Plain>>;
type NodeOptions = NonNullable<Added['nodeOptions']>;
type Environment = Pick<
  Added,
  'nodes' | 'parts' | 'options' | 'nodeOptions' | 'clients' | 'clocks' | 'survivable' | 'until'
>;

/**
 * Picks a node count and protocol options for a seed, and returns the values that differ from the scenario's. Most bugs
 * appear sooner in small configurations. For example, in a three-node cluster two votes are enough to elect a leader,
 * and if a snapshot is taken after every two entries, every fault coincides with a snapshot.
 */
export function drawEnvironment(draws: SeededDraws, scenario: Scenario): Environment {
  const { nodes, swarm = {}, options = {}, protocol } = scenario;
  const count = typeof nodes === 'number' ? drawCount(draws, swarm.nodesMin ?? nodes, nodes) : undefined;
  const usual = { ...(protocol.options as Options), ...options };
  const drawn = optionsToTry(draws, scenario)
    .flatMap((together) => Object.entries(together))
    .map(([option, values]) => [option, draws.pick(`option ${option}`, values!)] as const)
    .filter(([option, value]) => value !== usual[option]);
  return {
    ...(count === undefined || count === nodes ? {} : { nodes: count }),
    ...(drawn.length === 0 ? {} : { options: Object.fromEntries(drawn) }),
    ...(swarm.nodeOptions && { nodeOptions: drawNodeOptions(draws, scenario, swarm.nodeOptions) }),
  };
}

/** Nodes with equal thresholds act in step. For example, none has a snapshot that another has already passed. */
function drawNodeOptions(
  draws: SeededDraws,
  scenario: Scenario,
  candidates: Readonly<Record<string, readonly Plain[]>>,
): NodeOptions {
  const { protocol, fixedOptions = [] } = scenario;
  const optionsOf = (node: string): Options => {
    const own = protocolOfNode(protocol, node).options as Options;
    const varied = Object.entries(candidates).filter(
      ([name]) => Object.hasOwn(own, name) && !fixedOptions.includes(name),
    );
    return Object.fromEntries(varied.map(([name, values]) => [name, draws.pick(`option ${name} of ${node}`, values)]));
  };
  return Object.fromEntries(nodesOf(scenario).map((node) => [node, optionsOf(node)]));
}

/** Picks a node count. Half of the runs use the minimum, and the others pick a count uniformly from the range. */
function drawCount(draws: SeededDraws, least: number, most: number): number {
  return draws.chance('fewest nodes', 0.5) ? least : draws.integer('nodes', least, most);
}

/**
 * Returns the groups of options to vary for this seed. Like a fault family, each group is enabled in only half of the
 * runs, because one feature can mask bugs in another. For example, pre-vote hides bugs in the ordinary voting code.
 */
function optionsToTry(draws: SeededDraws, scenario: Scenario): readonly OptionsToTry<Options>[] {
  const groups = variedOptions(scenario);
  if (typeof scenario.swarm?.options === 'object') return groups;
  return groups.filter((together) => draws.chance(`options ${Object.keys(together).join(' ')}`, 0.5));
}

/** Returns the groups of options that some seeds of the scenario vary. */
export function variedOptions({
  swarm,
  options = {},
  fixedOptions = [],
  protocol,
}: Scenario): readonly OptionsToTry<Options>[] {
  const asked = swarm?.options ?? false;
  if (typeof asked === 'object')
    return [Object.fromEntries(Object.entries(asked).filter(([option]) => !fixedOptions.includes(option)))];
  const isSet = (option: string): boolean => Object.hasOwn(options, option) || fixedOptions.includes(option);
  const all: readonly OptionsToTry<Options>[] = asked ? (protocol.optionsToTry ?? []) : [];
  return all.filter((together) => !Object.keys(together).some(isSet));
}

/**
 * Returns the scenario with a seed's node count, sizes of parts, options, clients, clocks, length and `survivable` applied.
 * With the seed itself, its faults also get their times.
 *
 * @throws ScenarioError if an option or a size is unknown or invalid.
 */
export function withEnvironment(scenario: Scenario, environment: Environment & { readonly seed?: string }): Scenario {
  const { seed } = environment;
  const varied = withSharedSettings(seed === undefined ? scenario : withDrawnTimes(scenario, seed), environment);
  return environment.nodeOptions === undefined ? varied : withNodeOptions(varied, environment.nodeOptions);
}

function withSharedSettings(scenario: Scenario, environment: Environment): Scenario {
  const { nodes, parts, options, clients, clocks, survivable, until } = environment;
  if ((nodes ?? parts ?? options ?? clients ?? clocks ?? survivable ?? until) === undefined) return scenario;
  const problems = optionProblems(options ?? {}, ['options'], scenario.protocol, scenario.options);
  if (problems.length > 0) throw new ScenarioError(scenario.name, problems);
  const resized = parts && resizedSystem(scenario, parts);
  if (resized !== undefined && 'problems' in resized) throw new ScenarioError(scenario.name, resized.problems);
  return {
    ...scenario,
    ...resized,
    ...(nodes === undefined ? {} : { nodes: withNodeCount(scenario.nodes, nodes) }),
    ...(options === undefined ? {} : { options: { ...scenario.options, ...options } }),
    ...(clients && scenario.clients && { clients: { ...scenario.clients, ...clients } }),
    ...(clocks && { clocks: { ...scenario.clocks, ...clocks } }),
    ...(survivable && { survivable }),
    ...(until !== undefined && { until }),
  };
}

/** The options of a node that the cluster has lost by shrinking are left out. */
function withNodeOptions(scenario: Scenario, added: NodeOptions): Scenario {
  const { protocol, options = {} } = scenario;
  const nodeOptions = { ...scenario.nodeOptions };
  for (const node of nodesOf(scenario).filter((name) => Object.hasOwn(added, name))) {
    const own = { ...nodeOptions[node], ...added[node] };
    const problems = nodeOptionProblems(own, ['nodeOptions', node], protocolOfNode(protocol, node), options);
    if (problems.length > 0) throw new ScenarioError(scenario.name, problems);
    nodeOptions[node] = own;
  }
  return { ...scenario, nodeOptions };
}

/** A smaller cluster has the first of the scenario's nodes. */
function withNodeCount(nodes: Scenario['nodes'], count: number): Scenario['nodes'] {
  return typeof nodes === 'number' || count > nodes.length || areCounted(nodes) ? count : nodes.slice(0, count);
}
