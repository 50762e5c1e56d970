import { dirname, relative, resolve } from 'node:path';
import { inputOfGoal, type Exercise, type Goal } from '../../../teaching/exercises/index.js';
import { oneLine } from '../../../diagnosis/repro/repro-text.js';
import { quoted, typescriptOf } from '../../../diagnosis/repro/typescript-text.js';
import { writeAtomically } from '../../input/files/files.js';

/** Writes a scenario file that combines a goal with a student's protocol, for use with any command. */
export function writeScenario(path: string, exercise: Exercise, goal: Goal, protocol: string): void {
  const from = relative(dirname(resolve(path)), resolve(protocol)).replaceAll('\\', '/');
  const { name, summary, ...world } = inputOfGoal(exercise, goal);
  const code = (value: unknown): string => typescriptOf(oneLine(value, JSON.stringify));
  const fields = Object.entries({ name, summary, ...world }).map(([key, value]) => `  ${key}: ${code(value)},\n`);
  const [imports, checked] = goal.state
    ? ["import { withStateChecks } from 'splitbrain/exercises';\n", `: withStateChecks(protocol, ${code(goal.state)})`]
    : ['', ''];
  const text = `${imports}import { defineScenario } from 'splitbrain/scenarios';
import { protocol } from ${quoted(from.startsWith('.') ? from : `./${from}`)};

export const scenario = defineScenario({
  protocol${checked},
${fields.join('')}});
`;
  writeAtomically(path, [text]);
}
