import type { ScenarioInput } from '../../harness/schema/schema.js';
import { acknowledges, afterSend, CLUSTER, consumes, scriptedSetup, producers, send } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'partitioned-log/happy-path',
  summary: 'Producers append records to three partitions. Each broker leads one partition and follows the other two.',
  teaches:
    'Followers fetch records from the leader, and each fetch acknowledges the records before it. A record is ' +
    'committed, and acknowledged to its producer, when all in-sync replicas have it.',
  nodes: CLUSTER,
  until: '3s',
  clients: producers,
  progress: '500ms',
  swarm: NO_ADDED_FAULTS,
};

export const lostAnswers: ScenarioInput = {
  name: 'partitioned-log/lost-answers',
  summary:
    'Producers retry because replies are lost and leaders change. Each record still appears in the log only once.',
  teaches:
    'Producers attach sequence numbers to their records. The numbers are stored in the log, so a new leader can ' +
    'deduplicate too. With --bug forgets-producers, a retried record is appended twice.',
  nodes: CLUSTER,
  until: '4s',
  clients: { ...producers, stop: '3500ms' },
  faults: [
    { do: 'link', from: ['n1', 'n2', 'n3'], to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '2500ms' },
    { do: 'crash', target: { random: 1, of: 'leader' }, at: '800ms', for: '300ms', times: 3, every: '700ms' },
  ],
};

export const leaderCrash: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/leader-crash',
  summary: 'The leader crashes. When its session times out, the controller elects another in-sync replica.',
  teaches:
    'The new leader has every committed record. With acks=all only committed records are acknowledged, so no ' +
    'acknowledged record is lost.',
  options: { ...scriptedSetup.options, retainedMax: 200 },
  until: '4s',
  clients: { ...producers, stop: '3500ms' },
  faults: [{ do: 'crash', target: 'leader', at: '1s', for: '1s' }],
  progress: '1s',
};

export const leaderAcknowledges: ScenarioInput = {
  ...leaderCrash,
  name: 'partitioned-log/acks-leader',
  summary:
    'With acks=1, the leader acknowledges records before replicating them and then crashes, so records are lost.',
  teaches:
    'A record that only the leader has is lost when the leader fails, even though it was acknowledged to its ' +
    'producer. Kafka calls this setting acks=1.',
  options: { ...leaderCrash.options, acks: 'leader' },
  clients: { ...producers, count: 8, think: { exponential: { mean: '4ms' } }, stop: '3500ms' },
  expects: { violation: 'Acknowledged Records Survive' },
};

export const noAcknowledgement: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/acks-none',
  summary: 'With acks=0, a record is acknowledged before it is on any disk. The leader crashes and the record is lost.',
  teaches:
    'With acks=1, the leader would have waited for the disk before replying. The producer would then have ' +
    'received no acknowledgement, and would have known that the outcome was uncertain.',
  options: { ...scriptedSetup.options, acks: 'none', keepsAcknowledged: false },
  disk: { syncLatency: '20ms' },
  until: '1600ms',
  script: [send('500ms', 'c1', 'n1', 'nowhere')],
  faults: [{ do: 'crash', target: 'n1', at: '515ms' }],
  properties: [acknowledges('c1')],
};

/** n2 and n3 miss a record. n1, which has the only copy, then crashes permanently. */
const lastInSync: Omit<ScenarioInput, 'name' | 'summary' | 'teaches'> = {
  ...scriptedSetup,
  options: { ...scriptedSetup.options, minInSync: 1 },
  until: '3s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('1s', 'c2', 'n1', 'only n1'),
    send('2s', 'c3', 'n2', 'after the crash'),
  ],
  faults: [
    { do: 'crash', target: ['n2', 'n3'], at: '200ms', for: '900ms' },
    { do: 'crash', target: 'n1', at: '1050ms' },
  ],
};

export const uncleanElection: ScenarioInput = {
  ...lastInSync,
  name: 'partitioned-log/unclean-election',
  summary: 'The only in-sync replica fails. An out-of-sync replica is elected, and a committed record is lost.',
  teaches:
    'With unclean.leader.election.enable, a partition stays available with whatever data is left. ' +
    'partitioned-log/clean-election shows the alternative.',
  options: { ...lastInSync.options, uncleanElection: true },
  expects: { violation: 'Acknowledged Records Survive' },
};

