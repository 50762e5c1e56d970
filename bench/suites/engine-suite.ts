import type { BenchSuite, BenchTask } from './suites.js';
import { EVENT_PATTERNS } from './engine/event-patterns.js';
import { runPattern } from './engine/run-pattern.js';

const EVENTS = 200_000;

/** The cost of an event, without and with a trace and a digest of the messages' contents. */
export const engineSuite: BenchSuite = {
  name: 'engine',
  says: 'ping-pong and heartbeats, in direct mode',
  tasks: () =>
    (['bare', 'all-in'] as const).flatMap((mode) =>
      EVENT_PATTERNS.map((pattern): BenchTask => ({
        name: `${pattern.name}, ${mode}`,
        unit: 'event',
        run: () => runPattern(pattern, pattern.roundsFor(EVENTS), mode).events,
      })),
    ),
};
