import type { History, HistoryEvent, Value } from '../../engine/history.js';
import { operationsFrom, pairingOf, type Operation } from '../history/operation.js';
import { UNENDED } from '../history/pairing.js';
import { kv } from '../models/kv.js';
import type { AnyModel } from '../models/model.js';
import { casRegister } from '../models/register.js';
import { canonical } from '../values.js';
import { writeEdn } from './edn-value.js';

/*
 * Writers for the two log formats that Porcupine's tests read (github.com/anishathalye/porcupine, `parseKvLog` and
 * `parseJepsenLog`). Both parsers skip lines they do not recognise, and treat an incomplete operation as returning at
 * the very end. These writers reject a history unless Porcupine would give it the same verdict as splitbrain.
 */

/** The maximum line length that Porcupine's parser can read. */
const LINE_BYTES_MAX = 4_096;

/** Yields each event together with the operation that it belongs to. The operation is undefined for nemesis events. */
function* withOperations(history: History): Generator<readonly [HistoryEvent, Operation | undefined], void> {
  const pairing = pairingOf(history);
  const operations = operationsFrom(history, pairing);
  const owners = new Int32Array(history.length).fill(UNENDED);
  for (let i = 0; i < pairing.size; i++) {
    owners[pairing.calls[i] as number] = i;
    const end = pairing.ends[i] as number;
    if (end !== UNENDED) owners[end] = i;
  }
  for (const [at, event] of history.entries()) yield [event, operations[owners[at] as number]];
}

/** Returns the name that the log format uses for an operation, resolving aliases such as `get` and `read`. */
function nameIn(names: Readonly<Record<string, string>>, model: AnyModel, { id, f }: Operation): string {
  const own = Object.keys(names).find((name) => model.rule(name) === model.rule(f));
  if (own !== undefined) return names[own] as string;
  throw new TypeError(`event ${id} is ${f}, but this log format only supports ${Object.values(names).join(', ')}`);
}

function checked(line: string, { id }: Operation): string {
  // In UTF-8, a non-ASCII character takes two or three bytes, and a surrogate pair takes four.
  const bytes =
    line.length + (line.match(/[^\0-\x7f]/g)?.length ?? 0) + (line.match(/[\u0800-\ud7ff\ue000-\uffff]/g)?.length ?? 0);
  if (bytes <= LINE_BYTES_MAX) return line;
  throw new TypeError(`event ${id} needs a line of more than ${LINE_BYTES_MAX} bytes, which Porcupine cannot read`);
}

const KV_NAMES = { read: 'get', write: 'put', append: 'append' };

/**
 * Yields a history in Porcupine's kv log format, in which keys and values are strings and an absent value is `""`.
 * Failed operations and incomplete reads are omitted.
 *
 * @throws TypeError if an operation is not supported, or if two distinct values would be written as the same string.
 */
export function* porcupineKvLines(history: History): Generator<string, void> {
  const keys = new Texts('keys');
  const values = new Texts('values');
  for (const [event, operation] of withOperations(history)) {
    if (operation === undefined) continue;
    const f = nameIn(KV_NAMES, kv, operation);
    const isLeftOut = operation.outcome === 'failed' || (operation.outcome === 'unknown' && f === 'get');
    if (isLeftOut || event.type === 'info') continue;
    if (f === 'append') values.areAdded();
    const isCall = event.type === 'invoke';
    const value = f !== 'get' ? operation.input : isCall ? undefined : (operation.output as Value);
    const shown = value === undefined ? 'nil' : values.of(value, event);
    const key = keys.of(operation.key ?? null, event);
    const rest = `:type :${event.type}, :f :${f}, :key ${key}, :value ${shown}`;
    yield checked(`{:process ${event.process}, ${rest}}\n`, operation);
  }
}

/**
 * Serializes a history in Porcupine's kv log format. Failed operations and incomplete reads are omitted.
 *
 * @throws TypeError if the history has an operation other than read, write and append, or if two distinct values would
 *   be written as the same string.
 */
export function writePorcupineKv(history: History): string {
  return [...porcupineKvLines(history)].join('');
}

/** Converts values to strings, and throws if two distinct values produce the same string. */
class Texts {
  private readonly known = new Map<string, string>();
  private notText: HistoryEvent | undefined;
  private added = false;

  constructor(private readonly what: string) {}

  of(value: Value, event: HistoryEvent): string {
    const text = writeEdn(value === null ? '' : typeof value === 'string' ? value : writeEdn(value));
    const exact = canonical(value);
    const before = this.known.get(text);
    if (before === undefined) this.known.set(text, exact);
    else if (before !== exact)
      throw new TypeError(
        `event ${event.index}: the ${this.what} ${before} and ${exact} would both be written as ${text} in this log format`,
      );
    if (value !== null && typeof value !== 'string') this.notText ??= event;
    this.check();
    return text;
  }

  /**
   * Records that the history contains appends. All values must then be strings, because appending the numbers 1 and 2
   * gives [1 2] in splitbrain but "12" in Porcupine.
   */
  areAdded(): void {
    this.added = true;
    this.check();
  }

  private check(): void {
    if (this.added && this.notText !== undefined)
      throw new TypeError(
        `event ${this.notText.index} has a value that is not a string, but this log format can only append strings`,
      );
  }
}

const ETCD_NAMES = { read: 'read', write: 'write', cas: 'cas' };

/**
 * Yields a single-register history in the log format of Jepsen's etcd test. Failed operations are omitted, except for a
 * compare-and-set that found a different value.
 *
 * @throws TypeError if an operation has a key, is not supported, or has a value that is not a non-negative integer.
 */
export function* etcdLogLines(history: History): Generator<string, void> {
  for (const [event, operation] of withOperations(history)) {
    const line = (type: string, f: string, value: string): string =>
      `INFO  jepsen.util - ${event.process === 'nemesis' ? ':nemesis' : event.process}\t:${type}\t:${f}\t${value}\n`;
    if (operation === undefined) {
      yield line(event.type, event.f, writeEdn(event.value));
      continue;
    }
    const f = nameIn(ETCD_NAMES, casRegister, operation);
    const isRefused = f === 'cas' && casRegister.rule(f)?.observed?.(operation) === true;
    if (operation.outcome === 'failed' && !isRefused) continue;
    if (event.key !== undefined)
      throw new TypeError(`event ${event.index} has a key, but this log format only supports a single register`);
    if (event.error !== undefined && !isRefused) yield line(event.type, f, `:${event.error.replace(/[^\w-]/g, '-')}`);
    else yield line(isRefused && event.type !== 'invoke' ? 'fail' : event.type, f, etcdValue(f, event, operation));
  }
}

/**
 * Serializes a single-register history in the log format of Jepsen's etcd test, which Porcupine reads.
 *
 * @throws TypeError if an operation has a key, is not supported, or has a value that is not a non-negative integer.
 */
export function writeEtcdLog(history: History): string {
  return [...etcdLogLines(history)].join('');
}

function etcdValue(f: string, event: HistoryEvent, { input, output }: Operation): string {
  const one = (value: Value | undefined): string => {
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return String(value);
    throw new TypeError(
      `event ${event.index} has an unsupported value: this log format only supports non-negative integers`,
    );
  };
  if (f === 'read') return event.type === 'invoke' || output === null ? 'nil' : one(output);
  return f === 'write' ? one(input) : `[${(input as readonly Value[]).map(one).join(' ')}]`;
}
