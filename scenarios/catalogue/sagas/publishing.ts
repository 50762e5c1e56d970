import { sagas } from '../../../protocols/sagas/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { allAreAnswered, course, customers } from './workload.js';

/*
 * A service changes its database and tells others of it. A crash may come in between.
 */

const crashes = {
  ...course,
  protocol: sagas,
  faults: [
    { do: 'crash', whom: 'payment', when: { mark: 'charged', nth: 10 }, for: '100ms', times: 4, every: '400ms' },
  ] as ScenarioInput['faults'],
};

export const dualWrite: ScenarioDefinition = {
  ...crashes,
  name: 'sagas/dual-write',
  summary: 'Payment charges a customer and crashes before others hear of it: the order hangs, and the money is gone.',
  teaches:
    'A database and a message are two writes, and a crash may come between them. sagas/outbox makes one of them.',
  options: { publishing: 'dual-write' },
  expects: { violation: 'No Saga Is Half Done' },
};

export const outbox: ScenarioDefinition = {
  ...crashes,
  name: 'sagas/outbox',
  summary:
    'The same crashes, and what is to be published is saved together with the charge: it is sent after the restart.',
  teaches:
    'The outbox is a part of the database, so that a change and its event are there together or not at all. Events may come twice, and their ' +
    'receivers must know them.',
};

export const publishedTooEarly: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/published-too-early',
  summary:
    'Services publish before their disks have the change: payment crashes, and knows nothing of charges for which goods were sent.',
  teaches:
    'The other way round is as bad: an event tells of a charge that never was. What is published must be committed before.',
  options: { stock: 1_000, settles: false },
  disk: { syncLatency: { uniform: ['80ms', '120ms'] }, loseUnsynced: true, syncBeforeSend: false },
  clients: { ...customers, stop: '3s', timeout: '150ms' },
  faults: Array.from({ length: 20 }, (_, i) => 3 * (i + 1)).map((nth) => ({
    ...{ do: 'crash', whom: 'payment', when: { mark: 'confirmed', nth }, for: '20ms' },
  })),
  expects: { violation: 'Nothing Is Made Or Lost' },
};

export const replay: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/replay',
  summary: 'The view of all orders is kept in memory alone. It crashes, and is made again from the events.',
  teaches:
    'The events are the truth, and a view is what comes of them. The log keeps the last ones, and a snapshot of all that came before. With --bug ' +
    'counts-again the view counts events twice that come twice.',
  options: { logLength: 20, stock: 1_000 },
  network: { links: [{ from: 'orders', to: 'view', latency: '30ms' }] },
  faults: [{ do: 'crash', whom: 'view', at: '1s', for: '100ms', times: 3, every: '600ms' }],
  properties: [
    { property: 'eventually', name: 'the view loads a snapshot', holds: { mark: 'snapshot' }, within: '1s' },
  ],
};

export const viewBehind: ScenarioDefinition = {
  ...course,
  protocol: sagas,
  name: 'sagas/view-behind',
  summary:
    'The view is cut off while the log folds events that it has not seen. It catches up, and serves reads on its own.',
  teaches:
    'The view replaces its state with the snapshot, and applies the events after it. It still answers when the orders service is down.',
  options: { logLength: 3, refusedPayments: 0 },
  network: { links: [{ from: 'payment', latency: '100ms' }] },
  clients: { count: 0, operations: [] },
  script: [
    { at: '100ms', client: 'c1', request: 'order', args: { item: 'x' }, target: 'orders' },
    { at: '500ms', client: 'c1', request: 'order', args: { item: 'x' }, target: 'orders' },
    { at: '2500ms', client: 'c2', request: 'read', args: { item: 'x' }, target: 'view' },
  ],
  faults: [
    { do: 'partition', shape: { isolate: 'view' }, at: '180ms', for: '820ms' },
    { do: 'crash', whom: 'orders', at: '1500ms', for: '100ms' },
    { do: 'crash', whom: 'orders', at: '2s' },
  ],
  properties: [
    ...allAreAnswered,
    { property: 'always', name: 'no acknowledged letter is sent again', holds: { not: { mark: 'came-again' } } },
  ],
};
