import { describe, expect, it } from 'vitest';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { placeOf } from '../../teaching/reader/find-in-run.js';
import type { TaskCheck, Solution } from '../../teaching/reader/lesson.js';
import { taskProgress } from '../../teaching/reader/task-progress.js';
import type { Branch } from '../../visualizer/interactive/interactive-run.js';
import { byTier, sampled } from '../optional.js';
import { unmet } from './false-claims.js';
import { CLAIMS } from './lesson-claims.js';
import { clickedRun, Student, tasks } from './student.js';
import { OUTCOMES } from './task-outcomes.js';

/** The number of events to simulate for each task's other times. Raise it after changing a check. */
const EVENTS_PER_TASK = Number(process.env['SPLITBRAIN_TEST_TASK_EVENTS'] ?? byTier(500, 2_500));

/** Returns times just after events, whose distance from the event at `at` grows on both sides up to the whole run. */
function otherTimes({ times }: RunModel, at: number): number[] {
  const distinct = [...new Set(times)];
  const [origin, perSide] = [distinct.indexOf(times[at]!), Math.ceil(EVENTS_PER_TASK / times.length / 2)];
  const offsets = (length: number): number[] =>
    Array.from({ length: perSide }, (_, i) => Math.ceil(length * ((i + 1) / (perSide + 1)) ** 2));
  const indexes = [
    ...offsets(origin).map((one) => origin - one),
    ...offsets(distinct.length - 1 - origin).map((one) => origin + one),
  ];
  return [...new Set(indexes)].map((index) => Math.floor(distinct[index]!) + 1);
}

/** Returns the solution with each other node in place of its target, or as the receiver of its first message. */
function otherTargets(solution: readonly Solution[], { nodes }: RunModel): Solution[][] {
  const [first, ...rest] = solution;
  return nodes.flatMap((node): Solution[][] => {
    if ('message' in first!) return [[{ ...first, message: `peer:${node}` }, ...rest]];
    return 'target' in first! ? [solution.map((one) => ({ ...one, target: node }) as Solution)] : [];
  });
}

const isDone = (check: TaskCheck, branch: Branch): boolean => taskProgress(check, branch).state === 'done';

describe('the tasks of the built-in lessons', () => {
  it('each have an independent statement of their outcome', () => {
    expect(Object.keys(OUTCOMES)).toEqual([...tasks.keys()]);
  });

  // Each try of this task simulates an overload.
  const brief = [...tasks].filter(([name]) => !name.startsWith('a-retry-storm'));
  it.each(byTier(sampled(brief, { every: 3 }), [...tasks]))(
    '%s is done if and only if its outcome holds',
    (name, step) => {
      const { check, solution } = step.task!;
      const student = new Student(step);
      const { at, time } = placeOf(student.model, step.until!)!;
      expect(taskProgress(check, student.original).state).toBe('untried');
      const solved = student.click(time, solution)!;
      expect([isDone(check, solved), OUTCOMES[name]!(clickedRun(solved))]).toEqual([true, true]);
      const [lesson, number] = name.split(' ');
      const following = solved.record.events.slice(at + 1);
      expect(unmet(CLAIMS[lesson!]![Number(number)]!.solved!, following)).toEqual([]);

      const disagreements = otherTimes(student.model, at).flatMap((other) => {
        const branch = student.click(other, solution);
        if (branch === null) return [];
        const { state } = taskProgress(check, branch);
        return (state === 'done') === OUTCOMES[name]!(clickedRun(branch)) ? [] : [`${state} at ${other / 1000} ms`];
      });
      expect(disagreements).toEqual([]);

      const affordable = Math.floor(EVENTS_PER_TASK / student.model.events.length);
      for (const other of otherTargets(solution, student.model).slice(0, affordable)) {
        const branch = student.click(time, other);
        if (branch !== null && isDone(check, branch))
          expect(OUTCOMES[name]!(clickedRun(branch)), JSON.stringify(other)).toBe(true);
      }
    },
  );
});

describe('a task', () => {
  const step = tasks.get('broadcast-order 5')!;
  const { check, solution: crashSequencer } = step.task!;
  const crashOther = [{ do: 'crash', target: 'n3' }];

  it('reports an action that is too late, which a check of the action alone accepts', () => {
    const branch = new Student(step).click(90_000, crashSequencer)!;
    expect(taskProgress(check, branch).state).toBe('late');
    expect(OUTCOMES['broadcast-order 5']!(clickedRun(branch))).toBe(false);
    expect(isDone({ ...check, before: [], later: [], never: [] }, branch)).toBe(true);
  });

  it("says that the CAP lesson's partition came too late, whenever it cannot make the read stale", () => {
    const cap = tasks.get('cap 1')!;
    const student = new Student(cap);
    const stateAt = (ms: number): string =>
      taskProgress(cap.task!.check, student.click(1_000 * ms, cap.task!.solution)!).state;
    expect([250, 445, 455, 465].map(stateAt)).toEqual(['done', 'done', 'done', 'done']);
    expect([475, 485, 610, 2_000].map(stateAt)).toEqual(['late', 'late', 'late', 'late']);
  });

  it('reports an action that is too early', () => {
    const zab = tasks.get('zab 5')!;
    expect(taskProgress(zab.task!.check, new Student(zab).click(150_000, zab.task!.solution)!).state).toBe('early');
  });

  it('stays done after a further action, unless the student has rewound past the solution', () => {
    const student = new Student(step);
    const solved = student.click(53_000, crashSequencer)!;
    expect(isDone(check, student.click(100_000, crashOther, solved)!)).toBe(true);
    expect(isDone(check, student.click(20_000, crashOther, solved)!)).toBe(false);
  });

  it('can take two actions at different times, and only at the right ones', () => {
    const fencing = tasks.get('split-brain 6')!;
    const student = new Student(fencing);
    const paused = student.click(500_000, [{ do: 'pause', target: 'n1' }])!;
    const resumedAt = (time: number): Branch => student.click(time, [{ do: 'resume', target: 'n1' }], paused)!;
    const attempts = [paused, resumedAt(510_000), resumedAt(700_000)];
    expect(attempts.map((branch) => isDone(fencing.task!.check, branch))).toEqual([false, false, true]);
  });

  it('is no longer done if a further action undoes its outcome', () => {
    const bully = tasks.get('bully 6')!;
    const student = new Student(bully);
    const solved = student.click(220_000, bully.task!.solution)!;
    expect(isDone(bully.task!.check, student.click(230_000, [{ do: 'heal' }], solved)!)).toBe(false);
  });
});
