import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { freshReads } from '../../protocols/quorum/invariants.js';
import { quorum } from '../../protocols/quorum/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { linearizableIfRead } from '../shared/key-value-workload.js';
import type { ScriptedRequest } from '../shared/scripted-workload.js';
import { CAP_PAIR } from './store-pair.js';

const { key, sites, homes } = CAP_PAIR;

const write = (at: string, client: string, value: number): ScriptedRequest => ({
  at,
  client,
  request: 'write',
  args: { key, value },
});
const read = (at: string, client: string): ScriptedRequest => ({ at, client, request: 'read', args: { key } });

const shared = {
  // The clients take the nodes in this order, each beginning at its home.
  nodes: [...Object.values(homes), 'n2', 'n4', 'n5'],
  network: { latency: '10ms' },
  clocks: 'true',
  until: '5s',
  clients: { count: 0, operations: [], target: 'failover', retry: true, attemptTimeout: '150ms', timeout: '280ms' },
  script: [
    write('120ms', 'c1', 1),
    write('450ms', 'c2', 2),
    read('600ms', 'c1'),
    write('900ms', 'c1', 3),
    read('1600ms', 'c2'),
  ],
  faults: [{ do: 'partition', shape: { groups: Object.values(sites) }, at: '250ms', for: '1s' }],
  check: linearizableIfRead,
} as const satisfies Partial<ScenarioInput>;

const electionTimeout = (ms: number) => ({ electionTimeoutMsMin: ms, electionTimeoutMsMax: ms + 5 });

/** The two runs of the CAP lesson. */
export const scenarios: readonly ScenarioDefinition[] = [
  {
    ...shared,
    // This invariant would end the run at the stale read, before the partition heals.
    // The check of the history still reports that read.
    protocol: { ...quorum, invariants: quorum.invariants!.filter((invariant) => invariant !== freshReads) },
    name: CAP_PAIR.main,
    summary:
      'Raft and a sloppy quorum face the same partition. One stops answering, and the other returns an old value.',
    teaches:
      'The minority cannot learn of a write on the other side, so it must either stay silent or risk a stale read. ' +
      'This run is the sloppy quorum, which answers. The Stage shows it beside cap/raft, which stays silent.',
    // With this ring, x has one replica in London and two in Paris.
    options: {
      sloppy: true,
      virtualNodes: 1,
      replicaTimeoutMs: 25,
      requestTimeoutMs: 275,
      suspectMs: 100,
      handoffMs: 150,
      antiEntropyMs: 0,
    },
    expects: { violation: 'linearizable' },
  },
  {
    ...shared,
    protocol: raft,
    name: CAP_PAIR.other,
    summary:
      'Raft with the clients and the partition of cap/intro: the minority gives no answer, and no read is stale.',
    teaches:
      'The old leader cannot reach a majority, so it completes neither reads nor writes. After the partition heals, ' +
      'it discards the write that it never acknowledged.',
    options: { heartbeatMs: 50, electionTimeoutMsMin: 180, electionTimeoutMsMax: 300 },
    // n1 leads first, and n3 takes over in Paris.
    nodeOptions: { n1: electionTimeout(75), n3: electionTimeout(120) },
  },
];
