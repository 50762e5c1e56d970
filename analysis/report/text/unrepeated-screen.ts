import { definedFields } from '../../../base/maps.js';
import { DETERMINISM, unrepeated } from '../../../harness/verdict/unrepeated.js';
import type { RunReport } from '../json/reports.js';
import { runawayScreen } from './runaway-screen.js';
import type { Terminal } from './terminal.js';

/** The failure that a report is about, as the run that found it described it. */
export interface SeenFailure {
  readonly property?: string | null | undefined;
  readonly message?: string | null | undefined;
}

/**
 * Formats a failure that did not recur when it was run again for its report. The events and checks of that run would
 * describe a success, so they are left out.
 *
 * @returns null if the run shows the failure
 */
export function unrepeatedScreen(
  again: RunReport,
  { property, message }: SeenFailure,
  terminal: Terminal,
): string | null {
  if (property === undefined || property === null) return null;
  const [first] = again.violations;
  const isShown = property === DETERMINISM ? first?.property === DETERMINISM : first !== undefined;
  if (isShown) return null;
  const { scenario, seed, reproduce } = again;
  const run = { scenario, seed, reproduce, ...definedFields(again, ['bug', 'origin']) };
  const violations = [unrepeated({ property, message: message ?? 'an earlier run failed' })];
  return runawayScreen(
    { ...run, kind: 'stray', verdict: 'violation', expected: false, digest: null, violations },
    terminal,
  );
}
