import { getOrInsert } from '../../../base/maps.js';
import { DEFAULT_TIMEOUT } from '../../../engine/clients/client-phase.js';
import type { HistoryEvent, Micros, Simulation } from '../../../engine/index.js';
import { withFields } from '../../../engine/run-result.js';
import type { Period } from '../../../harness/load/service-sample.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import type { OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { RequestLog } from '../../../harness/timeline/request-log.js';
import {
  summarizeService,
  type ServiceOutage,
  type ServiceSummary,
} from '../../../harness/timeline/service-summary.js';
import { mergedOutages, SliceMeter } from '../../../harness/timeline/slice-meter.js';
import { recurringRequests } from '../../../harness/timeline/stall-finder.js';
import type { TimeScale } from '../../../harness/timeline/time-scale.js';
import type { Timeline } from '../../../harness/timeline/timeline.js';
import { firstLoadChange } from './backlog.js';
import { accountFor, quorumPercentage, uptimePercentage, type OutageAccount } from './estimator/outage-account.js';
import { LeaderLatencies } from './fleet/leader-latencies.js';
import { QuorumLookup } from './fleet/quorum-lookup.js';
import type { CountedSet, RunContext } from './fleet/replay.js';
import { latencyCurve, percentiles } from './latency-curve.js';
import type { Measurements, Slice } from './measured.js';
import { QuorumGaps } from './quorum-gaps.js';
import { StartUp, type ClientEvent } from './start-up.js';

/** Many groups may be measured at once, so each condenses its operations early. */
const GROUP_EVENTS_MAX = 5_000;

type OutagesByGroup = ReadonlyMap<number, readonly ServiceOutage[]>;
type Accountant = (outagesByGroup: OutagesByGroup, request?: string) => ReturnType<typeof accountFor>;
type ServiceMeasurements = Pick<
  Measurements,
  'service' | 'groups' | 'slices' | 'latencies' | 'account' | 'outageLengths' | 'servesWithoutQuorum' | 'leaderSite'
>;

/** Measures the service of a run as it goes: in all, and by kind of request, group and site. */
export class RunMeters {
  readonly all: RequestLog;
  readonly startUp: StartUp;
  /** The weighted number of requests, including those of the start-up. */
  requestCount = 0;
  private readonly groups: readonly RequestLog[];
  /** By the name of the request. */
  private readonly quorums = new Map<string, QuorumLookup>();
  private gaps: QuorumGaps | undefined;
  private byLeader: LeaderLatencies | undefined;
  private readonly requests = new Map<string, SliceMeter>();
  private readonly sites = new Map<string, SliceMeter>();

  /**
   * @param thresholds undefined if nothing is served without faults
   * @param context present if the run replays a placement
   */
  constructor(
    private readonly scenario: Scenario,
    private readonly scale: TimeScale,
    private readonly thresholds: OutageThresholds | undefined,
    private readonly context: RunContext | undefined,
  ) {
    const groups = Math.max(1, Math.ceil(nodesOf(scenario).length / (scenario.groupSize ?? Infinity)));
    const recurring = recurringRequests(scenario);
    const outageAfter = thresholds?.outageAfter;
    const rules = {
      // A scenario may last only a few seconds, so there the service has settled with the first served request.
      settlingTime: context === undefined ? 0 : (scenario.clients?.timeout ?? DEFAULT_TIMEOUT),
      steadyFrom: scale.samples[0]?.from ?? Infinity,
      firstLoadChangeAt: firstLoadChange(scenario.clients?.load),
      outageAfter,
      isRecurring: recurring.length > 0,
    };
    this.startUp = new StartUp(rules, {
      beginAt: (time) => this.beginAt(time),
      note: (noted) => this.measure(noted),
    });
    this.all = new RequestLog(scale, outageAfter, recurring);
    this.groups = Array.from(
      { length: groups > 1 ? groups : 0 },
      () => new RequestLog(scale, outageAfter, recurring, GROUP_EVENTS_MAX),
    );
  }

