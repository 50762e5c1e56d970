import { z } from 'zod';
import { STEADY_ASPECTS } from '../../diagnosis/explain/stall/steady-fact.js';
import { count, listOf, objects, strings, violation } from './fields.js';
import { placedEvent } from './reports.js';

const failureRate = z.object({ event: count, failed: count, runs: count });
const position = z.object({
  file: z.string(),
  line: count,
  code: z.string().optional().describe('The text of the line'),
});
const source = position.extend({
  handler: z.string().describe("The handler's position in the protocol definition, such as onMessage.Vote"),
  statement: position.optional().describe('The statement that wrote the traced value or sent the traced message'),
  caller: position.optional().describe('If that statement is in a helper of several handlers: the line that called it'),
});
const chainLink = placedEvent.extend({
  at: strings.describe('The nodes or clients at which the event happened; empty if it affects the whole system'),
  message: z
    .object({ from: strings, says: z.string(), isLost: z.boolean().optional() })
    .optional()
    .describe('The message that was delivered to those nodes, or lost on the way'),
  did: z.string().describe("A description of the event's effects"),
  events: listOf(count).optional().describe('If the entry stands for several like steps, the ids of all of them'),
  stage: z
    .enum(['copy', 'acknowledgement', 'removal'])
    .optional()
    .describe("If the failure lacks a client's value: the step's part in the life of that value"),
  source: source.optional().describe('The handler that ran, if the event is a step of a node'),
});
const needed = z.boolean().describe('True if the failure disappears when this part is removed');
const says = z.string().describe('A human-readable description');
const fault = z.looseObject({ do: z.string() });

/** The output of `explain --json`. */
export const explainShape = z.object({
  file: z.string(),
  property: z.string().nullable(),
  message: z.string().describe('The violation message'),
  details: violation.shape.details,
  notes: strings.optional().describe('Differences between the run and its scenario, such as a smaller cluster'),
  steadyState: z
    .object({
      from: count.describe('The start of the period that the facts describe, in virtual microseconds'),
      to: count,
      facts: listOf(placedEvent.extend({ aspect: z.enum(STEADY_ASPECTS), position: position.optional() })),
    })
    .optional()
    .describe('For a stall: what repeats, what blocks, and since when'),
  keySteps: listOf(chainLink)
    .optional()
    .describe('The faults, steps and missing messages that matter most to the failure, in time order'),
  suspects: listOf(
    position.extend({
      says: z.string().describe('The evidence against the line'),
      event: count.optional().describe('The step in which the line ran'),
      isWeak: z.boolean().optional().describe('True if the line is a guess, which only --full prints'),
    }),
  )
    .optional()
    .describe('Up to three lines of code that may contain the mistake. Those with a fact come before the guesses'),
  needed: z.object({
    faults: objects({ fault, needed, says }),
    operations: objects({ operation: z.looseObject({ request: z.string() }), needed, says }),
    untested: z.int().optional().describe('The number of parts that were not tried in time, and so count as needed'),
    settings: strings.describe('The clock, network and disk settings that the failure needs'),
  }),
  sufficient: listOf(objects({ fault, says }))
    .optional()
    .describe('For a repro that has not been minimized: sets of faults that are each sufficient to cause the failure'),
  turning: z
    .object({ before: failureRate, after: failureRate, curve: listOf(failureRate) })
    .nullable()
    .describe(
      'Failure rates of runs that are identical up to an event and then continue with new random choices. Null if no single event changes the rate much',
    ),
  turned: placedEvent.nullable().describe('The event after which the failure became likely'),
  chain: listOf(chainLink).describe('The events that led to the failure, in time order'),
  mistake: z
    .object({
      summary: z.string().describe('A summary of the planted bug'),
      step: placedEvent,
      withBug: listOf(says).describe("The step's effects that occur only with the bug"),
      withoutBug: listOf(says).describe("The step's effects that occur only without the bug"),
    })
    .nullable()
    .describe('For a run with a planted bug: the last step at which the bug must be enabled for the failure to occur'),
});
