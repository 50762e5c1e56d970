import { preparationEnd } from '../../../../engine/clients/client-phase.js';
import { faultPeriodOf, slowestRoundTrip, type PlanRandom, type Scenario } from '../../../../harness/search-entry.js';
import type { Frame } from '../frame.js';

/**
 * The kinds of run. `brief` and `short` runs are cheap, and find most bugs. A `long` run goes on to the end of the
 * scenario, so it performs the checks that need a complete run. A `flood` has many clients and few faults, and reaches
 * thresholds such as the log size at which a snapshot is taken.
 */
export type RunKind = 'brief' | 'short' | 'long' | 'flood';

/** The period in which a run's faults are active, and the time scales from which their durations are drawn. */
export interface FaultWindow extends Pick<Frame, 'begin' | 'end' | 'roundTrip' | 'longest'> {
  readonly kind: RunKind;
}

/** The frame of `dense`, which needs no profiling run. */
export interface WindowFrame extends Frame, FaultWindow {
  /** The names of the requests that the nodes are expected to receive. */
  readonly requests: readonly string[];
  /** True if the seed uses `asynchronousFaults` wherever they are allowed. */
  readonly isAsynchronous: boolean;
  /** The only part of a system that gets faults, if the seed has one. */
  readonly focus: string | undefined;
}

/**
 * Draws the fault window of a seed. The planner does not know the protocol's timeouts. It assumes that they lie between
 * the round trip time and the progress limit, because a limit is normally a few timeouts long.
 *
 * @param isOwn true if the scenario has a timeline of its own, any part of which the window may cover
 * @param keepsWorkload true if that timeline rules out a flood of requests
 */
export function drawWindow(
  random: PlanRandom,
  scenario: Scenario,
  isOwn: boolean,
  keepsWorkload: boolean,
): FaultWindow {
  const { clients } = scenario;
  const { limit, last } = faultPeriodOf(scenario);
  const roundTrip = slowestRoundTrip(scenario);
  // A run that cannot end early costs the same whatever its window, so it favours long windows.
  const kind = random.weighted<RunKind>([
    [2.5, 'brief'],
    [6.5, 'short'],
    [isOwn ? 6 : 0.6, 'long'],
    [keepsWorkload || clients === undefined ? 0 : 0.3, 'flood'],
  ]);
  const lengths = {
    brief: [6 * roundTrip, 0.7 * limit],
    short: [0.7 * limit, 2 * limit],
    flood: [0.5 * limit, limit],
    long: [last, last],
  } as const;
  const first = preparationEnd(clients);
  const length = Math.min(last - first, random.logUniform(lengths[kind][0], lengths[kind][1]));
  const begin = isOwn ? random.integer(first, last - length) : Math.min(clients?.start ?? 0, last - length);
  return { kind, begin, end: begin + length, roundTrip, longest: Math.min(limit, 2 * length) };
}
