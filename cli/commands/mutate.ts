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

/** A file, or one of its lines. */
interface Place {
  readonly file: string;
  readonly line: number | null;
}

const SEEDS = 6;

export function addMutate(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('mutate')
    .summary('find protocol code that no scenario tests')
    .description(
      'Alters the code of a protocol, one place at a time, and fuzzes each mutant. A mutant that no run minds shows a line that nothing tests.',
    )
    .argument('<protocol...>', 'a protocol of the catalogue (in a checkout), or files that export scenarios')
    .option('--only <file[:line]>', 'only this file, or line; may be given again', placeOption)
    .option('--kinds <names>', `only some alterations: ${Object.keys(KINDS).join(',')}`, kindsOption)
    .option('-n, --seeds <n>', 'how many seeds of each scenario a survivor has seen', countOption, SEEDS)
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('--json', 'print one JSON value')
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
  if (chosen.length === 0) throw new UsageError('mutate', 'there is nothing to alter', 'see --only and --kinds');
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
    terminal.err(`  Mutants tell nothing before it passes: splitbrain fuzz ${scenario} --seed ${seed}`);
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

/** `election.ts` stands for `protocols/raft/election.ts`. */
function isEndOf(file: string, asked: string): boolean {
  return file === asked || file.endsWith(`/${asked}`);
}

function placeOption(text: string, before: readonly Place[] = []): readonly Place[] {
  const [, file = '', line] = /^(.+?)(?::(\d+))?(?::\d+)?$/.exec(text) ?? [];
  if (file === '') throw new InvalidArgumentError(`${JSON.stringify(text)} (a file, or file:line, was expected).`);
  return [...before, { file: shown(file), line: line === undefined ? null : Number(line) }];
}

function kindsOption(text: string): readonly Kind[] {
  const kinds = text.split(',');
  const unknown = kinds.find((kind) => !Object.hasOwn(KINDS, kind));
  if (unknown === undefined) return kinds as Kind[];
  throw new InvalidArgumentError(`${JSON.stringify(unknown)} (some of ${Object.keys(KINDS).join(',')} were expected).`);
}
