import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { UsageError } from '../../engine/errors.js';
import type { ZooFinding } from '../../search/fuzz/zoo.js';
import { nearest } from '../../scenarios/schema/nearest.js';
import type { CommandContext } from '../../node/context.js';
import { EXIT, type ExitCode } from '../exit.js';
import { countOption, seedOption, workersOption } from '../options.js';
import { zooMarkdown, zooScreen } from '../../report/text/zoo-screen.js';
import { counted } from '../../report/text/layout.js';
import { seedsFrom } from '../../node/campaign/seeds.js';
import { SHRINK_RUNS } from '../../node/campaign/shrinking.js';
import type { ZooReport, ZooRow } from '../../report/json/zoo-report.js';
import { isWrong } from '../../report/json/zoo-verdict.js';

interface ZooFlags {
  readonly budget: number;
  readonly campaigns: number;
  readonly seed: string;
  readonly workers: number;
  readonly shrink: boolean;
  readonly markdown?: boolean;
  readonly json?: boolean;
}

/** A protocol with one of its planted bugs, or with none. */
type Specimen = Pick<ZooRow, 'protocol' | 'bug'>;

const BUDGET = 40;
const CAMPAIGNS = 5;

export function addZoo(program: Command, context: CommandContext, done: (code: ExitCode) => void): void {
  program
    .command('zoo')
    .summary('measure how quickly fuzzing finds each planted bug')
    .description(
      "Fuzzes each planted bug with its protocol's storms, and each protocol without bugs as a control. Reports how many seeds it takes " +
        'to find a failure, which property is violated, and how far the failure shrinks.',
    )
    .argument('[name...]', 'protocols or planted bugs to test (default: all, which is slow)')
    .option('-n, --budget <seeds>', 'seeds per campaign', countOption, BUDGET)
    .option('-c, --campaigns <n>', 'campaigns per bug; the median is reported', countOption, CAMPAIGNS)
    .option('-s, --seed <seed>', 'first seed', seedOption, '1')
    .option('-w, --workers <n>', 'threads', workersOption, availableParallelism())
    .option('--no-shrink', 'do not shrink failures')
    .option('--markdown', 'print a Markdown table')
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  splitbrain zoo abd\n  splitbrain zoo counts-votes-not-voters --budget 200 --no-shrink',
    )
    .action(async (names: string[], flags: ZooFlags) => {
      done(await zoo(await chosen(names), flags, context));
    });
}

async function chosen(names: readonly string[]): Promise<readonly Specimen[]> {
  const { protocols } = await import('../../scenarios/registry.js');
  const all = protocols.flatMap(({ name: protocol, bugs }) => {
    const planted = Object.keys(bugs);
    return planted.length === 0 ? [] : [null, ...planted].map((bug) => ({ protocol, bug }));
  });
  for (const name of names) {
    if (all.some(({ protocol, bug }) => protocol === name || bug === name)) continue;
    const known = [...new Set(all.map(({ protocol, bug }) => bug ?? protocol))];
    throw new UsageError(
      'unknown-bug',
      `${JSON.stringify(name)} is neither a planted bug nor a protocol that has planted bugs`,
      nearest(name, known),
    );
  }
  return all.filter(
    ({ protocol, bug }) => names.length === 0 || names.some((name) => protocol === name || bug === name),
  );
}

async function zoo(specimens: readonly Specimen[], flags: ZooFlags, context: CommandContext): Promise<ExitCode> {
  const { terminal, interrupted } = context;
  const begun = performance.now();
  const rows = await examineAll(specimens, flags, context);
  terminal.settle();
  const { budget, campaigns } = flags;
  const seconds = (performance.now() - begun) / 1_000;
  const report: ZooReport = { rows, budget, campaigns, seconds, interrupted: interrupted() };
  if (flags.json === true) terminal.out(JSON.stringify(report, null, 2));
  else terminal.out(flags.markdown === true ? zooMarkdown(report) : zooScreen(report, specimens.length, terminal));
  if (interrupted()) return EXIT.interrupted;
  if (rows.some(isWrong)) return EXIT.violation;
  return rows.some(({ bug, undecided }) => bug === null && undecided > 0) ? EXIT.undecided : EXIT.ok;
}

async function examineAll(
  specimens: readonly Specimen[],
  flags: ZooFlags,
  { pool, terminal, interrupted }: CommandContext,
): Promise<readonly ZooRow[]> {
  const { budget, campaigns, seed, workers, shrink } = flags;
  const seeds = seedsFrom(seed, budget * campaigns);
  const series = Array.from({ length: campaigns }, (_, i) => seeds.slice(i * budget, (i + 1) * budget));
  const rows: ZooRow[] = [];
  let [next, finished] = [0, 0];
  const work = async (): Promise<void> => {
    while (next < specimens.length && !interrupted()) {
      const at = next++;
      const specimen = specimens[at]!;
      const finding = await pool.run(
        { kind: 'zoo', ...specimen, campaigns: series, shrinkRuns: shrink ? SHRINK_RUNS : 0 },
        (done) =>
          terminal.progress(
            `zoo   ${finished} of ${specimens.length}   ${nameOf(specimen)}, ${counted(done ?? 0, 'seed')}`,
          ),
      );
      finished++;
      // There is no result if the job was cancelled before its first campaign finished.
      if (finding.campaigns.length > 0) rows[at] = rowOf(specimen, finding);
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return rows.filter((row) => row !== undefined);
}

function nameOf({ protocol, bug }: Specimen): string {
  return bug === null ? `${protocol} without bugs` : `${protocol} ${bug}`;
}

function rowOf(specimen: Specimen, { campaigns, undecided, failure }: ZooFinding): ZooRow {
  const sorted = campaigns.toSorted((a, b) => (a.seeds ?? Infinity) - (b.seeds ?? Infinity) || a.seconds - b.seconds);
  const median = sorted[campaigns.length >> 1]!;
  const { scenario, seed, property, says, sizeBefore, sizeAfter, withoutBug } = failure ?? {};
  return {
    ...specimen,
    found: campaigns.some(({ seeds }) => seeds !== null),
    seedsMedian: median.seeds,
    secondsMedian: median.seeds === null ? null : median.seconds,
    campaigns,
    undecided,
    scenario: scenario ?? null,
    seed: seed ?? null,
    property: property ?? null,
    says: says ?? null,
    sizeBefore: sizeBefore ?? null,
    sizeAfter: sizeAfter ?? null,
    withoutBug: withoutBug ?? false,
  };
}
