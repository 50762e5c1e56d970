import type { Command } from 'commander';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { readText, shown } from '../../node/files/files.js';

interface StudyFlags {
  readonly out?: string;
}

export function addStudy(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  const { terminal } = context;
  program
    .command('study')
    .summary('run a parameter sweep or reproduce published results')
    .description(
      'Runs scenarios with every combination of settings, and experiments, each with many seeds. Writes tables with confidence intervals, a manifest and a page of plots. An interrupted study resumes where it stopped. Exits with status 1 if a metric of an experiment is out of tolerance.',
    )
    .argument('<study>', 'a YAML file with the keys name, scenarios, set, experiments and seeds')
    .option('-o, --out <folder>', 'output folder (default: the file name without its extension)')
    .addHelpText(
      'after',
      `
Example, loss.yaml:
  name: What loss costs
  scenarios: [raft/happy-path, abd/happy-path]
  set: { network.loss: [0, 0.05, 0.1] }
  seeds: 20

Example, published.yaml:
  name: Published figures, measured again
  experiments: [quorum/pbs, { name: raft/election-times, set: { runs: 200 } }]
  seeds: 5`,
    )
    .action(async (file: string, flags: StudyFlags) => {
      const { readStudy } = await import('../../node/study/plan.js');
      const { runStudy } = await import('../../node/study/run-study.js');
      const { studyScreen } = await import('./study-screen.js');
      const text = readText(file);
      const study = readStudy(text, shown(file));
      const folder = flags.out ?? file.replace(/\.\w+$/, '');
      const results = await runStudy(study, text, folder === file ? `${file}-results` : folder, context);
      terminal.out(studyScreen(study, results));
      const holds = results.figures.every(({ rows }) => rows.every((row) => row.holds));
      done(results.files === null ? EXIT.interrupted : holds ? EXIT.ok : EXIT.violation);
    });
}
