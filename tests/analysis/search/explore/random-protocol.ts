// Small random protocols that use every feature of `Node` that exploration supports.

import * as fc from 'fast-check';
import { defineProtocol, ms } from '../../../../engine/index.js';

// oxfmt-ignore
const EFFECTS = [
  'send-self', 'send-peer', 'send-members', 'broadcast', 'timer', 'keyed-timer', 'cancel', 'sync', 'halt',
  'store', 'bytes', 'sender', 'integer', 'chance', 'pick', 'rarely', 'mark', 'rank', 'rank-self', 'clock',
  'hide', 'alias',
];
const ANSWERS = ['reply', 'reply-rank', 'fail', 'redirect', 'unknown', 'forward', 'twice'];
const EVENTS = ['start', 'restart', 'message', 'own', 'timer', 'request', 'synced', 'reset', 'open'];

const handlers = (start, later = start) =>
  fc.record(Object.fromEntries(EVENTS.map((event) => [event, event === 'start' ? start : later])));

const FIELDS = {
  nodes: fc.constantFrom(2, 2, 2, 3),
  on: handlers(fc.array(fc.constantFrom(...EFFECTS), { maxLength: 2 })),
  /** The number of inputs after its start to which a node reacts with effects, which keeps the protocol finite. */
  fuel: fc.constantFrom(1, 2),
  answer: fc.constantFrom(...ANSWERS),
  clients: fc.constantFrom('none', 'none', 'two', 'retry'),
  transport: fc.constantFrom('datagram', 'datagram', 'connection'),
  drivesDisk: fc.boolean(),
  crashes: fc.boolean(),
  declares: fc.subarray(['symmetric', 'sets', 'ignored', 'saturating']),
};

/** Descriptions of protocols, with their scenarios. The declarations may be wrong. */
export const descriptions = fc.record(FIELDS);

const someOf = (...effects) => fc.subarray(effects, { minLength: 1 });

/** @param fixed the features without which the effects would not matter */
const focused = (on, fixed = {}) =>
  fc
    .record({ ...FIELDS, on, fuel: fc.constantFrom(0, 1) })
    .map((description) => ({ ...description, nodes: 2, clients: 'none', ...fixed }));

/** Protocols that do little else than use features that interact, which a uniform choice rarely brings together. */
export const focusedDescriptions = {
  'queued messages': focused(handlers(someOf('burst', 'timer'), someOf('send-self', 'mark')), {
    fuel: 1,
    crashes: false,
  }),
  'messages to oneself': focused(handlers(someOf('send-self', 'send-peer'))),
  'symmetric nodes': focused(handlers(someOf('timer', 'chance'), someOf('chance', 'rank-self')), {
    fuel: 1,
    transport: 'datagram',
    declares: ['symmetric'],
  }),
  'ignored fields': focused(handlers(someOf('send-self', 'hide'))),
  'unsynced writes': focused(handlers(someOf('store', 'sync')), { drivesDisk: true, crashes: true }),
};

const rankOf = (node) => node.members.indexOf(node.id);
const note = (node, word) => void (node.volatile.log += `${word} `);
const send = (node, to, value = 0) => node.send(to, { type: to === node.id ? 'Own' : 'Note', value });

const PERFORM = {
  'send-self': (node) => send(node, node.id),
  'send-peer': (node, from) => send(node, from ?? node.random.pick('peer', node.peers)),
  'send-members': (node) => node.members.forEach((member) => send(node, member)),
  burst: (node) => [0, 1].forEach((value) => node.broadcast({ type: 'Note', value })),
  broadcast: (node) => node.broadcast({ type: 'Note', value: node.volatile.count }),
  timer: (node) => node.setTimer('wake', ms(2)),
  'keyed-timer': (node) => node.setTimer('wake', ms(1), { value: 1 }, 'key'),
  cancel: (node) => node.cancelTimer('wake'),
  sync: (node) => node.options.drivesDisk && node.sync(node.durable.stored),
  halt: (node) => node.volatile.count > 1 && node.halt('enough'),
  store: (node) => void node.durable.stored++,
  // Neither byte is valid UTF-8.
  bytes: (node) => void (node.volatile.bytes = Buffer.from([node.random.chance('byte', 0.5) ? 0x80 : 0x81])),
  sender: (node) =>
    note(
      node,
      String(node.volatile.senders[0] === node.volatile.senders.at(-1) || node.volatile.senders[0] === node.id),
    ),
  integer: (node) => note(node, node.random.integer('number', 0, 9) === 5 ? 'five' : 'other'),
  chance: (node) => node.random.chance('coin', 0.5) && note(node, 'heads'),
  pick: (node) => note(node, node.random.pick('side', ['left', 'right'])),
  rarely: (node) => node.rarely('shortcut') && note(node, 'rare'),
  mark: (node) => node.mark('seen', node.bug('planted') || node.isNode('n1')),
  // These two effects show in the log only from the next step on.
  hide: (node) => void (node.volatile.hidden = node.random.chance('hidden', 0.5)),
  alias: (node) => void (node.volatile.written = node.volatile.read = { count: 0 }),
  rank: (node) => note(node, `rank${rankOf(node)}`),
  'rank-self': (node) => send(node, node.id, rankOf(node)),
  clock: (node) =>
    node.setTimer('wake', ms(1) + Math.min(0, node.monotonic() ** 2, node.wall() ** 2) * node.random.unit('jitter')),
};

