import { z } from 'zod';
import { duration, plain } from '../../harness/fields/schema-parts.js';
import { intervention } from '../../harness/schema/fault-schema.js';

const text = z.string();
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

const oneOrMore = z.union([text.transform((one) => [one]), z.array(text)]);

const check = z.strictObject({
  action: text.optional().describe("An event search that must match the student's intervention"),
  sides: z
    .array(z.union([z.int().min(1), z.array(text)]))
    .min(2)
    .optional()
    .describe('The sides of the partition that the action must make: the members of each, or its number of nodes'),
  after: oneOrMore.optional().describe('Searches for events that must precede the action'),
  before: oneOrMore.optional().describe('Searches for events that must not precede the action'),
  then: oneOrMore.optional().describe('Searches for events that must follow in order'),
  later: oneOrMore.optional().describe('Searches for events that must follow those of `then` in order'),
  never: oneOrMore.optional().describe('Searches for events that must not follow'),
  verdict: z.enum(['ok', 'violation', 'undecided']).optional(),
});

const message = text.describe('An event search for a message in flight');

/** The actions of a solution that apply to a message. The others are those of a repro. */
export const messageSolution = z.discriminatedUnion('do', [
  z.strictObject({ do: z.enum(['deliver', 'drop', 'duplicate']), message }),
  z.strictObject({ do: z.literal('delay'), message, until: duration.optional() }),
  z.strictObject({ do: z.literal('lie'), message, set: z.record(text, plain) }),
]);

export const MESSAGE_ACTIONS: readonly string[] = ['deliver', 'drop', 'duplicate', 'delay', 'lie'];

const ACTIONS = [
  ...MESSAGE_ACTIONS,
  ...(intervention.options as readonly z.ZodType[] as readonly z.ZodObject<{ do: z.ZodLiteral<string> }>[])
    .filter(({ shape }) => !('message' in shape))
    .map(({ shape }) => shape.do.value),
];

/** The YAML block of a step. The keys that select the run are inherited from the previous step. */
export const stepSchema = z.strictObject({
  scenario: text.optional().describe('The name of a built-in scenario, or the file of a scenario, a script or a repro'),
  seed: scalar.optional(),
  bug: text.optional().describe('A planted bug, or "none" to disable the bug inherited from the previous step'),
  set: z.record(text, scalar).optional().describe('Settings, as with --set'),
  until: scalar.optional().describe('A time or an event search; "before …" stops just before the event'),
  focus: oneOrMore.optional(),
  clocks: z.enum(['lamport', 'vector']).optional().describe('The logical clock to show in the `messages` panel'),
  try: text.optional().describe('Instructions for the student'),
  check: z.union([text.transform((action): z.infer<typeof check> => ({ action })), check]).optional(),
  solution: z
    .array(z.looseObject({ do: z.enum(ACTIONS) }))
    .optional()
    .describe('A sample solution'),
  done: text.optional().describe('Feedback shown when the task is complete'),
  question: text.optional(),
  answers: z.record(text, text).optional().describe('Each answer, with its feedback'),
  right: scalar.optional().describe('The correct answer'),
  shuffle: scalar.optional().describe('The seed for the order of answers from this step on, or false for no shuffling'),
});

export type StepInput = z.infer<typeof stepSchema>;
