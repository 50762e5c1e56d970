import type { JSX } from 'preact';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { loadingCode, testCode } from '../../analysis/diagnosis/repro/test-code.js';
import { embedRun } from '../../analysis/report/embed/embed-run.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { EXPORTS, isEmptyFor, type RunExport } from '../../analysis/report/exports/exports.js';
import type { Stretch } from '../../analysis/report/exports/stretch.js';
import { Copyable } from '../widgets/copyable.js';
import { nameOfRun, saveFile } from '../widgets/save-file.js';
import { useRun, type ViewContext } from '../view/view-context.js';
import { useSlideExports, type SlideExports } from './use-slide-exports.js';
import { ideaTableAt } from '../../analysis/report/model/idea-table.js';
import { hasLogGrid } from '../../analysis/report/model/log-grid.js';
import { storePairOf } from '../../scenarios/cap/store-pair.js';
import { pngOf } from '../widgets/svg-image.js';
import { positionOf } from '../view/view-address.js';
import { LESSON_ELEMENT_ID } from '../../analysis/report/embed/element-ids.js';
import { originalInTrace } from '../../engine/protocol/original-name.js';
import { settingFiles } from '../../harness/protocol-settings.js';

/** The items of the export menu, and the status of an export that goes on after the menu has closed. */
export function ExportItems({ isOpen, close }: { readonly isOpen: boolean; readonly close: () => void }): JSX.Element {
  const slides = useSlideExports();
  const { status, recording } = slides;
  return (
    <>
      {isOpen ? (
        <ul>
          <SlideItems slides={slides} close={close} />
          <RunIdentity />
          <FileItems close={close} />
        </ul>
      ) : null}
      <p class="export-status" aria-live="polite">
        {status || null}
        {recording === null ? null : (
          <button type="button" onClick={() => recording.abort()}>
            cancel
          </button>
        )}
      </p>
    </>
  );
}

function SlideItems({ slides, close }: { readonly slides: SlideExports; readonly close: () => void }): JSX.Element {
  const { model } = useRun();
  const { repro } = model.record;
  const hasTable =
    storePairOf(model.record.header) === undefined && (hasLogGrid(model) || ideaTableAt(model, -1) !== null);
  const start = (work: () => Promise<void>): void => {
    void work();
    close();
  };
  return (
    <>
      {(hasTable ? (['stage', 'table'] as const) : (['stage'] as const)).map((content) => (
        <li key={content}>
          {(['svg', 'png'] as const).map((format) => (
            <button key={format} type="button" onClick={() => start(() => slides.saveStill(content, format))}>
              {content} as {format.toUpperCase()}
            </button>
          ))}
        </li>
      ))}
      <li>
        <button type="button" disabled={slides.recording !== null} onClick={() => start(slides.saveGif)}>
          save GIF
        </button>
        {repro === undefined ? null : (
          <>
            <button type="button" onClick={() => start(slides.copyLink)}>
              copy link
            </button>
            <button type="button" onClick={() => start(slides.copyFrame)}>
              copy iframe
            </button>
          </>
        )}
      </li>
    </>
  );
}

/** The digest and the command of the run. A lesson has neither, because a planted bug could answer its question. */
function RunIdentity(): JSX.Element | null {
  const { model, showsFuture } = useRun();
  const { footer, reproduce } = model.record;
  if (!showsFuture) return null;
  return (
    <li class="run-copy">
      {footer.digest === '' ? null : <Copyable label="digest" name="digest" text={footer.digest} />}
      {reproduce === undefined ? null : (
        <Copyable label="reproduce" name="command that reproduces this run" text={reproduce} />
      )}
    </li>
  );
}

