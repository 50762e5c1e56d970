import { ms, type Micros } from '../../engine/index.js';
import { formatLongDuration } from '../../engine/time.js';

/** A typical time to detect a failure and elect a leader. */
const FAILOVER = ms(300);
const ERROR_MAX = 0.05;

/** An outage of one node, in the time of the run. */
export interface ReplayedOutage {
  readonly at: Micros;
  readonly length: Micros;
}

/**
 * Returns a warning if a speed-up changes the downtime by more than about 5 %. Timeouts keep their length while the
 * trace shrinks, so each failover takes `speed` times its share of the run.
 *
 * @param omitted the number of outages that became too short to replay
 */
export function speedDistortion(
  speed: number,
  outages: readonly ReplayedOutage[],
  nodes: number,
  omitted: number,
): string | undefined {
  // On average, one outage in `nodes` hits the leader.
  const failovers = (outages.length / nodes) * FAILOVER;
  const trueDowntime = timeWithoutMajority(outages, nodes) + failovers / speed;
  const error = Math.abs(failovers - failovers / speed);
  if (error <= ERROR_MAX * trueDowntime && (omitted === 0 || speed <= 1)) return undefined;
  return (
    `the speed of ${Number(speed.toPrecision(5))} distorts the uptime: an election of ${formatLongDuration(FAILOVER)} ` +
    `stands for ${formatLongDuration(Math.round(FAILOVER * speed))} of the trace` +
    `${omitted === 0 ? '' : ', and short outages are lost'}; to measure it, use --speed 1 and run --skip-steady, ` +
    'or name the trace in a study'
  );
}

function timeWithoutMajority(outages: readonly ReplayedOutage[], nodes: number): Micros {
  const changes = outages.flatMap(({ at, length }) => [
    { time: at, step: 1 },
    { time: at + length, step: -1 },
  ]);
  let [down, previous, total] = [0, 0, 0];
  for (const { time, step } of changes.sort((a, b) => a.time - b.time)) {
    if (2 * down >= nodes) total += time - previous;
    down += step;
    previous = time;
  }
  return total;
}
