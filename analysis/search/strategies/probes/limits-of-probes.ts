import { formatDuration, type NotChecked } from '../../../../engine/index.js';
import { editAdvice } from '../../../../harness/search-entry.js';
import { horizonOf } from '../horizon.js';
import type { SearchContext } from '../strategy.js';
import { observe } from './observe.js';
import { POINTS_MAX } from './points.js';

/** Returns the observed facts at which no strategy can aim. */
export function limitsOfProbes(context: SearchContext): NotChecked[] {
  const { points, timers, settled } = observe(context);
  const limits: NotChecked[] = [];
  const outageMax = horizonOf(context.scenario) - settled;
  const delay = timers.find((timer) => timer > outageMax);
  const advice = editAdvice(context.scenario, '; raise "until"');
  if (delay !== undefined)
    limits.push({ check: 'long outages', reason: `none outlasts a timer of ${formatDuration(delay)}${advice}` });
  if (points.length >= POINTS_MAX)
    limits.push({
      check: 'faults at every kind of event',
      reason: `the fuzzer times its faults to only ${POINTS_MAX} message types and marks`,
    });
  return limits;
}
