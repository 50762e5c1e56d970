import { quorum } from '../../../protocols/quorum/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { dataCentre } from '../key-value-workload.js';
import { follows, happens, never, servedWithin } from '../liveness-properties.js';
import { nothingBehind, oneCourse, read, registerWorkload, regularStore, write } from './workload.js';

export const happyPath: ScenarioDefinition = {
  protocol: quorum,
  name: 'quorum/happy-path',
  summary: 'Five nodes, three of which keep each key: any node takes a request, two answers of three are enough.',
  teaches:
    'There is no leader. The node that a client asks sends a write to the three nodes that the ring names, and ' +
    'answers when two have it. A read asks the same three, takes the latest of two answers, and repairs a replica ' +
    'that is behind.',
  nodes: 5,
  options: { settledAfterMs: 4_000 },
  until: '5s',
  network: dataCentre,
  clocks: 'true',
  clients: { ...registerWorkload, stop: '4s' },
  check: regularStore,
  progress: '1s',
};

export const levels: ScenarioDefinition = {
  ...oneCourse,
  protocol: quorum,
  name: 'quorum/levels',
  summary:
    'One of three replicas is down. Requests that want ONE or a QUORUM of answers are served, those that want ALL are not.',
  teaches:
    'Each request says how many replicas it waits for. With few it may get an old value, with many it may get no ' +
    'answer.',
  options: nothingBehind,
  until: '2500ms',
  script: [
    write('100ms', 'c1', 'n1', 1, 'ALL'),
    write('400ms', 'c1', 'n1', 2, 'ONE'),
    read('500ms', 'c1', 'n2', 'QUORUM'),
    write('600ms', 'c1', 'n2', 3, 'QUORUM'),
    read('700ms', 'c1', 'n1', 'ONE'),
    read('800ms', 'c1', 'n1', 'ALL'),
  ],
  faults: [{ do: 'crash', whom: 'n3', at: '300ms', for: '2s' }],
};

export const minority: ScenarioDefinition = {
  ...oneCourse,
  protocol: quorum,
  name: 'quorum/minority',
  summary:
    'One replica of three crashes, and another halts because its disk is damaged. Only requests that want ONE answer are served.',
  teaches:
    'A node with a damaged disk may have lost versions that it acknowledged, so it must not count in a quorum. A read without its ' +
    'quorum fails. A write gets no answer, because it may have had an effect.',
  options: nothingBehind,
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
    { do: 'crash', whom: 'n3', at: '200ms' },
    { do: 'crash', whom: 'n2', at: '200ms', for: '200ms' },
    { do: 'disk', whom: 'n2', how: 'corrupt', field: 'store', at: '300ms' },
  ],
  properties: [
    ...servedWithin('50ms', 'c1'),
    happens('n2 halts', { event: 'halt', node: 'n2' }, '100ms'),
    never('the QUORUM write is not acknowledged', { event: 'ok', node: 'c2' }),
    follows('the QUORUM read fails', { event: 'invoke', node: 'c3' }, { event: 'fail', node: 'c3' }, '900ms'),
  ],
};

const REFUSED = [
  { request: 'read', args: { key: 'x' } },
  { request: 'write', args: { key: 'x', value: 1 } },
  { request: 'cas', args: { key: 'x', from: null, to: 1 } },
  { request: 'append', args: { key: 'x', value: 1 } },
  { request: 'join', args: { node: 'n9' } },
  { request: 'leave', args: { node: 'n3' } },
];

export const refusals: ScenarioDefinition = {
  ...oneCourse,
  protocol: quorum,
  name: 'quorum/refusals',
  summary:
    'A store with siblings refuses blind reads and writes, compare-and-set, append, an unknown node, and a ring smaller than N.',
  teaches:
    'Requests that need one order of all updates, or that would lose siblings or replicas, fail at once and have no effect.',
  options: { ...nothingBehind, versions: 'dotted' },
  until: '500ms',
  script: REFUSED.map((operation) => ({ ...operation, at: '50ms', client: 'c1', target: 'n1' })),
  properties: REFUSED.map(({ request: name }) => happens(`${name} is refused`, { event: 'fail', name }, '200ms')),
};
