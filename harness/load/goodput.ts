import { DEFAULT_TIMEOUT } from '../../engine/clients/client-phase.js';
import { hasUnrepairedFault } from '../faults/unrepaired-faults.js';
import { formatDuration, type Fault, type Micros, type RunResult } from '../../engine/index.js';
import { settingAdvice } from '../wording/edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import { bottleneckOf } from './bottleneck.js';
import { unsettledQueues } from './growing-queues.js';
import type { Progress } from '../liveness/progress.js';
import { cutOffFrom, sampleOf, servedText, type Period, type ServiceSample } from './service-sample.js';

/** The default of `recovery.served`. */
const SERVED = 0.9;
/** A fraction of fewer operations than this says too little. */
const OPERATIONS_MIN = 10;
/** One kind of request fails by itself if it has this many failures, and misses its target by this many deviations. */
const FAILURES_MIN = 3;
const DEVIATIONS = 2;

/** Returns the latest time at which an operation can begin and be sure to end within the run. */
export function lastCompleteStart({ clients, until }: Scenario): Micros {
  return Math.min(clients?.stop ?? until, until - (clients?.timeout ?? DEFAULT_TIMEOUT));
}

/** Returns the period in which the system must have recovered. It may be empty. */
export function recoveredPeriod({ clients, until }: Scenario, deadline: Micros): Period {
  return { from: Math.max(deadline, clients?.start ?? 0), to: Math.min(clients?.stop ?? until, until) };
}

/**
 * Checks the scenario's `recovery`: the system must be stable again, where `progress` needs only a single success.
 *
 * @param added the faults that were added to the scenario's own
 * @param recoveryFrom the start of the recovery period; Infinity if there is none
 * @returns null if the scenario has no such requirement
 */
export function checkRecovery(
  scenario: Scenario,
  added: readonly Fault[],
  result: RunResult,
  recoveryFrom: Micros,
): Progress | null {
  if (scenario.recovery === undefined) return null;
  if (result.ending !== 'finished') return { unjudged: 'the run stopped early' };
  if (whyCold(result) !== null) return { unjudged: whyCold(result)! };
  if (recoveryFrom === Infinity || hasUnrepairedFault(added, scenario))
    return { unjudged: 'an added fault lasted until the end of the run' };
  return checkStability(scenario, result, recoveredPeriod(scenario, recoveryFrom + scenario.recovery.within));
}

/** Checks that enough operations of each kind are served in a period, and that no queue grows. */
export function checkStability(scenario: Scenario, result: RunResult, period: Period): Progress {
  const { served: required = SERVED } = scenario.recovery ?? {};
  const since = formatDuration(period.from);
  const tooFew = { unjudged: `fewer than ${OPERATIONS_MIN} operations began after ${since} and had time to end` };
  if (period.to <= period.from) return tooFew;
  const broken = (text: string, part: string | undefined): Progress => ({
    unjudged: null,
    broken: {
      kind: 'service',
      property: 'recovery',
      message: `recovery: ${text}`,
      time: scenario.until,
      ...(part && { part }),
    },
  });
  // Some operations that begin after `complete` have no outcome. With a long timeout, that is most of the run.
  const complete = lastCompleteStart(scenario);
  const due = Math.max(complete, Math.min(period.to, cutOffFrom(result.history, scenario.until)));
  const [ended, all] = [complete, due].map((to) => samplesOf(result, { ...period, to })) as [Sample[], Sample[]];
  const failing =
    ended.find((one) => isTooFew(one.served, one, required)) ??
    all.find((one) => isTooFew(one.served + one.open, one, required));
  const textOf = (one: Sample): string =>
    `from ${since} on, ${servedText(one, one.request === undefined ? 'operations' : `${one.request} operations`)}`;
  if (failing !== undefined) {
    const bottleneck = bottleneckOf(scenario, result, failing.period, failing);
    const cause = bottleneck === null ? '' : `; ${bottleneck.text}`;
    return broken(`${textOf(failing)}, but ${Number((100 * required).toFixed(6))} % must be${cause}`, bottleneck?.part);
  }
  if (sampleOf(result.history, period).count < OPERATIONS_MIN) return tooFew;
  const queues = unsettledQueues(scenario, result, period);
  const growing = queues.find(({ isGrowing }) => isGrowing);
  if (growing !== undefined) return broken(growing.message, growing.part);
  if (all[0]!.count < OPERATIONS_MIN) return tooFew;
  const unsure = all.find(
    (one) => isTooFew(one.served, one, required) || (one.served === 0 && one.count * required > 0),
  );
  const doubt = unsure === undefined ? queues[0]?.message : textOf(unsure);
  return doubt === undefined
    ? { unjudged: null, broken: null }
    : { unjudged: `the run is too short to tell: ${doubt}; ${settingAdvice(scenario, 'raise until')}` };
}

interface Sample extends ServiceSample {
  readonly period: Period;
  readonly request?: string;
}

/** Returns the sample of all operations, followed by one for each kind of request if there are several kinds. */
function samplesOf({ history }: RunResult, period: Period): Sample[] {
  const all = { ...sampleOf(history, period), period };
  const requests = [...new Set(history.map(({ f }) => f))];
  if (requests.length === 1 || all.count < OPERATIONS_MIN) return [all];
  return [
    all,
    ...requests.map((request) => ({
      ...sampleOf(
        history.filter(({ f }) => f === request),
        period,
      ),
      period,
      request,
    })),
  ];
}

/** A rare request gets a margin, because with an error rate of 5 %, two of twelve operations often fail by chance. */
function isTooFew(served: number, { count, request }: Sample, required: number): boolean {
  if (request === undefined) return count >= OPERATIONS_MIN && served / count < required;
  const margin = DEVIATIONS * Math.sqrt(count * required * (1 - required));
  return count - served >= FAILURES_MIN && served < count * required - margin;
}

/** Explains why a run's warm-up did not finish, or returns null. */
export function whyCold({ warmUp }: RunResult): string | null {
  if (warmUp === undefined || warmUp.served === warmUp.requests) return null;
  return `only ${warmUp.served} of the ${warmUp.requests} requests of the warm-up were served before clients.start`;
}
