import { formatPlain, formatValue } from '../../../engine/content/format-plain.js';
import type { Device, Host } from '../../system/host.js';
import { descriptors, unwindIfEnded } from '../fs/operations.js';
import { durationOf, noteInstantSync } from '../fs/task.js';
import { callSite } from '../process/call-site.js';
import { trackWrite } from '../process/code-tracker.js';
import { hookMistake, serializedArgument } from '../process/hook-mistake.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import type { ProgramStorage } from '../program-hooks.js';
import { Journal } from './journal.js';
import { serialize } from './serialize.js';
import type { Change, StorageState } from './storage-state.js';
import { bytesInWords } from '../../../engine/programs/bytes-in-words.js';

const SHOWN_LENGTH_MAX = 110;

/** An asynchronous call that has not completed. */
interface PendingCall {
  readonly complete: () => void;
  /** Explains, in a traced run, that a crash has lost the call's change. */
  readonly reportLoss: (() => void) | undefined;
}

/** The asynchronous calls of a host's process, in order. */
class PendingCalls implements Device {
  readonly calls: PendingCall[] = [];

  crashed(): void {
    for (const call of this.calls.splice(0)) call.reportLoss?.();
  }
}

export function hasUsedStorage(host: Host): boolean {
  return host.usedDevice(PendingCalls) !== undefined;
}

/** @param requireOwner returns the process, or throws if it may not use the node's storage */
export function storageOf(process: SimulatedProcess, requireOwner: () => SimulatedProcess): ProgramStorage {
  const store = (): Store => requireOwner().local(openStore);
  const checkedKey = (key: unknown): string => {
    if (typeof key === 'string') return key;
    throw hookMistake(process, `splitbrain.storage: expected a string as the key, got ${formatValue(key)}`);
  };
  const setting = (key: string, value: unknown): Change =>
    value === undefined
      ? ['set', checkedKey(key)]
      : ['set', checkedKey(key), serializedArgument(process, `the value of ${key}`, value)];
  const appending = (records: unknown[]): Change => [
    'append',
    ...records.map((record) => serializedArgument(process, 'the record', record ?? null)),
  ];
  const truncating = (length: number): Change => {
    if (Number.isSafeInteger(length) && length >= 0) return ['truncate', length];
    throw hookMistake(process, `splitbrain.storage: expected an integer ≥ 0 as the length, got ${formatValue(length)}`);
  };
  const value = (key: string): never => serialize(store().state.values.get(key)) as never;
  const records = (): never => serialize(store().state.log) as never;
  return {
    get: (key) => store().readLater(value.bind(null, checkedKey(key))),
    getSync: (key) => value(checkedKey(key)),
    records: () => store().readLater(records),
    recordsSync: records,
    set: (key, content) => store().writeLater(setting(key, content)),
    setSync: (key, content) => store().writeNow(setting(key, content)),
    append: (...added) => store().writeLater(appending(added)),
    appendSync: (...added) => store().writeNow(appending(added)),
    truncate: (length) => store().writeLater(truncating(length)),
    truncateSync: (length) => store().writeNow(truncating(length)),
  };
}

function openStore(process: SimulatedProcess): Store {
  return new Store(process);
}

/** The durable values and log of a process. Changes are atomic, and become durable in the order of their calls. */
class Store {
  readonly state: StorageState;
  private readonly host: Host;
  private readonly journal: Journal;
  private readonly pending: PendingCall[];

  constructor(private readonly process: SimulatedProcess) {
    this.host = process.host;
    this.pending = this.host.device(PendingCalls).calls;
    this.journal = new Journal(process.local(descriptors));
    this.state = this.journal.recover();
  }

  writeNow(change: Change): void {
    noteInstantSync(this.process);
    this.completeFirst(this.pending.length);
    this.commit(change);
    unwindIfEnded(this.process);
  }

  writeLater(change: Change): Promise<void> {
    this.trace(change, 'pending');
    const reportLoss = this.host.cluster.isTraced ? this.lossReporter(change) : undefined;
    return this.later('fsync', () => this.commit(change), reportLoss);
  }

  readLater<T>(read: () => T): Promise<T> {
    return this.later('read', read, undefined);
  }

  private later<T>(wait: 'fsync' | 'read', run: () => T, reportLoss: PendingCall['reportLoss']): Promise<T> {
    const { process, pending } = this;
    return new Promise((resolve, reject) => {
      const complete = (): void => {
        try {
          resolve(run());
        } catch (error) {
          reject(error as Error);
        }
      };
      const call = { complete, reportLoss };
      if (process.end !== null) return;
      pending.push(call);
      // A sync also covers the earlier writes. A read cannot hasten them, so it may have to wait for their sync.
      const delay = durationOf(process, pending.length > 1 ? 'fsync' : wait);
      process.after(delay, () => this.completeFirst(pending.indexOf(call) + 1), `storage ${wait}`);
    });
  }

  private completeFirst(count: number): void {
    for (let i = 0; i < count && this.process.end === null; i++) this.pending.shift()!.complete();
  }

  private commit(change: Change): void {
    this.journal.append(change);
    this.state.apply(change);
    this.trace(change, 'durable');
  }

  private trace(change: Change, result: 'pending' | 'durable'): void {
    if (this.process.end !== null) return;
    this.host.cluster.traceEffects?.({ statements: [{ text: textOf(change), result, isStorage: true }] });
  }

  private lossReporter(change: Change): () => void {
    const site = callSite() ?? this.process.program;
    const reportLine = trackWrite(this.process);
    return () => {
      reportLine?.();
      this.host.machine.note(`loses the pending ${textOf(change)} of ${site}`);
    };
  }
}

function textOf([method, ...args]: Change): string {
  return `storage.${method}(${args.map((value) => formatPlain(value, SHOWN_LENGTH_MAX, bytesInWords)).join(', ')})`;
}
