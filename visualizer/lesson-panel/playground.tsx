import type { JSX, RefObject } from 'preact';
import { useRef } from 'preact/hooks';
import { signal, useSignal, type Signal } from '@preact/signals';
import type { SeedVerdict, ShownExercise } from '../live/live-engine.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import { StudentEngine } from '../source/student-engine.js';
import { replaceCode, typeCode } from './code-keys.js';
import { Brand } from '../header/run-header.js';
import { saveFile } from '../app/save-file.js';
import { RichText } from '../app/rich-text.js';
import { updateSignal } from '../app/update-signal.js';

/** Progress on one goal: the number of seeds that passed, and the first seed that failed. */
interface GoalResult {
  readonly reached: number;
  readonly missed: SeedVerdict | null;
}

/** A student's code and results, preserved while one of the runs is being viewed. */
export interface StudentWork {
  readonly code: Signal<string>;
  readonly results: Signal<readonly GoalResult[]>;
  /** The engine that has loaded the most recently tested code. */
  readonly student: Signal<StudentEngine | null>;
}

/** Restores the code saved in this browser, or starts from the exercise's starter code. */
export function resumeWork({ name, start }: ShownExercise): StudentWork {
  return { code: signal(savedCode(name) ?? start), results: signal([]), student: signal(null) };
}

export interface PlaygroundProps {
  readonly exercise: ShownExercise;
  readonly engine: EngineInPage;
  readonly work: StudentWork;
  readonly viewRun: (engine: EngineInPage, run: string, seed: string) => Promise<void>;
}

/** The playground: an exercise's task and goals next to a code editor. */
export function Playground(props: PlaygroundProps): JSX.Element {
  const { exercise, engine, work } = props;
  const { results } = work;
  const problem = useSignal<string | null>(null);
  const isBusy = useSignal(false);
  const goals = useRef<HTMLHeadingElement>(null);
  const runTests = async (): Promise<void> => {
    // The goals may be out of view below a long task description.
    goals.current?.scrollIntoView();
    isBusy.value = true;
    problem.value = null;
    try {
      await testAllGoals(exercise, engine, work);
    } catch (error) {
      problem.value = (error as Error).message;
    } finally {
      isBusy.value = false;
    }
  };
  return (
    <main class="playground">
      <header>
        <Brand />
        <h1>{exercise.title}</h1>
        <a href="#catalogue">all lessons</a>
      </header>
      <section class="panel" aria-label="Task">
        <div class="lesson-text">
          <RichText words={exercise.task} />
        </div>
        <h2 ref={goals}>Goals</h2>
        <p class="quiet">
          Each goal is tested with {exercise.seeds} seeds. A seed determines all the random choices in a run.
        </p>
        <Goals {...props} />
        <p role="status">
          {isBusy.value ? (
            <>
              running …{' '}
              <button type="button" onClick={() => work.student.value?.stop()}>
                stop
              </button>
            </>
          ) : results.value.length === exercise.goals.length &&
            results.value.every(({ reached }) => reached === exercise.seeds) ? (
            '✓ All goals reached.'
          ) : null}
        </p>
        {problem.value === null ? null : (
          <p role="alert" class="bad-text">
            {problem.value}
          </p>
        )}
      </section>
      <Editor {...props} isBusy={isBusy.value} runTests={runTests} />
    </main>
  );
}

function Editor(
  props: PlaygroundProps & { readonly isBusy: boolean; readonly runTests: () => Promise<void> },
): JSX.Element {
  const { exercise, work, isBusy, runTests } = props;
  const { code } = work;
  const field = useRef<HTMLTextAreaElement>(null);
  const replace = (text: string): void => replaceCode(field.current!, text);
  const open = async (file: File | undefined): Promise<void> => {
    if (file !== undefined) replace(await file.text());
  };
  return (
    <section
      class="panel editor"
      aria-label="Your protocol"
      onDrop={(event) => {
        event.preventDefault();
        event.stopPropagation();
        void open(event.dataTransfer?.files[0]);
      }}
    >
      <CodeField
        field={field}
        code={code.value}
        change={(text) => {
          code.value = text;
          saveCode(exercise.name, text);
        }}
        run={() => void runTests()}
      />
      <div class="actions">
        <button type="button" class="main" disabled={isBusy} onClick={() => void runTests()}>
          run (Ctrl + Enter)
        </button>
        <button
          type="button"
          onClick={() => saveFile(`${exercise.name}.ts`, new Blob([code.value], { type: 'text/plain' }))}
        >
          save file
        </button>
        <label class="button">
          open file
          <input
            type="file"
            accept=".ts,.txt"
            class="visually-hidden"
            onChange={({ currentTarget }) => {
              void open(currentTarget.files?.[0]);
              currentTarget.value = '';
            }}
          />
        </label>
        <button type="button" onClick={() => replace(exercise.start)}>
          reset code
        </button>
      </div>
      <p class="quiet">
        Your code stays in this browser and is not type-checked here. Ctrl + Z undoes any edit, including opening a
        file. Esc leaves the editor.
      </p>
    </section>
  );
}

