import { z } from 'zod';
import { UsageError } from '../../../engine/errors.js';
import { LocatedDocument } from '../../../harness/schema/located-document.js';
import { parseWith, type Problem } from '../../../harness/schema/problems.js';
import { eventPattern, type EventPattern } from '../../../harness/schema/property-schema.js';
import type { TimerRule } from './mark-timer.js';
import { COLUMNS } from './metrics.js';
import { partMetricProblem, type PartMetric } from './part-metrics.js';

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

/** A setting of an experiment. Lists and mappings are passed on as JSON, as `--set` would receive them. */
const experimentSetting = z.union([
  scalar,
  z.union([z.array(z.unknown()), z.record(z.string(), z.unknown())]).transform((value) => JSON.stringify(value)),
]);

const experiment = z.union([
  z.string().transform((name) => ({ name, set: {} })),
  z.strictObject({ name: z.string(), set: z.record(z.string(), experimentSetting).default({}) }),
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
  experiments: z
    .array(experiment)
    .min(1)
    .optional()
    .describe('Experiment names, or { name, set } to override settings'),
  set: z
    .record(z.string(), oneOrMore(scalar))
    .optional()
    .describe('Values for scenario settings, as with --set; every combination is run'),
  metrics: z.array(z.string()).optional().describe('Further metrics: figures of parts, such as db/goodput'),
  timeUntil: z.record(z.string().min(1), timer).optional().describe('Further metrics: the time until a mark, by name'),
  warnAboutLoad: z.boolean().optional().describe('Whether to warn if the offered loads differ; default: true'),
  seeds: z.int().min(2).max(100_000).optional().describe('The number of seeds, starting from 1; default: 20'),
});

/** A parsed study. Every configuration runs with every seed. */
export interface Study {
  readonly name: string;
  readonly seeds: number;
  readonly configurations: readonly Configuration[];
  readonly partMetrics: readonly PartMetric[];
  readonly timers: readonly Timer[];
  readonly warnAboutLoad: boolean;
}

/** An entry in `timeUntil`. Its name becomes the name of a metric. */
export interface Timer {
  readonly name: string;
  readonly rule: TimerRule;
}

export interface Configuration {
  readonly kind: 'scenario' | 'experiment';
  /** A catalogue name or a path. */
  readonly scenario: string;
  readonly settings: Readonly<Record<string, string>>;
}

const SEEDS_DEFAULT = 20;
const RUNS_MAX = 1_000_000;

/** @throws UsageError with the file, line and column of every problem */
export function readStudy(text: string, file: string): Study {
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
  const parsed = parseWith(studySchema, document.content);
  if ('problems' in parsed) return fail(parsed.problems.map((problem) => document.located(problem)));
  const { name, scenarios = [], experiments = [], set = {}, seeds = SEEDS_DEFAULT } = parsed.data;
  const wrong = (key: string, message: string): never => fail([document.located({ path: [key], message })]);
  if (scenarios.length + experiments.length === 0)
    wrong('scenarios', 'missing; a study needs a list of scenarios or experiments');
  if (scenarios.length === 0 && parsed.data.set !== undefined)
    wrong(
      'set',
      'this applies only to scenarios; for an experiment, write { name: quorum/pbs, set: { writes: 2000 } }',
    );
  const { metrics = [], timeUntil = {}, warnAboutLoad = true } = parsed.data;
  const timers = Object.entries(timeUntil).map(([name, rule]) => ({ name, rule }));
  if (scenarios.length === 0 && timers.length > 0) wrong('timeUntil', 'this applies only to scenarios');
  const problems = [
    ...metricProblems(metrics),
    ...timers.flatMap((one) => timerProblems(one, [...Object.keys(set), ...metrics])),
  ];
  if (problems.length > 0) fail(problems.map((problem) => document.located(problem)));
  let settings: readonly Configuration['settings'][] = [{}];
  for (const [setting, values] of Object.entries(set))
    settings = settings.flatMap((before) => values.map((value) => ({ ...before, [setting]: value })));
  const configurations = [
    ...scenarios.flatMap((scenario) => settings.map((one) => ({ kind: 'scenario' as const, scenario, settings: one }))),
    ...experiments.map((one) => ({ kind: 'experiment' as const, scenario: one.name, settings: one.set })),
  ];
  const runs = configurations.length * seeds;
  if (runs > RUNS_MAX)
    fail([{ line: 1, column: 1, message: `the study has ${runs} runs, but the limit is ${RUNS_MAX}` }]);
  const partMetrics = metrics.map((metric, i) => {
    const { line, column } = document.located({ path: ['metrics', i], message: '' });
    return { name: metric, position: `${file}:${line}:${column}` };
  });
  return { name, seeds, configurations, partMetrics, timers, warnAboutLoad };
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
