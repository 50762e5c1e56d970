import { signal, type Signal } from '@preact/signals';
import type { ShownExercise } from '../live/live-engine.js';
import { confirmLeaving, readStored, writeStored } from '../source/browser-storage.js';
import type { Visit } from '../source/visit.js';
import type { ViewMode } from '../view/view-mode.js';
import type { StudentVerdict } from './student-engine.js';

/** Progress on one goal: the number of seeds that passed, and the first seed that failed. */
interface GoalResult {
  readonly reached: number;
  readonly missed: StudentVerdict | null;
}

/** The text of the editor, and the JSON of the edits that can be undone. */
export interface EditorContent {
  readonly code: string;
  readonly edits: string | null;
}

/**
 * A student's code and results. The results belong to the visit. The code is shared by all tabs, so that it is there when
 * the student opens the exercise again.
 */
export class StudentWork {
  readonly code: Signal<string>;
  readonly results: Signal<readonly GoalResult[]>;
  /** The code that the results are about. */
  readonly testedCode: Signal<string | null>;
  private readonly key: string;

  constructor(
    visit: Visit,
    private readonly exercise: ShownExercise,
  ) {
    this.key = `splitbrain exercise ${exercise.name}`;
    this.code = signal(this.stored().code);
    this.results = visit.signal<readonly GoalResult[]>('results', []);
    // A reload or a link has ended the grading of a goal that has no result yet.
    const finished = this.results.peek().filter(({ reached, missed }) => missed !== null || reached === exercise.seeds);
    if (finished.length < this.results.peek().length) this.results.value = finished;
    this.testedCode = visit.signal<string | null>('tested code', null);
  }

  /** Returns the latest content of any tab, or the exercise's starter code. */
  stored(): EditorContent {
    const code = readStored('localStorage', this.key) ?? this.exercise.start;
    return { code, edits: readStored('localStorage', `${this.key} edits`) };
  }

  isStoredUnder(key: string | null): boolean {
    return key === this.key || key === `${this.key} edits`;
  }

  store({ code, edits }: EditorContent): void {
    this.code.value = code;
    if (!writeStored('localStorage', this.key, code)) confirmLeaving();
    writeStored('localStorage', `${this.key} edits`, edits ?? '');
  }
}

/** A run of a student's code, with all that is needed to open it again. */
export interface ViewedRun {
  readonly code: string;
  readonly repro: string;
  readonly mode: ViewMode;
}

export interface PlaygroundProps {
  readonly exercise: ShownExercise;
  readonly work: StudentWork;
  /** Explains the shrunk failure of a seed. Without a seed, it shows the goal's first run on the Stage. */
  readonly viewRun: (code: string, run: string, seed: string | null) => Promise<void>;
}
