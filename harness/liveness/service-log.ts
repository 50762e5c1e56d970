import { getOrInsert } from '../../base/maps.js';
import type { History, HistoryEvent, Micros, RunResult } from '../../engine/index.js';
import { keyTextsOf } from './key-texts.js';
import { ServiceRecord, type RecordedOperation } from './service-record.js';

interface OpenEntry {
  readonly operation: RecordedOperation;
  readonly records: readonly ServiceRecord[];
}

/** Sorts the operations of a history by subject: the whole service, each kind of request, and each kind with a key. */
export class ServiceLog {
  readonly whole: ServiceRecord;
  readonly kinds = new Map<string, ServiceRecord>();
  /** The records by kind, and then by key. */
  private readonly keys = new Map<string, Map<string, ServiceRecord>>();
  private readonly open = new Map<HistoryEvent['process'], OpenEntry>();

  /**
   * @param from the start of the recovery period
   * @param servedRetries see `OperationLedger.servedRetries`
   */
  constructor(
    history: History,
    readonly from: Micros,
    private readonly servedRetries?: ReadonlyMap<number, Micros>,
  ) {
    this.whole = new ServiceRecord(from);
    for (const event of history) this.see(event);
  }

  see(event: HistoryEvent): void {
    if (event.type === 'invoke') return this.begin(event);
    const entry = this.open.get(event.process);
    if (entry === undefined) return;
    const { operation, records } = entry;
    operation.end = event;
    operation.askedAt = this.servedRetries?.get(event.index) ?? operation.startedAt;
    for (const record of records) record.ended(operation, event);
  }

  keysOf(request: string): ReadonlyMap<string, ServiceRecord> {
    return this.keys.get(request) ?? new Map();
  }

  /** Returns the record of a kind of request, and those of its keys. */
  recordsOf(request: string): ServiceRecord[] {
    const ofKind = this.kinds.get(request);
    return ofKind === undefined ? [] : [ofKind, ...this.keysOf(request).values()];
  }

  private begin(event: HistoryEvent): void {
    const { f: request, time, process } = event;
    const records = [this.whole, getOrInsert(this.kinds, request, this.newRecord)];
    for (const key of keyTextsOf(event)) {
      const ofKind = getOrInsert(this.keys, request, () => new Map<string, ServiceRecord>());
      records.push(getOrInsert(ofKind, key, this.newRecord));
    }
    const operation = { startedAt: time, askedAt: time, end: undefined };
    for (const record of records) record.began(operation);
    this.open.set(process, { operation, records });
  }

  private readonly newRecord = (): ServiceRecord => new ServiceRecord(this.from);
}

const logs = new WeakMap<History, ServiceLog>();

/** Returns the log of a run's workload, which the checks of liveness share and must not extend. */
export function serviceLogOf({ history, recovery }: Pick<RunResult, 'history' | 'recovery'>, from: Micros): ServiceLog {
  const known = logs.get(history);
  if (known?.from === from) return known;
  const log = new ServiceLog(history, from, recovery?.servedRetries);
  logs.set(history, log);
  return log;
}
