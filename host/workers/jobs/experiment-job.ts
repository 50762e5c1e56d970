import { UsageError } from '../../../engine/index.js';
import type { ExperimentRunReport } from '../../../analysis/report/json/reports.js';
import { commandLine } from '../../../analysis/report/reproduce.js';
import { readSettings } from '../../../harness/experiment/read-settings.js';
import type { Experiment } from '../../../harness/index.js';
import { writeOutput } from '../../output/write-output.js';
import type { Job } from '../pool/jobs.js';
import { loadProtocol } from '../../input/loading/setting-protocols.js';

type RunJob = Extract<Job, { kind: 'run' }>;

/** Runs an experiment, writes its page if the job asks for one, and returns the report. */
export async function executeExperiment(
  experiment: Experiment,
  job: RunJob,
  progress: (done: number) => void,
): Promise<ExperimentRunReport> {
  checkFlags(experiment, job);
  const { protocol: named, ...ofExperiment } = job.settings;
  const { settings, parameters } = readSettings(experiment, ofExperiment);
  const context = { seed: job.seed, settings, parameters, progress };
  const protocol = named === undefined ? undefined : await loadProtocol(named);
  const results =
    protocol === undefined
      ? experiment.run(context)
      : (await import('./experiment-protocol.js')).runWithProtocol(experiment, context, protocol);
  const holds = results.comparisons.every((comparison) => comparison.holds);
  const report: ExperimentRunReport = {
    kind: 'experiment',
    scenario: experiment.name,
    summary: experiment.summary,
    source: experiment.source,
    protocol: (protocol ?? experiment.protocol).name,
    seed: job.seed,
    verdict: holds ? 'ok' : 'violation',
    expected: holds,
    settings,
    ...results,
    reproduce: commandLine('run', job.target, job.seed, job.settings),
  };
  if (job.htmlFile === undefined) return report;
  const { experimentPage } = await import('../../../analysis/report/html/pages/experiment-page.js');
  try {
    writeOutput(job.htmlFile, [experimentPage(report, experiment)], { kind: 'run page' });
    return { ...report, files: [job.htmlFile] };
  } catch (error) {
    // A write error must not lose the result, which may have taken a long time to compute.
    if (!(error instanceof UsageError)) throw error;
    process.stderr.write(`splitbrain: ${error.message}\n`);
    return { ...report, notWritten: [error.message] };
  }
}

function checkFlags({ name }: Experiment, job: RunJob): void {
  if (job.bug !== undefined)
    throw new UsageError('experiment-bug', `${name} is an experiment, so it does not accept --bug`);
  if (job.online === true)
    throw new UsageError('experiment-online', `${name} is an experiment, so it does not accept --online`);
  if (job.skipsSteady === true)
    throw new UsageError('option', `${name} is an experiment, so it does not accept --skip-steady`);
  if ((job.traceFile ?? job.historyFile ?? job.evidenceFile) !== undefined) {
    throw new UsageError(
      'experiment-output',
      `${name} is an experiment with many runs, so it has no single trace or history to write`,
      '--html writes a page with its plots and tables',
    );
  }
}
