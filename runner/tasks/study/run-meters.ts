import { getOrInsert } from '../../../collections/maps.js';
import type { HistoryEvent, Micros } from '../../../engine/index.js';
import { withFields } from '../../../engine/run-result.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { Period } from '../../../harness/check/service-sample.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { nodesOf } from '../../../harness/schema/scenario.js';
import { RequestLog } from '../../../harness/timeline/request-log.js';
import { latencyQuantiles, type TimedRequest } from '../../../harness/timeline/requests.js';
import { summarizeService, type ServiceSummary } from '../../../harness/timeline/service-summary.js';
import { SliceMeter } from '../../../harness/timeline/slice-meter.js';
import type { TimeScale } from '../../../harness/timeline/time-scale.js';
import type { Measurements, Slice } from './measured.js';

/** The number of equally spaced quantiles that describe a distribution of latencies. */
const QUANTILES = 200;
/** Many groups may be measured at once, so each condenses its operations early. */
const GROUP_EVENTS_MAX = 5_000;

/** Measures the service of a run as it goes: in all, and by kind of request, group and site. */
export class RunMeters {
  readonly all: RequestLog;
  private readonly groups: readonly RequestLog[];
  private readonly requests = new Map<string, SliceMeter>();
  private readonly sites = new Map<string, SliceMeter>();

  /** @param clientSites the site of each client, if the study has a geography */
  constructor(
    scenario: Scenario,
    private readonly scale: TimeScale,
    outageAfter: Micros | undefined,
    private readonly clientSites: readonly string[] = [],
  ) {
    const groups = Math.ceil(nodesOf(scenario).length / (scenario.groupSize ?? Infinity));
    this.all = new RequestLog(scale, outageAfter);
    this.groups = Array.from(
      { length: groups > 1 ? groups : 0 },
      () => new RequestLog(scale, outageAfter, GROUP_EVENTS_MAX),
    );
  }

  note(event: HistoryEvent, client: number): void {
    this.all.note(event);
    const group = client % Math.max(1, this.groups.length);
    this.groups[group]?.note(event);
    getOrInsert(this.requests, event.f, () => new SliceMeter(this.scale)).note(event, group);
    const site = this.clientSites[client];
    if (site !== undefined) getOrInsert(this.sites, site, () => new SliceMeter(this.scale)).note(event, group);
  }

  /** @param period the period under load */
  breakdown(run: ScenarioRun, period: Period): Pick<Measurements, 'slices' | 'groups'> {
    const sliceOf = (by: Slice['by'], label: string, meter: SliceMeter): Slice => ({
      by,
      label,
      values: { uptime: 100 * meter.uptime(period), ...percentiles(meter.successes.requests) },
      ...(by === 'site' && { latencies: latencyCurve(meter.successes.requests) }),
    });
    const byName = (meters: Map<string, SliceMeter>): [string, SliceMeter][] =>
      [...meters].sort(([a], [b]) => (a < b ? -1 : 1));
    const slices = [
      ...byName(this.requests).map(([request, meter]) => sliceOf('request', `of ${request}`, meter)),
      ...byName(this.sites).map(([site, meter]) => sliceOf('site', `at ${site}`, meter)),
    ];
    const groups: ServiceSummary[] = [];
    for (const [group, log] of this.groups.entries()) {
      const timeline = log.timeline(period.to);
      const service = summarizeService(withQuorumOf(run, group), timeline);
      if (service === null) continue;
      groups.push(service);
      const quorum = service.quorumTime === null ? null : 100 * service.quorumTime;
      const values = { uptime: 100 * service.servedTime, quorum, ...percentiles(timeline.requests) };
      slices.push({ by: 'group', label: `of group ${group + 1}`, values });
    }
    return { slices, ...(groups.length > 0 && { groups }) };
  }
}

function withQuorumOf(run: ScenarioRun, group: number): ScenarioRun {
  const { quorum } = run.result;
  if (quorum === undefined) return run;
  return { ...run, result: withFields(run.result, { quorum: { ...quorum, losses: quorum.groups?.[group] ?? [] } }) };
}

function quantilesOfSuccesses(requests: readonly TimedRequest[], fractions: readonly number[]): Micros[] {
  const successes = requests.filter(({ outcome }) => outcome === 'ok');
  return successes.length === 0 ? [] : fractions.map(latencyQuantiles(successes));
}

function percentiles(requests: readonly TimedRequest[]): Slice['values'] {
  const [p50 = null, p99 = null] = quantilesOfSuccesses(requests, [0.5, 0.99]).map((latency) => latency / US_PER_MS);
  return { p50, p99 };
}

/** Returns latencies that each stand for an equal fraction of the successful requests. */
export function latencyCurve(requests: readonly TimedRequest[]): Micros[] {
  return quantilesOfSuccesses(
    requests,
    Array.from({ length: QUANTILES }, (_, i) => (i + 0.5) / QUANTILES),
  );
}
