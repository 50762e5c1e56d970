import { computed, signal, type ReadonlySignal, type Signal } from '@preact/signals';
import type { Lesson, Step } from '../../teaching/reader/lesson.js';

/** Where a class is in a lesson, and what was answered on the way. */
export interface LessonPlayer {
  readonly lesson: Lesson;
  /** Changes together with the run that is shown. */
  readonly index: Signal<number>;
  readonly step: ReadonlySignal<Step>;
  /** By the number of the step. */
  readonly answers: Signal<ReadonlyMap<number, string>>;
  /** Does the step have a question that nobody has answered yet? */
  readonly isAsking: ReadonlySignal<boolean>;
  /** Has anybody gone to another step yet? */
  readonly hasMoved: Signal<boolean>;
  /** Shows a step, with its run as it was before anybody touched it. */
  goTo(index: number): void;
}

/** @param show puts a step on the page. `opens`: with its run as it was, also where the page could stay as it is. */
export function makeLessonPlayer(
  lesson: Lesson,
  first: number,
  show: (player: LessonPlayer, index: number, opens: boolean) => void,
): LessonPlayer {
  const last = lesson.steps.length - 1;
  const inside = (wanted: number): number => Math.max(0, Math.min(last, wanted));
  const index = signal(inside(first));
  const step = computed(() => lesson.steps[index.value]!);
  const answers = signal<ReadonlyMap<number, string>>(new Map());
  const player: LessonPlayer = {
    lesson,
    index,
    step,
    answers,
    isAsking: computed(() => step.value.question !== null && !answers.value.has(index.value)),
    hasMoved: signal(false),
    goTo(wanted) {
      player.hasMoved.value = true;
      // Who goes on keeps what was done by hand; who goes back, or does a step again, wants the run as it was.
      show(player, inside(wanted), inside(wanted) !== index.value + 1);
    },
  };
  return player;
}

/** The step whose run is shown at a step: itself, or one before it. */
export function stepOfRun({ steps }: Lesson, index: number): Step | undefined {
  return steps.slice(0, index + 1).findLast(({ run }) => run !== null);
}
