import type { Judgement } from '../../checkers/index.js';
import { checkWorkload } from '../../checkers/verdict/check.js';
import { workloadNamed } from '../../checkers/workloads/registry.js';
import { isEndless } from '../../engine/faults/fault.js';
import type { History, Micros, RunResult } from '../../engine/index.js';

/** Applies a scenario's `check: { workload }` to the history of a run. */
export function checkRunWorkload(
  { workload, settle }: { readonly workload: string; readonly settle?: Micros | undefined },
  history: History,
  result: RunResult,
): Judgement {
  const options = settle === undefined ? {} : { settledAtUs: quietSince(history, result) + settle };
  return checkWorkload(history, workloadNamed(workload)!, options);
}

/** Returns the time after which no update begins and no fault is active; Infinity if a fault has no duration. */
function quietSince(history: History, { struckFaults }: RunResult): Micros {
  if (struckFaults.some(isEndless)) return Infinity;
  const lastUpdate = history.findLast(({ type, f }) => type === 'invoke' && f !== 'read')?.time ?? 0;
  return struckFaults.reduce((last, { at = 0, for: lasts = 0 }) => Math.max(last, at + lasts), lastUpdate);
}
