import type { ScenarioInput } from '../../harness/schema/schema.js';
import { swim } from '../../protocols/swim/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { detectionTime } from './experiments/detection-time.js';
import { slowNodes } from './experiments/slow-nodes.js';
import { never } from '../shared/liveness-properties.js';
import { discoveryThrough, lookups } from '../shared/membership-workload.js';
import { listsItself } from '../shared/reply-checks.js';

const noRemoval = never('no running member is removed', { mark: 'member-down' });

const refutedSuspicion: ScenarioInput = {
  name: 'swim/refuted-suspicion',
  summary: 'n3 pauses for a second. It is suspected, and refutes the suspicion before the timeout.',
  teaches:
    'Suspicion gives a slow member time to answer. With --set options.suspicionMultiplier=0, one missed probe ' +
    'removes it.',
  nodes: 5,
  faults: [{ do: 'pause', target: 'n3', at: '1s', for: '1s' }],
  properties: [noRemoval],
  until: '4s',
};

export const scenarios = scenariosOf(swim, [
  {
    name: 'swim/crash-and-rejoin',
    summary: 'n5 joins four members and crashes. It is suspected, declared dead, and listed again after it restarts.',
    teaches:
      'A restarted member takes a higher incarnation, which overrides the report of its death. With --bug ' +
      'forgets-incarnation, it starts again from 0.',
    nodes: 5,
    standby: ['n5'],
    options: { repairedAfterMs: 4_000 },
    nodeOptions: { n5: { joins: true } },
    faults: [
      { do: 'start', target: 'n5', at: '200ms' },
      { do: 'crash', target: 'n5', at: '1s', for: '3s' },
    ],
    until: '9500ms',
  },
  {
    name: 'swim/broken-link',
    summary: 'The link between n1 and n2 is broken. They reach each other through relays, and nobody is suspected.',
    teaches: 'Indirect probes tell a broken path from a failed member. Try --set options.indirectProbes=0.',
    nodes: 5,
    faults: [{ do: 'link', from: 'n1', to: 'n2', bothWays: true, rule: { loss: 1 }, at: 0 }],
    properties: [never('no member is suspected', { mark: 'suspected' })],
    until: '4s',
  },
  refutedSuspicion,
  {
    ...refutedSuspicion,
    name: 'swim/long-pause',
    summary: 'n3 pauses for longer than the suspicion timeout, and is declared dead although it has not crashed.',
    teaches:
      'No failure detector can tell a slow member from a crashed one. A longer timeout makes this mistake rarer, and ' +
      'delays the detection of real crashes by the same amount.',
    faults: [{ do: 'pause', target: 'n3', at: '1s', for: '3s' }],
    expects: { violation: noRemoval.name! },
    until: '5s',
  },
  {
    ...discoveryThrough(swim),
    name: 'swim/discovery',
    summary: 'A resolver finds servers through SWIM agents. A machine fails, and soon gets no more requests.',
    teaches: 'Any agent can answer a lookup, so there is no registry whose failure would stop discovery.',
  },
  {
    ...lookups,
    name: 'swim/stormy',
    summary: 'Random faults hit four members. The suspicion timeout and the amount of gossip vary by seed.',
    teaches:
      'Members may be removed by mistake during a fault, but afterwards every list has exactly the running nodes.',
    nodes: 4,
    options: { repairedAfterMs: 17_600 },
    progress: '4s',
    until: '22s',
    swarm: {
      options: {
        suspicionMultiplier: [0, 1, 3],
        indirectProbes: [0, 2],
        retransmitMultiplier: [0.5, 3],
        piggybackMax: [1, 6],
      },
    },
    check: listsItself,
  },
  detectionTime,
  slowNodes,
]);
