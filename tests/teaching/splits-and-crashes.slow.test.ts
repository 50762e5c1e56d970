/*
 * A task is done if and only if the student has done what its `try` asks, and what its `done` says has happened. Both
 * are restated here and in `task-outcomes.ts`, without the lessons' checks.
 */
import { describe, expect, it } from 'vitest';
import type { Repro } from '../../analysis/diagnosis/index.js';
import { placeOf } from '../../teaching/reader/find-in-run.js';
import type { LessonStep, Solution } from '../../teaching/reader/lesson.js';
import { taskProgress } from '../../teaching/reader/task-progress.js';
import { sampled } from '../optional.js';
import { clickedRun, Student, tasks } from './student.js';
import { OUTCOMES } from './task-outcomes.js';

/** The two sides of a line, with their nodes and clients. */
type Split = readonly [readonly string[], readonly string[]];

const serversOf = (side: readonly string[]): string[] => side.filter((name) => name.startsWith('n'));
const hasSide = (split: Split, names: string): boolean => split.some((side) => side.join(' ') === names);
const hasServers = (split: Split, names: string): boolean => split.some((side) => serversOf(side).join(' ') === names);

const ASKED_SPLITS: Readonly<Record<string, (split: Split) => boolean>> = {
  // "Get two coordinators that stay." The line between n3 and n4 is only a suggestion.
  'bully 6': () => true,
  // "Cut n2 and n3 off from c1 and the other nodes."
  'why-majorities 2': (split) => hasSide(split, 'n2 n3'),
  // "n1 and n2 are partitioned from the others."
  'why-majorities 3': (split) => hasServers(split, 'n1 n2'),
  // "Partition the cluster into two halves."
  'why-majorities 4': (split) => split.every((side) => serversOf(side).length === 2),
  // "Draw a line between London and Paris."
  'cap 1': (split) => hasSide(split, 'n1 n2 c1'),
};

/** The node that each task names. Null stands for "crash one node". */
const ASKED_CRASHES: Readonly<Record<string, string | null>> = {
  'an-election 6': 'n1',
  'paxos 5': null,
  'zab 5': 'n3',
  'two-phase-commit 6': 'n3',
  'once-or-twice 4': 'a',
  'a-saga 3': 'payment',
  'resharding 5': 'route-1',
  'live-migration 5': 'proxy-1',
  'broadcast-order 5': null,
};

/** These runs last many seconds. Their tasks begin at 1 s, and take about an election or a client's timeout. */
const SHORTENED = /^(why-majorities [23]|an-election)/;

function shortened(step: LessonStep): LessonStep {
  const repro = JSON.parse(step.run!) as Repro;
  return { ...step, run: JSON.stringify({ ...repro, settings: { ...repro.settings, until: '2s' } }) };
}

interface Try {
  readonly label: string;
  readonly actions: readonly Solution[];
  readonly isAsked: boolean;
}

function splitsOf(names: readonly string[]): Split[] {
  return Array.from({ length: 2 ** (names.length - 1) - 1 }, (_, index): Split => {
    const second = names.filter((_name, position) => position > 0 && ((index + 1) >> (position - 1)) % 2 === 1);
    return [names.filter((name) => !second.includes(name)), second];
  });
}

/** Returns the tries that the page judges differently from the task's words. */
function misjudged(name: string, triesOf: (student: Student, solution: readonly Solution[]) => Try[]): string[] {
  const step = tasks.get(name)!;
  const { check, solution } = step.task!;
  const student = new Student(SHORTENED.test(name) ? shortened(step) : step);
  const { time } = placeOf(student.model, step.until!)!;
  const results = triesOf(student, solution).flatMap(({ label, actions, isAsked }) => {
    const branch = student.click(time, actions);
    if (branch === null) return [];
    return { label, state: taskProgress(check, branch).state, isRight: isAsked && OUTCOMES[name]!(clickedRun(branch)) };
  });
  expect(new Set(results.map(({ isRight }) => isRight))).toEqual(new Set([true, false]));
  return results
    .filter(({ state, isRight }) => (state === 'done') !== isRight)
    .map(({ label, state }) => `${label}: ${state}`);
}

const tasksThatBeginWith = (action: string): string[] =>
  [...tasks].filter(([, { task }]) => task!.solution[0]!.do === action).map(([name]) => name);

describe('the tasks of the built-in lessons', () => {
  it('are all restated, if they ask for a split or a crash', () => {
    expect(Object.keys(ASKED_SPLITS)).toEqual(tasksThatBeginWith('partition'));
    expect(Object.keys(ASKED_CRASHES)).toEqual(tasksThatBeginWith('crash'));
  });

  it.each(sampled(Object.entries(ASKED_SPLITS), { every: 5 }))(
    '%s judges every split by its words',
    (name, isAsked) => {
      const everySplit = ({ model }: Student): Try[] =>
        splitsOf([...model.nodes, ...model.clients]).map((split) => ({
          label: split.map((side) => side.join(' ')).join(' | '),
          actions: [{ do: 'partition', shape: { groups: split } }],
          isAsked: isAsked(split),
        }));
      expect(misjudged(name, everySplit)).toEqual([]);
    },
  );

  it.each(sampled(Object.entries(ASKED_CRASHES), { every: 9, from: 1 }))(
    '%s judges every crash by its words',
    (name, asked) => {
      const everyCrash = ({ model }: Student, solution: readonly Solution[]): Try[] =>
        model.nodes.flatMap((target) => {
          const restarts = solution.slice(1).map((): Solution => ({ do: 'restart', target }));
          const isAsked = asked === null || target === asked;
          const crash: Solution = { do: 'crash', target };
          const besides = asked === null || isAsked ? [] : [{ label: `${target}, too`, actions: [crash, ...solution] }];
          return [
            { label: target, actions: [crash, ...restarts], isAsked },
            { label: `${target}, wiped`, actions: [{ ...crash, disk: 'wiped' }, ...restarts], isAsked },
            ...besides.map((both) => ({ ...both, isAsked: true })),
          ];
        });
      expect(misjudged(name, everyCrash)).toEqual([]);
    },
  );
});
