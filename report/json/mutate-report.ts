import { z } from 'zod';
import { KINDS, type Kind } from '../../search/mutate/mutant.js';

/** What `mutate --json` prints. Scripts may rely on it: more fields may come, none goes. */

const count = z.int().min(0);

const mutant = z.object({
  file: z.string(),
  line: z.int().min(1),
  column: z.int().min(1),
  kind: z.enum(Object.keys(KINDS) as [Kind, ...Kind[]]),
  source: z.string().describe('The line of code'),
  from: z.string().describe('The piece of code that is altered'),
  to: z.string().describe('What takes its place; empty where it is left out'),
  fate: z
    .enum(['killed', 'unnoticed', 'without-effect', 'never-run', 'open'])
    .describe(
      'killed: a run fails. unnoticed: runs change, and no check fails. without-effect: no run changes. never-run: no handler gets there. open: interrupted before it was known',
    ),
  by: z
    .object({ scenario: z.string(), seed: z.string(), property: z.string(), message: z.string() })
    .nullable()
    .describe('A run that kills it'),
  why: z.string().nullable().describe('The explanation in mutants.yaml'),
});

export const mutateShape = z.object({
  targets: z.array(z.string()).readonly(),
  scenarios: z.array(z.string()).readonly(),
  seeds: count.describe('Of each scenario'),
  total: count,
  killed: count,
  explained: count.describe('Survivors that mutants.yaml explains'),
  surviving: count.describe('Survivors without an explanation'),
  mutants: z.array(mutant).readonly(),
  stale: z
    .array(z.object({ file: z.string(), code: z.string(), becomes: z.string().optional(), problem: z.string() }))
    .readonly()
    .describe('Explanations that fit no mutant any more, or one that is killed'),
  runs: count,
  seconds: z.number(),
  interrupted: z.boolean(),
});

export type MutateReport = z.infer<typeof mutateShape>;
export type JudgedMutant = z.infer<typeof mutant>;
