import { z } from 'zod';
import { FRONT_PARTS } from '../../../scenarios/shared/front-parts.js';
import { count, listOf, objects } from './fields.js';

/* The output of `zoo --generic --json`. As in reports.ts, fields may be added but are never removed. */

const seconds = z.number().min(0);
const planner = z.int().min(1).describe("The number of the rules, as in a repro's runtimeVersion");
const failure = z.object({ seed: z.string(), property: z.string(), message: z.string() });

export const bugMeasurementShape = z.object({
  planner,
  first: failure
    .extend({
      runs: count.describe('The number of seeds up to and including this one'),
      seconds: seconds.describe('The CPU seconds up to and including the confirmation of this failure'),
    })
    .nullable()
    .describe('The first failure; null if the bug was missed'),
  secondsPerFailure: seconds.nullable().describe('The CPU seconds divided by the failures; null if the bug was missed'),
  failures: count,
  runs: count,
  undecided: count,
  seconds: seconds.describe('The CPU seconds of all runs, without the warm-up'),
});
export type BugMeasurement = z.infer<typeof bugMeasurementShape>;

const row = z.object({
  protocol: z.string(),
  bug: z.string(),
  current: bugMeasurementShape.describe('The result, behind the part if there is one'),
  baseline: bugMeasurementShape.nullable().describe('With --behind, the result of the bare protocol; otherwise null'),
});
export type GenericZooRow = z.infer<typeof row>;

export const genericControlShape = z.object({
  protocol: z.string(),
  runs: count,
  undecided: count,
  falseAlarms: listOf(failure),
});
export type GenericZooControl = z.infer<typeof genericControlShape>;

const summary = z.object({
  bugs: count.describe('The number of reachable bugs that were measured'),
  found: count.describe('The number of bugs that were found'),
  baseline: z
    .object({
      found: count.describe('The number of bugs that the baseline found'),
      timeRatio: z
        .number()
        .min(0)
        .nullable()
        .describe(
          "The geometric mean of secondsPerFailure over the baseline's, for the bugs that the baseline found; null if it found none",
        ),
      countedAsLimit: count.describe(
        'The number of those bugs that were missed behind the part. In timeRatio, each of them counts as secondsMax',
      ),
    })
    .nullable()
    .describe('Null without --behind. The baseline is the bare protocol'),
});
export type GenericZooSummary = z.infer<typeof summary>;

export const genericZooShape = z.object({
  rows: listOf(row).describe('The reachable bugs'),
  controls: listOf(genericControlShape).describe('The protocols with no bug enabled, which should never fail'),
  unreachable: objects({
    protocol: z.string(),
    bug: z.string(),
    needs: z.string().describe('The option or administrative request that the generic scenario lacks'),
  }),
  summary,
  planner,
  behind: z.enum(FRONT_PARTS).optional().describe('The part in front of each protocol'),
  clock: z
    .enum(['thread', 'elapsed'])
    .describe("thread: each worker's own CPU time. elapsed: wall-clock time, on systems without such a clock"),
  seed: z.string().describe('The first seed'),
  secondsMax: seconds.describe('The CPU seconds after which a bug counts as missed'),
  failuresMax: count.describe('The number of failures after which a measurement stops'),
  seconds: seconds.describe('The wall-clock time of the whole benchmark'),
  unfinished: count.describe('The number of bugs and controls that were interrupted or never started'),
  interrupted: z.boolean(),
});
export type GenericZooReport = z.infer<typeof genericZooShape>;
