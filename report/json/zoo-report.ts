import { z } from 'zod';
import { count } from './reports.js';

/* What `zoo --json` prints; as in reports.ts, more fields may come, none goes. */

export const zooRowShape = z.object({
  protocol: z.string(),
  bug: z.string().nullable().describe('Null: the protocol as it is, in which nothing should be found'),
  found: z.boolean().describe('In a storm, by any campaign'),
  seedsMedian: count.nullable().describe('Until a seed failed; null if at least half of the campaigns found nothing'),
  secondsMedian: z.number().min(0).nullable().describe('That one thread took for these seeds'),
  campaigns: z
    .array(
      z.object({
        seeds: count.nullable().describe('Until one failed; null if none did'),
        seconds: z.number().min(0),
      }),
    )
    .readonly(),
  undecided: count.describe('Runs that could not be judged'),
  scenario: z
    .string()
    .nullable()
    .describe(
      'Where the failure is from that the fields below are about: a storm, or else the scenario laid out for it',
    ),
  seed: z.string().nullable(),
  property: z.string().nullable(),
  says: z.string().nullable().describe('What went wrong in the smallest run'),
  sizeBefore: count.nullable().describe('Faults and operations'),
  sizeAfter: count.nullable().describe('In the smallest run; null if it was not looked for'),
  withoutBug: z.boolean().describe('Does the smallest run fail without the bug, too?'),
});
export type ZooRow = z.infer<typeof zooRowShape>;

export const zooShape = z.object({
  rows: z.array(zooRowShape).readonly(),
  budget: count.describe('Seeds of a campaign, each run in all storms of the protocol until one fails'),
  campaigns: count,
  seconds: z.number(),
  interrupted: z.boolean(),
});
export type ZooReport = z.infer<typeof zooShape>;
