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

export const chaos = timed('chaos', (context) => follow(RECIPES.chaos, context), whyNoChaos);
export const pressure = timed('pressure', (context) => follow(RECIPES.pressure, context), whyNoOtherLoad);
export const overtake = timed('overtake', overtaking, whyNoOvertaking);
export const sweep: Strategy = {
  ...timed('sweep', (context) => follow(RECIPES.sweep, context)),
  limits: limitsOfProbes,
};
export const repeat = timed('repeat', (context) => follow(RECIPES.repeat, context));
export const outlast = timed('outlast', (context) => follow(RECIPES.outlast, context));
export const barrier = timed('barrier', (context) => follow(RECIPES.barrier, context));
export const interrupt = timed('interrupt', interrupting, whyNoFiles);

function timed(
  name: keyof typeof SEEDS,
  plan: (context: SearchContext) => PlanProposal | null,
  obstacle: (scenario: Scenario) => string | undefined = () => undefined,
): Strategy {
  return {
    name,
    obstacle,
    weight: (scenario) => (obstacle(scenario) === undefined ? seedsOf(name, scenario) : 0),
    *propose(context) {
      const proposal = obstacle(context.scenario) === undefined ? plan(context) : null;
      if (proposal !== null) yield proposal;
    },
  };
}

function whyNoChaos(scenario: Scenario): string | undefined {
  if (clustersOf(scenario).length > 0) return undefined;
  return 'it needs three peers that may crash or be partitioned, without groupSize or swarm.faultsMax';
}

function whyNoOtherLoad(scenario: Scenario): string | undefined {
  if (!descriptionOf(scenario).keepsWorkload) return undefined;
  return "it varies the workload, which the scenario's own faults, script or warm-up rely on";
}

function whyNoFiles(scenario: Scenario): string | undefined {
  const hasFiles = runsLibrary(scenario) || nodeKindOf(scenario.protocol).hasProcesses === true;
  return hasFiles ? undefined : 'it needs the disk calls of programs';
}

function whyNoOvertaking(scenario: Scenario): string | undefined {
  const { swarm, groupSize } = scenario;
  const { families } = descriptionOf(scenario).faults;
  if (swarm?.late === false) return 'it delays messages, which swarm.late denies';
  if ((swarm?.faultsMax ?? groupSize) !== undefined) return 'it does not work with groupSize or swarm.faultsMax';
  if (nodesOf(scenario).length < 2) return 'there is only one node';
  if (!families.includes('link') && !families.includes('pause')) return 'it needs link or pause in swarm.families';
  return whyNoOtherLoad(scenario);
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
