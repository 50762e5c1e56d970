import { z } from 'zod';

const text = z.string();
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);

const check = z.strictObject({
  hand: text.optional().describe('A search that finds what was done by hand'),
  then: text.optional().describe('A search that finds something later'),
  verdict: z.enum(['ok', 'violation', 'undecided']).optional(),
});

/** The block of a step. What names the run is taken over from the step before. */
export const stepSchema = z.strictObject({
  scenario: text.optional().describe('A scenario of the catalogue'),
  seed: scalar.optional(),
  bug: text.optional().describe('A planted bug; none switches that of the step before off'),
  set: z.record(text, scalar).optional().describe('Settings, as with --set'),
  until: scalar.optional().describe('A time, or a search for an event; "before …" stops right before it'),
  focus: z.union([text.transform((one) => [one]), z.array(text)]).optional(),
  try: text.optional().describe('What to do by hand'),
  check: z.union([text.transform((hand) => ({ hand })), check]).optional(),
  solution: z
    .array(z.looseObject({ do: text }))
    .optional()
    .describe('One way to do it'),
  done: text.optional().describe('What is said once it was done'),
  question: text.optional(),
  answers: z.record(text, text).optional().describe('Each answer, and what is said to it'),
  right: scalar.optional().describe('The answer that is right'),
});

export type StepInput = z.infer<typeof stepSchema>;
