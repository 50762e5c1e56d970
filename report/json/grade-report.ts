import { z } from 'zod';
import type { Explanation } from '../../search/explain/explanation.js';
import { explainShape } from './explain-report.js';
import { count } from './reports.js';

const goal = z.object({
  goal: z.string(),
  reached: z.boolean(),
  runs: count.describe('Fewer than `seeds` if a handler did not return'),
  missed: count.describe('With so many seeds'),
  seed: z.string().nullable().describe('The first with which it was missed'),
  message: z.string().nullable().describe('What went wrong there'),
  scenario: z.string().describe('The goal with this protocol, as a file to run, open or fuzz'),
});

export const gradeShape = z.object({
  exercise: z.string(),
  title: z.string(),
  goals: z.array(z.string()).readonly(),
  seeds: count.describe('The same for all'),
  students: z
    .array(
      z.object({
        name: z.string(),
        file: z.string().nullable(),
        passed: z.boolean().describe('Are all goals reached with every seed?'),
        problem: z.string().nullable().describe('Why the file cannot be judged, or not to the end'),
        goals: z.array(goal).readonly().describe('Those that were judged'),
        look: z.string().nullable().describe('The command that shows a telling failure'),
        explanation: explainShape.nullable().describe('Of the same failure, made small'),
        feedback: z.string().describe('A file with all this for the student'),
      }),
    )
    .readonly(),
  leftOut: z.array(z.string()).readonly().describe('What else lies in the folder'),
  seconds: z.number(),
  interrupted: z.boolean(),
});

type Shape = z.infer<typeof gradeShape>;

export interface GradedStudent extends Omit<Shape['students'][number], 'explanation'> {
  readonly explanation: Explanation | null;
}

export interface GradeReport extends Omit<Shape, 'students'> {
  readonly students: readonly GradedStudent[];
}
