import { afterAll, expect, it } from 'vitest';
import { generateTrace, machineOf } from '../tasks/model-studies.js';
import { meanHours, type Quorums } from '../tasks/unequal-quorums.js';
import { meansOf, StudyPlace, type StudyJson } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());
const TRACES = 2 * Number(process.env['SOAK'] ?? 1);
const WRITE_ALL = '{ protocol: quorum, options: { r: 1, w: 3 } }';
const FLEXIBLE = '{ protocol: multi-paxos, options: { q1: 4, q2: 2 } }';

function writeTrace(...outages: string[]): void {
  place.write('t.csv', ['node,start_s,end_s', ...outages].join('\n'));
}

function covers({ scenarios }: StudyJson, metric: string, truth: number): boolean {
  const { low, high } = scenarios[0]!.estimates[metric]!;
  // The reference omits the seconds that elections take.
  return low! <= truth && truth - 0.01 <= high!;
}

it.each([
  // A client that picks nodes at random would sometimes miss the only one that is up.
  { protocol: WRITE_ALL, target: 'nearest', nodes: 3, quorums: { read: 1, write: 3, election: 1 } },
  { protocol: FLEXIBLE, target: 'leader', nodes: 5, quorums: { read: 2, write: 2, election: 4 } },
])(
  'the intervals of the real $protocol are narrow, and cover the exact uptime',
  async ({ protocol, target, nodes, quorums }) => {
    const misses: string[] = [];
    for (let seed = 1; seed <= TRACES; seed++) {
      const trace = generateTrace({ machines: 9, failureRate: 0.02 }, seed);
      const rows = trace
        .map(machineOf)
        .flatMap(({ name, outages }) => outages.map(({ from, to }) => `${name},${from / 1e6},${to / 1e6}`));
      writeTrace('m0,0,0', ...rows, 'm0,172800,172800');
      const result = await place.study(
        `trace: { file: t.csv, fleetSize: 9, nodes: ${nodes} }\nprotocols: [${protocol}]\nplacement: { policy: random, count: 20000 }\nclients: { target: ${target} }\nseeds: 3`,
      );
      const uptimeWith = (sizes: Quorums): number =>
        100 * (1 - meanHours(trace, nodes, sizes, (leader) => leader === null) / 48);
      const truths = { uptime: uptimeWith(quorums), 'uptime of read': uptimeWith({ ...quorums, write: quorums.read }) };
      for (const [metric, truth] of Object.entries(truths)) {
        if (!covers(result, metric, truth)) misses.push(`${metric} of trace ${seed}`);
        const { low, high } = result.scenarios[0]!.estimates[metric]!;
        expect(high! - low!, `${metric} of trace ${seed}`).toBeLessThan(4);
      }
    }
    expect(misses.length, misses.join()).toBeLessThanOrEqual((2 * TRACES) / 10);
  },
  30_000 * TRACES,
);

it.each([
  { operations: '{ request: read }', uptime: 100 },
  { operations: '{ request: write }', uptime: 50 },
  { operations: '{ request: read, args: { key: $key, consistency: ALL } }', uptime: 50 },
])('only the quorum of $operations counts if the clients send nothing else', async ({ operations, uptime }) => {
  writeTrace('b,0,0', 'a,1000,6000', 'c,10000,10000');
  const result = await place.study(
    `trace: { file: t.csv, nodes: [a, b, c] }\nprotocols: [${WRITE_ALL}]\nclients: { operations: [${operations}] }\nseeds: 2`,
  );
  expect(meansOf(result)[0]).toMatchObject({
    quorum: expect.closeTo(uptime),
    uptime: expect.closeTo(uptime, 1),
    unmeasured: 0,
  });
});

it('the count ignores the declared quorum of an election if the protocol needs less', async () => {
  // Raft needs only three of five nodes. Its declaration implies an outage whenever one of the two that fail was leading.
  writeTrace('c,0,0', 'd,0,0', 'a,100,600', 'b,100,600', 'e,1000,1000');
  place.write(
    'mine.ts',
    "import { raft } from 'splitbrain/protocols/raft';\nexport const mine = { ...raft, faultModel: { quorum: 'majority', electionQuorum: () => 4 } };",
  );
  const keys = 'trace: { file: t.csv, nodes: [a, b, c, d, e] }\nprotocols: [mine.ts]';
  const few = await place.study(`${keys}\nseeds: 2`);
  expect(meansOf(few)[0]!['counted quorum']).toBe(100);
  expect(covers(few, 'uptime', 99.9)).toBe(true);
  expect(meansOf(few)[0]!['uptime']).toBeCloseTo(100, 0);
});

it('the interval allows for a quorum that the protocol does not declare, and a wrong declaration is refused', async () => {
  const brief = Array.from({ length: 19 }, (_, i) => `m${i + 2},${99_990 - 100 * i},${100_000 - 100 * i}`);
  writeTrace('m1,0,0', 'm1,1000,51000', ...brief);
  const storeWith = (faultModel: string): string =>
    `import { quorum } from 'splitbrain/protocols/quorum';\nexport const mine = { ...quorum, faultModel: ${faultModel} };`;
  const keys = 'trace: { file: t.csv, nodes: 3 }\nplacement: random\nseeds: 2';
  place.write('terse.ts', storeWith('{ quorum: () => 1 }'));
  const result = await place.study(`${keys}\nprotocols: [{ protocol: terse.ts, options: { r: 1, w: 3 } }]`);
  // Writes stop while any member is down: m1 for 50 % of the time, and 19 others for 0.01 % each.
  expect(covers(result, 'uptime', 100 - (3 / 20) * (50 + 19 * 0.01))).toBe(true);
  expect(result.warnings.map(({ kind }) => kind)).toContain('unsampled');
  place.write('wrong.ts', storeWith('{ quorum: () => 1, requestQuorum: () => 0 }'));
  place.write('x.yaml', `name: x\n${keys}\nprotocols: [wrong.ts]`);
  expect(await place.refusal(['study', 'x.yaml'])).toContain('faultModel.requestQuorum: expected a function');
});

it('the result states its period', async () => {
  const { scenarios } = await place.study(
    'scenarios: [abd/happy-path]\nset: { clients.start: 1s, until: 2s }\nseeds: 2',
  );
  expect(scenarios[0]!.period).toEqual({ from: expect.closeTo(1e6, -5.5), to: expect.closeTo(2e6, -5) });
  expect(place.output('index.html')).toContain('Measured from 1');
  expect((await place.run(['study', 'x.yaml', '--full'])).stdout).toMatch(/Measured\s+from\s+1/);
});
