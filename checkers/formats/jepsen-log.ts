import type { HistoryEvent, Value } from '../../engine/history.js';
import { plain } from './edn-value.js';
import { EdnReader } from './edn.js';
import { isNemesis, typeNamed, type LocatedEvent } from './event-shape.js';
import { FormatError } from './format-error.js';
import { linesOf, type Line } from './line-splitter.js';
import type { Text } from './text-window.js';

/** Matches the logger name that ends the prefix of an operation: `jepsen.print`, or `jepsen.util` before Jepsen 0.3.12. */
export const LOGGED = /\bjepsen\.(?:print|util)(?:\s+-|:)?\s+/;
/**
 * Matches `<process> :<type> :<operation> <value> <error>`. The separators are tabs, or spaces if the log was copied
 * from a web page.
 */
const OPERATION = /^(\d+|:nemesis)\s+:(\w+)\s+(:[^\s"]+|"[^"]*")(?:\s+(.*))?$/;
const BEGINNING = /^(?:\d+|:nemesis)\s+:/;
const EXPECTED = '<process> :<invoke|ok|fail|info> :<operation> <value>';
const HINT = 'The file is being read as a Jepsen log or history.txt.';

/**
 * Reads a `jepsen.log` or `history.txt`, which have one operation per line in the format of `jepsen.util/op->str`.
 * Other log lines are skipped. The older log format of Jepsen's etcd test, which Porcupine uses as test data, is also
 * supported.
 *
 * @param isOfEtcd selects the etcd dialect, in which a failed compare-and-set means a mismatch and an error replaces
 *   the value.
 * @throws FormatError if an operation is malformed.
 */
export function* readJepsenLog(text: Text, isOfEtcd = false): Generator<LocatedEvent, void> {
  const clock = new LogClock();
  let index = 0;
  let isLog = isOfEtcd;
  let mayContinue = false;
  for (const line of linesOf(text)) {
    const logged = LOGGED.exec(line.text);
    const from = logged === null ? 0 : logged.index + logged[0].length;
    const rest = line.text.slice(from).trimEnd();
    if (!BEGINNING.test(rest)) {
      // Unrelated lines are normal in a log. In history.txt, they are only allowed as the continuation of an error
      // message.
      const isBroken = index > 0 && !isLog && !mayContinue && rest !== '';
      if (isBroken) throw fault(line, 0, EXPECTED);
      continue;
    }
    if (index === 0) isLog ||= logged !== null;
    const event = new LoggedOperation(line, from, isOfEtcd).event(index, clock.timeOf(line.text) ?? index);
    mayContinue = event.error !== undefined;
    yield { event, line: line.number };
    index++;
  }
}

/** Parses the operation that starts at offset `from` of a log line. */
class LoggedOperation {
  constructor(
    private readonly line: Line,
    private readonly from: number,
    private readonly isOfEtcd: boolean,
  ) {}

  event(index: number, time: number): HistoryEvent {
    const match = OPERATION.exec(this.line.text.slice(this.from).trimEnd());
    const type = match === null ? undefined : typeNamed(match[2] as string);
    if (match === null || type === undefined) throw fault(this.line, 0, EXPECTED);
    const [, who, , name, rest = ''] = match as unknown as [string, string, string, string, string?];
    const process = isNemesis(who) ? 'nemesis' : Number(who);
    if (process !== 'nemesis' && !Number.isSafeInteger(process)) throw fault(this.line, this.from, 'a process number');
    const f = name.replace(/^:|^"|"$/g, '');
    const common = { index, time, type, process, f } as const;
    if (process === 'nemesis') return { ...common, value: this.loose(rest) };
    if (this.isOfEtcd && rest.startsWith(':')) return { ...common, value: null, error: rest.slice(1) };
    const { value, error } = this.valueAndError(rest);
    if (error !== undefined) return { ...common, value, error };
    return this.isOfEtcd && f === 'cas' && type === 'fail'
      ? { ...common, value, error: 'mismatch' }
      : { ...common, value };
  }

  /** Parses a nemesis value leniently, because it may be unquoted text. */
  private loose(text: string): Value {
    try {
      const { value, error } = this.valueAndError(text);
      return error === undefined ? value : text;
    } catch (error) {
      if (error instanceof FormatError) return text;
      throw error;
    }
  }

  private valueAndError(text: string): { readonly value: Value; readonly error?: string } {
    if (text === '' || text === 'nil') return { value: null };
    if (/^-?\d{1,15}$/.test(text)) return { value: Number(text) };
    const at = this.line.text.lastIndexOf(text);
    try {
      const read = new EdnReader(text).first();
      if (read === undefined) return { value: null };
      const error = read.rest.trim();
      return { value: plain(read.form), ...(error !== '' && { error: plainError(error) }) };
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      throw error.movedTo(this.line.number, at);
    }
  }
}

/** Strips the colon from a keyword, so that `:timeout` gives the same error as in `history.edn`. */
function plainError(text: string): string {
  return /^:[^\s]+$/.test(text) ? text.slice(1) : text;
}

const MS_PER_DAY = 86_400_000;
const DATE = /\b(\d{4})-(\d\d)-(\d\d)[ T](\d\d):(\d\d):(\d\d)[.,](\d{3})/;

/** Converts log timestamps to times relative to the first timestamp. */
class LogClock {
  private began: number | undefined;

  /** Returns the time in microseconds, or undefined if the line has no timestamp. */
  timeOf(line: string): number | undefined {
    const match = DATE.exec(line.slice(0, 80));
    if (match === null) return undefined;
    const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, ms = 0] = match.slice(1).map(Number);
    const now = daysBefore(year, month, day) * MS_PER_DAY + ((hour * 60 + minute) * 60 + second) * 1_000 + ms;
    this.began ??= now;
    return (now - this.began) * 1_000;
  }
}

/** Counts days since 1 March of year 0. Starting the year in March puts the leap day at its end. */
function daysBefore(year: number, month: number, day: number): number {
  const years = month < 3 ? year - 1 : year;
  const months = (month + 9) % 12;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((months * 153 + 2) / 5) + day;
}

function fault(line: Line, at: number, expected: string): FormatError {
  const value = line.text.slice(at, at + 80);
  return new FormatError({ code: 'syntax', line: line.number, column: at + 1, value, expected, hint: HINT });
}
