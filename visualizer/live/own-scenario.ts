import * as checkers from '../../checkers/index.js';
import * as engine from '../../engine/index.js';
import { UsageError } from '../../engine/index.js';
import * as fuzz from '../../search/index.js';
import * as abd from '../../protocols/abd/protocol.js';
import * as bully from '../../protocols/bully/protocol.js';
import * as caching from '../../protocols/caching/protocol.js';
import * as changRoberts from '../../protocols/chang-roberts/protocol.js';
import * as floodMax from '../../protocols/flood-max/protocol.js';
import * as lcr from '../../protocols/lcr/protocol.js';
import * as leases from '../../protocols/leases/protocol.js';
import * as messageQueue from '../../protocols/message-queue/protocol.js';
import * as multiPaxos from '../../protocols/multi-paxos/protocol.js';
import * as partitionedLog from '../../protocols/partitioned-log/protocol.js';
import * as paxos from '../../protocols/paxos/protocol.js';
import * as primaryBackup from '../../protocols/primary-backup/protocol.js';
import * as quorum from '../../protocols/quorum/protocol.js';
import * as raft from '../../protocols/raft/protocol.js';
import * as sagas from '../../protocols/sagas/protocol.js';
import * as splitBrain from '../../protocols/split-brain/protocol.js';
import * as threePhaseCommit from '../../protocols/three-phase-commit/protocol.js';
import * as transactions from '../../protocols/transactions/protocol.js';
import * as twoGenerals from '../../protocols/two-generals/protocol.js';
import * as twoPhaseCommit from '../../protocols/two-phase-commit/protocol.js';
import * as viewstampedReplication from '../../protocols/viewstamped-replication/protocol.js';
import * as zab from '../../protocols/zab/protocol.js';
import * as scenarios from '../../scenarios/index.js';

/** What code of users imports by the package's name. */
const OURS: Readonly<Record<string, unknown>> = {
  splitbrain: engine,
  'splitbrain/engine': engine,
  'splitbrain/checkers': checkers,
  'splitbrain/scenarios': scenarios,
  'splitbrain/fuzz': fuzz,
  'splitbrain/protocols/abd': abd,
  'splitbrain/protocols/bully': bully,
  'splitbrain/protocols/chang-roberts': changRoberts,
  'splitbrain/protocols/flood-max': floodMax,
  'splitbrain/protocols/lcr': lcr,
  'splitbrain/protocols/leases': leases,
  'splitbrain/protocols/message-queue': messageQueue,
  'splitbrain/protocols/caching': caching,
  'splitbrain/protocols/multi-paxos': multiPaxos,
  'splitbrain/protocols/partitioned-log': partitionedLog,
  'splitbrain/protocols/paxos': paxos,
  'splitbrain/protocols/primary-backup': primaryBackup,
  'splitbrain/protocols/quorum': quorum,
  'splitbrain/protocols/raft': raft,
  'splitbrain/protocols/sagas': sagas,
  'splitbrain/protocols/split-brain': splitBrain,
  'splitbrain/protocols/three-phase-commit': threePhaseCommit,
  'splitbrain/protocols/transactions': transactions,
  'splitbrain/protocols/two-generals': twoGenerals,
  'splitbrain/protocols/two-phase-commit': twoPhaseCommit,
  'splitbrain/protocols/viewstamped-replication': viewstampedReplication,
  'splitbrain/protocols/zab': zab,
};

type Exported = Record<string, unknown>;

/** A file of a user as a function, and the places of the files that it imports. The first file is the scenario's. */
export type OwnModule = readonly [
  (exports: Exported, module: { readonly exports: Exported }, require: (asked: string) => unknown) => void,
  Readonly<Record<string, number>>,
];

/** Loads files of a user, each once. @returns what the first one exports */
export function exportsOf(modules: readonly OwnModule[]): Exported {
  const loaded = new Map<number, Exported>();
  const load = (place: number): Exported => {
    const known = loaded.get(place);
    if (known !== undefined) return known;
    const exported: Exported = {};
    // Before it runs: files may import one another.
    loaded.set(place, exported);
    const [run, places] = modules[place]!;
    run(exported, { exports: exported }, (asked) => {
      const place = places[asked];
      if (place !== undefined) return load(place);
      if (asked in OURS) return OURS[asked];
      throw new UsageError('import', `there is no ${asked} in a page, only splitbrain and what belongs to it`);
    });
    return exported;
  };
  return load(0);
}

/** The scenario that the first of these files exports. */
export function scenarioIn(modules: readonly OwnModule[]): scenarios.Scenario | undefined {
  return Object.values(exportsOf(modules)).find(
    (one): one is scenarios.Scenario => (one as { readonly kind?: unknown } | null)?.kind === 'scenario',
  );
}
