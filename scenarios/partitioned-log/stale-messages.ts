import type { ScenarioInput } from '../../harness/schema/schema.js';
import { acknowledges, afterSend, CLUSTER, consumes, scriptedSetup, send } from './workload.js';

/* Scenarios in which a message from an earlier epoch, or about an earlier record, arrives late and must be ignored. */

/** `lagMs` is as long as the whole run, so lagging followers are never removed from the in-sync set. */
const scripted = {
  ...scriptedSetup,
  options: { ...scriptedSetup.options, lagMs: 2_000 },
  until: '2s',
} as const;

/** The other brokers crash at the end and n3 becomes leader, so n3 must have every committed record. */
const n3Leads = afterSend('c2', 'n3 leads', { mark: 'became-leader', node: 'n3' });

export const staleRecords: ScenarioInput = {
  ...scripted,
  name: 'partitioned-log/stale-records',
  summary: 'A delayed record from the old leader reaches a follower that has already switched to the new leader.',
  teaches:
    'Both leaders have a record at offset 0. If the follower accepted the old leader’s record, the new leader would ' +
    'count it as a copy of its own record.',
  script: [send('100ms', 'c1', 'n1', 'old'), send('600ms', 'c2', 'n2', 'new')],
  faults: [
    { do: 'link', from: 'n1', to: ['ctrl', 'n2', 'n3'], rule: { hold: true }, at: '90ms', for: '610ms' },
    { do: 'link', from: 'n2', to: 'n3', rule: { hold: true }, at: '590ms', for: '210ms' },
    { do: 'crash', target: 'n1', at: '750ms' },
    { do: 'crash', target: 'n2', at: '900ms' },
  ],
  properties: [acknowledges('c2'), n3Leads],
};

export const staleFetch: ScenarioInput = {
  ...scripted,
  name: 'partitioned-log/stale-fetch',
  summary:
    'A broker is re-elected in epoch 3, while a follower that has missed both elections still sends fetches for ' +
    'epoch 1.',
  teaches:
    'The follower’s fetch says that it has one record, but the leader has since replaced that record. If the leader ' +
    'counted the fetch as an acknowledgement, it would commit a record that the follower lacks.',
  script: [send('100ms', 'c1', 'n1', 'old'), send('600ms', 'c2', 'n1', 'new')],
  faults: [
    { do: 'link', from: 'n1', to: 'n2', rule: { hold: true }, at: '90ms', for: '210ms' },
    { do: 'link', from: 'ctrl', to: 'n3', rule: { hold: true }, at: '90ms', for: '710ms' },
    { do: 'crash', target: 'n1', at: '150ms', for: '10ms' },
    { do: 'crash', target: 'n2', at: '400ms', for: '10ms' },
    { do: 'crash', target: ['n1', 'n2'], at: '780ms' },
  ],
  properties: [n3Leads],
};

export const staleCommitted: ScenarioInput = {
  ...scripted,
  name: 'partitioned-log/stale-committed',
  summary: 'With at-most-once delivery, the reply to a retried commit arrives while the next commit is delayed.',
  teaches:
    'The consumer waits for the commit reply that matches its current offset. If it acted on the earlier reply, it ' +
    'would process a record whose offset is not yet committed, and the partition’s next owner would repeat it.',
  nodes: [...CLUSTER, 'a', 'b'],
  options: { ...scripted.options, delivery: 'at-most-once', promise: 'at-most-once', workMs: 30 },
  network: { ...scripted.network, links: [{ from: 'ctrl', to: 'a', latency: '100ms' }] },
  until: '3s',
  script: ['first', 'second', 'third', 'last'].map((value, i) => send(`${500 + 20 * i}ms`, `c${i + 1}`, 'n1', value)),
  faults: [{ do: 'link', from: 'a', to: 'ctrl', rule: { hold: true }, when: { mark: 'effect' }, for: '800ms' }],
  properties: [consumes('c1', 'first'), consumes('c4', 'last')],
};
