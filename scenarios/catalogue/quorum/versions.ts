import { quorum } from '../../../protocols/quorum/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { never } from '../liveness-properties.js';
import { get, oneCourse, put, read, write } from './workload.js';

/** Two clients have read the same, and write at the same time at different nodes; a third one reconciles. */
const concurrentPuts = {
  ...oneCourse,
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

export const siblings: ScenarioDefinition = {
  ...concurrentPuts,
  protocol: quorum,
  name: 'quorum/siblings',
  summary:
    'Two clients add to one shopping cart at the same time. Both carts are kept, until a third client merges them.',
  teaches:
    'Each version names the versions that its writer had seen. Of these two neither had seen the other, so both stay, ' +
    'as siblings; a write with the context of both replaces both.',
  options: { versions: 'dotted', settledAfterMs: 1_000 },
  properties: [never('the merged cart replaces both', { mark: 'siblings', detail: { count: 3 } })],
};

export const siblingsVectors: ScenarioDefinition = {
  ...siblings,
  name: 'quorum/siblings-vectors',
  summary:
    'The carts of quorum/siblings with the version vectors of Dynamo: both are kept, because two nodes coordinate the writes.',
  teaches:
    'Version vectors detect concurrent writes through different nodes. For writes through one node, see quorum/same-coordinator.',
  options: { ...siblings.options, versions: 'vectors' },
};

export const lostUpdate: ScenarioDefinition = {
  ...concurrentPuts,
  protocol: quorum,
  name: 'quorum/lost-update',
  summary:
    'The same two clients, but the last writer wins: one of the two carts is gone, although it was acknowledged.',
  teaches:
    'Timestamps put all writes into one order, and keep the last. Both clients are told that all is well, and the ' +
    'bread (or the eggs) never arrive.',
  options: { versions: 'timestamps' },
  // Without the client that merges what is no longer there.
  until: '450ms',
  expects: { violation: 'No Lost Write' },
};

/** Two clients have read the same, and write one after the other through one node. */
const sameCoordinator = {
  ...oneCourse,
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

export const sameCoordinatorVectors: ScenarioDefinition = {
  ...sameCoordinator,
  protocol: quorum,
  name: 'quorum/same-coordinator',
  summary:
    'Two clients write at the same time through one node, with version vectors as Dynamo has them: one write is lost.',
  teaches:
    'One counter for each node gives the order of that node’s writes, and not which versions a writer had seen: the ' +
    'second version seems to come after the first, and replaces it. So published, and repaired by dotted version ' +
    'vectors.',
  options: { versions: 'vectors' },
  expects: { violation: 'No Lost Write' },
};

export const sameCoordinatorDotted: ScenarioDefinition = {
  ...sameCoordinator,
  protocol: quorum,
  name: 'quorum/same-coordinator-dotted',
  summary: 'The same two clients and the same node, with dotted version vectors: both writes are kept.',
  teaches:
    'A version has an identity of its own, apart from the versions that its writer had seen. So one node can write ' +
    'siblings.',
  options: { versions: 'dotted', settledAfterMs: 800 },
};

/** n1's clock is half a second ahead. */
const skewed = {
  ...oneCourse,
  clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { n1: { offset: '500ms' } } },
  until: '1s',
} satisfies Partial<ScenarioInput>;

export const skewedClocks: ScenarioDefinition = {
  ...skewed,
  protocol: quorum,
  name: 'quorum/skewed-clocks',
  summary:
    'The clock of one node is half a second ahead: a later write through another node is acknowledged, and loses.',
  teaches:
    'The last writer wins by the clocks, and not by the order of events. The later write never becomes visible, and ' +
    'its client is not told. Better clocks make it rarer; only versions that say what they replace make it ' +
    'impossible.',
  script: [write('100ms', 'c1', 'n1', 1), write('300ms', 'c2', 'n2', 2), read('500ms', 'c2', 'n2')],
  expects: { violation: 'No Lost Write' },
};

export const skewedClocksDotted: ScenarioDefinition = {
  ...skewed,
  protocol: quorum,
  name: 'quorum/skewed-clocks-dotted',
  summary: 'The same clocks, but versions say what they replace: the later write wins, even if its clock is behind.',
  teaches: 'Where causality decides, clocks do not matter.',
  options: { versions: 'dotted', settledAfterMs: 800 },
  script: [
    put('100ms', 'c1', 'n1', 1),
    get('200ms', 'c2', 'n2'),
    put('300ms', 'c2', 'n2', 2),
    get('500ms', 'c2', 'n2'),
  ],
};

export const shoppingCart: ScenarioDefinition = {
  ...oneCourse,
  protocol: quorum,
  name: 'quorum/shopping-cart',
  summary: 'The network parts, and a cart is filled on both sides. When it heals, both carts meet as siblings.',
  teaches:
    'With R = W = 1 a store can always be written to. In return, clients may see different values: conflicts are ' +
    'resolved later, by the clients that read them.',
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
};

export const versionScenarios = [
  siblings,
  siblingsVectors,
  lostUpdate,
  sameCoordinatorVectors,
  sameCoordinatorDotted,
  skewedClocks,
  skewedClocksDotted,
  shoppingCart,
];
