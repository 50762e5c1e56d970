import { plainSeed } from '../../analysis/search/fuzz/plain-seed.js';
import { verifyScenario } from '../../analysis/search/fuzz/verify.js';
import type { SeedOutcome } from '../../analysis/search/index.js';
import { withPoisonedBuiltIns } from '../../base/poison-globals.js';
import { withSettings, type Scenario } from '../../harness/index.js';
import { REPRO_FORMAT, REPRO_VERSION } from '../../harness/schema/repro-schema.js';
import { goalName } from '../../teaching/exercises/goal-names.js';
import { GOAL_SEEDS } from '../../teaching/exercises/goal-seeds.js';
import { withoutCrashes } from '../../teaching/grading/crash-blame.js';
import type { BrokenRule } from '../../teaching/grading/grade-goal.js';
import { readText } from '../../teaching/reader/read-lesson.js';
import type { TextNode } from '../../teaching/reader/rich-text.js';
import { exerciseOf, type ExerciseSource } from './student-code.js';

/** An exercise in the form that the in-browser code editor (the playground) uses, with a repro for each goal. */
export interface ShownExercise {
  readonly source: ExerciseSource;
  readonly name: string;
  readonly title: string;
  readonly task: readonly TextNode[];
  readonly start: string;
  /** The number of seeds, starting from 1, with which each goal is tested. */
  readonly seeds: number;
  readonly goals: readonly { readonly says: string; readonly run: string }[];
}

/** @throws UsageError if there is no such exercise. */
export function shownExercise(source: ExerciseSource): ShownExercise {
  const { name, title, task, start, goals, seeds = GOAL_SEEDS } = exerciseOf(source);
  const firstSeed = { format: REPRO_FORMAT, version: REPRO_VERSION, seed: '1' };
  const runs = goals.map(({ says }) => ({
    says,
    run: JSON.stringify({ ...firstSeed, scenario: goalName(name, says) }),
  }));
  return { source, name, title, task: readText(task), start, seeds, goals: runs };
}

/** Runs a goal's seed for `GoalRunner`. Returns null if the crashes are to be left out, but the goal has none. */
export function gradedRun(scenario: Scenario, seed: string, hasCrashes: boolean): SeedOutcome | null {
  if (hasCrashes) return plainSeed(scenario, seed, {});
  const others = withoutCrashes(scenario.input.faults);
  if (others === undefined) return null;
  const settings = { faults: JSON.stringify(others) };
  return plainSeed(withSettings(scenario, settings), seed, settings);
}

/** See `GoalRunner.brokenRule`. */
export function brokenRule(scenario: Scenario, seed: string): BrokenRule | null {
  const [finding] = verifyScenario(scenario, seed, withPoisonedBuiltIns).findings;
  return finding === undefined ? null : { property: finding.property, message: finding.message };
}
