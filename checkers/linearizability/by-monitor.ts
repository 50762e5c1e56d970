import type { Operation } from '../history/operation.js';
import type { MemoryBudget } from '../budget.js';
import type { AnyModel, MonitorVerdict } from '../models/model.js';
import { registerMonitor } from '../monitors/register.js';

/**
 * An upper bound on the memory per operation used by a monitor (a specialized checker for one data type). On histories
 * of 100,000 operations, the measured heap use per operation was 90 bytes for unique ids, 180 to 220 for registers,
 * queues and stacks, and 430 for priority queues and leases.
 */
export const MONITOR_BYTES_PER_OPERATION = 512;

/**
 * Checks the operations with a monitor, which is a specialized checker that needs no search. Returns undefined if no
 * monitor applies or there is not enough memory.
 */
export function checkByMonitor(
  model: AnyModel,
  operations: readonly Operation[],
  cut: number,
  memory: MemoryBudget,
): { readonly by: string; readonly found: MonitorVerdict } | undefined {
  const tableBytes = operations.length * MONITOR_BYTES_PER_OPERATION;
  if (!memory.fits(tableBytes)) return undefined;
  memory.take(tableBytes);
  try {
    for (const monitor of [registerMonitor, ...(model.monitors ?? [])]) {
      const found = monitor.judge(model, operations, cut);
      if (found !== undefined) return { by: monitor.name, found };
    }
    return undefined;
  } finally {
    memory.give(tableBytes);
  }
}
