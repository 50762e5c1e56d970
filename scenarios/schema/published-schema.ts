import { z } from 'zod';
import { duration } from './schema-parts.js';

/** What was published about the failure that a scenario relives. It is shown beside the run and has no effect on it. */
export const published = z.strictObject({
  source: z.string().min(1).describe('Author, title and date'),
  url: z.url({ protocol: /^https?$/ }).describe('Where it can be read'),
  events: z
    .array(
      z.strictObject({
        at: duration.optional().describe('The time of the run that it belongs to; without it: after the run'),
        says: z.string().min(1).describe('What happened, with its own date or time where that is known'),
      }),
    )
    .min(1)
    .describe('What happened, in order'),
  assumed: z.string().min(1).optional().describe('What the scenario adds to what was published'),
});

export type Published = z.output<typeof published>;