  /** Call this before the simulation runs. */
  watch(simulation: Simulation): void {
    const { scenario, scale, context } = this;
    // A count has the losses of each kind of request, and has tested the quorums that the protocol declares.
    if ((context?.counted.length ?? 0) === 0)
      this.gaps = new QuorumGaps(simulation, scale, Math.max(1, this.groups.length));
    if (context?.nodeSites.length) this.byLeader = new LeaderLatencies(simulation, nodesOf(scenario), scale, context);
  }

  note(event: HistoryEvent, client: number): void {
    if (event.type === 'invoke') this.requestCount += this.scale.weightOf({ from: event.time, to: event.time });
    const group = client % Math.max(1, this.groups.length);
    const leaderSite = event.type === 'ok' ? this.byLeader?.leaderSite() : undefined;
    this.startUp.note({ event, client, group, leaderSite });
  }

  /** Call this when a fault begins or ends. */
  noteFault(time: Micros): void {
    this.startUp.noteFault(time);
    this.gaps?.noteChange(time);
  }

  private beginAt(time: Micros): void {
    for (const log of [this.all, ...this.groups]) log.beginAt(time);
  }

  /** Returns the counted losses of one kind of request, or else those of the whole service. */
  private countedFor(request?: string): readonly CountedSet[] {
    const own = request === undefined ? undefined : this.context?.countedByRequest[request];
    return own ?? this.context?.counted ?? [];
  }

  private measure(noted: ClientEvent): void {
    const { event, client, group } = noted;
    const trueTime = this.scale.trueTime(event.time);
    this.all.note(event);
    this.groups[group]?.note(event);
    this.byLeader?.note(noted);
    const quorums = getOrInsert(this.quorums, event.f, () => new QuorumLookup(this.scenario, this.countedFor(event.f)));
    const hasQuorum = quorums.note(event, group, trueTime);
    const meterOf = (meters: Map<string, SliceMeter>, name: string): SliceMeter =>
      getOrInsert(
        meters,
        name,
        () => new SliceMeter(this.scale, this.thresholds?.partOutageAfter ?? Infinity, this.requests),
      );
    const site = this.context?.clientSites[client];
    const meters = [meterOf(this.requests, event.f), ...(site === undefined ? [] : [meterOf(this.sites, site)])];
    if (hasQuorum || !quorums.isByKey) for (const meter of meters) meter.note(event, group);
    else for (const meter of [...this.requests.values(), ...this.sites.values()]) meter.noteExcluded(event, group);
  }

  /**
   * @param timeline that of `all`
   * @param end the true time at which the load ended, and `until` the one at which it was planned to
   */
  result(run: ScenarioRun, timeline: Timeline, end: Micros, until: Micros): ServiceMeasurements {
    const { context } = this;
    const { period, outageAfter } = timeline;
    const service = summarizeService(run, timeline);
    if (service === null) return {};
    this.gaps?.noteChange(period.to);
    const groups = this.groupServices(run, period);
    const lookups = [...this.quorums.values()];
    const servesWithoutQuorum = lookups.some((lookup) => lookup.servesWithoutQuorum);
    const measured = context === undefined ? service : { from: 0, to: end };
    const account: Accountant = (outagesByGroup, request) => {
      const counted = servesWithoutQuorum ? [] : this.countedFor(request);
      return accountFor({ outagesByGroup, counted, measured, until, outageAfter });
    };
    const plain = this.groups.length > 0 ? groups : new Map([[0, service]]);
    const isByKey = !servesWithoutQuorum && lookups.some((lookup) => lookup.isByKey);
    const outages = new Map(
      Array.from(plain, ([group, own]) => [group, isByKey ? this.outagesOfAnyRequest(group, period) : own.outages]),
    );
    const { lengths, ...ofAll } = account(outages);
    const leaders = this.byLeader?.result();
    return {
      service,
      ...leaders,
      latencies: latencyCurve(timeline.requests),
      slices: [
        ...this.meteredSlices(account, period, outages),
        ...this.groupSlices(account, period, groups, outages),
        ...(leaders?.slices ?? []),
      ],
      ...(groups.size > 0 && { groups: [...groups.values()] }),
      ...(context && { account: ofAll, outageLengths: lengths }),
      ...(servesWithoutQuorum && { servesWithoutQuorum }),
    };
  }

