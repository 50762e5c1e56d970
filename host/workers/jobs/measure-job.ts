import { UsageError, type HostServices, type Micros } from '../../../engine/index.js';
import type { ExperimentRunReport } from '../../../analysis/report/json/reports.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { loadTrial, type LoadTrial } from '../../../harness/experiment/load-trial.js';
import type { Scenario } from '../../../harness/index.js';
import { nodesOf } from '../../../harness/schema/nodes-of.js';
import { faultFreeThresholds, type OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { locatedInFile } from '../../input/files/located-in-file.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job } from '../pool/jobs.js';
import { figuresOf } from '../../tasks/study/figures.js';
import { firstLeaderOf } from '../../tasks/study/fleet/leader-watch.js';
import { traitsOf, type ProtocolTraits } from '../../tasks/study/fleet/protocol-traits.js';
import { SurvivorTrials } from '../../tasks/study/fleet/survivors/survivor-trials.js';
import { testQuorums, type TestedQuorums } from '../../tasks/study/fleet/survivors/test-quorums.js';
import type { Measurements } from '../../tasks/study/measured.js';
import { measureScenario } from '../../tasks/study/measure-scenario.js';
import { executeRun } from './run-job.js';
import { studyScenario } from './study-scenarios.js';
import { withLoadedSettings } from '../../input/loading/apply-settings.js';

type MeasureJob = Extract<Job, { kind: 'measure' }>;

/** Runs one seed of one configuration of a study, and returns its measurements. */
export async function executeMeasure(
  job: MeasureJob,
  load: LoadScenario,
  host: HostServices,
  progress: (done: number) => void,
): Promise<Measurements> {
  const { target, settings, seed, listedAs } = job;
  if (listedAs === 'experiment') {
    await loadListed(job, load);
    const run = { kind: 'run', target, settings, seed, colour: false, columns: 80 } as const;
    const report = (await executeRun(run, load, host, progress)) as ExperimentRunReport;
    return { verdict: report.verdict, digest: report.digest, values: {}, experiment: figuresOf(report) };
  }
  const scenario = await studyScenario(job, () => configuredScenario(job, load));
  // Report only whole percentages, because a message between threads takes as long as dozens of simulation steps.
  let reported = 0;
  const reached = (time: Micros): void => {
    const percent = Math.min(100, Math.floor((100 * time) / scenario.until));
    if (percent > reported) progress((reported = percent) / 100);
  };
  try {
    return await inMacrotask(() => measureScenario(scenario, job, { ...host, reached }));
  } catch (error) {
    throw scenario.file === undefined ? error : locatedInFile(error, scenario.file, null);
  }
}

/** Runs several seeds that are too short to report their progress. */
export async function executeMeasureSeeds(
  { seeds, ...job }: Extract<Job, { kind: 'measure-seeds' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<Measurements[]> {
  const results: Measurements[] = [];
  for (const seed of seeds) results.push(await executeMeasure({ ...job, kind: 'measure', seed }, load, host, () => {}));
  return results;
}

async function loadListed({ target, listedAs }: MeasureJob, load: LoadScenario): ReturnType<LoadScenario> {
  const loaded = await load(target);
  if (loaded.kind === listedAs) return loaded;
  const message = `${loaded.name} is listed under ${listedAs}s, but is not one`;
  throw new UsageError('study', message, `list it under ${loaded.kind}s`);
}

async function configuredScenario(job: MeasureJob, load: LoadScenario): Promise<Scenario> {
  const { target, settings } = job;
  const loaded = (await loadListed(job, load)) as Scenario;
  const scenario = await withLoadedSettings(loaded, settings);
  if (loaded.importedFrom !== undefined && nodesOf(scenario).length > nodesOf(loaded).length) {
    const message = `${target} was imported for ${nodesOf(loaded).length} nodes, so its input says nothing about further ones`;
    throw new UsageError('study', message, 'to sweep `nodes`, name the input under `trace` or `geography`');
  }
  return scenario;
}

/** Runs one seed at one load for `capacity`. */
export async function executeLoadTrial(
  { target, settings, seed }: Extract<Job, { kind: 'load-trial' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<LoadTrial> {
  const loaded = await load(target);
  if (loaded.kind === 'experiment')
    throw new UsageError('capacity', `expected a scenario, got the experiment ${target}`);
  const scenario = await withLoadedSettings(loaded, settings);
  return inMacrotask(() => loadTrial(scenario, { seed, host }));
}

/**
 * Runs a protocol briefly to plan a study: to find the thresholds of its outages, to find its first lasting leader, if it
 * has one, or to test its quorums.
 */
export async function probeProtocol(
  job: Extract<Job, { kind: 'thresholds' | 'first-leader' | 'test-quorums' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<OutageThresholds | number | null | TestedQuorums> {
  if (job.kind === 'thresholds') {
    const loaded = await load(job.target);
    if (loaded.kind === 'experiment') return null;
    const changed = await withLoadedSettings(loaded, job.settings);
    return inMacrotask(() => faultFreeThresholds(changed, { seed: job.seed, host }) ?? null);
  }
  const scenario = await withLoadedSettings((await load(job.target, job.source)) as Scenario, job.settings);
  if (job.kind === 'first-leader') return inMacrotask(() => firstLeaderOf(scenario, { seed: job.seed, host }));
  return inMacrotask(() => testQuorums(new SurvivorTrials(scenario, job, host), job.times));
}

/** Returns the traits of the protocol, or the names of the parts, of one configuration of a study. */
export async function inspectConfiguration(
  job: Extract<Job, { kind: 'protocol-traits' | 'part-names' }>,
  load: LoadScenario,
  host: HostServices,
): Promise<ProtocolTraits | string[]> {
  const { target, settings } = job;
  if (job.kind === 'protocol-traits') {
    const scenario = await withLoadedSettings((await load(target, job.source)) as Scenario, settings);
    return inMacrotask(() => traitsOf(scenario, job.replacesMembers, host));
  }
  const loaded = await load(target);
  return loaded.kind === 'experiment' ? [] : Object.keys((await withLoadedSettings(loaded, settings)).parts ?? {});
}
