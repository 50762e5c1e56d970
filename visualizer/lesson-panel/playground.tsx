import type { JSX, RefObject } from 'preact';
import { useRef } from 'preact/hooks';
import { signal, useSignal, type Signal } from '@preact/signals';
import type { SeedVerdict, ShownExercise } from '../live/live-engine.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import { StudentEngine } from '../source/student-engine.js';
import { replaceCode, typeCode } from './code-keys.js';
import { Brand } from '../app/run-header.js';
import { saveFile } from '../app/save-file.js';
import { Text } from '../app/rich-text.js';

/** What is known of a goal: how many seeds reached it, and the first that did not. */
interface Judged {
  readonly reached: number;
  readonly missed: SeedVerdict | null;
}

/** What a student has done: kept while the page shows a run of it. */
export interface StudentWork {
  readonly code: Signal<string>;
  readonly judged: Signal<readonly Judged[]>;
  /** The engine that knows the code which was judged. */
  readonly student: Signal<StudentEngine | null>;
}

/** Goes on with what was written in this browser before. */
export function resumeWork({ name, start }: ShownExercise): StudentWork {
  return { code: signal(keptCode(name) ?? start), judged: signal([]), student: signal(null) };
}

export interface PlaygroundProps {
  readonly exercise: ShownExercise;
  readonly engine: EngineInPage;
  readonly work: StudentWork;
  readonly look: (engine: EngineInPage, run: string, seed: string) => Promise<void>;
}

/** A protocol to write, and what many runs of it say. */
export function Playground(props: PlaygroundProps): JSX.Element {
  const { exercise, engine, work } = props;
  const { judged } = work;
  const problem = useSignal<string | null>(null);
  const isBusy = useSignal(false);
  const goals = useRef<HTMLHeadingElement>(null);
  const judge = async (): Promise<void> => {
    // Below the task there may be no room for them.
    goals.current?.scrollIntoView();
    isBusy.value = true;
    problem.value = null;
    try {
      await judgeAll(exercise, engine, work);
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
      <section class="panel" aria-label="What to do">
        <div class="lesson-text">
          <Text words={exercise.task} />
        </div>
        <h2 ref={goals}>What it must do</h2>
        <p class="quiet">
          Each goal is tried in {exercise.seeds} runs. The seed of a run decides all that happens in it by chance.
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
          ) : judged.value.length === exercise.goals.length &&
            judged.value.every(({ reached }) => reached === exercise.seeds) ? (
            '✓ All goals are reached.'
          ) : null}
        </p>
        {problem.value === null ? null : (
          <p role="alert" class="bad-text">
            {problem.value}
          </p>
        )}
      </section>
      <Editor {...props} isBusy={isBusy.value} judge={judge} />
    </main>
  );
}

function Editor(
  props: PlaygroundProps & { readonly isBusy: boolean; readonly judge: () => Promise<void> },
): JSX.Element {
  const { exercise, work, isBusy, judge } = props;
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
          keep(exercise.name, text);
        }}
        run={() => void judge()}
      />
      <div class="actions">
        <button type="button" class="main" disabled={isBusy} onClick={() => void judge()}>
          run it (Ctrl + Enter)
        </button>
        <button
          type="button"
          onClick={() => saveFile(`${exercise.name}.ts`, new Blob([code.value], { type: 'text/plain' }))}
        >
          save as a file
        </button>
        <label class="button">
          open a file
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
          start anew
        </button>
      </div>
      <p class="quiet">
        What you write stays in this browser. Types are not checked here; your editor does that. Ctrl + Z takes back,
        also a file that was opened. Esc leaves the code.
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

/** A text with the numbers of its lines. */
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

/** Runs every goal with all seeds, or up to the first that misses it. */
async function judgeAll(exercise: ShownExercise, engine: EngineInPage, work: StudentWork): Promise<void> {
  const { code, judged, student } = work;
  judged.value = [];
  student.value?.stop();
  const one = new StudentEngine(document, await engine.call('programOf', exercise.name, code.value));
  student.value = one;
  for (const { run } of exercise.goals) {
    const before = judged.value;
    for (let seed = 1; seed <= exercise.seeds; seed++) {
      const verdict = await one.judgeInTime(run, String(seed));
      const isReached = verdict.verdict === 'ok';
      judged.value = [...before, { reached: isReached ? seed : seed - 1, missed: isReached ? null : verdict }];
      if (!isReached) break;
    }
  }
}

/** What must be so, and what is known of it. */
function Goals({ exercise, work, look }: PlaygroundProps): JSX.Element {
  const { judged, student } = work;
  return (
    <ol class="goals">
      {exercise.goals.map(({ says, run }, index) => {
        const known = judged.value[index];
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
                With seed {missed.seed}: {missed.says ?? 'the run says neither yes nor no'}{' '}
                <button type="button" onClick={() => void look(student.value!, run, missed.seed)}>
                  look
                </button>
              </p>
            )}
          </li>
        );
      })}
    </ol>
  );
}

/** Some browsers keep nothing for pages that were opened from a file. */
function keep(exercise: string, code: string): void {
  try {
    localStorage.setItem(`splitbrain exercise ${exercise}`, code);
  } catch {
    // The file can still be saved.
  }
}

function keptCode(exercise: string): string | null {
  try {
    return localStorage.getItem(`splitbrain exercise ${exercise}`);
  } catch {
    return null;
  }
}
