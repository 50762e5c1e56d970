// Generated from scenarios/manifest.ts by `npm run register`. Do not edit.

import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { scenarios as raft } from '../raft/index.js';
import { scenarios as paxos } from '../paxos/index.js';
import { scenarios as multiPaxos } from '../multi-paxos/index.js';
import { scenarios as primaryBackup } from '../primary-backup/index.js';
import { scenarios as abd } from '../abd/index.js';
import { scenarios as quorum } from '../quorum/index.js';
import { scenarios as viewstampedReplication } from '../viewstamped-replication/index.js';
import { scenarios as zab } from '../zab/index.js';
import { scenarios as twoPhaseCommit } from '../two-phase-commit/index.js';
import { scenarios as threePhaseCommit } from '../three-phase-commit/index.js';
import { scenarios as transactions } from '../transactions/index.js';
import { scenarios as messageQueue } from '../message-queue/index.js';
import { scenarios as partitionedLog } from '../partitioned-log/index.js';
import { scenarios as caching } from '../caching/index.js';
import { scenarios as sagas } from '../sagas/index.js';
import { scenarios as twoGenerals } from '../two-generals/index.js';
import { scenarios as leases } from '../leases/index.js';
import { scenarios as splitBrain } from '../split-brain/index.js';
import { scenarios as elections } from '../elections/index.js';
import { scenarios as appServer } from '../app-server/index.js';
import { scenarios as shardRouter } from '../shard-router/index.js';
import { scenarios as rateLimiter } from '../rate-limiter/index.js';
import { scenarios as loadBalancer } from '../load-balancer/index.js';
import { scenarios as resilience } from '../resilience/index.js';
import { scenarios as gateway } from '../gateway/index.js';
import { scenarios as idempotency } from '../idempotency/index.js';
import { scenarios as serviceRegistry } from '../service-registry/index.js';
import { scenarios as resolver } from '../resolver/index.js';
import { scenarios as deployment } from '../deployment/index.js';
import { scenarios as cdn } from '../cdn/index.js';
import { scenarios as pubSub } from '../pub-sub/index.js';
import { scenarios as migration } from '../migration/index.js';
import { scenarios as http } from '../http/index.js';
import { scenarios as liveUpdates } from '../live-updates/index.js';
import { scenarios as upload } from '../upload/index.js';
import { scenarios as orchestrator } from '../orchestrator/index.js';
import { scenarios as uniqueIds } from '../unique-ids/index.js';
import { scenarios as multiSite } from '../multi-site/index.js';
import { scenarios as gossip } from '../gossip/index.js';
import { scenarios as swim } from '../swim/index.js';
import { scenarios as phiAccrual } from '../phi-accrual/index.js';
import { scenarios as lsmTree } from '../lsm-tree/index.js';
import { scenarios as sessionRouter } from '../session-router/index.js';
import { scenarios as outages } from '../outages/index.js';
import { scenarios as compare } from '../compare/index.js';

export const definitions: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [
  ...raft,
  ...paxos,
  ...multiPaxos,
  ...primaryBackup,
  ...abd,
  ...quorum,
  ...viewstampedReplication,
  ...zab,
  ...twoPhaseCommit,
  ...threePhaseCommit,
  ...transactions,
  ...messageQueue,
  ...partitionedLog,
  ...caching,
  ...sagas,
  ...twoGenerals,
  ...leases,
  ...splitBrain,
  ...elections,
  ...appServer,
  ...shardRouter,
  ...rateLimiter,
  ...loadBalancer,
  ...resilience,
  ...gateway,
  ...idempotency,
  ...serviceRegistry,
  ...resolver,
  ...deployment,
  ...cdn,
  ...pubSub,
  ...migration,
  ...http,
  ...liveUpdates,
  ...upload,
  ...orchestrator,
  ...uniqueIds,
  ...multiSite,
  ...gossip,
  ...swim,
  ...phiAccrual,
  ...lsmTree,
  ...sessionRouter,
  ...outages,
  ...compare,
];
