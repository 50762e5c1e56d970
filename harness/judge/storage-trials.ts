import type { StorageFault } from '../../engine/protocol/fault-model.js';
import type { Fault } from '../../engine/index.js';
import { descriptionOf } from '../description/system-description.js';
import type { Added } from '../check/added.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import { stallsDisk } from '../swarm/time-scales.js';
import { withClaimWarning } from './trial-warnings.js';

/** A storage fault that a correct design may exclude. A crash always may lose unsynced writes, unless that is denied. */
export type TrialFault = Exclude<StorageFault, 'lostWrites'>;

export const CRASH_EFFECTS = ['tornWrites', 'reorderedWrites'] as const;

/** The storage faults that can excuse a violation of safety. A slow sync is only timing. */
const LOSSES_OF_DATA = [...CRASH_EFFECTS, 'failedSyncs'] as const;

/** The form that a storage fault has in a plan. */
interface StorageTrial {
  /** Begins the warning about a failure that needs the fault. */
  readonly condition: string;
  readonly isIn: (added: Added, scenario: Scenario) => boolean;
  readonly without: (plan: SwarmPlan) => SwarmPlan;
}

const TRIALS: Readonly<Record<TrialFault, StorageTrial>> = {
  tornWrites: {
    condition: 'if a crash tears a write',
    isIn: ({ disk }) => (disk?.torn ?? 0) > 0,
    without: (plan) => withDisk(plan, { torn: 0 }),
  },
  reorderedWrites: {
    condition: 'if a crash keeps a write without an earlier one to another field',
    isIn: ({ disk }) => (disk?.reorder ?? 0) > 0,
    without: (plan) => withDisk(plan, { reorder: 0 }),
  },
  slowSyncs: {
    condition: 'after a sync that outlasts the timeouts',
    isIn: ({ faults = [] }, scenario) => faults.some((fault) => stallsDisk(scenario, fault)),
    without: (plan) => withoutKind(plan, 'hold-syncs'),
  },
  failedSyncs: {
    condition: 'if a sync fails',
    isIn: ({ faults = [] }) => faults.some((fault) => fault.do === 'fsync'),
    without: (plan) => withoutKind(plan, 'fsync'),
  },
};

/** True if a plan has the fault, although nobody has claimed that the system tolerates it. */
export function isOnTrial(fault: TrialFault, scenario: Scenario, { added }: SwarmPlan): boolean {
  return TRIALS[fault].isIn(added, scenario) && descriptionOf(scenario).stances[fault] === 'trial';
}

/** True if a violation of safety in this plan may be due to a fault that nobody has claimed. */
export function hasSafetyTrial(scenario: Scenario, plan: SwarmPlan): boolean {
  return LOSSES_OF_DATA.some((fault) => isOnTrial(fault, scenario, plan));
}

export function withoutStorageFault(fault: TrialFault, plan: SwarmPlan): SwarmPlan {
  return TRIALS[fault].without(plan);
}

/**
 * Adds the warning that a system fails under a storage fault which its scenario does not claim to tolerate.
 *
 * @param passed the same plan's run without that fault
 */
export function withStorageWarning(fault: TrialFault, failed: ScenarioRun, passed: ScenarioRun): ScenarioRun {
  // A milder trial has already explained the same violation.
  const property = failed.violations[0]?.property;
  if (property !== undefined && passed.trial?.run.violations[0]?.property === property) return passed;
  // Without a claim of its stalls too, the repro's failure could be put down to those.
  const claimed = TRIALS.slowSyncs.isIn(failed.added, failed.scenario) ? [fault, 'slowSyncs'] : [fault];
  const line = (answer: boolean): string => `swarm: { tolerates: { ${fault}: ${answer} } }`;
  return withClaimWarning(failed, passed, {
    cause: `unclaimed ${fault}`,
    condition: TRIALS[fault].condition,
    claim: Object.fromEntries(claimed.map((name) => [`swarm.tolerates.${name}`, 'true'])),
    ifRequired: line(true),
    ifNot: line(false),
  });
}

function withDisk(plan: SwarmPlan, changes: NonNullable<Added['disk']>): SwarmPlan {
  return { ...plan, added: { ...plan.added, disk: { ...plan.added.disk, ...changes } } };
}

function withoutKind(plan: SwarmPlan, kind: Fault['do']): SwarmPlan {
  const { faults = [] } = plan.added;
  const isKept = (_: unknown, i: number): boolean => faults[i]?.do !== kind;
  return { ...plan, drawn: plan.drawn.filter(isKept), added: { ...plan.added, faults: faults.filter(isKept) } };
}
