import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { allAreAnswered, baseScenario, customers } from './workload.js';

/* A service updates its database and publishes a message about the change. It may crash between the two. */

const crashes = {
  ...baseScenario,
  faults: [
    { do: 'crash', target: 'payment', when: { mark: 'charged', nth: 10 }, for: '100ms', times: 4 },
  ] as ScenarioInput['faults'],
};

export const scenarios: readonly ScenarioDefinition[] = [
  {
    ...crashes,
    name: 'sagas/dual-write',
    summary:
      'The payment service charges a customer and crashes before publishing the charge. The order hangs, and the ' +
      'money is never refunded.',
    teaches:
      'Updating a database and publishing a message are two separate writes, and a crash can happen between them. ' +
      'sagas/outbox combines them into one.',
    options: { publishing: 'dual-write' },
    expects: { violation: 'No Saga Is Half Done' },
  },
  {
    ...crashes,
    name: 'sagas/outbox',
    summary:
      'The same crashes as sagas/dual-write, with a transactional outbox: the message is stored with the charge and ' +
      'sent after the restart.',
    teaches:
      'The outbox is part of the database, so a change and its message are stored atomically. Messages may be ' +
      'delivered twice, so receivers must deduplicate them.',
  },
  {
    ...baseScenario,
    name: 'sagas/published-too-early',
    summary:
      'Services publish before syncing their disks. The payment service crashes and forgets charges for orders that ' +
      'were already confirmed.',
    teaches:
      'Publishing first is just as unsafe as saving first: a message may announce a charge that never became ' +
      'durable. A change must be committed before it is published.',
    options: { stock: 1_000, settles: false },
    disk: { syncLatency: { uniform: ['80ms', '120ms'] }, loseUnsynced: true, syncBeforeSend: false },
    clients: { ...customers, stop: '3s', timeout: '150ms' },
    faults: Array.from({ length: 20 }, (_, i) => 3 * (i + 1)).map((nth) => ({
      do: 'crash',
      target: 'payment',
      when: { mark: 'confirmed', nth },
      for: '20ms',
    })),
    expects: { violation: 'Nothing Is Made Or Lost' },
  },
  {
    ...baseScenario,
    name: 'sagas/replay',
    summary: 'The read-only view of all orders is kept only in memory. After a crash it is rebuilt from the event log.',
    teaches:
      'The event log is the source of truth, and the view is derived from it. The log keeps recent events plus a ' +
      'snapshot of older ones. With --bug counts-again, the view counts duplicated events twice.',
    options: { logLength: 20, stock: 1_000 },
    network: { links: [{ from: 'orders', to: 'view', latency: '30ms' }] },
    faults: [{ do: 'crash', target: 'view', at: '1s', for: '100ms', times: 3, every: '600ms' }],
    properties: [
      { property: 'eventually', name: 'the view loads a snapshot', holds: { mark: 'snapshot' }, within: '1s' },
    ],
  },
  {
    ...baseScenario,
    name: 'sagas/view-behind',
    summary:
      'While a partition isolates the order view, the log compacts events that the view has not seen. The view ' +
      'catches up from a snapshot.',
    teaches:
      'The view replaces its state with the snapshot and applies the later events. It can serve reads even while the ' +
      'orders service is down.',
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
      { do: 'crash', target: 'orders', at: '1500ms', for: '100ms' },
      { do: 'crash', target: 'orders', at: '2s' },
    ],
    properties: [
      ...allAreAnswered,
      { property: 'always', name: 'no acknowledged letter is sent again', holds: { not: { mark: 'came-again' } } },
    ],
  },
];
