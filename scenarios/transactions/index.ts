import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import * as bank from './bank.js';
import * as isolationLevels from './isolation-levels.js';
import * as locksAndChecks from './locks-and-checks.js';
import * as stormy from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  locksAndChecks.twoPhaseLocking,
  locksAndChecks.deadlocks,
  isolationLevels.readUncommitted,
  isolationLevels.dirtyRead,
  isolationLevels.readCommitted,
  isolationLevels.fuzzyRead,
  isolationLevels.lostUpdate,
  isolationLevels.repeatableRead,
  isolationLevels.phantom,
  isolationLevels.snapshot,
  isolationLevels.writeSkew,
  locksAndChecks.optimistic,
  bank.bank,
  bank.bankReadCommitted,
  locksAndChecks.crash,
  stormy.stormy,
  stormy.stormySnapshot,
  stormy.stormyOptimistic,
  stormy.stormyRepeatableRead,
  stormy.stormyReadCommitted,
  stormy.stormyReadUncommitted,
];
