import { transform } from 'sucrase';
import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { exercises, scenarioOfGoal, type Exercise } from '../../teaching/exercises/index.js';
import type { Scenario } from '../../scenarios/index.js';
import { countLoops } from './count-loops.js';
import { exportsOf, type OwnModule } from './own-scenario.js';

export function exerciseNamed(name: string): Exercise {
  const found = exercises.find((one) => one.name === name);
  if (found === undefined) throw new UsageError('exercise', `unknown exercise "${name}"`);
  return found;
}

/**
 * Compiles a student's TypeScript to a script that registers the protocol with a dedicated worker. Types are stripped,
 * not checked.
 *
 * @throws UsageError with the line number of a syntax error.
 */
export function programOf(exercise: string, code: string): string {
  let script: string;
  try {
    script = countLoops(transform(code, { transforms: ['typescript', 'imports'], production: true }).code);
  } catch (error) {
    const [, message = '', line = '?'] =
      /^(?:Error transforming [^:]*: )?(.*?) ?\((\d+):\d+\)$/.exec((error as Error).message) ?? [];
    throw new UsageError('syntax', `line ${line}: ${message || (error as Error).message}`);
  }
  return `ownProtocol([[function (exports, module, require) {${script}\n}, {}]], ${JSON.stringify(exercise)});`;
}

/** Returns the exercise's goal scenarios, using the protocol that the student's file exports. */
export function scenariosOf(modules: readonly OwnModule[], exercise: string): readonly Scenario[] {
  const { protocol } = exportsOf(modules) as { readonly protocol?: AnyProtocol };
  if (typeof protocol !== 'object' || typeof protocol.onStart !== 'function')
    throw new UsageError('protocol', 'the code must export a `protocol` created with defineProtocol');
  const chosen = exerciseNamed(exercise);
  return chosen.goals.map((goal) => scenarioOfGoal(chosen, goal, protocol));
}
