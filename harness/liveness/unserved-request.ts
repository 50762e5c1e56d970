import { isServed } from '../../engine/operations/is-served.js';
import type { HistoryEvent, Micros, RunResult } from '../../engine/index.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { oneLine, roughly } from '../wording/warning-text.js';
import { areFailuresExempt } from './exemptions.js';
import { allowsPartialOutage, lastingFaultsText } from './lasting-faults.js';
import { ServiceLog } from './service-log.js';
import { FAILURES_MIN, isRefusal } from './service-record.js';
import { causeOfStall, type Stall } from './stalls.js';
import { concerns, MISSING_PROBES_MAX } from './subjects.js';
import type { Answer, Moment, SubjectResult, UnservedSubject } from './unserved-subject.js';
import { isWorkloadRequest } from './is-workload-request.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** A kind of request, a kind with one key or, if the stall names neither, the whole service. */
export class UnservedRequest implements UnservedSubject {
  readonly cause: string;
  readonly request: string | undefined;
  readonly key: string | undefined;
  /** Probes do not show whether a part has recovered, and they send only the workload's requests. */
  private readonly isProbed: boolean;
  /** True if the run alone has shown the stall, so that it is reported whatever the answer. */
  private readonly isEvident: boolean;
  private readonly failures: HistoryEvent[] = [];
  private missed = 0;

  /** @param servedAt set if the run itself has served the subject late */
  constructor(
    private readonly run: JudgedRun,
    private readonly stall: Stall,
    private servedAt?: Micros,
  ) {
    const { part, request, key } = stall;
    const isRepeated =
      request === undefined ? hasWorkload(run.scenario.clients) : isWorkloadRequest(run.scenario, request);
    this.cause = causeOfStall(stall);
    this.request = request;
    this.key = key;
    this.isProbed = part === undefined && isRepeated;
    this.isEvident = run.stalls.includes(stall);
  }

  see(outcome: HistoryEvent): void {
    if (!this.isProbed) return;
    if (!concerns(outcome, this)) this.missed++;
    else if (isServed(outcome)) this.servedAt ??= outcome.time;
    else this.failures.push(outcome);
  }

  poll(moment: Moment): boolean {
    if (!this.isProbed || this.servedAt !== undefined) return false;
    const isForgotten = this.missed >= MISSING_PROBES_MAX || (this.key !== undefined && hasPassedHorizon(moment));
    return this.isEvident || this.failures.length > 0 || !isForgotten;
  }

  /** An operation that was open when the run ended can fail too, so the last failure must lie beyond the horizon. */
  seemsStuck({ probingSince, horizon }: Moment): boolean {
    const { failures } = this;
    if (this.servedAt !== undefined || failures.length < FAILURES_MIN) return false;
    return failures.at(-1)!.time - probingSince >= horizon;
  }

  conclude(moment: Moment, withoutFaults: () => RunResult | undefined): SubjectResult {
    const { run, servedAt, request, key, failures } = this;
    if (servedAt !== undefined) return this.result('late', this.servedText(servedAt));
    if (!this.isProbed || (failures.length === 0 && !this.isEvident)) return this.result('not checked', null);
    const lasting = lastingFaultsText(run.result);
    const error = this.isEvident ? undefined : failures.at(-1)?.error;
    const sequel =
      `still not served ${roughly(moment.now - moment.start)} after the run` +
      `${error === undefined ? '' : ` (${oneLine(error)})`}${lasting === null ? '' : `, while ${lasting}`}`;
    if (request !== undefined && areFailuresExempt(run.scenario, request, failures))
      return { ...this.result('excused', `${sequel}; exempted by allowStuck`), isReported: false };
    if (!this.seemsStuck(moment)) return { ...this.result('not checked', sequel), isCutShort: true };
    if (request === undefined) return this.result('stuck', sequel);
    if (allowsPartialOutage(run.scenario, run.result)) return this.result('by design', sequel);
    return this.isAlsoRefused(request, withoutFaults)
      ? this.result('by design', `${sequel}; it is also refused without faults`)
      : { ...this.result('stuck', sequel), stuck: { request, key, failures } };
  }

  /** Another key may be the one that sells out in the other run, so every key counts. */
  private isAlsoRefused(request: string, withoutFaults: () => RunResult | undefined): boolean {
    const refusals = this.failures.filter(isRefusal).length;
    const history = refusals === 0 ? undefined : withoutFaults()?.history;
    if (history === undefined) return false;
    return new ServiceLog(history, 0).recordsOf(request).some((record) => record.explainsRefusals(refusals));
  }

  private result(answer: Answer, sequel: string | null): SubjectResult {
    return { answer, cause: this.cause, stall: this.stall, sequel, isReported: this.isEvident || answer === 'stuck' };
  }

  /** A service that has served none of these operations before has not resumed, but begun. */
  private servedText(time: Micros): string {
    const hasServed = this.run.result.history.some(
      (event) => event.time < time && isServed(event) && concerns(event, this),
    );
    return `it ${hasServed ? 'resumed' : 'was first served'} at ${roughly(time)}`;
  }
}

function hasPassedHorizon({ now, probingSince, horizon }: Moment): boolean {
  return now - probingSince >= horizon;
}
