import type { JSX, RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { Alert } from '../widgets/controls.js';
import type { PlaygroundProps, StudentWork } from './student-work.js';
import { ALL_LESSONS, Brand } from '../widgets/brand.js';
import { saveFile } from '../widgets/save-file.js';
import { RichText } from '../widgets/rich-text.js';
import { updateSignal } from '../widgets/update-signal.js';
import { CodeEditor } from './code-editor.js';
import { CodeProblem } from './code-problem.js';
import { compile } from './compile.js';
import { StudentEngine, type StudentVerdict } from './student-engine.js';
import type { ShownExercise } from '../live/live-engine.js';
import { isCodeFile } from '../../harness/code-file.js';

let latest: { readonly code: string; readonly name: string; readonly engine: StudentEngine } | undefined;

/**
 * Returns an engine that has loaded a student's code. Only the latest one keeps its worker.
 *
 * @throws CodeProblem if the code has a syntax error.
 */
export function studentEngineFor({ name, source }: ShownExercise, code: string): StudentEngine {
  if (latest?.code === code && latest.name === name) return latest.engine;
  latest?.engine.stop();
  latest = { code, name, engine: new StudentEngine(source, compile(code)) };
  return latest.engine;
}

/** The playground: an exercise's task and goals next to a code editor. */
export function PlaygroundView(props: PlaygroundProps): JSX.Element {
  const { exercise, work } = props;
  const problem = useSignal<string | null>(null);
  const isBusy = useSignal(false);
  const goals = useRef<HTMLHeadingElement>(null);
  const editor = useRef<CodeEditor | null>(null);
  useLayoutEffect(() => {
    document.title = `${exercise.title} · splitbrain`;
    return () => void (isBusy.peek() && latest?.engine.stop());
  }, []);
  const runTests = async (): Promise<void> => {
    if (isBusy.value) return;
    // The goals may be out of view below a long task description.
    goals.current?.scrollIntoView();
    isBusy.value = true;
    problem.value = null;
    editor.current?.show(null);
    const tested = work.code.value;
    // If the student has edited the code during the run, the position of an error is out of date.
    const show = (error: CodeProblem): void => (work.code.value === tested ? editor.current?.show(error) : undefined);
    try {
      await testAllGoals(props, show);
    } catch (error) {
      problem.value = (error as Error).message;
      if (error instanceof CodeProblem) show(error);
    } finally {
      isBusy.value = false;
    }
  };
  return (
    <main class="playground">
      <header>
        <Brand />
        <h1>{exercise.title}</h1>
        <a href={ALL_LESSONS}>all lessons</a>
      </header>
      <section class="panel" aria-label="Task" tabIndex={0}>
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
              <button type="button" onClick={() => latest?.engine.stop()}>
                stop
              </button>
            </>
          ) : (
            summaryOf(props)
          )}
        </p>
        <Alert text={problem.value} />
      </section>
      <Editor {...props} editor={editor} isBusy={isBusy.value} runTests={runTests} />
    </main>
  );
}

function isOutdated({ code, testedCode, results }: StudentWork): boolean {
  return results.value.length > 0 && code.value !== testedCode.value;
}

function summaryOf({ exercise, work }: PlaygroundProps): string | null {
  if (isOutdated(work)) return 'These results are outdated, because the code has changed. Run it again.';
  const reached = work.results.value.filter((result) => result.reached === exercise.seeds);
  if (reached.length === exercise.goals.length) return '✓ All goals reached.';
  const isUnfinished = work.testedCode.value === work.code.value && work.results.value.length < exercise.goals.length;
  return isUnfinished ? 'The last run ended before all goals were tested.' : null;
}

/** Opens a source file that is dropped anywhere in the page. Other files are left to the page. */
function openDroppedCode(event: DragEvent, open: (file: File) => void): void {
  const file = event.dataTransfer?.files[0];
  if (file === undefined) return;
  // CodeMirror handles dropped text, but would insert a dropped file.
  event.preventDefault();
  if (!isCodeFile(file.name)) return;
  event.stopImmediatePropagation();
  open(file);
}