  /**
   * Returns the outages of a group whose keys have different quorums. Silences would mislead there: if three of four clients
   * wait for keys without a quorum, each retry of the fourth is a silence, although the other keys are available.
   */
  private outagesOfAnyRequest(group: number, period: Period): ServiceOutage[] {
    const ofKinds = [...this.requests.values()].flatMap((meter) => meter.outagesIn(group, period));
    return mergedOutages(ofKinds);
  }

  /** Returns the service of each group that has clients. */
  private groupServices(run: ScenarioRun, period: Period): Map<number, ServiceSummary> {
    const services = this.groups.flatMap((log, group) => {
      const service = summarizeService(withQuorumOf(run, group), log.timeline(period.to));
      return service === null ? [] : [[group, service] as const];
    });
    return new Map(services);
  }

  private meteredSlices(accountOf: Accountant, period: Period, ofAll: OutagesByGroup): Slice[] {
    const sliceOf = (by: Slice['by'], label: string, meter: SliceMeter, request?: string): Slice => {
      const own = meter.outages(period);
      // A group whose keys never had a quorum has no requests here, but its counted losses apply.
      const groups = this.context === undefined ? own.keys() : ofAll.keys();
      const outages = Array.from(groups, (group) => {
        const complete = this.gaps?.complete(group, ofAll.get(group) ?? []) ?? [];
        return [group, withOutages(own.get(group) ?? [], complete)] as const;
      });
      const { lengths: _, ...account } = accountOf(new Map(outages), request);
      const { requests } = meter.successes;
      const values = { uptime: uptimePercentage(account), outages: account.outages.total, ...percentiles(requests) };
      return {
        by,
        label,
        ...(request !== undefined && { request }),
        values,
        ...this.detailsOf(account),
        ...(this.sites.size > 0 && { latencies: latencyCurve(requests) }),
      };
    };
    const byName = (meters: Map<string, SliceMeter>): [string, SliceMeter][] =>
      [...meters].sort(([a], [b]) => (a < b ? -1 : 1));
    return [
      ...byName(this.requests).map(([request, meter]) => sliceOf('request', `of ${request}`, meter, request)),
      ...byName(this.sites).map(([site, meter]) => sliceOf('site', `at ${site}`, meter)),
    ];
  }

  private groupSlices(
    accountOf: Accountant,
    period: Period,
    services: ReadonlyMap<number, ServiceSummary>,
    outages: OutagesByGroup,
  ): Slice[] {
    return Array.from(services, ([group, { servedTime, quorumTime }]): Slice => {
      const { lengths: _, ...account } = accountOf(new Map([[group, outages.get(group)!]]));
      const inService =
        this.context === undefined
          ? { uptime: 100 * servedTime, quorum: quorumTime === null ? null : 100 * quorumTime }
          : { uptime: uptimePercentage(account), quorum: quorumPercentage(account) };
      const values = { ...inService, ...percentiles(this.groups[group]!.timeline(period.to).requests) };
      return { by: 'group', label: `of group ${group + 1}`, group, values, ...this.detailsOf(account) };
    });
  }

  /** Only the estimates of a trace need more than a slice's values. */
  private detailsOf(account: OutageAccount): Pick<Slice, 'account'> {
    return this.context === undefined ? {} : { account };
  }
}

function withOutages(own: readonly ServiceOutage[], more: readonly ServiceOutage[]): readonly ServiceOutage[] {
  return more.length === 0 ? own : mergedOutages([...own, ...more]);
}

function withQuorumOf(run: ScenarioRun, group: number): ScenarioRun {
  const { quorum } = run.result;
  if (quorum === undefined) return run;
  return { ...run, result: withFields(run.result, { quorum: { ...quorum, losses: quorum.groups?.[group] ?? [] } }) };
}
