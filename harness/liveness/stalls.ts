import { hasUnrepairedFault } from '../faults/unrepaired-faults.js';
import { formatDuration, ms, type Micros, type PartResult, type RunResult } from '../../engine/index.js';
import { partsOf } from '../../engine/layout/parts-of.js';
import type { Scenario } from '../schema/scenario.js';
import { behind, dispensableParts, type SystemPart } from '../load/part-graph.js';
import { endsExempt } from './exemptions.js';
import { recoveryPeriodOf, type RecoveryPeriod } from './recovery-period.js';
import { ServiceLog, serviceLogOf } from './service-log.js';
import type { ServiceRecord } from './service-record.js';

/** A kind of request, a key, a replica or a part that was not working at the end of a run although the faults had ended. */
export interface Stall {
  /** The part that did not recover, in a composed system. */
  readonly part?: string;
  /** The request that was not served. It is absent for a replica, and for a part that stopped working off its queue. */
  readonly request?: string;
  /** The key for which the request was not served, if it was served for others. */
  readonly key?: string;
  /** The replica that did not catch up. */
  readonly node?: string;
  readonly message: string;
}

export const WHOLE_SERVICE = 'the whole service stalled';
const PATIENCE_MIN = ms(250);

/** Returns a key that is equal for stalls of the same subject, whatever the names of its key or its node. */
export function causeOfStall({ part, request, key, node }: Stall): string {
  if (node !== undefined) return 'a replica stalled';
  if (key !== undefined) return 'a key stalled';
  return (part ?? request) === undefined ? WHOLE_SERVICE : `${part ?? request} stalled`;
}

interface Service {
  readonly part?: SystemPart;
  readonly copy?: string;
  readonly request: string;
  readonly record: ServiceRecord;
}

/**
 * Finds the stalls that a run shows without a continuation.
 *
 * A stall spreads to the callers of a part, so the parts are ordered
 * from the back, and the first stall is the most likely cause of the others. Parts behind a port that fails open come
 * last.
 *
 * @param from the start of the recovery period
 */
export function findStalls(scenario: Scenario, result: RunResult, from: Micros): Stall[] {
  const hasEndlessFault = hasUnrepairedFault(result.struckFaults);
  // A part that stays down by plan cannot recover, and neither can its callers.
  if (!result.hasMajority || (hasEndlessFault && result.parts !== undefined)) return [];
  const period = recoveryPeriodOf(scenario, result, from);
  const isHurried = result.parts !== undefined && scenario.progress === undefined;
  const stalls = servicesOf(scenario, result, from).flatMap(({ part, copy, request, record }): Stall[] => {
    const stopped = record.whyStopped(isHurried ? fitted(period) : period);
    const why = stopped ?? (hasEndlessFault ? null : record.whyCollapsed(period));
    if (why === null || endsExempt(scenario, request, record)) return [];
    const message = `${request} was ${why}`;
    return [part ? { part: part.name, request, message: `${copy} stalled: ${message}` } : { request, message }];
  });
  if (result.parts === undefined) return stalls;
  const parts = partsOf(scenario);
  const dispensable = dispensableParts(scenario);
  const depth = (stall: Stall): number =>
    parts.filter((part) => behind(part, parts).some(({ name }) => name === stall.part)).length -
    (dispensable.has(stall.part) ? parts.length : 0);
  return [...stalls, ...stuckQueues(parts, result, period)].sort((a, b) => depth(b) - depth(a));
}

/** Clients can be served while a part is dead, and no other check would notice, so a short run gives parts less time. */
function fitted(period: RecoveryPeriod): RecoveryPeriod {
  const third = Math.floor((period.end - period.from) / 3);
  return { ...period, patience: Math.min(period.patience, Math.max(PATIENCE_MIN, third)) };
}

/** True if a run that ended early might have shown a stall at full length. */
export function mayStall(scenario: Scenario, result: RunResult, from: Micros): boolean {
  const parts = partsOf(scenario);
  return (
    servicesOf(scenario, result, from).some(({ record }) => record.isInDoubt) ||
    parts.some((part) => stuckQueueLength(part, parts, result.parts!, from) > 0)
  );
}

function servicesOf(scenario: Scenario, result: RunResult, from: Micros): Service[] {
  const { parts } = result;
  if (parts === undefined)
    return [...serviceLogOf(result, from).kinds].map(([request, record]) => ({ request, record }));
  return partsOf(scenario).flatMap((part, i) =>
    [...parts[i]!.histories('separate')].flatMap(([copy, calls]) =>
      [...new ServiceLog(calls, from).kinds].map(([request, record]) => ({ part, copy, request, record })),
    ),
  );
}

/** Finds the parts that still accept work, as a broker does, but no longer pass any of it on. */
function stuckQueues(parts: readonly SystemPart[], result: RunResult, period: RecoveryPeriod): Stall[] {
  const since = result.virtualTime - 2 * period.patience;
  if (since < period.from) return [];
  return parts.flatMap((part) => {
    const length = stuckQueueLength(part, parts, result.parts!, since);
    if (length === 0) return [];
    const message = `${part.name} stalled: its queue holds ${length}, but it has made no call since ${formatDuration(since)}`;
    return [{ part: part.name, message }];
  });
}

/** Returns the length of a queue that was never empty after `since`, while no backend was called. Otherwise 0. */
function stuckQueueLength(
  part: SystemPart,
  parts: readonly SystemPart[],
  results: readonly PartResult[],
  since: Micros,
): number {
  const late = (one: SystemPart): PartResult['windows'] =>
    results[parts.indexOf(one)]!.windows.filter(({ from }) => from >= since);
  const backends = behind(part, parts);
  const isSilent = backends.length > 0 && backends.every((one) => late(one).every(({ offered }) => offered === 0));
  return isSilent && late(part).every(({ queueMean }) => queueMean >= 1) ? (late(part).at(-1)?.queueMax ?? 0) : 0;
}
