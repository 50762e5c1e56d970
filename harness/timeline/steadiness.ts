import { DEFAULT_TIMEOUT } from '../../engine/clients/client-phase.js';
import { seconds, type History, type HistoryEvent, type Micros } from '../../engine/index.js';
import type { Period } from '../check/service-sample.js';
import type { Scenario } from '../schema/scenario.js';
import { requestsOf } from './requests.js';
import { defaultOutageAfter } from './silences.js';
import type { ServiceState } from './time-scale.js';
import { Timeline } from './timeline.js';

/** If one request in ten fails, this many are all served in only 4 % of the cases. */
const EVIDENCE_REQUESTS = 30;
const UNIT_MIN = seconds(1);
const OUTAGES_PER_UNIT = 4;
/** The number of served requests from which the usual latency and load are estimated. */
const CALIBRATION_REQUESTS = 20;
const CALIBRATION_EVENTS_MAX = 10_000;

/** Follows the operations of a run in progress, and tells what the service was like in its recent past. */
export class Steadiness {
  private recent: HistoryEvent[] = [];
  private readonly timeout: Micros;
  /** A latency that the scenario's clients expect, even if most requests are much faster, as with one distant site. */
  private readonly toleratedLatency: Micros;
  private readonly requestKinds: readonly string[];

  /** @param outageAfter by default, an estimate from the first served requests */
  constructor(
    { clients }: Scenario,
    private outageAfter?: Micros,
  ) {
    this.timeout = clients?.timeout ?? DEFAULT_TIMEOUT;
    this.toleratedLatency = clients?.attemptTimeout ?? 0;
    const recurring = clients?.operations.filter(({ times, weight }) => times === undefined && weight !== 0) ?? [];
    this.requestKinds = recurring.map(({ request }) => request);
  }

  /** The shortest period in which an outage is sure to show. */
  get unit(): Micros {
    return Math.max(UNIT_MIN, this.timeout, OUTAGES_PER_UNIT * (this.outageAfter ?? 0));
  }

  note(event: HistoryEvent): void {
    this.recent.push(event);
  }

  /** Discards the operations that can have no effect on the periods after this time. */
  forgetBefore(time: Micros): void {
    const isCalibrating = this.outageAfter === undefined && this.recent.length < CALIBRATION_EVENTS_MAX;
    if (!isCalibrating) this.recent = this.recent.filter((one) => one.time >= time - this.timeout);
  }

  /** @param period must end at the current time */
  stateIn(period: Period): ServiceState {
    const requests = requestsOf(this.recent as History, period.to);
    if (requests.filter(({ isServed }) => isServed).length >= CALIBRATION_REQUESTS)
      this.outageAfter ??= defaultOutageAfter(requests);
    const { outages, silences, outageAfter } = new Timeline(requests, { outageAfter: this.outageAfter });
    const inside = requests.filter(({ to }) => to > period.from);
    if (inside.length === 0) return 'idle';
    const last = silences.at(-1)!;
    if (!last.hasEnded && last.from <= period.from && outages.at(-1) === last) return 'down';
    const latencyMax = Math.max(outageAfter, this.toleratedLatency);
    const isPrompt = inside.every((one) => (one.isServed || !one.hasEnded) && one.to - one.from <= latencyMax);
    if (!isPrompt || outages.some(({ to }) => to > period.from)) return 'mixed';
    const served = new Set(
      this.recent.filter(({ type, time }) => type !== 'invoke' && time > period.from).map(({ f }) => f),
    );
    const hasEveryKind = this.requestKinds.every((kind) => served.has(kind));
    return inside.length < EVIDENCE_REQUESTS || !hasEveryKind ? 'sparse' : 'serving';
  }
}
