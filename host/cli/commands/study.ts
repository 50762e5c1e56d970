import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { StudyResult } from '../../tasks/study/run-study.js';
import { taskOptions, withPool, type CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { POOL_HELP, workersOption } from '../options.js';

interface StudyFlags {
  readonly out?: string;
  readonly workers: number;
  readonly pool?: string;
  readonly full?: boolean;
  readonly json?: boolean;
}

export function addStudy(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  const { terminal } = context;
  program
    .command('study')
    .summary('run a parameter sweep or reproduce published results')
    .description(
      'Runs scenarios with every combination of settings, using many seeds for each. A study can also replay a failure trace on several protocols, or include experiments. Writes tables with confidence intervals, SVG figures, a manifest and a page. Warns if the configurations had different offered loads. An interrupted study resumes where it stopped. Exits with status 1 if an experiment has a metric that is out of tolerance. A run that hangs or fails is reported, makes the exit status nonzero, and is tried again on resume.',
    )
    .argument(
      '<study>',
      'a YAML file with the keys name, scenarios (or protocols with a trace or a geography, and placement, replacement, clients and network), set, experiments, seeds, metrics, timeUntil, outageAfter, skipSteady, warnAboutLoad and include',
    )
    .option('-o, --out <folder>', 'output folder (default: the file name without its extension)')
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--pool <url>', POOL_HELP)
    .option('--full', 'print every table with its legend, and every warning')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Example, fleet.yaml:
  name: Three or five replicas, with and without replacement
  trace: { file: failures.csv, fleetSize: 1000 }
  protocols: [raft]
  placement: random
  replacement: { after: 1h, copy: 30min }
  set: { nodes: [3, 5], replacement.after: [never, 1h] }
  seeds: 5

Example, loss.yaml:
  name: What loss costs
  scenarios: [raft/happy-path, abd/happy-path]
  set: { network.loss: [0, 0.05, 0.1], until: 4s, clients.stop: 4s }
  seeds: 20

Example, failover.yaml:
  name: Time until a new leader
  scenarios: [raft/leader-crash]
  timeUntil:
    new leader: { mark: became-leader, after: crash }

Example, published.yaml:
  name: Published figures, measured again
  experiments: [quorum/pbs, { name: raft/election-times, set: { runs: 200 } }]
  seeds: 5`,
    )
    .action(async (file: string, { full, json, pool, workers, ...flags }: StudyFlags) => {
      const { runStudy } = await import('../../tasks/study/run-study.js');
      const { studyScreen } = await import('./study-screen.js');
      const result = await withPool(pool, context, (pooled) =>
        runStudy(file, { ...flags, ...taskOptions(pooled, workers) }),
      );
      terminal.out(json === true ? JSON.stringify(result, null, 2) : studyScreen(result, terminal, full));
      done(statusOf(result));
    });
}

function statusOf(result: StudyResult): ExitCode {
  if (result.interrupted) return EXIT.interrupted;
  if (result.verdict === 'violation') return EXIT.violation;
  const causes = new Set(result.failures.map(({ cause }) => cause));
  if (causes.has('internal')) return EXIT.internal;
  return causes.size > 0 ? EXIT.usage : EXIT[result.verdict];
}
