import { readdirSync, readFileSync } from 'node:fs';
import { UsageError } from '../../engine/index.js';
import { buildRunModel, type RunModel } from '../../analysis/report/model/run-model.js';
import type { LessonStep, Solution } from '../../teaching/reader/lesson.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { actionOf } from '../../teaching/reader/solution-action.js';
import type { Branch } from '../../visualizer/interactive/interactive-run.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import { nodeViews } from './false-claims.js';
import type { ClickedRun } from './task-outcomes.js';

const FOLDER = new URL('../../teaching/lessons/', import.meta.url);

/** The steps of the built-in lessons that have a task, by lesson and step number. */
export const tasks = new Map(
  readdirSync(FOLDER).flatMap((file) => {
    const { steps } = readLesson(readFileSync(new URL(file, FOLDER), 'utf8'), file);
    const name = file.replaceAll(/^\d+-|\.md$/g, '');
    return steps.flatMap((step, index) => (step.task === null ? [] : [[`${name} ${index + 1}`, step] as const]));
  }),
);

/** A step's run, in which each click forks a branch, as in the visualizer. */
export class Student {
  private readonly engine = new LiveEngine();
  readonly original: Branch;
  readonly model: RunModel;

  constructor(step: LessonStep) {
    this.original = { record: this.engine.open(step.run!), fork: null };
    this.model = buildRunModel(this.original.record);
  }

  /** Applies the actions one by one at a time in microseconds. Returns null if one is impossible then. */
  click(time: number, solution: readonly Solution[], from = this.original): Branch | null {
    const actions = solution.map((one) => actionOf(one, this.model, this.model.lastAt(time)));
    // Two searches may find the same message, which cannot be dropped twice.
    const isPossible =
      !actions.includes(null) && new Set(actions.map((one) => JSON.stringify(one))).size === actions.length;
    if (!isPossible) return null;
    let branch = from;
    for (const action of actions) {
      const place = branch === from ? { time } : { event: branch.fork!.changedEvents };
      try {
        const { record, ...fork } = this.engine.change(branch.record.repro, place, [action!]);
        branch = { record, fork: { from: branch, ...fork } };
      } catch (error) {
        if (error instanceof UsageError) return null;
        throw error;
      }
    }
    return branch;
  }
}

export function clickedRun({ record, fork }: Branch): ClickedRun {
  const { events, history, footer } = record;
  const model = buildRunModel(record);
  const isNew = ({ process, index }: (typeof history)[number]): boolean =>
    history.slice(0, index).findLast((one) => one.process === process)!.time >= fork!.time;
  return {
    atClick: nodeViews(model, fork!.sameEvents - 1),
    atEnd: nodeViews(model, events.length - 1),
    earlier: events.slice(0, fork!.sameEvents),
    since: events.slice(fork!.sameEvents),
    succeeded: history.filter((one) => one.type === 'ok' && isNew(one)),
    history,
    violations: footer.violations.map(({ property }) => property),
  };
}
