import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre } from '../shared/key-value-workload.js';
import { follows, happens, never, servedWithin } from '../shared/liveness-properties.js';
import { noBackgroundRepair, scriptedSetup, read, registerWorkload, regularStore, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'quorum/happy-path',
  summary:
    'Five nodes with three replicas per key. Any node coordinates a request, and two of three replies form a quorum.',
  teaches:
    'There is no leader. The coordinator sends a write to the key’s three replicas on the ring, and replies when two ' +
    'have stored it. A read queries the same replicas, returns the newer of the first two replies, and repairs any ' +
    'stale replica.',
  nodes: 5,
  options: { settledAfterMs: 4_000 },
  until: '5s',
  network: dataCentre,
  clocks: 'true',
  clients: { ...registerWorkload, stop: '4s' },
  check: regularStore,
  progress: '1s',
  swarm: NO_ADDED_FAULTS,
};

export const levels: ScenarioInput = {
  ...scriptedSetup,
  name: 'quorum/levels',
  summary:
    'One of three replicas is down. Requests at consistency level ONE or QUORUM succeed, and requests at ALL do not.',
  teaches:
    'Each request chooses how many replicas to wait for. A low level risks a stale value, and a high level risks ' +
    'getting no reply.',
  options: noBackgroundRepair,
  until: '2500ms',
  script: [
    write('100ms', 'c1', 'n1', 1, 'ALL'),
    write('400ms', 'c1', 'n1', 2, 'ONE'),
    read('500ms', 'c1', 'n2', 'QUORUM'),
    write('600ms', 'c1', 'n2', 3, 'QUORUM'),
    read('700ms', 'c1', 'n1', 'ONE'),
    read('800ms', 'c1', 'n1', 'ALL'),
  ],
  faults: [{ do: 'crash', target: 'n3', at: '300ms', for: '2s' }],
};

export const minority: ScenarioInput = {
  ...scriptedSetup,
  name: 'quorum/minority',
  summary:
    'One of three replicas crashes, and another halts with a damaged disk. Only requests at consistency level ONE ' +
    'succeed.',
  teaches:
    'A node with a damaged disk may have lost versions that it acknowledged, so it must not count towards a quorum. ' +
    'A read without a quorum fails. A write gets no reply, because it may have taken effect.',
  options: noBackgroundRepair,
  disk: { syncLatency: '1ms' },
  until: '2s',
  script: [
    write('100ms', 'c1', 'n1', 1, 'ALL'),
    write('500ms', 'c1', 'n1', 2, 'ONE'),
    read('600ms', 'c1', 'n1', 'ONE'),
    write('700ms', 'c2', 'n1', 3, 'QUORUM'),
    read('700ms', 'c3', 'n1', 'QUORUM'),
  ],
  faults: [
    { do: 'crash', target: 'n3', at: '200ms' },
    { do: 'crash', target: 'n2', at: '200ms', for: '200ms' },
    { do: 'disk', target: 'n2', how: 'corrupt', field: 'store', at: '300ms' },
  ],
  properties: [
    ...servedWithin('50ms', 'c1'),
    happens('n2 halts', { event: 'halt', node: 'n2' }, '100ms'),
    never('the QUORUM write is not acknowledged', { event: 'ok', node: 'c2' }),
    follows('the QUORUM read fails', { event: 'invoke', node: 'c3' }, { event: 'fail', node: 'c3' }, '900ms'),
  ],
};

const REFUSED = [
  { request: 'write', args: { key: 'x', value: 1 } },
  { request: 'cas', args: { key: 'x', from: null, to: 1 } },
  { request: 'append', args: { key: 'x', value: 1 } },
  { request: 'join', args: { node: 'n9' } },
  { request: 'leave', args: { node: 'n3' } },
];

export const refusals: ScenarioInput = {
  ...scriptedSetup,
  name: 'quorum/refusals',
  summary:
    'A store that keeps siblings rejects requests it cannot support, such as compare-and-set, append, and writes ' +
    'with no causal context.',
  teaches:
    'Some requests need a total order of updates, lack a context, name an unknown node, or would leave fewer ' +
    'than N nodes in the ring. These requests fail immediately and have no effect.',
  options: { ...noBackgroundRepair, versions: 'dotted' },
  until: '500ms',
  script: REFUSED.map((operation) => ({ ...operation, at: '50ms', client: 'c1', target: 'n1' })),
  properties: REFUSED.map(({ request: name }) => happens(`${name} is refused`, { event: 'fail', name }, '200ms')),
  swarm: NO_ADDED_FAULTS,
};
