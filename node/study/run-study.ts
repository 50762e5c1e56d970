import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import { VERSION } from '../../scenarios/version.js';
import { configurationText } from '../../report/html/configuration-text.js';
import type { FigureTable } from '../../report/html/figures.js';
import { codeVersion } from '../loading/code-version.js';
import type { CommandContext } from '../context.js';
import { readText, shown, writeWhole } from '../files/files.js';
import type { ExperimentRunReport, RunReport } from '../../report/json/reports.js';
import { figuresCsv, figuresOf, sumUpFigures } from './figures.js';
import type { Measured } from './measured.js';
import type { Configuration, Study } from './plan.js';
import { measure, METRICS, runsCsv, sumUp, tableCsv, type Summed } from './results.js';

/** Each result is appended to this file immediately, so that an interrupted study can resume. */
const RUNS = 'runs.jsonl';

export interface StudyDone {
  readonly summed: readonly Summed[];
  readonly figures: readonly FigureTable[];
  /** Runs that were there already. */
  readonly resumed: number;
  /** Null if it was interrupted. */
  readonly files: readonly string[] | null;
}

/** Makes the runs that a study still lacks, and writes its table, its runs, a manifest and a page of plots. */
export async function runStudy(
  study: Study,
  text: string,
  folder: string,
  context: CommandContext,
): Promise<StudyDone> {
  const inputs = inputsOf(study, text);
  setAsideOtherBuild(folder, inputs, context.terminal);
  const measured = resume(folder, inputs, study);
  const resumed = measured.length;
  const known = new Set(measured.map(({ configuration, seed }) => `${configuration}/${seed}`));
  const missing = study.configurations.flatMap((_, configuration) =>
    Array.from({ length: study.seeds }, (__, place) => ({ configuration, seed: place + 1 })).filter(
      ({ seed }) => !known.has(`${configuration}/${seed}`),
    ),
  );
  const { terminal, pool, interrupted } = context;
  const planned = study.configurations.length * study.seeds;
  /** The completed fraction of each run in progress. */
  const shares = new Map<string, number>();
  const tell = (): void => {
    const done = [...shares.values()].reduce((sum, share) => sum + share, measured.length);
    terminal.progress(`${measured.length} of ${planned} runs   ${Math.floor((100 * done) / planned)} %`);
  };
  const work = async (): Promise<void> => {
    for (let next = missing.shift(); next !== undefined && !interrupted(); next = missing.shift()) {
      const { configuration, seed } = next;
      const run = `${configuration}/${seed}`;
      const { kind, scenario, settings } = study.configurations[configuration]!;
      const shape = { colour: false, columns: 80 };
      const job = { kind: 'run', target: scenario, settings, seed: String(seed), ...shape } as const;
      const report = await pool.run(job, (share) => {
        shares.set(run, share ?? 0);
        tell();
      });
      const one: Measured = { configuration, seed, ...measuredIn(report, kind) };
      appendFileSync(join(folder, RUNS), `${lineOf(study, one)}\n`);
      measured.push(one);
      shares.delete(run);
      tell();
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  terminal.settle();
  // Jobs finish in any order.
  measured.sort((a, b) => a.configuration - b.configuration || a.seed - b.seed);
  const results = { summed: sumUp(study, measured), figures: sumUpFigures(study, measured) };
  const files = interrupted() ? null : await writeResults(study, inputs, folder, measured, results);
  return { ...results, resumed, files };
}

function measuredIn(
  report: RunReport | ExperimentRunReport,
  kind: Configuration['kind'],
): Pick<Measured, 'verdict' | 'digest' | 'values' | 'experiment'> {
  const { scenario, verdict, digest } = report;
  if (report.kind !== kind) throw new UsageError('study', `${scenario} is listed under ${kind}s, but is not one`, `list it under ${report.kind}s`);
  return report.kind === 'experiment'
    ? { verdict, digest, values: {}, experiment: figuresOf(report) }
    : { verdict, digest, values: measure(report) };
}

interface Inputs {
  readonly version: string;
  /** Identifies the build of splitbrain, even within one version. */
  readonly build: string;
  readonly node: string;
  /** SHA-256 hashes of the study file and of any scenario files. */
  readonly checksums: Readonly<Record<string, string>>;
}

function inputsOf({ name, configurations }: Study, text: string): Inputs {
  const files = [...new Set(configurations.map(({ scenario }) => scenario))].flatMap((scenario) => {
    const version = codeVersion(scenario);
    return version === undefined ? [] : [[shown(scenario), version] as const];
  });
  const own = createHash('sha256').update(text).digest('hex');
  return {
    version: VERSION,
    build: buildOfOurs(),
    node: process.version,
    checksums: { [name]: own, ...Object.fromEntries(files) },
  };
}

/** Hashes the names of the bundle's chunks, each of which contains a hash of its code. */
function buildOfOurs(): string {
  const names = readdirSync(new URL('../chunks/', import.meta.url)).filter((name) => name.endsWith('.js'));
  return createHash('sha256').update(names.sort().join()).digest('hex').slice(0, 16);
}

/** Serializes a run with its configuration spelled out, so that settings and seeds can be added to a study later. */
function lineOf({ configurations }: Study, { configuration, ...rest }: Measured): string {
  return JSON.stringify({ of: configurationText(configurations[configuration]!), ...rest });
}

/** The files that a study writes. */
const RESULTS = /^(runs\.jsonl|(runs|table|figures)\.csv|manifest\.json|index\.html)$/;

/** Another release may measure differently, so its runs are never mixed with new ones. They move to a subfolder and are run again. */
function setAsideOtherBuild(folder: string, { build }: Inputs, terminal: CommandContext['terminal']): void {
  const file = join(folder, RUNS);
  const [header = ''] = existsSync(file) ? readText(file).split('\n', 1) : [];
  const earlier = isJson(header) ? (JSON.parse(header) as Partial<Inputs>).build : undefined;
  if (earlier === undefined || earlier === build) return;
  const kept = mkdtempSync(join(folder, 'earlier-'));
  for (const name of readdirSync(folder)) if (RESULTS.test(name)) renameSync(join(folder, name), join(kept, name));
  terminal.out(`Moved the results from a different build of splitbrain to ${shown(kept)}; all runs will be repeated.`);
}

/**
 * Reads the runs saved by an earlier attempt.
 *
 * @throws UsageError if they came from different scenario files
 */
function resume(folder: string, inputs: Inputs, study: Study): Measured[] {
  const file = join(folder, RUNS);
  const { [study.name]: _, ...scenarios } = inputs.checksums;
  const first = JSON.stringify({ version: inputs.version, build: inputs.build, scenarios });
  if (!existsSync(file)) {
    mkdirSync(folder, { recursive: true });
    writeWhole(file, [`${first}\n`]);
    return [];
  }
  const [before, ...lines] = readText(file).split('\n');
  if (before !== first) {
    const message = `${shown(file)} contains runs from a different version of splitbrain or of the scenario files`;
    throw new UsageError('study', message, 'choose another folder with --out, or remove this one');
  }
  // The last line may be truncated. In that case, its run is repeated.
  const whole = lines.filter((line, place) => line !== '' && (place < lines.length - 1 || isJson(line)));
  writeWhole(file, [`${first}\n`, ...whole.map((line) => `${line}\n`)]);
  const places = new Map(study.configurations.map((configuration, place) => [configurationText(configuration), place]));
  return whole.flatMap((line) => {
    const { of: text, ...run } = JSON.parse(line) as Omit<Measured, 'configuration'> & { readonly of: string };
    const configuration = places.get(text);
    return configuration === undefined || run.seed > study.seeds ? [] : [{ configuration, ...run }];
  });
}

function isJson(text: string): boolean {
  try {
    return JSON.parse(text) !== null;
  } catch {
    return false;
  }
}

async function writeResults(
  study: Study,
  inputs: Inputs,
  folder: string,
  measured: readonly Measured[],
  { summed, figures }: Pick<StudyDone, 'summed' | 'figures'>,
): Promise<readonly string[]> {
  const { studyPage } = await import('../../report/html/study-page.js');
  const digest = createHash('sha256');
  for (const one of measured) digest.update(one.digest);
  const manifest = {
    name: study.name,
    ...inputs,
    seeds: study.seeds,
    runs: measured.length,
    digest: digest.digest('hex'),
  };
  const parts: Readonly<Record<string, Iterable<string>>> = {
    ...(summed.length === 0 ? {} : { 'table.csv': tableCsv(summed) }),
    ...(figures.length === 0 ? {} : { 'figures.csv': figuresCsv(figures) }),
    'runs.csv': runsCsv(study, measured),
    'manifest.json': [`${JSON.stringify(manifest, null, 2)}\n`],
    'index.html': [studyPage({ ...manifest, metrics: METRICS, rows: summed, figures })],
  };
  for (const [name, pieces] of Object.entries(parts)) writeWhole(join(folder, name), pieces);
  return Object.keys(parts).map((name) => shown(join(folder, name)));
}
