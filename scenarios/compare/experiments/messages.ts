import { type AnyProtocol, ms, seconds, type SimulationConfig, type TraceEvent } from '../../../engine/index.js';
import { bully } from '../../../protocols/bully/protocol.js';
import { caching } from '../../../protocols/caching/protocol.js';
import { changRoberts } from '../../../protocols/chang-roberts/protocol.js';
import { floodMax } from '../../../protocols/flood-max/protocol.js';
import { gossip } from '../../../protocols/gossip/protocol.js';
import { lcr } from '../../../protocols/lcr/protocol.js';
import { leases } from '../../../protocols/leases/protocol.js';
import { lsmTree } from '../../../protocols/lsm-tree/protocol.js';
import { messageQueue } from '../../../protocols/message-queue/protocol.js';
import { multiSite } from '../../../protocols/multi-site/protocol.js';
import { adjacencyOf, diameterOf, directedEdges } from '../../../protocols/parts/topology.js';
import { partitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import { paxos } from '../../../protocols/paxos/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { sagas } from '../../../protocols/sagas/protocol.js';
import { splitBrain } from '../../../protocols/split-brain/protocol.js';
import { threePhaseCommit } from '../../../protocols/three-phase-commit/protocol.js';
import { transactions } from '../../../protocols/transactions/protocol.js';
import { twoGenerals } from '../../../protocols/two-generals/protocol.js';
import { twoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';
import { barChart } from '../../../harness/experiment/chart.js';
import {
  defineExperiment,
  type ExperimentContext,
  type ExperimentReport,
} from '../../../harness/experiment/experiment.js';
import { Bench, exactly } from '../../../harness/experiment/measure.js';
import { operationCost } from './operation-costs.js';
import { comparedStores } from './stores.js';

const SIZES = [3, 5, 7] as const;
/** The cluster size shown in the table. */
const SHOWN = 5;

/** One failure-free operation of a protocol, and its predicted message count. */
interface Course {
  readonly protocol: AnyProtocol;
  readonly what: string;
  readonly formula: string;
  readonly source: string;
  readonly predicted: (n: number) => number;
  readonly config: (n: number) => Omit<SimulationConfig, 'protocol' | 'seed' | 'until'>;
  /** The message types to count. Default: all messages between nodes. A node's messages to itself are never counted. */
  readonly counted?: readonly string[];
}

const nodesOf = (n: number): readonly string[] => Array.from({ length: n }, (_, i) => `n${i + 1}`);
const ask = (request: string, args: object, target: string): Pick<SimulationConfig, 'script'> => ({
  script: [{ at: seconds(1), client: 'c1', request, args, target } as NonNullable<SimulationConfig['script']>[number]],
});
/** Identifiers that decrease in the direction in which messages travel. */
const falling = (n: number): readonly number[] => Array.from({ length: n }, (_, i) => n - i);
const grid = { kind: 'grid', extraEdges: 0, graph: 0 } as const;

const COURSES: readonly Course[] = [
  {
    protocol: paxos,
    what: 'a value is chosen and acceptors notify every learner',
    formula: '(n − 1)(n + 3)',
    source: 'Lamport 2001, 2.2 and 2.3',
    predicted: (n) => 3 * (n - 1) + n * (n - 1),
    config: (n) => ({ nodes: n, ...ask('propose', { value: 'a' }, 'n1') }),
  },
  {
    protocol: twoPhaseCommit,
    what: 'a transaction with n participants commits and is forgotten',
    formula: '4n',
    source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.4',
    predicted: (n) => 4 * n,
    config: (n) => ({ nodes: n + 1, ...ask('begin', { no: [] }, 'n1') }),
  },
  {
    protocol: threePhaseCommit,
    what: 'a transaction with n participants commits',
    formula: '5n',
    source: 'Bernstein, Hadzilacos, Goodman 1987, section 7.5',
    predicted: (n) => 5 * n,
    config: (n) => ({ nodes: n + 1, ...ask('begin', { no: [] }, 'n1') }),
    counted: ['VoteReq', 'Yes', 'PreCommit', 'Ack', 'Commit'],
  },
  {
    protocol: transactions,
    what: 'a transaction on one node, including client messages',
    formula: '2',
    source: 'one request and its reply',
    predicted: () => 2,
    config: () => ({ nodes: 1, ...ask('txn', [['r', 'x', null]], 'n1') }),
    counted: ['request:txn', 'reply:ok'],
  },
  {
    protocol: messageQueue,
    what: 'a queued message is processed',
    formula: '2',
    source: 'delivery and acknowledgement',
    predicted: () => 2,
    config: (n) => ({ nodes: ['queue', ...nodesOf(n - 1)], ...ask('send', { body: 1 }, 'queue') }),
    counted: ['Deliver', 'Ack'],
  },
  {
    protocol: partitionedLog,
    what: 'a record is committed on n brokers',
    formula: '2(n − 1)',
    source: 'by counting: each follower receives the record and fetches the next',
    predicted: (n) => 2 * (n - 1),
    config: (n) => ({
      nodes: ['ctrl', ...nodesOf(n)],
      options: { brokers: n, partitions: 1, fetchMs: 60_000, lagMs: 60_000 },
      ...ask('send', { key: 'x', value: 1 }, 'n1'),
    }),
  },
  {
    protocol: multiSite,
    what: 'a write reaches n sites',
    formula: 'n − 1',
    source: 'by counting: one delta for each other site',
    predicted: (n) => n - 1,
    config: (n) => ({ nodes: n, ...ask('write', { key: 'x', value: 1 }, 'n1') }),
  },
  {
    protocol: gossip,
    what: 'a round of pull gossip in which nothing has changed',
    formula: 'n',
    source: 'Demers et al. 1987, section 1.3: every node asks one partner',
    predicted: (n) => n,
    config: (n) => ({ nodes: n, options: { style: 'pull', roundMs: 2_000, staggered: false } }),
  },
  {
    protocol: lsmTree,
    what: 'a write on one node, including client messages',
    formula: '2',
    source: 'one request and its reply',
    predicted: () => 2,
    config: () => ({ nodes: 1, ...ask('write', { key: 'x', value: 1 }, 'n1') }),
    counted: ['request:write', 'reply:ok'],
  },
  {
    protocol: caching,
    what: 'a read that misses the cache',
    formula: '6',
    source: 'by counting: three round trips, the last of which fills the cache',
    predicted: () => 6,
    config: (n) => ({ nodes: ['cache', 'store', ...nodesOf(n)], ...ask('read', { key: 'x' }, 'n1') }),
  },
  {
    protocol: sagas,
    what: 'an order is paid, reserved and confirmed',
    formula: '4',
    source: 'by counting: one round trip to each of two services',
    predicted: () => 4,
    config: () => ({
      nodes: ['orders', 'payment', 'stock', 'view'],
      options: { refusedPayments: 0 },
      ...ask('order', { item: 'x', amount: 1 }, 'orders'),
    }),
    counted: ['Do', 'Done'],
  },
  {
    protocol: twoGenerals,
    what: 'an order and two acknowledgements, n messengers each',
    formula: '3n',
    source: 'by counting',
    predicted: (n) => 3 * n,
    config: (n) => ({ nodes: ['a', 'b'], options: { messengers: n, acknowledgements: 2 } }),
  },
  {
    protocol: leases,
    what: 'acquire, read, write, release',
    formula: '7',
    source: 'by counting: three round trips and a release',
    predicted: () => 7,
    config: (n) => ({ nodes: ['lock', 'storage', ...nodesOf(n)], ...ask('add', {}, 'n1') }),
  },
  {
    protocol: splitBrain,
    what: 'the leader writes to the storage',
    formula: '2',
    source: 'by counting: a write and its reply',
    predicted: () => 2,
    config: (n) => ({
      ...{ nodes: [...nodesOf(n), 'storage'], nodeOptions: { n1: { electionMs: 60 } } },
      ...{ options: { quorum: true, fencing: true }, ...ask('add', {}, 'n1') },
    }),
    counted: ['Write', 'Written'],
  },
  {
    protocol: bully,
    what: 'textbook variant: the highest node is down and the lowest starts',
    formula: '(n − 1)² + (n − 2)',
    source: 'Garcia-Molina 1982, worst case of the textbook variant',
    predicted: (n) => (n - 1) * (n - 1) + (n - 2),
    config: (n) => ({
      nodes: n,
      options: { variant: 'textbook', electsAtStart: false, checkMs: 5000, repairedAfterMs: 10 },
      faults: [{ do: 'crash', whom: `n${n}`, at: 0 }] as NonNullable<SimulationConfig['faults']>,
      ...ask('elect', {}, 'n1'),
    }),
  },
  {
    protocol: changRoberts,
    what: 'a worst-case election, including the announcement',
    formula: 'n(n + 1)/2 + n',
    source: 'Chang, Roberts 1979',
    predicted: (n) => (n * (n + 1)) / 2 + n,
    config: (n) => ({ nodes: n, options: { identities: falling(n) } }),
  },
  {
    protocol: lcr,
    what: 'a worst-case election, including the announcement',
    formula: 'n(n + 1)/2 + n',
    source: 'Lynch 1996, LCR',
    predicted: (n) => (n * (n + 1)) / 2 + n,
    config: (n) => ({ nodes: n, options: { identities: falling(n), roundMs: 10 } }),
  },
  {
    protocol: floodMax,
    what: 'an election on a grid of n² nodes',
    formula: 'diameter · directed edges',
    source: 'Lynch 1996, FloodMax',
    predicted: (n) => diameterOf(adjacencyOf(grid, n * n)) * directedEdges(adjacencyOf(grid, n * n)),
    config: (n) => ({
      nodes: n * n,
      options: { topology: 'grid', diameter: diameterOf(adjacencyOf(grid, n * n)), roundMs: 10 },
    }),
  },
];

/** One operation of a protocol, measured at every cluster size. */
interface Row extends Pick<Course, 'what' | 'formula' | 'source' | 'predicted'> {
  readonly name: string;
  readonly measured: (n: number) => number;
}

/**
 * The formulas for a store's message count, keyed by the count that each formula gives for n = 2. Message delays are
 * reported separately, by compare/leader-crash.
 */
const STORE_FORMULAS: Readonly<Record<number, string>> = { 2: '2(n − 1)', 3: '3(n − 1)', 4: '4(n − 1)' };

function rowsOf(seed: string, bench: Bench): readonly Row[] {
  const stores = comparedStores.slice(0, -1).flatMap((store): Row[] =>
    (['read', 'write'] as const).map((request) => ({
      name: store.name,
      what: `a ${request}`,
      formula: STORE_FORMULAS[store[request].messages(2)]!,
      source: `${store.protocol.source}: the cost table in its README`,
      predicted: store[request].messages,
      measured: (n) => operationCost(store, n, request, seed, bench).messages,
    })),
  );
  const others = COURSES.map((course): Row => ({
    ...course,
    name: course.protocol.name,
    measured: (n) => {
      const { result } = bench.run({
        ...course.config(n),
        protocol: course.protocol,
        seed,
        network: { latency: { constant: ms(1) } },
        clocks: { offsetMax: 0, driftPpmMax: 0 },
        until: seconds(3),
        trace: 'events',
      });
      return countIn([...result.trace!.events()], course.counted);
    },
  }));
  return [...stores, ...others];
}

/** Counts the messages caused by the client's request, or all messages if there is no request. */
function countIn(events: readonly TraceEvent[], counted: readonly string[] | undefined): number {
  const asked = events.some(({ kind }) => kind === 'invoke');
  const caused: boolean[] = [];
  let count = 0;
  for (const { id, kind, cause, node, peer, name } of events) {
    caused[id] = !asked || kind === 'invoke' || caused[cause] === true;
    if (kind !== 'send' || node === peer) continue;
    if (counted === undefined ? caused[id] && !/^(request|reply):/.test(name ?? '') : counted.includes(name ?? ''))
      count++;
  }
  return count;
}

function run({ seed, progress }: ExperimentContext): ExperimentReport {
  const bench = new Bench();
  const rows = rowsOf(seed, bench);
  const measured = rows.map((row, done) => {
    const counts = new Map(SIZES.map((n) => [n, row.measured(n)]));
    progress((done + 1) / rows.length);
    return { row, counts };
  });
  return {
    tables: [
      {
        title: `Measured and predicted messages without failures, n = ${SHOWN}`,
        columns: ['protocol', 'what', 'measured', 'predicted', 'formula', 'source'],
        rows: measured.map(({ row, counts }) => [
          ...[row.name, row.what, counts.get(SHOWN)!, row.predicted(SHOWN), row.formula, row.source],
        ]),
      },
    ],
    charts: [
      barChart(
        `Messages without failures, n = ${SHOWN}`,
        { label: 'messages between nodes', log: true },
        measured,
        // The descriptions are long, so use them only to tell a store's two rows apart.
        ({ row }) => (rows.filter(({ name }) => name === row.name).length > 1 ? `${row.name}, ${row.what}` : row.name),
        {
          messages: ({ row, counts }) => ({ measured: counts.get(SHOWN)!, expected: row.predicted(SHOWN) }),
        },
      ),
    ],
    comparisons: measured.flatMap(({ row, counts }) =>
      SIZES.map((n) => exactly(`${row.name}, ${row.what}, n = ${n}`, counts.get(n)!, row.predicted(n), 'messages')),
    ),
    notes: [
      'Only messages that nodes exchange on behalf of an operation are counted. This excludes heartbeats and a node’s messages to ' +
        'itself.',
      'For elections measured over thousands of random configurations, see chang-roberts/complexity, lcr/complexity, flood-max/complexity and bully/complexity.',
    ],
    ...bench.totals(),
  };
}

export const messages = defineExperiment({
  name: 'compare/messages',
  summary:
    'Counts each protocol’s messages for one failure-free operation, and compares the count with the formula in its paper.',
  teaches:
    'Reaching agreement takes either one or two round trips to all nodes, or a message from every node to every ' +
    'other node. The formula for the message count shows how a design will scale with the cluster size.',
  protocol: raft,
  source: 'the papers cited in each row',
  settings: {},
  run,
});
