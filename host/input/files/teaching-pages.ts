/*
 * Turns a teacher's lesson or exercise into a page that needs no other file.
 */
import { basename } from 'node:path';
import { embedLesson } from '../../../analysis/report/embed/embed-run.js';
import { readText as readMarkdown } from '../../../teaching/reader/read-lesson.js';
import { exerciseIn } from '../../tasks/grade/find-exercise.js';
import type { Executor } from '../../workers/pool/executor.js';
import { embeddedImages } from './embedded-images.js';
import { pageHtml } from './page-html.js';

type OnNote = (note: string) => void;

/** Checks a lesson and returns its page. That takes a worker, because the lesson's runs may execute the user's code. */
export async function lessonPage(file: string, executor: Executor, onNote: OnNote | undefined): Promise<string> {
  const { lesson, notes } = await executor.submit({ kind: 'lesson', file });
  for (const note of notes) onNote?.(note);
  return embedLesson(pageHtml(), lesson);
}

/** Returns the playground with the exercise that a file exports, or undefined if it exports none. */
export async function exercisePage(file: string, onNote: OnNote | undefined): Promise<string | undefined> {
  const found = await exerciseIn(file);
  if (found === undefined) return undefined;
  // The browser cannot run programs.
  const { program: _, ...exercise } = found;
  const addresses = readMarkdown(exercise.task).flatMap((block) => block.images);
  const images = embeddedImages(file, addresses, onNote);
  return embedLesson(pageHtml(), { file: basename(file), exercise, images });
}
