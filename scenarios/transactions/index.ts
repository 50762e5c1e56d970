import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { bank, bankReadCommitted } from './bank.js';
import {
  dirtyRead,
  fuzzyRead,
  lostUpdate,
  phantom,
  readCommitted,
  readUncommitted,
  repeatableRead,
  snapshot,
  writeSkew,
} from './isolation-levels.js';
import { crash, deadlocks, optimistic, twoPhaseLocking } from './locks-and-checks.js';
import {
  stormy,
  stormyOptimistic,
  stormyReadCommitted,
  stormyReadUncommitted,
  stormyRepeatableRead,
  stormySnapshot,
} from './stormy.js';

export const scenarios: readonly (ScenarioDefinition | Experiment)[] = [
  twoPhaseLocking,
  deadlocks,
  readUncommitted,
  dirtyRead,
  readCommitted,
  fuzzyRead,
  lostUpdate,
  repeatableRead,
  phantom,
  snapshot,
  writeSkew,
  optimistic,
  bank,
  bankReadCommitted,
  crash,
  stormy,
  stormySnapshot,
  stormyOptimistic,
  stormyRepeatableRead,
  stormyReadCommitted,
  stormyReadUncommitted,
];
