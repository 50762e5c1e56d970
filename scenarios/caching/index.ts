import { queueing } from './experiments/queueing.js';
import { sideBySide } from './experiments/side-by-side.js';
import { stampede } from './experiments/stampede.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import * as composed from './composed.js';
import * as entryLifetime from './entry-lifetime.js';
import * as failures from './failures.js';
import * as strategies from './strategies.js';
import * as races from './races.js';
import * as slowStore from './slow-store.js';

export const scenarios: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [
  strategies.happyPath,
  strategies.staleFill,
  strategies.withoutLeases,
  strategies.twoWriters,
  strategies.writeThrough,
  strategies.writeBack,
  strategies.writeBackCrash,
  strategies.writeAround,
  strategies.uncached,
  entryLifetime.filledWithoutLeases,
  entryLifetime.expiry,
  entryLifetime.jitter,
  entryLifetime.refreshAhead,
  entryLifetime.refreshUnflushed,
  entryLifetime.leastRecentlyUsed,
  entryLifetime.leastOftenUsed,
  slowStore.slowStore,
  slowStore.slowStoreThrough,
  slowStore.overloadedStore,
  races.overtakenLease,
  races.overtakenWrite,
  races.overtakenFetch,
  races.overtakenFill,
  races.overtakenFlush,
  failures.leaseTimeout,
  failures.cacheUnreachable,
  failures.storeUnreachable,
  failures.cacheRestart,
  failures.stormy,
  failures.stormyThrough,
  failures.stormyMixed,
  failures.stormyWriteBack,
  composed.raftLeaderCrash,
  composed.raftBypassed,
  composed.raftWriteAround,
  composed.stormyRaft,
  composed.stormyRaftSingle,
  composed.stormyRaftWriteBack,
  sideBySide,
  stampede,
  queueing,
];
