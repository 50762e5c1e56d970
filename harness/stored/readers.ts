// Converts the spellings of earlier releases as a stored file is loaded. The content has not been validated yet, so
// anything unexpected stays as it is, for the schema to report.

import { isRecord, type UnknownRecord } from '../../base/objects.js';
import { jsonOr } from '../../checkers/values.js';
import type { TraceHeader } from '../../engine/index.js';
import { isEarlier, type StoredLabel } from './runtime-version.js';
import { withTargetKey } from '../../engine/faults/earlier-key.js';
import { withCodes } from './earlier-codes.js';
import { withPresentLabel } from '../../engine/random/earlier-stream.js';

/** The last planner of release 1.x, and the runtime version that belongs to it. */
const LAST_PLANNER = { planner: 11, runtimeVersion: 10 };
/** Before this runtime version, `constrained` meant `pendant`, and `failover` meant `pinned`. */
const PRESENT_MEANINGS_SINCE = 7;
/** The fields of a scenario that selected a version of the rules. */
const SELECTORS = ['swarm.planner', 'runtimeVersion'];
/** These fields hold the user's own data, in which no word is ours. */
const USER_DATA: ReadonlySet<string> = new Set(['args', 'options', 'nodeOptions', 'state', 'env']);
/** No word of ours is nested more deeply, whereas a YAML file may even be circular. */
const DEPTH_MAX = 4;

/** Returns the selectors of a version that a scenario's fields have, as paths. */
export function versionSelectorsIn(scenario: unknown): string[] {
  const valueAt = (path: string): unknown =>
    path.split('.').reduce((value, key) => (isRecord(value) ? value[key] : undefined), scenario);
  return SELECTORS.filter((path) => valueAt(path) !== undefined);
}

/** Returns the warning about a file whose selectors of a version are ignored. */
export function ignoredSelectorsText(file: string, selectors: readonly string[]): string {
  return `${file}: ignoring ${selectors.join(' and ')}: a release has one set of rules, so seeds may give other runs`;
}

export const SELECTOR_UPGRADE_STEP =
  'a release has one set of rules, so remove this setting; to repeat a seed of an earlier release, install that release';

/** Converts the content of a scenario file. */
export function upgradedScenario(content: UnknownRecord): UnknownRecord {
  const { runtimeVersion, ...scenario } = content;
  const { swarm } = scenario;
  const withoutSelectors = isRecord(swarm) ? { ...scenario, swarm: without(swarm, ['planner']) } : scenario;
  const hasEarlierMeanings = typeof runtimeVersion === 'number' && runtimeVersion < PRESENT_MEANINGS_SINCE;
  return respelled(withoutSelectors, hasEarlierMeanings);
}

/** The first lines of the scenario that `grade` writes for a program. */
const WRITTEN_BY_GRADE = /^name: ".*"\nsummary: ".*"\nprograms: ".*"\nclient: "\.\/client\.mjs"\n/;

/**
 * True if an earlier release may have written a duration without a unit in this field of a scenario file. `import`,
 * `study` and `grade` copied such numbers from their inputs. The faults that the first two added had units.
 */
export function mayHaveMicroseconds(text: string, { name, importedFrom }: UnknownRecord, field: unknown): boolean {
  const replaysFailures = name === 'imported' || importedFrom !== undefined || String(name).startsWith('trace/');
  return replaysFailures ? field !== 'faults' : WRITTEN_BY_GRADE.test(text);
}

export function microsecondsText(file: string, paths: readonly string[]): string {
  const others = paths.length > 1 ? ` and ${paths.length - 1} more` : '';
  return `${file}: reading ${paths[0]}${others} as microseconds, which earlier releases wrote; add a unit such as us or ms`;
}

/** Converts the faults of a scenario. A scenario in TypeScript has no other reader. */
export function upgradedFaults<Input>(input: Input): Input {
  if (!isRecord(input) || !Array.isArray(input['faults'])) return input;
  return { ...input, faults: input['faults'].map(withTargetKey) };
}

