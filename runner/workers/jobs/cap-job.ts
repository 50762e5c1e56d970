import { UsageError, type HostServices } from '../../../engine/index.js';
import { withSettings } from '../../../harness/index.js';
import { inMacrotask } from '../../../runtime/javascript/process/macrotask.js';
import type { CapReport } from '../../../scenarios/cap/cap.js';
import { classifyScenario } from '../../../scenarios/cap/classify-scenario.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job } from '../pool/jobs.js';

/** Measures one configuration of a scenario for `cap`. */
export async function executeCap(
  { target, settings, seeds }: Extract<Job, { kind: 'cap-scenario' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<CapReport> {
  const loaded = await load(target);
  if (loaded.kind === 'experiment') throw new UsageError('cap', `expected a scenario, got the experiment ${target}`);
  const report = await inMacrotask(() => classifyScenario(withSettings(loaded, settings), seeds, host));
  const words = Object.entries(settings).map(([key, value]) => `${key.replace(/^(env|options)\./, '')}=${value}`);
  return { ...report, configuration: words.join(' ') || report.configuration };
}
