import type { HistoryEvent, Value } from '../../engine/history.js';
import { decodePlain } from '../history/plain-values.js';
import { isValueRecord, showValue } from '../values.js';
import { writeEdn } from './edn-value.js';
import { isNemesis, isTransaction, misspelling, NO_PROCESS, typeNamed, TYPES } from './event-shape.js';
import { FormatError, type FormatErrorCode } from './format-error.js';
import { jsonFault } from './json-fault.js';
import { parseExactly, ValueFault, valueFromJson } from './json-value.js';
import { placeIn, type Line } from './line-splitter.js';

const HINT = 'An event looks like {"index":0,"time":0,"type":"invoke","process":0,"f":"read","key":"x","value":null}.';

type JsonObject = { readonly [name: string]: unknown };

/** @throws FormatError if the line is not a JSON object. */
export function objectIn(line: Line, hint = HINT): JsonObject {
  const json = parsed(line, JSON.parse, hint);
  if (isValueRecord(json)) return json;
  throw faultIn(line, 'bad-event', 0, line.text, 'an object with type, process and f', hint);
}

function parsed(line: Line, parse: (text: string) => unknown, hint: string): unknown {
  try {
    return parse(line.text);
  } catch {
    // A line copied from a JSON array may have a trailing comma.
    const bare = line.text.replace(/\}\s*,\s*$/, '}');
    if (bare !== line.text) return parsed({ ...line, text: bare }, parse, hint);
    const { at = 0, expected = 'JSON', truncated = false } = jsonFault(line.text) ?? {};
    const value = line.text.slice(at, at + 80);
    throw faultIn(
      line,
      truncated ? 'truncated' : 'syntax',
      at,
      value,
      expected,
      truncated ? 'The file may be truncated.' : hint,
    );
  }
}

export function faultIn(
  line: Line,
  code: FormatErrorCode,
  at: number,
  value: string,
  expected: string,
  hint: string,
): FormatError {
  return new FormatError({ code, ...placeIn(line, at), value, expected, hint });
}

/**
 * Parses the JSON events of one history. If `index` or `time` is missing, it defaults to the event's position. A
 * transaction may omit the `f` field.
 */
export class JsonEvents {
  private position = 0;
  private hasNamelessTransactions = false;

  /** @throws FormatError if the line is not a valid event. */
  read(line: Line): HistoryEvent {
    const fields = new EventFields(line, objectIn(line));
    if (this.position === 0) for (const name of ['index', 'time']) fields.checkSpelling(name);
    const event = fields.event(this.position, this.hasNamelessTransactions);
    this.hasNamelessTransactions ||= !fields.has('f') && event.f === 'txn';
    this.position++;
    return event;
  }
}

/** Validates a JSON object and converts it to an event. */
class EventFields {
  private readonly json: JsonObject;

  constructor(
    private readonly line: Line,
    json: JsonObject,
  ) {
    this.json = named(json);
  }

  has(name: string): boolean {
    return this.json[name] !== undefined;
  }

  event(position: number, hasNamelessTransactions: boolean): HistoryEvent {
    const { index = position, time = position, type, process, f, key, value, error, node } = this.json;
    const plain = value === undefined ? null : this.value('value');
    const mayBeNameless = isTransaction(plain) || (hasNamelessTransactions && plain === null);
    return {
      index: isCount(index) ? index : this.wrong('index', 'a non-negative integer'),
      time: isInteger(time) ? time : this.wrong('time', 'an integer number of microseconds'),
      type:
        (typeof type === 'string' ? typeNamed(type) : undefined) ?? this.wrong('type', `one of ${TYPES.join(', ')}`),
      process: isCount(process) ? process : this.otherProcess(process),
      f: isText(f) ? f : f === undefined && mayBeNameless ? 'txn' : this.wrong('f', 'an operation name'),
      ...(key !== undefined && { key: this.value('key') }),
      value: plain,
      ...(isPresent(error) && { error: isText(error) ? error : writeEdn(this.value('error')) }),
      ...(isPresent(node) && { node: isText(node) ? node : this.wrong('node', 'a node name') }),
      ...this.fieldsOfRun(position),
    };
  }

  /** Returns the fields that only the history of a run has. */
  private fieldsOfRun(position: number): Pick<HistoryEvent, 'nodeGroup' | 'args' | 'reply' | 'run'> {
    const { nodeGroup } = this.json;
    return {
      ...(isText(nodeGroup) && { nodeGroup }),
      ...(this.has('args') && { args: decodePlain(this.value('args')) }),
      ...(this.has('reply') && { reply: decodePlain(this.value('reply')) }),
      ...(position === 0 && this.has('run') && { run: this.value('run') }),
    };
  }

  /** @throws FormatError if the field is missing but an unknown field has a similar name, which suggests a typo. */
  checkSpelling(name: string): void {
    if (!this.has(name) && this.like(name) !== undefined) this.wrong(name, 'with exactly this name');
  }

  private otherProcess(process: unknown): HistoryEvent['process'] {
    if (isNemesis(process)) return 'nemesis';
    if (process === undefined && this.like('process') === undefined) return NO_PROCESS;
    return this.wrong('process', 'a non-negative integer or "nemesis"');
  }

  private like(name: string): string | undefined {
    return misspelling(name, Object.keys(this.json));
  }

  private wrong(name: string, expected: string): never {
    const value = this.json[name];
    if (value !== undefined) throw this.fault(name, showValue(value), `${name} to be ${expected}`);
    const like = this.like(name);
    const hint = like === undefined ? HINT : `Did you mean ${name} instead of ${like}?`;
    throw this.fault(like, this.line.text, `a field ${name} (${expected})`, hint);
  }

  private value(name: string): Value {
    try {
      return valueFromJson(this.json[name]);
    } catch (error) {
      if (error instanceof ValueFault) return this.exactValue(name);
      throw error;
    }
  }

  /** Parses the field again, this time without rounding large integers. */
  private exactValue(name: string): Value {
    try {
      return valueFromJson(named(parseExactly(this.line.text) as JsonObject)[name]);
    } catch (error) {
      if (error instanceof ValueFault) throw this.fault(name, error.offending, error.expected);
      throw error;
    }
  }

  private fault(name: string | undefined, value: string, expected: string, hint = HINT): FormatError {
    const { text } = this.line;
    const at = name === undefined ? -1 : text.toLowerCase().indexOf(JSON.stringify(name).toLowerCase());
    return faultIn(this.line, 'bad-event', Math.max(0, at), value, expected, hint);
  }
}

/** Lower-cases the field names, because Go capitalizes struct fields: `{"Type":"ok","Process":0,…}`. */
function named(json: JsonObject): JsonObject {
  if (json['type'] !== undefined) return json;
  return Object.fromEntries(Object.entries(json).map(([name, value]) => [name.toLowerCase(), value]));
}

function isCount(value: unknown): value is number {
  return isInteger(value) && value >= 0;
}

function isInteger(value: unknown): value is number {
  return Number.isSafeInteger(value);
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

/** Many tools write `null` or an empty string for a missing value. */
function isPresent(value: unknown): boolean {
  return value !== undefined && value !== null && value !== '';
}
