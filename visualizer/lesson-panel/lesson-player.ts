import { computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import { stepOfRun, type Lesson, type LessonStep } from '../../teaching/reader/lesson.js';
import type { InteractiveRun } from '../interactive/interactive-run.js';
import type { LiveRecord } from '../live/live-engine.js';
import type { Visit } from '../source/visit.js';
import type { ViewContext } from '../view/view-context.js';
import { openStep } from './open-step.js';

/** The current position in a lesson and the answers given so far. */
export interface LessonPlayer {
  readonly lesson: Lesson;
  /** The current step. It is updated together with the displayed run. */
  readonly index: Signal<number>;
  readonly step: ReadonlySignal<LessonStep>;
  /** The chosen answers, by step index. */
  readonly answers: Signal<Readonly<Record<number, string>>>;
  /** True if the current step has an unanswered question. */
  readonly isAsking: ReadonlySignal<boolean>;
  /** True once the user has navigated to any step. */
  readonly hasMoved: Signal<boolean>;
  /** Shows a step with its original run. */
  goTo(index: number): void;
  /** Moves a new view of the current step's run to the step's position. */
  openStep(view: ViewContext): void;
  readonly loadRun: LoadRun;
}

/** Executes the run of a step, without showing it. */
export type LoadRun = (run: string) => Promise<{ readonly record: LiveRecord; readonly live: InteractiveRun }>;

/**
 * Creates the player for a lesson.
 *
 * @param show a callback that displays a step. If `opens` is true, the callback must reload the original run, even if
 *   the step does not specify a run.
 */
export function makeLessonPlayer(
  visit: Visit,
  lesson: Lesson,
  first: number,
  show: (player: LessonPlayer, index: number, opens: boolean) => void,
  loadRun: LoadRun,
): LessonPlayer {
  const last = lesson.steps.length - 1;
  const inside = (wanted: number): number => Math.max(0, Math.min(last, wanted));
  const index = signal(inside(first));
  const step = computed(() => lesson.steps[index.value]!);
  const answers = visit.signal<Readonly<Record<number, string>>>('answers', {});
  const player: LessonPlayer = {
    lesson,
    index,
    step,
    answers,
    loadRun,
    isAsking: computed(() => step.value.question !== null && !(index.value in answers.value)),
    hasMoved: signal(false),
    openStep: (view) => openStep(view, stepOfRun(lesson, index.peek()).until, step.peek().focus),
    goTo(wanted) {
      player.hasMoved.value = true;
      // Moving to the next step keeps any changes that the user has made to the run. Going back or resetting restores
      // the original run.
      show(player, inside(wanted), inside(wanted) !== index.value + 1);
    },
  };
  return player;
}
