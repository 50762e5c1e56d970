import { z } from 'zod';
import {
  count,
  coverage,
  marks,
  doubtedInvariants,
  notChecked,
  objects,
  outsideState,
  assumes,
  reach,
  requestMatrix,
  signature,
  stack,
  stalledRuns,
  strings,
  warnedRuns,
  violation,
} from './fields.js';
import { added, small } from './reports.js';

export const fuzzShape = z.object({
  scenario: z.string(),
  bug: z.string().optional(),
  verdict: z.enum(['ok', 'violation', 'undecided']).describe('The outcome: ✓, ✗ or ?'),
  whyUndecided: z.string().optional().describe('The main reason for an undecided verdict'),
  lacksRequiredCheck: z
    .literal(true)
    .optional()
    .describe('A check that the scenario requires could not have failed in any run'),
  runs: count,
  undecided: count,
  undecidedFor: objects({
    reason: z.string(),
    runs: count,
    first: z.string().describe('The first seed that was undecided for this reason'),
  }).describe('Undecided runs, grouped by reason. Includes runs in which splitbrain or a worker crashed'),
  events: count,
  failed: count.describe('The number of failed runs'),
  failures: objects({
    seed: z.string(),
    property: z.string().nullable(),
    message: z.string().nullable(),
    stack: stack.optional(),
    repro: z.string().describe('The path of the repro file'),
    unwritten: z.string().optional().describe('The reason why the repro file could not be written'),
    reproduce: z.string().describe('The command that reproduces the failure'),
    digest: z.string().nullable(),
    strategy: z.string().optional().describe('The search strategy that found the failure'),
    signature: signature
      .optional()
      .describe('With --keep-going, the evidence about the cause. Only the first failures have it'),
    isHidden: z
      .boolean()
      .optional()
      .describe("True if it showed only without the faults behind the seed's first failure. Such failures come last"),
    added: added.optional(),
    small: z
      .object(small)
      .optional()
      .describe('The minimized repro. Present only for the first failure with each cause'),
  }).describe('The first 100 failures, followed by the first failure for each cause not among them, in seed order'),
  causes: objects({
    property: z.string().nullable(),
    message: z.string().nullable().describe('The message of the first failure'),
    runs: count.describe('The number of runs that failed with this cause'),
    seeds: strings.describe('The seeds in `failures` that have this cause'),
    repro: z.string().describe('The repro file of the first failure'),
    rows: strings.optional().describe('With model: self, the first rows that differ from the closest serial order'),
    details: violation.shape.details,
  }).describe(
    'Failures grouped by cause. Failures are compared by their signatures, or else by their messages, ignoring names and numbers',
  ),
  setAside: count
    .optional()
    .describe('The number of runs in which a failure with a cause from --set-aside was passed over'),
  checkedRuns: count.describe(
    'The number of decided runs in which the required check with the fewest runs had data. Without a required check, the one with the most runs counts',
  ),
  failingAtMost: z
    .number()
    .nullable()
    .describe(
      'If no run failed, the upper bound on the failure rate with 95% confidence. Null if there were fewer than 30 checked runs, if a failure was set aside, or with model: self',
    ),
  checked: objects({
    check: z.string(),
    runs: count.describe('The number of runs in which the check had data to examine'),
  }),
  rarelyChecked: objects({ check: z.string(), reason: z.string() })
    .optional()
    .describe('The invariants whose final check was made in fewer than half of the runs, and how to change that'),
  stalled: stalledRuns,
  warnings: warnedRuns,
  matrix: requestMatrix,
  notChecked: notChecked.describe(
    'Checks that were disabled or had no data to examine in any run, followed by the gaps in the reach',
  ),
  assumes,
  doubtedInvariants,
  outsideState,
  reach,
  coverage,
  marks,
  missed: z
    .object({
      marks: strings.describe('Marks that the protocol declares but no run reached'),
      handlers: strings.describe('Message, timer and request handlers that never ran'),
    })
    .nullable(),
  faults: z.object({
    struck: z
      .record(z.string(), count)
      .describe('The number of injected faults, by family. Upgrades are counted separately'),
    neverStruck: strings.describe('Scenario faults and fault families that were never injected, each with the reason'),
  }),
  seconds: z.number(),
  interrupted: z.boolean(),
  campaign: z.string().describe('The campaign file, for use with fuzz --resume and merge'),
});

export const mergeShape = fuzzShape.omit({ campaign: true }).extend({
  shards: objects({ shard: z.string(), file: z.string(), runs: count, interrupted: z.boolean() }).describe(
    'The shards that were merged; 2/4 means the second of four',
  ),
  missing: strings.describe('Shards for which no file was given. Without a failure, they make the verdict undecided'),
});

export type FuzzReport = z.infer<typeof fuzzShape>;
export type MergeReport = z.infer<typeof mergeShape>;
