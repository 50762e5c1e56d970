import { bully } from '../../../protocols/bully/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { marksOnce } from '../liveness-properties.js';

const coordinatorCrash: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/coordinator-crash',
  summary: 'The coordinator crashes, and the next highest takes over.',
  teaches:
    'A node that misses the coordinator asks all nodes above it whether they are there. If none answers in time, it ' +
    'halts all below it, highest first, and only then tells them that it leads.',
  nodes: 5,
  options: { repairedAfterMs: 1000 },
  until: '4s',
  faults: [{ do: 'crash', whom: 'n5', at: '1s' }],
  properties: [
    {
      name: 'one coordinator in the end',
      property: 'eventuallyAlways',
      holds: {
        inside: { enter: { mark: 'became-coordinator' }, leave: { mark: 'stepped-down' }, min: 1, max: 1 },
      },
      within: '1s',
    },
  ],
};

const returningCoordinator: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/returning-coordinator',
  summary: 'The highest node comes back, and takes the lead from the one that had stood in for it.',
  teaches:
    'This is why it is called the bully. It halts all other nodes before it leads, so that no two nodes ever follow ' +
    'different coordinators. With --bug halts-nobody they do.',
  nodes: 5,
  options: { repairedAfterMs: 2500 },
  until: '6s',
  faults: [{ do: 'crash', whom: 'n5', at: '1s', for: '1500ms' }],
  properties: [
    {
      name: 'the highest leads again',
      property: 'eventually',
      holds: { mark: 'became-coordinator', node: 'n5' },
      within: '1s',
    },
  ],
};

const lowNodeRecovers: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/low-node-recovers',
  summary: 'The lowest node crashes and comes back: those above it lead already, so its own election ends at once.',
  teaches:
    'It cannot lead and is not told the coordinator. The coordinator finds it, by asking now and then whether all are ' +
    'normal; with --bug never-checks it stays outside for ever.',
  nodes: 5,
  options: { repairedAfterMs: 1500 },
  until: '6s',
  faults: [{ do: 'crash', whom: 'n1', at: '1s', for: '500ms' }],
};

const partition = [
  { do: 'partition', shape: { isolate: ['n4', 'n5'] }, at: '1s', for: '2s' },
] as const satisfies ScenarioInput['faults'];

const splitBrain: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/split-brain',
  summary: 'The network parts. Either side takes the other for dead, and has a coordinator of its own.',
  teaches:
    'No bug: the paper assumes that a node that does not answer in time has failed. A partition breaks this ' +
    'assumption, and with it the property that matters most. Compare bully/split-brain-quorum.',
  nodes: 5,
  until: '5s',
  faults: partition,
  expects: { violation: 'one coordinator' },
};

const splitBrainQuorum: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/split-brain-quorum',
  summary: 'The same partition, but a node may lead only as long as a majority follows it.',
  teaches:
    'The side with two of five loses its coordinator, which steps down before the other side’s begins. The price: the ' +
    'smaller side has no coordinator, and every election waits until an earlier lease has certainly run out.',
  nodes: 5,
  options: { quorum: true, repairedAfterMs: 3000 },
  until: '7s',
  faults: partition,
};

const slowNetwork: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/slow-network',
  summary: 'Nothing fails, but for a while answers take longer than the failure detector waits.',
  teaches:
    'To a detector that knows only time, slow is dead. All seem dead to all, several lead at once, and each believes to be right.',
  nodes: 5,
  until: '6s',
  faults: [{ do: 'link', rule: { latency: { uniform: ['20ms', '120ms'] } }, at: '1s', for: '3s' }],
  expects: { violation: 'one coordinator' },
};

const lateHalt: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/late-halt',
  summary: 'The highest node comes back while the one below it is halting the third, over a slow link.',
  teaches:
    'The returned node halts from the highest node down, and so silences its rival first. Late messages of the rival ' +
    'can then delay the election, but win no follower. With --bug halts-lowest-first the rival’s late Halt takes a ' +
    'follower back, and that follower accepts its NewCoordinator.',
  nodes: 3,
  network: {
    latency: '100us',
    links: [
      { from: 'n2', to: 'n1', latency: '10ms' },
      { from: 'n3', to: 'n2', latency: '10ms' },
    ],
  },
  options: { repairedAfterMs: 2000 },
  until: '5s',
  faults: [
    { do: 'crash', whom: 'n3', at: '1s' },
    { do: 'restart', whom: 'n3', when: { sent: 'Halt', node: 'n2', from: '1s' } },
  ],
};

const bugForgottenCheck: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/bug-forgotten-check',
  summary:
    'A client asks the coordinator for an election just before its next check is due, and then the coordinator is cut off.',
  teaches:
    'With the quorum a coordinator leads only while its checks find a majority, so none of them may be left out. With --bug ' +
    'forgets-next-check the election takes the place of one check, no other is ever due, and n2 leads on beside n3.',
  nodes: 3,
  options: { quorum: true },
  until: '3s',
  network: { latency: '5ms' },
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: 0, for: '1060ms' },
    { do: 'partition', shape: { isolate: 'n2' }, at: '1080ms' },
  ],
  script: [{ at: '1062ms', client: 'c1', request: 'elect', args: {}, target: 'n2' }],
};

