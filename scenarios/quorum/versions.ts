import type { ScenarioInput } from '../../harness/schema/schema.js';
import { never } from '../shared/liveness-properties.js';
import { get, scriptedSetup, put, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/**
 * Two clients read the same version and write concurrently through different nodes. A third client reconciles the
 * siblings.
 */
const concurrentPuts = {
  ...scriptedSetup,
  until: '1500ms',
  script: [
    put('100ms', 'c1', 'n1', 'milk'),
    get('200ms', 'c1', 'n1'),
    get('200ms', 'c2', 'n2'),
    put('300ms', 'c1', 'n1', 'milk, bread'),
    put('300ms', 'c2', 'n2', 'milk, eggs'),
    get('500ms', 'c3', 'n3'),
    put('600ms', 'c3', 'n3', 'milk, bread, eggs'),
    get('800ms', 'c1', 'n1'),
  ],
} satisfies Partial<ScenarioInput>;

const siblings: ScenarioInput = {
  ...concurrentPuts,
  name: 'quorum/siblings',
  summary:
    'Two clients add to one shopping cart at the same time. Both carts are kept, until a third client merges them.',
  teaches:
    'Each version records the versions that its writer had seen. Neither of these two writers saw the other’s ' +
    'version, so both are kept as siblings. A write whose context includes both replaces both.',
  options: { versions: 'dotted', settledAfterMs: 1_000 },
  properties: [never('the merged cart replaces both', { mark: 'siblings', detail: { count: 3 } })],
  swarm: NO_ADDED_FAULTS,
};

/** Two clients read the same version, and then write one after the other through the same node. */
const sameCoordinator = {
  ...scriptedSetup,
  until: '1s',
  script: [
    put('100ms', 'c1', 'n1', 'milk'),
    get('200ms', 'c1', 'n1'),
    get('200ms', 'c2', 'n1'),
    put('300ms', 'c1', 'n1', 'milk, bread'),
    put('400ms', 'c2', 'n1', 'milk, eggs'),
    get('600ms', 'c3', 'n2'),
  ],
} satisfies Partial<ScenarioInput>;

/** n1's clock is half a second ahead. */
const skewed = {
  ...scriptedSetup,
  clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { n1: { offset: '500ms' } } },
  until: '1s',
} satisfies Partial<ScenarioInput>;

export const versionScenarios: readonly ScenarioInput[] = [
  siblings,
  {
    ...siblings,
    name: 'quorum/siblings-vectors',
    summary:
      'The same updates as quorum/siblings, with Dynamo’s version vectors. Both carts are kept, because different ' +
      'nodes coordinate the writes.',
    teaches:
      'Version vectors detect concurrent writes through different nodes. For writes through one node, see ' +
      'quorum/same-coordinator.',
    options: { ...siblings.options, versions: 'vectors' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...concurrentPuts,
    name: 'quorum/lost-update',
    summary:
      'Two clients add to one shopping cart concurrently under last-writer-wins, and one acknowledged update is lost.',
    teaches:
      'Timestamps put all writes in one order, and only the last write is kept. Both clients get an acknowledgement, ' +
      'but the item that one of them added disappears from the cart.',
    options: { versions: 'timestamps' },
    // End the run before the third client's merge.
    until: '450ms',
    script: concurrentPuts.script.slice(0, -3),
    expects: { violation: 'No Lost Write' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...sameCoordinator,
    name: 'quorum/same-coordinator',
    summary: 'Two clients write concurrently through the same node. With Dynamo’s version vectors, one write is lost.',
    teaches:
      'A per-node counter records the order of that node’s writes, not what each writer had seen. The second version ' +
      'appears to descend from the first and replaces it. This flaw is in the published design, and dotted version ' +
      'vectors fix it.',
    options: { versions: 'vectors' },
    expects: { violation: 'No Lost Write' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...sameCoordinator,
    name: 'quorum/same-coordinator-dotted',
    summary: 'Two clients write concurrently through the same node. With dotted version vectors, both writes are kept.',
    teaches:
      'Each version has its own identifier (its dot), stored separately from the versions that its writer had seen. ' +
      'Two writes through the same node can therefore be kept as siblings.',
    options: { versions: 'dotted', settledAfterMs: 800 },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...skewed,
    name: 'quorum/skewed-clocks',
    summary:
      'One node’s clock is half a second ahead, so a later write through another node is acknowledged but discarded.',
    teaches:
      'Last-writer-wins follows the clocks, not the real order of events. The later write never becomes visible, and ' +
      'its client gets no error. Better clocks make this rarer, but only causal versioning prevents it.',
    script: [write('100ms', 'c1', 'n1', 1), write('300ms', 'c2', 'n2', 2), read('500ms', 'c2', 'n2')],
    expects: { violation: 'No Lost Write' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...skewed,
    name: 'quorum/skewed-clocks-dotted',
    summary:
      'The same clock skew as quorum/skewed-clocks, with dotted version vectors: the later write wins despite its ' +
      'lower timestamp.',
    teaches: 'When versions are ordered by causality, clock skew does not matter.',
    options: { versions: 'dotted', settledAfterMs: 800 },
    script: [
      put('100ms', 'c1', 'n1', 1),
      get('200ms', 'c2', 'n2'),
      put('300ms', 'c2', 'n2', 2),
      get('500ms', 'c2', 'n2'),
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...scriptedSetup,
    name: 'quorum/shopping-cart',
    summary:
      'A cart is updated on both sides of a partition. When the partition heals, the two versions become siblings.',
    teaches:
      'With R = W = 1, the store always accepts writes. In return, clients may see different values, and must ' +
      'resolve conflicts later when they read.',
    options: { versions: 'dotted', r: 1, w: 1, settledAfterMs: 4_000 },
    until: '5s',
    script: [
      put('100ms', 'c1', 'n1', 'milk'),
      get('600ms', 'c1', 'n1'),
      get('600ms', 'c2', 'n3'),
      put('700ms', 'c1', 'n1', 'milk, bread'),
      put('800ms', 'c2', 'n3', 'milk, eggs'),
      get('900ms', 'c1', 'n2'),
      get('4s', 'c3', 'n2'),
      put('4100ms', 'c3', 'n2', 'milk, bread, eggs'),
    ],
    faults: [{ do: 'partition', shape: { groups: [['n1', 'n2'], ['n3']] }, at: '500ms', for: '1500ms' }],
  },
];
