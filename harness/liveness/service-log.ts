import { getOrInsert } from '../../collections/maps.js';
import type { History, HistoryEvent, Micros } from '../../engine/index.js';
import { keyTextsOf } from './key-texts.js';
import { ServiceRecord, type RecordedOperation } from './service-record.js';

interface OpenEntry {
  readonly operation: RecordedOperation;
  readonly records: readonly ServiceRecord[];
  readonly hasKeys: boolean;
}

/** Sorts the operations of a history by subject: the whole service, each kind of request, and each kind with a key. */
export class ServiceLog {
  readonly whole: ServiceRecord;
  readonly kinds = new Map<string, ServiceRecord>();
  /** The records by kind, and then by key. */
  private readonly keys = new Map<string, Map<string, ServiceRecord>>();
  /** The kinds whose replies do not repeat their steps, so that a continuation could not tell whose key was served. */
  private readonly untraceable = new Set<string>();
  private readonly open = new Map<HistoryEvent['process'], OpenEntry>();

  /**
   * @param from the start of the recovery period
   * @param servedRetries see `OperationLedger.servedRetries`
   */
  constructor(
    history: History,
    readonly from: Micros,
    private readonly servedRetries?: ReadonlyMap<number, Micros>,
    private readonly keysIn: (event: HistoryEvent) => readonly string[] = keyTextsOf,
  ) {
    this.whole = new ServiceRecord(from);
    for (const event of history) this.see(event);
  }

  see(event: HistoryEvent): void {
    if (event.type === 'invoke') return this.begin(event);
    const entry = this.open.get(event.process);
    if (entry === undefined) return;
    const { operation, records } = entry;
    if (event.type === 'ok' && event.key === undefined && entry.hasKeys && this.keysIn(event).length === 0)
      this.untraceable.add(event.f);
    operation.end = event;
    operation.askedAt = this.servedRetries?.get(event.index) ?? operation.startedAt;
    for (const record of records) record.ended(operation, event);
  }

  keysOf(request: string): ReadonlyMap<string, ServiceRecord> {
    const keys = this.untraceable.has(request) ? undefined : this.keys.get(request);
    return keys ?? new Map();
  }

  /** Returns the record of a kind of request, and those of its keys. */
  recordsOf(request: string): ServiceRecord[] {
    const ofKind = this.kinds.get(request);
    return ofKind === undefined ? [] : [ofKind, ...this.keysOf(request).values()];
  }

  private begin(event: HistoryEvent): void {
    const { f: request, time, process } = event;
    const records = [this.whole, getOrInsert(this.kinds, request, this.newRecord)];
    const keys = this.keysIn(event);
    for (const key of keys) {
      const ofKind = getOrInsert(this.keys, request, () => new Map<string, ServiceRecord>());
      records.push(getOrInsert(ofKind, key, this.newRecord));
    }
    const operation = { startedAt: time, askedAt: time, end: undefined };
    for (const record of records) record.began(operation);
    this.open.set(process, { operation, records, hasKeys: keys.length > 0 });
  }

  private readonly newRecord = (): ServiceRecord => new ServiceRecord(this.from);
}
