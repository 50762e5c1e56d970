import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { partitionedLog, type Delivery } from '../../protocols/partitioned-log/protocol.js';
import { pipelineThrough } from '../shared/pipeline.js';

type Fields = ReturnType<typeof pipelineThrough>;

function withDelivery(delivery: Delivery): Fields {
  return pipelineThrough('send', { protocol: partitionedLog, nodes: 6, options: { delivery, promise: delivery } });
}

function withConsumerCrash(
  delivery: Delivery,
  when: ({ sent: string } | { delivered: string }) & { nth: number },
): Fields {
  return {
    ...withDelivery(delivery),
    faults: [{ do: 'crash', target: 'subject', when, for: '500ms' }],
    check: { workload: 'pipeline', settle: '1s' },
    until: '2s',
  };
}

const AFTER_THE_WRITE = { sent: 'request:invalidate', nth: 5 };

export const scenarios: readonly SystemDefinition[] = [
  {
    ...withConsumerCrash('at-least-once', AFTER_THE_WRITE),
    name: 'partitioned-log/pipeline-duplicates',
    summary: 'A consumer crashes after writing to the database, but before committing its offset. A row appears twice.',
    teaches: 'The write and the commit go to different systems, so the next owner of the partition repeats the write.',
    expects: { violation: 'duplicated' },
  },
  {
    // A later commit may belong to a record that is already done.
    ...withConsumerCrash('at-most-once', { delivered: 'Committed', nth: 1 }),
    name: 'partitioned-log/pipeline-loses',
    summary: 'A consumer crashes after committing its offset, but before writing to the database. A row is lost.',
    teaches: 'Committing first trades duplicates for loss. The log still has the record, but nobody reads it again.',
    expects: { violation: 'lost' },
  },
  {
    ...withConsumerCrash('effectively-once', AFTER_THE_WRITE),
    name: 'partitioned-log/pipeline',
    summary: 'Idempotent consumers fill a database and invalidate a cache. One crashes, which causes only lag.',
    teaches:
      'The database stores the offset with each write, and so recognizes the repeated one. With --set ' +
      'check.workload=pipeline:200ms, the lag until the rebalance is a violation.',
  },
  {
    ...withDelivery('effectively-once'),
    name: 'partitioned-log/stormy-pipeline',
    summary: 'Random faults hit an API, a log, its consumers, a cache and a database.',
    teaches:
      'Every acknowledged message becomes visible exactly once, because every step is retried with the same key.',
    swarm: {},
  },
];
