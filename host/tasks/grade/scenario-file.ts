import { dirname, resolve } from 'node:path';
import { inputOfGoal, type Exercise, type Goal } from '../../../teaching/exercises/index.js';
import { ANSWER_EXPORT } from '../../../teaching/exercises/own-instances.js';
import { oneLine } from '../../../analysis/diagnosis/repro/repro-text.js';
import { quoted, typescriptOf } from '../../../analysis/diagnosis/repro/typescript-text.js';
import { writeOutput } from '../../output/write-output.js';
import { relativePath } from '../../../base/node/native-paths.js';
import { scenarioFields } from '../../../harness/schema/duration-units.js';

/** Returns the name of a goal's scenario file without its extension, such as `1-elects-a-leader`. */
export function goalFileStem({ says }: Goal, index: number): string {
  return `${index + 1}-${says.replaceAll(/[^\p{L}\p{N}]+/gu, '-').slice(0, 60)}`;
}

/** Writes a scenario file that combines a goal with a student's protocol, for use with any command. */
export function writeScenario(path: string, exercise: Exercise, goal: Goal, protocol: string): void {
  const answer = quoted(pathFrom(path, protocol));
  const { name, summary, ...world } = inputOfGoal(exercise, goal);
  const code = (value: unknown): string => typescriptOf(oneLine(value, JSON.stringify));
  const fields = Object.entries({ name, summary, ...world }).map(([key, value]) => `  ${key}: ${code(value)},\n`);
  const [imports, checked] = goal.state
    ? ["import { withStateChecks } from 'splitbrain/exercises';\n", `: withStateChecks(protocol, ${code(goal.state)})`]
    : ['', ''];
  const text = `${imports}import { defineScenario } from 'splitbrain/scenarios';
import { protocol } from ${answer};

// Each node, and each restart, gets its own instance of this file.
export const ${ANSWER_EXPORT} = ${answer};

export const scenario = defineScenario({
  protocol${checked},
${fields.join('')}});
`;
  writeOutput(path, [text], { kind: 'grade' });
}

/** Like `writeScenario`, for a program. The scenario is YAML, and its client is written beside it. */
export function writeProgramScenario(path: string, exercise: Exercise, goal: Goal, program: string): void {
  const client = './client.mjs';
  writeOutput(resolve(path, '..', client), [exercise.program!.client], { kind: 'grade' });
  const { name, summary, ...world } = scenarioFields.withUnits(inputOfGoal(exercise, goal));
  const fields = Object.entries({ name, summary, programs: pathFrom(path, program), client, ...world });
  writeOutput(
    path,
    fields.map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`),
    { kind: 'grade' },
  );
}

function pathFrom(scenario: string, file: string): string {
  const path = relativePath(dirname(resolve(scenario)), resolve(file));
  return path.startsWith('../') ? path : `./${path}`;
}
