import { z } from 'zod';
import { UsageError } from '../../engine/errors.js';
import { LocatedDocument } from '../../scenarios/schema/located-document.js';
import { parseWith } from '../../scenarios/schema/problems.js';

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

const experiment = z.union([
  z.string().transform((name) => ({ name, set: {} })),
  z.strictObject({ name: z.string(), set: z.record(z.string(), z.number().transform(String)).default({}) }),
]);

const studySchema = z.strictObject({
  name: z.string().min(1),
  scenarios: z.array(z.string()).min(1).optional().describe('Catalogue names or files'),
  experiments: z
    .array(experiment)
    .min(1)
    .optional()
    .describe('Experiment names, or { name, set } to override settings'),
  set: z
    .record(z.string(), z.union([z.array(scalar).min(1), scalar.transform((one) => [one])]))
    .optional()
    .describe('Values for scenario settings, as with --set; every combination is run'),
  seeds: z.int().min(2).max(100_000).optional().describe('The number of seeds, starting from 1; default: 20'),
});

/** A parsed study. Every configuration runs with every seed. */
export interface Study {
  readonly name: string;
  readonly seeds: number;
  readonly configurations: readonly Configuration[];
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
  return { name, seeds, configurations };
}
