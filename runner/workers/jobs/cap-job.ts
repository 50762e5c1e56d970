import { UsageError, type HostServices } from '../../../engine/index.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { inMacrotask } from '../../../runtime/javascript/process/macrotask.js';
import {
  measureCosts,
  measureCut,
  type CapCosts,
  type CapReport,
  type CutMeasurement,
} from '../../../scenarios/cap/cap.js';
import { classifyScenario } from '../../../scenarios/cap/classify-scenario.js';
import { capStores } from '../../../scenarios/cap/store.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job } from '../pool/jobs.js';

/** Makes one measurement for `cap`. A built-in store needs no host services, because its handlers never hang. */
export async function executeCap(
  job: Extract<Job, { kind: 'cap-cut' | 'cap-costs' | 'cap-scenario' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<CutMeasurement | CapCosts | CapReport> {
  if (job.kind === 'cap-scenario') return measureScenario(job, load, host);
  const store = capStores[job.store]!;
  return job.kind === 'cap-cut' ? measureCut(store, job.cut, job.seeds) : measureCosts(store, job.seeds);
}

async function measureScenario(
  { target, settings, seeds }: Extract<Job, { kind: 'cap-scenario' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<CapReport> {
  const loaded = await load(target);
  if (loaded.kind === 'experiment') throw new UsageError('cap', `expected a scenario, got the experiment ${target}`);
  const scenario = await applySettings(loaded, settings);
  const report = await inMacrotask(() => classifyScenario(scenario, seeds, host));
  const words = Object.entries(settings).map(([key, value]) => `${key.replace(/^(env|options)\./, '')}=${value}`);
  return { ...report, configuration: words.join(' ') || report.configuration };
}
