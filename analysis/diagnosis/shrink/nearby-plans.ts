import type { Fault, Micros } from '../../../engine/index.js';
import { US_PER_MS } from '../../../engine/time.js';
import { SeededDraws } from '../../../harness/swarm/seeded-draws.js';
import type { RunPlan } from '../../../harness/index.js';
import { planEntries, withEntries, withOption, type PlanEntry } from './plan-entries.js';
import { idleTimes, planWithout } from './idle-times.js';
import { fewerNodes, withNames } from './node-names.js';
import { nodeGroupsOf } from './smaller-parts.js';
import type { WrittenOut } from './explicit-plan.js';

/**
 * Constraints on a random change to a plan. They specify which nodes must be kept, and which protocol options and
 * event-triggered faults the change may use.
 */
export type Constraints = Pick<WrittenOut, 'special' | 'hasFixedTargets' | 'counts' | 'uponFirstEvents'>;

/** Applies one random change to a plan. `draws` is a random number generator used only by this change. */
type Change = (plan: RunPlan, draws: SeededDraws, constraints: Constraints) => RunPlan;

const inMs = (...times: number[]): Micros[] => times.map((ms) => ms * US_PER_MS);
/** Step sizes for moving a fault or operation in time. An entry moves by up to ten steps in either direction. */
const STEPS = inMs(1, 10, 10, 50);
const DURATIONS = inMs(5, 100, 300, 600, 1_000);
/**
 * The possible delays between a triggering event and the fault that it triggers. These delays are roughly as long as a
 * disk sync.
 */
const DELAYS = inMs(0, 1, 2, 5);

const CHANGES: readonly Change[] = [
  oneMoved,
  oneMoved,
  restMoved,
  otherDuration,
  oneRetargeted,
  oneTriggered,
  smallerCount,
  oneNodeFewer,
  lessIdle,
];

/**
 * Returns a small random variation of the plan. Half of the variations have fewer faults or operations than the plan,
 * and no variation has more.
 */
export function nearbyPlan(plan: RunPlan, constraints: Constraints, seed: string): RunPlan {
  const draws = new SeededDraws(seed);
  const isSmaller = draws.chance('smaller', 0.5);
  let near = plan;
  for (let i = 0; (i === 0 && !isSmaller) || draws.chance(`change ${i}`, 0.5); i++)
    near = draws.pick(`which ${i}`, CHANGES)(near, new SeededDraws(`${seed} ${i}`), constraints);
  for (let i = 0; isSmaller && (i === 0 || draws.chance(`fewer ${i}`, 0.25)); i++)
    near = changed(near, [draws.pick(`without ${i}`, planEntries(near))], () => null);
  return near;
}

/**
 * Returns a plan with a random subset of the faults and operations, many of them moved to other times and nodes.
 *
 * This can find smaller failures that removal alone cannot. For example, with five nodes it may take two partitions to
 * make n3 the highest-numbered reachable node. With three nodes and a different seed, one partition is enough.
 */
export function randomSubplan(plan: RunPlan, constraints: Constraints, seed: string): RunPlan {
  const draws = new SeededDraws(seed);
  const all = planEntries(plan)
    .map((one, i) => ({ one, place: draws.unit(`place ${i}`) }))
    .sort((a, b) => a.place - b.place)
    .map(({ one }) => one);
  // Use the larger of two random sizes, because most subsets that still fail contain nearly all the entries.
  const count = Math.max(draws.integer('count', 1, all.length - 1), draws.integer('count again', 1, all.length - 1));
  let part = changed(plan, all, (one, i) => {
    if (i >= count) return null;
    const own = new SeededDraws(`${seed} ${i}`);
    const timed = own.chance('moved', 0.5) ? moved(one, own) : one;
    return own.chance('elsewhere', 0.4) ? retargeted(timed, plan, own, constraints) : timed;
  });
  for (let i = 0; draws.chance(`fewer nodes ${i}`, 0.5); i++)
    part = oneNodeFewer(part, new SeededDraws(`${seed} ${i}`), constraints);
  return draws.chance('idle time stays', 0.3) ? part : lessIdle(part);
}

function oneMoved(plan: RunPlan, draws: SeededDraws): RunPlan {
  return changed(plan, [draws.pick('one', planEntries(plan))], (one) => moved(one, draws));
}

/**
 * Picks a random fault or operation and shifts it, and all later entries, by the same amount. Shifts towards earlier
 * times are more likely, because shorter runs are faster.
 */
