import type { Action, Fault, Micros } from '../../../engine/index.js';
import { ms } from '../../../engine/time.js';
import {
  addsFaults,
  descriptionOf,
  fallibleNodesOf,
  needsMajority,
  withPlan,
  type RunPlan,
  type Scenario,
  type SeededDraws,
} from '../../../harness/search-entry.js';
import { startOf, timesIn } from './plan-times.js';

/** The faults that a variation may add, by their names. Each hits one node. */
export const ADDED_ACTIONS = {
  pause: (target) => ({ do: 'pause', target }),
  crash: (target) => ({ do: 'crash', target }),
  partition: (node) => ({ do: 'partition', shape: { groups: [node, { not: node }] } }),
  link: (to) => ({ do: 'link', from: 'all', to, rule: { hold: true } }),
  clock: (target, length) => ({ do: 'clock', target, jump: -length }),
  'hold-syncs': (target) => ({ do: 'hold-syncs', target }),
} satisfies Record<string, (node: string, length: Micros) => Action>;

type AddedKind = keyof typeof ADDED_ACTIONS;

/** The faults that a variation of a repro may gain within its scenario's fault model. */
export interface AddableFaults {
  readonly kinds: readonly AddedKind[];
  /** The nodes that the repro's faults hit, or else all that may fail. */
  readonly suspects: readonly string[];
  readonly nodes: readonly string[];
}

/** An added fault ends within this time of a later entry of the plan. */
const JITTERS: readonly Micros[] = [ms(0.2), ms(5), ms(50)];

/**
 * True if fuzzing could add a fault of this kind to a plan.
 *
 * @param count the number of faults for which the plan must have room
 */
export function allowsAdded(scenario: Scenario, plan: RunPlan, kind: AddedKind, count = 1): boolean {
  const { swarm } = scenario;
  if (!addsFaults(scenario) || (plan.faults?.length ?? 0) + count > (swarm?.faultsMax ?? Infinity)) return false;
  const { faults: allowed, stances } = descriptionOf(scenario);
  if (kind === 'hold-syncs') return stances.slowSyncs !== 'none' && plan.disk !== undefined;
  // A model that limits the number of failed nodes may have had its share.
  if (kind === 'crash' && needsMajority(scenario, [ADDED_ACTIONS.crash('all')])) return false;
  return allowed.families.includes(kind) && (kind !== 'link' || swarm?.late !== false);
}

/** Returns the kinds of fault that fuzzing could add to a scenario, and that a plan lacks. */
export function addableFaults(scenario: Scenario, plan: RunPlan): AddableFaults | undefined {
  const { faults = [] } = plan;
  const kinds = (Object.keys(ADDED_ACTIONS) as AddedKind[]).filter(
    (kind) => allowsAdded(scenario, plan, kind) && !faults.some((fault) => fault.do === kind),
  );
  const nodes = fallibleNodesOf(withPlan(scenario, plan));
  const hit = faults.flatMap((fault): unknown[] => ('target' in fault ? [fault.target].flat() : []));
  const suspects = nodes.filter((node) => hit.includes(node));
  if (kinds.length === 0 || nodes.length === 0) return undefined;
  return { kinds, nodes, suspects: suspects.length > 0 ? suspects : nodes };
}

/**
 * Adds one fault from a moment of a shrunk plan to about a later one. An edit often guards against the very fault that
 * was reported, and a second fault gets past the guard.
 */
export function withAddedFault(plan: RunPlan, { kinds, suspects, nodes }: AddableFaults, draws: SeededDraws): RunPlan {
  const { faults = [] } = plan;
  const begin = plan.clients?.start ?? 0;
  const moments = [...new Set(timesIn(plan))].filter((time) => time > begin).sort((a, b) => a - b);
  if (moments.length === 0) return plan;
  const jump = faults.find(setsClockBack);
  const hidesJump = jump !== undefined && kinds.includes('pause') && draws.chance('hides the jump', 0.5);
  const at = hidesJump ? startOf(jump) : draws.pick('start of the added fault', moments);
  const later = moments.filter((time) => time > at);
  const jitter = draws.pick('jitter', JITTERS);
  const end = (later.length > 0 ? draws.pick('end of the added fault', later) : at) + draws.integer('lag', 1, jitter);
  const length = draws.chance('brief', hidesJump ? 0 : 0.25) ? Math.min(end - at, jitter) : end - at;
  const until = plan.until + Math.max(0, at + length - moments.at(-1)!);
  if (hidesJump)
    return { ...plan, until, faults: faults.flatMap((one) => (one === jump ? frozen(jump, length) : one)) };
  const kind = draws.pick('added kind', kinds);
  const node = draws.pick('added victim', draws.chance('hits a suspect', 0.7) ? suspects : nodes);
  const added = { ...ADDED_ACTIONS[kind](node, length), at, ...(kind !== 'clock' && { for: length }) };
  return { ...plan, until, faults: [...faults, added] };
}

type ClockFault = Extract<Fault, { do: 'clock' }>;

function setsClockBack(fault: Fault): fault is ClockFault {
  return fault.do === 'clock' && (fault.jump ?? 0) < 0 && fault.at !== undefined;
}

/** A suspended virtual machine loses the time of its pause, so it never sees its clock go back. */
function frozen(jump: ClockFault, length: Micros): Fault[] {
  const pause: Fault = { do: 'pause', target: jump.target, at: startOf(jump), for: length };
  return [pause, { ...jump, jump: -length }];
}
