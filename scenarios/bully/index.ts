import { bully } from '../../protocols/bully/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { eachReply } from '../shared/reply-checks.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { bullyComplexity } from './experiments/complexity.js';
import { bullyIntro } from './intro.js';

const partition = [
  { do: 'partition', shape: { isolate: ['n4', 'n5'] }, at: '1s', for: '2s' },
] as const satisfies ScenarioInput['faults'];

const carriesNoData = eachReply('elect only acknowledges', ['elect'], ({ output }) =>
  output === true ? null : 'and not true',
);

export const scenarios = scenariosOf(bully, [
  {
    name: 'bully/coordinator-crash',
    summary: 'The coordinator crashes, and the next-highest node takes over.',
    teaches:
      'A node that loses contact with the coordinator probes all higher nodes. If none responds in time, it halts ' +
      'all lower nodes, highest first, and only then announces itself as coordinator.',
    nodes: 5,
    options: { repairedAfterMs: 1000 },
    until: '4s',
    faults: [{ do: 'crash', target: 'n5', at: '1s' }],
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
  },
  {
    name: 'bully/returning-coordinator',
    summary: 'The highest node recovers and takes over from the node that replaced it.',
    teaches:
      'This behaviour gives the bully algorithm its name. The node halts all others before it takes over, so no two ' +
      'nodes ever follow different coordinators. With --bug halts-nobody, there are briefly two coordinators.',
    nodes: 5,
    options: { repairedAfterMs: 2500 },
    until: '6s',
    faults: [{ do: 'crash', target: 'n5', at: '1s', for: '1500ms' }],
    properties: [
      {
        name: 'the highest leads again',
        property: 'eventually',
        holds: { mark: 'became-coordinator', node: 'n5' },
        within: '1s',
      },
    ],
  },
  {
    name: 'bully/low-node-recovers',
    summary: 'The lowest node crashes and recovers. Higher nodes are alive, so its own election ends immediately.',
    teaches:
      'The recovered node cannot win and is not told who the coordinator is. The coordinator discovers it by ' +
      'periodically checking that all nodes are in state Normal. With --bug never-checks, the node never rejoins.',
    nodes: 5,
    options: { repairedAfterMs: 1500 },
    until: '6s',
    faults: [{ do: 'crash', target: 'n1', at: '1s', for: '500ms' }],
  },
  {
    name: 'bully/split-brain',
    summary: 'The network is partitioned. Each side concludes that the other has failed and has its own coordinator.',
    teaches:
      'This is not a bug: the paper assumes that a node that does not respond in time has failed. A partition ' +
      'violates that assumption, so the algorithm no longer guarantees a single coordinator. Compare ' +
      'bully/split-brain-quorum.',
    nodes: 5,
    until: '5s',
    faults: partition,
    expects: { violation: 'one coordinator' },
  },
  {
    name: 'bully/split-brain-quorum',
    summary: 'The partition from bully/split-brain, but a node is coordinator only while a majority follows it.',
    teaches:
      'The coordinator on the minority side steps down before the majority elects a new one. The cost is that the ' +
      'minority has no coordinator, and every election must wait for any earlier lease to expire.',
    nodes: 5,
    options: { quorum: true, repairedAfterMs: 3000 },
    until: '7s',
    faults: partition,
  },
  {
    name: 'bully/slow-network',
    summary: 'No node fails, but for a while responses take longer than the failure detector’s timeout.',
    teaches:
      'A timeout-based failure detector cannot distinguish a slow node from a dead one. The nodes all suspect each ' +
      'other, and several become coordinator at the same time.',
    nodes: 5,
    until: '6s',
    faults: [{ do: 'link', rule: { latency: { uniform: ['20ms', '120ms'] } }, at: '1s', for: '3s' }],
    expects: { violation: 'one coordinator' },
  },
  {
    name: 'bully/late-halt',
    summary:
      'The highest node recovers while the second-highest node is sending Halt to the lowest node over a slow link.',
    teaches:
      'The recovered node halts the others from highest to lowest, so it stops its rival first. The rival’s delayed ' +
      'messages can then slow the election but cannot recruit a follower. With --bug halts-lowest-first, the rival’s ' +
      'delayed Halt wins a follower back, and that follower accepts the rival’s NewCoordinator.',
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
      { do: 'crash', target: 'n3', at: '1s' },
      { do: 'restart', target: 'n3', when: { sent: 'Halt', node: 'n2', from: '1s' } },
    ],
  },
  {
    name: 'bully/bug-forgotten-check',
    summary:
      'A client asks the coordinator to hold an election just before its next periodic check. The coordinator is ' +
      'then partitioned.',
    teaches:
      'In the quorum variant, a coordinator leads only while its checks reach a majority, so no check may be ' +
      'skipped. With --bug forgets-next-check, the election displaces one check and no further check is scheduled, ' +
      'so n2 stays coordinator alongside n3.',
    nodes: 3,
    options: { quorum: true },
    until: '3s',
    network: { latency: '5ms' },
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: 0, for: '1060ms' },
      { do: 'partition', shape: { isolate: 'n2' }, at: '1080ms' },
    ],
    script: [{ at: '1062ms', client: 'c1', request: 'elect', args: {}, target: 'n2' }],
  },
  {
    name: 'bully/bug-unfinished-reorganization',
    summary:
      'A follower fails while n3 is taking over. n3 defers to the recovered n4, which fails before starting an ' +
      'election.',
    teaches:
      'A node that waits for another node must also be able to detect that the other node has failed. With --bug ' +
      'waits-for-itself, n3 regards itself as coordinator and waits for n4 forever, while n2 keeps following n3.',
    nodes: 4,
    options: { electsAtStart: false, repairedAfterMs: 300 },
    until: '4s',
    network: { latency: '1ms' },
    script: [{ at: '10ms', client: 'c1', request: 'elect', args: {}, target: 'n3' }],
    faults: [
      { do: 'crash', target: 'n4', at: 0 },
      { do: 'crash', target: 'n1', when: { sent: 'NewCoordinator', node: 'n3' } },
      { do: 'restart', target: 'n4', when: { sent: 'NewCoordinator', node: 'n3' } },
      { do: 'crash', target: 'n4', when: { sent: 'Response', node: 'n4' } },
    ],
  },
  {
    name: 'bully/textbook-returning-coordinator',
    summary:
      'The events of bully/returning-coordinator with the textbook algorithm, in which the winner halts no other node.',
    teaches:
      'Textbooks reduce the paper to three messages: ELECTION, ANSWER and COORDINATOR. Until the announcement ' +
      'reaches every node there are two coordinators, even without delays or message loss. The paper’s Halt step ' +
      'prevents this.',
    nodes: 5,
    // Have the lowest node start the election that replaces n5, so that every node takes part. If a node noticed the
    // crash by itself, it would briefly disagree with the others about the coordinator, and the violation would occur
    // before n5 recovers.
    options: { variant: 'textbook', checkMs: 10_000 },
    until: '6s',
    script: [{ at: '1100ms', client: 'c1', request: 'elect', args: {}, target: 'n1' }],
    faults: [{ do: 'crash', target: 'n5', at: '1s', for: '1500ms' }],
    expects: { violation: 'one coordinator' },
  },
  {
    name: 'bully/textbook-cascade',
    summary: 'The lowest node starts a textbook election, which makes every higher node start one too.',
    teaches:
      'This is the worst case: (n − 1)² messages until every node but the highest has been answered, and n − 2 more ' +
      'for the announcement. n1 contacts all other nodes, n2 contacts all but n1, and so on.',
    nodes: 6,
    options: { variant: 'textbook', electsAtStart: false, checkMs: 5000, repairedAfterMs: 10 },
    until: '4s',
    faults: [{ do: 'crash', target: 'n6', at: '0ms' }],
    script: [{ at: '10ms', client: 'c1', request: 'elect', args: {}, target: 'n1' }],
  },
  {
    name: 'bully/stormy',
    summary: 'Nodes crash and recover constantly, several at a time, while message latency stays within its bound.',
    teaches:
      'Under the paper’s assumptions there are never two coordinators, and soon after the last failure the highest ' +
      'live node is the coordinator.',
    nodes: 5,
    // Every fault that swarm testing injects has ended by this time.
    options: { repairedAfterMs: 9600 },
    until: '12s',
    faults: [
      { do: 'crash', target: { random: 2 }, at: '500ms', for: '330ms', times: 8, every: '510ms' },
      { do: 'crash', target: 'leader', at: '700ms', for: '90ms', times: 6, every: '770ms' },
    ],
    check: { ...carriesNoData, requireInput: false },
    swarm: { families: ['crash'], disk: false, requests: [{ request: 'elect' }] },
  },
  {
    name: 'bully/stormy-quorum',
    summary: 'The quorum variant under partitions, message loss, long delays, crashes and client-requested elections.',
    teaches:
      'There is at most one coordinator, even if messages are lost or delayed, because a coordinator must regularly ' +
      'confirm that a majority still follows it. Process pauses and clock faults are excluded, because the lease is ' +
      'not safe under them.',
    nodes: 5,
    options: { quorum: true },
    until: '12s',
    network: { latency: { uniform: ['1ms', '10ms'] } },
    clients: { count: 2, operations: [{ request: 'elect', args: {} }], think: '200ms', timeout: '100ms' },
    faults: [
      { do: 'crash', target: { random: 1 }, at: '500ms', for: '150ms', times: 5, every: '1900ms' },
      // Repeatedly isolate the highest node, and also isolate n4 just after it starts the resulting election.
      { do: 'partition', shape: { isolate: 'n5' }, at: '900ms', for: '700ms', times: 11, every: '1s' },
      ...Array.from({ length: 10 }, (_, i) => ({
        ...({ do: 'partition', shape: { isolate: 'subject' }, after: '20ms', for: '600ms' } as const),
        when: { mark: 'election', node: 'n4', from: `${1600 + 1000 * i}ms` },
      })),
    ],
    // Partitions continue until 400 ms before the end, so the nodes are not required to settle.
    properties: [marksOnce('a coordinator is elected', 'became-coordinator', '350ms')],
    swarm: { families: ['crash', 'partition', 'link'], late: true, permanent: false, requests: [{ request: 'elect' }] },
  },
  bullyComplexity,
  bullyIntro,
]);
