import { describe, expect, it } from 'vitest';
import { compile } from './compile.js';

// A protocol that uses every feature. Each case below changes one part of it. A trailing `✗ 2322` means that TypeScript
// must reject the line with that error code; all other lines must compile.
const bank = `
import { clone, defineProtocol, invariant, ms, type Node, type NodeId, type RequestRef } from '../../engine/index.js';

interface Entry { key: string; value: number }
export interface Bank {
  options: { retryMs: number };
  durable: { entries: Entry[]; votedFor: NodeId | null };
  volatile: { waiting: RequestRef<Bank, 'put'> | null; heard: Record<string, number> };
  messages: { Copy: { entries: Entry[] }; Copied: { count: number } };
  timers: { tick: void; retry: { attempt: number } };
  requests: { put: { args: Entry; result: { index: number } }; get: { args: { key: string }; result: number | null } };
  bugs: 'forgets' | 'answers-early';
}
const source = { summary: 's', property: 'linearizable', source: 'a paper', scenario: 'bank/crash' };

export const bank = defineProtocol<Bank>({
  name: 'bank',
  source: 'a paper',
  summary: 'a store',
  options: { retryMs: 100 },
  durable: () => ({ entries: [], votedFor: null }),
  volatile: () => ({ waiting: null, heard: {} }),
  onStart(node) {
    node.setTimer('tick', ms(10));
    node.setTimer('retry', ms(node.options.retryMs), { attempt: 1 });
  },
  onMessage: {
    Copy(node, message, from) {
      for (const { key, value } of message.entries) append(node, key, value);
      node.send(from, { type: 'Copied', count: message.entries.length });
    },
    Copied(node, message, from) {
      node.volatile.heard[from] = message.count;
      return settle(node);
    },
  },
  onTimer: {
    tick(node) {
      node.broadcast({ type: 'Copy', entries: node.durable.entries });
    },
    retry(node, payload) {
      node.setTimer('retry', ms(5), { attempt: payload.attempt + 1 });
    },
  },
  requests: { put: { key: 'string', value: 'number' }, get: { key: 'string' } },
  onRequest: {
    put(node, request) {
      node.volatile.waiting = request.ref;
      append(node, request.args.key, request.args.value);
    },
    get(node, request) {
      if (node.bug('answers-early')) return;
      node.reply(request.ref, 4);
    },
  },
  invariants: [
    invariant({
      name: 'entries only grow',
      says: 'no entry is ever removed',
      memory: () => new Map<NodeId, number>(),
      afterStep(longest, node) {
        const { length } = node.durable.entries;
        if (length < (longest.get(node.id) ?? 0)) return node.id + ' lost an entry';
        longest.set(node.id, length);
        return null;
      },
    }),
  ],
  bugs: { forgets: source, 'answers-early': source },
});

function append(node: Node<Bank>, key: string, value: number): void {
  node.durable.entries.push({ key, value });
}
function settle(node: Node<Bank>): void {
  const { waiting } = node.volatile;
  if (waiting !== null) node.reply(waiting, { index: node.durable.entries.length });
}
`;

interface Case {
  readonly title: string;
  readonly change: string;
  readonly into: string;
  /** The start of the line with the error and its code, if the error is not on the changed line. */
  readonly at?: readonly [line: string, code: number];
}

