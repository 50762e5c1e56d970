import { extname } from 'node:path';
import { availableParallelism } from 'node:os';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { UsageError } from '../../../base/errors.js';
import type { ExplorationBounds } from '../../../engine/index.js';
import { CAMPAIGN_FOLDER, EXPLORE_MS } from '../../tasks/defaults.js';
import type { ExploreOptions } from '../../tasks/explore/explore.js';
import { chosenScenario, SCENARIO_HELP } from '../chosen-scenario.js';
import { type CommandContext, type TaskFlags, taskOptions } from '../context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { rememberFailure } from '../latest-failure.js';
import {
  BUG_HELP,
  COMMON_OPTIONS,
  countOption,
  memoryOption,
  MORE_OPTIONS,
  settingOption,
  timeOption,
  workersOption,
} from '../options.js';
import { explanationOf } from '../print-failure.js';
import { isScript } from '../../input/files/files.js';

interface ExploreFlags extends TaskFlags<Omit<ExploreOptions, 'bounds' | 'timeMs' | 'memoryBytes'>> {
  readonly bound?: Partial<ExplorationBounds>;
  readonly time?: number;
  readonly memory?: number;
  readonly from?: string;
}

const BOUNDS: readonly (keyof ExplorationBounds)[] = [
  'nodes',
  'clients',
  'requests',
  'attempts',
  'faults',
  'faultKinds',
  'timeouts',
  'messages',
  'ticks',
  'choices',
];

export function addExplore(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('explore')
    .summary('check every order of events within bounds')
    .description(
      "Runs a scenario's handlers through every order of deliveries, timeouts, losses and crashes within bounds. Without --bound, it raises the bounds step by step while time remains, reports the largest that it completed, and then makes longer random runs at the scenario's real size.",
    )
    .argument('[scenario]', `${SCENARIO_HELP}; or a script to continue`)
    .optionsGroup(COMMON_OPTIONS)
    .option('-t, --time <time>', `time limit, e.g. 10s or 5m (default: ${EXPLORE_MS / 1_000}s)`, timeOption)
    .option('--bound <name=value>', `search exactly these bounds (repeatable): ${BOUNDS.join(', ')}`, boundOption)
    .option('--set <key=value>', 'override a scenario field (repeatable)', settingOption)
    .option('-b, --bug <name>', BUG_HELP)
    .option('--keep-going', 'continue after a violation, and list each distinct one once')
    .option('--no-deadlock', 'allow a request to remain unanswered, and search past it')
    .option('--json', 'print the result as JSON')
    .optionsGroup(MORE_OPTIONS)
    .option('--memory <size>', 'memory limit, e.g. 512MB (default: 1GB)', memoryOption)
    .option('--states <n>', 'limit on the number of distinct states', countOption)
    .option('-w, --workers <n>', 'number of worker threads', workersOption, availableParallelism())
    .option('--depth-first', 'use less memory, on one thread; a counterexample may be longer')
    .option('--no-symmetry', 'do not merge states that differ only in the names of symmetric nodes')
    .option('--no-partial-order', 'do not skip equivalent orders of steps')
    .addOption(
      new Option('--from <repro>', 'search the continuations of a repro or a script').conflicts(['set', 'bug']),
    )
    .option('--at <event>', 'with --from, the event after which the search begins', countOption)
    .option('-o, --out <dir>', 'folder for repros and checkpoints', CAMPAIGN_FOLDER)
    .option('--resume', 'continue an unfinished search that has the same options')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain explore two-phase-commit/happy-path
  splitbrain explore raft/happy-path --bug forgets-vote
  splitbrain explore mine.ts --bound requests=3 --bound faultKinds=crash,lose --time 10m
  splitbrain explore --from .splitbrain/mine-ts-17.json --at 120`,
    )
    .action(async (name: string | undefined, flags: ExploreFlags) => {
      const scenario =
        name === undefined ? undefined : await chosenScenario(name, 'explore', flags.bug, context.terminal);
      done(await runExplore(targetOf(scenario, flags), flags, context));
    });
}

/** Parses one `--bound name=value` option and merges it into the earlier ones. The model checks the ranges. */
function boundOption(text: string, before: Partial<ExplorationBounds> = {}): Partial<ExplorationBounds> {
  const [, name = '', value = ''] = /^(.*?)=(.*)$/.exec(text) ?? [];
  if (!BOUNDS.some((known) => known === name))
    throw new InvalidArgumentError(`expected name=value with one of ${BOUNDS.join(', ')}, got ${JSON.stringify(text)}`);
  if (name === 'faultKinds') return { ...before, [name]: value.split(',') } as Partial<ExplorationBounds>;
  if (!/^(\d{1,6}|unlimited)$/.test(value))
    throw new InvalidArgumentError(`expected a whole number or "unlimited" for ${name}, got ${JSON.stringify(value)}`);
  return { ...before, [name]: value === 'unlimited' ? Infinity : Number(value) };
}

function targetOf(scenario: string | undefined, { from, at }: ExploreFlags): string {
  if (!isScript(from ?? scenario ?? '') && (from === undefined) !== (at === undefined))
    throw new UsageError(
      'option',
      '--from and --at need each other',
      'to find an event number, run `splitbrain open REPRO` and select a step: #120 means --at 120',
    );
  if ((scenario === undefined) === (from === undefined))
    throw new UsageError('option', 'expected either a scenario or --from REPRO', 'see: splitbrain explore --help');
  return scenario ?? from!;
}

async function runExplore(target: string, flags: ExploreFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const { bound, time, memory, workers, json, from: _, ...given } = flags;
  const { explore } = await import('../../tasks/explore/explore.js');
  const report = await explore(target, {
    ...given,
    ...(bound !== undefined && { bounds: bound }),
    ...(time !== undefined && { timeMs: time }),
    ...(memory !== undefined && { memoryBytes: memory }),
    ...taskOptions(context, workers),
  });
  const { counterexample } = report;
  const failing = counterexample?.small ?? counterexample?.repro;
  if (failing !== undefined) rememberFailure(failing);
  if (json === true) terminal.out(JSON.stringify(report, null, 2));
  else {
    const { exploreScreen } = await import('../../../analysis/report/text/explore-screen.js');
    // Catalogue names have no file extension.
    terminal.out(exploreScreen(report, terminal, extname(target) === ''));
    const explanation = failing === undefined ? null : await explanationOf(failing, { workers }, context);
    const { briefStoryLines } = await import('../../../analysis/report/text/explain-screen.js');
    if (explanation !== null) terminal.out(['', ...briefStoryLines(explanation, terminal)].join('\n'));
  }
  return context.signal.aborted ? EXIT.interrupted : EXIT[report.verdict];
}
