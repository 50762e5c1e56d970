import type { HistoryEvent, Value } from '../../engine/history.js';
import type { LocatedEvent } from './event-shape.js';
import { FormatError } from './format-error.js';
import { linesOf, type Line } from './line-splitter.js';
import type { Text } from './text-window.js';

/** A transaction from a file without timestamps. Only its session and its position within that session are known. */
interface SessionTransaction {
  readonly session: unknown;
  readonly steps: Value[][];
  readonly hasCommitted: boolean;
  readonly line: number;
}

const STEP = /^\s*([rw])\s*\(\s*(\d+)\s*,\s*(\d+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*\)\s*[,;]?\s*$/i;
/** The variant used in AWDIT's tests, where lines of `-` separate transactions and lines of `=` separate sessions. */
const BARE_STEP = /^\s*([rw])\s+(\d+)\s+(\d+)\s*$/;
const SEPARATOR = /^\s*(-+|=+)\s*$/;
const BLANK_OR_COMMENT = /^\s*(?:$|#|\/\/|;)/;
const HINT =
  'This format, used by Plume, PolySI and AWDIT, has lines such as w(key,value,session,transaction) with numeric fields.';
/** The transaction id shared by all aborted writes. */
const ABORTED = '-1';

/**
 * Reads one micro-operation per line: either `w(key,value,session,transaction)` and `r(…)`, or `w key value` with
 * separator lines between transactions and sessions. Every key starts at 0.
 *
 * @throws FormatError if a line matches neither form.
 */
export function readSessionLines(text: Text): LocatedEvent[] {
  const transactions = new Map<string, SessionTransaction>();
  const aborted: SessionTransaction[] = [];
  let sessions = 0;
  let separators = 0;
  for (const line of linesOf(text)) {
    if (BLANK_OR_COMMENT.test(line.text)) continue;
    const separator = SEPARATOR.exec(line.text)?.[1];
    if (separator !== undefined) {
      separators++;
      if (separator.startsWith('=')) sessions++;
      continue;
    }
    const match = STEP.exec(line.text) ?? BARE_STEP.exec(line.text);
    if (match === null) throw fault(line);
    const [, name, key, value, session = String(sessions), id = String(separators)] = match as unknown as StepParts;
    const step = [name.toLowerCase(), integer(key), integer(value)];
    if (id === ABORTED) {
      if (step[0] === 'w') aborted.push({ session, steps: [step], hasCommitted: false, line: line.number });
      continue;
    }
    const place = `${session} ${id}`;
    const known = transactions.get(place);
    if (known === undefined) transactions.set(place, { session, steps: [step], hasCommitted: true, line: line.number });
    else known.steps.push(step);
  }
  return historyOfSessions([...aborted, ...transactions.values()]);
}

type StepParts = [line: string, name: string, key: string, value: string, session?: string, transaction?: string];

function integer(digits: string): Value {
  const number = Number(digits);
  return Number.isSafeInteger(number) ? number : BigInt(digits);
}

function fault(line: Line): FormatError {
  return new FormatError({
    code: 'syntax',
    line: line.number,
    column: 1,
    value: line.text,
    expected: 'r(key,value,session,transaction) or w(…)',
    hint: HINT,
  });
}

/**
 * Interleaves the sessions round-robin: the first transaction of every session, then the second, and so on. The
 * resulting order is meaningful only within a session, so `ReadHistory.hasTimes` is false.
 */
function historyOfSessions(transactions: readonly SessionTransaction[]): LocatedEvent[] {
  const processes = new Map<unknown, number>();
  const rounds: SessionTransaction[][] = [];
  const inSession = new Map<unknown, number>();
  for (const transaction of transactions) {
    const { session } = transaction;
    if (!processes.has(session)) processes.set(session, processes.size);
    const place = inSession.get(session) ?? 0;
    inSession.set(session, place + 1);
    (rounds[place] ??= []).push(transaction);
  }
  const initial = withoutZeroes(transactions);
  const events: LocatedEvent[] = [];
  const add = ({ session, line }: SessionTransaction, type: HistoryEvent['type'], value: Value): void => {
    const index = events.length;
    events.push({ event: { index, time: index, type, process: processes.get(session)!, f: 'txn', value }, line });
  };
  for (const round of rounds) {
    for (const one of round)
      add(
        one,
        'invoke',
        one.steps.map(([f, key, value]) => [f!, key!, f === 'r' ? null : value!]),
      );
    for (const one of round) add(one, one.hasCommitted ? 'ok' : 'fail', one.steps.map(initial));
  }
  return events;
}

/** Treats a read of 0 as a read of the initial state, unless 0 was also written to that key. */
function withoutZeroes(transactions: readonly SessionTransaction[]): (step: Value[]) => Value {
  const written = new Set<Value>();
  for (const { steps } of transactions)
    for (const [f, key, value] of steps) if (f === 'w' && value === 0) written.add(key!);
  return (step) => (step[0] === 'r' && step[2] === 0 && !written.has(step[1]!) ? ['r', step[1]!, null] : step);
}
