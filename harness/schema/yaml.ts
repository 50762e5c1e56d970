import {
  ignoredSelectorsText,
  mayHaveMicroseconds,
  microsecondsText,
  upgradedScenario,
  versionSelectorsIn,
} from '../stored/readers.js';
import { isRecord, type UnknownRecord } from '../../base/objects.js';
import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { SERIES_PATH } from './load-problems.js';
import { LocatedDocument, type FilePosition } from './located-document.js';
import type { PartProtocols } from './parts.js';
import { excerpt, parseWith, type Problem } from '../fields/problems.js';
import { protocolFromFields, type ProgramSource } from './program-settings.js';
import {
  EITHER_PROTOCOL_OR_PARTS,
  makeScenario,
  makeSystemScenario,
  ScenarioError,
  type Scenario,
} from './scenario.js';
import type { ScenarioInput } from './schema.js';
import type { CodeFiles } from '../history/check-files.js';
import { scenarioFields } from './duration-units.js';

/** Thrown when a scenario file is invalid. `places` lists each error with its line and column, starting at 1. */
export class ScenarioFileError extends UsageError {
  override readonly name = 'ScenarioFileError';
  constructor(
    readonly file: string,
    readonly places: readonly (FilePosition & { readonly message: string })[],
    hint?: string,
  ) {
    super(
      'scenario-file',
      places.map(({ line, column, message }) => `${file}:${line}:${column}: ${message}`).join('\n'),
      hint,
    );
  }
}

/** Finds a protocol by its name or path. If it has loaded a user's files, it also finds those that a `check` names. */
export type ProtocolFinder = ((name: string) => AnyProtocol) & { readonly codeFiles?: CodeFiles | undefined };

/** The ways to obtain the protocol of a YAML scenario, and its other files. */
export interface ProtocolSources {
  readonly protocolNamed: ProtocolFinder;
  readonly programSource?: ProgramSource;
  /** Receives a warning if the file has fields that no longer have an effect, or an earlier spelling. */
  readonly warn?: (text: string) => void;
  readonly readSeries?: (file: string, column: string | undefined) => readonly (readonly [number, number])[];
}

/** Like `readYamlScenario`, but can also read a scenario that names programs. */
export function readYamlWith(text: string, file: string, sources: ProtocolSources): Scenario {
  const document = new LocatedDocument(text);
  if (document.errors.length > 0)
    throw new ScenarioFileError(file, document.errors, truncationHint(text, document.errors));
  const { content: written } = document;
  const located = (problems: readonly Problem[]): ScenarioFileError =>
    new ScenarioFileError(file, inOrder(document, problems));
  if (!isRecord(written)) {
    const message = `expected a mapping (name, protocol, nodes, until, …), got ${excerpt(written ?? undefined)}`;
    throw located([{ path: [], message }]);
  }
  const selectors = versionSelectorsIn(written);
  if (selectors.length > 0) sources.warn?.(ignoredSelectorsText(file, selectors));
  const content = upgradedScenario(written);
  const bare = scenarioFields.bareDurations(content);
  const refused = bare.filter(({ path }) => !mayHaveMicroseconds(text, content, path[0]));
  if (refused.length > 0) throw located(refused);
  if (bare.length > 0)
    sources.warn?.(
      microsecondsText(
        file,
        bare.map(({ path }) => path.join('.')),
      ),
    );
  try {
    inlineSeries(content, file, sources);
    if ('parts' in content) {
      if ('protocol' in content)
        throw new ScenarioError(file, [{ path: ['protocol'], message: EITHER_PROTOCOL_OR_PARTS }]);
      return withParts(content, file, sources);
    }
    const { protocol, input } =
      'programs' in content ? withPrograms(content, file, sources) : withProtocol(content, file, sources);
    return makeScenario(input as ScenarioInput, { protocol, file, codeFiles: sources.protocolNamed.codeFiles });
  } catch (error) {
    throw located(problemsIn(error, 'programs' in content ? 'programs' : 'protocol'));
  }
}

/** Replaces the file of a recorded load with its samples. The schema reports any other form of the field. */
function inlineSeries(content: object, file: string, { readSeries }: ProtocolSources): void {
  const load = (content as ScenarioInput).clients?.load;
  const { file: named, column, ...rest } = { ...load?.series };
  if (readSeries === undefined || typeof named !== 'string' || 'samples' in rest) return;
  try {
    Object.assign(load!, { series: { ...rest, samples: readSeries(named, column?.toString()) } });
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // The hints of the table reader are left out, because they suggest flags of `import`.
    throw new ScenarioError(file, [{ path: [...SERIES_PATH, 'file'], message: error.message }]);
  }
}

/** A scenario's protocol, and the remaining fields. */
interface SplitContent {
  readonly protocol: AnyProtocol;
  readonly input: object;
}

