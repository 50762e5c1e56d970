import { ReplayMismatch, type HostServices } from '../../engine/index.js';
import type { Scenario } from '../../scenarios/index.js';
import { DETERMINISM } from '../fuzz/determinism.js';
import type { Repro } from '../repro/repro.js';
import { runRepro } from '../repro/run-repro.js';

/**
 * Replays the run of a repro choice by choice, at the other speed.
 *
 * @returns its digest. Null where that is another run; or where it is the same, and the repro is there to show that it is not.
 */
export function confirmedDigest(scenario: Scenario, repro: Repro, host?: HostServices): string | null {
  const options = { evidence: false, ...(host === undefined ? {} : { host }) };
  const run = runRepro(scenario, repro, { ...options, choices: { record: true } });
  const { digest, choices } = run.result;
  if (repro.property === DETERMINISM) return run.violations[0]?.property === DETERMINISM ? digest : null;
  try {
    const again = runRepro(scenario, repro, { ...options, speed: 'recorded', choices: { replay: choices! } });
    return again.result.digest === digest ? digest : null;
  } catch (error) {
    if (error instanceof ReplayMismatch) return null;
    throw error;
  }
}
