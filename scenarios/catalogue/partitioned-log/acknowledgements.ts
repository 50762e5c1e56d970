import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { acknowledges, afterSend, CLUSTER, consumes, oneCourse, producers, send } from './workload.js';

export const happyPath: ScenarioDefinition = {
  protocol: partitionedLog,
  name: 'partitioned-log/happy-path',
  summary: 'Producers append records to three partitions. Each broker leads one of them and follows in the others.',
  teaches:
    'Followers fetch records from the leader, and their next question tells it what they have. A record is committed, and its producer ' +
    'answered, when all replicas in sync have it.',
  nodes: CLUSTER,
  until: '3s',
  clients: producers,
  progress: '500ms',
};

export const lostAnswers: ScenarioDefinition = {
  protocol: partitionedLog,
  name: 'partitioned-log/lost-answers',
  summary:
    'Answers to producers get lost and leaders change, so that producers send records again: each is in the log once.',
  teaches:
    'Producers number their records, and the log holds these numbers. So the next leader knows them, too. With --bug forgets-producers ' +
    'a record that is sent again is in the log twice.',
  nodes: CLUSTER,
  until: '4s',
  clients: { ...producers, stop: '3500ms' },
  faults: [
    { do: 'link', from: ['n1', 'n2', 'n3'], to: 'clients', rule: { loss: 0.3 }, at: '500ms', for: '2500ms' },
    { do: 'crash', whom: { random: 1, of: 'leader' }, at: '800ms', for: '300ms', times: 3, every: '700ms' },
  ],
};

export const leaderCrash: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/leader-crash',
  summary: 'The leader crashes. The controller notices after a while, and another replica in sync leads.',
  teaches:
    'The next leader has every committed record. Producers with acks=all were answered for no others, so they miss nothing.',
  until: '4s',
  clients: { ...producers, stop: '3500ms' },
  faults: [{ do: 'crash', whom: 'leader', at: '1s', for: '1s' }],
  progress: '1s',
};

export const leaderAcknowledges: ScenarioDefinition = {
  ...leaderCrash,
  name: 'partitioned-log/acks-leader',
  summary:
    'The same with acks=1: the leader answers when it has written a record itself, and crashes. Records are lost.',
  teaches:
    'A record that only the leader has is lost with it, although its producer was told that all is well. Kafka calls this acks=1.',
  options: { ...oneCourse.options, acks: 'leader' },
  clients: { ...producers, count: 8, think: { exponential: { mean: '4ms' } }, stop: '3500ms' },
  expects: { violation: 'Acknowledged Records Survive' },
};

export const noAcknowledgement: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/acks-none',
  summary:
    'With acks=0 the producer is answered before the record is on any disk. The leader crashes, and the record is lost.',
  teaches:
    'With acks=1 the answer would have waited for the disk, and the producer would know that the outcome is open.',
  options: { ...oneCourse.options, acks: 'none', keepsAcknowledged: false },
  disk: { syncLatency: '20ms' },
  until: '1600ms',
  script: [send('500ms', 'c1', 'n1', 'nowhere')],
  faults: [{ do: 'crash', whom: 'n1', at: '515ms' }],
  properties: [acknowledges('c1')],
};

/** n2 and n3 miss a record, and n1, which alone has it, does not come back. */
const lastInSync: Omit<ScenarioDefinition, 'name' | 'summary' | 'teaches'> = {
  ...oneCourse,
  protocol: partitionedLog,
  options: { ...oneCourse.options, minInSync: 1 },
  until: '3s',
  script: [
    send('100ms', 'c1', 'n1', 'everywhere'),
    send('1s', 'c2', 'n1', 'only n1'),
    send('2s', 'c3', 'n2', 'after the crash'),
  ],
  faults: [
    { do: 'crash', whom: ['n2', 'n3'], at: '200ms', for: '900ms' },
    { do: 'crash', whom: 'n1', at: '1050ms' },
  ],
};

export const uncleanElection: ScenarioDefinition = {
  ...lastInSync,
  name: 'partitioned-log/unclean-election',
  summary: 'The only replica in sync is gone. Another one is elected all the same, and a committed record is lost.',
  teaches:
    'With unclean.leader.election.enable a partition goes on with what is left of it. The alternative is ' +
    'partitioned-log/clean-election.',
  options: { ...lastInSync.options, uncleanElection: true },
  expects: { violation: 'Acknowledged Records Survive' },
};

