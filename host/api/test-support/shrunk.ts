import {
  shrink,
  tryRepro,
  writtenOut,
  type Repro,
  type ShrinkHost,
  type ShrinkState,
} from '../../../analysis/diagnosis/index.js';
import { confirmedDigest } from '../../../analysis/diagnosis/shrink/confirmed-digest.js';
import type { Scenario } from '../../../harness/index.js';
import { simulateFailure } from './simulate.js';

const SHRINK_RUNS = 5_000;
/**
 * The time limit for shrinking, which keeps a failing test responsive. It is measured in CPU time, so that the load on
 * the machine does not affect the result.
 */
const SHRINK_MS = 10_000;

/** Shrinks a failure in this thread. Returns null if the result would not replay identically. */
export async function shrunk(scenario: Scenario, repro: Repro): Promise<ShrinkState | null> {
  const small = await shrink(repro, hostOf(scenario, cpuMs() + SHRINK_MS), { runsMax: SHRINK_RUNS });
  if (small === null) return null;
  return (await simulateFailure(scenario, () => confirmedDigest(scenario, small.repro))) === null ? null : small;
}

function hostOf(scenario: Scenario, deadline: number): ShrinkHost {
  return {
    run: (repros) => Promise.all(repros.map((repro) => simulateFailure(scenario, () => tryRepro(scenario, repro)))),
    writeOut: (repro) => simulateFailure(scenario, () => writtenOut(scenario, repro)),
    stopped: () => cpuMs() > deadline,
  };
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
