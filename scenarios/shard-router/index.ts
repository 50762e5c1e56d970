import type { Experiment } from '../../harness/experiment/experiment.js';
import { placements } from './experiments/placements.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { hotShard, shardDown } from './routing.js';
import { lateWrite, liveSplit, stormy } from './splits.js';
import { coordinatorCrash, crossShard, stormyTransactions } from './transactions.js';

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  hotShard,
  shardDown,
  liveSplit,
  lateWrite,
  crossShard,
  coordinatorCrash,
  stormy,
  stormyTransactions,
  placements,
];