const refused: readonly Case[] = [
  // Handlers must be synchronous and return nothing.
  {
    title: 'an async message handler',
    change: 'Copied(node, message, from) {',
    into: 'async Copied(node, message, from) { // ✗ 2322',
  },
  { title: 'an async timer handler', change: 'tick(node) {', into: 'async tick(node) { // ✗ 2322' },
  { title: 'an async request handler', change: 'put(node, request) {', into: 'async put(node, request) { // ✗ 2322' },
  { title: 'an async onStart', change: 'onStart(node) {', into: 'async onStart(node) { // ✗ 2322' },
  { title: 'a generator as a handler', change: 'tick(node) {', into: '*tick(node) { // ✗ 2322' },
  {
    title: 'a handler that returns a value',
    change: 'return settle(node);',
    into: 'return 4;',
    at: ['Copied(node, message, from) {', 2322],
  },
  {
    title: 'a handler that returns a promise',
    change: 'return settle(node);',
    into: 'return Promise.resolve();',
    at: ['Copied(node, message, from) {', 2322],
  },
  // Handlers must match the shape exactly.
  {
    title: 'a missing message handler',
    change:
      'Copied(node, message, from) {\n      node.volatile.heard[from] = message.count;\n      return settle(node);\n    },',
    into: '',
    at: ['onMessage: {', 2741],
  },
  {
    title: 'a missing timer handler',
    change: "tick(node) {\n      node.broadcast({ type: 'Copy', entries: node.durable.entries });\n    },",
    into: '',
    at: ['onTimer: {', 2741],
  },
  {
    title: 'an async disk handler',
    change: 'onTimer: {',
    into: 'onDisk: { async synced() {}, failed() {} }, // ✗ 2322\n  onTimer: {',
  },
  {
    title: 'an incomplete disk handler',
    change: 'onTimer: {',
    into: 'onDisk: { synced() {} }, // ✗ 2741\n  onTimer: {',
  },
  { title: 'an extra message handler', change: 'onMessage: {', into: 'onMessage: {\n    Gossip() {}, // ✗ 2353' },
  { title: 'an extra timer handler', change: 'onTimer: {', into: 'onTimer: {\n    nap() {}, // ✗ 2353' },
  { title: 'an extra request handler', change: 'onRequest: {', into: 'onRequest: {\n    del() {}, // ✗ 2353' },
  { title: 'a handler of an unknown event', change: "name: 'bank',", into: "name: 'bank',\n  onCrash() {}, // ✗ 2353" },
  // Messages.
  { title: 'a message of an unknown type', change: "type: 'Copied', count", into: "type: 'Copyd', // ✗ 2820\n count" },
  {
    title: 'a message without its body',
    change: "{ type: 'Copied', count: message.entries.length }",
    into: "{ type: 'Copied' } // ✗ 2345\n",
  },
  {
    title: 'a message with a wrong field',
    change: 'count: message.entries.length',
    into: "count: 'three' // ✗ 2322\n",
  },
  {
    title: 'a message with an extra field',
    change: 'count: message.entries.length',
    into: 'count: 3, size: 3 // ✗ 2353\n',
  },
  { title: 'a message sent to a string', change: 'node.send(from,', into: "node.send('n1', // ✗ 2345\n" },
  {
    title: 'a read of a field that another message has',
    change: 'message.count;',
    into: 'message.entries.length; // ✗ 2339',
  },
  // Requests.
  {
    title: 'a reply of the wrong type',
    change: 'node.reply(request.ref, 4)',
    into: "node.reply(request.ref, 'four') // ✗ 2345\n",
  },
  {
    title: "a reply with another request's result",
    change: '{ index: node.durable.entries.length }',
    into: '7 // ✗ 2345\n',
  },
  {
    title: "another request's reference, stored",
    change: 'if (node.bug(',
    into: 'node.volatile.waiting = request.ref; // ✗ 2322\n if (node.bug(',
  },
  { title: 'a string as a reference', change: 'node.reply(request.ref, 4)', into: "node.reply('r1', 4) // ✗ 2345\n" },
  {
    title: 'a declared argument that is not in the shape',
    change: "get: { key: 'string' }",
    into: "get: { key: 'string', of: 'string' } // ✗ 2353\n",
  },
  {
    title: 'a declared argument type that differs from the shape',
    change: "value: 'number'",
    into: "value: 'string' // ✗ 2322\n",
  },
  { title: 'an undeclared argument', change: "put: { key: 'string', value", into: 'put: { value // ✗ 2741\n' },
  {
    title: 'a required argument declared as optional',
    change: "get: { key: 'string' }",
    into: "get: { 'key?': 'string' } // ✗ 2353\n",
  },
  // Timers.
  { title: 'an unknown timer', change: "setTimer('tick'", into: "setTimer('tock' // ✗ 2345\n" },
  {
    title: 'a timer without its payload',
    change: 'ms(node.options.retryMs), { attempt: 1 }',
    into: 'ms(node.options.retryMs)',
    at: ["node.setTimer('retry', ms(node", 2554],
  },
  { title: 'a timer with a wrong payload', change: '{ attempt: 1 }', into: "{ attempt: 'one' } // ✗ 2322\n" },
  {
    title: 'a payload for a timer that has none',
    change: "setTimer('tick', ms(10)",
    into: "setTimer('tick', ms(10), { attempt: 1 } // ✗ 2345\n",
  },
  // State.
  {
    title: 'an unknown field of the state',
    change: 'node.volatile.heard[from]',
    into: 'node.volatile.seen[from] // ✗ 2339\n',
  },
  {
    title: 'replacing the whole volatile state',
    change: 'return settle(node);',
    into: 'node.volatile = { waiting: null, heard: {} }; // ✗ 2540',
  },
  { title: 'a wrong type in the state', change: 'message.count;', into: 'message; // ✗ 2322' },
  {
    title: 'an incomplete initial state',
    change: 'durable: () => ({ entries: [], votedFor: null })',
    into: 'durable: () => ({ entries: [] }) // ✗ 2741\n',
  },
  { title: 'changed options', change: "node.setTimer('tick', ms(10));", into: 'node.options.retryMs = 4; // ✗ 2540' },
  { title: 'incomplete options', change: 'options: { retryMs: 100 }', into: 'options: {} // ✗ 2741\n' },
  {
    title: 'options to try that the protocol does not have',
    change: 'options: { retryMs: 100 },',
    into: 'options: { retryMs: 100 }, optionsToTry: [{ retryMs: [50] }, { retriesMs: [50] }], // ✗ 2353',
  },
  {
    title: 'a mark whose detail is not plain data',
    change: 'return settle(node);',
    into: "node.mark('at', new Date(0)); // ✗ 2345",
  },
  // Planted bugs.
  {
    title: 'a query for an unknown bug',
    change: "node.bug('answers-early')",
    into: "node.bug('answers-late') // ✗ 2345\n",
  },
  {
    title: 'an undeclared bug',
    change: 'bugs: { forgets: source,',
    into: 'bugs: { forgets: source, naps: source, // ✗ 2353\n',
  },
  {
    title: 'a bug without its summary and property',
    change: 'bugs: { forgets: source,',
    into: 'bugs: { forgets: {}, // ✗ 2322\n',
  },
  // Invariants.
  {
    title: 'an invariant that changes a state',
    change: 'const { length } = node.durable.entries;',
    into: 'const { length } = node.durable.entries;\n node.durable.votedFor = null; // ✗ 2540',
  },
  {
    title: 'an invariant that returns a boolean',
    change: 'return null;',
    into: 'return true;',
    at: ['afterStep(longest, node) {', 2322],
  },
];

