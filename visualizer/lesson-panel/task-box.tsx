import type { JSX } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import type { TaskCheck, LessonStep, Task } from '../../teaching/reader/lesson.js';
import { actionOf, solutionPlace } from '../../teaching/reader/solution-action.js';
import { taskProgress, type TaskProgress } from '../../teaching/reader/task-progress.js';
import { RichText } from '../widgets/rich-text.js';
import { useRun } from '../view/view-context.js';
import { goTo } from '../playback/go-to.js';
import { autoplay } from '../playback/keep-playing.js';
import { revealInLesson } from './reveal-in-lesson.js';

const FEEDBACK: Readonly<Record<TaskProgress['state'], string>> = {
  untried: '',
  done: 'Now watch what happens.',
  early: 'That came too early: reset this step, and try again.',
  late: 'That came too late: reset this step, and try again.',
  unmet: 'Not yet. Continue, or reset this step.',
};

interface TaskProps extends Pick<LessonStep, 'until'> {
  readonly task: Task;
  /** True if the page has opened at this step, so that any solution was restored and has not just been made. */
  readonly isRestored: boolean;
}

/** A step's task, and its state in the branch that is shown. */
export function TaskBox({ task, until, isRestored }: TaskProps): JSX.Element {
  const view = useRun();
  const { live, model, player } = view;
  const { says, check, solution, done } = task;
  const shown = live?.shown.value;
  const progress = useMemo(
    (): TaskProgress => (shown === undefined ? { state: 'untried' } : taskProgress(check, shown)),
    [shown, check],
  );
  const outcomeAt = progress.state === 'done' ? outcomePosition(model, check, progress.resultAt) : Infinity;
  // The task stays done if the student rewinds to watch again.
  const outcome = useMemo(() => ({ hasPlayed: false }), [progress, view]);
  outcome.hasPlayed ||= player.cursor.value >= outcomeAt;
  const isDone = outcome.hasPlayed;
  const isPending = progress.state === 'done' && !isDone;
  const restoredView = useRef(isRestored ? view : null);
  useEffect(() => {
    if (!isPending) return;
    player.stopsAt.value = outcomeAt;
    if (view.viewMode.peek() === 'stage' && view !== restoredView.current) autoplay(view);
  }, [progress, view]);
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (progress.state !== 'untried') revealInLesson(box.current);
  }, [progress, isDone]);
  /**
   * Applies the sample solution at the step's starting position, even if the user has moved on or made other changes.
   */
  const showSolution = (): void => {
    const original = live!.branches.value[0]!;
    const run = original.record === model.record ? model : buildRunModel(original.record);
    const begin = solutionPlace(run, until);
    if (begin === null) return;
    const actions = solution.map((one) => actionOf(one, run, begin.at));
    player.playing.value = false;
    live!.shown.value = original;
    void live!.change(
      begin.position,
      actions.filter((action) => action !== null),
    );
  };
  return (
    <div ref={box} class={`task ${isDone ? 'is-met' : ''}`}>
      <p>
        <strong>{isDone ? '✓ Done.' : 'Try it:'}</strong> {isDone ? null : <RichText words={says} />}
      </p>
      <p role="status">{isDone ? <RichText words={done} /> : FEEDBACK[progress.state] || null}</p>
      {isPending ? <WatchButtons outcomeAt={outcomeAt} /> : null}
      {progress.state === 'done' || solution.length === 0 || live === null ? null : (
        <button type="button" onClick={showSolution}>
          show solution
        </button>
      )}
    </div>
  );
}

function WatchButtons({ outcomeAt }: { readonly outcomeAt: number }): JSX.Element {
  const view = useRun();
  const { player } = view;
  const skip = (): void => {
    player.stopsAt.value = null;
    goTo(view, outcomeAt);
  };
  return (
    <div>
      <button type="button" disabled={player.playing.value} onClick={() => player.togglePlay()}>
        ▶ watch
      </button>{' '}
      <button type="button" onClick={skip}>
        skip to the outcome
      </button>
    </div>
  );
}

/** Returns the position at which the student has seen everything that the check of a solved task asks for. */
function outcomePosition(model: RunModel, { verdict, never }: TaskCheck, resultAt: number | null): number {
  const [violation] = model.record.footer.violations;
  if (verdict === 'violation' && violation !== undefined) return Math.max(resultAt ?? -1, model.placeOf(violation));
  const isAboutWholeRun = verdict !== undefined || never.length > 0;
  return resultAt ?? (isAboutWholeRun ? model.events.length - 1 : -1);
}
