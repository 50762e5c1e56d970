import { grouped } from '../../report/text/layout.js';
import type { RunOptions, Scenario } from '../../scenarios/index.js';
import { countEvents } from '../../scenarios/run/run.js';

/** A page holds every event, in some 35 bytes each. A browser needs 20 seconds and 2 GB to open so many. */
const DRAWN_EVENTS_MAX = 2_500_000;

/**
 * May this run become a page? A first run that records nothing counts its events. It takes a small part of the time of the run itself, and ends
 * where there are too many.
 *
 * @returns why not, or null
 */
export function whyNoPage(scenario: Scenario, options: RunOptions, eventsMax = DRAWN_EVENTS_MAX): string | null {
  return countEvents(scenario, options, eventsMax) < eventsMax
    ? null
    : `the run has more than ${grouped(eventsMax)} events, too many to draw: shorten it (--set until=…), or plot its latencies (--set history=measured)`;
}