// Omitting one of these parts causes an error at the definition itself.
const missingParts = [
  'options: { retryMs: 100 },',
  'durable: () => ({ entries: [], votedFor: null }),',
  'volatile: () => ({ waiting: null, heard: {} }),',
  "bugs: { forgets: source, 'answers-early': source },",
];

const accepted: readonly Case[] = [
  { title: 'the unchanged protocol', change: 'bank', into: 'bank' },
  { title: 'a changed message', change: 'return settle(node);', into: 'message.count = 0;' },
  {
    title: 'changed and stored parts of a message',
    change: 'for (const { key',
    into: 'message.entries[0]!.value = 1; node.durable.entries = message.entries; for (const { key',
  },
  {
    title: 'changed arguments',
    change: 'append(node, request.args.key',
    into: 'request.args.value = 3; append(node, request.args.key',
  },
  {
    title: 'an invariant without a memory',
    change: 'invariants: [',
    into: `invariants: [
      { name: 'a', says: 'a', afterStep: (_, node) => node.durable.votedFor },
      invariant({ name: 'b', says: 'b', afterStep: (_, node) => node.durable.votedFor }),`,
  },
  {
    title: 'a handler with fewer parameters',
    change: 'Copied(node, message, from) {\n      node.volatile.heard[from] = message.count;',
    into: 'Copied(node) {',
  },
  {
    title: 'an early return',
    change: 'return settle(node);',
    into: 'if (message.count === 0) return;\n return settle(node);',
  },
  {
    title: 'a copied array of a message',
    change: 'for (const { key',
    into: 'node.durable.entries = message.entries.map((entry) => ({ ...entry }));\n for (const { key',
  },
  {
    title: 'a cloned part of a message, an interface as plain data, and a bug without a source',
    change: 'bugs: { forgets: source,',
    into: `onConnection: { open(node) {
      const message: { readonly entries: readonly Readonly<Entry>[] } = node.durable;
      node.durable.entries = clone(message).entries;
      const entry: Entry = { key: 'x', value: 1 };
      node.mark('stored', entry);
      node.sync({ entries: [entry], byKey: new Map([['x', entry]]), hash: new Uint8Array(1), size: 1n });
    } },
    bugs: { forgets: { summary: 's', property: 'p' },`,
  },
  {
    title: 'an answer to a request of any kind',
    change: 'node.reply(request.ref, 4)',
    into: 'node.redirect(request.ref, node.peers[0] ?? null)',
  },
  { title: 'a sum of times', change: 'ms(10)', into: 'ms(10) + ms(node.options.retryMs) / 2' },
  { title: 'a request reference stored in the state', change: 'settle(node);', into: 'settle(node);' },
  {
    title: 'a standalone invariant',
    change: 'const source = {',
    into: `import { type Invariant, type NodeView } from '../../engine/index.js';
export const byPlace: Invariant<Bank> = invariant({
  name: 'i', says: 's',
  memory: () => ({ most: 0 }),
  note(memory, node, world) { memory.most = Math.max(world.nodes.length, node.durable.entries.length); },
  afterStep: ({ most }, node) => most.toFixed() + node.durable.votedFor,
  atEnd: ({ most }, world) => most.toFixed() + world.node('n1' as NodeId)?.durable.votedFor,
});
export const byNode = invariant({
  name: 'i', says: 's',
  memory: () => new Set<number>(),
  afterStep: (seen, node: NodeView<Bank>, world) => (seen.has(node.durable.entries.length) ? world.nodes[0]!.durable.votedFor : null),
});
const source = {`,
  },
  { title: 'a timer with a key', change: "setTimer('tick', ms(10)", into: "setTimer('tick', ms(10), undefined, 'n2'" },
];

