import { isFault } from '../../../engine/control/intervention.js';
import type { Fault, Micros, ScriptedOperation } from '../../../engine/index.js';
import type { RunPlan } from '../../../harness/index.js';
import type { Repro } from '../repro/repro.js';
import { edit } from './edit.js';
import { hasWorkload } from '../../../engine/operations/has-workload.js';

/** An entry in a plan: a fault or an operation. The size of a failure is the number of entries in its plan. */
export type PlanEntry = Fault | ScriptedOperation;

/** Among this many entries, some may be there only to reach a threshold in the protocol or to let time pass. */
export const SEVERAL = 4;
/** A plan with at most this many entries is worth keeping even if no seed makes it fail. */
export const FRAGILE_MAX = 5;
/** If at least this many entries remain, the failure is assumed to depend on timing. */
export const TIMING_DEPENDENT = 8;
/** A plan with at most this many entries is easy to read. */
export const FEW = 12;
/**
 * The maximum number of overridden choices in a readable repro. A repro with more overrides is no easier to understand
 * than a repro that has only a seed.
 */
export const OVERRIDES_MAX = 40;

export function planEntries({ faults = [], script = [] }: RunPlan): PlanEntry[] {
  return [...faults, ...script];
}

export function entryCount({ plan }: Pick<Repro, 'plan'>): number {
  return (plan?.faults?.length ?? 0) + (plan?.script?.length ?? 0);
}

/** Counts the faults and client operations among a repro's interventions. */
export function interventionCounts({ interventions = [] }: Repro): Readonly<Record<'faults' | 'operations', number>> {
  return {
    faults: interventions.filter(isFault).length,
    operations: interventions.filter((one) => one.do === 'request').length,
  };
}

/** Returns the plan with its faults and operations replaced by these entries. */
export function withEntries(plan: RunPlan, all: readonly PlanEntry[]): RunPlan {
  return { ...plan, faults: all.filter((one) => 'do' in one), script: all.filter((one) => 'request' in one) };
}

/** Returns the plan without the entries that begin after `time`. */
export function withEntriesUntil(plan: RunPlan, time: Micros): RunPlan {
  return withEntries(
    plan,
    planEntries(plan).filter(({ at = 0 }) => at <= time),
  );
}

/** Returns the plan with one protocol option set. */
export function withOption(plan: RunPlan, name: string, value: number): RunPlan {
  return edit(plan, (draft) => ((draft.options ??= {})[name] = value));
}

/**
 * True if clients still generate random operations. Such a run makes thousands of random choices, which cannot be
 * eliminated by removing operations from the plan.
 */
export function hasRandomWorkload({ clients }: RunPlan): boolean {
  return hasWorkload(clients);
}
