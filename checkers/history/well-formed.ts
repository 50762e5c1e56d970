import { CheckError } from '../check-error.js';
import type { History, HistoryEvent, ProcessId } from '../../engine/history.js';
import { showValue } from '../values.js';
import { sameKey } from './pairing.js';

/** One defect in a history, with its location. */
export interface HistoryProblem {
  readonly code:
    | 'completion-without-invocation'
    | 'two-open-operations'
    | 'index-not-rising'
    | 'acts-after-info'
    | 'completion-of-another'
    | 'unknown-operation'
    | 'bad-input';
  /** The position of the event in the history, starting at 0. `ReadHistory.lineOf` converts it to a line number. */
  readonly at: number;
  /** The event's own `index`, or its position if it has none. */
  readonly index: number;
  readonly message: string;
  readonly expected: string;
  readonly hint: string;
}

/** A group of problems with the same cause. One bug in a client can produce thousands of them. */
export interface ProblemCause {
  readonly first: HistoryProblem;
  /** The number of occurrences, including the first. */
  readonly places: number;
}

/** Groups problems by cause, in order of first occurrence. */
export function causesOf(problems: readonly HistoryProblem[]): readonly ProblemCause[] {
  const causes = new Map<string, { first: HistoryProblem; places: number }>();
  for (const problem of problems) {
    const name = `${problem.code} ${problem.expected}`;
    const cause = causes.get(name);
    if (cause === undefined) causes.set(name, { first: problem, places: 1 });
    else cause.places++;
  }
  return [...causes.values()];
}

/** Describes the problem and what was expected, with the number of further occurrences. */
export function describeCause({ first, places }: ProblemCause): string {
  return `${first.message}; expected ${first.expected}${andMore(places)}`;
}

/** Returns a suffix such as " (and 2 more such events)" for a problem that occurred `places` times. */
export function andMore(places: number): string {
  return places === 1 ? '' : ` (and ${places - 1} more such ${places === 2 ? 'event' : 'events'})`;
}

const CAUSES_SHOWN = 5;

/**
 * Thrown when a history is malformed or contains operations that the model does not support, so that it cannot be
 * checked.
 */
export class HistoryError extends CheckError {
  override readonly name = 'HistoryError';
  readonly code = 'malformed-history';
  readonly hint: string;

  constructor(readonly problems: readonly HistoryProblem[]) {
    const causes = causesOf(problems);
    const shown = causes.slice(0, CAUSES_SHOWN).map((cause) => `event ${cause.first.index}: ${describeCause(cause)}`);
    const more = causes.length > CAUSES_SHOWN ? [`and ${causes.length - CAUSES_SHOWN} more kinds of problems`] : [];
    super([...shown, ...more].join('\n'));
    this.hint = problems[0]?.hint ?? '';
  }
}

/** @throws HistoryError listing every problem, if there are any. */
export function assertWellFormed(history: History): void {
  const problems = problemsOf(history);
  if (problems.length > 0) throw new HistoryError(problems);
}

/**
 * Returns all defects in a history, or an empty list if it is well-formed. Examples are a completion without an
 * invocation, a process with two pending operations, a process that continues after `info`, and indices that do not
 * increase. For nemesis events, only the indices are checked.
 */
export function problemsOf(history: History): HistoryProblem[] {
  const problems: HistoryProblem[] = [];
  const open = new Map<ProcessId, HistoryEvent>();
  const gone = new Map<ProcessId, HistoryEvent>();
  let last: HistoryEvent | undefined;
  for (const [at, event] of history.entries()) {
    const found =
      indexProblem(event, last) ?? (event.process === 'nemesis' ? undefined : processProblem(event, open, gone));
    if (found !== undefined) problems.push({ at, index: event.index ?? at, ...found });
    last = event;
    if (event.process === 'nemesis') continue;
    if (event.type === 'invoke') open.set(event.process, event);
    else open.delete(event.process);
    if (event.type === 'info') gone.set(event.process, event);
  }
  return problems;
}

type Found = Omit<HistoryProblem, 'at' | 'index'>;

function indexProblem(event: HistoryEvent, last: HistoryEvent | undefined): Found | undefined {
  if (event.index === undefined) {
    return {
      code: 'index-not-rising',
      message: 'the event has no index',
      expected: 'numbered events, as from events.map((event, index) => ({ ...event, index }))',
      hint: 'Number the events in their order, or read them from text with readHistory, which numbers them from 0.',
    };
  }
  const rising = last?.index === undefined || event.index > last.index;
  if (Number.isSafeInteger(event.index) && event.index >= 0 && rising) return undefined;
  return {
    code: 'index-not-rising',
    message: `index ${showValue(event.index)} follows ${last === undefined ? 'nothing' : showValue(last.index)}`,
    expected: 'strictly increasing integers',
    hint: 'In a file, omit the indices and they will be numbered from 0. In an array, number the events in their order.',
  };
}

function processProblem(
  event: HistoryEvent,
  open: ReadonlyMap<ProcessId, HistoryEvent>,
  gone: ReadonlyMap<ProcessId, HistoryEvent>,
): Found | undefined {
  const left = gone.get(event.process);
  if (left !== undefined) {
    return {
      code: 'acts-after-info',
      message: `process ${event.process} acts again after the info at event ${left.index}`,
      expected: 'a new process, because the old operation may still be running',
      hint: 'After an info, the client must continue under an unused process number.',
    };
  }
  const opened = open.get(event.process);
  if (event.type === 'invoke') {
    if (opened === undefined) return undefined;
    return {
      code: 'two-open-operations',
      message: `process ${event.process} invokes ${event.f} while its ${opened.f} from event ${opened.index} is still pending`,
      expected: 'an ok, fail or info for the pending operation first',
      hint: 'Give each concurrent operation of a client its own process number.',
    };
  }
  if (opened === undefined) {
    return {
      code: 'completion-without-invocation',
      message: `${event.type} of ${event.f} by process ${event.process}, which has no pending operation`,
      expected: 'an earlier invoke by this process',
      hint: 'The beginning of the history may be missing.',
    };
  }
  return opened.f === event.f && sameKey(opened.key, event.key) ? undefined : otherOperation(event, opened);
}

function otherOperation(event: HistoryEvent, opened: HistoryEvent): Found {
  const name = (e: HistoryEvent): string => (e.key === undefined ? e.f : `${e.f} ${showValue(e.key)}`);
  return {
    code: 'completion-of-another',
    message: `process ${event.process} completes ${name(event)}, but its pending operation is ${name(opened)} from event ${opened.index}`,
    expected: `a completion of ${name(opened)}`,
    hint: 'The file may contain events from two different histories.',
  };
}
