import { liveUpdates, type LiveUpdates } from '../../protocols/live-updates/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { delayExperiment } from './experiments/delay.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { write } from '../caching/workload.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const DEVICES = ['laptop', 'phone'];
const CROWD = Array.from({ length: 12 }, (_, i) => `phone${i + 1}`);

function feed(options: Partial<LiveUpdates['options']>, devices = DEVICES): SystemDefinition['parts'] {
  return {
    feed: { protocol: liveUpdates, nodes: ['www', ...devices], uses: { backend: 'db' }, options },
    db: { protocol: raft },
  };
}

function everyDeviceIsUpdated(within: string, devices = DEVICES): NonNullable<SystemDefinition['properties']> {
  return devices.map((node) => ({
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

const stormy: SystemDefinition = {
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
  swarm: { options: { 'feed/transport': ['polling', 'long-polling', 'websocket'] } },
};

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
    ...changes,
    name: 'live-updates/last-event-id',
    summary: 'An event stream breaks twice. The browser resumes it with Last-Event-ID, and gets each update once.',
    teaches:
      'The browser dispatches whatever arrives, so everything depends on the header. With --bug keeps-first-event-id, ' +
      'updates are repeated. With --bug forgets-last-event-id, the second break leaves a gap.',
    parts: feed({ transport: 'sse' }),
    script: [500, 1_400, 2_200].map((atMs, i) => write(atMs, 'c1', 'www', i + 1)),
    faults: [{ ...phoneOffline, at: '700ms', for: '200ms', every: '600ms', times: 2 }],
    properties: everyDeviceIsUpdated('1s'),
    until: '3s',
  },
  {
    ...changes,
    name: 'live-updates/page-reload',
    summary: 'A page is reloaded. Its new EventSource sends no Last-Event-ID, so the updates in between are lost.',
    teaches:
      'A server that replays its feed instead (startsFrom: earliest) causes duplicates. With --set ' +
      'parts.feed.options.startsFrom=cursor, the page stores the last ID, and passes it to the new EventSource.',
    parts: feed({ transport: 'sse', startsFrom: 'latest' }),
    faults: [{ do: 'crash', target: 'phone', at: '780ms', for: '300ms' }],
    expects: { violation: 'No Gaps' },
  },
  {
    ...changes,
    name: 'live-updates/half-open',
    summary: 'A NAT drops a quiet WebSocket and tells neither end. The phone looks connected, but gets no update.',
    teaches:
      'A device that only listens cannot tell a dead connection from a quiet one. With --set ' +
      'parts.feed.options.heartbeatMs=200, the connection is never idle. With --set ' +
      'parts.feed.options.silenceMs=700, the phone reconnects and catches up.',
    parts: feed({ natIdleMs: 300 }, ['phone']),
    properties: everyDeviceIsUpdated('1s', ['phone']),
    expects: { violation: 'phone receives an update' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'live-updates/reconnect-storm',
    summary: 'The server restarts, and twelve devices reconnect at once. Most of them never get through again.',
    teaches:
      'A device gives up before its turn and joins the queue again, so the server works only on abandoned requests. ' +
      'With --set parts.feed.options.backoffMs=1000, the attempts are spread out, and all devices reconnect.',
    parts: feed({ acceptMs: 60, heartbeatMs: 200, silenceMs: 300 }, CROWD),
    script: [1_500, 2_500].map((atMs, i) => write(atMs, 'c1', 'www', i + 1)),
    faults: [
      // The devices first connect one after another.
      ...CROWD.map((target, i) => ({ do: 'crash', target, at: 0, for: `${100 * (i + 1)}ms` }) as const),
      { do: 'crash', target: 'www', at: '2s', for: '100ms' },
    ],
    properties: [
      {
        property: 'eventually',
        name: 'all devices catch up',
        holds: {
          inside: {
            enter: { mark: 'delivered', detail: { sequence: 2 } },
            leave: { event: 'crash' },
            min: CROWD.length,
          },
        },
        within: '5s',
      },
    ],
    expects: { violation: 'all devices catch up' },
    until: '7200ms',
  },
  stormy,
  {
    ...stormy,
    name: 'live-updates/stormy-sse',
    summary: 'Random faults hit two event streams, the server, a store and the network.',
    teaches: 'Whether the browser resumes a stream or the page replaces a silent one, each update arrives once.',
    parts: feed({ transport: 'sse', heartbeatMs: 300, backoffMs: 20, backoffMsMax: 200, timeoutMs: 300 }),
    swarm: { options: { 'feed/silenceMs': [null, 500], 'feed/acceptMs': [0, 10] } },
  },
  delayExperiment,
];