const bugUnfinishedReorganization: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/bug-unfinished-reorganization',
  summary:
    'A follower fails while n3 begins to lead. n3 leaves the next election to n4, which is back, and n4 fails before it calls one.',
  teaches:
    'A node that waits for another one must also notice when that one fails. With --bug waits-for-itself n3 counts as its own ' +
    'coordinator, waits for n4 for ever, and n2 is content with n3.',
  nodes: 4,
  options: { electsAtStart: false, repairedAfterMs: 300 },
  until: '4s',
  network: { latency: '1ms' },
  script: [{ at: '10ms', client: 'c1', request: 'elect', args: {}, target: 'n3' }],
  faults: [
    { do: 'crash', whom: 'n4', at: 0 },
    { do: 'crash', whom: 'n1', when: { sent: 'NewCoordinator', node: 'n3' } },
    { do: 'restart', whom: 'n4', when: { sent: 'NewCoordinator', node: 'n3' } },
    { do: 'crash', whom: 'n4', when: { sent: 'Response', node: 'n4' } },
  ],
};

const textbookReturns: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/textbook-returning-coordinator',
  summary:
    'As in bully/returning-coordinator, with the algorithm of the textbooks: the node announces itself, and halts no ' +
    'other.',
  teaches:
    'ELECTION, ANSWER, COORDINATOR are what textbooks kept of the paper. Until the announcement has reached all nodes ' +
    'there are two coordinators, though nothing is slow and nothing is lost. The paper’s Halt prevents this.',
  nodes: 5,
  // The lowest node calls the election for which n5 is missed, so that all know of it: a node that noticed by itself would at first
  // be alone with its new coordinator, which is the same flaw, and a moment earlier.
  options: { variant: 'textbook', checkMs: 10_000 },
  until: '6s',
  script: [{ at: '1100ms', client: 'c1', request: 'elect', args: {}, target: 'n1' }],
  faults: [{ do: 'crash', whom: 'n5', at: '1s', for: '1500ms' }],
  expects: { violation: 'one coordinator' },
};

const cascade: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/textbook-cascade',
  summary: 'The lowest node calls an election by the textbook: every node above it calls one, too.',
  teaches:
    'The worst case: (n − 1)² messages until all but the highest have been answered, and n − 2 to announce. n1 asks all others, ' +
    'n2 all but n1, and so on.',
  nodes: 6,
  options: { variant: 'textbook', electsAtStart: false, checkMs: 5000, repairedAfterMs: 10 },
  until: '4s',
  faults: [{ do: 'crash', whom: 'n6', at: '0ms' }],
  script: [{ at: '10ms', client: 'c1', request: 'elect', args: {}, target: 'n1' }],
};

const stormy: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/stormy',
  summary: 'Nodes crash and come back at all times, several at once; the network keeps its bounds.',
  teaches:
    'The promise of the paper under its assumptions: never two coordinators, and a while after the last failure the ' +
    'highest node that is up leads all others.',
  nodes: 5,
  // A swarm's last fault ends here at the latest.
  options: { repairedAfterMs: 9600 },
  until: '12s',
  faults: [
    { do: 'crash', whom: { random: 2 }, at: '500ms', for: '330ms', times: 8, every: '510ms' },
    { do: 'crash', whom: 'leader', at: '700ms', for: '90ms', times: 6, every: '770ms' },
  ],
  swarm: { families: ['crash'], disk: false, requests: [{ request: 'elect' }] },
};

const stormyQuorum: ScenarioDefinition = {
  protocol: bully,
  name: 'bully/stormy-quorum',
  summary:
    'With the quorum nothing is assumed of the network: cuts, losses, very late messages, crashes, and clients that ask for elections.',
  teaches:
    'A coordinator that a majority follows, and that checks this in time, is the only one, even if messages are lost ' +
    'or late. Frozen nodes and wrong clocks are left out, because the lease depends on them.',
  nodes: 5,
  options: { quorum: true },
  until: '12s',
  network: { latency: { uniform: ['1ms', '10ms'] } },
  clients: { count: 2, operations: [{ request: 'elect', args: {} }], think: '200ms', timeout: '100ms' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '500ms', for: '150ms', times: 5, every: '1900ms' },
    // The highest node is cut off again and again, and n4 is cut off, too, when it calls an election just after that.
    { do: 'partition', shape: { isolate: 'n5' }, at: '900ms', for: '700ms', times: 11, every: '1s' },
    ...Array.from({ length: 11 }, (_, i) => ({
      ...({ do: 'partition', shape: { isolate: 'subject' }, after: '20ms', for: '600ms' } as const),
      when: { mark: 'election', node: 'n4', from: `${1600 + 1000 * i}ms` },
    })),
  ],
  // The partitions go on until 400 ms before the end, so the nodes need not settle.
  properties: [marksOnce('a coordinator is elected', 'became-coordinator', '350ms')],
  swarm: { families: ['crash', 'partition', 'link'], late: true, requests: [{ request: 'elect' }] },
};

export const bullyScenarios: readonly ScenarioDefinition[] = [
  coordinatorCrash,
  returningCoordinator,
  lowNodeRecovers,
  splitBrain,
  splitBrainQuorum,
  slowNetwork,
  lateHalt,
  bugForgottenCheck,
  bugUnfinishedReorganization,
  textbookReturns,
  cascade,
  stormy,
  stormyQuorum,
];
