import { z } from 'zod';
import { notChecked } from './reports.js';

const texts = z.array(z.string()).readonly();

/** Whether a protocol did what its model does. */
export const followShape = z.object({
  trace: z.string(),
  verdict: z.enum(['ok', 'violation', 'undecided']),
  steps: z.int().min(0).describe('How many the trace has'),
  departure: z
    .object({
      step: z.int().min(0).describe('From 1; 0 is the state at the beginning'),
      action: z.string().describe('The action of the model, with what was chosen for it'),
      did: texts.describe('The lines of a script that did it'),
      differences: texts.describe('What came of it that is not so in the model'),
    })
    .nullable()
    .describe('The first step after which the protocol is not as the model; null if there is none'),
  undecided: z.string().nullable().describe('Why the verdict is undecided; null for other verdicts'),
  checked: texts.describe('The variables of the model that were compared at least once'),
  notChecked: notChecked.describe('The variables and other parts of the trace that were not compared'),
});

export type FollowReport = z.infer<typeof followShape>;