export const cleanElection: ScenarioDefinition = {
  ...lastInSync,
  name: 'partitioned-log/clean-election',
  summary: 'The only replica in sync is gone, and no other one may lead: the partition waits for it.',
  teaches:
    'Nothing is lost, and nothing is written either until that replica is back. A higher min.insync.replicas prevents that a single ' +
    'replica has committed records: see partitioned-log/too-few-in-sync.',
};

export const tooFewInSync: ScenarioDefinition = {
  ...lastInSync,
  name: 'partitioned-log/too-few-in-sync',
  summary:
    'Two of three replicas must be in sync. While one is left, producers are refused, and its crash loses nothing.',
  teaches:
    'With min.insync.replicas=2 every committed record has two copies. The price is that one copy takes no records.',
  options: { ...lastInSync.options, minInSync: 2 },
  properties: [afterSend('c2', 'the record for a single replica is refused', { event: 'fail', node: 'c2' })],
};

export const oneCopy: ScenarioDefinition = {
  ...oneCourse,
  protocol: partitionedLog,
  name: 'partitioned-log/one-copy',
  summary:
    'The leader accepts a record just after both followers have crashed. It commits the record only when one of them is back.',
  teaches:
    'The controller removes both followers from the replicas in sync, so all that are left have the record. The high watermark still does ' +
    'not advance below min.insync.replicas (KIP-966), and the consumer does not get a record that has only one copy.',
  nodes: [...CLUSTER, 'a'],
  until: '3500ms',
  script: [send('550ms', 'c1', 'n1', 'only n1')],
  faults: [
    { do: 'crash', whom: 'n2', at: '500ms', for: '1500ms' },
    { do: 'crash', whom: 'n3', at: '500ms' },
  ],
  properties: [consumes('c1', 'only n1')],
};

export const oneCopyAcksLeader: ScenarioDefinition = {
  ...oneCopy,
  name: 'partitioned-log/one-copy-acks-leader',
  summary:
    'With acks=1 the only replica in sync acknowledges a record at once. The consumer gets it when a follower is back.',
  teaches:
    'min.insync.replicas refuses only producers with acks=all, but it holds back the high watermark for all producers.',
  options: { ...oneCourse.options, acks: 'leader' },
  until: '4s',
  script: [send('1s', 'c1', 'n1', 'only n1')],
  // The producer gives up after a second, before the follower is back.
  faults: [
    { do: 'crash', whom: 'n2', at: '400ms', for: '2100ms' },
    { do: 'crash', whom: 'n3', at: '400ms' },
    // The only replica in sync is elected again when it restarts.
    { do: 'crash', whom: 'n1', at: '850ms', for: '10ms' },
  ],
  properties: [acknowledges('c1'), consumes('c1', 'only n1')],
};

export const oneCopyAcksNone: ScenarioDefinition = {
  ...oneCopyAcksLeader,
  name: 'partitioned-log/one-copy-acks-none',
  summary:
    'With acks=0 a record is acknowledged before any replica has written it. The consumer gets it when two replicas have it.',
  teaches: 'The setting acks decides when the producer is answered. It does not change when a record is committed.',
  options: { ...oneCourse.options, acks: 'none' },
};

export const lateRetries: ScenarioDefinition = {
  ...lostAnswers,
  name: 'partitioned-log/late-retries',
  summary:
    'Answers get lost, and the log has already deleted a record when its producer sends it again. It is not appended twice.',
  teaches: 'A log keeps the last sequence number of each producer when it deletes that producer’s records.',
  nodes: [...CLUSTER, 'a'],
  // A log this short can delete records before the consumer has polled them.
  options: { partitions: 1, retainedMax: 2, pollMs: 10, workMs: 1, promise: 'at-most-once' },
  faults: [{ do: 'link', from: ['n1', 'n2', 'n3'], to: 'clients', rule: { loss: 0.2 }, at: '500ms', for: '2500ms' }],
  properties: [
    {
      property: 'at most once',
      ...{ sent: { event: 'invoke', name: 'send' }, delivered: { mark: 'effect' }, message: 'value' },
    },
  ],
};
