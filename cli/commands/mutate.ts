import { availableParallelism } from 'node:os';
import { InvalidArgumentError, type Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { shown } from '../../node/files/files.js';
import { KINDS, type Kind, type Mutant } from '../../search/mutate/mutant.js';
import type { MutateReport } from '../../report/json/mutate-report.js';
import { countOption, workersOption } from '../options.js';

interface MutateFlags {
  readonly only?: readonly Place[];
  readonly kinds?: readonly Kind[];
  readonly seeds: number;
  readonly workers: number;
  readonly json?: boolean;
}

/** A file, or one line in it. */
interface Place {
  readonly file: string;
  readonly line: number | null;
}

const SEEDS = 6;

export function addMutate(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('mutate')
    .summary('find untested protocol code with mutation testing')
    .description(
      "Makes one small change at a time to a protocol's code, and fuzzes each mutant. A mutant that survives points to a line that no scenario tests.",
    )
    .argument('<protocol...>', 'files that export scenarios, or a catalogue protocol (needs a checkout of splitbrain)')
    .option('--only <file[:line]>', 'mutate only this file or line (repeatable)', placeOption)
    .option('--kinds <names>', `apply only these kinds of mutation: ${Object.keys(KINDS).join(',')}`, kindsOption)
    .option('-n, --seeds <n>', 'seeds per scenario that a mutant must survive', countOption, SEEDS)
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
Examples:
  splitbrain mutate my-protocol/scenario.ts
  splitbrain mutate raft --only protocols/raft/election.ts --kinds compare,skip`,
    )
    .action(async (targets: string[], flags: MutateFlags) => {
      done(await mutate(targets, flags, context));
    });
}

async function mutate(targets: readonly string[], flags: MutateFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, pool, interrupted } = context;
  const begun = performance.now();
  const { Explanations } = await import('../../node/mutate/explanations.js');
  const { huntMutants, NotClean } = await import('../../node/mutate/hunt.js');
  terminal.progress(`${targets.join(' ')}   loading`);
  const list = await pool.run({ kind: 'mutants', targets });
  const explanations = Explanations.of(list.mutants);
  const chosen = list.mutants.flatMap((mutant, i) => (isChosen(mutant, flags) ? [i] : []));
  if (chosen.length === 0) throw new UsageError('mutate', 'no code to mutate', 'check --only and --kinds');
  const { workers, seeds } = flags;
  const progress = (tried: number, killed: number): void =>
    terminal.progress(`${targets.join(' ')}   ${tried} of ${chosen.length} mutants   ${killed} killed`);
  const found = await huntMutants(list, { targets, workers, seeds, chosen, progress }, context).catch(
    (error: unknown) => {
      if (error instanceof NotClean) return error;
      throw error;
    },
  );
  if (found instanceof NotClean) {
    const { scenario, seed } = found.killer;
    terminal.err(`${terminal.paint('red', '✗')} ${found.message}`);
    terminal.err(`  Fix this failure before testing mutants: splitbrain fuzz ${scenario} --seed ${seed}`);
    return EXIT.violation;
  }
  const mutants = found.fates.map(({ mutant, fate, by }) => {
    const { functions: _functions, ...shownMutant } = mutant;
    return { ...shownMutant, fate, by, why: fate === 'killed' ? null : explanations.whyOf(mutant) };
  });
  const survivors = mutants.filter(({ fate }) => fate !== 'killed' && fate !== 'open');
  const surviving = survivors.filter(({ why }) => why === null).length;
  const isWhole = flags.only === undefined && flags.kinds === undefined;
  const report: MutateReport = {
    targets,
    scenarios: list.scenarios.map(({ name }) => name),
    seeds,
    total: mutants.length,
    killed: mutants.filter(({ fate }) => fate === 'killed').length,
    explained: survivors.length - surviving,
    surviving,
    mutants,
    stale: explanations.stale(found.fates, isWhole),
    runs: found.runs,
    seconds: (performance.now() - begun) / 1_000,
    interrupted: interrupted(),
  };
  const { mutateScreen } = await import('../../report/text/mutate-screen.js');
  terminal.out(flags.json === true ? JSON.stringify(report, null, 2) : mutateScreen(report, terminal));
  if (report.interrupted) return EXIT.interrupted;
  return surviving > 0 || report.stale.length > 0 ? EXIT.violation : EXIT.ok;
}

function isChosen({ file, line, kind }: Mutant, { only, kinds }: MutateFlags): boolean {
  const isPlace = only?.some((place) => isEndOf(file, place.file) && (place.line ?? line) === line) ?? true;
  return isPlace && (kinds?.includes(kind) ?? true);
}

/** Matches a path suffix, so that `election.ts` selects `protocols/raft/election.ts`. */
function isEndOf(file: string, asked: string): boolean {
  return file === asked || file.endsWith(`/${asked}`);
}

function placeOption(text: string, before: readonly Place[] = []): readonly Place[] {
  const [, file = '', line] = /^(.+?)(?::(\d+))?(?::\d+)?$/.exec(text) ?? [];
  if (file === '') throw new InvalidArgumentError(`expected file or file:line, got ${JSON.stringify(text)}`);
  return [...before, { file: shown(file), line: line === undefined ? null : Number(line) }];
}

function kindsOption(text: string): readonly Kind[] {
  const kinds = text.split(',');
  const unknown = kinds.find((kind) => !Object.hasOwn(KINDS, kind));
  if (unknown === undefined) return kinds as Kind[];
  throw new InvalidArgumentError(`expected one or more of ${Object.keys(KINDS).join(',')}, got ${JSON.stringify(unknown)}`);
}
