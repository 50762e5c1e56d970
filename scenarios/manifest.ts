import type { Experiment } from '../harness/experiment/experiment.js';
import type { ScenarioDefinition, SystemDefinition } from '../harness/schema/scenario.js';

export interface ManifestEntry {
  /** The folders in protocols/ that contain the protocols introduced by this part of the catalogue. */
  readonly protocols: readonly string[];
  /** Loads only this part of the catalogue and the protocols that it uses. */
  readonly load: () => Promise<{ readonly scenarios: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] }>;
}

/**
 * The built-in protocols and scenarios. There is one entry for each folder in scenarios/, in the order in
 * which `splitbrain list` prints them.
 *
 * Code that needs to load all of them synchronously uses lists of static imports, which are generated from this
 * manifest. After adding an entry, run `npm run register` to regenerate those lists.
 */
export const manifest: Readonly<Record<string, ManifestEntry>> = {
  raft: { protocols: ['raft'], load: () => import('./raft/index.js') },
  paxos: { protocols: ['paxos'], load: () => import('./paxos/index.js') },
  'multi-paxos': { protocols: ['multi-paxos'], load: () => import('./multi-paxos/index.js') },
  'primary-backup': { protocols: ['primary-backup'], load: () => import('./primary-backup/index.js') },
  abd: { protocols: ['abd'], load: () => import('./abd/index.js') },
  quorum: { protocols: ['quorum'], load: () => import('./quorum/index.js') },
  'viewstamped-replication': {
    protocols: ['viewstamped-replication'],
    load: () => import('./viewstamped-replication/index.js'),
  },
  zab: { protocols: ['zab'], load: () => import('./zab/index.js') },
  'two-phase-commit': { protocols: ['two-phase-commit'], load: () => import('./two-phase-commit/index.js') },
  'three-phase-commit': {
    protocols: ['three-phase-commit'],
    load: () => import('./three-phase-commit/index.js'),
  },
  transactions: { protocols: ['transactions'], load: () => import('./transactions/index.js') },
  'message-queue': { protocols: ['message-queue'], load: () => import('./message-queue/index.js') },
  'partitioned-log': { protocols: ['partitioned-log'], load: () => import('./partitioned-log/index.js') },
  caching: { protocols: ['caching'], load: () => import('./caching/index.js') },
  sagas: { protocols: ['sagas'], load: () => import('./sagas/index.js') },
  'two-generals': { protocols: ['two-generals'], load: () => import('./two-generals/index.js') },
  leases: { protocols: ['leases'], load: () => import('./leases/index.js') },
  'split-brain': { protocols: ['split-brain'], load: () => import('./split-brain/index.js') },
  elections: {
    protocols: ['bully', 'chang-roberts', 'lcr', 'flood-max'],
    load: () => import('./elections/index.js'),
  },
  'app-server': { protocols: ['app-server'], load: () => import('./app-server/index.js') },
  'shard-router': { protocols: ['shard-router'], load: () => import('./shard-router/index.js') },
  'rate-limiter': { protocols: ['rate-limiter'], load: () => import('./rate-limiter/index.js') },
  'load-balancer': { protocols: ['load-balancer'], load: () => import('./load-balancer/index.js') },
  resilience: { protocols: ['resilience'], load: () => import('./resilience/index.js') },
  gateway: { protocols: ['gateway'], load: () => import('./gateway/index.js') },
  idempotency: { protocols: ['idempotency'], load: () => import('./idempotency/index.js') },
  'service-registry': { protocols: ['service-registry'], load: () => import('./service-registry/index.js') },
  resolver: { protocols: ['resolver'], load: () => import('./resolver/index.js') },
  deployment: { protocols: ['deployment'], load: () => import('./deployment/index.js') },
  cdn: { protocols: ['cdn'], load: () => import('./cdn/index.js') },
  'pub-sub': { protocols: ['pub-sub'], load: () => import('./pub-sub/index.js') },
  migration: { protocols: ['migration'], load: () => import('./migration/index.js') },
  http: { protocols: ['http'], load: () => import('./http/index.js') },
  'live-updates': { protocols: ['live-updates'], load: () => import('./live-updates/index.js') },
  upload: { protocols: ['upload'], load: () => import('./upload/index.js') },
  orchestrator: { protocols: ['orchestrator'], load: () => import('./orchestrator/index.js') },
  'unique-ids': { protocols: ['unique-ids'], load: () => import('./unique-ids/index.js') },
  'multi-site': { protocols: ['multi-site'], load: () => import('./multi-site/index.js') },
  gossip: { protocols: ['gossip'], load: () => import('./gossip/index.js') },
  swim: { protocols: ['swim'], load: () => import('./swim/index.js') },
  'phi-accrual': { protocols: ['phi-accrual'], load: () => import('./phi-accrual/index.js') },
  'lsm-tree': { protocols: ['lsm-tree'], load: () => import('./lsm-tree/index.js') },
  'session-router': { protocols: ['session-router'], load: () => import('./session-router/index.js') },
  outages: { protocols: [], load: () => import('./outages/index.js') },
  compare: { protocols: [], load: () => import('./compare/index.js') },
};
