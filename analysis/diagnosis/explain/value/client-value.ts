import { append } from '../../../../base/maps.js';
import { plainEquals, type HistoryEvent, type Plain, type TraceEvent } from '../../../../engine/index.js';
import { evidenceOf, operationsOf, type TracedOperation } from '../data-flow/operations.js';
import type { RunRecord, Step } from '../record/run-record.js';
import { valueInWords } from '../words.js';
import { accessesOf, type KeyAccess } from './accesses.js';

/** A message, with the step that sent it. */
export interface Sending {
  readonly step: Step;
  readonly send: TraceEvent;
}

/** A value that a client has asked to write to a key or a register. A null value deletes the key. */
export interface ClientValue {
  readonly key: Plain;
  readonly value: Plain;
  readonly isAppend: boolean;
  /** The step that first received the request. */
  readonly arrival: Step;
  /** The first reply that confirmed the write, or that returned the value to a reader. */
  acknowledgement: Sending | undefined;
}

/** An operation that should have seen a value, or a newer one. */
export interface Miss {
  readonly missed: ClientValue;
  /** The value that it saw instead, unless no client wrote that. */
  readonly seen: ClientValue | undefined;
  readonly reply: Sending;
}

/** An operation of a client, with the steps that received and answered it. */
export interface ClientOperation extends TracedOperation {
  readonly arrivals: readonly Step[];
  readonly accesses: readonly KeyAccess[];
  readonly reply: Sending | undefined;
  readonly hasSucceeded: boolean;
}

/** The values that the clients of a run have written, and the replies that revealed them. */
export class ClientValues {
  /** The values, in the order in which their requests arrived. */
  readonly all: ClientValue[] = [];
  /** The operations, in the order in which they ended. */
  readonly operations: readonly ClientOperation[];
  /** The operations of the checker's counterexample. */
  readonly involved: readonly ClientOperation[];
  /** The values that each successful operation has read and written. */
  private readonly revealed = new Map<ClientOperation, ClientValue[]>();

  constructor(private readonly record: RunRecord) {
    const operations = tracedOperations(record);
    this.operations = operations;
    const evidence = evidenceOf(record.failed);
    this.involved = operations.filter(({ index }) => evidence.includes(index));
    for (const operation of operations) {
      const [arrival] = operation.arrivals;
      if (arrival !== undefined) this.addWrites(operation, arrival);
    }
    this.all.sort((a, b) => a.arrival.event.id - b.arrival.event.id);
    for (const operation of operations.filter(({ hasSucceeded }) => hasSucceeded)) this.addReads(operation);
  }

  /** Returns the values that an operation has read, and those that it has tried to write. */
  usedBy(operation: ClientOperation): ClientValue[] {
    const written = this.all.filter(({ arrival }) => arrival === operation.arrivals[0]);
    return [...(this.revealed.get(operation) ?? []), ...written];
  }

  /** Finds an acknowledged value that an operation of the counterexample lacks, although it began later. */
  miss(): Miss | undefined {
    // A violation of linearizability lists only the operation that has no valid position in the order.
    const { operations: listed } = this.record.failed.violations[0]!.evidence as { operations: readonly number[] };
    const readers = this.involved.filter(({ index }) => listed.includes(index));
    for (const reader of readers.toReversed()) {
      const isEarlier = ({ end }: ClientOperation): boolean => (end?.id ?? Infinity) < (reader.requests[0]?.id ?? 0);
      const known = this.involved.filter(isEarlier).flatMap((operation) => this.revealed.get(operation) ?? []);
      const [miss] = reader.accesses.flatMap((access) => this.missOf(access, reader, known) ?? []);
      if (miss !== undefined) return miss;
    }
    return undefined;
  }

  private missOf(
    access: KeyAccess,
    { reply, hasSucceeded }: ClientOperation,
    known: readonly ClientValue[],
  ): Miss | undefined {
    // A refused compare-and-set has seen an unknown value.
    if (reply === undefined || (access.reads === undefined && hasSucceeded)) return undefined;
    const missed = known.findLast((value) => plainEquals(value.key, access.key) && !sees(access, value));
    if (missed === undefined) return undefined;
    const seen = missed.isAppend ? undefined : this.sourcesOf(access, reply).at(-1);
    const isSeenNewer = seen !== undefined && seen.arrival.event.id > missed.acknowledgement!.send.id;
    return isSeenNewer ? undefined : { missed, seen, reply };
  }

  private addWrites(operation: ClientOperation, arrival: Step): void {
    const acknowledgement = operation.hasSucceeded ? operation.reply : undefined;
    for (const { key, writes, isAppend = false } of operation.accesses) {
      if (writes === undefined) continue;
      const value = { key, value: writes, isAppend, arrival, acknowledgement };
      this.all.push(value);
      if (acknowledgement !== undefined) append(this.revealed, operation, value);
    }
  }

  private addReads(operation: ClientOperation): void {
    const { accesses, reply } = operation;
    if (reply === undefined) return;
    const sources = accesses.flatMap((access) => this.sourcesOf(access, reply));
    this.revealed.set(operation, [...sources, ...(this.revealed.get(operation) ?? [])]);
    for (const source of sources)
      if (reply.send.id < (source.acknowledgement?.send.id ?? Infinity)) source.acknowledgement = reply;
  }

  /** Returns the appends that an access has seen, or the latest write of its value. */
  private sourcesOf(access: KeyAccess, { send }: Sending): ClientValue[] {
    const sources = this.all.filter(
      (value) => value.arrival.event.id < send.id && plainEquals(value.key, access.key) && sees(access, value),
    );
    return sources[0]?.isAppend === true ? sources : sources.slice(-1);
  }
}

/** Formats a value: `x = 1`, `the value 1`, `the deletion of x` or `the append of 1 to x`. */
export function valueName({ key, value, isAppend }: ClientValue): string {
  const text = valueInWords(value);
  if (key === undefined) return `the value ${text}`;
  if (isAppend) return `the append of ${text} to ${valueInWords(key)}`;
  return value === null ? `the deletion of ${valueInWords(key)}` : `${valueInWords(key)} = ${text}`;
}

function sees({ reads }: KeyAccess, { value, isAppend }: ClientValue): boolean {
  if (!isAppend) return plainEquals(reads, value);
  if (typeof reads === 'string') return reads.includes(String(value));
  return Array.isArray(reads) && reads.some((item) => plainEquals(item, value));
}

function tracedOperations(record: RunRecord): ClientOperation[] {
  const { steps, trace, failed } = record;
  const senders = new Map(steps.flatMap((step) => step.sends.map((send) => [send.id, { step, send }] as const)));
  const receivers = new Map(steps.toReversed().map((step) => [step.received?.id, step]));
  return operationsOf(record).map((operation) => {
    const { index, end } = operation;
    const invocation = failed.result.history[index]!;
    const completion = end?.body as HistoryEvent | undefined;
    const isAnswered = end !== undefined && end.kind !== 'info' && end.cause > 0;
    const isRefusedSwap = invocation.f === 'cas' && completion?.value === false;
    return {
      ...operation,
      arrivals: operation.requests.flatMap(({ id }) => receivers.get(id) ?? []),
      accesses: accessesOf(invocation, completion),
      reply: isAnswered ? senders.get(trace.event(end.cause).cause) : undefined,
      hasSucceeded: end?.kind === 'ok' && !isRefusedSwap,
    };
  });
}
