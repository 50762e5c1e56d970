import { isEarlier } from '../../../harness/stored/runtime-version.js';
import { definedFields } from '../../../base/maps.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import type { Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { UsageError } from '../../../base/errors.js';
import type { FixSearchReport } from '../../../analysis/report/json/fix-search-report.js';
import { provisionalLine, triedText } from '../../../analysis/report/text/fix-search-lines.js';
import { grouped } from '../../../analysis/report/text/layout.js';
import type { FixHost, FixResult } from '../../../analysis/search/fixes/confirm-fix.js';
import type { VariationOutcome } from '../../../analysis/search/fixes/try-variation.js';
import { OutOfMemory, RunawayHandler } from '../../workers/pool/executor.js';
import { CAMPAIGN_FOLDER } from '../defaults.js';
import { runTask, type Task, type TaskOptions } from '../task.js';
import { CampaignFolder } from './campaign-folder.js';
import { campaignKey, campaignName, type CampaignKey } from './campaign-key.js';
import { ReproFiles } from './repro-files.js';
import { SeedRunner } from './seed-runner.js';
import { tryInvariants } from './try-invariants.js';
import { WorkerCount } from './worker-count.js';
import { confirmFixPerNode } from '../../../analysis/search/fixes/confirm-fix-per-node.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';
import { compareOnWorker } from './try-modules.js';

/** Searches for the failure of a repro, and writes a new repro for each failure that it meets. */
export function searchAgain(repro: Repro, runsMax: number | undefined, options: TaskOptions): Promise<FixSearchReport> {
  return runTask(options, {}, async (task) => {
    const { failures, ...counts } = await findAgain(repro, runsMax, task);
    const files = new ReproFiles(new CampaignFolder(CAMPAIGN_FOLDER, () => {}), campaignName(keyOf(repro)));
    return {
      ...counts,
      origin: originOf(repro),
      failures: failures.map(({ property, message, repro: found }) => {
        const origin = originOf(found);
        // A variation may keep the seed of the saved run, whose own repro has that name.
        const name = origin.variation === undefined ? found.seed : `variation-${origin.variation}`;
        const { file, ...problem } = files.write(files.pathOf(name), found);
        return { property, message, origin, repro: file, ...problem };
      }),
    };
  });
}

/**
 * Runs `confirmFixPerNode` on workers.
 */
export async function findAgain(repro: Repro, runsMax: number | undefined, task: Task): Promise<FixResult> {
  const key = keyOf(repro);
  const comparison = (await compareOnWorker(key, task, repro).catch(ignoreInterrupted)) ?? {};
  const hostFor = async (searched: Repro): Promise<FixHost> => {
    const workerCount = new WorkerCount(task);
    const host = await hostOnWorkers(searched, { ...key, settings: searched.settings ?? {} }, task, workerCount);
    // An early answer would suggest a fix, which neither shared modules nor an earlier repro can show.
    if (comparison.needsSearch === true || isEarlier(repro)) delete host.provisional;
    return host;
  };
  return confirmFixPerNode(repro, comparison, hostFor, runsMax);
}

function keyOf(repro: Repro): CampaignKey {
  const { file: target = repro.scenario, settings = {} } = repro;
  return campaignKey(target, { seed: '1', set: settings, ...definedFields(repro, ['bug']) });
}

async function hostOnWorkers(repro: Repro, key: CampaignKey, task: Task, workerCount: WorkerCount): Promise<FixHost> {
  const { executor, signal } = task;
  const plan = await executor.submit({ kind: 'fix-plan', repro });
  const seeds = new SeedRunner(key, task, plan.seedOptions);
  let seedsTotal = 0;
  return {
    plan,
    // A search of programs is usually over before a second worker would have loaded and optimized them.
    get workers() {
      return plan.kind === 'handlers' ? workerCount.forSeeds(seedsTotal) : 1;
    },
    tryVariation: (variation) =>
      executor
        .submit({ kind: 'variation', repro: variation }, { signal })
        .catch((error: unknown) => runawayVariation(variation, error)),
    async fuzzSeed(seed) {
      const [outcome] = await workerCount.timed(seeds.run([seed]));
      if (outcome === undefined) throw new UsageError('interrupted', 'the search was interrupted');
      return outcome;
    },
    doubtInvariants: (passed) => tryInvariants({ ...passed, target: key.scenario, settings: key.settings }, task),
    isInterrupted: () => signal.aborted,
    provisional: (soFar, seedsExpected) =>
      task.log(provisionalLine({ ...soFar, origin: originOf(repro) }, repro.property ?? '', seedsExpected)),
    progress(tried, seedsExpected) {
      seedsTotal = seedsExpected;
      const total = tried.seeds === 0 ? '' : ` of about ${grouped(seedsExpected)}`;
      const text = `the saved run passes; tried ${triedText(tried)}${total}`;
      task.progress({ stage: 'fuzz', done: tried.variations + tried.seeds, total: null, text });
    },
  };
}

function runawayVariation(variation: Repro, error: unknown): VariationOutcome | null {
  if (error instanceof OutOfMemory) return null;
  if (!(error instanceof RunawayHandler)) throw error;
  const { property, message, outOfMemory } = error;
  // Earlier runs may have leaked that memory. `SeedRunner` finds out whether they did.
  return outOfMemory ? null : { events: 0, failure: { property, message, repro: { ...variation, property } } };
}
