import type { Command } from 'commander';
import { legible } from '../../../checkers/report/legible.js';
import { seedsFrom } from '../../tasks/campaign/seeds.js';
import { standardInput } from '../../input/files/text-stream.js';
import { withPlantedBug } from '../../input/loading/planted-bug.js';
import { RunawayHandler } from '../../workers/pool/executor.js';
import type { VerifyReport } from '../../../analysis/report/json/reports.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import type { Settings } from '../../../harness/index.js';
import { chosenScenario, SCENARIO_HELP } from '../chosen-scenario.js';
import type { CommandContext } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { BUG_HELP, seedOption, seedsOption, settingOption } from '../options.js';
import { evidenceOf, merge, type Evidence } from '../../../harness/verdict/evidence.js';
import { gapFinding, VIOLATION } from '../../../harness/verdict/finding.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../../../harness/verdict/outcome.js';
import type { JobResults } from '../../workers/pool/jobs.js';

interface VerifyFlags {
  readonly seed: string;
  readonly seeds: number;
  readonly set?: Settings;
  readonly bug?: string;
  readonly json?: boolean;
}

export function addVerify(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('verify')
    .summary('detect nondeterminism in protocol code')
    .description(
      'Runs a scenario three times (twice as usual, and once while recording every state), and fails if a run depends on the real clock or on ambient randomness. Your own handlers also run with a new instance of their modules for each node and restart, which reveals state outside the nodes. Prints the digest if the runs are identical, and otherwise the first event that differs.',
    )
    .argument('<scenario>', SCENARIO_HELP)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-n, --seeds <n>', 'number of seeds', seedsOption, 3)
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain verify raft/stormy --seeds 20
  splitbrain verify my-protocol/scenario.ts`,
    )
    .action(async (name: string, asked: VerifyFlags) => {
      const target = await chosenScenario(name, 'fuzz', asked.bug, context.terminal);
      const flags = await withPlantedBug(target, asked);
      const { terminal, pool } = context;
      const results: JobResults['verify'][] = [];
      const bug = flags.bug === undefined ? {} : { bug: flags.bug };
      const source = target === '-' ? { source: (await standardInput()).join('') } : {};
      const seeds = flags.seeds === 1 ? [flags.seed] : seedsFrom(flags.seed, flags.seeds);
      for (const seed of seeds) {
        const watched = pool.submit({ kind: 'verify', target, ...source, settings: flags.set ?? {}, seed, ...bug });
        results.push(await watched.catch((error: unknown) => runawayVerifyReport(error, target, seed)));
        terminal.progress(`${target}   ${results.length} of ${flags.seeds} seeds`);
      }
      terminal.settle();
      const { verdict, whyUndecided } = outcomeFields(
        outcomeOf(results.map(evidenceOfVerified).reduce(merge), ONE_RUN),
      );
      // One seed in which a written fault takes effect is enough, so only all seeds together can lack it.
      const isOfAll = whyUndecided !== undefined && results.every(({ undecided }) => undecided === undefined);
      const reports = results.map(({ checks: _, ...report }) =>
        isOfAll ? { ...report, undecided: whyUndecided } : report,
      );
      const differences = reports.filter(({ same }) => !same);
      if (flags.json === true)
        terminal.out(
          JSON.stringify({ scenario: target, verdict, runs: reports.length, differences, reports }, null, 2),
        );
      else for (const report of legibleReport(reports)) terminal.out(verifyLine(report, target, terminal));
      done(EXIT[verdict]);
    });
}

function evidenceOfVerified({ same, violation, undecided, checks }: JobResults['verify']): Evidence {
  const found = evidenceOf(
    (!same || violation !== undefined) && VIOLATION,
    undecided !== undefined && gapFinding('unfinished', undecided),
  );
  return { ...found, runs: 1, checks };
}

function verifyLine(report: VerifyReport, target: string, { paint }: CommandContext['terminal']): string {
  const { seed, digest, events, same, difference, violation, undecided, notChecked } = report;
  const about = `${paint('bold', legible(target))}   seed ${seed}`;
  if (!same) return `${paint('red', '✗')} ${about}   ${difference}`;
  if (violation !== undefined) return `${paint('red', '✗')} ${about}   identical in all three runs, but ${violation}`;
  if (undecided !== undefined) return `${paint('magenta', '?')} ${about}   undecided: ${undecided}`;
  const gap = notChecked === undefined ? '' : `\n  not checked: state outside the nodes, because ${notChecked}`;
  return `${paint('green', '✓')} ${about}   ${events} events, digest ${digest}, identical in all three runs${gap}`;
}

function runawayVerifyReport(error: unknown, scenario: string, seed: string): JobResults['verify'] {
  if (!(error instanceof RunawayHandler)) throw error;
  return { scenario, seed, digest: null, events: 0, same: false, difference: error.message, checks: [] };
}
