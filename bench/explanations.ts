// Counts how often the default report shows the step of a planted bug, and suspects its handler or field:
// `npm run bench -- explanations`.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { decisiveBugStep } from '../analysis/diagnosis/explain/mistake.js';
import { scenarioOf } from '../analysis/diagnosis/repro/run-repro.js';
import { loadScenario } from '../host/input/loading/load.js';
import { loadOnce } from '../host/input/loading/loaded-scenarios.js';
import { inMacrotask } from '../programs/index.js';
import { exitWithUsage, positiveOption, print, progress, settingsOrUsage } from './terminal/command-line.js';
import { decisiveEditStep, editedLibrary, libraryBugsIn, type LibraryBug } from './explanations/library-bugs.js';
import { groupOf, groupOfDraft, groupsNamed, plantedBugsIn, type PlantedBug } from './explanations/planted-bugs.js';
import { scoreOf, type Score, type ScoredSuspect } from './explanations/score.js';
import { shrunkRepro } from './explanations/shrunk-repro.js';
import { witnessRepro } from './explanations/witness-repro.js';

const USAGE = `usage: npm run bench -- explanations [catalogue | library | PROTOCOL | FOLDER …]
  [--only tuning|held-out] [--bug NAME] [--repros .splitbrain/explanations] [--seconds 3] [--json]`;

interface Measurement extends Partial<Score> {
  /** The event at which the failure last needs the bug. Null if no failure that needs it was found. */
  readonly step: number | null;
}

interface Row extends Measurement {
  readonly name: string;
  readonly group: string;
}

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      only: { type: 'string' },
      bug: { type: 'string' },
      repros: { type: 'string', default: '.splitbrain/explanations' },
      seconds: { type: 'string', default: '3' },
      json: { type: 'boolean' },
    },
  });
  const seconds = positiveOption('seconds', values.seconds);
  const groups = groupsNamed(values.only);
  return { ...values, seconds, groups, targets: positionals.length > 0 ? positionals : ['catalogue'] };
});

function groupOfBug(planted: PlantedBug | LibraryBug): ReturnType<typeof groupOf> {
  return ('edit' in planted ? undefined : groupOfDraft(planted)) ?? groupOf(planted);
}

async function measure(planted: PlantedBug | LibraryBug): Promise<Row> {
  const { protocol, bug } = planted;
  const row = { name: `${protocol}:${bug}`, group: groupOfBug(planted) };
  progress(row.name);
  const stem = join(options.repros, row.group, `${protocol}.${bug}`);
  return { ...row, ...(await ('edit' in planted ? measureLibrary(planted, stem) : measureHandlers(planted, stem))) };
}

async function measureHandlers(planted: PlantedBug, stem: string): Promise<Measurement> {
  const found = await shrunkRepro(planted, `${stem}.json`, options.seconds);
  const repro = found ?? (await witnessRepro(planted));
  if (repro === null) return { step: null };
  const scenario = await loadOnce(repro.file ?? repro.scenario, repro.settings ?? {}, loadScenario);
  const { plan: _, ...rest } = repro;
  const step = decisiveBugStep(scenarioOf(scenario, repro), rest, {});
  return { step, ...(step !== null && scoreOf(scenario, repro, step)) };
}

async function measureLibrary(planted: LibraryBug, stem: string): Promise<Measurement> {
  const scenario = await editedLibrary(planted, planted.edit.wrong, stem);
  const repro = await shrunkRepro({ scenarios: [scenario] }, `${stem}.json`, options.seconds);
  if (repro === null) return { step: null };
  const step = await decisiveEditStep(planted, repro, `${stem}.switched`);
  return { step, ...(step !== null && (await inMacrotask(() => scoreOf(scenario, repro, step)))) };
}

function fraction<Item>(items: readonly Item[], isCounted: (item: Item) => boolean | undefined): string {
  const { length } = items.filter(isCounted);
  return `${length} (${Math.round((100 * length) / Math.max(1, items.length))} %)`;
}

function printRow(...cells: readonly (string | number)[]): void {
  print(`| ${cells.join(' | ')} |`);
}

function printHeader(...cells: readonly string[]): void {
  printRow(...cells);
  printRow(...cells.map(() => '---'));
}

function verdictsOf(suspects: readonly ScoredSuspect[]): string[] {
  return [fraction(suspects, ({ isRight }) => isRight), fraction(suspects, ({ isInHandler }) => isInHandler)];
}

function printSummary(group: string, all: readonly Row[]): void {
  const own = all.filter((row) => row.group === group);
  const failed = own.filter(({ step }) => step !== null);
  const firsts = failed.flatMap(({ suspects = [] }) => suspects.find(({ isWeak }) => !isWeak) ?? []);
  const withStep = fraction(failed, ({ hasStep }) => hasStep);
  const withSuspect = fraction(failed, ({ suspects }) => suspects?.some(({ isWeak }) => !isWeak));
  printRow(group, own.length, failed.length, withStep, withSuspect, ...verdictsOf(firsts));
}

function printSizes(group: string, all: readonly Row[]): void {
  const sizes = all.flatMap((row) => (row.group === group && row.sizes !== undefined ? row.sizes : []));
  for (const name of ['steps', 'operations', 'faults'] as const) {
    const counts = sizes.map((size) => size[name]).sort((a, b) => a - b);
    printRow(group, name, ...[0.5, 0.9, 1].map((rank) => counts[Math.ceil(rank * counts.length) - 1] ?? 0));
  }
}

/** A report counts once for each kind, with its first suspect of that kind. */
function printKinds(group: string, all: readonly Row[]): void {
  const firsts = all
    .filter((row) => row.group === group)
    .flatMap(({ suspects = [] }) =>
      Array.from(Map.groupBy(suspects, ({ kind }) => kind).values(), ([first]) => first!),
    );
  const kinds = [...Map.groupBy(firsts, ({ kind }) => kind)].sort(([, a], [, b]) => b.length - a.length);
  for (const [kind, suspects] of kinds) printRow(group, kind, suspects.length, ...verdictsOf(suspects));
}

const rows: Row[] = [];
for (const target of options.targets) {
  const bugs =
    libraryBugsIn(target, options.repros) ??
    (await plantedBugsIn(target).catch((error: Error) => exitWithUsage(`${error.message}\n${USAGE}`)));
  for (const planted of bugs) {
    const isSelected = options.groups.includes(groupOfBug(planted)) && (options.bug ?? planted.bug) === planted.bug;
    if (isSelected) rows.push(await measure(planted));
  }
}
const refuted = rows.flatMap(({ name, falseClaims = [], holes = [] }) => [
  ...falseClaims.map((claim) => `${name}: false: ${claim}`),
  ...holes.map((hole) => `${name}: missing: ${hole}`),
]);
if (refuted.length > 0) process.exitCode = 1;
if (options.json) print(JSON.stringify(rows));
else {
  printHeader('Group', 'Bugs', 'Failures', 'Step in the report', 'With a suspect', 'First is right', 'In the handler');
  for (const group of options.groups) printSummary(group, rows);
  print('');
  printHeader('Group', 'Count', 'Median', '90th percentile', 'Maximum');
  for (const group of options.groups) printSizes(group, rows);
  print('');
  printHeader('Group', 'Kind of suspect', 'Reports', 'Right', 'In the handler');
  for (const group of options.groups) printKinds(group, rows);
  for (const line of refuted) print(line);
}
