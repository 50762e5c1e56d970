import type { ScenarioInput } from '../../harness/schema/schema.js';
import { marksOnce } from '../shared/liveness-properties.js';

/** Settings shared by all the random-fault scenarios for this protocol. */
const storm = {
  nodes: 4,
  until: '12s',
  // Every fault that swarm testing injects has ended by this time.
  options: { repairedAfterMs: 8000 },
  // A client whose coordinator crashes times out and tries another node, well within the time limit of the `progress`
  // check.
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], timeout: '500ms', stop: '9s' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '300ms', for: '250ms', times: 6, every: '430ms' },
    { do: 'partition', shape: { halves: true }, at: '450ms', for: '330ms', times: 4, every: '610ms' },
    { do: 'link', rule: { loss: 0.1 }, at: '100ms', for: '3s' },
  ],
  progress: '1500ms',
  // An abort also counts as a reply, so the `progress` check alone would accept a protocol that always aborts. However,
  // a correct protocol may also abort every transaction if swarm testing picks a disk so slow that every vote times
  // out. The time limit is therefore longer than the run, so that a run without a commit is reported as not checked
  // rather than as a violation.
  properties: [marksOnce('a transaction commits', 'commit', '60s')],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link'],
    disk: true,
    late: true,
    powerCutsAfter: ['commit', 'abort'],
  },
} as const satisfies Partial<ScenarioInput>;

export const stormy: ScenarioInput = {
  ...storm,
  name: 'two-phase-commit/stormy',
  summary: 'Many transactions under crashes, partitions and message loss. Some block for a while, but all are atomic.',
  teaches:
    'Atomicity survives all network faults and restarts, because every vote and decision is on disk before it is ' +
    'sent.',
};

export const stormySmall: ScenarioInput = {
  ...stormy,
  name: 'two-phase-commit/stormy-small',
  summary:
    'The faults of two-phase-commit/stormy on two to four nodes. The presumed outcome and termination protocol ' +
    'vary with the seed.',
  teaches:
    'The presumed outcome determines which log records must be forced to disk. Each choice works with both ' +
    'termination protocols. This scenario is meant for fuzzing; without swarm testing it behaves like ' +
    'two-phase-commit/stormy.',
  options: storm.options,
  swarm: { ...storm.swarm, nodesMin: 2, options: true },
};

export const stormyCooperative: ScenarioInput = {
  ...storm,
  name: 'two-phase-commit/stormy-cooperative',
  summary: 'The random faults of two-phase-commit/stormy, with cooperative termination and presumed commit enabled.',
  teaches:
    'Fewer participants block than without cooperative termination. In exchange, nodes must keep each decision until ' +
    'the coordinator tells them to forget it.',
  options: { ...storm.options, cooperative: true, presume: 'commit' },
};
