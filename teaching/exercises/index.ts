import { election } from './election.js';
import type { Exercise } from './exercise.js';
import { exactlyOnce } from './labs/exactly-once.js';
import { linearizableStore } from './labs/linearizable-store.js';
import { replicatedLog } from './labs/replicated-log.js';
import { snapshots } from './labs/snapshots.js';
import { register } from './register.js';
import { twoPhaseCommit } from './two-phase-commit.js';

export { inputOfGoal, scenarioOfGoal, type Exercise, type Goal, type ProgramExercise } from './exercise.js';
export { goalName } from './goal-names.js';
export { withStateChecks, type StateChecks } from './state-checks.js';

/** The built-in exercises. */
export const exercises: readonly Exercise[] = [
  election,
  register,
  twoPhaseCommit,
  exactlyOnce,
  replicatedLog,
  snapshots,
  linearizableStore,
];