function FileItems({ close }: { readonly close: () => void }): JSX.Element {
  const view = useRun();
  const { repro } = view.model.record;
  const save = (ending: string, type: string, content: string | readonly string[] | Blob): void => {
    saveFile(nameOfRun(view.model.record, ending), new Blob([content].flat(), { type }));
    close();
  };
  return (
    <>
      {exportsOf(view.model).map((form) => (
        <li key={form.says}>
          <button
            type="button"
            disabled={isEmptyFor(form, view.model, rangeFor(form, view))}
            onClick={() => save(form.ending, form.type, form.text(view.model, rangeFor(form, view)))}
          >
            .{form.ending} <span>{form.says}</span>
          </button>
        </li>
      ))}
      <li>
        <button
          type="button"
          onClick={() =>
            void pngOf(EXPORTS.svg.text(view.model, visibleRange(view))).then((png) => save('png', 'image/png', png))
          }
        >
          .png <span>space-time diagram as a bitmap</span>
        </button>
      </li>
      <li>
        <button type="button" onClick={() => save('html', 'text/html', pageWith(view))}>
          .html <span>this run as a standalone page</span>
        </button>
      </li>
      {repro === undefined ? null : (
        <li>
          <button type="button" onClick={() => save('repro.json', 'application/json', repro)}>
            .json <span>repro for the command line</span>
          </button>
          {!canExportTest(view) ? null : (
            <button type="button" onClick={() => save('test.ts', 'text/plain', testOf(repro))}>
              .test.ts <span>repro as a Vitest test</span>
            </button>
          )}
        </li>
      )}
    </>
  );
}

function exportsOf({ hasStates, parts, record }: RunModel): readonly RunExport[] {
  const all: readonly RunExport[] = Object.values(EXPORTS);
  return all.filter(
    ({ needsStates, needsParts, protocol }) =>
      (hasStates || needsStates !== true) &&
      (parts.length > 0 ? protocol === undefined : needsParts !== true) &&
      (protocol === undefined || protocol === originalInTrace(record.header)),
  );
}

/** A test imports a protocol that a setting names, and only the command knows the name of that export. */
function canExportTest({ live, model }: ViewContext): boolean {
  const { file, settings } = model.record.header;
  return (live !== null || file === undefined) && settingFiles(settings).length === 0;
}

/** Returns the source of a Vitest test. It finds a user's scenario from the folder in which the command was run. */
function testOf(text: string): string {
  const repro = JSON.parse(text) as Repro;
  if (repro.file === undefined) return testCode(repro);
  return testCode(repro, loadingCode(/^(\.\.)?\//.test(repro.file) ? repro.file : `./${repro.file}`, true));
}

/** The plots of the parts always show the whole run, so their exports do too. */
function rangeFor({ needsParts }: RunExport, view: ViewContext): Stretch {
  return needsParts === true ? { from: 0, until: view.model.endTime } : visibleRange(view);
}

/** Returns the time range that the diagrams currently show. On the Stage, that is the whole run. */
function visibleRange({ axis, model, viewMode }: ViewContext): Stretch {
  if (viewMode.value === 'stage') return { from: 0, until: model.endTime };
  const [from, until] = [axis.from.value, axis.to.value].map((place) => Math.round(axis.toTime(place)));
  return { from: Math.max(0, from!), until: axis.to.value >= axis.end.value ? model.endTime : until! };
}

function pageWith({ model, player, viewMode }: ViewContext): string {
  // Explain finds its own position, at the first suspect.
  const opensWith = { view: viewMode.value, ...(viewMode.value !== 'explain' && positionOf(model, player)) };
  const page = document.documentElement.cloneNode(true) as HTMLElement;
  page.querySelector('#app')!.replaceChildren();
  // A page with a lesson would open that instead of the run.
  page.querySelector(`#${LESSON_ELEMENT_ID}`)!.replaceChildren();
  // The commands of a replayed file have its path, which the recipient lacks.
  const { replay, reproduce, ...record } = model.record;
  const command = replay === undefined && reproduce !== undefined && { reproduce };
  return embedRun(`<!doctype html>\n${page.outerHTML}`, { ...record, ...command, opensWith });
}
