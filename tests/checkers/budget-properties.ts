import {
  always,
  broadcastProperties,
  conservation,
  deliveryCounts,
  eventually,
  eventuallyAlways,
  leaderUniqueness,
  leadsTo,
  mutualExclusion,
  shortElections,
  noLostUpdate,
  type BroadcastEvent,
  type BroadcastProperty,
  type Budget,
  type DeliveryEvent,
  type LockEvent,
  type ObservedTrace,
  type PropertyOptions,
  type PropertyVerdict,
} from '../../checkers/index.js';
import { NODES } from './properties/broadcast-oracle.js';

/** A trace property, checked on one trace that satisfies it and one that violates it. */
export interface CheckedProperty {
  readonly name: string;
  readonly check: (budget: Partial<Budget>) => PropertyVerdict;
  /** True if the check uses constant memory. */
  readonly byLists: boolean;
}

const MESSAGES = Array.from({ length: 40 }, (_, i) => `m${i}`);

const delivered = (node: string, message: string): BroadcastEvent => ({ type: 'deliver', node, message });
const inOrder = MESSAGES.flatMap((message, i): BroadcastEvent[] => [
  { type: 'broadcast', node: NODES[i % 3]!, message },
  ...NODES.map((node) => delivered(node, message)),
]);
const torn: readonly BroadcastEvent[] = [
  ...inOrder,
  { type: 'broadcast', node: 'a', message: 'x' },
  { type: 'broadcast', node: 'a', message: 'y' },
  ...['x', 'y'].map((message) => delivered('b', message)),
  ...['y', 'x', 'x'].map((message) => delivered('c', message)),
];

const BROADCASTS: readonly BroadcastProperty[] = [
  'validity',
  'agreement',
  'uniform agreement',
  'integrity',
  'uniform total order',
  'uniform FIFO order',
  'causal order',
];

const deliveries = (times: number): DeliveryEvent[] =>
  MESSAGES.flatMap((message, i) => [
    { type: 'sent', message },
    ...Array.from({ length: i === 39 ? times : 1 }, () => ({ type: 'delivered', message }) as const),
  ]);

const locks = (last: 'enter' | 'leave'): LockEvent[] =>
  MESSAGES.flatMap((who, i): LockEvent[] => [
    { type: 'enter', who, lock: `l${i}` },
    { type: 'leave', who, lock: `l${i}` },
    { type: 'enter', who, lock: 'all' },
    { type: i === 38 ? last : 'leave', who, lock: 'all' },
  ]);

const states: ObservedTrace<number> = {
  states: MESSAGES.map((_, i) => ({ time: 10 * i, state: i })),
  end: 10 * MESSAGES.length,
};
const window = { from: 0, within: 50 };

type Judge = (right: boolean, options: PropertyOptions) => PropertyVerdict;

const judges: readonly (readonly [name: string, judge: Judge, byLists?: boolean])[] = [
  ...BROADCASTS.map((property): [string, Judge] => [
    property,
    (right, options) =>
      broadcastProperties(right ? inOrder : torn, NODES, { ...options, properties: [property], complete: true })[0]!,
  ]),
  ...[0, 1, 2].map((which): [string, Judge] => [
    `delivery counts, ${which}`,
    (right, options) =>
      deliveryCounts(deliveries(right ? 1 : which === 1 ? 0 : 2), { ...options, complete: true })[which]!,
  ]),
  [
    'one leader a term',
    (right, options) =>
      leaderUniqueness(
        [...MESSAGES.map((node, term) => ({ node, term })), { node: 'm7', term: right ? 7 : 8 }],
        options,
      ),
  ],
  ['mutual exclusion', (right, options) => mutualExclusion(locks(right ? 'leave' : 'enter'), options)],
  [
    'no lost update',
    (right, options) =>
      noLostUpdate(
        MESSAGES.flatMap((who, i) => [
          { type: 'read', who, key: 'x', value: right || i < 39 ? i : 0 },
          { type: 'write', who, key: 'x' },
        ]),
        options,
      ),
  ],
  [
    'conservation',
    (right, options) =>
      conservation(
        MESSAGES.map((_, i) => ({ balances: { a: i, b: right || i < 39 ? 40 - i : 0 } })),
        40,
        options,
      ),
    true,
  ],
  [
    'short elections',
    (right, options) =>
      shortElections(
        { events: MESSAGES.map((node, time) => ({ type: 'stands', node, time, term: node })), end: 40 },
        { within: 50, termsMax: right ? 40 : 39 },
        options,
      ),
    true,
  ],
  ['always', (right, options) => always(states, (state) => right || state < 30, options), true],
  ['eventually', (right, options) => eventually(states, (state) => state === (right ? 5 : 6), window, options), true],
  [
    'leadsTo',
    (right, options) =>
      leadsTo(
        states,
        (state) => state % 10 === 0,
        (state) => state % 10 === (right ? 5 : 6),
        window,
        options,
      ),
  ],
  [
    'eventuallyAlways',
    (right, options) => eventuallyAlways(states, (state) => state >= (right ? 5 : 6), window, options),
    true,
  ],
];

export const properties: readonly CheckedProperty[] = judges.flatMap(([name, judge, byLists = false]) =>
  [true, false].map((right) => ({
    name: `${name}, ${right ? 'satisfied' : 'violated'}`,
    check: (budget: Partial<Budget>) => judge(right, { budget }),
    byLists,
  })),
);
