import { describe, expect, it } from 'vitest';
import type { AnyProtocol } from '../../engine/index.js';
import { runScenario } from '../../harness/index.js';
import { election } from '../../teaching/exercises/election.js';
import { GOAL_SEEDS } from '../../teaching/exercises/goal-seeds.js';
import { exercises, scenarioOfGoal, type Goal } from '../../teaching/exercises/index.js';
import { exactlyOnce } from '../../teaching/exercises/labs/exactly-once.js';
import { linearizableStore } from '../../teaching/exercises/labs/linearizable-store.js';
import { replicatedLog } from '../../teaching/exercises/labs/replicated-log.js';
import { snapshots } from '../../teaching/exercises/labs/snapshots.js';
import { register } from '../../teaching/exercises/register.js';
import { twoPhaseCommit } from '../../teaching/exercises/two-phase-commit.js';
import { byTier, sampled } from '../optional.js';
import { answerTo, protocolOf, type Edits } from './answers.js';
import { answers as electionAnswers } from './election/answers.js';
import { otherSolutions } from './election/other-solutions.js';
import { answers as onceAnswers } from './exactly-once/answers.js';
import { logAnswers, snapshotAnswers, storeAnswers } from './linearizable-store/answers.js';
import { answers as registerAnswers } from './register/answers.js';
import { answers as commitAnswers } from './two-phase-commit/answers.js';

/** The number of seeds that a correct answer must pass here. With `SOAK=50`, these are all the seeds of `grade`. */
const SEEDS_TO_PASS = byTier(1, 2) * Number(process.env['SOAK'] ?? 1);

const withoutLog = protocolOf(answerTo('linearizable-store', {}, 'without-log'));
const anything: unknown = expect.any(String);

describe.each(
  sampled(
    [
      {
        exercise: election,
        answers: electionAnswers,
        others: otherSolutions,
        starterViolates: 'there is exactly one leader',
      },
      { exercise: register, answers: registerAnswers, others: {}, starterViolates: 'linearizable' },
      { exercise: twoPhaseCommit, answers: commitAnswers, others: {}, starterViolates: 'atomic commitment' },
      { exercise: exactlyOnce, answers: onceAnswers, others: {}, starterViolates: anything },
      { exercise: replicatedLog, answers: logAnswers, others: { withoutLog }, starterViolates: anything },
      { exercise: snapshots, answers: snapshotAnswers, others: { withoutLog }, starterViolates: anything },
      { exercise: linearizableStore, answers: storeAnswers, others: { withoutLog }, starterViolates: anything },
    ],
    { every: 2 },
  ),
)('the $exercise.name exercise', ({ exercise, answers, others, starterViolates }) => {
  const { name, goals, start } = exercise;
  const edited = (edits: Edits): AnyProtocol =>
    protocolOf(answerTo(answers.model ?? name, { ...answers.base, ...edits }));

  /** Runs seeds until one fails, and returns the violated property or the reason for an undecided verdict. */
  function firstMiss(goal: Goal, protocol: AnyProtocol, seeds: number): string | null {
    const scenario = scenarioOfGoal(exercise, goal, protocol);
    for (let seed = 1; seed <= seeds; seed++) {
      // A warning changes the verdict only if the goal is strict.
      const run = runScenario(scenario, { seed: String(seed), evidence: false, warnings: Boolean(scenario.strict) });
      if (run.verdict !== 'ok') return run.violations[0]?.property ?? run.undecided;
    }
    return null;
  }

  const correct = Object.entries(answers.correct).map(([style, edits]) => [style, edited(edits)] as const);
  it.each(sampled([...correct, ...Object.entries<AnyProtocol>(others)], { every: 4 }))(
    'accepts a correct answer: %s',
    (_, protocol) => {
      expect(goals.map((goal) => firstMiss(goal, protocol, SEEDS_TO_PASS))).toEqual(goals.map(() => null));
    },
  );

  // Each mistake must be detected with a quarter of the seeds. This margin lets the full set detect its variants too.
  for (const { goal, violates, answers: wrong } of answers.wrong)
    it.each(sampled(Object.entries(wrong), { every: 4, from: 1 }))(
      `rejects a wrong answer in goal ${goal}: %s`,
      (_, edits) => {
        expect(firstMiss(goals[goal - 1]!, edited(edits), GOAL_SEEDS / 4)).toEqual(
          typeof violates === 'string' ? violates : expect.stringMatching(violates),
        );
      },
    );

  it('fails every goal for an answer that does nothing', () => {
    const idle = edited(answers.wrong[0]!.answers['does nothing']!);
    for (const goal of goals) expect(firstMiss(goal, idle, 1)).not.toBeNull();
  });

  it('has starter code that runs, and fails every goal that asks for more than a small state', () => {
    const expected = goals.map(({ state = {} }) => (Object.keys(state).join() === 'sizeMax' ? null : starterViolates));
    expect(goals.map((goal) => firstMiss(goal, protocolOf(start), 3))).toEqual(expected);
  });
});

it('names each goal so that it can be read alone, without accusing an answer of one particular mistake', () => {
  const goals = exercises.flatMap(({ goals: own, program }) => [...own, ...(program?.goals ?? [])]);
  expect(goals.map(({ says }) => says).filter((says) => /^(nor|and|or|still)\b|\bnever\b/.test(says))).toEqual([]);
});
