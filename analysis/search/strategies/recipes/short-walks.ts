import type { NotChecked } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import {
  descriptionOf,
  FEW_NODES,
  LASTING_PARTITIONS,
  lostDutyNotice,
  needsFullRuns,
  nodesOf,
  optional,
  type CheckCoverage,
  type Scenario,
} from '../../../../harness/search-entry.js';
import { NO_OUTAGES, untriedOutages } from '../../fuzz/omitted-search.js';
import { mayVaryLoad } from '../horizon.js';
import { afterOwnTimeline } from '../plan-of.js';
import { limitsOfProbes } from '../probes/limits-of-probes.js';
import { neededNodes } from '../probes/needed-nodes.js';
import { seedsOf } from '../seeds-of.js';
import type { SearchContext, Strategy } from '../strategy.js';
import { SEEDS_ON_REQUEST } from '../weights.js';
import { forSafety, toTheEnd } from './proposals.js';
import { follow, type Recipe } from './recipe.js';
import { RECIPES } from './recipes.js';
import { relatingRequestsOf } from './request-weights.js';

/** The recipes of a seed's runs, in their order. */
interface SeedRecipes {
  readonly first: (context: SearchContext) => Recipe;
  readonly last: Recipe;
  /** A further run of some seeds, whose bugs show only under its own load. */
  readonly extra: (context: SearchContext) => Recipe | null;
}

/** One in this many seeds of `walk` has a run with a late rare message. */
const SEEDS_PER_RARE_MESSAGE = 6;

export const walk = walks('walk', {
  first: longWalkOf,
  last: RECIPES.walk,
  extra: ({ turn }) => ((turn + 1) % SEEDS_PER_RARE_MESSAGE === 0 ? RECIPES.lateRareMessage : null),
});

export const calm = walks('calm', {
  first: () => RECIPES.race,
  last: RECIPES.calm,
  extra: ({ scenario }) => (relatingRequestsOf(scenario).length > 0 ? RECIPES.relatingRace : null),
});

/**
 * An ending costs as much as fifteen timeouts of faults, so every other long walk has none. With changes of membership all
 * have one, because many of those bugs are stalls.
 */
function longWalkOf({ scenario, turn }: SearchContext): Recipe {
  const hasEnding = turn % 2 === 0 || scenario.membership !== undefined;
  return hasEnding ? withSuitableEnding(scenario, RECIPES.longWalk) : { ...RECIPES.longWalk, ending: forSafety };
}

/** Returns a strategy whose seeds have two runs, which together cost about as much as one run of full length. */
function walks(name: 'walk' | 'calm', { first, last, extra }: SeedRecipes): Strategy {
  return {
    name,
    weight(scenario) {
      if (descriptionOf(scenario).whyNoWalk !== null) return 0;
      return name === 'walk' && scenario.membership !== undefined ? SEEDS_ON_REQUEST.walk : seedsOf(name, scenario);
    },
    obstacle: (scenario) => descriptionOf(scenario).whyNoWalk ?? undefined,
    *propose(context) {
      const { scenario, seed } = context;
      if (descriptionOf(scenario).whyNoWalk !== null) return;
      if (affordsTwoRuns(scenario)) yield follow(first(context), context, `${name} 0 of ${seed}`)!;
      yield follow(withFinalChecks(scenario, last), context, `${name} 1 of ${seed}`)!;
      const recipe = affordsTwoRuns(scenario) && mayVaryLoad(scenario) ? extra(context) : null;
      const proposal = recipe && follow(recipe, context, `${name} 2 of ${seed}`);
      if (proposal !== null) yield { ...proposal, isExtra: true };
    },
    limits: (context) => [...limitsOfProbes(context), ...sparedNodes(context)],
  };
}

/** Without a workload or final checks, nothing could show a recovery. */
function withSuitableEnding(scenario: Scenario, recipe: Recipe): Recipe {
  return descriptionOf(scenario).hasEndings ? recipe : { ...recipe, ending: forSafety };
}

/** Final checks need one full run of each seed. Without requests, every ending gives them that. */
function withFinalChecks(scenario: Scenario, recipe: Recipe): Recipe {
  const { hasEndings, hasWorkload } = descriptionOf(scenario);
  const needsFullRun = needsFullRuns(scenario) && (hasWorkload || !hasEndings);
  return needsFullRun ? { ...recipe, ending: toTheEnd } : withSuitableEnding(scenario, recipe);
}

/** A walk that cannot end early is a whole run, so its seed gets no second one. */
function affordsTwoRuns(scenario: Scenario): boolean {
  const { hasEndings, hasWorkload } = descriptionOf(scenario);
  const isWholeRun = (hasEndings && !hasWorkload) || afterOwnTimeline(scenario, 0) > scenario.until / 2;
  return !isWholeRun && nodeKindOf(scenario.protocol).isCostly !== true;
}

const REFUSING_NODE = optional('refusals by a single node', 'a kind or a key counts as served if any node serves it');

/** Lists the stalls that a scenario's endings cannot show. */
export function endingsCoverage(scenario: Scenario): CheckCoverage[] {
  const { swarm, progress } = scenario;
  const { whyNoWalk, hasEndings } = descriptionOf(scenario);
  const asked = swarm?.endings ?? [];
  const omitted = LASTING_PARTITIONS.filter((ending) => !asked.includes(ending));
  const couldHaveThem = progress !== undefined && nodesOf(scenario).length >= FEW_NODES && hasEndings;
  if (!couldHaveThem || whyNoWalk !== null) return [];
  const kinds = omitted.map((ending) => (ending === 'deaf' ? 'one-way' : 'partial')).join(' or ');
  const partitions = optional('lasting partitions', `the fuzzer healed every ${kinds} partition; see swarm.endings`);
  return [...(omitted.length > 0 ? [partitions] : []), REFUSING_NODE];
}

function sparedNodes(context: SearchContext): NotChecked[] {
  const needed = descriptionOf(context.scenario).hasEndings ? neededNodes(context) : [];
  if (needed.length === 0) return [];
  // Other strategies may take such a node away, and the judge then gives the same line.
  if (descriptionOf(context.scenario).mayHaveDuties)
    return needed.map((node) => lostDutyNotice(context.scenario, [node]));
  const reason = untriedOutages(context.scenario, needed, 'because no other node seems able to take over');
  return [{ check: NO_OUTAGES, reason }];
}
