/*
 * The results of a key-value store under a partition, as far as they are known at a position of its run.
 */
import { counted } from '../../../../checkers/values.js';
import { plainEquals, type Plain } from '../../../../engine/index.js';
import { showValue } from '../../../../protocols/parts/values.js';
import { activeAt, blockedBy, type FaultBand } from '../faults.js';
import { describeOperation, knownAt, type OperationSpan } from '../operations.js';
import { attempt, narrationOf, perRun, picturedNode, type AnyShape } from '../protocol-views.js';
import type { RunModel } from '../run-model.js';

export type RequestState = 'waiting' | 'ok' | 'stale' | 'failed' | 'unanswered';

/** The clients that reach the same nodes, and their requests during the latest partition. */
export interface SideScore {
  readonly name: 'all nodes' | 'majority' | 'minority';
  readonly clients: readonly string[];
  readonly requests: readonly OperationSpan[];
  /** The number of requests that succeeded before the partition healed. */
  readonly answered: number;
}

export interface WriteFate {
  readonly text: string;
  /** True if the write was acknowledged, and no node has its value now. */
  readonly isGone: boolean;
}

export const staleReadsOf: (model: RunModel) => ReadonlySet<OperationSpan> = perRun(({ operations }) =>
  staleReadsIn(operations),
);

export function partitionsOf({ faults }: RunModel): FaultBand[] {
  return faults.filter(({ groups }) => groups.length > 0);
}

export function requestState(model: RunModel, operation: OperationSpan, cursor: number): RequestState {
  const { endsAt, abandonedAt = Infinity, outcome } = operation;
  if (abandonedAt <= cursor) return 'unanswered';
  if (endsAt > cursor) return 'waiting';
  if (outcome !== 'ok') return 'failed';
  return staleReadsOf(model).has(operation) ? 'stale' : 'ok';
}

/** Describes a request without its result: `read x`. */
export function requestText(operation: OperationSpan): string {
  return describeOperation(knownAt(operation, -1));
}

export function storedValue(model: RunModel, node: string, key: string, cursor: number): Plain {
  const pictured = picturedNode<AnyShape>(node, model.states.at(cursor).get(node));
  return pictured === null ? undefined : attempt(() => narrationOf(model, node).storedValue?.(pictured, key));
}

/** Returns the period of the latest partition with the requests made in it. Before any partition, it is the whole run. */
function latestPeriod(
  model: RunModel,
  cursor: number,
): { beginsAt: number; endsAt: number; requests: OperationSpan[] } {
  const { beginsAt = -1, endsAt = Infinity } = partitionsOf(model).findLast((band) => band.beginsAt <= cursor) ?? {};
  const requests = model.operations.filter(
    (request) => beginsAt < request.beginsAt && request.beginsAt <= Math.min(cursor, endsAt),
  );
  return { beginsAt, endsAt, requests };
}

export function sideScores(model: RunModel, cursor: number): SideScore[] {
  const { nodes } = model;
  const period = latestPeriod(model, cursor);
  const blocks = blockedBy(activeAt(partitionsOf(model), period.beginsAt));
  const reachedBy = (client: string): string[] =>
    nodes.filter((node) => !blocks(client, node) && !blocks(node, client));
  return [...Map.groupBy(model.clients, (client) => reachedBy(client).join()).values()].map((clients) => {
    const reached = reachedBy(clients[0]!).length;
    const part = 2 * reached > nodes.length ? 'majority' : 'minority';
    const requests = period.requests.filter(({ client }) => clients.includes(client ?? ''));
    const answered = requests.filter(
      ({ outcome, endsAt }) => outcome === 'ok' && endsAt <= Math.min(cursor, period.endsAt),
    );
    return { name: reached === nodes.length ? 'all nodes' : part, clients, requests, answered: answered.length };
  });
}

/** Describes what has become of the writes of the latest partition, once it has healed. */
export function writeFates(model: RunModel, cursor: number): WriteFate[] {
  const { endsAt, requests } = latestPeriod(model, cursor);
  const writes = endsAt > cursor ? [] : requests.filter(({ f }) => f === 'write');
  return writes.map((write) => {
    const key = write.key as string;
    const value = write.asked as Plain;
    const copies = model.nodes.filter((node) => plainEquals(storedValue(model, node, key, cursor), value)).length;
    const isAcknowledged = requestState(model, write, cursor) === 'ok';
    const answer = isAcknowledged ? 'got ok' : 'got no ok';
    const place = copies > 0 ? `is on ${counted(copies, 'node')}` : 'is on no node';
    const conjunction = isAcknowledged === copies > 0 ? 'and' : 'but';
    return {
      text: `${key}=${showValue(value)} ${answer}, ${conjunction} ${place}`,
      isGone: isAcknowledged && copies === 0,
    };
  });
}

/** Returns the checker's verdict. A violation is reported from the event that shows it. */
export function verdictAt(model: RunModel, cursor: number): { readonly text: string; readonly isViolated: boolean } {
  const { violations, verdict } = model.record.footer;
  const hasStaleRead = [...staleReadsOf(model)].some(({ endsAt }) => endsAt <= cursor);
  const shown = violations.find(
    (violation) => model.placeOf(violation) <= cursor || (violation.property === 'linearizable' && hasStaleRead),
  );
  if (shown === undefined)
    return { text: verdict === 'undecided' ? '? undecided' : '✓ linearizable', isViolated: false };
  return {
    text: shown.property === 'linearizable' ? '✗ not linearizable' : `✗ violates ${shown.property}`,
    isViolated: true,
  };
}

/**
 * Returns the reads whose value an acknowledged write had replaced before they began. The checker proves a violation
 * with one such read, but an audience should see each of them.
 */
function staleReadsIn(operations: readonly OperationSpan[]): ReadonlySet<OperationSpan> {
  const isStale = (read: OperationSpan): boolean => {
    const writes = operations.filter(
      ({ f, key, outcome, beginsAt }) =>
        f === 'write' && key === read.key && outcome !== 'fail' && beginsAt < read.endsAt,
    );
    const sources = writes.filter(({ asked }) => plainEquals(asked as Plain, read.answered as Plain));
    // A write with an unknown outcome never ends, so its value is never stale. The initial value has no source.
    const writtenBy = Math.max(-1, ...sources.map(({ endsAt }) => endsAt));
    return writes.some(({ beginsAt, endsAt }) => writtenBy < beginsAt && endsAt < read.beginsAt);
  };
  return new Set(
    operations.filter((operation) => operation.f === 'read' && operation.outcome === 'ok' && isStale(operation)),
  );
}
