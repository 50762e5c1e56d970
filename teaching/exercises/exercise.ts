import type { AnyProtocol } from '../../engine/index.js';
import { defineScenario, type Scenario, type ScenarioInput } from '../../scenarios/index.js';

/** A protocol that students write, and what it must do. */
export interface Exercise {
  readonly name: string;
  readonly title: string;
  /** What to do, in Markdown. */
  readonly task: string;
  /** The file that everybody begins with. It exports `protocol`. */
  readonly start: string;
  readonly goals: readonly Goal[];
}

/** Something that the protocol must do, with every seed. */
export interface Goal {
  /** `elects a leader`. */
  readonly says: string;
  /** The scenario that shows it; it gets its name from the exercise and the goal. */
  readonly scenario: Omit<ScenarioInput, 'name' | 'summary'>;
}

/** Far more than a protocol needs for a goal. A goal may have a budget of its own. */
const BUDGET = { events: 200_000 };

/** What the scenario of a goal is called. */
export function goalName(exercise: string, goal: string): string {
  return `${exercise}/${goal.replaceAll(/[^a-z0-9]+/gi, '-')}`;
}

/** The scenario of a goal with somebody's protocol. */
export function scenarioOfGoal(exercise: Exercise, goal: Goal, protocol: AnyProtocol): Scenario {
  return defineScenario({ ...inputOfGoal(exercise, goal), protocol });
}

/** The same without a protocol, as plain data. */
export function inputOfGoal(exercise: Exercise, goal: Goal): ScenarioInput {
  const name = goalName(exercise.name, goal.says);
  return { budget: BUDGET, ...goal.scenario, name, summary: `${exercise.title}: ${goal.says}.` };
}
