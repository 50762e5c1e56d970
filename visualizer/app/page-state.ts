import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import { forgetBranches, keptOriginal } from '../interactive/kept-branches.js';
import type { Teaching } from '../lesson-panel/teaching.js';
import { readAddress, readLessonAddress, slideParameters, viewIn } from '../source/address.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { RunReading } from '../source/run-reading.js';
import type { Visit } from '../source/visit.js';
import { firstViewMode } from '../view/view-mode.js';
import { ALL_LESSONS, CATALOGUE } from '../widgets/brand.js';
import { Screen } from './screen.js';
import { isEmbedded } from '../widgets/is-embedded.js';

/** The name under which a visit notes the page's own run. */
const EMBEDDED = 'embedded run';
/** The fields of a repro that an edit of the protocol may change. */
// oxfmt-ignore
const RESULT_FIELDS: ReadonlySet<string> = new Set([
  'digest', 'property', 'stuck', 'online', 'fuzzed', 'origin', 'runtimeVersion', 'recordedWith',
]);

/** Chooses the content of the page: an embedded run, a run named by the URL, a dropped file, or the catalogue. */
export class PageState {
  readonly screen: Screen;

  /** @param embedded the run embedded in the HTML file, or null if there is none */
  constructor(
    private readonly engine: EngineInPage,
    private readonly embedded: RunReading | null,
  ) {
    this.screen = new Screen(engine);
  }

  /** Shows the content of a visit, which is its file or else what the URL fragment refers to. */
  follow(visit: Visit, hash: string): Promise<void> {
    Object.assign(document.documentElement.dataset, slideParameters(hash));
    const open = (): Promise<void> => {
      this.engine.enter(visit);
      return this.open(visit, hash);
    };
    return this.screen.attempt('This link cannot be opened', open, visit);
  }

  /** Call this when the page is unloaded. */
  noteRun(visit: Visit): void {
    visit.note(EMBEDDED, this.embeddedRun);
  }

  /** True if the page had another run before it was reloaded, as after a restart of `open` with another file. */
  hasNewRun(visit: Visit): boolean {
    const { embeddedRun } = this;
    return embeddedRun !== '' && (visit.read<string>(EMBEDDED) ?? embeddedRun) !== embeddedRun;
  }

  private get embeddedRun(): string {
    const repro = this.embedded?.ok === true ? this.embedded.record.repro : undefined;
    return repro === undefined ? '' : identityOf(repro);
  }

  read(file: File): Promise<void> {
    return this.screen.attempt(`${file.name} cannot be opened`, async () =>
      (await import('./dropped-file.js')).openDroppedFile(this.screen, file),
    );
  }

  private async teaching(): Promise<Teaching> {
    return new (await import('../lesson-panel/teaching.js')).Teaching(this.screen);
  }

  private async open(visit: Visit, hash: string): Promise<void> {
    if (visit.read('file') !== null) return (await import('./dropped-file.js')).reopenFile(this.screen, visit, hash);
    const step = readLessonAddress(hash);
    const fields = new URLSearchParams(hash.slice(1));
    if (step !== null) {
      const lesson = await this.engine.call('lesson', step.lesson);
      return (await this.teaching()).showLesson(visit, lesson, step.index, fields.get('view'));
    }
    const exercise = fields.get('exercise');
    if (exercise !== null) return (await this.teaching()).showExercise(visit, exercise);
    return hash === CATALOGUE || hash === ALL_LESSONS ? this.showCatalogue(visit) : this.showRun(visit, hash);
  }

  private async showRun(visit: Visit, hash: string): Promise<void> {
    const { embedded, engine, screen } = this;
    if (embedded?.ok === false) return screen.show(visit, embedded);
    // A run on a slide always opens as its author chose.
    if (isEmbedded()) {
      forgetBranches(visit);
      visit.note('view', null);
    }
    const address = readAddress(hash);
    const repro = keptOriginal(visit) ?? address?.repro;
    if (embedded !== null && (repro === undefined || isSameRun(repro, embedded.record))) {
      const { record, notices } = embedded;
      const linked = viewIn(new URLSearchParams(hash.slice(1)));
      const view = Object.keys(linked).length > 0 ? linked : (record.opensWith ?? {});
      const link = address ?? (Object.keys(view).length > 0 ? { view } : null);
      return screen.showRun(visit, { record, notices, address: link, mode: firstViewMode(record, link?.view ?? null) });
    }
    if (repro === undefined) return this.showCatalogue(visit);
    if (embedded !== null) rejectIfReadOnly(repro, embedded.record);
    const record = await engine.call('openSaved', repro);
    return screen.showRun(visit, { record, address, mode: firstViewMode(record, address?.view ?? {}) });
  }

  private async showCatalogue(visit: Visit): Promise<void> {
    const { engine, screen } = this;
    const overview = await engine.call('overview');
    screen.show(visit, { ...overview, loadExcerpt: (scenario) => engine.call('excerpt', scenario) });
  }
}

/** Throws if the repro in the URL asks for another run of an embedded scenario that the browser cannot run. */
function rejectIfReadOnly(text: string, { header, readOnly }: PageRecord): void {
  const { scenario } = JSON.parse(text) as { readonly scenario: string };
  if (readOnly !== undefined && scenario === header.scenario) throw new Error(readOnly);
}

/** True if the repro in the URL describes the run that is already embedded in the page. */
function isSameRun(text: string, { repro }: PageRecord): boolean {
  return repro !== undefined && identityOf(text) === identityOf(repro);
}

function identityOf(repro: string): string {
  const fields = Object.entries(JSON.parse(repro) as object).filter(([name]) => !RESULT_FIELDS.has(name));
  return JSON.stringify(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
}
