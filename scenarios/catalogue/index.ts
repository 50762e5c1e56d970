import { UsageError } from '../../engine/index.js';
import type { Experiment } from '../experiments/experiment.js';
import { nearest } from '../schema/nearest.js';
import { defineScenario, type Scenario, type ScenarioDefinition } from '../schema/scenario.js';
import { abdScenarios } from './abd/index.js';
import { compareExperiments } from '../experiments/compare/index.js';
import { cachingScenarios } from './caching/index.js';
import { electionScenarios } from './elections/index.js';
import { leasesScenarios } from './leases/index.js';
import { messageQueueScenarios } from './message-queue/index.js';
import { multiPaxosScenarios } from './multi-paxos/index.js';
import { partitionedLogScenarios } from './partitioned-log/index.js';
import { outageScenarios } from './outages/index.js';
import { paxosScenarios } from './paxos/index.js';
import { primaryBackupScenarios } from './primary-backup/index.js';
import { quorumScenarios } from './quorum/index.js';
import { raftScenarios } from './raft/index.js';
import { sagasScenarios } from './sagas/index.js';
import { splitBrainScenarios } from './split-brain/index.js';
import { threePhaseCommitScenarios } from './three-phase-commit/index.js';
import { transactionsScenarios } from './transactions/index.js';
import { twoGeneralsScenarios } from './two-generals/index.js';
import { twoPhaseCommitScenarios } from './two-phase-commit/index.js';
import { viewstampedReplicationScenarios } from './viewstamped-replication/index.js';
import { zabScenarios } from './zab/index.js';

const definitions: readonly (ScenarioDefinition | Experiment)[] = [
  ...raftScenarios,
  ...paxosScenarios,
  ...multiPaxosScenarios,
  ...primaryBackupScenarios,
  ...abdScenarios,
  ...quorumScenarios,
  ...viewstampedReplicationScenarios,
  ...zabScenarios,
  ...twoPhaseCommitScenarios,
  ...threePhaseCommitScenarios,
  ...transactionsScenarios,
  ...messageQueueScenarios,
  ...partitionedLogScenarios,
  ...cachingScenarios,
  ...sagasScenarios,
  ...twoGeneralsScenarios,
  ...leasesScenarios,
  ...splitBrainScenarios,
  ...electionScenarios,
  ...outageScenarios,
  ...compareExperiments,
];

/**
 * Everything that `splitbrain run` knows by name. To check and make all scenarios takes as long as some hundred runs, so each is
 * made when it is first read.
 */
export const catalogue: readonly (Scenario | Experiment)[] = madeWhenRead(definitions, (definition) =>
  'run' in definition ? definition : defineScenario(definition),
);

function madeWhenRead<From, To>(from: readonly From[], make: (item: From) => To): readonly To[] {
  const list: To[] = [];
  from.forEach((item, index) => {
    const get = (): To => {
      const value = make(item);
      Object.defineProperty(list, index, { value });
      return value;
    };
    Object.defineProperty(list, index, { get, enumerable: true, configurable: true });
  });
  return list;
}

/** @throws UsageError that suggests the nearest name. */
export function scenarioNamed(name: string): Scenario | Experiment {
  const found = catalogue[definitions.findIndex((definition) => definition.name === name)];
  if (found !== undefined) return found;
  const names = definitions.map((definition) => definition.name);
  throw new UsageError('unknown-scenario', `there is no scenario ${JSON.stringify(name)}`, nearest(name, names));
}
