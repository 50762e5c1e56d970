import type { Experiment, Scenario } from '../../scenarios/index.js';
import { defineScenario, type ScenarioDefinition } from '../../scenarios/schema/scenario.js';

type Part = readonly (ScenarioDefinition | Experiment)[];

/** Parts of the catalogue that need one protocol each, by its name. */
const PARTS: Readonly<Record<string, () => Promise<Part>>> = {
  raft: async () => (await import('../../scenarios/catalogue/raft/index.js')).raftScenarios,
  paxos: async () => (await import('../../scenarios/catalogue/paxos/index.js')).paxosScenarios,
  'multi-paxos': async () => (await import('../../scenarios/catalogue/multi-paxos/index.js')).multiPaxosScenarios,
  'primary-backup': async () => (await import('../../scenarios/catalogue/primary-backup/index.js')).primaryBackupScenarios,
  abd: async () => (await import('../../scenarios/catalogue/abd/index.js')).abdScenarios,
  quorum: async () => (await import('../../scenarios/catalogue/quorum/index.js')).quorumScenarios,
  'viewstamped-replication': async () =>
    (await import('../../scenarios/catalogue/viewstamped-replication/index.js')).viewstampedReplicationScenarios,
  zab: async () => (await import('../../scenarios/catalogue/zab/index.js')).zabScenarios,
  'two-phase-commit': async () =>
    (await import('../../scenarios/catalogue/two-phase-commit/index.js')).twoPhaseCommitScenarios,
  'three-phase-commit': async () =>
    (await import('../../scenarios/catalogue/three-phase-commit/index.js')).threePhaseCommitScenarios,
  transactions: async () => (await import('../../scenarios/catalogue/transactions/index.js')).transactionsScenarios,
  'message-queue': async () => (await import('../../scenarios/catalogue/message-queue/index.js')).messageQueueScenarios,
  'partitioned-log': async () =>
    (await import('../../scenarios/catalogue/partitioned-log/index.js')).partitionedLogScenarios,
  caching: async () => (await import('../../scenarios/catalogue/caching/index.js')).cachingScenarios,
  sagas: async () => (await import('../../scenarios/catalogue/sagas/index.js')).sagasScenarios,
  'two-generals': async () => (await import('../../scenarios/catalogue/two-generals/index.js')).twoGeneralsScenarios,
  leases: async () => (await import('../../scenarios/catalogue/leases/index.js')).leasesScenarios,
  'split-brain': async () => (await import('../../scenarios/catalogue/split-brain/index.js')).splitBrainScenarios,
};

/**
 * A scenario of the catalogue. A run loads the part that has it, which takes a third of the time of all protocols; names that
 * are in none of these parts are looked for in the whole catalogue.
 *
 * @throws UsageError that suggests the nearest name.
 */
export async function shippedScenario(name: string): Promise<Scenario | Experiment> {
  const [protocol = ''] = name.split('/', 1);
  const part = Object.hasOwn(PARTS, protocol) ? await PARTS[protocol]!() : [];
  const found = part.find((definition) => definition.name === name);
  if (found === undefined) return (await import('../../scenarios/catalogue/index.js')).scenarioNamed(name);
  return 'run' in found ? found : defineScenario(found);
}
