import { appendFileSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { jsonOr } from '../../../checkers/values.js';
import { UsageError } from '../../../base/errors.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import { fileProblem, readText, shown } from '../../input/files/files.js';
import { UPDATE, writeOutput } from '../../output/write-output.js';
import { codeVersion } from '../../input/loading/code-version.js';
import { changedFiles, ReadLog, type FileReads } from '../../input/loading/file-reads.js';
import { someOf, type Measured } from './measured.js';
import { sourceOf, type Study } from './plan.js';
import { FIGURES_FOLDER, figureFiles } from './figure-files.js';
import { timingOf } from './time-until.js';

/** The files that a study writes. */
const RESULTS = /^(runs\.jsonl|(runs|table|figures|differences)\.csv|manifest\.json|REPEAT\.md|index\.html)$/;

export const RUNS_FILE = 'runs.jsonl';

export interface StudyIdentity {
  readonly name: string;
  /** The name of the study's file, without its folder. */
  readonly file: string;
}

/** The first line of the file. */
export interface RunsHeader {
  readonly study: StudyIdentity;
  readonly version: string;
  /** A hash that distinguishes builds of splitbrain, even if they have the same version. */
  readonly build: string;
  /** The version of the source code of each scenario file that could be loaded. */
  readonly scenarios: Readonly<Record<string, string>>;
}

/** A run names its configuration in full, so that it stays valid if settings or seeds are added to the study. */
interface Line extends Omit<Measured, 'configuration'> {
  readonly of: string;
  readonly scenario: string;
  /** Identifies the failure trace, the load and the way of measuring. Absent for a scenario with the defaults. */
  readonly variant?: string;
  /** The files that the run read, apart from those in the scenario's earlier lines. */
  readonly reads?: FileReads;
}

/** @throws UsageError if the action fails, as on a full disk */
function writing<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw fileProblem('cannot write', shown(path), error);
  }
}

/** The file `runs.jsonl`. Each result is appended immediately, so that an interrupted study can resume. */
export class SavedRuns {
  private readonly file: string;
  private readonly logs = new Map<string, ReadLog>();

  constructor(
    private readonly folder: string,
    private readonly study: Study,
    private readonly log: (text: string) => void,
  ) {
    this.file = join(folder, RUNS_FILE);
  }

  /**
   * Reads the runs saved by an earlier attempt. Runs that lack one of the study's timers, or were measured in another way or
   * under another trace, are left out and repeated.
   *
   * @throws UsageError if they came from different scenario files
   */
  resume(header: RunsHeader): Measured[] {
    const { study } = this;
    const { lines, scenarios } = this.validLines(header);
    const first = { ...header, scenarios: { ...scenarios, ...header.scenarios } };
    writeOutput(
      this.file,
      [first, ...lines].map((line) => `${JSON.stringify(line)}\n`),
      UPDATE,
    );
    const indices = new Map(study.configurations.map((one, index) => [configurationText(one), index]));
    // A repeated run has several lines, of which the last usable one counts.
    const runs = new Map<string, Measured>();
    for (const { of: text, scenario: _, reads: __, variant, ...saved } of lines) {
      const configuration = indices.get(text);
      if (configuration === undefined || saved.seed > study.seeds) continue;
      if (variant !== this.variantOf(configuration, saved.seed)) continue;
      const run = { configuration, ...saved };
      if (run.experiment !== undefined || study.timers.every((timer) => timingOf(run, timer) !== undefined))
        runs.set(`${configuration}/${run.seed}`, run);
    }
    return [...runs.values()];
  }

  append(runs: readonly Measured[], reads: FileReads): void {
    const text = runs.map((run) => `${this.lineOf(run, reads)}\n`).join('');
    writing(this.file, () => appendFileSync(this.file, text));
  }

  private lineOf({ configuration, ...rest }: Measured, reads: FileReads): string {
    const one = this.study.configurations[configuration]!;
    const scenario = shown(one.scenario);
    const added = this.logOf(scenario).add(reads, this.log);
    const variant = this.variantOf(configuration, rest.seed);
    const line: Line = { of: configurationText(one), scenario, ...(variant !== undefined && { variant }), ...rest };
    return JSON.stringify(Object.keys(added).length > 0 ? { ...line, reads: added } : line);
  }

  /** The files that the saved runs of the study's present scenarios have read. */
  get reads(): FileReads {
    const scenarios = new Set(this.study.configurations.map(({ scenario }) => shown(scenario)));
    return Object.assign({}, ...Array.from(scenarios, (scenario) => this.logs.get(scenario)?.reads)) as FileReads;
  }

  private variantOf(configuration: number, seed: number): string | undefined {
    const { study } = this;
    const { kind } = study.configurations[configuration]!;
    const trace = study.replays?.[configuration] && codeVersion(sourceOf(study, configuration, seed).target);
    const variant = JSON.stringify({ ...study.measuring, trace });
    return kind === 'experiment' || variant === '{}' ? undefined : variant;
  }

  private logOf(scenario: string): ReadLog {
    if (!this.logs.has(scenario)) this.logs.set(scenario, new ReadLog());
    return this.logs.get(scenario)!;
  }

  private validLines(header: RunsHeader): Pick<RunsHeader, 'scenarios'> & { readonly lines: readonly Line[] } {
    const none = { scenarios: {}, lines: [] };
    if (!existsSync(this.file)) return none;
    const [first = '', ...rest] = readText(this.file).split('\n');
    const { build, scenarios = {} } = (jsonOr(first, null) ?? {}) as Partial<RunsHeader>;
    if (build !== undefined && build !== header.build) {
      // Another build may measure differently, so its results must not be mixed with new ones.
      this.log(
        `Moved the results from a different build of splitbrain to ${writing(this.folder, () => this.setAside())}; all runs will be repeated.`,
      );
      return none;
    }
    // The last line may be truncated. In that case, its run is repeated.
    const lines = rest.flatMap((line) => (jsonOr(line, null) as Line | null) ?? []);
    // A scenario without saved runs may change, so that correcting one that failed to load loses nothing.
    const isEdited = ({ scenario }: Line): boolean =>
      scenario in header.scenarios && header.scenarios[scenario] !== scenarios[scenario];
    if (build === undefined || lines.some(isEdited)) {
      const message = `${shown(this.file)} contains runs from a different version of splitbrain or of the scenario files`;
      throw new UsageError('study', message, 'choose another folder with --out, or remove this one');
    }
    for (const { scenario, reads = {} } of lines) this.logOf(scenario).add(reads);
    let kept: string | undefined;
    for (const [scenario, { reads }] of this.logs) {
      const changed = changedFiles(reads);
      if (changed.length === 0) continue;
      this.logs.delete(scenario);
      kept ??= writing(this.folder, () => this.setAside());
      this.log(
        `The runs of ${scenario} will be repeated, because ${someOf(changed)} changed; the old ones are in ${kept}.`,
      );
    }
    return { scenarios, lines: lines.filter(({ scenario }) => this.logs.has(scenario)) };
  }

  /** Moves the results to a new subfolder, and returns its name. The file of runs stays until it is rewritten. */
  private setAside(): string {
    const kept = mkdtempSync(join(this.folder, 'earlier-'));
    const figures = figureFiles(this.folder);
    if (figures.length > 0) mkdirSync(join(kept, FIGURES_FOLDER));
    for (const name of [...readdirSync(this.folder).filter((one) => RESULTS.test(one)), ...figures]) {
      copyFileSync(join(this.folder, name), join(kept, name));
      if (join(this.folder, name) !== this.file) rmSync(join(this.folder, name));
    }
    return shown(kept);
  }
}
