import type { HostServices, Micros, Observer } from '../../../engine/index.js';
import { runScenario, summaryOf, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { beforeFinalReads } from '../../../harness/run/final-reads.js';
import { totalsOf } from '../../../harness/run/summary.js';
import { summarizeService, timelineOf } from '../../../harness/timeline/service-summary.js';
import { skipSteady } from '../../../harness/timeline/skip-steady.js';
import { MarkTimer, timerKey, type TimerRule } from './mark-timer.js';
import type { Measurements } from './measured.js';
import { measure } from './metrics.js';
import { offeredLoadOf } from './offered-load.js';
import { measureParts } from './part-metrics.js';

export interface MeasureOptions {
  readonly seed: string;
  readonly timers: readonly TimerRule[];
  /** The length above which a silence is an outage. Default: relative to the load. */
  readonly outageAfter?: Micros | undefined;
  /** Whether to simulate only a window after each change of the faults, and weight the rest. */
  readonly skipsSteady?: boolean | undefined;
}

/** Runs one seed of one configuration of a study, and returns its measurements. */
export function measureScenario(scenario: Scenario, options: MeasureOptions, host: HostServices): Measurements {
  const { seed, outageAfter } = options;
  const { reached, ...quietHost } = host;
  const shortened = options.skipsSteady ? skipSteady(scenario, { seed, outageAfter, host: quietHost }) : undefined;
  const timers = options.timers.map((rule) => new MarkTimer(rule));
  const trueTime = (time: Micros): Micros => shortened?.scale.trueTime(time) ?? time;
  const observer: Observer = (event) => timers.forEach((timer) => timer.see({ ...event, time: trueTime(event.time) }));
  const run = runScenario(shortened?.scenario ?? scenario, {
    seed,
    host: { ...host, reached: (time) => reached?.(trueTime(time)) },
    executionMode: 'direct',
    warnings: scenario.strict !== undefined,
    recordsQuorum: true,
    ...(timers.length > 0 && { observer }),
  });
  const timeline = timelineOf(run, { outageAfter, scale: shortened?.scale });
  const hasHistory = scenario.history !== 'measured';
  const until = trueTime(beforeFinalReads(run.result).virtualTime);
  const totals = hasHistory ? totalsOf(timeline.requests, until) : summaryOf(run);
  const service = summarizeService(run, timeline);
  return {
    verdict: run.verdict,
    digest: run.result.digest,
    values: { ...measure(totals, hasHistory ? timeline : null), ...measureParts(run.result.parts ?? []) },
    load: offeredLoadOf(scenario),
    operations: Math.round(totals.operations),
    ...(service && { service }),
    ...(shortened && { skipLimits: shortened.limits }),
    ...blindSpotsOf(run, trueTime),
    ...(timers.length > 0 && {
      timings: Object.fromEntries(timers.map(({ rule, timing }) => [timerKey(rule), timing])),
      marks: [...run.result.marks.keys()],
    }),
  };
}

/** Returns the reasons why a run's metrics or its verdict cover less than the scenario describes. */
function blindSpotsOf(
  { scenario, verdict, properties, boundaries = [], result }: ScenarioRun,
  trueTime: (time: Micros) => Micros,
): Pick<Measurements, 'skippedTime' | 'cutShortAt' | 'isUnchecked'> {
  const end = result.virtualTime;
  const isCutShort = result.ending !== 'finished' && end < scenario.until;
  const checksHistory = scenario.check !== undefined || scenario.selfCheck !== undefined || boundaries.length > 0;
  const checksRules = (scenario.protocol.invariants ?? []).length > 0 || properties.length > 0;
  const isUnchecked = verdict === 'ok' && !checksHistory && !checksRules;
  return {
    ...(trueTime(end) > end && { skippedTime: trueTime(end) - end }),
    ...(isCutShort && { cutShortAt: trueTime(end) }),
    ...(isUnchecked && { isUnchecked }),
  };
}
