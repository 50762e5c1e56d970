import { defineProtocol, ms, type RequestRef } from '../../engine/index.js';
import { isServer, lacksDevices, serverOf } from '../parts/devices.js';
import { COUNT_FROM_1, POSITIVE, REQUEST_NAMES } from '../parts/option-rules.js';
import { requestKey } from '../parts/request-key.js';
import { follow, onGone, onPollTimer, onUpdates } from './device.js';
import { invariants } from './invariants.js';
import { dropListener, onGet, publish, respond } from './server.js';
import type { LiveUpdates } from './shape.js';

export type { LiveUpdates } from './shape.js';

/** A server that tells devices about changes to a backend, by polling, long polling or WebSocket. */
export const liveUpdates = defineProtocol<LiveUpdates>({
  name: 'live-updates',
  source: 'RFC 6202 (long polling); RFC 6455 (WebSocket)',
  summary: 'Devices follow the changes to any backend by polling, long polling or WebSocket, and resume from a cursor.',
  transport: 'connection',
  faultModel: { permanent: false, disk: true },
  options: {
    transport: 'websocket',
    intervalMs: 1_000,
    holdMs: 30_000,
    retainedMax: 100,
    readOnly: ['read', 'get'],
    timeoutMs: 1_000,
  },
  validOptions: {
    transport: ['polling', 'long-polling', 'websocket'],
    intervalMs: { min: 1 },
    holdMs: { min: 1 },
    retainedMax: COUNT_FROM_1,
    readOnly: REQUEST_NAMES,
    timeoutMs: POSITIVE,
  },
  wiringConflict: lacksDevices,
  ports: { backend: { summary: 'the part whose changes are published', forwards: true } },
  durable: () => ({ feed: { cursor: 0, updates: [], reloadedAt: 0 } }),
  volatile: () => ({ listeners: new Set(), sentUpTo: new Map(), requests: 0 }),
  onStart(node) {
    if (!isServer(node)) follow(node);
  },
  onConnection: {
    reset(node, peer) {
      if (isServer(node)) dropListener(node, peer);
    },
    open(node) {
      if (!isServer(node)) follow(node);
    },
  },
  onAnyRequest(node, request) {
    if (!isServer(node)) return node.redirect(request.ref as RequestRef<LiveUpdates>, serverOf(node));
    const call = { ref: request.ref, request: request.name, key: requestKey(request) ?? null };
    node.forward('backend', request, call, { timeout: ms(node.options.timeoutMs) });
  },
  onResult: {
    // A request with an unknown outcome may have changed the data, so it is published too.
    backend(node, result, { ref, request, key }) {
      if (result.outcome !== 'failed' && !node.options.readOnly.includes(request)) publish(node, request, key);
      node.relay(ref, result);
    },
  },
  onMessage: { Get: onGet, Updates: onUpdates, Gone: onGone },
  onTimer: {
    poll: onPollTimer,
    hold: (node, device) => respond(node, device, node.durable.feed.cursor),
  },
  marks: ['delivered', 'published', 'reloaded'],
  invariants,
  bugs: {
    'subscribes-without-cursor': {
      summary: 'A WebSocket that reconnects gets only new updates, and not those that it missed.',
      property: 'No Gaps',
      source: 'NodeBB/NodeBB, issue 12458',
      scenario: 'live-updates/reconnect',
    },
    'trusts-sent-updates': {
      summary: 'The server treats an update as delivered once it is sent, even if the connection then breaks.',
      property: 'No Gaps',
      source: 'Atmosphere/atmosphere, issue 1820',
      scenario: 'live-updates/lost-response',
    },
  },
});
