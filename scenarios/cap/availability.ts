import { operationsOf } from '../../checkers/history/operation.js';
import type { Operation } from '../../checkers/index.js';
import type { Micros, RunResult } from '../../engine/index.js';
import { requestOf } from '../../harness/run/requests.js';
import { Timeline } from '../../harness/timeline/timeline.js';

/** An operation of a client that is pinned to one node. Every `f` other than `read` counts as a write. */
export interface PinnedOperation extends Operation {
  /** The index of the client's node among the nodes that have clients. */
  readonly origin: number;
}

/**
 * The outcomes of the requests sent during a period. `asked` is the number of requests, and the other fields are
 * fractions of that number.
 */
export interface Answered {
  readonly asked: number;
  /** The fraction that succeeded within the time bound. */
  readonly ok: number;
  /** The fraction that returned an error within the time bound. The remaining requests got no reply in time. */
  readonly failed: number;
}

/** The outcomes of reads and writes during a period. */
export interface Availability {
  readonly reads: Answered;
  readonly writes: Answered;
}

export interface Period {
  readonly from: Micros;
  readonly to: Micros;
}

/**
 * Measures availability as Gilbert and Lynch define it: every request that a node receives gets a response. An error
 * does not count as a response.
 *
 * @param of the indices of the nodes to include; each request is attributed to the first node that its client contacts
 */
export function availability(
  probes: readonly PinnedOperation[],
  period: Period,
  bound: Micros,
  of: readonly number[],
): Availability {
  const reads = { asked: 0, ok: 0, failed: 0 };
  const writes = { asked: 0, ok: 0, failed: 0 };
  for (const { f, origin, invokedAt, outcome, returnedAt } of probes) {
    if (invokedAt < period.from || invokedAt >= period.to || !of.includes(origin)) continue;
    const into = f === 'read' ? reads : writes;
    into.asked++;
    if (returnedAt === undefined || returnedAt - invokedAt > bound) continue;
    if (outcome === 'ok') into.ok++;
    else into.failed++;
  }
  return { reads: shares(reads), writes: shares(writes) };
}

/** Returns the fraction of the period in which some nodes served. A silence longer than `bound` is an outage. */
export function uptime(
  probes: readonly PinnedOperation[],
  period: Period,
  bound: Micros,
  of: readonly number[],
): number | null {
  const requests = probes.filter(({ origin }) => of.includes(origin)).map((probe) => requestOf(probe, Infinity));
  return requests.length === 0 ? null : new Timeline(requests, { period, outageAfter: bound }).uptime;
}

/**
 * Counts the operations that were sent to a node in `here` and that access a key written through a node in `there`
 * during the same period. A partition between the two groups can make these operations inconsistent.
 */
export function askedAcross(
  probes: readonly PinnedOperation[],
  { from, to }: Period,
  here: readonly number[],
  there: readonly number[],
): number {
  const during = probes.filter(({ invokedAt }) => invokedAt >= from && invokedAt < to);
  const written = new Set(
    during.filter(({ f, origin }) => f !== 'read' && there.includes(origin)).map(({ key }) => key),
  );
  return during.filter(({ key, origin }) => here.includes(origin) && written.has(key)).length;
}

/**
 * Returns the percentage of successful requests. It is rounded down, so even a single unanswered request brings it
 * below 100%. The epsilon corrects for floating-point error, which would otherwise turn 0.29 into 28%.
 */
export function percentAnswered({ ok }: Answered): number {
  return Math.floor(ok * 100 + 1e-9);
}

/** True if every request succeeded. False if there were no requests. */
export function isTotal({ ok }: Answered): boolean {
  return ok === 1;
}

/** Converts the counts `ok` and `failed` to fractions. */
export function shares({ asked, ok, failed }: Answered): Answered {
  return asked === 0 ? { asked, ok: 0, failed: 0 } : { asked, ok: ok / asked, failed: failed / asked };
}

/** Returns the operations of a run whose clients are pinned to this many nodes, round-robin. */
export function pinnedOperationsOf(
  { history, operations }: Pick<RunResult, 'history' | 'operations'>,
  nodes: number,
): PinnedOperation[] {
  return operationsOf(history).map((one, i) =>
    Object.assign(one, { origin: (Number(operations[i]!.client.slice(1)) - 1) % nodes }),
  );
}