interface CodeFieldProps {
  readonly field: RefObject<HTMLTextAreaElement | null>;
  readonly code: string;
  readonly change: (text: string) => void;
  readonly run: () => void;
}

/** A text area with line numbers. */
function CodeField({ field, code, change, run }: CodeFieldProps): JSX.Element {
  const numbers = useRef<HTMLPreElement>(null);
  return (
    <div class="code-field">
      <pre ref={numbers} aria-hidden="true">
        {Array.from({ length: code.split('\n').length }, (_, line) => line + 1).join('\n')}
      </pre>
      <textarea
        ref={field}
        aria-label="Code"
        spellcheck={false}
        value={code}
        onInput={(event) => change(event.currentTarget.value)}
        onScroll={(event) => (numbers.current!.scrollTop = event.currentTarget.scrollTop)}
        onKeyDown={(event) => {
          if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) run();
          else if (typeCode(event.currentTarget, event)) event.preventDefault();
        }}
      />
    </div>
  );
}

/** Tests each goal with every seed, stopping at the first seed that fails. */
async function testAllGoals(exercise: ShownExercise, engine: EngineInPage, work: StudentWork): Promise<void> {
  const { code, results, student } = work;
  results.value = [];
  student.value?.stop();
  const one = new StudentEngine(document, await engine.call('programOf', exercise.name, code.value));
  student.value = one;
  for (const [goal, { run }] of exercise.goals.entries()) {
    for (let seed = 1; seed <= exercise.seeds; seed++) {
      const verdict = await one.checkWithTimeout(run, String(seed));
      const isReached = verdict.verdict === 'ok';
      updateSignal(results, (draft) => {
        draft[goal] = { reached: isReached ? seed : seed - 1, missed: isReached ? null : verdict };
      });
      if (!isReached) break;
    }
  }
}

/** Lists the goals and their results. */
function Goals({ exercise, work, viewRun }: PlaygroundProps): JSX.Element {
  const { results, student } = work;
  return (
    <ol class="goals">
      {exercise.goals.map(({ says, run }, index) => {
        const known = results.value[index];
        const missed = known?.missed ?? null;
        const isReached = known !== undefined && missed === null && known.reached === exercise.seeds;
        return (
          <li key={says} class={isReached ? 'is-met' : ''}>
            <strong>
              {missed !== null ? '✗ ' : isReached ? '✓ ' : ''}
              {says}
            </strong>{' '}
            {known === undefined || isReached || missed !== null ? null : (
              <span class="quiet">
                {known.reached} of {exercise.seeds} seeds
              </span>
            )}
            {missed === null ? null : (
              <p>
                Seed {missed.seed}: {missed.says ?? 'the result is undecided'}{' '}
                <button type="button" onClick={() => void viewRun(student.value!, run, missed.seed)}>
                  view run
                </button>
              </p>
            )}
          </li>
        );
      })}
    </ol>
  );
}

/** Saves the code in `localStorage`. Some browsers block `localStorage` on `file:` pages. */
function saveCode(exercise: string, code: string): void {
  try {
    localStorage.setItem(`splitbrain exercise ${exercise}`, code);
  } catch {
    // The student can still save the code to a file.
  }
}

function savedCode(exercise: string): string | null {
  try {
    return localStorage.getItem(`splitbrain exercise ${exercise}`);
  } catch {
    return null;
  }
}
