import { isServed } from '../../engine/operations/is-served.js';
import type { Aftermath, ContinuationOptions, Steering } from '../../engine/control/aftermath.js';
import { seconds, type HistoryEvent, type Micros, type RunResult } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Repetitions } from '../run/repetitions.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { excuseRequests, excuseStoppedService } from './excuse-requests.js';
import { lostScript } from './lost-script.js';
import { patienceOf } from './recovery-period.js';
import { WHOLE_SERVICE } from './stalls.js';
import { outcomeIn } from './subjects.js';
import type { Moment, SubjectResult, UnservedSubject } from './unserved-subject.js';

/** A subject is stuck only if the continuation has not served it in this many times the limit. */
const LIMITS_MIN = 5;
/** A storm of messages uses up the usual budget long before that. Only cheap nodes can afford a larger one. */
const STORM_BUDGET_FACTOR = 20;
/** A replica may count ticks up to a long timeout, so clients stay idle beyond the horizon until one of these is reached. */
const IDLE = { events: 10_000, duration: seconds(120) };
/** A type belongs to the traffic of a stall if it has this fraction of the count of the most frequent type. */
const FREQUENT = 0.05;
const TYPES_MAX = 12;

/** The answers for one run. Every subject that they omit was served. */
export interface Liveness {
  /** Present if the run has violated `progress`. */
  readonly service: SubjectResult | undefined;
  readonly subjects: readonly SubjectResult[];
  /** If something is stuck, the sorted types of the messages that the nodes keep exchanging. */
  readonly traffic?: readonly string[];
}

/** Steers one continuation of a run until each subject is served, and then says which were late and which are stuck. */
export class LivenessJudge {
  /** The subjects that the continuation is still waiting for. */
  open: readonly UnservedSubject[];
  /** The subjects that it was waiting for at first. */
  readonly followed: readonly UnservedSubject[];
  private moment: Moment;
  private deliveries: ReadonlyMap<string, number> | undefined;
  private readonly limit: Micros;
  /** The kinds of request that were served, and that failed, after the continuation had lasted for one limit. */
  private readonly later = { served: new Set<string>(), failed: new Set<string>() };

  constructor(
    private readonly run: JudgedRun,
    private readonly subjects: readonly UnservedSubject[],
    private readonly aftermath: Aftermath,
  ) {
    const now = aftermath.result.virtualTime;
    const lagging = run.result.recovery?.lagging ?? [];
    this.limit = patienceOf(run.scenario);
    this.moment = { now, start: now, probingSince: Infinity, horizon: LIMITS_MIN * this.limit, lagging };
    this.open = this.followed = subjects.filter((subject) => subject.poll(this.moment));
  }

  readonly options = {
    observer: (event) => {
      const outcome = outcomeIn(event);
      if (outcome !== undefined) this.see(outcome);
      return undefined;
    },
    wantedKeys: () => this.open.flatMap(({ key }) => key ?? []),
    budgetFactor: () => {
      const isAffordable = nodeKindOf(this.run.scenario.protocol).isCostly !== true;
      return isAffordable && this.open.length > 0 && !this.hasFoundStuck ? STORM_BUDGET_FACTOR : 1;
    },
  } satisfies ContinuationOptions;

  private see(outcome: HistoryEvent): void {
    for (const subject of this.followed) subject.see?.(outcome);
    if (outcome.time - this.moment.start <= this.limit) return;
    this.later[isServed(outcome) ? 'served' : 'failed'].add(outcome.f);
  }

  /** Call this at every poll of the continuation. */
  poll(now: Micros): ReturnType<Steering> {
    if (this.open.length === 0) return 'end';
    const { aftermath } = this;
    if (now - this.moment.start > this.limit) this.deliveries ??= aftermath.countDeliveries();
    const horizon = Math.max(this.moment.horizon, aftermath.longestTimer() + this.limit);
    const moment = { ...this.moment, now, horizon, lagging: aftermath.lagging() };
    this.open = this.followed.filter((subject) => subject.poll(moment));
    const idleTime = aftermath.laterEvents < IDLE.events ? Math.max(horizon, IDLE.duration) : horizon;
    const mayRest = moment.probingSince === Infinity && now - moment.start < idleTime;
    const isResting = mayRest && this.open.some(({ needsIdleTime }) => needsIdleTime);
    this.moment = isResting ? moment : { ...moment, probingSince: Math.min(moment.probingSince, now) };
    if (this.open.length === 0) return 'end';
    return isResting ? 'wait' : 'probe';
  }

