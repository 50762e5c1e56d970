import { viewOf, type ViewedHistory } from '../../checkers/history/history-view.js';
import type { Signature } from '../../checkers/history/signature.js';
import type { Doubt } from '../../checkers/history/view-doubts.js';
import { HistoryError, type Judgement } from '../../checkers/index.js';
import type { History } from '../../engine/index.js';

/** The settings by which a check reads a history. */
interface Reading {
  readonly leaveOut: readonly string[];
  readonly signature: Signature;
  readonly ignoreArgs: readonly string[];
}

/** The verdict, the limits and the corruptions of a run all need one view. A history that is still growing gets a new one. */
const views = new WeakMap<
  History,
  { readonly reading: Reading; readonly length: number; readonly view: ViewedHistory }
>();

/** Returns the operations that a check examines, in its form, and the guesses that the conversion needed. */
export function viewFor(reading: Reading, whole: History): ViewedHistory {
  const known = views.get(whole);
  if (known?.reading === reading && known.length === whole.length) return known.view;
  const { leaveOut, signature, ignoreArgs } = reading;
  const examined = leaveOut.length === 0 ? whole : whole.filter(({ f }) => !leaveOut.includes(f));
  const view = viewOf(examined, signature, ignoreArgs);
  views.set(whole, { reading, length: whole.length, view });
  return view;
}

/** Converts every operation that a check can read, including those that it leaves out. */
export function wholeViewFor(reading: Reading, whole: History): History {
  return viewOf(whole, reading.signature, reading.ignoreArgs).history;
}

/** @throws HistoryError if a verdict may rest on a guess of the conversion */
export function refuseIfDoubtful(doubts: readonly Doubt[], judgement: Judgement | null): void {
  const decisive = doubts.filter(({ isFatal }) => isFatal === true || judgement?.verdict === 'violation');
  if (decisive.length > 0) throw new HistoryError(decisive.map(({ problem }) => problem));
}
