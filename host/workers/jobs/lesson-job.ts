import { basename } from 'node:path';
import { checkRuns } from '../../../teaching/reader/check-runs.js';
import type { Lesson } from '../../../teaching/reader/lesson.js';
import { readLesson } from '../../../teaching/reader/read-lesson.js';
import type { TextNode } from '../../../teaching/reader/rich-text.js';
import { embeddedImages } from '../../input/files/embedded-images.js';
import { readText, shown } from '../../input/files/files.js';
import { lessonRuns } from '../../input/files/lesson-runs.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job, JobResults } from '../pool/jobs.js';

/**
 * Reads a lesson with its runs and images, and tries its solutions.
 *
 * @throws UsageError with the line of each step that cannot be shown, and of each task that cannot be finished
 */
export async function executeLesson(
  { file }: Extract<Job, { kind: 'lesson' }>,
  load: LoadScenario,
): Promise<JobResults['lesson']> {
  const text = readText(file);
  const { runs, scenarios, own } = await lessonRuns(readLesson(text, file), file, load);
  const lesson = readLesson(text, file, file, runs);
  checkRuns(lesson, file, scenarios);
  const words = wordsOf(lesson);
  const notes = [...untriedTasks(lesson, file), ...missingLinks(words, file)];
  const addresses = words.flatMap((word) => word.images);
  const images = embeddedImages(file, addresses, (note) => notes.push(note));
  return { lesson: { file: basename(file), text, ...(Object.keys(runs).length > 0 && { runs, own }), images }, notes };
}

function wordsOf({ heading, introduction, steps }: Lesson): TextNode[] {
  const ofSteps = steps.flatMap(({ task, question, ...step }) => {
    const answers = question?.answers.flatMap(({ words, reply }) => [words, reply]) ?? [];
    return [step.heading, step.text, task?.says, task?.done, question?.asks, ...answers];
  });
  return [heading, introduction, ...ofSteps].flatMap((words) => words ?? []);
}

function untriedTasks({ steps }: Lesson, file: string): string[] {
  return steps
    .filter(({ task }) => task?.solution.length === 0)
    .map(({ line }) => `${shown(file)}:${line}: this task has no solution, so nothing shows that it can be finished`);
}

function missingLinks(words: readonly TextNode[], file: string): string[] {
  return [...new Set(words.flatMap(({ linkedFiles }) => linkedFiles))].map(
    (address) =>
      `${shown(file)}: the page does not contain ${JSON.stringify(address)}; its link works only if that file is beside the exported page`,
  );
}
