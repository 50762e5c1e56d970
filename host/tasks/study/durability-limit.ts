import { formatLongDuration, US_PER_MS } from '../../../engine/time.js';
import type { Estimate } from '../../../analysis/report/html/estimate.js';
import { countedLossTimes, meanTimeToLossOf } from './estimator/durability-estimates.js';
import type { Replay } from './fleet/replay.js';

/** The seeds limit a lower end that is below this fraction of the one that the placements alone allow. */
const FRACTION_OF_COUNT_MIN = 0.5;

/** Says what limits the lower end of a mean time to data loss, and what to raise. Returns null if losses determine it. */
export function durabilityLimit({ mean, low }: Estimate, replay: Replay | undefined): string | null {
  const isBound = mean === Infinity;
  const subject = isBound
    ? `no data was lost, so the MTTDL of at least ${durationText(low)} is only a bound, limited by`
    : `the lower end of the MTTDL, ${durationText(low)}, is limited by`;
  if (replay === undefined) return isBound ? `${subject} the number of seeds; raise \`seeds\`` : null;
  const { count, isCounted } = replay;
  const lossTimes = countedLossTimes(count).map((time) => (isCounted ? time : null));
  const allowed = meanTimeToLossOf(lossTimes, count.until)?.low ?? 0;
  // A mean below that value comes from the protocol's own losses, which more seeds would only confirm.
  if (low < FRACTION_OF_COUNT_MIN * allowed && mean >= allowed)
    return `${subject} the number of seeds; raise \`seeds\` to bring it towards ${durationText(allowed)}`;
  if (!isBound) return null;
  if (!count.isExact) return `${subject} the number of placements; raise \`placement.count\``;
  return `${subject} the length of the trace; use a longer one`;
}

function durationText(durationMs: number): string {
  return formatLongDuration(Math.round(durationMs * US_PER_MS));
}
