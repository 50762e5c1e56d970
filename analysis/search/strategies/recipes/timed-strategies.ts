// The strategies that follow one recipe for each seed.
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { descriptionOf, nodesOf, type Scenario } from '../../../../harness/search-entry.js';
import { limitsOfProbes } from '../probes/limits-of-probes.js';
import { takeoverTime } from '../probes/takeover-time.js';
import { clustersOf } from '../probes/tiers.js';
import type { PlanProposal } from '../proposal.js';
import { changesFiles } from '../schedules/interrupt.js';
import { runsLibrary, seedsOf } from '../seeds-of.js';
import { storageProposal } from '../storage/storage.js';
import type { SearchContext, Strategy } from '../strategy.js';
import type { SEEDS } from '../weights.js';
import { follow } from './recipe.js';
import { RECIPES } from './recipes.js';

/** One in this many seeds of `interrupt` stalls the disks instead. */
const TURNS_PER_STALL = 6;

export const chaos = timed('chaos', (context) => follow(RECIPES.chaos, context), hasCluster);
export const pressure = timed('pressure', (context) => follow(RECIPES.pressure, context), mayVaryWorkload);
export const overtake = timed('overtake', overtaking, mayOvertake);
export const sweep: Strategy = {
  ...timed('sweep', (context) => follow(RECIPES.sweep, context)),
  limits: limitsOfProbes,
};
export const repeat = timed('repeat', (context) => follow(RECIPES.repeat, context));
export const outlast = timed('outlast', (context) => follow(RECIPES.outlast, context));
export const barrier = timed('barrier', (context) => follow(RECIPES.barrier, context));
export const interrupt = timed('interrupt', interrupting, hasFiles);

function timed(
  name: keyof typeof SEEDS,
  plan: (context: SearchContext) => PlanProposal | null,
  applies: (scenario: Scenario) => boolean = () => true,
): Strategy {
  return {
    name,
    weight: (scenario) => (applies(scenario) ? seedsOf(name, scenario) : 0),
    *propose(context) {
      const proposal = applies(context.scenario) ? plan(context) : null;
      if (proposal !== null) yield proposal;
    },
  };
}

function hasCluster(scenario: Scenario): boolean {
  return clustersOf(scenario).length > 0;
}

function mayVaryWorkload(scenario: Scenario): boolean {
  return !descriptionOf(scenario).keepsWorkload;
}

function hasFiles(scenario: Scenario): boolean {
  return runsLibrary(scenario) || nodeKindOf(scenario.protocol).hasProcesses === true;
}

function mayOvertake(scenario: Scenario): boolean {
  const { swarm, groupSize } = scenario;
  if (!mayVaryWorkload(scenario) || swarm?.late === false || (swarm?.faultsMax ?? groupSize) !== undefined)
    return false;
  const { families } = descriptionOf(scenario).faults;
  return nodesOf(scenario).length > 1 && (families.includes('link') || families.includes('pause'));
}

/** Three turns in four go to the recipe that suits the system. Each recipe counts its own turns. */
function overtaking(context: SearchContext): PlanProposal | null {
  const { turn } = context;
  const isUsual = turn % 4 !== 3;
  const own = { ...context, turn: isUsual ? turn - Math.floor(turn / 4) : Math.floor(turn / 4) };
  const { leftBehind, lateLabel } = RECIPES;
  const [usual, rare] = takeoverTime(context) === null ? [lateLabel, leftBehind] : [leftBehind, lateLabel];
  return follow(isUsual ? usual : rare, own) ?? follow(isUsual ? rare : usual, own);
}

function interrupting(context: SearchContext): PlanProposal | null {
  const { scenario, turn } = context;
  if (!changesFiles(context)) return null;
  if (descriptionOf(scenario).stances.slowSyncs === 'none') return follow(RECIPES.interrupt, context);
  if ((turn + 1) % TURNS_PER_STALL === 0) return storageProposal(context, 'slowSyncs');
  return follow(RECIPES.interrupt, { ...context, turn: turn - Math.floor(turn / TURNS_PER_STALL) });
}
