import './jitless-schemas.js';
import type { OwnModule } from '../../harness/instances/module-instance.js';
import { LiveEngine } from './live-engine.js';
import { ownCodeLoaders } from './own-scenario.js';
import type { CodePosition } from '../playground/code-problem.js';
import { StudentCode, type ExerciseSource } from './student-code.js';

/** A request from the page to the worker, which runs the engine's methods one at a time. */

export interface EngineCall {
  readonly number: number;
  readonly method: keyof LiveEngine;
  readonly given: readonly unknown[];
}

/** Only the number of iterations is the same on every machine. */
export type LoopLimit = 'iterations' | 'time';

export type EngineAnswer = {
  readonly number: number;
  /** The stack of the exception that a student's code threw during the call, innermost frame first. */
  readonly stack?: readonly CodePosition[] | undefined;
  /** The limit at which a loop in that code had to be stopped. */
  readonly loopLimit?: LoopLimit | undefined;
} & (
  | { readonly value: unknown }
  /** `problem` is a user-facing error message. */
  | { readonly problem: string }
);

/** The worker's global scope. It is declared here because the DOM typings describe a window. */
interface Scope {
  onmessage: ((event: { readonly data: EngineCall }) => void) | null;
  postMessage(answer: EngineAnswer): void;
  /** Registers a student's protocol. */
  ownProtocol(exercise: ExerciseSource, origin: Error, modules: readonly OwnModule[]): void;
  /** Called on every loop iteration in a student's protocol, with the loop's line number. */
  onLoopIteration(line: number): void;
  /** Lesson sources by name, appended to this script by the build. */
  lessons?: Readonly<Record<string, string>>;
  /** The repros of the files that a user's lesson names. */
  lessonRuns?: Readonly<Record<string, string>>;
  /** The browser script of the `check --html` report, also appended by the build. */
  verdictProgram?: string;
}

/**
 * The limit on loop iterations per run. It stops a runaway loop before the loop exhausts memory and crashes the tab.
 * Each built-in exercise needs a small fraction of this limit.
 */
const ITERATIONS_MAX = 10_000_000;
/** A loop that allocates much needs a limit of time too. Code with few iterations is spared it, on however busy a machine. */
const LOOPS_MS_MAX = 2_000;
const TIMED_ITERATIONS_MIN = 10_000;

const scope = self as unknown as Scope;
let started: LiveEngine | null = null;
/** Returns the engine. It is created lazily, because the code appended to this script must run first. */
const engineOf = (): LiveEngine =>
  (started ??= new LiveEngine(scope.lessons, scope.verdictProgram, resetLoopLimits, scope.lessonRuns));

Object.assign(scope, ownCodeLoaders(engineOf));
let student: StudentCode | undefined;
scope.ownProtocol = (...code) => (student = new StudentCode(...code));
/** A check of determinism disables the global. */
const clock = performance;
let loopLimit: LoopLimit | undefined;
let [iterations, began] = [0, Infinity];
function resetLoopLimits(): void {
  [iterations, began] = [0, clock.now()];
  loopLimit = undefined;
}
scope.onLoopIteration = (line) => {
  iterations += 1;
  if (iterations > ITERATIONS_MAX) loopLimit ??= 'iterations';
  if (iterations > TIMED_ITERATIONS_MIN && iterations % 64 === 0 && clock.now() - began > LOOPS_MS_MAX)
    loopLimit ??= 'time';
  if (loopLimit === 'iterations') throw new Error(`the loop on line ${line} does not terminate`);
  if (loopLimit === 'time')
    throw new Error(
      `the run was stopped in the loop on line ${line}: either the loop does not terminate, or this machine is busy`,
    );
};
scope.onmessage = ({ data }) => void answer(data);

async function answer({ number, method, given }: EngineCall): Promise<void> {
  resetLoopLimits();
  try {
    const engine = engineOf();
    if (student !== undefined) engine.registerAnswer(await student.load(), student.sourceAdvice);
    const call = engine[method] as (...given: readonly unknown[]) => unknown;
    const value = await call.apply(engine, given as unknown[]);
    scope.postMessage({ number, value, stack: student?.takeStack(), loopLimit });
  } catch (error) {
    const { message = String(error), hint } = (error ?? {}) as { readonly message?: string; readonly hint?: string };
    scope.postMessage({
      number,
      problem: hint === undefined ? message : `${message} (${hint})`,
      stack: student?.takeStack(),
    });
  }
}
