import { signal } from '@preact/signals';
import { EXPORTS } from '../../analysis/report/exports/exports.js';
import { createView } from '../view/create-view.js';
import { svgAddress } from '../widgets/svg-image.js';
import { openStep } from './open-step.js';
import { stillOf } from '../stage/export/still.js';
import { stepOfRun } from '../../teaching/reader/lesson.js';
import type { LessonPlayer } from './lesson-player.js';

/** Returns the addresses of the pictures for each step of a lesson: the state about which its question or task asks. */
export async function sheetPictures({ lesson, loadRun }: LessonPlayer): Promise<string[][]> {
  const pictures: string[][] = [];
  for (const [index, { question, task, focus }] of lesson.steps.entries()) {
    const { run, until } = stepOfRun(lesson, index);
    if (run === null || (question ?? task) === null) {
      pictures.push([]);
      continue;
    }
    const { record, live } = await loadRun(run);
    const view = createView(record, live, false, signal('stage'));
    openStep(view, until, focus);
    const { svg } = await stillOf(view, 'question');
    const past = { from: Math.floor(view.axis.toTime(view.axis.from.peek())), until: view.player.now.peek() };
    const hasDiagram = focus.includes('messages') && past.until > past.from;
    pictures.push([svg, ...(hasDiagram ? [EXPORTS.svg.text(view.model, past)] : [])].map(svgAddress));
  }
  return pictures;
}
