import { liveUpdates, type LiveUpdates } from '../../protocols/live-updates/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { delayExperiment } from './experiments/delay.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { write } from '../caching/workload.js';
import { linearizableStore } from '../shared/key-value-workload.js';

const DEVICES = ['laptop', 'phone'];

function feed(options: Partial<LiveUpdates['options']>): SystemDefinition['parts'] {
  return {
    feed: { protocol: liveUpdates, nodes: ['www', ...DEVICES], uses: { backend: 'db' }, options },
    db: { protocol: raft },
  };
}

function everyDeviceIsUpdated(within: string): NonNullable<SystemDefinition['properties']> {
  return DEVICES.map((node) => ({
    property: 'eventually',
    name: `${node} receives an update`,
    holds: { mark: 'delivered', node },
    within,
  }));
}

/** A key changes every 100 ms, from 0.5 s to 1.6 s. */
const changes = {
  script: [...'xyzxyzxyzxyz'].map((key, i) => write(500 + 100 * i, 'c1', 'www', i + 1, key)),
  properties: everyDeviceIsUpdated('500ms'),
  until: '2s',
} satisfies Partial<SystemDefinition>;

const phoneOffline = { do: 'partition', shape: { isolate: 'phone' }, at: '780ms', for: '500ms' } as const;

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...changes,
    name: 'live-updates/reconnect',
    summary: 'A phone loses its WebSocket for five updates. It reconnects with its cursor, and receives all of them.',
    teaches:
      'A WebSocket is reliable only while it is open. With --bug subscribes-without-cursor, the phone reconnects ' +
      'without an error, and never learns of the updates that were published in between.',
    parts: feed({}),
    faults: [phoneOffline],
  },
  {
    ...changes,
    name: 'live-updates/lost-response',
    summary:
      'A connection breaks while the response to a long poll is in flight. The next poll gets that update again.',
    teaches:
      'The server cannot tell whether a response has arrived, so each poll carries the cursor of the device. With ' +
      '--bug trusts-sent-updates, the server continues from what it has sent, and one update is lost.',
    parts: feed({ transport: 'long-polling' }),
    network: { latency: '2ms', links: [{ from: 'www', to: 'phone', latency: '80ms' }] },
    faults: [{ ...phoneOffline, at: '750ms' }],
  },
  {
    ...changes,
    name: 'live-updates/falls-behind',
    summary: 'A polling phone is offline for more updates than the server retains, so it must skip them and reload.',
    teaches:
      'A cursor is useful only while the server still has the updates that follow it. With --set ' +
      'parts.feed.options.retainedMax=100, the phone catches up.',
    parts: feed({ transport: 'polling', intervalMs: 150, retainedMax: 3 }),
    faults: [phoneOffline],
    properties: [{ property: 'always', name: 'no device skips an update', holds: { not: { mark: 'reloaded' } } }],
    expects: { violation: 'no device skips an update' },
  },
  {
    name: 'live-updates/stormy',
    summary: 'Random faults hit two devices, the server, a store and the network. The transport varies by seed.',
    teaches:
      'With each transport, a device receives the updates in order and without gaps, unless it is told to reload. It ' +
      'receives updates again soon after the faults end.',
    parts: feed({ intervalMs: 150, holdMs: 200, retainedMax: 20, timeoutMs: 300 }),
    clients: {
      count: 3,
      keys: 3,
      retry: true,
      think: { exponential: { mean: '100ms' } },
      operations: [{ request: 'read' }, { request: 'write', weight: 3 }],
    },
    check: linearizableStore,
    progress: '2s',
    properties: everyDeviceIsUpdated('3s'),
    until: '7s',
    swarm: { planner: 2, options: { 'feed/transport': ['polling', 'long-polling', 'websocket'] } },
  },
  delayExperiment,
];
