import type { Settings } from '../../../harness/index.js';
import { hasSafetyTrial } from '../../../harness/judge/storage-trials.js';
import { NO_ADDITIONS } from '../../../harness/swarm/swarm-plan.js';
import { HANDLERS_RETURN } from '../../../analysis/search/fuzz/hung-runs.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { NO_FAULTS } from '../../../analysis/search/fuzz/fault-tally.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { reproOf } from '../../../analysis/diagnosis/repro/repro.js';
import { loadScenario } from '../../input/loading/load.js';
import type { RunawayHandler } from './executor.js';
import { addedBy } from '../../../harness/check/added.js';
import { strategyOf } from '../../../analysis/search/strategies/portfolio.js';
import type { PlannedRun } from '../../../analysis/search/strategies/strategy.js';
import { loadOnce } from '../../input/loading/loaded-scenarios.js';

/** True if the judge must be asked about a hang, because its plan has a storage fault that nobody has claimed. */
export async function mayBeExcused(
  target: string,
  settings: Settings,
  { run, property }: RunawayHandler,
): Promise<boolean> {
  if (run === undefined || property !== HANDLERS_RETURN) return false;
  const scenario = await loadOnce(target, settings, loadScenario);
  return run.plan === undefined && hasSafetyTrial(scenario, { ...NO_ADDITIONS, added: addedBy(run) });
}

/**
 * Builds the outcome for a seed in which a handler hung or kept running after the run had ended. This function runs on
 * the main thread, because the worker has been terminated.
 */
export async function runawayOutcome(
  target: string,
  settings: Settings,
  seed: string,
  bug: string | undefined,
  error: RunawayHandler,
): Promise<SeedOutcome> {
  const scenario = await loadOnce(target, settings, loadScenario);
  const { strategy } = strategyOf(scenario, seed);
  const run: PlannedRun = error.run ?? { ...(strategy.plan ?? drawSwarm)(scenario, seed).added, seed };
  const { property } = error;
  const planned = { ...scenario, plan: run.plan ?? scenario.plan };
  return {
    seed,
    strategy: strategy.name,
    verdict: 'violation',
    property,
    message: error.message,
    digest: null,
    events: 0,
    faults: NO_FAULTS,
    marks: {},
    repro: reproOf({ scenario: planned, seed: run.seed, bug, property, digest: null }, settings, addedBy(run)),
  };
}
