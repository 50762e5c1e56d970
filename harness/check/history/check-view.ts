import { viewOf, type ViewedHistory } from '../../../checkers/history/history-view.js';
import type { Signature } from '../../../checkers/history/signature.js';
import type { Doubt } from '../../../checkers/history/view-doubts.js';
import { HistoryError, type Judgement } from '../../../checkers/index.js';
import type { History } from '../../../engine/index.js';

/** The settings by which a check reads a history. */
interface Reading {
  readonly leaveOut: readonly string[];
  readonly signature: Signature;
  readonly ignoreArgs: readonly string[];
}

/** Returns the operations that a check examines, in its form, and the guesses that the conversion needed. */
export function viewFor({ leaveOut, signature, ignoreArgs }: Reading, whole: History): ViewedHistory {
  return viewOf(leaveOut.length === 0 ? whole : whole.filter(({ f }) => !leaveOut.includes(f)), signature, ignoreArgs);
}

/** @throws HistoryError if a verdict may rest on a guess of the conversion */
export function refuseIfDoubtful(doubts: readonly Doubt[], judgement: Judgement | null): void {
  const decisive = doubts.filter(({ isFatal }) => isFatal === true || judgement?.verdict === 'violation');
  if (decisive.length > 0) throw new HistoryError(decisive.map(({ problem }) => problem));
}
