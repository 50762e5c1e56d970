import { batch, signal } from '@preact/signals';
import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { LIVE_EVENTS_MAX } from '../../analysis/report/embed/live-events.js';
import { makeInteractiveRun } from '../interactive/interactive-run.js';
import { keepBranches } from '../interactive/kept-branches.js';
import type { LiveRecord } from '../live/live-engine.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { RunProblem } from '../source/run-reading.js';
import type { Visit } from '../source/visit.js';
import type { LeftView } from '../view/view-address.js';
import type { ViewMode } from '../view/view-mode.js';
import type { Content, ShownRun } from './content.js';
import { settingFiles } from '../../harness/protocol-settings.js';

export interface RunToShow extends Partial<Omit<ShownRun, 'live' | 'wasPlaying'>> {
  readonly record: PageRecord;
  /** The view in which the run opens on a first visit. */
  readonly mode: ViewMode;
  /** The engine that has the run's protocol, if it is not the page's. */
  readonly engine?: EngineInPage;
  /** Makes other changes that must appear together with the run. */
  readonly onShow?: () => void;
}

/** The content of the page, and the one way in which it is replaced. */
export class Screen {
  /** `number` increases with each new content, which remounts the view. */
  readonly shown = signal<{ readonly content: Content; readonly number: number } | null>(null);
  readonly isBusy = signal(false);
  /** The current view. It belongs to the page, so that it stays the same from one lesson step to the next. */
  readonly viewMode = signal<ViewMode>('inspect');
  /** An error that appears over the content. */
  readonly error = signal<RunProblem | null>(null);
  private queue = Promise.resolve();

  constructor(readonly engine: EngineInPage) {}

  /**
   * Handles requests one at a time, in order. If `work` fails, its error appears over the content.
   *
   * @param opening the visit whose content `work` opens. It has none to keep, so the error becomes its content.
   */
  attempt(title: string, work: () => Promise<void>, opening?: Visit): Promise<void> {
    return (this.queue = this.queue.then(async () => {
      this.isBusy.value = true;
      this.error.value = null;
      try {
        await work();
      } catch (error) {
        const problem = { title, detail: (error as Error).message };
        if (opening === undefined) this.error.value = problem;
        else this.show(opening, { problem });
      } finally {
        this.isBusy.value = false;
      }
    }));
  }

  /** Does nothing if the user has left the visit while its content was loading. */
  show(visit: Visit, content: Content): void {
    if (!visit.isCurrent) return;
    // Content with a name adds it when it is drawn.
    document.title = 'splitbrain';
    this.shown.value = { content, number: (this.shown.peek()?.number ?? 0) + 1 };
  }

  /** Shows a run, with the branches and the view that the user had in this visit. */
  async showRun(visit: Visit, { engine = this.engine, mode, onShow, ...run }: RunToShow): Promise<void> {
    const { record, lesson, exercise } = run;
    // A lesson's tasks and an exercise's goals depend on the script.
    const takesOver = lesson === undefined && exercise === undefined;
    const isLive = !takesOver || isReplayable(record);
    const live = isLive ? makeInteractiveRun(engine, record as LiveRecord, { takesOver }) : null;
    const notices = [...(run.notices ?? []), ...(live === null ? [] : await keepBranches(visit, engine, live))];
    const left = visit.read<LeftView>('view');
    if (!visit.isCurrent) return;
    batch(() => {
      onShow?.();
      // A link may name one of Inspect's panels to show alone.
      this.viewMode.value = 'panel' in document.documentElement.dataset ? 'inspect' : (left?.view.view ?? mode);
      const address = left ?? run.address ?? null;
      this.show(visit, { ...run, notices, live, address, wasPlaying: left?.wasPlaying === true });
    });
  }
}

function isReplayable({ repro, own, readOnly, header, events }: PageRecord): boolean {
  if (readOnly !== undefined) return false;
  const isBuiltIn = header.file === undefined && settingFiles(header.settings).length === 0;
  return repro !== undefined && (isBuiltIn || own !== undefined) && events.length <= LIVE_EVENTS_MAX;
}
