import { z } from 'zod';
import { reproOriginSchema } from '../../../harness/schema/repro-origin-schema.js';
import { notChecked, assumes, count, objects, outsideState } from './fields.js';

export const fixSearchShape = z.object({
  result: z
    .enum(['found', 'unchecked', 'too-short', 'earlier-rules', 'gone'])
    .describe(
      "Whether another run violates the repro's property (found), the runs could not have failed (unchecked), too few seeds passed (too-short), the repro was saved under earlier rules (earlier-rules), or none of these (gone)",
    ),
  onlyOtherRequests: z
    .literal(true)
    .optional()
    .describe("With model: self, the result would be gone, but for test cases that fail without the repro's requests"),
  interrupted: z.literal(true).optional().describe('Ctrl-C ended the search, so the result is never gone'),
  variations: count.describe('The variations of the repro that ran'),
  seeds: count.describe('The seeds of the campaign that ran'),
  seedsPassed: count,
  seedsNeeded: count.describe('The number of seeds that must pass for the result gone'),
  events: count,
  longerRuns: count.describe('A value of --runs for a longer search'),
  origin: reproOriginSchema,
  failures: objects({
    property: z.string(),
    message: z.string(),
    origin: reproOriginSchema,
    repro: z.string().describe('The path of the new repro'),
    unwritten: z.string().optional().describe('The reason why the repro could not be written'),
  }).describe("The first failure of each property, starting with the repro's own if it was found"),
  notChecked: notChecked.describe('Gaps that could hide the failure'),
  undecided: z
    .object({ count, seed: z.string(), reason: z.string() })
    .optional()
    .describe('A few seeds without a verdict, with the first one and its reason. They do not change the result'),
  assumes,
  outsideState,
});

export type FixSearchReport = z.infer<typeof fixSearchShape>;
