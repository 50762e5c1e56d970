import { UsageError } from '../../../engine/index.js';
import type { Added, ScenarioRun, Settings, RunPlan } from '../../../harness/index.js';
import { LocatedDocument } from '../../../harness/schema/located-document.js';
import { parseWith } from '../../../harness/fields/problems.js';
import { REPRO_FORMAT, REPRO_VERSION, reproFields, reproSchema } from '../../../harness/schema/repro-schema.js';
import { upgradedRepro } from '../../../harness/stored/readers.js';
import { isEarlier, RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { STUCK } from '../../../harness/wording/warning.js';
import type { ChoiceOverride, DEFAULT } from '../../../engine/random/choice-override.js';
import type { HostEnvironment } from '../../../engine/trace/record.js';

/**
 * A small, editable description of a failing run. It contains the scenario and seed, anything that was added to the
 * scenario, and fixed values for individual random choices, each identified by a key such as `net.loss n1>n2
 * AppendEntries#3`. Everything else behaves as in a normal run of the scenario.
 */
export interface Repro extends Added {
  readonly format: typeof REPRO_FORMAT;
  readonly version: number;
  readonly scenario: string;
  /** The scenario's file, if it is not in the catalogue. */
  readonly file?: string;
  /** In a saved repro, the folder to which `file` is relative, as a path from the repro's own folder. */
  readonly base?: string;
  readonly seed: string;
  readonly bug?: string;
  readonly settings?: Settings;
  /** The number of the rules that wrote the repro. It does not affect the run. */
  readonly runtimeVersion?: number;
  /** The platform and the software with which the failure was recorded. */
  readonly recordedWith?: HostEnvironment;
  /** An explicit plan that replaces the scenario's nodes, clients, operations and faults. */
  readonly plan?: RunPlan;
  /**
   * Fixed values for individual random choices, by key. Each value is either a number in [0, 1) or the default
   * choice, which files call `default`.
   */
  readonly overrides?: Readonly<Record<string, ChoiceOverride>>;
  /**
   * How to make the random choices that are not listed in `overrides`. With `usual`, which is the default, they are
   * drawn from the seed. With the value that files call `default`, each choice takes its default value.
   */
  readonly others?: 'usual' | typeof DEFAULT;
  /** Stops the run as soon as its history shows a violation. */
  readonly online?: boolean;
  /**
   * The property that the run is expected to violate. If a replay has any other outcome, the difference is reported.
   */
  readonly property?: string;
  /** Set if a replica did not catch up, so that only a system that reports its positions can confirm a fix. */
  readonly stuck?: 'replica';
  /**
   * Set if the fuzzer drew the plan. A lack of service is then judged as in a campaign: a stuck subject fails, and the
   * excuses on the page "Liveness" apply.
   */
  readonly fuzzed?: true;
  /** The digest of the run from which the repro was made. */
  readonly digest?: string;
  /** The search that found the failure. `replay` repeats it to confirm a fix. */
  readonly origin?: ReproOrigin;
}

/** The search that found a repro's failure. It does not affect the repro's run. */
export interface ReproOrigin {
  /** The seed of the campaign. Shrinking may give the repro's own run another seed. */
  readonly seed: string;
  /** The search strategy of that seed. */
  readonly strategy?: string;
  /** The number of seeds that the campaign had run, including this one. */
  readonly runs?: number;
  /** Set if the run is this variation of an earlier repro, so that the seed does not repeat it. */
  readonly variation?: number;
}

/** The details of a failed run that a repro records. */
export interface FailedRun {
  readonly scenario: { readonly name: string; readonly file?: string | undefined; readonly plan?: RunPlan | undefined };
  readonly seed: string;
  readonly bug: string | undefined;
  readonly property: string | undefined;
  /** The run's digest, or null if the run never finished. */
  readonly digest: string | null;
  readonly online?: boolean;
  readonly recordedWith?: HostEnvironment | undefined;
}

/** Creates a repro of a run. `settings` are the settings that were applied to its scenario. */
export function makeRepro(run: ScenarioRun, settings: Settings): Repro {
  const { scenario, seed, bug, violations, result, added } = run;
  const shown = { property: violations[0]?.property, digest: result.digest, online: result.ending === 'stopped' };
  const repro = reproOf({ scenario, seed, bug, recordedWith: result.hostEnvironment, ...shown }, settings, added);
  return shown.property === STUCK && violations[0]!.node !== undefined ? { ...repro, stuck: 'replica' } : repro;
}

/** Creates a repro from the details of a run, its settings and anything that was added to its scenario. */
export function reproOf(
  { scenario, seed, bug, property, digest, online, recordedWith }: FailedRun,
  settings: Settings,
  added: Added,
): Repro {
  return {
    format: REPRO_FORMAT,
    version: REPRO_VERSION,
    scenario: scenario.name,
    ...(scenario.file === undefined ? {} : { file: scenario.file }),
    seed,
    ...(bug === undefined ? {} : { bug }),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
    runtimeVersion: RUNTIME_VERSION,
    ...(recordedWith === undefined ? {} : { recordedWith }),
    ...(scenario.plan === undefined ? {} : { plan: scenario.plan }),
    ...added,
    ...(online === true ? { online } : {}),
    ...(property === undefined ? {} : { property }),
    ...(digest === null ? {} : { digest }),
  };
}

/**
 * Replaces the `// …` comments in JSON with spaces, which preserves line and column numbers. The YAML parser does not
 * understand such comments.
 */
function withoutComments(json: string): string {
  return json.replaceAll(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"|\/\/.*/g, (found) =>
    found.startsWith('"') ? found : ' '.repeat(found.length),
  );
}

/** Returns the problem of JSON that ends inside its outermost object. The YAML parser would report it in YAML's terms. */
function truncationOf(json: string): [{ line: number; column: number; message: string }] | undefined {
  const outsideStrings = json.replaceAll(/\\./g, '').replaceAll(/"[^"\n]*"?/g, '');
  if (outsideStrings.split('{').length <= outsideStrings.split('}').length) return undefined;
  const lines = json.trimEnd().split('\n');
  const message = 'the JSON ends without its closing }; the file may be truncated';
  return [{ line: lines.length, column: lines.at(-1)!.length + 1, message }];
}

/**
 * Parses a repro in JSON or YAML. Times are converted to microseconds.
 * @throws UsageError listing every problem, each with its file, line, column, field, value and what was expected
 */
export function readRepro(text: string, file: string): Repro {
  const isJson = text.trimStart().startsWith('{');
  const source = isJson ? withoutComments(text) : text;
  const document = new LocatedDocument(source);
  const fail = (
    problems: readonly { readonly line: number; readonly column: number; readonly message: string }[],
  ): never => {
    throw new UsageError(
      'invalid-repro',
      problems.map(({ line, column, message }) => `${file}:${line}:${column}: ${message}`).join('\n'),
    );
  };
  if (document.errors.length > 0) fail(isJson ? (truncationOf(source) ?? document.errors) : document.errors);
  const { content } = document;
  const about = content as Readonly<Record<string, unknown>> | null;
  if (typeof about !== 'object' || about === null || about['format'] !== REPRO_FORMAT) {
    return fail([{ line: 1, column: 1, message: `this file is not a repro (expected "format": "${REPRO_FORMAT}")` }]);
  }
  const bare = isJson || isEarlier(about) ? [] : reproFields.bareDurations(about);
  if (bare.length > 0) fail(bare.map((problem) => document.located(problem)));
  const parsed = parseWith(reproSchema, upgradedRepro(about));
  if ('data' in parsed) return parsed.data as unknown as Repro;
  return fail(parsed.problems.map((problem) => document.located(problem)));
}
