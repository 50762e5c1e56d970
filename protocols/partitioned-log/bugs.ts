import type { PlantedBug } from '../../engine/index.js';
import type { PartitionedLogBug } from './shape.js';

/** Each planted bug is a minimal change to one rule. Search the sources for its name to find the change. */
export const partitionedLogBugs: { readonly [Name in PartitionedLogBug]: PlantedBug } = {
  'truncates-to-high-watermark': {
    summary:
      'A follower truncates its log to its own high watermark instead of to the end of the last epoch it shares with ' +
      'the leader.',
    property: 'Acknowledged Records Survive',
    source: 'KIP-101',
    scenario: 'partitioned-log/bug-high-watermark',
  },
  'trusts-first-epoch-end': {
    summary:
      'A follower truncates to the offset in the leader’s first reply, without checking which epoch that offset ' +
      'belongs to.',
    property: 'Log Matching',
    source: 'KIP-279 (KAFKA-6361)',
    scenario: 'partitioned-log/bug-fast-leader-changes',
  },
  'joins-before-epoch-start': {
    summary:
      'A replica rejoins the in-sync replicas as soon as it reaches a new leader’s high watermark, which may be stale.',
    property: 'Acknowledged Records Survive',
    source: 'Gustafson, TLA+ specification of Kafka’s replication, Kip320: FencedLeaderExpandIsr',
    scenario: 'partitioned-log/bug-early-join',
  },
  'drops-before-recorded': {
    summary:
      'A leader stops waiting for a lagging replica before the controller has removed it from the in-sync replicas.',
    property: 'Acknowledged Records Survive',
    source: 'KIP-497; Gustafson, TLA+ specification of Kafka’s replication, AsyncIsr',
    scenario: 'partitioned-log/bug-early-drop',
  },
  'forgets-producers': {
    summary: 'A leader does not deduplicate producer retries, so a retried record is appended twice.',
    property: 'No Record Twice',
    source: 'KIP-98: sequence numbers',
    scenario: 'partitioned-log/lost-answers',
  },
  'ignores-generations': {
    summary: 'The coordinator accepts offset commits from a consumer whose partitions have been reassigned.',
    property: 'No Effect Twice',
    source: 'Kafka protocol: a commit from an earlier generation is rejected (ILLEGAL_GENERATION)',
    scenario: 'partitioned-log/paused-consumer',
  },
  'commits-polled-records': {
    summary: 'A consumer commits the offsets of all polled records, including those it has not processed yet.',
    property: 'No Record Skipped',
    source: 'Kafka consumer documentation: automatic offset commits with deferred processing',
    scenario: 'partitioned-log/consumer-crash',
  },
};
