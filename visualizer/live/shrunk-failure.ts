import { runScenario, type Scenario, type Settings } from '../../harness/index.js';
import { makeRepro, type Repro } from '../../analysis/diagnosis/repro/repro.js';
import { confirmedDigest } from '../../analysis/diagnosis/shrink/confirmed-digest.js';
import { shrink, tryRepro, writtenOut, type ShrinkHost } from '../../analysis/diagnosis/shrink/index.js';
import { PURPOSE } from '../../harness/run/purpose.js';

/** A student is waiting, so the limits are low. */
const RUNS_MAX = 500;
const WAIT_MS_MAX = 5_000;

/**
 * Shrinks the failure of a seed on the current thread. Returns null if the run has no violation that can be repeated.
 *
 * @param beforeRun called before each of the many runs
 * @param settings the settings that the scenario has
 */
export async function shrunkFailure(
  scenario: Scenario,
  seed: string,
  beforeRun: () => void,
  settings: Settings = {},
): Promise<Repro | null> {
  const deadline = performance.now() + WAIT_MS_MAX;
  const announced = <T>(run: () => T): T => {
    beforeRun();
    return run();
  };
  const host: ShrinkHost = {
    run: (repros) => Promise.resolve(repros.map((repro) => announced(() => tryRepro(scenario, repro)))),
    writeOut: (repro) => Promise.resolve(announced(() => writtenOut(scenario, repro))),
    stopped: () => performance.now() > deadline,
  };
  const failure = makeRepro(runScenario(scenario, { seed, ...PURPOSE.verdict }), settings);
  const small = await shrink(failure, host, { runsMax: RUNS_MAX });
  const digest = small && announced(() => confirmedDigest(scenario, small.repro));
  return small === null || digest === null ? null : { ...small.repro, digest };
}