export const cleanElection: ScenarioInput = {
  ...lastInSync,
  name: 'partitioned-log/clean-election',
  summary: 'The only in-sync replica fails. No other replica may be elected, so the partition is unavailable.',
  teaches:
    'No record is lost, but nothing can be written until the failed replica returns. A higher min.insync.replicas ' +
    'ensures that a committed record is never on just one replica; see partitioned-log/too-few-in-sync.',
};

export const tooFewInSync: ScenarioInput = {
  ...lastInSync,
  name: 'partitioned-log/too-few-in-sync',
  summary:
    'Two of three replicas must be in sync. The last remaining replica rejects new records, so nothing is lost when ' +
    'it crashes.',
  teaches:
    'With min.insync.replicas=2, every committed record has at least two copies. The cost is that a lone replica ' +
    'cannot accept records.',
  options: { ...lastInSync.options, minInSync: 2 },
  properties: [afterSend('c2', 'the record for a single replica is refused', { event: 'fail', node: 'c2' })],
};

export const oneCopy: ScenarioInput = {
  ...scriptedSetup,
  name: 'partitioned-log/one-copy',
  summary:
    'The leader accepts a record just after both followers have crashed. It does not commit the record until a ' +
    'follower has restarted.',
  teaches:
    'The controller removes both followers from the in-sync set, so only the leader remains. However, the high ' +
    'watermark does not advance while the set has fewer than min.insync.replicas members (KIP-966), so the ' +
    'consumer never sees a record that has only one copy.',
  nodes: [...CLUSTER, 'a'],
  until: '3500ms',
  script: [send('550ms', 'c1', 'n1', 'only n1')],
  faults: [
    { do: 'crash', target: 'n2', at: '500ms', for: '1500ms' },
    { do: 'crash', target: 'n3', at: '500ms' },
  ],
  properties: [consumes('c1', 'only n1')],
};

export const oneCopyAcksLeader: ScenarioInput = {
  ...oneCopy,
  name: 'partitioned-log/one-copy-acks-leader',
  summary:
    'With acks=1, the only in-sync replica acknowledges a record immediately. The consumer gets the record only ' +
    'after a follower restarts.',
  teaches:
    'When fewer than min.insync.replicas replicas are in sync, records are rejected only with acks=all. However, ' +
    'the high watermark stops advancing regardless of the acks setting.',
  options: { ...scriptedSetup.options, acks: 'leader' },
  until: '4s',
  script: [send('1s', 'c1', 'n1', 'only n1')],
  // The producer times out after one second, before the follower restarts.
  faults: [
    { do: 'crash', target: 'n2', at: '400ms', for: '2100ms' },
    { do: 'crash', target: 'n3', at: '400ms' },
    // The only in-sync replica is re-elected when it restarts.
    { do: 'crash', target: 'n1', at: '850ms', for: '10ms' },
  ],
  properties: [acknowledges('c1'), consumes('c1', 'only n1')],
};

export const oneCopyAcksNone: ScenarioInput = {
  ...oneCopyAcksLeader,
  name: 'partitioned-log/one-copy-acks-none',
  summary:
    'With acks=0, a record is acknowledged before any replica has written it. The consumer receives the record only ' +
    'once it is on two replicas.',
  teaches:
    'The acks setting determines when a record is acknowledged. It does not change when the record is committed.',
  options: { ...scriptedSetup.options, acks: 'none' },
};

export const lateRetries: ScenarioInput = {
  ...lostAnswers,
  name: 'partitioned-log/late-retries',
  summary:
    'Replies are lost, and a producer retries a record that retention has already deleted. The record is not ' +
    'appended again.',
  teaches:
    'The log remembers each producer’s last sequence number even after that producer’s records have been deleted.',
  nodes: [...CLUSTER, 'a'],
  // A log this short can delete records before the consumer has polled them.
  options: { partitions: 1, retainedMax: 2, pollMs: 10, workMs: 1, promise: 'at-most-once' },
  faults: [{ do: 'link', from: ['n1', 'n2', 'n3'], to: 'clients', rule: { loss: 0.2 }, at: '500ms', for: '2500ms' }],
  properties: [
    {
      property: 'at most once',
      sent: { event: 'invoke', name: 'send' },
      delivered: { mark: 'effect' },
      message: 'value',
    },
  ],
};
