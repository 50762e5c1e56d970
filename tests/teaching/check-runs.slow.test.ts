import { describe, expect, it } from 'vitest';
import { checkRuns } from '../../teaching/reader/check-runs.js';
import type { Solution } from '../../teaching/reader/lesson.js';
import { readLesson } from '../../teaching/reader/read-lesson.js';
import { actionOf, solutionPlace } from '../../teaching/reader/solution-action.js';
import { StepRun } from '../../teaching/reader/step-run.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';

const RUN = 'scenario: raft/happy-path\nset: { until: 700ms, clients.count: 1 }';
const lessonOf = (...block: string[]) =>
  readLesson(`# T\n\n## One\n\n\`\`\`step\n${[RUN, 'try: Do it.', ...block].join('\n')}\n\`\`\`\n`, 'x.md');
const CRASH = '{ do: crash, target: n1 }';
const SPLIT = '{ do: partition, shape: { groups: [[n1, n2, c1], [n3, n4, n5]] } }';

describe('the solution of a task', () => {
  const check = (condition: string, solution: string) => (): void =>
    checkRuns(lessonOf('until: 300 ms', `check: ${condition}`, `solution: [${solution}]`), 'x.md');

  it.each([
    ['{ action: crash n1, after: n1 became-leader, then: became-leader }', CRASH],
    ['{ then: n1 resumes }', '{ do: pause, target: n1, for: 50ms }'],
    ['{ sides: [3, 2] }', SPLIT],
    ['{ sides: [[n2, n1], 3] }', SPLIT],
    ['{ sides: [[n3, n4, n5], [c1, n1, n2]] }', SPLIT],
    ['{ sides: [1, 4] }', '{ do: partition, shape: { isolate: n1 } }'],
  ])('is accepted if it meets %s', (condition, solution) => expect(check(condition, solution)).not.toThrow());

  it.each([
    ['{ action: crash n2 }', CRASH, 'check.action: "crash n2" matches none of its actions'],
    ['{ after: n2 became-leader }', CRASH, 'check.after: "n2 became-leader" has not happened before it'],
    ['{ before: became-leader }', CRASH, 'check.before: "became-leader" has already happened'],
    ['{ then: [became-candidate, becomes-leader] }', CRASH, 'check.then: "becomes-leader" does not follow it'],
    ['{ never: became-candidate }', CRASH, 'check.never: "became-candidate" follows it'],
    ['{ verdict: violation }', CRASH, 'check.verdict: "violation" is not the verdict of its run'],
    ['{ sides: [1, 4] }', SPLIT, 'check.sides: [1,4] are not the sides'],
    ['{ sides: [[n1, n2], [n3, n4, n5, c1]] }', SPLIT, 'check.sides: '],
  ])('is refused if it misses %s', (condition, solution, why) => {
    expect(check(condition, solution)).toThrow(`x.md:6:1: the solution does not finish this task: ${why}`);
  });

  it.each([
    ['{ do: crash, target: n9 }', 'x.md:6:1: solution: unknown node or client "n9"'],
    [
      '{ do: kill, target: n1 }',
      /^x\.md:11:18: solution\.0\.do: expected one of deliver, drop, duplicate, .*got "kill"/,
    ],
    ['{ do: crash }', /^x\.md:11:\d+: solution\.0.*target/],
    ['{ do: drop }', /^x\.md:11:\d+: solution\.0.*message/],
  ])('is refused if it is %s', (solution, message) => expect(check('crash', solution)).toThrow(message));

  it.each([
    ['300 ms', CRASH],
    [null, '{ do: crash, target: n2 }'],
    ['690 ms', CRASH],
    ['n1 sends RequestVote', '{ do: drop, message: RequestVote }, { do: expire, node: n3 }'],
    ['300 ms', '{ do: twin, target: n1 }'],
  ])('gives the same run as on the page, at %s with %s', (until, written) => {
    const { run, task } = lessonOf('check: {}', `solution: [${written}]`).steps[0]!;
    const solution: readonly Solution[] = task!.solution;
    const stepRun = new StepRun(run!, new Map());
    const { at, position } = solutionPlace(stepRun.model, until)!;
    const engine = new LiveEngine();
    const actions = solution.map((item) => actionOf(item, stepRun.model, at)!);
    const { record, sameEvents, changedEvents } = engine.change(engine.open(run!).repro, position, actions);
    const { digest, verdict } = record.footer;
    expect(stepRun.solved(solution, until)).toMatchObject({
      record: { footer: { digest, verdict } },
      fork: { sameEvents, changedEvents },
    });
  });
});
