import { unrepairedFaults } from '../faults/unrepaired-faults.js';
import { formatDuration, type Fault, type Micros, type RunResult, type Violation } from '../../engine/index.js';
import { isServed } from '../../engine/operations/is-served.js';
import type { Scenario } from '../schema/scenario.js';
import { loadChangesOf } from '../load/load-changes.js';
import { unfinishedBeforeStop } from './lasting-faults.js';
import { serviceLogOf } from './service-log.js';

/**
 * The result of the `progress` check. If the check could not be performed, `unjudged` gives the reason. Otherwise
 * `broken` is the violation, or null if the check passed.
 */
export type Progress = { readonly unjudged: string } | { readonly unjudged: null; readonly broken: Violation | null };

export function violationsOf(progress: Progress): Violation[] {
  return progress.unjudged === null && progress.broken !== null ? [progress.broken] : [];
}

/**
 * The time limit normally starts at the beginning of the recovery period. If clients then stay idle for more than this
 * fraction of the limit, the limit is counted from their first request instead.
 */
const THINK_FRACTION_MAX = 0.1;

/**
 * Checks that some attempt of the recovery period is served within the time limit.
 *
 * @param added the faults that were added to the scenario's own.
 * @param recoveryFrom the start of the recovery period; Infinity if there is none.
 * @param isComplete true if the run finished, or was ended because the system had recovered.
 * @returns null if the scenario has no `progress` requirement.
 */
export function checkProgress(
  scenario: Scenario,
  added: readonly Fault[],
  result: RunResult,
  recoveryFrom: Micros,
  isComplete: boolean,
): Progress | null {
  const { progress, clients, until } = scenario;
  if (progress === undefined) return null;
  if (!isComplete) return { unjudged: 'the run stopped early' };
  if (recoveryFrom === Infinity) return { unjudged: 'added message loss lasted until the end of the run' };
  const { history } = result;
  const service = serviceLogOf(result, recoveryFrom).whole;
  const asked = service.askedSince(clients?.retry ?? false);
  if (asked === undefined) return { unjudged: `no client sent a request after ${formatDuration(recoveryFrom)}` };
  const from = asked - recoveryFrom <= progress * THINK_FRACTION_MAX ? recoveryFrom : asked;
  const to = from + progress;
  if ((service.recoveredAt ?? Infinity) <= to) return { unjudged: null, broken: null };
  // A single successful operation is enough to pass. To report a violation, however, clients must have kept sending
  // requests until the deadline.
  const asking = Math.min(clients?.stop ?? until, until);
  if (to > asking) {
    const end = asking === until ? 'the run ended' : 'clients stopped';
    return { unjudged: `the deadline was ${formatDuration(to)}, but ${end} at ${formatDuration(asking)}` };
  }
  if (!result.hasMajority && !expectsStall(scenario)) return { unjudged: whyNoMajority(scenario, added, result) };
  const foiled = added.length === 0 ? undefined : unfinishedBeforeStop(scenario, history);
  if (foiled !== undefined) return { unjudged: `the scenario stopped nodes before its ${foiled} had succeeded` };
  const message = describeStall(scenario, added, result, { recoveryFrom, from, to });
  return { unjudged: null, broken: { kind: 'service', property: 'progress', message, time: to } };
}

/** Names the period without a successful operation, the event that began it, and the faults that still apply. */
function describeStall(
  scenario: Scenario,
  added: readonly Fault[],
  result: RunResult,
  { recoveryFrom, from, to }: Record<'recoveryFrom' | 'from' | 'to', Micros>,
): string {
  const stays = describeActiveFaults(scenario, added, result);
  const began = stays === null ? describeRecoveryStart([...(scenario.faults ?? []), ...added], result) : null;
  const last = lastChangeText(scenario, from);
  const asks =
    from === recoveryFrom && recoveryFrom > result.quietSince ? `when the ${last}` : 'when a client sent a request';
  const since = from === result.quietSince ? began : asks;
  const span = `between ${formatDuration(from)}${since === null ? '' : `, ${since},`} and ${formatDuration(to)}`;
  const hasOldReply = result.history.some((event) => isServed(event) && event.time > from && event.time <= to);
  return `no ${hasOldReply ? 'new ' : ''}operation succeeded ${span}${stays === null ? '' : `, while ${stays}`}`;
}

function lastChangeText(scenario: Scenario, time: Micros): string {
  if (loadChangesOf(scenario).includes(time)) return 'load last changed';
  const isOpeningOver = scenario.clients?.opening?.until === time;
  return isOpeningOver ? "clients returned to the scenario's settings" : 'last administrative request was sent';
}

/** True if the scenario is meant to show that the protocol stalls, for example without a majority. */
export function expectsStall({ expects }: Scenario): boolean {
  return typeof expects === 'object' && expects.violation === 'progress';
}

/** Explains why a liveness check does not apply to a run that ended without a majority. */
export function whyNoMajority(scenario: Scenario, added: readonly Fault[], result: RunResult): string {
  return `no majority of the nodes was reachable at the end${endlessFaults(scenario, added, result)}`;
}

/** Describes the event that started the recovery period. */
function describeRecoveryStart(faults: readonly Fault[], { strikes }: RunResult): string {
  return faults.some((_, i) => strikes[i]! > 0) ? 'when the last fault ended' : 'when the run began';
}

/** Describes the faults that may still be active; null if all have ended. */
function describeActiveFaults(scenario: Scenario, added: readonly Fault[], result: RunResult): string | null {
  const { strikes, quietSince, virtualTime } = result;
  const faults = [...(scenario.faults ?? []), ...added];
  const endless = endlessFaults(scenario, added, result);
  const endInTime = faults.every((fault, i) => strikes[i] === 0 || quietSince + (fault.for ?? 0) <= virtualTime);
  return endless === '' && endInTime ? null : `no fault started or ended${endless}`;
}

/**
 * Returns a clause that lists the injected faults that never end; empty if there are none. A missing `for` may be an
 * oversight only in the scenario's own faults. The fuzzer omits it on purpose, and so does the plan of a repro.
 */
function endlessFaults(scenario: Scenario, added: readonly Fault[], { strikes }: RunResult): string {
  const own = scenario.faults ?? [];
  const all = [...own, ...added];
  const injected = all.filter((_, i) => strikes[i]! > 0);
  const lasting = unrepairedFaults(injected, scenario).map(({ fault }) => fault);
  const endless = all.flatMap((fault, i) =>
    lasting.includes(fault) ? { name: `fault ${i + 1} (${fault.do})`, isOwn: i < own.length } : [],
  );
  if (endless.length === 0) return '';
  const mayBeOversight = scenario.plan === undefined && endless.every(({ isOwn }) => isOwn);
  const reason = mayBeOversight ? ' because "for" is not set' : '';
  return `; still active${reason}: ${endless.map(({ name }) => name).join(', ')}`;
}
