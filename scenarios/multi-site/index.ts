import type { ScriptedRequest } from '../shared/scripted-workload.js';
import { multiSite } from '../../protocols/multi-site/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { clockSkew } from './experiments/clock-skew.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { stormy, stormyFailover } from './storms.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** Each site has one client, in its own region. */
const CLIENTS = { dublin: 'c1', tokyo: 'c2', virginia: 'c3' } as const;

function at(atMs: number, site: keyof typeof CLIENTS, request: string, args: ScriptedRequest['args']): ScriptedRequest {
  return { at: `${atMs}ms`, client: CLIENTS[site], target: site, request, args };
}

/** A message takes about 105 ms from one site to the other. */
const twoSites = {
  protocol: multiSite,
  nodes: ['dublin', 'tokyo'],
  network: { regions: { dublin: 'eu-west-1', c1: 'eu-west-1', tokyo: 'ap-northeast-1', c2: 'ap-northeast-1' } },
  clocks: 'true',
} satisfies Partial<ScenarioDefinition>;

/** Rare digests keep the message diagram readable. */
const digestMs = 5_000;

const cart = (value: string) => ({ key: 'cart', value });
const readBoth = (atMs: number, key: string) => [
  at(atMs, 'dublin', 'read', { key }),
  at(atMs, 'tokyo', 'read', { key }),
];

/** Two adds in sequence while dublin's clock is ahead. */
const sharedCart = {
  ...twoSites,
  clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { dublin: { offset: '500ms' } } },
  script: [at(200, 'dublin', 'add', cart('milk')), at(500, 'tokyo', 'add', cart('eggs')), ...readBoth(800, 'cart')],
  check: { consistency: 'eventual', model: 'set', settle: '200ms' },
  finalReads: false,
  until: '1s',
} satisfies Partial<ScenarioDefinition>;

const letter = (index: number, value: string) => ({ key: 'word', index, value });

export const scenarios: readonly (ScenarioDefinition | SystemDefinition | Experiment)[] = [
  {
    ...twoSites,
    name: 'multi-site/failover',
    summary: 'The active site fails before its last write has reached the passive site, which takes over without it.',
    teaches:
      'The write of 2 was acknowledged, and is still on the disk in dublin, but dublin must discard it to rejoin. An ' +
      'asynchronous standby loses the writes that it had not received. Only waiting for it would prevent that.',
    options: { topology: 'active-passive', failoverMs: 600 },
    script: [
      at(200, 'dublin', 'write', { key: 'x', value: 1 }),
      at(600, 'dublin', 'write', { key: 'x', value: 2 }),
      at(1_800, 'tokyo', 'read', { key: 'x' }),
      at(1_900, 'tokyo', 'write', { key: 'y', value: 3 }),
      { ...at(3_000, 'dublin', 'read', { key: 'y' }), target: ['dublin', 'tokyo'] },
    ],
    faults: [
      { do: 'partition', shape: { groups: [['dublin'], ['tokyo']] }, at: '550ms', for: '1500ms' },
      { do: 'crash', target: 'dublin', at: '700ms', for: '1400ms' },
    ],
    check: { consistency: 'linearizable', model: 'kv' },
    until: '3500ms',
    expects: { violation: 'linearizable' },
  },
  {
    ...sharedCart,
    name: 'multi-site/skewed-cart',
    summary: 'Under last writer wins, a clock that is 500 ms ahead erases a later addition to a shopping cart.',
    teaches:
      'tokyo adds eggs to a cart that already holds milk, but its timestamp is lower than the one from dublin. With ' +
      '--set options.timestamps=hybrid, the eggs survive, although concurrent updates can still be lost.',
    options: { type: 'set', digestMs },
    expects: { violation: 'eventual' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...sharedCart,
    name: 'multi-site/merged-cart',
    summary:
      'An observed-remove set keeps the addition that multi-site/skewed-cart loses, and one that races with a removal.',
    teaches:
      'The set uses no clock. A removal covers only the tags that its site has seen, so the milk that tokyo adds ' +
      'concurrently stays. With --bug removes-by-value, tokyo drops it.',
    options: { type: 'set', conflicts: 'crdt', digestMs },
    script: [
      ...sharedCart.script,
      at(1_200, 'dublin', 'remove', cart('milk')),
      at(1_220, 'tokyo', 'add', cart('milk')),
      ...readBoth(1_600, 'cart'),
    ],
    until: '1800ms',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...twoSites,
    name: 'multi-site/siblings',
    summary: 'Two sites write one key concurrently. Version vectors keep both values until a client merges them.',
    teaches:
      'Neither write had seen the other, so neither replaces the other. The store cannot merge arbitrary values: the ' +
      'client gets both siblings, and puts a merged value with the context that covers them.',
    options: { conflicts: 'version-vectors', digestMs },
    script: [
      at(200, 'dublin', 'put', { key: 'room', value: 'Ana' }),
      at(220, 'tokyo', 'put', { key: 'room', value: 'Ken' }),
      { ...at(600, 'dublin', 'get', { key: 'room' }), keep: 'found' },
      at(700, 'dublin', 'put', { key: 'room', value: 'Ana and Ken', context: '$found.context' }),
      at(1_000, 'tokyo', 'get', { key: 'room' }),
    ],
    until: '1200ms',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...twoSites,
    name: 'multi-site/last-ticket',
    summary: 'Two sites each see one ticket left, and each sells it. The counter keeps both sales and converges to −1.',
    teaches:
      'A CRDT loses no update, but it cannot enforce a rule such as "never below zero". That needs coordination ' +
      'before the sale, for example one active site for the key.',
    options: { type: 'pn-counter', conflicts: 'crdt', digestMs },
    script: [
      at(200, 'dublin', 'add', { key: 'tickets', value: 1 }),
      at(450, 'tokyo', 'read', { key: 'tickets' }),
      at(500, 'dublin', 'read', { key: 'tickets' }),
      at(520, 'dublin', 'add', { key: 'tickets', value: -1 }),
      at(550, 'tokyo', 'read', { key: 'tickets' }),
      at(570, 'tokyo', 'add', { key: 'tickets', value: -1 }),
      ...readBoth(900, 'tickets'),
    ],
    check: { consistency: 'linearizable', model: 'counter' },
    until: '1100ms',
    expects: { violation: 'linearizable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    protocol: multiSite,
    name: 'multi-site/late-origin',
    summary: 'Three sites edit one word. An insertion reaches dublin before the letter in front of which it was made.',
    teaches:
      'dublin holds back the "a" until the "r" arrives, and all sites read "cart". With --bug ignores-right-origin, ' +
      'dublin places the "a" at once and in the wrong position, and no later message corrects it.',
    nodes: ['dublin', 'tokyo', 'virginia'],
    options: { type: 'sequence', conflicts: 'crdt', digestMs },
    network: { links: [{ from: 'tokyo', to: 'dublin', latency: '400ms' }] },
    script: [
      at(100, 'dublin', 'insert', letter(0, 'c')),
      at(200, 'dublin', 'insert', letter(1, 't')),
      at(300, 'tokyo', 'insert', letter(1, 'r')),
      at(400, 'virginia', 'insert', letter(1, 'a')),
      ...readBoth(900, 'word'),
    ],
    until: '1s',
    swarm: NO_ADDED_FAULTS,
  },
  stormy,
  stormyFailover,
  clockSkew,
];
