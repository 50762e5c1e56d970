import { existsSync } from 'node:fs';
import { UsageError } from '../../../base/errors.js';
import { joinPath } from '../../../base/node/native-paths.js';
import { goalName, presentGoalName } from '../../../teaching/exercises/goal-names.js';
import { exercises } from '../../../teaching/exercises/index.js';
import { GRADE_FOLDER } from '../../tasks/defaults.js';
import { goalFileStem, writeScenario } from '../../tasks/grade/scenario-file.js';

/**
 * A repro from the playground names a goal, such as `election/elects-a-leader`, but has no code. Writes the scenario that
 * `grade` would write for `election.ts`, which is the name under which the playground saves the code.
 *
 * @returns the scenario's file, or undefined if no built-in exercise has this goal
 * @throws UsageError if the working directory lacks the student's file
 */
export function writeGoalScenario(name: string): string | undefined {
  const exercise = exercises.find((candidate) => name.startsWith(`${candidate.name}/`));
  const index = exercise?.goals.findIndex(({ says }) => goalName(exercise.name, says) === presentGoalName(name)) ?? -1;
  const goal = exercise?.goals[index];
  if (exercise === undefined || goal === undefined) return undefined;
  const answer = `${exercise.name}.ts`;
  if (!existsSync(answer))
    throw new UsageError(
      'missing-answer',
      `${name} is a goal of an exercise, and needs your code in ${answer}`,
      `click "save file" in the playground, and run this command in the folder that has ${answer}`,
    );
  const file = joinPath(GRADE_FOLDER, exercise.name, `${goalFileStem(goal, index)}.ts`);
  writeScenario(file, exercise, goal, answer);
  return file;
}
