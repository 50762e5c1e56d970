import { signal, type Signal } from '@preact/signals';
import type { ShownExercise } from '../live/live-engine.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { StudentEngine, StudentVerdict } from './student-engine.js';

/** Progress on one goal: the number of seeds that passed, and the first seed that failed. */
interface GoalResult {
  readonly reached: number;
  readonly missed: StudentVerdict | null;
}

/** A student's code and results, preserved while one of the runs is being viewed. */
export interface StudentWork {
  readonly code: Signal<string>;
  readonly results: Signal<readonly GoalResult[]>;
  /** The engine that has loaded the most recently tested code. */
  readonly student: Signal<StudentEngine | null>;
}

/** Restores the code saved in this browser, or starts from the exercise's starter code. Saves every later change. */
export function resumeWork({ name, start }: ShownExercise): StudentWork {
  const key = `splitbrain exercise ${name}`;
  const code = signal(withStorage((storage) => storage.getItem(key)) ?? start);
  code.subscribe((text) =>
    withStorage((storage) => (text === start ? storage.removeItem(key) : storage.setItem(key, text))),
  );
  return { code, results: signal([]), student: signal(null) };
}

/** Some browsers block `localStorage` on `file:` pages. The student can still save the code to a file. */
function withStorage<T>(use: (storage: Storage) => T): T | null {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

export interface PlaygroundProps {
  readonly exercise: ShownExercise;
  readonly work: StudentWork;
  /** Explains the shrunk failure of a seed. Without a seed, it shows the goal's first run on the Stage. */
  readonly viewRun: (engine: EngineInPage, run: string, seed: string | null) => Promise<void>;
}
