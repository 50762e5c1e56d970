import { render } from 'preact';
import { RUN_ELEMENT_ID } from '../analysis/report/embed/element-ids.js';
import type { OwnLesson } from '../analysis/report/embed/embed-run.js';
import { readEmbeddedRun } from './source/embedded-run.js';
import { EngineInPage } from './source/engine-in-page.js';
import { resolveFragment } from './source/address.js';
import { ownLesson as lesson } from './source/own-lesson.js';
import { Page } from './app/page.js';
import { PageState } from './app/page-state.js';
import { beginVisit, currentVisit, onVisit } from './source/visit.js';

async function start(root: HTMLElement): Promise<void> {
  const embedded = await readEmbeddedRun(document, RUN_ELEMENT_ID);
  const own = lesson === null ? (embedded?.ok === true ? embedded.record.own : undefined) : programOf(lesson);
  const state = new PageState(new EngineInPage(document, own), embedded);
  const name = lesson?.exercise?.name ?? lesson?.file ?? null;
  const resolved = (hash: string): string =>
    resolveFragment(location.search, hash, name, lesson?.exercise === undefined ? 'lesson' : 'exercise');
  onVisit((visit) => void state.follow(visit, visit.hash || resolved('')));
  render(<Page state={state} />, root);
  addEventListener('pagehide', () => state.noteRun(currentVisit()));
  // Back still leads to the work on the earlier run.
  if (state.hasNewRun(currentVisit())) beginVisit(location.pathname + location.search);
  await state.follow(currentVisit(), resolved(location.hash));
}

/** Returns a script that adds a user's lesson to the built-in ones. */
function programOf({ file, text, runs = {}, own = '' }: OwnLesson): string {
  if (text === undefined) return '';
  const lessons = `self.lessons = { ...self.lessons, ${JSON.stringify(file)}: ${JSON.stringify(text)} };`;
  return [lessons, `self.lessonRuns = ${JSON.stringify(runs)};`, own].join('\n');
}

const root = document.getElementById('app');
if (root !== null) void start(root);
