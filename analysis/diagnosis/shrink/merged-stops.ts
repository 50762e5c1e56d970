import type { Fault } from '../../../engine/index.js';
import type { RunPlan } from '../../../harness/index.js';

/**
 * Returns plans in which two crashes or pauses of the same node are merged into one, from the start of the first to the
 * end of the second.
 */
export function mergedStops(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  return faults.flatMap((one, i) =>
    faults.slice(i + 1).flatMap((other): RunPlan[] => {
      if (!isStop(one) || !isStop(other) || JSON.stringify(one.target) !== JSON.stringify(other.target)) return [];
      const [first, last] = (one.at ?? 0) <= (other.at ?? 0) ? [one, other] : [other, one];
      const { for: lasts, ...both } = { ...last, at: first.at ?? 0 };
      const end = lasts === undefined ? {} : { for: (last.at ?? 0) + lasts - both.at };
      return [{ ...plan, faults: faults.with(i, { ...both, ...end }).filter((fault) => fault !== other) }];
    }),
  );
}

/** Returns plans in which one fault replaces all others, and lasts from the first one's start to the last one's end. */
export function oneLongFault(plan: RunPlan): RunPlan[] {
  const { faults = [] } = plan;
  if (faults.length < 2 || faults.some((fault) => fault.for === undefined || fault.when !== undefined)) return [];
  const start = Math.min(...faults.map(({ at = 0 }) => at));
  const end = Math.max(...faults.map(({ at = 0, for: lasts }) => at + lasts!));
  return faults.map((fault) => ({ ...plan, faults: [{ ...fault, at: start, for: end - start }] }));
}

function isStop(fault: Fault): fault is Extract<Fault, { do: 'crash' | 'pause' }> {
  return (fault.do === 'crash' || fault.do === 'pause') && fault.when === undefined;
}
