import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import { runCampaign } from '../../search/fuzz/campaign.js';
import { addedReport } from '../../report/json/added-report.js';
import { CampaignFile } from '../../node/campaign/campaign-file.js';
import { CampaignFolder } from '../../node/campaign/campaign-folder.js';
import { campaignKey, campaignName, type Shard } from '../../node/campaign/campaign-key.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { whyItFails } from '../../node/campaign/explaining.js';
import { checkFolder } from '../../node/files/files.js';
import { countOption, seedOption, settingOption, shardOption, timeOption, workersOption } from '../options.js';
import type { Settings } from '../../scenarios/index.js';
import { BUG_HELP, withPlantedBug } from '../bug-option.js';
import { fuzzReport } from '../../node/campaign/fuzz-report.js';
import type { FuzzReport } from '../../report/json/campaign-reports.js';
import { ReproFiles, type SavedFailure } from '../../node/campaign/repro-files.js';
import { SeedRunner } from '../../node/campaign/seed-runner.js';
import { shrinkFailures } from '../../node/campaign/shrink-failures.js';
import { addedLines } from '../../report/text/added-lines.js';
import { fuzzProgress, fuzzScreen, shrunkLine } from '../../report/text/fuzz-screen.js';
import { strayScreen } from '../../report/text/runaway-screen.js';
import { label, widthOf } from '../../report/text/layout.js';
import { runScreen, withoutCauses } from '../../report/text/run-screen.js';
import { seedSeries } from '../../node/campaign/seeds.js';
import { rememberFailure } from '../latest-failure.js';

interface FuzzFlags {
  readonly runs?: number;
  readonly time?: number;
  readonly workers: number;
  readonly seed: string;
  readonly set?: Settings;
  readonly bug?: string;
  readonly shard?: Shard;
  readonly out: string;
  readonly resume?: boolean;
  readonly keepGoing?: boolean;
  readonly shrink: boolean;
  readonly yaml?: boolean;
  readonly json?: boolean;
}

const RUNS = 1_000;

export function addFuzz(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('fuzz')
    .summary('search for a failure by injecting random faults')
    .description(
      'Runs a scenario with many seeds on all cores. Each seed enables a random subset of the fault families (a swarm) and injects its own faults. Stops at the first failure, then shrinks and explains it.',
    )
    .argument('<scenario>', 'a scenario name or file')
    .option('-n, --runs <n>', `number of seeds (default: ${FUZZ_RUNS}, or unlimited with --time)`, countOption)
    .option('-t, --time <time>', 'time limit, e.g. 30s or 5m', timeOption)
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option('--shard <i/n>', 'run only shard i of n, to split a campaign across machines', shardOption)
    .option('-o, --out <dir>', 'folder for repros and the campaign state', '.splitbrain')
    .option('--resume', 'continue an interrupted campaign that has the same options')
    .option('-k, --keep-going', 'continue after failures, and group them by cause')
    .option('--no-shrink', 'do not shrink failures')
    .option('--yaml', 'write repros as commented YAML')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain fuzz raft/leader-crash --bug counts-votes-not-voters
  splitbrain fuzz raft/stormy --time 5m --keep-going
  splitbrain fuzz raft/stormy --time 5m --keep-going --resume
  splitbrain fuzz mine.ts --runs 10000 --shard 2/4`,
    )
    .action(async (target: string, flags: FuzzFlags) => {
      if (target === '-')
        throw new UsageError(
          'option',
          'fuzz cannot read its scenario from standard input, because repros must refer to it: pass a name or a file',
        );
      done(await fuzz(target, await withPlantedBug(target, flags), context));
    });
}

async function fuzz(target: string, flags: FuzzFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool } = context;
  checkFolder(flags.out);
  const folder = new CampaignFolder(flags.out, terminal);
  const key = campaignKey(target, flags);
  const file = new CampaignFile(folder, key);
  const from = flags.resume === true ? await file.earlier() : undefined;
  const repros = new ReproFiles(folder, campaignName(key), flags.yaml === true ? '.yaml' : '.json');
  const seeds = new SeedRunner(key, context);
  const limits = {
    runs: flags.runs ?? (flags.time === undefined ? RUNS : Infinity),
    timeMs: flags.time ?? Infinity,
  };
  // Seeds can be slow, so the deadline also cancels batches that are in progress.
  let isLate = false;
  const end = (): void => {
    isLate = true;
    pool.stop();
  };
  const deadline =
    flags.time === undefined ? undefined : setTimeout(end, Math.max(0, flags.time - 1_000 * (from?.seconds ?? 0)));
  const state = await runCampaign(
    {
      workers: Math.min(flags.workers, limits.runs),
      now: () => performance.now(),
      stopped: () => isLate || context.interrupted(),
      run: (some) => seeds.run(some),
    },
    {
      ...seedSeries(flags.seed),
      ...(flags.shard ?? { shard: 0, of: 1 }),
      ...limits,
      failuresMax: flags.keepGoing === true ? Infinity : 1,
      ...(from === undefined ? {} : { from }),
      found: (failure) => void repros.save(failure),
      progress: (now) => {
        file.saveAtTimes(now);
        terminal.progress(fuzzProgress(target, now, limits));
      },
    },
  ).finally(() => clearTimeout(deadline));
  terminal.settle();
  const interrupted = context.interrupted();
  file.save(state, !interrupted);
  const failures = state.failures.map((failure) => repros.save(failure));
  const small = flags.shrink ? await shrinkFailures(failures, repros, flags.workers, context) : new Map<never, never>();
  const report = { ...fuzzReport(key, state, failures, small), interrupted, campaign: file.path };
  const [first] = report.failures;
  if (first !== undefined && (first.small !== undefined || first.unwritten === undefined))
    rememberFailure(first.small?.repro ?? first.repro);
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else await print(report, failures, flags.workers, context);
  if (interrupted) return EXIT.interrupted;
  if (failures.length > 0) return EXIT.violation;
  if (report.verdict === 'undecided') return EXIT.undecided;
  return folder.isComplete ? EXIT.ok : EXIT.usage;
}

async function print(
  report: FuzzReport,
  failures: readonly SavedFailure[],
  workers: number,
  context: CommandContext,
): Promise<void> {
  const { terminal, pool } = context;
  const [first] = report.failures;
  // A failure without a digest comes from a run that never finished, so it cannot be replayed.
  if (first?.digest === null || (first?.unwritten !== undefined && first.small === undefined)) {
    const { seed, property, message, reproduce } = first;
    const violations = [{ property: property!, message: message ?? '' }];
    const what = { kind: 'stray', scenario: report.scenario, seed, verdict: 'violation' } as const;
    const added = addedLines(addedReport(failures[0]!.repro ?? {}), terminal);
    terminal.out(
      `${[strayScreen({ ...what, expected: false, digest: null, violations, reproduce }, terminal), ...added].join('\n')}\n`,
    );
  } else if (first !== undefined) {
    const columns = widthOf(terminal, 4);
    const file = first.small?.repro ?? first.repro;
    const { run } = await pool.run({ kind: 'replay', file, colour: terminal.colour, columns });
    const { small } = first;
    terminal.out(`${runScreen(small === undefined ? run : withoutCauses(run), terminal)}\n`);
    if (small !== undefined) terminal.out(`${shrunkLine(small, first.repro, terminal)}\n`);
    if (small !== undefined && !context.interrupted()) terminal.out(await whyItFails(file, workers, context));
  }
  terminal.out(fuzzScreen(report, terminal, 1));
  if (report.interrupted) terminal.out(label('resume', 'repeat the command with --resume', terminal));
}
