import type { History, HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import type { Micros } from '../../engine/time.js';
import { pairingOf, type Operation } from '../history/operation.js';
import { UNENDED, type EndVisitor } from '../history/pairing.js';
import { HistoryError, type HistoryProblem } from '../history/well-formed.js';
import { isList, nearestName, sameValue, showValue } from '../values.js';

/** The kind of a micro-operation: `append` adds to a list, `w` writes a register, and `r` reads either. */
export type MicroName = 'append' | 'w' | 'r';

/** One step of a transaction. For a read, `value` is the result, or null if it is unknown. */
export interface MicroOperation {
  readonly f: MicroName;
  readonly key: Value;
  readonly value: Value;
  /**
   * The value as it appears in the history. It is set only if this step read an initial value other than null, in which
   * case `value` is replaced by null.
   */
  readonly recorded?: Value;
}

/** The data type of a history's keys: append-only lists or read/write registers. */
export type TransactionKind = 'list-append' | 'rw-register';

/** One transaction as its client observed it. */
export interface Transaction {
  /** The `index` of its invocation. Messages refer to transaction 4 as `T4`. */
  readonly id: number;
  readonly process: ProcessId;
  readonly node: string | undefined;
  /** `failed` means that it definitely aborted, and `unknown` that it may or may not have committed. */
  readonly outcome: Operation['outcome'];
  /** The history position of the invocation. */
  readonly call: number;
  /** The history position of the completion, or Infinity if the outcome is unknown. */
  readonly return: number;
  readonly invokedAt: Micros;
  readonly returnedAt: Micros | undefined;
  /** The steps, in program order. */
  readonly operations: readonly MicroOperation[];
}

const NAMES = new Map<unknown, MicroName>([
  ['append', 'append'],
  ['w', 'w'],
  ['write', 'w'],
  ['r', 'r'],
  ['read', 'r'],
]);
const SHAPE = 'a list of steps such as ["append", "x", 1], ["w", "x", 1] or ["r", "x", null]';
const HINT =
  'A transaction is one operation with a value such as [["append","x",1],["r","x",null]]. Its completion fills in the reads.';

/**
 * Parses the transactions of a history, in invocation order. The steps come from the completion if it is `ok`, and
 * otherwise from the invocation.
 *
 * @throws HistoryError if the history is not well-formed or an event is not a transaction of this kind.
 */
export function transactionsOf(
  history: History,
  kind: TransactionKind | 'auto',
): { kind: TransactionKind; transactions: Transaction[] } {
  const reader = new TransactionReader(history);
  const transactions = reader.read();
  const found = kind === 'auto' ? guessedKind(transactions) : kind;
  if (!reader.mayBe(found)) for (const transaction of transactions) reader.checkKind(transaction, found);
  reader.check();
  return { kind: found, transactions };
}

/**
 * Infers whether the keys are lists or registers from the first write. If there are no writes, the keys are taken to be
 * lists if any read returned a list.
 */
function guessedKind(transactions: readonly Transaction[]): TransactionKind {
  let lists = false;
  for (const { operations } of transactions) {
    for (const { f, value } of operations) {
      if (f === 'append') return 'list-append';
      if (f === 'w') return 'rw-register';
      lists ||= Array.isArray(value);
    }
  }
  return lists ? 'list-append' : 'rw-register';
}

/**
 * Parses transactions in the same pass that matches invocations with completions. In a long history, a second pass
 * would spend more time on cache misses than on parsing.
 */
class TransactionReader implements EndVisitor {
  private readonly problems: HistoryProblem[] = [];
  private readonly transactions: Transaction[];
  private onlyOfLists = true;
  private onlyOfRegisters = true;

  constructor(private readonly history: History) {
    this.transactions = new Array<Transaction>(history.length);
  }

  /** @throws HistoryError if the history or a transaction is malformed. */
  read(): Transaction[] {
    const { size, calls, ends } = pairingOf(this.history, this);
    this.transactions.length = size;
    for (let i = 0; i < size; i++) {
      if (ends[i] !== UNENDED) continue;
      const call = calls[i] as number;
      this.ended(i, call, this.history[call] as HistoryEvent, UNENDED, undefined);
    }
    this.check();
    return this.transactions;
  }

  ended(i: number, call: number, invocation: HistoryEvent, at: number, end: HistoryEvent | undefined): void {
    const type = end?.type ?? 'info';
    const input = invocation.value;
    const operations = end?.type === 'ok' ? this.done(input, call, end.value, at) : this.asked(input, call);
    for (let step = 0; step < operations.length; step++) this.note(operations[step] as MicroOperation);
    this.transactions[i] = {
      id: invocation.index,
      process: invocation.process,
      node: end?.node ?? invocation.node,
      outcome: type === 'ok' ? 'ok' : type === 'fail' ? 'failed' : 'unknown',
      call,
      return: type === 'info' ? Infinity : at,
      invokedAt: invocation.time,
      returnedAt: type === 'info' ? undefined : end?.time,
      operations,
    };
  }

  private done(input: Value, call: number, output: Value, at: number): readonly MicroOperation[] {
    const done = this.steps(output, at);
    const settled = input === null || (done !== undefined && isShallowlySame(input, output));
    const asked = settled ? undefined : this.steps(input, call);
    if (done !== undefined && asked !== undefined) this.compare(asked, done, at);
    return done ?? [];
  }

  /**
   * Returns the steps of a transaction that did not complete with `ok`. They are taken from the invocation, and the
   * result of each read is set to null.
   */
  private asked(input: Value, call: number): readonly MicroOperation[] {
    const asked = this.steps(input, call);
    return asked?.map((step) => (step.f === 'r' ? { ...step, value: null } : step)) ?? [];
  }

  private note({ f, value }: MicroOperation): void {
    if (f === 'w' || (f === 'r' && value !== null && !isList(value))) this.onlyOfLists = false;
    if (f === 'append' || (f === 'w' && value === null)) this.onlyOfRegisters = false;
  }

  /** True if every step seen so far is valid for this kind of history. */
  mayBe(kind: TransactionKind): boolean {
    return kind === 'list-append' ? this.onlyOfLists : this.onlyOfRegisters;
  }

  check(): void {
    if (this.problems.length > 0) throw new HistoryError(this.problems.sort((a, b) => a.at - b.at));
  }

  private steps(value: Value, at: number): MicroOperation[] | undefined {
    if (!isList(value)) {
      this.problem(at, `the value ${showValue(value)} is not a transaction`, SHAPE);
      return undefined;
    }
    const steps: MicroOperation[] = [];
    for (const step of value) {
      const read = isList(step) && step.length >= 2 && step.length <= 3 ? stepOf(step) : undefined;
      if (read === undefined) {
        this.problem(at, `${showValue(step)} is not a valid transaction step`, SHAPE, hintFor(step));
        return undefined;
      }
      steps.push(read);
    }
    return steps;
  }

  /** Verifies that a completion has the same steps as its invocation, apart from the read results. */
  private compare(asked: readonly MicroOperation[], done: readonly MicroOperation[], at: number): void {
    if (asked.length !== done.length) {
      this.problem(
        at,
        `the completion has ${done.length} step${done.length === 1 ? '' : 's'}, but the invocation has ${asked.length}`,
        'the same steps in the same order',
      );
      return;
    }
    for (const [i, want] of asked.entries()) {
      const got = done[i] as MicroOperation;
      const same =
        want.f === got.f && sameValue(want.key, got.key) && (want.f === 'r' || sameValue(want.value, got.value));
      if (same) continue;
      this.problem(
        at,
        `step ${i + 1} is ${textOf(got)} in the completion, but ${textOf(want)} in the invocation`,
        'the same step',
      );
      return;
    }
  }

  checkKind({ operations, outcome, call, return: end }: Transaction, kind: TransactionKind): void {
    const at = outcome === 'ok' ? end : call;
    for (const step of operations) {
      if (kind === 'list-append') {
        if (step.f === 'w') this.problem(at, `${textOf(step)} in a list-append history`, 'only append and r');
        else if (step.f === 'r' && step.value !== null && !isList(step.value))
          this.problem(at, `${textOf(step)} did not return a list`, 'a list of appended values, or null');
      } else if (step.f === 'append') {
        this.problem(at, `${textOf(step)} in a rw-register history`, 'only w and r');
      } else if (step.f === 'w' && step.value === null) {
        this.problem(
          at,
          `${textOf(step)} writes the initial value`,
          'a value other than null',
          'Null is reserved for reads of a key that was never written.',
        );
      }
    }
  }

  private problem(at: number, message: string, expected: string, hint = HINT): void {
    const { index } = this.history[at] as HistoryEvent;
    this.problems.push({ code: 'bad-input', at, index, message, expected, hint });
  }
}

/**
 * Quickly compares the steps of an invocation and its completion, without parsing them. If they match, only the
 * completion needs to be parsed.
 */
function isShallowlySame(asked: Value, done: Value): boolean {
  if (!isList(asked) || !isList(done) || asked.length !== done.length) return false;
  for (let i = 0; i < asked.length; i++) {
    const want = asked[i] as Value;
    const got = done[i] as Value;
    if (want === got) continue;
    if (!isList(want) || !isList(got) || want.length !== got.length) return false;
    if (want[0] !== got[0] || want[1] !== got[1]) return false;
    if (want[2] !== got[2] && want[0] !== 'r') return false;
  }
  return true;
}

function stepOf(step: readonly Value[]): MicroOperation | undefined {
  const [name, key, value] = step;
  const f = NAMES.get(name);
  if (f === undefined || (f !== 'r' && value === undefined)) return undefined;
  return { f, key: key as Value, value: value ?? null };
}

function hintFor(step: Value): string {
  const name = isList(step) ? step[0] : undefined;
  const near = typeof name === 'string' ? nearestName(name, NAMES.keys() as Iterable<string>) : undefined;
  return near === undefined || near === name ? HINT : `Did you mean ${near}?`;
}

/** Formats a step as `append x 1`, `w x 1` or `r x = [1 2]`. */
export function textOf({ f, key, value, recorded }: MicroOperation): string {
  return f === 'r'
    ? `r ${showValue(key)} = ${showRead(recorded ?? value)}`
    : `${f} ${showValue(key)} ${showValue(value)}`;
}

/** Returns a read result as a list, treating null as empty. */
export function listOf(value: Value): readonly Value[] {
  return Array.isArray(value) ? (value as readonly Value[]) : [];
}

const ELEMENTS_SHOWN = 8;

/** Formats a read result. A long list shows only its end, and the elements at `indexes`. */
export function showRead(value: Value, indexes: readonly number[] = []): string {
  if (!isList(value)) return showValue(value);
  const isShown = (i: number): boolean => i >= value.length - ELEMENTS_SHOWN || indexes.includes(i);
  const shown = value.flatMap((element, i) => {
    if (isShown(i)) return showValue(element);
    return isShown(i + 1) ? '…' : [];
  });
  return `[${shown.join(' ')}]`;
}
