import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { exercises, scenarioOfGoal, type Exercise } from '../../teaching/exercises/index.js';
import { ModuleInstance, type Exported, type OwnModule } from '../../harness/instances/module-instance.js';
import { withOwnInstances } from '../../teaching/exercises/own-instances.js';
import { examineSubmission } from '../../teaching/grading/examine-submission.js';
import { ambientSourcesOf } from '../../base/ambient-sources.js';
import { realTimerFault } from '../../base/poison-globals.js';
import { mapProtocols } from '../../engine/layout/system-protocol.js';
import type { Scenario } from '../../harness/index.js';
import type { CodePosition } from '../playground/code-problem.js';
import { ourModule } from './own-scenario.js';

/** The name of a built-in exercise, or a teacher's own exercise. */
export type ExerciseSource = string | Exercise;

export function exerciseOf(source: ExerciseSource): Exercise {
  if (typeof source !== 'string') return source;
  const found = exercises.find((one) => one.name === source);
  if (found === undefined) throw new UsageError('exercise', `unknown exercise "${source}"`);
  return found;
}

/**
 * A student's protocol in the worker. It records the stack of each exception, because the engine cannot tell the
 * student's frames from its own when both are in one script.
 */
export class StudentCode {
  private scenarios: Promise<readonly Scenario[]> | undefined;
  private thrown: unknown;
  private isRunning = false;

  /** @param origin an error that was created on the line before the student's first line */
  constructor(
    private readonly exercise: ExerciseSource,
    private readonly origin: Error,
    private readonly modules: readonly OwnModule[],
  ) {}

  /** Returns the exercise's goal scenarios, with the protocol that the code exports. The first call runs the code. */
  load(): Promise<readonly Scenario[]> {
    return (this.scenarios ??= this.examined());
  }

  /** The command finds the code of a built-in exercise by its file's name. For any other, it needs the teacher's file. */
  get sourceAdvice(): string {
    return typeof this.exercise === 'string'
      ? `save your code as ${this.exercise}.ts, export the repro, and pass it to “splitbrain open” in that folder`
      : 'save your code and pass it to “splitbrain grade”, with your teacher’s file as --exercise';
  }

  private async examined(): Promise<readonly Scenario[]> {
    let exported: Exported = {};
    const run = this.watched(() => new ModuleInstance(this.modules, ourModule).load());
    const refusal = await examineSubmission(async () => (exported = run()));
    if (refusal !== null) throw new UsageError('protocol', `The code ${refusal}`);
    const protocol = exported['protocol'] as AnyProtocol;
    const chosen = exerciseOf(this.exercise);
    const watched = mapProtocols(withOwnInstances(protocol, this.modules, ourModule), (own) => ({
      ...this.watchedFields(own),
      onMessage: this.watchedFields(own.onMessage),
      onTimer: this.watchedFields(own.onTimer),
      onRequest: this.watchedFields(own.onRequest),
    }));
    this.rejectRealTimers();
    return chosen.goals.map((goal) => scenarioOfGoal(chosen, goal, watched));
  }

  /** Returns the stack of the first exception since the last call. Line 1 is the first line of the student's script. */
  takeStack(): readonly CodePosition[] {
    const frames = positionsIn(this.thrown);
    const before = positionsIn(this.origin)[0]?.line ?? Infinity;
    this.thrown = undefined;
    return frames.map(({ line, column }) => ({ line: line - before, column }));
  }

  private rejectRealTimers(): void {
    for (const { name, owner, key } of ambientSourcesOf(globalThis).filter(({ kind }) => kind === 'timer')) {
      const original = Reflect.get(owner, key) as (...args: unknown[]) => unknown;
      Reflect.set(owner, key, (...args: unknown[]) => {
        if (this.isRunning) throw realTimerFault(name);
        return original.apply(owner, args);
      });
    }
  }

  private watchedFields<T extends object>(fields: T): T {
    const watch = (value: unknown): unknown =>
      typeof value === 'function' ? this.watched(value as () => void) : value;
    return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, watch(value)])) as T;
  }

  private watched<Args extends unknown[], Result>(call: (...args: Args) => Result): (...args: Args) => Result {
    return (...args) => {
      const wasRunning = this.isRunning;
      this.isRunning = true;
      try {
        return call(...args);
      } catch (error) {
        this.thrown ??= error;
        throw error;
      } finally {
        this.isRunning = wasRunning;
      }
    };
  }
}

/** Returns the positions in a stack trace. Chromium, Firefox and Safari all end a frame with `:line:column`. */
function positionsIn(thrown: unknown): CodePosition[] {
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  return [...stack.matchAll(/blob:.*:(\d+):(\d+)\)?$/gm)].map(([, line, column]) => ({
    line: Number(line),
    column: Number(column),
  }));
}