  /** True if all open subjects would count as stuck if the continuation ended now. */
  get areAllStuck(): boolean {
    return this.open.every((subject) => subject.seemsStuck(this.moment));
  }

  private get hasFoundStuck(): boolean {
    return this.open.some((subject) => subject.seemsStuck(this.moment));
  }

  /** True if the probes have tried each operation in vain. A service may stop entirely after it has met `progress`. */
  private get servesNothing(): boolean {
    const { served, failed } = this.later;
    const { clients } = this.run.scenario;
    if (clients?.session !== undefined) return served.size === 0 && failed.size > 0;
    const repeated = clients?.operations.filter(({ times }) => times === undefined) ?? [];
    return served.size === 0 && repeated.every(({ request }) => failed.has(request));
  }

  conclude(repetitions: Repetitions): Liveness {
    const { run } = this;
    const { service, subjects: all } = this.answers(repetitions);
    const unserved = [...all, ...(service ? [service] : [])].filter(({ answer }) => answer !== 'late');
    const isShown = (result: SubjectResult): boolean =>
      run.stalls.includes(result.stall) || !unserved.some((wider) => implies(wider, result));
    const isStuck = unserved.some(({ answer }) => answer === 'stuck');
    const traffic = isStuck && this.deliveries && frequentTypes(this.deliveries);
    return { service, subjects: all.filter(isShown), ...(traffic && { traffic }) };
  }

  private answers(repetitions: Repetitions): Liveness {
    const { run, moment, subjects } = this;
    let control: { readonly result: RunResult | undefined } | undefined;
    const withoutFaults = (): RunResult | undefined =>
      (control ??= { result: repetitions.withoutFaults(run.scenario, ({ result }) => result) }).result;
    const resultsWith = (healthy: typeof withoutFaults): SubjectResult[] =>
      subjects.flatMap((subject) => (subject.cause === WHOLE_SERVICE ? [] : subject.conclude(moment, healthy)));
    const excused = (): readonly SubjectResult[] =>
      excuseRequests(run, resultsWith(withoutFaults), repetitions, moment.horizon);

    const service = subjects.find(({ cause }) => cause === WHOLE_SERVICE)?.conclude(moment, () => undefined);
    const hasStopped = service?.answer === 'stuck';
    if (!hasStopped && !this.servesNothing) return { service, subjects: excused() };
    // Only a lost scripted request excuses a service that has stopped entirely.
    const dependent = lostScript(run).length > 0 ? excuseStoppedService(run, { service, subjects: excused() }) : null;
    return dependent ?? { service, subjects: resultsWith(hasStopped ? () => undefined : withoutFaults) };
  }
}

function frequentTypes(counts: ReadonlyMap<string, number>): string[] {
  const countMax = [...counts.values()].reduce((most, count) => Math.max(most, count), 0);
  const frequent = [...counts].flatMap(([type, count]) => (count >= FREQUENT * countMax ? type : []));
  return frequent.sort((a, b) => (a < b ? -1 : 1)).slice(0, TYPES_MAX);
}

/** True if one result makes another redundant. For example, a log stands still if writes are stuck. */
function implies(wider: SubjectResult, { stall, answer }: SubjectResult): boolean {
  if (wider.cause === WHOLE_SERVICE) return true;
  const { request, key, part } = wider.stall;
  if (request === undefined || (key ?? part) !== undefined) return false;
  if (stall.node !== undefined) return wider.answer === 'stuck' && answer !== 'stuck';
  // One key may be refused for a good reason while another hangs.
  if (wider.answer === 'excused' && answer === 'stuck') return false;
  return stall.request === request && stall.key !== undefined;
}
