import { overlapOf } from '../../../../harness/load/service-sample.js';
import { totalLength, unitedPeriods } from '../../../../harness/timeline/periods.js';
import { firstIndex } from '../../first-index.js';
import type { LinkPeriod } from '../recorded-link.js';
import type { Observed } from './infer-cuts.js';

/**
 * Joins the periods of trouble that only a gap separates. Probers stop and resume at different moments, so a pause may be
 * somewhat longer than its gap, provided that no probe in it was answered.
 *
 * @param witnesses the links on which a reply would show that the trouble was over
 */
export function joinedAcrossGaps(
  periods: readonly LinkPeriod[],
  gaps: readonly LinkPeriod[],
  witnesses: readonly Observed[],
): LinkPeriod[] {
  const isUnobserved = (pause: LinkPeriod): boolean => {
    const gap = gaps[firstIndex(gaps, ({ to }) => to > pause.from)];
    const isMostlyGap = gap !== undefined && overlapOf(gap, pause) > totalLength([pause]) / 2;
    return isMostlyGap && witnesses.every(({ timing }) => timing?.hasReplyIn(pause) !== true);
  };
  const pauses = periods.slice(1).map((period, index) => ({ from: periods[index]!.to, to: period.from }));
  return unitedPeriods([...periods, ...pauses.filter(isUnobserved)]);
}
