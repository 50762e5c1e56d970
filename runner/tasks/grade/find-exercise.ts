import { basename } from 'node:path';
import { exercises, type Exercise } from '../../../teaching/exercises/index.js';
import { UsageError } from '../../../engine/errors.js';
import { nearest } from '../../../harness/nearest.js';
import { shown } from '../../input/files/files.js';
import { loadExports } from '../../input/loading/load-code.js';

/** The exercise that `grade` and `new exercise` use if none is named. */
const DEFAULT_EXERCISE = 'election';

/** Finds a built-in exercise by name, or loads one from a file. */
export async function findExercise(asked = DEFAULT_EXERCISE): Promise<Exercise> {
  const names = exercises.map(({ name }) => name);
  const shipped = exercises.find(({ name }) => name === asked);
  if (shipped !== undefined) return shipped;
  if (!/\.m?[jt]s$/i.test(asked))
    throw new UsageError(
      'unknown-exercise',
      `unknown exercise ${JSON.stringify(asked)}`,
      nearest(asked, names) ?? `expected one of ${names.join(', ')}, or a file that exports an exercise`,
    );
  const exported = Object.values(await loadExports(asked));
  const found = exported.filter((one) => Array.isArray((one as Partial<Exercise> | null)?.goals));
  if (found.length !== 1)
    throw new UsageError(
      'exercise',
      `${shown(asked)} exports ${found.length === 0 ? 'no exercise' : `${found.length} exercises`}`,
      'export exactly one: export const mine: Exercise = { name, title, task, start, goals }',
    );
  return checked(found[0] as Exercise, shown(asked));
}

/**
 * Returns the built-in exercise that a single submission is named after, such as `register` for `register.ts`.
 * `new exercise` and the playground give files these names.
 */
export function exerciseOfFile(file: string): string | undefined {
  return exercises.find(({ name }) => name !== DEFAULT_EXERCISE && `${name}.ts` === basename(file))?.name;
}

function checked(exercise: Exercise, file: string): Exercise {
  const fail = (what: string): never => {
    throw new UsageError('exercise', `${file}: ${what}`);
  };
  for (const field of ['name', 'title', 'task', 'start'] as const)
    if (typeof exercise[field] !== 'string' || exercise[field] === '') fail(`${field} is missing: expected a string`);
  const { seeds = 1 } = exercise;
  if (!Number.isSafeInteger(seeds) || seeds < 1) fail(`seeds is ${JSON.stringify(seeds)}: expected a positive integer`);
  const says = exercise.goals.map((goal) => goal.says);
  if (says.length === 0) fail('the exercise has no goals');
  for (const [i, one] of says.entries()) {
    if (typeof one !== 'string' || one === '') fail(`goals.${i}.says is missing: expected a string`);
    if (says.indexOf(one) !== i) fail(`two goals are called ${JSON.stringify(one)}`);
    if (typeof exercise.goals[i]!.scenario !== 'object') fail(`goals.${i}.scenario is missing`);
    const { properties = [], check, progress, expects } = exercise.goals[i]!.scenario;
    if (
      properties.length === 0 &&
      (check ?? progress ?? expects) === undefined &&
      !exercise.start.includes('invariants')
    )
      fail(`goal ${JSON.stringify(one)} checks nothing: add properties, check or progress to its scenario`);
  }
  return exercise;
}
