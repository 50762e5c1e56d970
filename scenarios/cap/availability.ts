import { operationsOf } from '../../checkers/history/operation.js';
import type { Operation } from '../../checkers/index.js';
import type { History, Micros } from '../../engine/index.js';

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
  history: History,
  period: Period,
  bound: Micros,
  nodes: number,
  of: readonly number[],
): Availability {
  const reads = { asked: 0, ok: 0, failed: 0 };
  const writes = { asked: 0, ok: 0, failed: 0 };
  for (const operation of probes(history, nodes)) {
    const { invokedAt, outcome, returnedAt } = operation.operation;
    if (invokedAt < period.from || invokedAt >= period.to || !of.includes(operation.node)) continue;
    const into = operation.operation.f === 'read' ? reads : writes;
    into.asked++;
    if (returnedAt === undefined || returnedAt - invokedAt > bound) continue;
    if (outcome === 'ok') into.ok++;
    else into.failed++;
  }
  return { reads: shares(reads), writes: shares(writes) };
}

/**
 * Counts the operations that were sent to a node in `here` and that access a key written through a node in `there`
 * during the same period. A partition between the two groups can make these operations inconsistent.
 */
export function askedAcross(
  history: History,
  { from, to }: Period,
  nodes: number,
  here: readonly number[],
  there: readonly number[],
): number {
  const during = probes(history, nodes).filter(
    ({ operation }) => operation.invokedAt >= from && operation.invokedAt < to,
  );
  const written = new Set(
    during
      .filter(({ operation, node }) => operation.f !== 'read' && there.includes(node))
      .map(({ operation }) => operation.key),
  );
  return during.filter(({ operation, node }) => here.includes(node) && written.has(operation.key)).length;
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

function shares({ asked, ok, failed }: Answered): Answered {
  return asked === 0 ? { asked, ok: 0, failed: 0 } : { asked, ok: ok / asked, failed: failed / asked };
}

/** Returns each client operation with the index of the node that it was addressed to. */
function probes(history: History, nodes: number): { readonly operation: Operation; readonly node: number }[] {
  // Operations are assigned to clients round-robin, regardless of their process numbers. Client `i` is pinned to node
  // `i % nodes`.
  let issued = 0;
  const clients = 2 * nodes;
  return operationsOf(history).map((operation) => ({ operation, node: (issued++ % clients) % nodes }));
}
