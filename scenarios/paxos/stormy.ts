import type { ScenarioInput } from '../../harness/schema/schema.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { proposers } from './workload.js';

export const stormy: ScenarioInput = {
  name: 'paxos/stormy',
  summary: 'Five clients propose different values while nodes crash and messages are delayed, duplicated or lost.',
  teaches:
    'Only one value is chosen, regardless of message order. Fuzz this scenario with --bug: with many proposers and ' +
    'constant restarts, most planted bugs appear within a few seeds.',
  nodes: 5,
  // A short timeout makes ballots overlap.
  options: { timeoutMs: 40 },
  until: '3s',
  network: {
    latency: {
      mixture: [
        { weight: 3, of: { uniform: ['1ms', '15ms'] } },
        { weight: 1, of: { uniform: ['15ms', '150ms'] } },
      ],
    },
    loss: 0.15,
    duplicate: 0.1,
  },
  clients: { ...proposers, think: { exponential: { mean: '150ms' } }, start: '1ms' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '20ms', for: '5ms', times: 20, every: '17ms' },
    { do: 'partition', shape: { halves: true }, at: '60ms', for: '60ms', times: 3, every: '130ms' },
  ],
  check: { consistency: 'linearizable', model: 'write-once' },
  progress: '1500ms',
  properties: [marksOnce('a value is chosen', 'learned', '1500ms')],
  swarm: { late: true, powerCutsAfter: ['promised', 'voted', 'began-phase-2'] },
};

export const stormyOptions: ScenarioInput = {
  ...stormy,
  name: 'paxos/stormy-options',
  summary:
    'The random faults of paxos/stormy. The cluster size, livelock remedy and learner strategy vary with the seed.',
  teaches:
    'Which nodes act as proposers and learners affects only progress, never agreement. This scenario is meant for ' +
    'fuzzing; without swarm testing it is the same as paxos/stormy with a longer timeout.',
  options: {},
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};
