import type { AnyProtocol } from '../../engine/index.js';
import { defineScenario, type Scenario, type ScenarioInput } from '../../harness/index.js';
import { goalName } from './goal-names.js';
import { withStateChecks, type StateChecks } from './state-checks.js';

/** A programming exercise: a protocol for students to implement, and the goals it must reach. */
export interface Exercise {
  readonly name: string;
  readonly title: string;
  /** The assignment text, in Markdown. */
  readonly task: string;
  /** TypeScript source of the starter file. It must export `protocol`. */
  readonly start: string;
  /** The number of seeds for each goal, unless `--seeds` is given. Default: 100. */
  readonly seeds?: number;
  readonly goals: readonly Goal[];
  /** A second form of the exercise, for students who submit a program. */
  readonly program?: ProgramExercise;
}

/** An exercise for ordinary programs. Its goals cannot check `state`. */
export interface ProgramExercise extends Pick<Exercise, 'task' | 'seeds' | 'goals'> {
  /** The source of the starter file in each language. */
  readonly starters: Readonly<Record<'main.go' | 'server.mjs', string>>;
  /** JavaScript source of the scenarios' `client`, as an ES module. */
  readonly client: string;
}

/** A requirement that the student's protocol must meet with every seed. */
export interface Goal {
  /**
   * A short description, such as `elects a leader`. It also determines the name of the goal's scenario. A grade shows it
   * alone, after ✓ or ✗, so it should name the situation and not one of the ways to fail.
   */
  readonly says: string;
  /** The points for reaching the goal, 0 or more. Default: 1. */
  readonly weight?: number;
  /** The scenario that tests the goal. Its name and summary are derived from the exercise and the goal. */
  readonly scenario: Omit<ScenarioInput, 'name' | 'summary'>;
  /** Checks of the nodes' state, in addition to the checks of the scenario. */
  readonly state?: StateChecks;
}

/** The default event budget, which is far more than a correct solution needs. A goal can override it. */
const BUDGET = { events: 200_000 };

/** Returns the scenario that tests `protocol` against one goal. */
export function scenarioOfGoal(exercise: Exercise, goal: Goal, protocol: AnyProtocol): Scenario {
  return defineScenario({
    ...inputOfGoal(exercise, goal),
    protocol: goal.state ? withStateChecks(protocol, goal.state) : protocol,
  });
}

/** Returns a goal's scenario as plain data, without a protocol. The default budget is 200,000 events. */
export function inputOfGoal(exercise: Exercise, goal: Goal): ScenarioInput {
  const name = goalName(exercise.name, goal.says);
  return { budget: BUDGET, ...goal.scenario, name, summary: `${exercise.title}: ${goal.says}.` };
}
