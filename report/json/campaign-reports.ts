import { z } from 'zod';
import { added, count, marks, notChecked, small } from './reports.js';

export const fuzzShape = z.object({
  scenario: z.string(),
  bug: z.string().optional(),
  verdict: z
    .enum(['ok', 'violation', 'undecided'])
    .describe('Undecided if a run is, or if a check that the scenario asks for compared nothing in any run'),
  runs: count,
  undecided: count,
  undecidedFor: z
    .array(z.object({ reason: z.string(), runs: count, first: z.string().describe('The first seed') }))
    .readonly()
    .describe('Why runs are undecided; runs in which splitbrain or its worker failed are among them'),
  events: count,
  failed: count.describe('How many runs failed'),
  failures: z
    .array(
      z.object({
        seed: z.string(),
        property: z.string().nullable(),
        message: z.string().nullable(),
        repro: z.string().describe('The file to replay'),
        unwritten: z.string().optional().describe('Why there is no such file'),
        reproduce: z.string().describe('The command that shows the failure again'),
        digest: z.string().nullable(),
        added: added.optional(),
        small: z
          .object(small)
          .optional()
          .describe('The smallest run with the same cause, if this failure is the first of its cause'),
      }),
    )
    .readonly()
    .describe('The first hundred, and then the first of each further cause, in the order of the seeds'),
  causes: z
    .array(
      z.object({
        property: z.string().nullable(),
        message: z.string().nullable().describe('Of the first failure'),
        runs: count.describe('How many runs failed for it'),
        seeds: z.array(z.string()).readonly().describe('Of those among `failures`'),
        repro: z.string().describe('Of the first failure'),
      }),
    )
    .readonly()
    .describe('The failures by their cause: the same property, broken in the same words but for names and numbers'),
  failingAtMost: z
    .number()
    .nullable()
    .describe(
      'If no run failed: the share of such seeds that may fail at most, at 95 % confidence. Null below 30 runs',
    ),
  checked: z
    .array(z.object({ check: z.string(), runs: count.describe('In how many runs it compared something') }))
    .readonly(),
  notChecked: notChecked.describe('Checks that were disabled, had no input or compared nothing in every run'),
  marks,
  missed: z
    .object({
      marks: z.array(z.string()).readonly().describe('Marks that the protocol declares, and no run reached'),
      handlers: z.array(z.string()).readonly().describe('Messages, timers and requests that no run handled'),
    })
    .nullable(),
  faults: z.object({
    struck: z.record(z.string(), count).describe('How often faults of each family struck'),
    neverStruck: z.array(z.string()).readonly().describe('Faults of the scenario, and families, that no run saw: why'),
  }),
  seconds: z.number(),
  interrupted: z.boolean(),
  campaign: z
    .string()
    .describe('The file with which fuzz --resume goes on, and which merge adds to those of other shards'),
});

export const mergeShape = fuzzShape.omit({ campaign: true }).extend({
  shards: z
    .array(z.object({ shard: z.string(), file: z.string(), runs: count, interrupted: z.boolean() }))
    .readonly()
    .describe('What was put together: 2/4 is the second of four'),
  missing: z.array(z.string()).readonly().describe('Shards that no file has'),
});

export type FuzzReport = z.infer<typeof fuzzShape>;
export type MergeReport = z.infer<typeof mergeShape>;