const minimal = `
import { defineProtocol, nodeId } from '../../engine/index.js';
export const silent = defineProtocol<{}>({ name: 'silent' });
export const said: string = silent.source + silent.summary;
export const ping = defineProtocol<{ messages: { Ping: {} } }>({
  name: 'ping', source: 's', summary: 's',
  onStart: (node) => node.broadcast({ type: 'Ping' }),
  onMessage: { Ping: (node, _ping, from) => node.send(from, { type: 'Ping' }) },
});
export const unasked = defineProtocol<{ messages: { Ping: {} } }>({
  name: 'ping', source: 's', summary: 's',
  onMessage: { Ping() {} },
  onTimer: { tick() {} }, // ✗ 2322
  options: { everyMs: 4 }, // ✗ 2322
  durable: () => ({ entries: [] }), // ✗ 2322
  bugs: { forgets: { summary: 's', property: 'p', source: 's', scenario: 's' } }, // ✗ 2322
});
export const silentSpeaks = defineProtocol<{}>({
  name: 'silent', source: 's', summary: 's',
  onStart(node) {
    node.send(nodeId('n1'), { type: 'Ping' }); // ✗ 2345
    node.setTimer('tick', 4); // ✗ 2345
    node.bug('any'); // ✗ 2345
  },
});
// What a simulation must not see.
setTimeout(() => {}, 1); // ✗ 2304
process.exit(); // ✗ 2591
`;

const place = (index: number): string => `tests/types/snippet-${index}.ts`;
const texts: { title: string; text: string; at?: Case['at'] }[] = [
  ...refused.map(({ title, change, into, at }) => ({ title: `refuses ${title}`, text: changed(change, into), at })),
  ...missingParts.map((part) => ({
    title: `refuses a definition without ${part.split(':')[0]}`,
    text: changed(part, ''),
    at: ['export const bank', 2345] as const,
  })),
  ...accepted.map(({ title, change, into }) => ({ title: `accepts ${title}`, text: changed(change, into) })),
  { title: 'allows every part to be omitted, and then rejects its use', text: minimal },
];
const found = compile(new Map(texts.map(({ text }, index) => [place(index), text])), { types: [], allowUnused: true });

describe('defineProtocol', () => {
  it.each(texts.map((one, index) => ({ ...one, index })))('$title', ({ title, text, at, index }) => {
    const lines = text.split('\n').map((line) => line.trim());
    const expected = lines.flatMap((line) => {
      const mark = /✗ (\d+)/.exec(line);
      return mark === null ? [] : [`${line} → ${mark[1]}`];
    });
    if (at !== undefined) expected.push(`${lines.find((line) => line.startsWith(at[0]))} → ${at[1]}`);
    // Only cases titled "accepts …" may expect no error.
    expect(expected.length > 0, 'a rejected case needs an error marker').toBe(!title.startsWith('accepts'));
    const errors = found.get(place(index))!;
    expect(errors.map(({ line, code }) => `${lines[line - 1]} → ${code}`)).toEqual(expected);
  });
});

function changed(change: string, into: string): string {
  if (!bank.includes(change)) throw new Error(`the protocol has no ${JSON.stringify(change)}`);
  return bank.replace(change, () => into);
}
