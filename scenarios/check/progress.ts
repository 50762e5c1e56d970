import {
  formatDuration,
  type Fault,
  type HistoryEvent,
  type Micros,
  type RunResult,
  type Violation,
} from '../../engine/index.js';
import { isServed } from '../../engine/clients/is-served.js';
import type { Scenario } from '../schema/scenario.js';

/** Did the system serve a client in time? `unjudged` says why a run cannot tell. */
export type Progress = { readonly unjudged: string } | { readonly unjudged: null; readonly broken: Violation | null };

/** A client that thinks for this part of the time before it asks does not put it off. */
const THOUGHT_MAX = 0.1;

/**
 * Safety, then progress: once no fault begins or ends any more, the system has its time, and must then have served a client.
 *
 * @param added faults that stand beside the scenario's own.
 * @param peace since when the system was left in peace; infinite where it never was.
 * @returns null where the scenario asks for no progress.
 */
export function judgeProgress(
  scenario: Scenario,
  added: readonly Fault[],
  result: RunResult,
  peace: Micros,
): Progress | null {
  const { progress, clients, until } = scenario;
  if (progress === undefined) return null;
  if (result.ending !== 'finished') return { unjudged: 'the run was cut short' };
  if (peace === Infinity) return { unjudged: 'messages were lost to the end' };
  const { history } = result;
  const asked = askingSince(history, peace, clients?.retry ?? false);
  if (asked === null) return { unjudged: `no client asked for anything after ${formatDuration(peace)}` };
  const from = asked - peace <= progress * THOUGHT_MAX ? peace : asked;
  const to = from + progress;
  if (history.some((event) => isServed(event) && event.time > from && event.time <= to))
    return { unjudged: null, broken: null };
  // Only a violation needs the whole window to have passed.
  const asking = Math.min(clients?.stop ?? until, until);
  if (to > asking) {
    const end = asking === until ? 'the run ended' : 'clients stopped';
    return { unjudged: `it had until ${formatDuration(to)}, and ${end} at ${formatDuration(asking)}` };
  }
  const faults = [...(scenario.faults ?? []), ...added];
  if (!result.hasMajority && !expectsStall(scenario)) return { unjudged: whyNoMajority(faults, result) };
  const stays = whatStayed(faults, result);
  const began = stays === null ? whatWasThen(faults, result) : null;
  const asks = from === peace && peace > result.quietSince ? 'when an administrator had asked' : 'when a client asked';
  const since = from === result.quietSince ? began : asks;
  const span = `between ${formatDuration(from)}${since === null ? '' : `, ${since},`} and ${formatDuration(to)}`;
  const message = `no operation succeeded ${span}${stays === null ? '' : `, while ${stays}`}`;
  return { unjudged: null, broken: { property: 'progress', message, time: to } };
}

/** A scenario may exist to show that a protocol stops without a majority. */
function expectsStall({ expects }: Scenario): boolean {
  return typeof expects === 'object' && expects.violation === 'progress';
}

/** The reason why a liveness check does not apply to a run without `hasMajority`. */
export function whyNoMajority(faults: readonly Fault[], result: RunResult): string {
  return `no majority of the nodes was reachable at the end${endlessFaults(faults, result)}`;
}

/**
 * Requests of the workload that no node answers any more after the last fault. `progress` asks for any answer, so it holds in a cluster that
 * serves reads and refuses to take writes.
 */
export function unansweredRequests({ clients }: Scenario, { history, quietSince }: RunResult): string[] {
  const ended = history.filter(({ type, time }) => type !== 'invoke' && time > quietSince);
  const requests = new Set(clients?.operations.map(({ request }) => request));
  return [...requests].filter((request) => {
    const outcomes = ended.filter(({ f }) => f === request);
    return outcomes.length > 0 && outcomes.every(({ type, node }) => type === 'info' || node === undefined);
  });
}

/**
 * The first moment from this one on at which a client was asking. One that does not try again asks once, when its operation begins.
 * Worked case: n1 crashes for 300 ms, and with it go the requests of both clients, which wait a second for an answer. Until they ask
 * anew there is nothing that the system could answer.
 */
function askingSince(history: readonly HistoryEvent[], from: Micros, retries: boolean): Micros | null {
  const open = new Set<HistoryEvent['process']>();
  for (const { type, process, time } of history) {
    if (retries && time > from && open.size > 0) return from;
    if (type === 'invoke' && time >= from) return time;
    if (type === 'invoke') open.add(process);
    else open.delete(process);
  }
  return retries && open.size > 0 ? from : null;
}

/** What happened when faults began or ended for the last time. */
function whatWasThen(faults: readonly Fault[], { strikes }: RunResult): string {
  return faults.some((_, i) => strikes[i]! > 0) ? 'when the last fault ended' : 'when the run began';
}

/** What is to be said of faults that may not have ended; null where all have. */
function whatStayed(faults: readonly Fault[], result: RunResult): string | null {
  const { strikes, quietSince, virtualTime } = result;
  const endless = endlessFaults(faults, result);
  const endInTime = faults.every((fault, i) => strikes[i] === 0 || quietSince + (fault.for ?? 0) <= virtualTime);
  return endless === '' && endInTime ? null : `no fault began or ended${endless}`;
}

/** A clause that names the injected faults that never end; empty if there are none. */
function endlessFaults(faults: readonly Fault[], { strikes }: RunResult): string {
  const named = faults.flatMap((fault, i) =>
    strikes[i]! > 0 && isEndless(fault) ? [`fault ${i + 1} (${fault.do})`] : [],
  );
  return named.length === 0 ? '' : `; without a "for" to end it: ${named.join(', ')}`;
}

export function isEndless(fault: Fault): boolean {
  return fault.for === undefined && !isOverAtOnce(fault);
}

function isOverAtOnce(fault: Fault): boolean {
  if (fault.do === 'clock') return fault.driftPpm === undefined;
  if (fault.do === 'disk') return fault.how !== 'full' && fault.how !== 'slow';
  return ['restart', 'resume', 'start', 'upgrade', 'heal'].includes(fault.do);
}
