import { queueing } from './experiments/queueing.js';
import { sideBySide } from './experiments/side-by-side.js';
import { stampede } from './experiments/stampede.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import {
  raftBypassed,
  raftLeaderCrash,
  raftWriteAround,
  stormyRaft,
  stormyRaftSingle,
  stormyRaftWriteBack,
} from './composed.js';
import {
  expiry,
  filledWithoutLeases,
  jitter,
  leastOftenUsed,
  leastRecentlyUsed,
  refreshAhead,
  refreshUnflushed,
} from './entry-lifetime.js';
import {
  cacheRestart,
  cacheUnreachable,
  leaseTimeout,
  storeUnreachable,
  stormy,
  stormyMixed,
  stormyThrough,
  stormyWriteBack,
} from './failures.js';
import {
  happyPath,
  staleFill,
  twoWriters,
  uncached,
  withoutLeases,
  writeAround,
  writeBack,
  writeBackCrash,
  writeThrough,
} from './strategies.js';
import { overtakenFetch, overtakenFill, overtakenFlush, overtakenLease, overtakenWrite } from './races.js';
import { overloadedStore, slowStore, slowStoreThrough } from './slow-store.js';

export const scenarios: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [
  happyPath,
  staleFill,
  withoutLeases,
  twoWriters,
  writeThrough,
  writeBack,
  writeBackCrash,
  writeAround,
  uncached,
  filledWithoutLeases,
  expiry,
  jitter,
  refreshAhead,
  refreshUnflushed,
  leastRecentlyUsed,
  leastOftenUsed,
  slowStore,
  slowStoreThrough,
  overloadedStore,
  overtakenLease,
  overtakenWrite,
  overtakenFetch,
  overtakenFill,
  overtakenFlush,
  leaseTimeout,
  cacheUnreachable,
  storeUnreachable,
  cacheRestart,
  stormy,
  stormyThrough,
  stormyMixed,
  stormyWriteBack,
  raftLeaderCrash,
  raftBypassed,
  raftWriteAround,
  stormyRaft,
  stormyRaftSingle,
  stormyRaftWriteBack,
  sideBySide,
  stampede,
  queueing,
];
