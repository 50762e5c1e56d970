import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { definedFields } from '../../../base/maps.js';
import { UsageError } from '../../../base/errors.js';
import type { Micros } from '../../../engine/time.js';
import { LocatedDocument } from '../../../harness/schema/located-document.js';
import { parseWith, type Problem } from '../../../harness/fields/problems.js';
import { eventPattern, type EventPattern } from '../../../harness/schema/property-schema.js';
import { duration } from '../../../harness/fields/schema-parts.js';
import { ignoredSelectorsText, upgradedStudy } from '../../../harness/stored/readers.js';
import type { OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { commandLine } from '../../../analysis/report/reproduce.js';
import { grouped } from '../../../analysis/report/text/layout.js';
import { isCodeFile, isYaml, shown, storedPath } from '../../input/files/files.js';
import type { TimerRule } from './mark-timer.js';
import { COLUMNS } from './metrics.js';
import { partMetricProblem, type PartMetric } from './part-metrics.js';
import { fleetSchema, protocolSchema, bareFleetSetting, tracePlanOf, type TracePlan } from './fleet/trace-plan.js';
import type { Replay } from './fleet/replay.js';
import { bareSetting } from '../../../harness/schema/duration-units.js';
import { SchemaField } from '../../../harness/fields/schema-field.js';
import { scenarioSchema } from '../../../harness/schema/schema.js';
import { settingFiles, withMovedFiles } from '../../../harness/protocol-settings.js';

export const SEEDS_MAX = 100_000;

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

/** The value of a setting. Lists and mappings are passed on as JSON, as `--set` would receive them. */
const settingValue = z.union([
  scalar,
  z.union([z.array(z.unknown()), z.record(z.string(), z.unknown())]).transform((value) => JSON.stringify(value)),
]);

const experiment = z.union([
  z.string().transform((name) => ({ name, set: {} })),
  z.strictObject({ name: z.string(), set: z.record(z.string(), settingValue).default({}) }),
]);

function oneOrMore<T>(item: z.ZodType<T>): z.ZodType<T[]> {
  return z.union([z.array(item).min(1), item.transform((one) => [one])]);
}

const markName = z.string().min(1);

/** The names `crash` and `fault` stand for events. Any other name is a mark. */
const startEvent = z.union([markName, eventPattern]).transform((given): EventPattern => {
  if (given === 'crash') return { event: 'crash' };
  if (given === 'fault') return { event: 'fault', name: 'begin' };
  if (typeof given === 'string') return { mark: given };
  // Without a name, the pattern would also match the end of a fault, and faults that were skipped.
  return 'event' in given && given.event === 'fault' ? { ...given, name: given.name ?? 'begin' } : given;
});

const timer = z
  .strictObject({
    mark: oneOrMore(z.union([markName.transform((mark): EventPattern => ({ mark })), eventPattern])),
    after: oneOrMore(startEvent).default([]),
    from: z.enum(['first', 'last']).default('last'),
    sameNode: z.boolean().default(false),
  })
  .transform(({ mark, ...rest }): TimerRule => ({ marks: mark, ...rest }));

const studySchema = z.strictObject({
  name: z.string().min(1),
  scenarios: z.array(z.string()).min(1).optional().describe('Catalogue names or files'),
  ...fleetSchema.partial().shape,
  protocols: z.array(protocolSchema).min(1).optional(),
  experiments: z
    .array(experiment)
    .min(1)
    .optional()
    .describe('Experiment names, or { name, set } to override settings'),
  set: z
    .record(
      z.string(),
      z.preprocess((given) => (Array.isArray(given) ? given : [given]), z.array(settingValue).min(1)),
    )
    .optional()
    .describe('Values for scenario settings, as with --set; every combination is run'),
  metrics: z.array(z.string()).optional().describe('Further metrics: figures of parts, such as db/goodput'),
  timeUntil: z.record(z.string().min(1), timer).optional().describe('Further metrics: the time until a mark, by name'),
  outageAfter: duration
    .optional()
    .describe('The length above which a silence is an outage; default: from runs without faults'),
  skipSteady: z
    .boolean()
    .optional()
    .describe('Whether to simulate only the time around changes; default: true for a trace'),
  warnAboutLoad: z.boolean().optional().describe('Whether to warn if the offered loads differ; default: true'),
  include: z
    .array(z.string().min(1))
    .optional()
    .describe(
      'Data files, or folders of them, to copy to the output folder if a run reads them; relative to the study',
    ),
  seeds: z.int().min(2).max(SEEDS_MAX).optional().describe('The number of seeds, starting from 1; default: 20'),
});

type StudyFields = z.output<typeof studySchema>;

/** A parsed study. Every configuration runs with every seed. */
export interface Study {
  readonly name: string;
  readonly seeds: number;
  readonly configurations: readonly Configuration[];
  /** The path from the working directory of each scenario file that is relative to the study. */
  readonly paths: ReadonlyMap<string, string>;
  readonly partMetrics: readonly PartMetric[];
  readonly timers: readonly Timer[];
  readonly warnAboutLoad: boolean;
  /** The entries of `include`, each with its file, line and column. */
  readonly include: readonly { readonly path: string; readonly position: string }[];
  /** The file, line and column of the keys that go into generated scenarios, by a path such as `set.network.loss`. */
  readonly positions: ReadonlyMap<string, string>;
  /** The settings that affect the measurements of every scenario. */
  readonly measuring: {
    readonly outageAfter?: Micros;
    /** The default thresholds, once the runs without faults have shown them. */
    readonly thresholds?: OutageThresholds;
    readonly skipsSteady?: true;
  };
  /** The plans of the configurations that face a failure trace. Those configurations come first. */
  readonly tracePlans: readonly TracePlan[];
  /** The scenario files and the direct counts that were made from those plans. */
  readonly replays?: readonly Replay[];
}

/** An entry in `timeUntil`. Its name becomes the name of a metric. */
export interface Timer {
  readonly name: string;
  readonly rule: TimerRule;
}

export interface Configuration {
  readonly kind: 'scenario' | 'experiment';
  /** A catalogue name, a path, or the name of a protocol that faces the study's trace. */
  readonly scenario: string;
  readonly settings: Readonly<Record<string, string>>;
}

/** Returns the catalogue name or the path from which a run is loaded, and the settings to apply to it. */
export function sourceOf(
  { configurations, replays, paths }: Study,
  configuration: number,
  seed: number,
): { readonly target: string; readonly settings: Configuration['settings'] } {
  const replay = replays?.[configuration];
  if (replay !== undefined) return { target: replay.runs[seed - 1]!.file, settings: replay.settings };
  const { scenario, settings } = configurations[configuration]!;
  return {
    target: paths.get(scenario) ?? scenario,
    settings: withMovedFiles(settings, (file) => paths.get(file) ?? file),
  };
}

/** Returns the seed with which a run is simulated. */
export function simulationSeedOf({ replays }: Study, configuration: number, seed: number): string {
  return String(replays?.[configuration]?.runs[seed - 1]?.simulationSeed ?? seed);
}

/** Returns the command that repeats a run outside the study. */
export function commandOfRun(study: Study, configuration: number, seed: number): string {
  const { target, settings } = sourceOf(study, configuration, seed);
  const skipsSteady = study.measuring.skipsSteady && study.configurations[configuration]!.kind === 'scenario';
  const command = commandLine('run', target, simulationSeedOf(study, configuration, seed), settings);
  return skipsSteady ? `${command} --skip-steady` : command;
}

const SEEDS_DEFAULT = 20;
const RUNS_MAX = 1_000_000;

/** @throws UsageError with the file, line and column of every problem */
export function readStudy(text: string, file: string, warn?: (text: string) => void): Study {
  const document = new LocatedDocument(text);
  const fail = (
    places: readonly { readonly line: number; readonly column: number; readonly message: string }[],
  ): never => {
    throw new UsageError(
      'study',
      places.map(({ line, column, message }) => `${file}:${line}:${column}: ${message}`).join('\n'),
    );
  };
  if (document.errors.length > 0) fail(document.errors);
  const { content, selectors } = upgradedStudy(document.content);
  if (selectors.length > 0) warn?.(ignoredSelectorsText(file, selectors));
  const parsed = parseWith(studySchema, content);
  if ('problems' in parsed) return fail(parsed.problems.map((problem) => document.located(problem)));
  const { name, experiments = [], set = {}, seeds = SEEDS_DEFAULT } = parsed.data;
  const { metrics = [], timeUntil = {}, warnAboutLoad = true, include = [] } = parsed.data;
  const scenarios = scenarioNames(parsed.data);
  const timers = Object.entries(timeUntil).map(([name, rule]) => ({ name, rule }));
  const problems = [
    ...bareDurations(content, set),
    ...keyProblems(parsed.data),
    ...metricProblems(metrics),
    ...timers.flatMap((one) => timerProblems(one, [...Object.keys(set), ...metrics])),
  ];
  if (problems.length > 0) fail(problems.map((problem) => document.located(problem)));
  // The size is checked before the combinations are listed, which could exhaust the memory.
  const combinations = Object.values(set).reduce((product, { length }) => product * length, 1);
  const configurationCount = scenarios.length * combinations + experiments.length;
  if (configurationCount * seeds > RUNS_MAX) {
    const size = `${grouped(configurationCount)} configurations with ${grouped(seeds)} seeds each`;
    const message = `the study has ${size}, but the limit is ${grouped(RUNS_MAX)} runs; use fewer values or seeds, or split the study`;
    fail([document.located({ path: [combinations > 1 ? 'set' : 'seeds'], message })]);
  }
  let settings: readonly Configuration['settings'][] = [{}];
  for (const [setting, values] of Object.entries(set))
    settings = settings.flatMap((before) => values.map((value) => ({ ...before, [setting]: value })));
  const configurations = [
    ...scenarios.flatMap((scenario) => settings.map((one) => ({ kind: 'scenario' as const, scenario, settings: one }))),
    ...experiments.map((one) => ({ kind: 'experiment' as const, scenario: one.name, settings: one.set })),
  ];
  const positionOf = (path: Problem['path']): string => {
    const { line, column } = document.located({ path, message: '' });
    return `${file}:${line}:${column}`;
  };
  const partMetrics = metrics.map((metric, i) => ({ name: metric, position: positionOf(['metrics', i]) }));
  const copied = [['clients'], ['network'], ['protocols'], ...Object.keys(set).map((key) => ['set', key])];
  const tracePlans = tracePlansOf(parsed.data, settings, (found) =>
    fail(found.map((problem) => document.located(problem))),
  );
  return {
    name,
    seeds,
    configurations,
    paths: pathsBeside(file, configurations.slice(tracePlans.length)),
    partMetrics,
    timers,
    warnAboutLoad,
    include: include.map((path, i) => ({ path, position: positionOf(['include', i]) })),
    positions: new Map(copied.map((path) => [path.join('.'), positionOf(path)])),
    tracePlans,
    measuring: measuringOf(parsed.data),
  };
}

/** Finds the durations without a unit, also in the fields that the study passes on to its scenarios. */
function bareDurations(content: unknown, set: Readonly<Record<string, readonly string[]>>): Problem[] {
  const { clients, network } = scenarioSchema.shape;
  const copied = z.object({ clients, network, protocols: z.array(scenarioSchema.pick({ check: true })) });
  const inSettings = Object.entries(set).flatMap(([setting, values]) =>
    values.flatMap((text, i) => {
      const found = [...bareSetting(setting, text), ...bareFleetSetting(setting, text)];
      return found.map(({ message }) => ({ path: ['set', setting, ...(values.length > 1 ? [i] : [])], message }));
    }),
  );
  return [...[studySchema, copied].flatMap((schema) => new SchemaField(schema).bareDurations(content)), ...inSettings];
}

/** A scenario that exists relative to the working directory keeps that meaning, which it had in earlier releases. */
function pathsBeside(studyFile: string, configurations: readonly Configuration[]): Study['paths'] {
  const names = [...new Set(configurations.map(({ scenario }) => scenario))];
  const files = names.filter((name) => (isYaml(name) || isCodeFile(name)) && !existsSync(storedPath(name)));
  const protocols = configurations.flatMap(({ settings }) => settingFiles(settings));
  return new Map([...files, ...protocols].map((name) => [name, shown(resolve(studyFile, '..', name))]));
}

function scenarioNames({ scenarios, protocols }: StudyFields): readonly string[] {
  return scenarios ?? protocols?.map(({ name }) => name) ?? [];
}

function tracePlansOf(
  fields: StudyFields,
  combinations: readonly Configuration['settings'][],
  fail: (problems: readonly Problem[]) => never,
): TracePlan[] {
  const base = definedFields(fields, fleetSchema.keyof().options);
  return (fields.protocols ?? []).flatMap((protocol) =>
    combinations.map((settings) => {
      const plan = tracePlanOf(base, protocol, settings);
      return 'problems' in plan ? fail(plan.problems) : plan;
    }),
  );
}

function measuringOf({
  protocols,
  outageAfter,
  skipSteady = protocols !== undefined,
}: StudyFields): Study['measuring'] {
  return { ...(outageAfter !== undefined && { outageAfter }), ...(skipSteady && { skipsSteady: true }) };
}

/** Reports the first key that is missing, or that does not go with the others. */
function keyProblems(fields: StudyFields): Problem[] {
  const has = (key: keyof StudyFields): boolean => fields[key] !== undefined;
  const hasFleet = has('trace') || has('geography');
  const names = scenarioNames(fields);
  const repeated = has('protocols') ? names.find((name, i) => names.indexOf(name) < i) : undefined;
  const onlyIf = (
    isAllowed: boolean,
    keys: readonly (keyof StudyFields)[],
    message: string,
  ): [string, boolean, string][] => keys.map((key) => [key, has(key) && !isAllowed, message]);
  const rules: readonly (readonly [key: string, isBroken: boolean, message: string])[] = [
    ...onlyIf(
      hasFleet,
      ['protocols', 'clients', 'network'],
      'this applies only to a `trace` or a `geography`; for scenarios, use `set`',
    ),
    ...onlyIf(has('trace'), ['placement', 'replacement'], 'this needs a `trace`'),
    ...onlyIf(!has('trace'), ['scenarios'], 'a study with a `trace` lists `protocols` instead'),
    ...onlyIf(!has('geography'), ['scenarios'], 'a study with a `geography` lists `protocols` instead'),
    ...onlyIf(
      has('protocols'),
      ['trace', 'geography'],
      'list the protocols that face it, as in `protocols: [raft, multi-paxos]`',
    ),
    ['protocols', repeated !== undefined, `${repeated} is listed twice; give each entry its own \`name\``],
    [
      'scenarios',
      names.length === 0 && !has('experiments'),
      'missing; a study needs a list of scenarios or experiments, a trace or a geography',
    ],
    ...onlyIf(
      names.length > 0,
      ['set'],
      'this applies only to scenarios; for an experiment, write { name: quorum/pbs, set: { writes: 2000 } }',
    ),
    ...onlyIf(names.length > 0, ['outageAfter', 'skipSteady'], 'this applies only to scenarios'),
    [
      'timeUntil',
      names.length === 0 && Object.keys(fields.timeUntil ?? {}).length > 0,
      'this applies only to scenarios',
    ],
  ];
  const broken = rules.find(([, isBroken]) => isBroken);
  return broken === undefined ? [] : [{ path: [broken[0]], message: broken[2] }];
}

function metricProblems(metrics: readonly string[]): Problem[] {
  return metrics.flatMap((metric, i) => {
    const message = metrics.indexOf(metric) < i ? `${metric} is listed twice` : partMetricProblem(metric);
    return message === null ? [] : [{ path: ['metrics', i], message }];
  });
}

function timerProblems({ name, rule: { after, sameNode } }: Timer, columns: readonly string[]): Problem[] {
  const path = ['timeUntil', name];
  if (COLUMNS.includes(name) || columns.includes(name))
    return [{ path, message: `the tables already have a column named ${JSON.stringify(name)}; choose another name` }];
  if (sameNode && (after.length === 0 || after.some(({ event }) => event === 'fault')))
    return [
      { path: [...path, 'sameNode'], message: 'this needs an event at a node in `after`, such as crash or a mark' },
    ];
  return [];
}
