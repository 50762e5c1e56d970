import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import type { Settings } from '../../../harness/index.js';
import { scratchFolder } from '../../output/output-records.js';
import type { Executor } from '../../workers/pool/executor.js';
import { isScript, extensionOf, formatExtensionOf, shown } from './files.js';
import { TextPieces } from './text-pieces.js';
import { pageHtml } from './page-html.js';
import { isReplayed, TRACES } from './is-replayed.js';
import { fileKind, hasTextExtension, unknownFileError } from '../../../analysis/diagnosis/repro/file-kind.js';
import { historyError } from './refuse-history.js';

/** The options that select which run to show when the target is a scenario. */
export interface PageOptions {
  readonly seed: string;
  readonly set?: Settings;
  readonly bug?: string;
  /** Receives the notes of the run's report, which the page does not show. */
  readonly onNote?: (note: string) => void;
}

/** The built-in lesson that `open` accepts by its name. */
export const CAP_LESSON = 'cap';

/** Returns a function that renders the page. */
export async function pageFor(
  target: string | undefined,
  options: PageOptions,
  executor: Executor,
): Promise<() => string> {
  if (target === undefined) return pageHtml;
  if (target === CAP_LESSON) {
    if (hasRunOptions(options))
      throw new UsageError(
        'lesson',
        'cap is a lesson, so --set, --seed and --bug do not apply',
        'use them with cap/intro',
      );
    const { embedLesson } = await import('../../../analysis/report/embed/embed-run.js');
    return () => embedLesson(pageHtml(), { file: CAP_LESSON });
  }
  return pageOfTarget(target, options, executor).catch((error: unknown) => {
    throw error instanceof UsageError ? (wrongFileError(target) ?? error) : error;
  });
}

/** Returns the error for a file of a kind that `open` does not show, for which a parser's errors would mislead. */
function wrongFileError(file: string): UsageError | undefined {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  const name = shown(file);
  try {
    const kind = fileKind(file, beginningOf(file));
    if (kind === undefined) return unknownFileError(name);
    return kind === 'history' ? historyError(name) : undefined;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return hasTextExtension(file) ? error : unknownFileError(name);
  }
}

function beginningOf(file: string): string {
  const [beginning = ''] = new TextPieces(file);
  return beginning;
}

async function pageOfTarget(target: string, options: PageOptions, executor: Executor): Promise<() => string> {
  if (isLesson(target)) {
    const page = await (await import('./teaching-pages.js')).lessonPage(target, executor, options.onNote);
    return () => page;
  }
  const { withPlayground } = await import('../../../analysis/report/embed/embed-run.js');
  const html = await pageOf(target, options, executor).then(
    (page) => withPlayground(page, pageHtml()),
    (error: unknown) => exercisePageInstead(target, options, error),
  );
  return () => html;
}

export function isLesson(file: string): boolean {
  return extensionOf(file) === '.md';
}

/** A file that exports no scenario may export an exercise. Otherwise `error` is thrown again. */
async function exercisePageInstead(file: string, options: PageOptions, error: unknown): Promise<string> {
  if (!(error instanceof UsageError) || error.code !== 'scenario-code') throw error;
  const html = await (await import('./teaching-pages.js')).exercisePage(file, options.onNote);
  if (html === undefined) throw error;
  if (hasRunOptions(options))
    throw new UsageError('exercise', `${shown(file)} is an exercise, so --set, --seed and --bug do not apply`);
  return html;
}

function hasRunOptions({ set, bug, seed }: PageOptions): boolean {
  return set !== undefined || bug !== undefined || seed !== '1';
}

/** True if the file is the trace of a run that cannot be repeated, so that its own events have to be shown. */
function isRealTimeTrace(file: string): boolean {
  return /^.*"realTime":true,"level"/.test(beginningOf(file));
}

async function pageOf(target: string, options: PageOptions, executor: Executor): Promise<string> {
  if (TRACES.has(formatExtensionOf(target)) && isRealTimeTrace(target))
    return (await import('../../programs/index.js')).pageOfRealTimeTrace(target);
  const folder = scratchFolder();
  const htmlFile = join(folder, 'run.html');
  const shape = { htmlFile, colour: false, columns: 100 };
  try {
    const bug = options.bug === undefined ? {} : { bug: options.bug };
    if (isScript(target)) {
      if (hasRunOptions(options))
        throw new UsageError(
          'option',
          `${shown(target)} is a script, so --set, --seed and --bug do not apply`,
          'edit its settings instead',
        );
      await executor.submit({ kind: 'script', file: target, htmlFile });
      return readFileSync(htmlFile, 'utf8');
    }
    const report = isReplayed(target)
      ? (await executor.submit({ kind: 'replay', file: target, settings: options.set, ...shape })).run
      : await executor.submit({
          kind: 'run',
          target,
          settings: options.set ?? {},
          seed: options.seed,
          ...bug,
          ...shape,
        });
    if (report.kind === 'scenario') for (const note of report.notes) options.onNote?.(note);

    if (!existsSync(htmlFile)) throw new UsageError('too-large', `cannot show ${target} in the visualizer`);
    return readFileSync(htmlFile, 'utf8');
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
