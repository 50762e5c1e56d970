import { formatLongDuration } from '../../../engine/time.js';
import type { SkipLimits } from '../../../harness/timeline/pilot-run.js';
import { exceedsQuorum, fractionsDiffer } from '../../../harness/timeline/service-comparisons.js';
import type { ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { RunReport } from '../json/reports.js';
import { counted, durationText, prose } from './layout.js';
import type { Terminal } from './terminal.js';

/** The explanations that `run` and `study` add to their warnings. */
export const SERVICE_ADVICE = {
  fractionsDiffer:
    'Clients that wait send few requests, and retries hide an outage (coordinated omission). Conversely, requests can fail while others are served.',
  exceedsQuorum:
    'Either requests were served without a quorum, as with leases, or the clients missed outages because the load is too light or outageAfter too long.',
  skippedTime:
    'The checks saw only the simulated time, so they miss violations that need longer, such as those of clock drift or expiry.',
} as const;

/** Formats a fraction as a percentage, with enough digits to show how far it is from 100 %: `85.7 %` or `99.9987 %`. */
export function fractionText(fraction: number): string {
  const digits = fraction >= 1 ? 0 : Math.min(8, Math.max(1, -Math.floor(Math.log10(1 - fraction)) - 1));
  return `${Number((100 * fraction).toFixed(digits))} %`;
}

/**
 * Formats the time in service of a run, unless it had no outage and always a quorum.
 *
 * @param isFull true to add the length from which a silence is an outage
 */
export function uptimeLines({ service }: RunReport, terminal: Terminal, isFull = false): string[] {
  if (service === undefined) return [];
  const { servedTime, quorumTime, outages, outageAfter, from } = service;
  const isUneventful = outages.every((outage) => outage.from === from && outage.recovery !== null);
  if (isUneventful && service.quorumLosses.length === 0) return [];
  const longest = outages.reduce((most, { length }) => Math.max(most, length), 0);
  const count = Math.round(outages.reduce((sum, outage) => sum + outage.count, 0));
  const quorum = quorumTime === null ? '' : `, with a quorum for ${fractionText(quorumTime)}`;
  const threshold = isFull ? ` of more than ${durationText(outageAfter)}` : '';
  const length = count === 0 ? '' : `, ${count === 1 && !isFull ? 'of' : 'the longest'} ${durationText(longest)}`;
  const figures = `${fractionText(servedTime)}${quorum}; ${counted(count, 'outage')}${threshold}${length}`;
  return prose('uptime', figures, terminal);
}

/** Formats the time in service, with any remarks on it and the reason why service stopped. */
export function serviceLines(report: RunReport, terminal: Terminal): string[] {
  const { service } = report;
  const uptime = uptimeLines(report, terminal, true);
  if (service === undefined || uptime.length === 0) return [];
  const remarks = [
    fractionsDiffer(service.servedRequests, service) &&
      `this differs from the fraction of requests that were served, ${fractionText(service.servedRequests)}`,
    exceedsQuorum(service) && `The uptime exceeds the time with a quorum. ${SERVICE_ADVICE.exceedsQuorum}`,
  ];
  return [
    ...uptime,
    ...remarks.flatMap((remark) => (remark === false ? [] : prose('', remark, terminal))),
    ...(service.stopped === null ? [] : prose('stopped', service.stopped.message, terminal)),
  ];
}

export const SKIPPED_LOSS_TEXT = 'time with message loss was skipped, and its samples may lack rare outages';

/** Describes the ways in which skipping steady periods may have affected a result. */
export function skipLimitTexts(
  { catchUps, sampledTime, presumedDownTime, undecidedTime, isLossy }: SkipLimits,
  service: ServiceSummary,
): string[] {
  const uptimeMax = Math.min(1, service.servedTime + undecidedTime / (service.to - service.from));
  const texts = [
    undecidedTime > 0 &&
      `a quorum was still silent when the budget for waiting ran out, so ${formatLongDuration(undecidedTime)} are unmeasured, and the uptime is between ${fractionText(service.servedTime)} and ${fractionText(uptimeMax)}`,
    catchUps > 0 &&
      `${counted(catchUps, 'shortened fault')} ended while the service needed the returning nodes, whose time to catch up on skipped updates is left out`,
    sampledTime > 0 &&
      `${formatLongDuration(sampledTime)} of irregular service were skipped, and are estimated from samples`,
    isLossy && SKIPPED_LOSS_TEXT,
    // A stop has a warning of its own.
    presumedDownTime > 0 &&
      service.stopped === null &&
      `${formatLongDuration(presumedDownTime)} count as outages because service did not resume in the simulated part`,
  ];
  return texts.filter((text) => text !== false);
}
