import type { ScenarioInput } from '../../harness/schema/schema.js';
import { broadcast } from '../../protocols/broadcast/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';

const deliveries = { deliver: { mark: 'delivered' }, message: 'text' } as const;
const posts = { ...deliveries, broadcast: { mark: 'broadcast' } } as const;

/** Every copy of the first post takes 150 ms to reach n3, and all other messages take 20 ms. */
const schedule = {
  nodes: 3,
  network: { latency: '20ms' },
  clocks: 'true',
  until: '400ms',
  faults: [{ do: 'link', to: 'n3', rule: { latency: '150ms' }, at: 0, for: '35ms' }],
} as const satisfies Partial<ScenarioInput>;

export const scenarios = scenariosOf(broadcast, [
  {
    ...schedule,
    name: 'broadcast/best-effort',
    summary: 'Three nodes chat. Each author sends one copy of its post to each other node.',
    teaches: 'If an author crashes after only one copy has left, the other nodes disagree about the post forever.',
    // The lesson on logical clocks draws this run. With n2 as the main author, only one arrow crosses a lane.
    options: {
      order: 'best-effort',
      chat: [
        { author: 'n2', atMs: 10, text: 'Lunch?' },
        { author: 'n2', atMs: 40, text: 'You pay' },
        { author: 'n1', atMs: 50, text: 'Yes', replyTo: 'Lunch?' },
      ],
    },
    faults: [],
  },
  {
    ...schedule,
    name: 'broadcast/reliable',
    summary: 'Every node relays each new post. All nodes deliver all posts, in three different orders.',
    teaches: 'Reliable broadcast guarantees that correct nodes deliver the same set of messages, in any order.',
    options: { order: 'reliable' },
  },
  {
    ...schedule,
    name: 'broadcast/fifo',
    summary: 'The posts of each author are delivered in order, but n3 sees an answer before its question.',
    teaches: 'A sequence number orders the messages of one sender. It says nothing about those of different senders.',
    options: { order: 'fifo' },
    properties: [{ property: 'FIFO order', ...posts }],
  },
  {
    ...schedule,
    name: 'broadcast/causal',
    summary: 'n3 holds an answer back until its question arrives. Two concurrent posts still appear in either order.',
    teaches: 'A vector clock lists what the author had delivered, and each receiver delivers those messages first.',
    options: { order: 'causal' },
    properties: [{ property: 'causal order', ...posts }],
  },
  {
    ...schedule,
    name: 'broadcast/total-order',
    summary: 'n1 numbers the posts, and all nodes deliver them in that order.',
    teaches: 'Even an author must wait for its own post. Crash n1, and delivery stops: replacing it needs consensus.',
    options: { order: 'total' },
    properties: [{ property: 'total order', ...deliveries }],
  },
  {
    name: 'broadcast/stormy',
    summary: 'Twenty posts are reordered and duplicated, and one author reaches only n2 before it crashes.',
    teaches: 'Relays and the hold-back queue give every correct node the same posts, in causal order.',
    nodes: 4,
    options: {
      chat: Array.from({ length: 20 }, (_, i) => ({
        author: `n${(i % 4) + 1}`,
        atMs: 10 * (i + 1),
        text: `m${i + 1}`,
      })),
    },
    network: { latency: { uniform: ['1ms', '150ms'] }, duplicate: 0.1 },
    until: '4s',
    swarm: {},
    faults: [
      { do: 'link', from: 'n4', to: ['n1', 'n3'], rule: { loss: 1 }, at: '150ms', for: '20ms' },
      { do: 'crash', target: 'n4', at: '170ms' },
    ],
    properties: [
      { property: 'validity', ...posts, complete: true },
      { property: 'agreement', ...deliveries, complete: true },
      { property: 'uniform causal order', ...posts },
    ],
  },
]);
