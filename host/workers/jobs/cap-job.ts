import { UsageError, type AnyProtocol, type HostServices } from '../../../engine/index.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import {
  measureCosts,
  measureCut,
  type CapCosts,
  type CapReport,
  type CutMeasurement,
} from '../../../scenarios/cap/cap.js';
import { classifyScenario } from '../../../scenarios/cap/classify-scenario.js';
import { capStores, type CapStore } from '../../../scenarios/cap/store.js';
import { doubtInvariants } from '../../../analysis/search/invariants/doubt-invariants.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job } from '../pool/jobs.js';
import { loadProtocol } from '../../input/loading/setting-protocols.js';
import { isCodeFile } from '../../../harness/code-file.js';

/** The most runs in which an invariant gets altered states, to show that it can fail. */
const CONTROL_RUNS = 10;

/** Makes one measurement for `cap`. A built-in store needs no host services, because its handlers never hang. */
export async function executeCap(
  job: Extract<Job, { kind: 'cap-cut' | 'cap-costs' | 'cap-scenario' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<CutMeasurement | CapCosts | CapReport> {
  if (job.kind === 'cap-scenario') return measureScenario(job, load, host);
  const usual = { ...capStores[job.store]!, bug: job.bug };
  const store = job.protocol === undefined ? usual : { ...usual, protocol: await forkOf(usual, job.protocol), host };
  return job.kind === 'cap-cut' ? measureCut(store, job.cut, job.seeds) : measureCosts(store, job.seeds);
}

/** @throws UsageError if the protocol is known to derive from another one, whose options the store does not have */
async function forkOf({ protocol: { name } }: CapStore, nameOrFile: string): Promise<AnyProtocol> {
  const protocol = await loadProtocol(nameOrFile);
  const original = isCodeFile(nameOrFile) ? (protocol.forkOf ?? name) : protocol.name;
  if (original === name) return protocol;
  const message = `protocol: expected a fork of ${name}, got ${nameOrFile}, which replaces ${original}`;
  throw new UsageError('bad-setting', message, `run cap ${original} with this setting`);
}

async function measureScenario(
  { target, settings, seeds }: Extract<Job, { kind: 'cap-scenario' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<CapReport> {
  const loaded = await load(target);
  if (loaded.kind === 'experiment') throw new UsageError('cap', `expected a scenario, got the experiment ${target}`);
  const scenario = await applySettings(loaded, settings);
  const canFail = (only: string): boolean =>
    doubtInvariants(scenario, { runs: CONTROL_RUNS, only }, host).every(({ wasSeenToFail }) => wasSeenToFail);
  return inMacrotask(() => classifyScenario(scenario, seeds, host, canFail));
}
