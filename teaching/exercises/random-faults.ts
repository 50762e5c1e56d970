import type { Goal } from './exercise.js';

/*
 * Random faults for goals. They name no message type, so they apply to any solution. They do not use the fuzzer's
 * planner, so a new planner cannot change a grade.
 */

type Fault = NonNullable<Goal['scenario']['faults']>[number];
type Timing = { readonly at: string; readonly every: string; readonly times: number };

/** Returns the fields that repeat a fault at a fixed interval during a period. */
export function repeated(fromMs: number, untilMs: number, everyMs: number): Timing {
  return { at: `${fromMs}ms`, every: `${everyMs}ms`, times: Math.floor((untilMs - fromMs) / everyMs) };
}

/**
 * Delays a percentage of the messages between nodes by up to `delayMsMax`, and delivers the others at once. A broadcast
 * then reaches some nodes several round trips before the others, and a reply can outlive a restart of its receiver.
 */
export function stragglers(percent: number, delayMsMax: number, fromMs: number, untilMs: number): Fault {
  const mixture = [
    { weight: 100 - percent, of: { uniform: ['1ms', '3ms'] as const } },
    { weight: percent, of: { uniform: ['3ms', `${delayMsMax}ms`] as const } },
  ];
  const timing = { at: `${fromMs}ms`, for: `${untilMs - fromMs}ms` };
  return { do: 'link', from: 'all', to: 'all', rule: { latency: { mixture } }, ...timing };
}
