import type { RunVerdict } from '../../../harness/check/scenario-run.js';
import { MARKS } from '../html/verdict-marks.js';
import type { Terminal } from './terminal.js';

const COLOURS = { ok: 'green', violation: 'red', undecided: 'magenta' } as const;

/** Formats an outcome as ✓, ✗ or ?. */
export function paintedSign(verdict: RunVerdict, { paint }: Terminal): string {
  return paint(COLOURS[verdict], MARKS[verdict]);
}