function withProtocol(content: object, file: string, { protocolNamed }: ProtocolSources): SplitContent {
  const { protocol, ...input } = content as { readonly protocol?: unknown };
  if (typeof protocol === 'string') return { protocol: protocolNamed(protocol), input };
  const message =
    protocol === undefined
      ? 'protocol: required field is missing (expected a protocol name such as raft, or the field parts or programs)'
      : `expected a protocol name, got ${excerpt(protocol)}`;
  throw new ScenarioError(file, [{ path: protocol === undefined ? [] : ['protocol'], message }]);
}

/** Builds a composed system. A part that has `programs` gets the name of the resulting protocol in their place. */
function withParts(content: UnknownRecord, file: string, sources: ProtocolSources): Scenario {
  const { protocolNamed } = sources;
  const defined = new Map<string, AnyProtocol>();
  const withProtocolName = ([name, part]: [string, unknown]): [string, unknown] => {
    if (!isRecord(part) || !('programs' in part)) return [name, part];
    try {
      const { protocol, input } = withPrograms(part, file, sources);
      defined.set(name, protocol);
      return [name, { ...input, protocol: protocol.name }];
    } catch (error) {
      const problems = problemsIn(error, 'programs').map((one) => ({ ...one, path: ['parts', name, ...one.path] }));
      throw new ScenarioError(file, problems);
    }
  };
  const { parts: written } = content;
  const parts = isRecord(written) ? Object.fromEntries(Object.entries(written).map(withProtocolName)) : written;
  const partProtocols: PartProtocols = (wanted, part) =>
    defined.get(part)?.name === wanted ? defined.get(part)! : protocolNamed(wanted);
  return makeSystemScenario({ ...content, parts }, { partProtocols, file, codeFiles: sources.protocolNamed.codeFiles });
}

/**
 * Returns the problems that an error in the user's input reports, and throws any other error again.
 * @param field the location of an error that has none of its own
 */
function problemsIn(error: unknown, field: string): readonly Problem[] {
  if (error instanceof ScenarioError) return error.problems;
  // A compiler's errors have their own locations, and the scenario is not at fault.
  if (!(error instanceof UsageError) || error.code === 'build') throw error;
  return [{ path: [field], message: `${error.message}${error.hint === undefined ? '' : `; ${error.hint}`}` }];
}

function withPrograms(content: object, file: string, { programSource }: ProtocolSources): SplitContent {
  if ('protocol' in content)
    throw new ScenarioError(file, [{ path: ['protocol'], message: 'expected either protocol or programs, got both' }]);
  if (programSource === undefined) {
    throw new UsageError(
      'programs',
      'programs run only in Node, from a scenario file, and not in a browser or a script',
      'use `splitbrain run FILE`, or loadScenario from splitbrain/node',
    );
  }
  const fields = (areOfPrograms: boolean): object =>
    Object.fromEntries(
      Object.entries(content).filter(([key]) => Object.hasOwn(programSource.schema.shape, key) === areOfPrograms),
    );
  const parsed = parseWith(programSource.schema, fields(true));
  if ('problems' in parsed) throw new ScenarioError(file, parsed.problems);
  return { protocol: protocolFromFields(programSource, parsed.data), input: fields(false) };
}

/** Returns a hint if there is a syntax error at the very end of the file, which suggests that the file is truncated. */
function truncationHint(text: string, errors: readonly FilePosition[]): string | undefined {
  const lines = text.trimEnd().split('\n');
  const end = { line: lines.length, column: lines.at(-1)!.length + 1 };
  const atEnd = errors.some(({ line, column }) => line > end.line || (line === end.line && column >= end.column));
  return atEnd ? 'the error is at the end of the file; is the file truncated?' : undefined;
}

/** Locates the problems and sorts them by position. */
function inOrder(document: LocatedDocument, problems: readonly Problem[]): (FilePosition & { message: string })[] {
  const { warnings } = document;
  const seen = new Set<string>();
  const located = problems.flatMap((problem) => {
    const place = document.located(problem);
    // An error in an anchored value repeats for each alias, so report it only once. If a line has a syntax warning,
    // report only the warning.
    const one = `${place.line}:${place.column} ${problem.message}`;
    if (seen.has(one) || warnings.some(({ line }) => line === place.line)) return [];
    seen.add(one);
    return [place];
  });
  return [...warnings, ...located].sort((a, b) => a.line - b.line || a.column - b.column);
}

/**
 * Takes the first quoted name from an error message and returns its position in the scenario's source, or null if the
 * name does not occur there.
 */
export function placeOfName(text: string, message: string): FilePosition | null {
  const name = /"([^"]+)"/.exec(message)?.[1];
  if (name === undefined) return null;
  const document = new LocatedDocument(text);
  return document.errors.length > 0 ? null : document.placeOfValue(name);
}
