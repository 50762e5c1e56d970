import { z } from 'zod';

/** The schema of a repro's `origin`, which reports repeat. */
export const reproOriginSchema = z
  .strictObject({
    seed: z.string().min(1).describe('The seed with which the campaign found the failure'),
    strategy: z.string().min(1).optional().describe('The search strategy of that seed'),
    runs: z.int().min(1).optional().describe('The number of seeds that the campaign had run, including this one'),
    variation: z.int().min(1).optional().describe('Set if the run is this variation of an earlier repro'),
  })
  .describe('The search that found the failure. It does not affect the run');
