import type { StudyMetric } from '../../../../analysis/report/json/study-report.js';
import type { Study } from '../plan.js';

type Means = (name: string) => number | undefined;

/** The amount that outages contribute to a metric, given its mean and the uptime as a fraction. */
const OUTAGE_EFFECTS = new Map<string, (mean: number, uptime: number) => number>([
  ['downtime', (mean) => mean],
  ['silence', (mean) => mean],
  ['p99', (mean) => mean],
  ['uptime', (mean) => mean - 100],
  ['availability', (mean) => mean - 100],
  ['throughput', (mean, uptime) => (uptime === 0 ? 0 : mean - mean / uptime)],
]);

/**
 * Returns the part of a metric's mean that a configuration's few outages or marks decide. The time without a quorum is not
 * among it, because the faults decide that.
 */
export function eventEffectOn({ timers }: Study, { name, slice }: StudyMetric, mean: number, meanOf: Means): number {
  if (name === 'recovery' || timers.some((timer) => timer.name === name)) return mean;
  const lost = 100 - (meanOf('uptime') ?? 100);
  if (lost === 0) return 0;
  const withoutQuorum = 100 - (meanOf('quorum') ?? 100);
  const addedFraction = Math.max(0, 1 - withoutQuorum / lost);
  return addedFraction * (OUTAGE_EFFECTS.get(slice?.metric ?? name)?.(mean, 1 - lost / 100) ?? 0);
}