function restMoved(plan: RunPlan, draws: SeededDraws): RunPlan {
  const timed = planEntries(plan).filter(({ at }) => at !== undefined);
  if (timed.length === 0) return plan;
  const from = draws.pick('from', timed).at!;
  const by = draws.integer('steps', -10, 5) * draws.pick('step', inMs(10, 50));
  const rest = timed.filter(({ at }) => at! >= from);
  return changed(plan, rest, (one) => ({ ...one, at: Math.max(0, one.at! + by) }));
}

function otherDuration(plan: RunPlan, draws: SeededDraws): RunPlan {
  const ending = (plan.faults ?? []).filter((fault) => fault.for !== undefined);
  if (ending.length === 0) return plan;
  const fault = draws.pick('fault', ending);
  const scaled = Math.ceil((fault.for! * draws.pick('factor', [0.5, 0.7, 1.5, 2, 4])) / US_PER_MS) * US_PER_MS;
  const lasts = draws.chance('scaled', 0.5) ? scaled : draws.pick('duration', DURATIONS);
  return changed(plan, [fault], () => ({ ...fault, for: lasts }));
}

function oneRetargeted(plan: RunPlan, draws: SeededDraws, constraints: Constraints): RunPlan {
  return changed(plan, [draws.pick('one', planEntries(plan))], (one) => retargeted(one, plan, draws, constraints));
}

/**
 * Converts a timed fault to an event-triggered one. For example, a crash then still interrupts a disk write even if
 * earlier events have changed.
 */
function oneTriggered(plan: RunPlan, draws: SeededDraws, { uponFirstEvents }: Constraints): RunPlan {
  const nodesOf = (fault: Fault): unknown => 'target' in fault && fault.target;
  const pairs = (plan.faults ?? []).flatMap((fault) =>
    uponFirstEvents
      .filter((one) => one.do === fault.do && nodesOf(one) === nodesOf(fault))
      .map((one) => [fault, one] as const),
  );
  if (pairs.length === 0) return plan;
  const [fault, upon] = draws.pick('fault', pairs);
  return changed(plan, [fault], () => upon);
}

function smallerCount(plan: RunPlan, draws: SeededDraws, { counts }: Constraints): RunPlan {
  const names = Object.keys(counts);
  if (names.length === 0) return plan;
  return withOption(plan, draws.pick('option', names), draws.pick('count', [1, 1, 2]));
}

function oneNodeFewer(plan: RunPlan, draws: SeededDraws, { special }: Constraints): RunPlan {
  const smaller = fewerNodes(plan, special);
  return smaller.length < 2 ? plan : draws.pick('node', smaller);
}

function lessIdle(plan: RunPlan): RunPlan {
  const [idle] = idleTimes(plan);
  return idle === undefined ? plan : planWithout(plan, idle);
}

function moved(one: PlanEntry, draws: SeededDraws): PlanEntry {
  if ('when' in one && one.when !== undefined) return { ...one, after: draws.pick('delay', DELAYS) };
  return { ...one, at: Math.max(0, (one.at ?? 0) + draws.integer('steps', -10, 10) * draws.pick('step', STEPS)) };
}

/** Swaps two random nodes in one fault or operation. In a composed system, they belong to the same copy. */
function retargeted(one: PlanEntry, plan: RunPlan, draws: SeededDraws, constraints: Constraints): PlanEntry {
  const { special, hasFixedTargets } = constraints;
  if (hasFixedTargets === true && 'request' in one) return one;
  const groups = nodeGroupsOf(plan).map((nodes) => nodes.filter((name) => !special.includes(name)));
  const named = JSON.stringify(one);
  const names = groups.find((nodes) => nodes.some((node) => named.includes(JSON.stringify(node)))) ?? groups[0]!;
  if (names.length < 2) return one;
  const [a, b] = [draws.pick('from', names), draws.pick('to', names)];
  const swapped = withNames(withEntries(plan, [one]), (name) => (name === a ? b : name === b ? a : name));
  return planEntries(swapped)[0] ?? one;
}

/**
 * Applies `change` to each entry in `some`.
 *
 * @param change receives the entry and its index in `some`; returning null removes the entry
 */
function changed(
  plan: RunPlan,
  some: readonly PlanEntry[],
  change: (one: PlanEntry, place: number) => PlanEntry | null,
): RunPlan {
  const all = planEntries(plan).flatMap((one) => (some.includes(one) ? (change(one, some.indexOf(one)) ?? []) : one));
  const next = withEntries(plan, all);
  return { ...next, script: next.script!.toSorted((a, b) => a.at - b.at) };
}