const ANSWER = {
  reply: (node, ref) => node.reply(ref, node.volatile.count),
  'reply-rank': (node, ref) => node.reply(ref, rankOf(node)),
  fail: (node, ref) => node.fail(ref, 'no'),
  redirect: (node, ref) => (node.volatile.count > 1 ? node.reply(ref, 7) : node.redirect(ref, null)),
  unknown: (node, ref) => node.relay(ref, { outcome: 'unknown', reason: 'perhaps' }),
  forward: (node, ref) => node.send(node.id, { type: 'Answer', ref }),
  twice: (node, ref) => [8, 9].forEach((result) => node.reply(ref, result)),
};

/** Every handler logs its input, so a node's state shows the order of its steps. */
export function protocolOf({ on, fuel, answer, transport, drivesDisk, declares }, invariants, goals?) {
  const handle = (node, event, word, from?) => {
    const { hidden, written, read } = node.volatile;
    if (written !== null) written.count++;
    note(node, `${word}${hidden ? '!' : ''}${read?.count ?? ''}`);
    if (from !== undefined) node.volatile.senders.push(from);
    if (node.volatile.count++ <= fuel) for (const effect of on[event]) PERFORM[effect](node, from);
  };
  return defineProtocol({
    name: 'random',
    transport,
    options: { drivesDisk },
    bugs: { planted: { summary: 'Nothing.', property: 'recorder' } },
    durable: () => ({ stored: 0 }),
    volatile: () => ({
      log: '',
      count: 0,
      senders: [],
      bytes: Buffer.from([0]),
      hidden: false,
      written: null,
      read: null,
    }),
    onStart: (node, { reason }) =>
      handle(node, reason === 'first' ? 'start' : 'restart', `${reason}${drivesDisk ? node.durable.stored : ''}`),
    onMessage: {
      Note: (node, { value }, from) => void (value < 2 && handle(node, 'message', `note${value}`, from)),
      Own: (node, { value }) => handle(node, 'own', `own${value}`, node.id),
      Answer: (node, { ref }) => node.reply(ref, node.volatile.count),
    },
    onTimer: { wake: (node, payload, key) => handle(node, 'timer', `wake${payload?.value}${key}`) },
    onRequest: {
      put(node, { ref, args }) {
        handle(node, 'request', `put${args.value}:${args.last}`);
        ANSWER[answer](node, ref);
      },
    },
    ...(drivesDisk && { onDisk: { synced: (node, token) => handle(node, 'synced', `synced${token}`), failed() {} } }),
    ...(transport === 'connection' && {
      onConnection: {
        reset: (node, peer) => handle(node, 'reset', 'reset', peer),
        open: (node, peer) => handle(node, 'open', 'open', peer),
      },
    }),
    exploration: {
      unchecked: { deadlock: 'a node may halt' },
      ...(goals && { eventually: goals }),
      ...(declares.includes('symmetric') && { symmetric: true }),
      ...(declares.includes('sets') && { sets: ['volatile.senders'] }),
      ...(declares.includes('ignored') && { ignored: ['durable.stored', 'volatile.hidden'] }),
      ...(declares.includes('saturating') && { saturating: { 'volatile.count': 2 } }),
    },
    invariants,
  });
}
