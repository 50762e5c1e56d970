// Generated from scenarios/manifest.ts by `npm run register`. Do not edit.

import type { AnyProtocol } from '../engine/index.js';
import * as raft from './raft/protocol.js';
import * as paxos from './paxos/protocol.js';
import * as multiPaxos from './multi-paxos/protocol.js';
import * as primaryBackup from './primary-backup/protocol.js';
import * as abd from './abd/protocol.js';
import * as quorum from './quorum/protocol.js';
import * as viewstampedReplication from './viewstamped-replication/protocol.js';
import * as zab from './zab/protocol.js';
import * as twoPhaseCommit from './two-phase-commit/protocol.js';
import * as threePhaseCommit from './three-phase-commit/protocol.js';
import * as transactions from './transactions/protocol.js';
import * as messageQueue from './message-queue/protocol.js';
import * as partitionedLog from './partitioned-log/protocol.js';
import * as caching from './caching/protocol.js';
import * as sagas from './sagas/protocol.js';
import * as twoGenerals from './two-generals/protocol.js';
import * as leases from './leases/protocol.js';
import * as splitBrain from './split-brain/protocol.js';
import * as bully from './bully/protocol.js';
import * as changRoberts from './chang-roberts/protocol.js';
import * as lcr from './lcr/protocol.js';
import * as floodMax from './flood-max/protocol.js';
import * as appServer from './app-server/protocol.js';
import * as shardRouter from './shard-router/protocol.js';
import * as rateLimiter from './rate-limiter/protocol.js';
import * as loadBalancer from './load-balancer/protocol.js';
import * as resilience from './resilience/protocol.js';
import * as gateway from './gateway/protocol.js';
import * as idempotency from './idempotency/protocol.js';
import * as serviceRegistry from './service-registry/protocol.js';
import * as resolver from './resolver/protocol.js';
import * as deployment from './deployment/protocol.js';
import * as cdn from './cdn/protocol.js';
import * as pubSub from './pub-sub/protocol.js';
import * as migration from './migration/protocol.js';
import * as http from './http/protocol.js';
import * as liveUpdates from './live-updates/protocol.js';
import * as upload from './upload/protocol.js';
import * as orchestrator from './orchestrator/protocol.js';
import * as uniqueIds from './unique-ids/protocol.js';
import * as multiSite from './multi-site/protocol.js';
import * as gossip from './gossip/protocol.js';
import * as swim from './swim/protocol.js';
import * as phiAccrual from './phi-accrual/protocol.js';
import * as lsmTree from './lsm-tree/protocol.js';
import * as sessionRouter from './session-router/protocol.js';

/** The built-in protocols. */
export const protocols: readonly AnyProtocol[] = [
  raft.raft,
  paxos.paxos,
  multiPaxos.multiPaxos,
  primaryBackup.primaryBackup,
  abd.abd,
  quorum.quorum,
  viewstampedReplication.viewstampedReplication,
  zab.zab,
  twoPhaseCommit.twoPhaseCommit,
  threePhaseCommit.threePhaseCommit,
  transactions.transactions,
  messageQueue.messageQueue,
  partitionedLog.partitionedLog,
  caching.caching,
  sagas.sagas,
  twoGenerals.twoGenerals,
  leases.leases,
  splitBrain.splitBrain,
  bully.bully,
  changRoberts.changRoberts,
  lcr.lcr,
  floodMax.floodMax,
  appServer.appServer,
  shardRouter.shardRouter,
  rateLimiter.rateLimiter,
  loadBalancer.loadBalancer,
  resilience.resilience,
  gateway.gateway,
  idempotency.idempotency,
  serviceRegistry.serviceRegistry,
  resolver.resolver,
  deployment.deployment,
  cdn.cdn,
  pubSub.pubSub,
  migration.migration,
  http.http,
  liveUpdates.liveUpdates,
  upload.upload,
  orchestrator.orchestrator,
  uniqueIds.uniqueIds,
  multiSite.multiSite,
  gossip.gossip,
  swim.swim,
  phiAccrual.phiAccrual,
  lsmTree.lsmTree,
  sessionRouter.sessionRouter,
];

/** The module of each built-in protocol, by its public import path. */
export const protocolModules: Readonly<Record<string, object>> = {
  'splitbrain/protocols/raft': raft,
  'splitbrain/protocols/paxos': paxos,
  'splitbrain/protocols/multi-paxos': multiPaxos,
  'splitbrain/protocols/primary-backup': primaryBackup,
  'splitbrain/protocols/abd': abd,
  'splitbrain/protocols/quorum': quorum,
  'splitbrain/protocols/viewstamped-replication': viewstampedReplication,
  'splitbrain/protocols/zab': zab,
  'splitbrain/protocols/two-phase-commit': twoPhaseCommit,
  'splitbrain/protocols/three-phase-commit': threePhaseCommit,
  'splitbrain/protocols/transactions': transactions,
  'splitbrain/protocols/message-queue': messageQueue,
  'splitbrain/protocols/partitioned-log': partitionedLog,
  'splitbrain/protocols/caching': caching,
  'splitbrain/protocols/sagas': sagas,
  'splitbrain/protocols/two-generals': twoGenerals,
  'splitbrain/protocols/leases': leases,
  'splitbrain/protocols/split-brain': splitBrain,
  'splitbrain/protocols/bully': bully,
  'splitbrain/protocols/chang-roberts': changRoberts,
  'splitbrain/protocols/lcr': lcr,
  'splitbrain/protocols/flood-max': floodMax,
  'splitbrain/protocols/app-server': appServer,
  'splitbrain/protocols/shard-router': shardRouter,
  'splitbrain/protocols/rate-limiter': rateLimiter,
  'splitbrain/protocols/load-balancer': loadBalancer,
  'splitbrain/protocols/resilience': resilience,
  'splitbrain/protocols/gateway': gateway,
  'splitbrain/protocols/idempotency': idempotency,
  'splitbrain/protocols/service-registry': serviceRegistry,
  'splitbrain/protocols/resolver': resolver,
  'splitbrain/protocols/deployment': deployment,
  'splitbrain/protocols/cdn': cdn,
  'splitbrain/protocols/pub-sub': pubSub,
  'splitbrain/protocols/migration': migration,
  'splitbrain/protocols/http': http,
  'splitbrain/protocols/live-updates': liveUpdates,
  'splitbrain/protocols/upload': upload,
  'splitbrain/protocols/orchestrator': orchestrator,
  'splitbrain/protocols/unique-ids': uniqueIds,
  'splitbrain/protocols/multi-site': multiSite,
  'splitbrain/protocols/gossip': gossip,
  'splitbrain/protocols/swim': swim,
  'splitbrain/protocols/phi-accrual': phiAccrual,
  'splitbrain/protocols/lsm-tree': lsmTree,
  'splitbrain/protocols/session-router': sessionRouter,
};
