import { z } from 'zod';
import { notChecked } from './reports.js';

const lines = z.array(z.string()).readonly();

/** What a script says when it is run, and where that is not what it said before. */
export const scriptReportShape = z.object({
  file: z.string(),
  verdict: z.enum(['ok', 'violation', 'undecided']),
  actions: z.int().min(0).describe('How many there are'),
  difference: z
    .object({
      line: z.int().min(1).describe('The line of the action'),
      action: z.string(),
      written: lines.describe('The answer that the script has'),
      came: lines.describe('The answer that came'),
    })
    .nullable()
    .describe('The first action with another answer than the script has; null if there is none'),
  undecided: z.string().nullable().describe('Why the verdict is undecided; null for other verdicts'),
  notChecked: notChecked.describe('The actions that matched nothing, and the checks that compared nothing'),
  text: z.string().describe('The script with the answers that came'),
});

export const scriptShape = z.object({ scripts: z.array(scriptReportShape).readonly() });

export type ScriptReport = z.infer<typeof scriptReportShape>;
