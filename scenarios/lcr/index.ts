import { lcr } from '../../protocols/lcr/protocol.js';
import { lcrComplexity } from '../chang-roberts/experiments/ring-complexity.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const scenarios = scenariosOf(lcr, [
  {
    name: 'lcr/random-placement',
    summary: 'Eight processes on a synchronous ring. The largest UID returns to its owner after eight rounds.',
    teaches:
      'All UIDs advance one hop per round. The leader knows the result in round n, and a report around the ring ' +
      'informs all others by round 2n − 1.',
    nodes: 8,
    until: '2s',
  },
  {
    name: 'lcr/worst-placement',
    summary: 'The UIDs decrease in the direction in which messages travel, so the election takes n(n + 1)/2 messages.',
    teaches:
      'The election takes n rounds however the UIDs are arranged on the ring, but the number of messages can grow to ' +
      'O(n²).',
    nodes: 8,
    options: { placement: 'descending' },
    until: '2s',
  },
  {
    name: 'lcr/slow-link',
    summary: 'Messages on one link take longer than a round, so they arrive too late and are ignored.',
    teaches:
      'A synchronous algorithm works on a real network only if latency + clock skew < round length. With --set ' +
      'options.roundMs=100, the bound holds again.',
    nodes: 8,
    network: { links: [{ from: 'n3', to: 'n4', latency: '60ms' }] },
    until: '4s',
    expects: { violation: 'everybody learns' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'lcr/drifting-clock',
    summary:
      'One clock runs 25% slow, so its process falls further behind each round until its messages arrive too late.',
    teaches: 'Clock-driven rounds need synchronized clocks. A slow clock has the same effect as a slow link.',
    nodes: 8,
    options: { placement: 'ascending' },
    clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { n4: { driftPpm: -250_000 } } },
    until: '4s',
    expects: { violation: 'everybody learns' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'lcr/lost-message',
    summary: 'The message with the largest UID is lost. The rounds continue, but no process is elected.',
    teaches: 'A process cannot tell a lost message from a round in which its neighbour had nothing to send.',
    nodes: 8,
    options: { identities: [1, 2, 8, 3, 4, 5, 6, 7] },
    network: { links: [{ from: 'n3', to: 'n4', loss: 1 }] },
    until: '4s',
    expects: { violation: 'everybody learns' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'lcr/stormy',
    summary:
      'Messages are delayed and reordered and clocks are skewed, but all within the synchronous model’s timing ' +
      'bounds.',
    teaches: 'A message may take any amount of time, as long as it arrives within its round.',
    nodes: 9,
    options: { roundMs: 20 },
    network: { latency: { uniform: ['0ms', '18ms'] }, duplicate: 0.2 },
    clocks: { offsetMax: '5s', driftPpmMax: 2000 },
    until: '2s',
    swarm: { families: [], disk: false },
  },
  lcrComplexity,
]);
