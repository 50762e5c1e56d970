import { seconds, type Micros } from '../../engine/time.js';

// The command loads this file at start-up, so it must not import the code that runs scenarios.

/** The fields of a `ServiceSummary` that the comparisons read. */
interface Service {
  readonly from: Micros;
  readonly to: Micros;
  readonly servedTime: number;
  readonly quorumTime: number | null;
  readonly outages: readonly { readonly from: Micros; readonly to: Micros; readonly length: Micros }[];
}

/** A system that has been unable to serve for less time than this may just be electing a leader. */
export const STOP_MIN = seconds(2);

/** The fractions of requests and of time differ if one is this much larger than the other, counting what failed. */
const FAILURE_RATIO_MAX = 1.25;
const DIFFERENCE_MIN = 0.01;
/** A few elections in a year are no reason for a warning. */
const DOWNTIME_MIN = 1e-6;
/** Clients notice an outage up to one request late, so it may be slightly shorter than the loss of the quorum. */
const QUORUM_TOLERANCE = 0.99;

/** True if the fraction of requests that were served would mislead as a fraction of time, or the other way round. */
export function fractionsDiffer(servedRequests: number, { from, to, outages }: Service): boolean {
  // Nearly every run begins with an election, which is no reason for a warning.
  const later = outages.filter((outage) => outage.from > from || outage.length >= STOP_MIN);
  const servedTime = 1 - later.reduce((sum, outage) => sum + outage.to - outage.from, 0) / (to - from);
  const [less, more] = [1 - Math.max(servedRequests, servedTime), 1 - Math.min(servedRequests, servedTime)];
  // 99.99 % and 99.9 % are close, but the second means ten times as much downtime.
  const isTenfold = servedTime < servedRequests && more > Math.max(10 * less, DOWNTIME_MIN);
  return isTenfold || (more - less > DIFFERENCE_MIN && more > FAILURE_RATIO_MAX * less);
}

/** True if the system appears to have served for longer than it had a quorum. */
export function exceedsQuorum({ servedTime, quorumTime }: Pick<Service, 'servedTime' | 'quorumTime'>): boolean {
  return quorumTime !== null && 1 - servedTime < QUORUM_TOLERANCE * (1 - quorumTime);
}
