import type { Fault, ScriptedOperation } from '../../engine/index.js';
import type { RunPlan } from '../../scenarios/index.js';
import type { Repro } from '../repro/repro.js';

/** The size of a failure is counted in these. */
export type Happening = Fault | ScriptedOperation;

export function happenings({ faults = [], script = [] }: RunPlan): Happening[] {
  return [...faults, ...script];
}

export function happeningsOf({ plan }: Pick<Repro, 'plan'>): number {
  return (plan?.faults?.length ?? 0) + (plan?.script?.length ?? 0);
}

/** The plan with these faults and operations in place of its own. */
export function withHappenings(plan: RunPlan, all: readonly Happening[]): RunPlan {
  return { ...plan, faults: all.filter((one) => 'do' in one), script: all.filter((one) => 'request' in one) };
}
