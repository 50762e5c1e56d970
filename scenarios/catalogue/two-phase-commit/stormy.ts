import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { marksOnce } from '../liveness-properties.js';

/** Settings shared by all storms of this protocol. */
const storm = {
  nodes: 4,
  until: '12s',
  // All swarm faults have ended by this time.
  options: { repairedAfterMs: 8000 },
  // A client whose coordinator crashes times out and tries another node, well within the time limit of the `progress`
  // check.
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], timeout: '500ms', stop: '9s' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '250ms', times: 6, every: '430ms' },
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

export const stormy: ScenarioDefinition = {
  ...storm,
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/stormy',
  summary: 'Many transactions under crashes, partitions and message loss. Some block for a while, but all are atomic.',
  teaches:
    'Atomicity survives all network faults and restarts, because every vote and decision is on disk before it is ' +
    'sent.',
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  name: 'two-phase-commit/stormy-small',
  summary:
    'The two-phase-commit/stormy storm on two to four nodes, with the presumption and termination protocol chosen by ' +
    'the seed.',
  teaches:
    'The presumption determines which records must be forced, and each presumption works with both termination ' +
    'protocols. This scenario is meant for fuzzing; without a swarm it behaves like two-phase-commit/stormy.',
  options: storm.options,
  swarm: { ...storm.swarm, nodesMin: 2, options: true },
};

export const stormyCooperative: ScenarioDefinition = {
  ...storm,
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/stormy-cooperative',
  summary: 'The two-phase-commit/stormy storm with cooperative termination and presumed commit.',
  teaches:
    'Fewer participants block than without cooperative termination. In exchange, nodes must keep each decision until ' +
    'the coordinator tells them to forget it.',
  options: { ...storm.options, cooperative: true, presume: 'commit' },
};
