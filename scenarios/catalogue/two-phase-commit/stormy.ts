import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { marksOnce } from '../liveness-properties.js';

/** What happens in all storms of this protocol. */
const storm = {
  nodes: 4,
  until: '12s',
  // A swarm's last fault ends here at the latest.
  options: { repairedAfterMs: 8000 },
  // Who has asked a coordinator that then crashed gives up, and asks another, well within the time that progress is given.
  clients: { count: 3, operations: [{ request: 'begin', args: {} }], timeout: '500ms', stop: '9s' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '250ms', times: 6, every: '430ms' },
    { do: 'partition', shape: { halves: true }, at: '450ms', for: '330ms', times: 4, every: '610ms' },
    { do: 'link', rule: { loss: 0.1 }, at: '100ms', for: '3s' },
  ],
  progress: '1500ms',
  // An abort is an answer too, so `progress` holds for a protocol that always aborts. But so may a correct one, if a swarm's
  // slow disk makes every vote late. The window therefore outlasts the run: without a commit, this is not checked rather than violated.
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
  summary: 'Many transactions under crashes, partitions and lost messages: some block for a while, none is half done.',
  teaches:
    'Atomicity survives all faults of the network and all restarts, because every promise is on disk before it is ' +
    'sent.',
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  name: 'two-phase-commit/stormy-small',
  summary:
    'The storm of two-phase-commit/stormy with two to four nodes, and another presumption or way to end for each seed.',
  teaches:
    'What is presumed decides which records must be forced, and it goes with both ways to ask. Fuzz it: without a swarm it is two-phase-commit/stormy.',
  options: storm.options,
  swarm: { ...storm.swarm, nodesMin: 2, options: true },
};

export const stormyCooperative: ScenarioDefinition = {
  ...storm,
  protocol: twoPhaseCommit,
  name: 'two-phase-commit/stormy-cooperative',
  summary: 'As two-phase-commit/stormy, but uncertain participants ask one another, and commit is presumed.',
  teaches:
    'Fewer participants wait. In return, a decision may be forgotten only by all together: the coordinator says when.',
  options: { ...storm.options, cooperative: true, presume: 'commit' },
};
