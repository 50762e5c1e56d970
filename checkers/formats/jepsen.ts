import type { HistoryEvent, Value } from '../../engine/history.js';
import { nameOf, plain, writeEdn } from './edn-value.js';
import { EdnReader, type Edn, type EdnEntry, type EdnLimits } from './edn.js';
import { isNemesis, isTransaction, misspelling, NO_PROCESS, typeNamed, type LocatedEvent } from './event-shape.js';
import type { Text } from './text-window.js';
import { decodePlain } from '../history/plain-values.js';

export const NS_PER_US = 1_000;
const HINT = 'An event is a map such as {:index 0 :time 3291485317 :type :invoke :process 0 :f :read :value nil}.';

export interface JepsenOptions {
  readonly limits?: EdnLimits;
  /** Whether values are `[key value]` pairs, as in Jepsen's independent tests. Detected automatically if omitted. */
  readonly independent?: boolean;
}

/**
 * Reads a Jepsen history: one map per line or a vector of maps, optionally tagged as `#jepsen.history.Op{…}`. Times are
 * converted to microseconds. Fields that Elle does not need are optional: `:index` and `:time` default to the event's
 * position, and a transaction may omit `:f`.
 *
 * @throws FormatError if the EDN or an event is malformed.
 */
export function* readJepsen(text: Text, options: JepsenOptions = {}): Generator<LocatedEvent, void> {
  const reader = new EdnReader(text, options.limits);
  let position = 0;
  let hasNamelessTransactions = false;
  for (const { form, at, line } of reader.forms()) {
    const map = new EventMap(reader, form, at, position);
    const event = map.event(hasNamelessTransactions);
    hasNamelessTransactions ||= event.f === 'txn' && !map.has('f');
    yield { event, line };
    position++;
  }
}

/** Validates an EDN map and converts it to an event. */
class EventMap {
  private readonly fields = new Map<string, EdnEntry>();

  constructor(
    private readonly reader: EdnReader,
    form: Edn,
    private readonly start: number,
    private readonly position: number,
  ) {
    const map = typeof form === 'object' && form?.kind === 'tagged' ? form.value : form;
    if (map === null || typeof map !== 'object' || map.kind !== 'map') {
      throw reader.fault('bad-event', start, 'a map with :type, :process and :f', HINT);
    }
    for (const entry of map.entries) {
      const name = nameOf(entry.key);
      if (name !== undefined) this.fields.set(name, entry);
    }
  }

  has(name: string): boolean {
    return (this.fields.get(name)?.value ?? null) !== null;
  }

  event(hasNamelessTransactions: boolean): HistoryEvent {
    const type = this.type();
    const process = this.process();
    const value = this.value('value') ?? null;
    const f = this.name(process, isTransaction(value) || (hasNamelessTransactions && value === null));
    const key = this.value('key');
    const error = this.value('error');
    const node = this.value('node');
    const nodeGroup = this.value('node-group');
    return {
      index: this.integer('index') ?? this.position,
      time: this.time(),
      type,
      process,
      f,
      ...(key !== undefined && { key }),
      value,
      ...(error !== undefined && error !== null && { error: typeof error === 'string' ? error : writeEdn(error) }),
      ...(typeof node === 'string' && { node }),
      ...(typeof nodeGroup === 'string' && { nodeGroup }),
      ...(this.fields.has('args') && { args: decodePlain(this.value('args')) }),
      ...(this.fields.has('reply') && { reply: decodePlain(this.value('reply')) }),
      ...(this.position === 0 && this.has('run') && { run: this.value('run')! }),
    };
  }

  private fault(name: string, expected: string): Error {
    const entry = this.fields.get(name);
    if (entry !== undefined) return this.reader.fault('bad-event', entry.at, expected, HINT);
    const like = misspelling(name, [...this.fields.keys()]);
    const hint = like === undefined ? HINT : `Did you mean :${name} instead of :${like}?`;
    return this.reader.fault('bad-event', this.start, `a map with :${name} (${expected})`, hint);
  }

  private type(): HistoryEvent['type'] {
    const name = nameOf(this.fields.get('type')?.value);
    const type = name === undefined ? undefined : typeNamed(name);
    if (type === undefined) throw this.fault('type', ':invoke, :ok, :fail or :info');
    return type;
  }

  private name(process: HistoryEvent['process'], mayBeNameless: boolean): string {
    // `writeJepsen` renames the operations of a register for Knossos.
    const name = nameOf((this.fields.get('original-f') ?? this.fields.get('f'))?.value);
    if (name !== undefined) return name;
    if (process === 'nemesis') return 'nemesis';
    if (!this.has('f') && mayBeNameless) return 'txn';
    throw this.fault('f', 'an operation name');
  }

  private process(): HistoryEvent['process'] {
    const value = this.fields.get('process')?.value ?? null;
    if (isNemesis(nameOf(value))) return 'nemesis';
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
    if (value === null && misspelling('process', [...this.fields.keys()]) === undefined) return NO_PROCESS;
    throw this.fault('process', 'a non-negative integer or :nemesis');
  }

  private integer(name: string): number | undefined {
    const value = this.fields.get(name)?.value ?? undefined;
    if (value === undefined || (typeof value === 'number' && Number.isSafeInteger(value))) return value;
    throw this.fault(name, 'an integer below 2^53');
  }

  private time(): number {
    const value = this.fields.get('time')?.value ?? undefined;
    if (value === undefined) return this.position;
    const us =
      typeof value === 'bigint'
        ? Number(value / BigInt(NS_PER_US))
        : typeof value === 'number'
          ? Math.floor(value / NS_PER_US)
          : NaN;
    if (!Number.isSafeInteger(us)) throw this.fault('time', 'a number of nanoseconds');
    return us;
  }

  private value(name: string): Value | undefined {
    const entry = this.fields.get(name);
    return entry === undefined ? undefined : plain(entry.value);
  }
}
