import { z } from 'zod';

const text = z.string();
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

const oneOrMore = z.union([text.transform((one) => [one]), z.array(text)]);

const check = z.strictObject({
  action: text.optional().describe("An event search that must match the student's intervention"),
  after: oneOrMore.optional().describe('Searches for events that must precede the action'),
  before: oneOrMore.optional().describe('Searches for events that must not precede the action'),
  then: oneOrMore.optional().describe('Searches for events that must follow in order'),
  later: oneOrMore.optional().describe('Searches for events that must follow those of `then` in order'),
  never: oneOrMore.optional().describe('Searches for events that must not follow'),
  verdict: z.enum(['ok', 'violation', 'undecided']).optional(),
});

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
    .array(z.looseObject({ do: text }))
    .optional()
    .describe('A sample solution'),
  done: text.optional().describe('Feedback shown when the task is complete'),
  question: text.optional(),
  answers: z.record(text, text).optional().describe('Each answer, with its feedback'),
  right: scalar.optional().describe('The correct answer'),
  shuffle: scalar.optional().describe('The seed for the order of answers from this step on, or false for no shuffling'),
});

export type StepInput = z.infer<typeof stepSchema>;
