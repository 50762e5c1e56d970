import { batch, type Signal } from '@preact/signals';
import type { Exercise } from '../../teaching/exercises/index.js';
import type { Lesson } from '../../teaching/reader/lesson.js';
import { lessonAddress, slideParameters } from '../source/address.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import { ownLesson } from '../source/own-lesson.js';
import type { ViewMode } from '../view/view-mode.js';
import type { Content } from '../app/content.js';
import { makeLessonPlayer, stepOfRun, type LessonPlayer } from './lesson-player.js';
import { makeInteractiveRun } from '../interactive/interactive-run.js';
import { resumeWork, type PlaygroundProps } from '../playground/student-work.js';

/** Runs `work`, and shows an error page with this title if it fails. */
export type RunOrShowError = (title: string, work: () => Promise<void>) => Promise<void>;

/** Opens lessons and exercises. */
export class Teaching {
  /** Counts how many times a lesson step has been opened. The count is used to remount the view each time. */
  private visits = 0;

  constructor(
    private readonly engine: EngineInPage,
    private readonly content: Signal<Content | null>,
    private readonly attempt: RunOrShowError,
    private readonly viewMode: Signal<ViewMode>,
  ) {}

  async showExercise(name: string): Promise<void> {
    const { engine, content } = this;
    const own = ownLesson?.exercise as Exercise | undefined;
    const exercise = await engine.call('exercise', own?.name === name ? own : name);
    const viewRun = (student: EngineInPage, run: string, seed: string | null): Promise<void> =>
      this.attempt('This run cannot be shown', async () => {
        const record = await student.call('open', seed === null ? run : await student.call('shrunk', run, seed));
        this.viewMode.value = seed === null ? 'stage' : 'explain';
        const back = (): void => void (content.value = { playground });
        content.value = { record, notices: [], live: makeInteractiveRun(student, record), address: null, back };
      });
    const playground: PlaygroundProps = { exercise, work: resumeWork(exercise), viewRun };
    content.value = { playground };
  }

  startLesson(lesson: Lesson, step: number): Promise<void> {
    const player = makeLessonPlayer(
      lesson,
      step,
      (...wanted) => void this.attempt('This step cannot be shown', () => this.showStep(...wanted)),
      async (run) => {
        const record = await this.engine.call('open', run);
        return { record, live: makeInteractiveRun(this.engine, record) };
      },
    );
    return this.showStep(player, player.index.value, true);
  }

  private async showStep(player: LessonPlayer, index: number, opens: boolean): Promise<void> {
    const { lesson } = player;
    const parts = Object.entries(slideParameters(location.hash)).map(([name, value]) => `&${name}=${value}`);
    history.replaceState(null, '', lessonAddress(lesson.name, index) + parts.join(''));
    if (!opens && lesson.steps[index]!.run === null) return void (player.index.value = index);
    const run = stepOfRun(lesson, index)?.run;
    if (run === undefined || run === null) throw new Error('the first step of a lesson must name a scenario');
    const { record, live } = await player.loadRun(run);
    batch(() => {
      player.index.value = index;
      this.content.value = { record, notices: [], live, address: null, lesson: player, visit: ++this.visits };
    });
  }
}
