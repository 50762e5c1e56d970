import type { TraceFooter } from '../../engine/index.js';
import { MARKS } from '../html/verdict-marks.js';

/** A verdict as it is shown. A run that passes with a warning must not look like a success. */
export type ShownVerdict = TraceFooter['verdict'] | 'warning';

export const VERDICT_SIGNS: Readonly<Record<ShownVerdict, string>> = { ...MARKS, warning: '!' };

export function shownVerdict({ verdict, warnings = [] }: Pick<TraceFooter, 'verdict' | 'warnings'>): ShownVerdict {
  return verdict === 'ok' && warnings.length > 0 ? 'warning' : verdict;
}
