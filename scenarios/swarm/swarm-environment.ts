import type { OptionsToTry, Plain } from '../../engine/index.js';
import type { Added } from '../run/added.js';
import type { Dice } from './seeded-draws.js';
import { optionProblems } from '../schema/option-problems.js';
import { ScenarioError, type Scenario } from '../schema/scenario.js';

type Options = Readonly<Record<string, Plain>>;
type World = Pick<Added, 'nodes' | 'options'>;

/**
 * The number of nodes and the options of a seed, where they differ from the scenario's. Most mistakes show soonest in small worlds: with
 * three nodes two votes make a leader, and with a snapshot after every second entry each fault meets one.
 */
export function drawWorld(dice: Dice, scenario: Scenario): World {
  const { nodes, swarm = {}, options = {}, protocol } = scenario;
  const count = typeof nodes === 'number' ? drawCount(dice, swarm.nodesMin ?? nodes, nodes) : undefined;
  const usual = { ...(protocol.options as Options), ...options };
  const drawn = optionsToTry(dice, scenario)
    .flatMap((together) => Object.entries(together))
    .map(([option, values]) => [option, dice.pick(`option ${option}`, values!)] as const)
    .filter(([option, value]) => value !== usual[option]);
  return {
    ...(count === undefined || count === nodes ? {} : { nodes: count }),
    ...(drawn.length === 0 ? {} : { options: Object.fromEntries(drawn) }),
  };
}

/** Half of the seeds have the least number. */
function drawCount(dice: Dice, least: number, most: number): number {
  return dice.chance('fewest nodes', 0.5) ? least : dice.integer('nodes', least, most);
}

/** As with the families of faults, half of the seeds leave out each: a vote that is asked for twice hides mistakes of a single one. */
function optionsToTry(dice: Dice, { swarm, options = {}, protocol }: Scenario): readonly OptionsToTry<Options>[] {
  const asked = swarm?.options ?? false;
  if (typeof asked === 'object') return [asked];
  const all: readonly OptionsToTry<Options>[] = asked ? (protocol.optionsToTry ?? []) : [];
  return all.filter((together) => {
    const names = Object.keys(together);
    return !names.some((option) => Object.hasOwn(options, option)) && dice.chance(`options ${names.join(' ')}`, 0.5);
  });
}

/**
 * The scenario with the number of nodes and the options of a seed.
 *
 * @throws ScenarioError for unknown or invalid options.
 */
export function inWorld(scenario: Scenario, { nodes, options }: World): Scenario {
  if (nodes === undefined && options === undefined) return scenario;
  const problems = optionProblems(options ?? {}, ['options'], scenario.protocol, scenario.options);
  if (problems.length > 0) throw new ScenarioError(scenario.name, problems);
  return {
    ...scenario,
    ...(nodes === undefined ? {} : { nodes }),
    ...(options === undefined ? {} : { options: { ...scenario.options, ...options } }),
  };
}
