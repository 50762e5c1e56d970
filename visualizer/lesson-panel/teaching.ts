import type { Exercise } from '../../teaching/exercises/index.js';
import { stepOfRun, type Lesson } from '../../teaching/reader/lesson.js';
import type { Screen } from '../app/screen.js';
import { makeInteractiveRun } from '../interactive/interactive-run.js';
import { forgetBranches } from '../interactive/kept-branches.js';
import type { ShownExercise } from '../live/live-engine.js';
import { StudentWork, type ViewedRun } from '../playground/student-work.js';
import { lessonAddress, slideParameters } from '../source/address.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import { ownLesson } from '../source/own-lesson.js';
import { beginVisit, type Visit } from '../source/visit.js';
import type { ViewMode } from '../view/view-mode.js';
import { makeLessonPlayer, type LessonPlayer } from './lesson-player.js';

/** Opens lessons and exercises. */
export class Teaching {
  constructor(private readonly screen: Screen) {}

  /** Shows the playground, or the run of the student's code that this visit has opened. */
  async showExercise(visit: Visit, name: string): Promise<void> {
    const { screen } = this;
    const own = ownLesson?.exercise as Exercise | undefined;
    const exercise = await screen.engine.call('exercise', own?.name === name ? own : name);
    const viewed = visit.read<ViewedRun>('viewed run');
    if (viewed !== null) return this.showViewedRun(visit, exercise, viewed);
    const viewRun = (code: string, run: string, seed: string | null): Promise<void> =>
      screen.attempt('This run cannot be shown', async () => {
        const student = await engineFor(exercise, code);
        const repro = seed === null ? run : await student.call('shrunk', run, seed);
        const wanted: ViewedRun = { code, repro, mode: seed === null ? 'stage' : 'explain' };
        const record = await student.call('open', repro);
        if (!visit.isCurrent) return;
        const next = beginVisit(`#exercise=${encodeURIComponent(name)}`);
        next.keep('viewed run', wanted);
        await screen.showRun(next, { record, mode: wanted.mode, engine: student, exercise: exercise.title });
      });
    screen.show(visit, { playground: { exercise, work: new StudentWork(visit, exercise), viewRun } });
  }

  /** @param requested the view that the link names */
  showLesson(visit: Visit, lesson: Lesson, step: number, requested: string | null): Promise<void> {
    const { screen } = this;
    const player = makeLessonPlayer(
      visit,
      lesson,
      step,
      (...wanted) => void screen.attempt('This step cannot be shown', () => this.goToStep(visit, ...wanted)),
      async (run) => {
        const record = await screen.engine.call('open', run);
        return { record, live: makeInteractiveRun(screen.engine, record) };
      },
    );
    return this.showStep(visit, player, player.index.value, requested === 'inspect' ? 'inspect' : 'stage');
  }

  private async showViewedRun(visit: Visit, exercise: ShownExercise, { code, repro, mode }: ViewedRun): Promise<void> {
    const engine = await engineFor(exercise, code);
    const record = await engine.call('open', repro);
    return this.screen.showRun(visit, { record, mode, engine, exercise: exercise.title });
  }

  private async goToStep(visit: Visit, player: LessonPlayer, index: number, opens: boolean): Promise<void> {
    if (!opens && player.lesson.steps[index]!.run === null) return enterStep(visit, player, index);
    return this.showStep(visit, player, index, this.screen.viewMode.peek(), true);
  }

  /** @param isFresh true to start the step's run without the branches and the view that the visit has kept */
  private async showStep(
    visit: Visit,
    player: LessonPlayer,
    index: number,
    mode: ViewMode,
    isFresh = false,
  ): Promise<void> {
    const { run, until } = stepOfRun(player.lesson, index);
    const record = await this.screen.engine.call('open', run!);
    if (!visit.isCurrent) return;
    // The branches and the view are those of another run or position, if the author has edited the step since.
    const start = JSON.stringify([record.footer.digest, until]);
    const isEdited = (visit.read<string>('step start') ?? start) !== start;
    visit.note('step start', start);
    if (isFresh || isEdited) {
      forgetBranches(visit);
      visit.note('view', null);
    }
    await this.screen.showRun(visit, { record, mode, lesson: player, onShow: () => enterStep(visit, player, index) });
  }
}

async function engineFor(exercise: ShownExercise, code: string): Promise<EngineInPage> {
  // The compiler must stay in the playground's chunk, which saved pages leave out.
  return (await import('../playground/playground-view.js')).studentEngineFor(exercise, code);
}

function enterStep(visit: Visit, player: LessonPlayer, index: number): void {
  const parts = Object.entries(slideParameters(location.hash)).map(([name, value]) => `&${name}=${value}`);
  visit.replaceAddress(lessonAddress(player.lesson.name, index) + parts.join(''));
  player.index.value = index;
}
