import { grouped } from '../../report/text/layout.js';
import type { RunOptions, Scenario } from '../../harness/index.js';
import { countEvents } from '../../harness/run/run.js';

/**
 * The maximum number of events in the visualizer. Each event adds about 35 bytes to the page, and at this limit a
 * browser needs 20 seconds and 2 GB to open it.
 */
const DRAWN_EVENTS_MAX = 2_500_000;

/**
 * Checks whether a run is small enough for the visualizer, by counting its events in a fast run that records nothing
 * and stops at the limit.
 *
 * @returns the reason why the run is too large, or null
 */
export function whyNoPage(scenario: Scenario, options: RunOptions, eventsMax = DRAWN_EVENTS_MAX): string | null {
  return countEvents(scenario, options, eventsMax) < eventsMax
    ? null
    : `the run has more than ${grouped(eventsMax)} events, too many for the visualizer: shorten it (--set until=…), or plot its latencies (--set history=measured)`;
}