/** Converts the content of a study, and returns the selectors of a version that its `set` had. */
export function upgradedStudy(content: unknown): { readonly content: unknown; readonly selectors: readonly string[] } {
  if (!isRecord(content) || !isRecord(content['set'])) return { content, selectors: [] };
  const written = content['set'];
  const set = mapValues(without(written, SELECTORS), (values, path) => {
    const upgraded = (value: unknown): unknown => upgradedSettings({ [path]: value })[path];
    return Array.isArray(values) ? values.map(upgraded) : upgraded(values);
  });
  return { content: { ...content, set }, selectors: SELECTORS.filter((path) => path in written) };
}

/** Converts the content of a repro, or the run in an exported test. */
export function upgradedRepro<Content extends object>(content: Content): Content {
  const { settings, others, overrides, interventions } = content as UnknownRecord;
  const { runtimeVersion = 1 } = content as StoredLabel;
  const hasEarlierMeanings = isEarlier(content) && runtimeVersion < PRESENT_MEANINGS_SINCE;
  const reseeded = Array.isArray(interventions) && { interventions: interventions.map(withRecoverySeed) };
  return {
    ...respelled({ ...content, ...reseeded }, hasEarlierMeanings),
    ...(isRecord(settings) && { settings: upgradedSettings(settings, hasEarlierMeanings) }),
    ...(isRecord(settings) && labelOfSettings(settings, content)),
    ...(others !== undefined && { others: upgradedChoice(others) }),
    ...(isRecord(overrides) && { overrides: upgradedOverrides(overrides) }),
  };
}

function upgradedChoice(value: unknown): unknown {
  return value === 'dull' ? 'default' : value;
}

function upgradedOverrides(overrides: UnknownRecord): UnknownRecord {
  return Object.fromEntries(
    Object.entries(overrides).map(([key, value]) => [withPresentLabel(key), upgradedChoice(value)]),
  );
}

function withRecoverySeed(action: unknown): unknown {
  return isRecord(action) && action['seed'] === 'peace' ? { ...action, seed: 'recovery' } : action;
}

/** Converts the header of a trace, in order to run it again. */
export function upgradedHeader(header: TraceHeader): TraceHeader & { readonly runtimeVersion: number } {
  return upgradedRepro({ ...header, runtimeVersion: header.runtimeVersion ?? 1 });
}

/** Converts the run in a link. A link records no result, so only its spelling can show that it is an early one. */
export function upgradedLink(run: UnknownRecord): UnknownRecord {
  const isConstrained = (action: unknown): boolean =>
    isRecord(action) && isRecord(action['shape']) && 'constrained' in action['shape'];
  const isEarly =
    run['runtimeVersion'] === undefined && [run['faults'], run['interventions']].flat().some(isConstrained);
  return isEarly ? { ...run, runtimeVersion: PRESENT_MEANINGS_SINCE - 1 } : run;
}

/** Converts the list `show` of a link. */
export function upgradedSwitches(show: string): string {
  return show.replace(/\btheatre\b/, 'presentation');
}

/** Converts the fields of a lesson's step. */
export function upgradedStep(step: unknown): unknown {
  if (!isRecord(step)) return step;
  const { solution } = step;
  const fields = Array.isArray(solution)
    ? { ...step, solution: solution.map(withTargetKey).map(withButtonName) }
    : step;
  if (!isRecord(step['check'])) return fields;
  const { hand, ...check } = step['check'];
  return hand === undefined ? fields : { ...fields, check: { action: hand, ...check } };
}

/** Solutions once had the engine's names for the actions on a message. */
function withButtonName(action: unknown): unknown {
  if (!isRecord(action)) return action;
  if (action['do'] === 'lose' || action['do'] === 'sever') return { ...action, do: 'drop' };
  return action['do'] === 'double' ? { ...action, do: 'duplicate' } : action;
}

/** Converts the content of a campaign file. */
export function upgradedCampaign(stored: UnknownRecord): UnknownRecord {
  const content = withOneLabel(withUpgradedRepros(stored) as UnknownRecord);
  const { key, tally } = content;
  if (!isRecord(key) || !isRecord(tally) || tally['checks'] === undefined) return content;
  return { ...content, tally: { ...tally, checks: withCodes(tally['checks'], key) } };
}

