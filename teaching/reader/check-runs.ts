import { UsageError } from '../../engine/index.js';
import type { Scenario } from '../../harness/index.js';
import { stepOfRun, type Lesson, type LessonStep } from './lesson.js';
import { missingIn } from './missing.js';
import { StepRun } from './step-run.js';
import { unmetCondition } from './unmet-condition.js';

/**
 * Executes every run in a lesson, and checks that it contains the events, nodes and messages that the steps refer to,
 * and that each solution finishes its task.
 *
 * @param own the user's scenarios, by name
 * @throws UsageError listing every problem with its file and line.
 */
export function checkRuns(lesson: Lesson, file: string, own: ReadonlyMap<string, Scenario> = new Map()): void {
  const errors: string[] = [];
  /** The run of each repro. It is null if the run failed to start, so that its error is reported only once. */
  const runs = new Map<string, StepRun | null>();
  for (const [index, step] of lesson.steps.entries()) {
    const { run: repro, until } = stepOfRun(lesson, index);
    const report = (what: string): void => void errors.push(`${file}:${step.line}:1: ${what}`);
    try {
      if (!runs.has(repro!)) runs.set(repro!, new StepRun(repro!, own));
      const run = runs.get(repro!);
      if (run) problemsOf(step, until, run).forEach(report);
    } catch (error) {
      runs.set(repro!, null);
      report(textOf(error));
    }
  }
  if (errors.length > 0) throw new UsageError('lesson', errors.join('\n'));
}

function problemsOf(step: LessonStep, until: string | null, run: StepRun): readonly string[] {
  const { task } = step;
  const missing = missingIn(run.model, step, until);
  if (missing.length > 0 || task === null || task.solution.length === 0) return missing;
  try {
    const solved = run.solved(task.solution, until);
    const unmet = solved && unmetCondition(task.check, solved);
    return unmet ? [`the solution does not finish this task: ${unmet}`] : [];
  } catch (error) {
    return [`solution: ${textOf(error)}`];
  }
}

/** Any other error is thrown again. */
function textOf(error: unknown): string {
  if (!(error instanceof UsageError)) throw error;
  return error.hint === undefined ? error.message : `${error.message} (${error.hint})`;
}