/** Creates an editor that stores each edit, and that follows the edits in other tabs until `signal` is aborted. */
function editorOf(work: StudentWork, parent: HTMLElement, onRun: () => void, signal: AbortSignal): CodeEditor {
  const editor = new CodeEditor({ parent, content: work.stored(), onChange: (content) => work.store(content), onRun });
  const follow = (): void => {
    const content = work.stored();
    work.code.value = content.code;
    editor.adopt(content);
  };
  addEventListener('storage', ({ key }) => work.isStoredUnder(key) && follow(), { signal });
  // A page that the browser had suspended has missed those events.
  addEventListener('focus', () => work.stored().code !== work.code.peek() && follow(), { signal });
  return editor;
}

interface EditorProps extends PlaygroundProps {
  readonly editor: RefObject<CodeEditor | null>;
  readonly isBusy: boolean;
  readonly runTests: () => Promise<void>;
}

function Editor({ exercise, work, editor, isBusy, runTests }: EditorProps): JSX.Element {
  const { code } = work;
  const field = useRef<HTMLDivElement>(null);
  const replace = (text: string): void => editor.current?.replace(text);
  const open = async (file: File | undefined): Promise<void> => {
    if (file !== undefined) replace(await file.text());
  };
  useLayoutEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    editor.current = editorOf(work, field.current!, () => void runTests(), signal);
    addEventListener('drop', (event) => openDroppedCode(event, (file) => void open(file)), { signal, capture: true });
    return () => {
      listening.abort();
      editor.current?.destroy();
      editor.current = null;
    };
  }, [work]);
  return (
    <section class="panel editor" aria-label="Your protocol">
      <div class="code-field" ref={field} />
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
        <button type="button" onClick={() => editor.current?.undo()}>
          undo
        </button>
      </div>
      <p class="quiet" id="editor-help">
        Your code stays in this browser and is not type-checked here. Undo (Ctrl + Z) takes back any edit, including a
        reset or opening a file. Tab indents; to leave the editor, press Esc and then Tab.
      </p>
    </section>
  );
}

/** Grades the goals in order. Passes the first exception to `onThrow`. */
async function testAllGoals({ exercise, work }: PlaygroundProps, onThrow: (error: CodeProblem) => void): Promise<void> {
  const { code, results, testedCode } = work;
  results.value = [];
  testedCode.value = code.value;
  const one = studentEngineFor(exercise, code.value);
  // Each test starts in a new worker.
  one.stop();
  let hasThrown = false;
  for (const [goal, { run }] of exercise.goals.entries()) {
    const show = (reached: number, missed: StudentVerdict | null): void =>
      updateSignal(results, (draft) => {
        draft[goal] = { reached, missed };
      });
    // The goal is not reached before its last run has been repeated.
    const missed = await one
      .grade(run, exercise.seeds, (passed) => passed < exercise.seeds && show(passed, null))
      .catch((error: unknown) => {
        results.value = results.value.slice(0, goal);
        throw error;
      });
    show(missed === null ? exercise.seeds : 0, missed);
    if (missed === null || missed.thrownAt === null || hasThrown) continue;
    hasThrown = true;
    onThrow(new CodeProblem(missed.says, missed.thrownAt));
  }
}

/** Lists the goals and their results. */
function Goals({ exercise, work, viewRun }: PlaygroundProps): JSX.Element {
  const { results, testedCode } = work;
  const opening = useSignal<string | null>(null);
  const view = (run: string, seed: string | null): void => {
    opening.value = run;
    void viewRun(testedCode.value!, run, seed).finally(() => (opening.value = null));
  };
  return (
    <ol class={isOutdated(work) ? 'goals is-outdated' : 'goals'}>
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
            {known !== undefined && isOutdated(work) ? <span class="outdated">outdated</span> : null}{' '}
            {known === undefined || isReached || missed !== null ? null : (
              <span class="quiet">
                {known.reached} of {exercise.seeds} seeds
              </span>
            )}
            {isReached ? (
              <button type="button" disabled={opening.value !== null} onClick={() => view(run, null)}>
                watch run
              </button>
            ) : null}
            {missed === null ? null : (
              <p>
                Seed {missed.seed}: {missed.says}{' '}
                <button type="button" disabled={opening.value !== null} onClick={() => view(missed.run, missed.seed)}>
                  {opening.value === missed.run ? 'shrinking …' : 'view run'}
                </button>
              </p>
            )}
          </li>
        );
      })}
    </ol>
  );
}