/**
 * Gives a campaign's key one label in place of a planner and a runtime version. The commits before 1.0 shared one
 * `version`, so an earlier planner becomes a part of that field.
 */
function withOneLabel(content: UnknownRecord): UnknownRecord {
  const { key } = content;
  if (!isRecord(key) || !isRecord(key['settings']) || !/^[01]\./.test(String(key['version']))) return content;
  const { planner, version, settings } = key;
  const ofRelease = String(version).startsWith('1.7.') ? LAST_PLANNER.runtimeVersion : 1;
  const { runtimeVersion = ofRelease } = key as StoredLabel;
  const hasEarlierPlanner = typeof planner === 'number' && planner < LAST_PLANNER.planner;
  return {
    ...content,
    key: {
      ...without(key, ['planner', 'unrecordedRuntime']),
      version: hasEarlierPlanner ? `${String(version)} with planner ${planner}` : version,
      runtimeVersion: hasEarlierPlanner ? withEarlierPlanner(runtimeVersion) : runtimeVersion,
      settings: upgradedSettings(settings, false),
    },
  };
}

/** Converts the repros of a campaign's failures, stalls and warnings. */
function withUpgradedRepros(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withUpgradedRepros);
  if (!isRecord(value)) return value;
  return value['format'] === 'splitbrain-repro' ? upgradedRepro(value) : mapValues(value, withUpgradedRepros);
}

/** An earlier planner also changed some runs, whatever the runtime version was. */
function labelOfSettings(settings: UnknownRecord, { runtimeVersion = 1 }: StoredLabel): StoredLabel {
  const selected = Math.min(runtimeVersion, Number(settings['runtimeVersion'] ?? Infinity));
  if (Number(settings['swarm.planner']) < LAST_PLANNER.planner) return { runtimeVersion: withEarlierPlanner(selected) };
  return selected < runtimeVersion ? { runtimeVersion: selected } : {};
}

function withEarlierPlanner(runtimeVersion: number): number {
  return Math.min(runtimeVersion, LAST_PLANNER.runtimeVersion - 1);
}

/** Converts the values of `--set`. Each is a string, which may hold JSON. */
export function upgradedSettings(settings: UnknownRecord, hasEarlierMeanings = false): UnknownRecord {
  const upgraded = (text: unknown, path: string): unknown => {
    if (typeof text !== 'string') return text;
    const key = path.split('.').at(-1)!;
    const value = /^[[{]/.test(text) ? jsonOr(text, text) : text;
    const field = key === 'swarm' && isRecord(value) ? without(value, ['planner']) : value;
    const present = respelled({ [key]: field }, hasEarlierMeanings)[key];
    if (JSON.stringify(present) === JSON.stringify(value)) return text;
    return typeof present === 'string' ? present : JSON.stringify(present);
  };
  return mapValues(without(settings, SELECTORS), upgraded);
}

/** Renames a fault's target, a level of consistency, and the two words whose meaning has changed. */
function respelled<Value>(value: Value, hasEarlierMeanings: boolean, depth = 0): Value {
  if (depth > DEPTH_MAX) return value;
  if (Array.isArray(value))
    return value.map((item: unknown) => respelled(item, hasEarlierMeanings, depth + 1)) as Value;
  if (!isRecord(value) || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return mapValues(withTargetKey(value), (field, key) => {
    if (key === 'consistency' && field === 'causal-memory') return 'causal';
    if (hasEarlierMeanings && key === 'target' && field === 'failover') return 'pinned';
    if (hasEarlierMeanings && key === 'shape' && isRecord(field) && 'constrained' in field)
      return { pendant: field['constrained'] };
    return USER_DATA.has(key) ? field : respelled(field, hasEarlierMeanings, depth + 1);
  }) as Value;
}

function without(record: UnknownRecord, keys: readonly string[]): UnknownRecord {
  return Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)));
}

function mapValues(record: UnknownRecord, convert: (value: unknown, key: string) => unknown): UnknownRecord {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value, key)]));
}
