import { defineProtocol, ms, seconds } from '../../../engine/index.js';

/* Correct servers that refuse a request for good, or let it wait. Each export is the input of a scenario. */

const status = (node, { ref }) => node.reply(ref, null);
const scripted = (at, request, args = {}) => ({ at, client: 'c9', request, args });
const workload = (request, more = {}) => ({
  count: 3,
  timeout: '200ms',
  operations: [{ request }, { request: 'status' }],
  ...more,
});
const server = (definition, scenario) => ({
  protocol: defineProtocol({ ...definition, onRequest: { status, ...definition.onRequest } }),
  name: definition.name,
  summary: 'A correct server.',
  nodes: 1,
  until: '5s',
  progress: '1s',
  swarm: {},
  ...scenario,
});

/** `pass` waits until the script has opened the gate. */
export const gate = server(
  {
    name: 'gate',
    durable: () => ({ isOpen: false }),
    onRequest: {
      open(node, { ref }) {
        node.durable.isOpen = true;
        node.reply(ref, null);
      },
      pass(node, { ref }) {
        if (node.durable.isOpen) node.reply(ref, null);
      },
    },
  },
  { script: [scripted('1s', 'open')], clients: workload('pass') },
);

/** The script creates one topic for each key. */
export const topics = server(
  {
    name: 'topics',
    durable: () => ({ topics: [] }),
    onRequest: {
      create(node, { ref, args }) {
        node.durable.topics.push(args.key);
        node.reply(ref, null);
      },
      write(node, { ref, args }) {
        if (node.durable.topics.includes(args.key)) node.reply(ref, null);
        else node.fail(ref, `unknown topic ${args.key}`);
      },
    },
  },
  {
    script: [scripted('500ms', 'create', { key: 'x' }), scripted('1s', 'create', { key: 'y' })],
    clients: workload('write', { keys: 2 }),
  },
);

/** One kind of request both begins and ends a maintenance window. */
export const maintenance = server(
  {
    name: 'maintenance',
    durable: () => ({ isFrozen: false }),
    onRequest: {
      freeze(node, { ref, args }) {
        node.durable.isFrozen = args.on;
        node.reply(ref, null);
      },
      write: (node, { ref }) => (node.durable.isFrozen ? node.fail(ref, 'read-only') : node.reply(ref, null)),
    },
  },
  {
    script: [scripted('600ms', 'freeze', { on: true }), scripted('1200ms', 'freeze', { on: false })],
    clients: workload('write'),
  },
);

/** Each node needs its own licence, and refuses to install it in the 400 ms after a start. Only n1 renders. */
export const licence = server(
  {
    name: 'licence',
    durable: () => ({ isLicensed: false }),
    volatile: () => ({ isReady: false }),
    onStart: (node) => node.setTimer('ready', ms(400)),
    onTimer: { ready: (node) => void (node.volatile.isReady = true) },
    onRequest: {
      install(node, { ref }) {
        if (!node.volatile.isReady) return node.fail(ref, 'starting');
        node.durable.isLicensed = true;
        node.reply(ref, null);
      },
      render: (node, { ref }) => node.send('n1', { type: 'Render', ref }),
    },
    onMessage: {
      Render: (node, { ref }) => (node.durable.isLicensed ? node.reply(ref, null) : node.fail(ref, 'no licence')),
    },
  },
  {
    nodes: 3,
    script: ['n2', 'n1', 'n3'].map((target) => ({ ...scripted('1s', 'install'), target })),
    clients: workload('render', { target: 'random' }),
  },
);

/** Each key has a buffer that nobody drains. `write` waits once it is full, and its clients retry. */
export const buffers = server(
  {
    name: 'buffers',
    durable: () => ({ free: { x: 1e9, y: 15, z: 1e9 } }),
    onRequest: {
      write(node, { ref, args }) {
        if (node.durable.free[args.key] > 0) node.reply(ref, node.durable.free[args.key]--);
      },
    },
  },
  { clients: workload('write', { keys: 3, retry: true, timeout: '300ms' }) },
);

/** `watch` is a long poll with patient clients. Only the script publishes. */
export const feed = server(
  {
    name: 'feed',
    volatile: () => ({ watchers: [] }),
    onRequest: {
      watch: (node, { ref }) => void node.volatile.watchers.push(ref),
      publish(node, { ref }) {
        for (const watcher of node.volatile.watchers.splice(0)) node.reply(watcher, null);
        node.reply(ref, null);
      },
    },
  },
  {
    until: '12s',
    progress: '6s',
    script: [scripted('500ms', 'publish'), scripted('1500ms', 'publish')],
    clients: workload('watch', {
      count: 2,
      timeout: '4s',
      operations: [{ request: 'watch' }, { request: 'status', weight: 30 }],
    }),
  },
);

/** An auction closes after 3 s. Its refusals differ, because they name the bid. */
export const auction = server(
  {
    name: 'auction',
    durable: () => ({ bids: 0 }),
    onRequest: {
      bid(node, { ref }) {
        const bid = ++node.durable.bids;
        if (node.monotonic() > seconds(3)) node.fail(ref, `bid ${bid} is too late`);
        else node.reply(ref, bid);
      },
    },
  },
  { clocks: true, clients: workload('bid', { rate: 40 }) },
);

/** A barrier for five parties has only three clients, which spend most of their time waiting. */
export const barrier = server(
  { name: 'barrier', onRequest: { arrive() {} } },
  { clients: workload('arrive', { timeout: '700ms' }) },
);

/** A lock without a lease stays taken if a fault loses the grant or the release. `acquire` then waits. */
export const mutex = server(
  {
    name: 'mutex',
    durable: () => ({ isHeld: false }),
    onRequest: {
      acquire(node, { ref }) {
        if (node.durable.isHeld) return;
        node.durable.isHeld = true;
        node.reply(ref, null);
      },
      release(node, { ref }) {
        node.durable.isHeld = false;
        node.reply(ref, null);
      },
    },
  },
  {
    clients: workload('acquire', {
      operations: [{ request: 'acquire', then: [{ request: 'release' }] }, { request: 'status' }],
    }),
  },
);

/** A vault keeps its key only in memory, so a restart seals it until an operator returns. */
export const vault = server(
  {
    name: 'vault',
    durable: () => ({ starts: 0 }),
    volatile: () => ({ isSealed: true }),
    onStart: (node) => void node.durable.starts++,
    onRequest: {
      unseal(node, { ref }) {
        node.volatile.isSealed = false;
        node.reply(ref, null);
      },
      decrypt(node, { ref }) {
        if (node.volatile.isSealed) node.fail(ref, `sealed since start ${node.durable.starts}`);
        else node.reply(ref, null);
      },
    },
  },
  { script: [scripted('100ms', 'unseal')], clients: workload('decrypt') },
);
