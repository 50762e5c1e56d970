import { z } from 'zod';
import { count, placedEvent } from './reports.js';

const failingShare = z.object({ event: count, failed: count, runs: count });
const chainLink = placedEvent.extend({
  at: z.array(z.string()).readonly().describe('Nodes or clients; empty for the whole system'),
  message: z
    .object({ from: z.array(z.string()).readonly(), says: z.string(), isLost: z.boolean().optional() })
    .optional()
    .describe('The message that arrived there, or was lost on its way there'),
  did: z.string().describe('What was done there'),
});
const needed = z.boolean().describe('Does the run no longer fail without it?');
const says = z.string().describe('In words');
const fault = z.looseObject({ do: z.string() });

/** What `explain --json` prints. */
export const explainShape = z.object({
  file: z.string(),
  property: z.string().nullable(),
  message: z.string().describe('What was broken, in the words of the check'),
  needed: z.object({
    faults: z.array(z.object({ fault, needed, says })).readonly(),
    operations: z.array(z.object({ operation: z.looseObject({ request: z.string() }), needed, says })).readonly(),
    settings: z.array(z.string()).readonly().describe('Clocks, network and disks, as far as it fails because of them'),
  }),
  sufficient: z
    .array(z.array(z.object({ fault, says })).readonly())
    .readonly()
    .optional()
    .describe('Of a repro as it was found: sets of its faults, each of which suffices'),
  turning: z
    .object({ before: failingShare, after: failingShare, curve: z.array(failingShare).readonly() })
    .nullable()
    .describe(
      'Of runs that are the same up to an event, and go on with chance afresh, how many fail; null if no event matters much',
    ),
  turned: placedEvent.nullable().describe('The event after which the failure was likely'),
  chain: z.array(chainLink).readonly().describe('What led to the failure, in the order of time'),
  mistake: z
    .object({
      summary: z.string().describe('What the bug changes'),
      step: placedEvent,
      withBug: z.array(says).readonly().describe('What the step does only with the bug'),
      withoutBug: z.array(says).readonly().describe('What it does only without'),
    })
    .nullable()
    .describe('Of a run with a planted bug: the last step that needs it'),
});
