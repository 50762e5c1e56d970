import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { studyShape } from '../../../analysis/report/json/study-report.js';
import { readStudy } from '../../../host/tasks/study/plan.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());
const output = (name: string): string => readFileSync(join(place.folder, 'day', name), 'utf8');

/** In 10 hours, `a` and `b` are down together from 2 h until `end`. */
const trace = (end: number): string => `node,start,end\nc,0,1\na,3600,${end}\nb,7200,18000\nc,35999,36000\n`;
const STUDY = `name: A day
trace: { file: day.csv, nodes: [a, b, c] }
protocols: [raft, { name: Two of three, protocol: quorum }]
clients: { count: 2 }
seeds: 2
`;

async function study(text: string, log = /^$/) {
  place.write('day.yaml', text);
  const { stdout, stderr } = await place.run(['study', 'day.yaml', '--json']);
  expect(stderr).toMatch(log);
  return studyShape.parse(JSON.parse(stdout));
}

it('a study replays one trace on several protocols, and repeats the runs if the trace or the threshold changes', async () => {
  place.write('day.csv', trace(10_800));
  const first = await study(`${STUDY}timeUntil: { elected: { mark: became-leader } }`);
  expect(first.trace).toMatchObject({ nodes: ['a', 'b', 'c'], faults: 4, length: 36_000_000_000 });
  expect(first.scenarios.map(({ scenario }) => scenario)).toEqual(['raft', 'Two of three']);
  for (const { estimates } of first.scenarios) expect(estimates['uptime']!.mean).toBeCloseTo(90, 1);
  const [raft, quorum] = ['raft', 'two-of-three'].map((name) => parse(output(`scenarios/${name}.yaml`)));
  expect([quorum.clients, quorum.faults]).toEqual([raft.clients, raft.faults]);
  expect([raft.check.consistency, quorum.check.consistency]).toEqual(['linearizable', 'regular']);
  expect(output('figures/timeline.svg')).toContain('Outages in the trace');
  expect(output('index.html')).toContain('href="figures/metric-elected.svg"');

  place.write('day/figures/mine.svg', '');
  expect((await study(STUDY)).resumed).toBe(4);
  const exists = (name: string) => existsSync(join(place.folder, 'day', 'figures', name));
  expect([exists('metric-elected.svg'), exists('mine.svg')]).toEqual([false, true]);

  const onlyRaft = STUDY.replace(/protocols: .*/, 'protocols: [raft]');
  expect((await study(`${onlyRaft}outageAfter: 2s`)).resumed).toBe(0);
  place.write('day.csv', trace(14_400));
  const changed = await study(onlyRaft, /The runs of raft will be repeated/);
  expect([changed.resumed, Math.round(changed.scenarios[0]!.estimates['uptime']!.mean)]).toEqual([0, 80]);
});

const meansOf = ({ scenarios }: Awaited<ReturnType<typeof study>>, metric: string) =>
  scenarios.map(({ estimates }) => estimates[metric]?.mean);
const near = (...values: number[]): unknown[] => values.map((value) => expect.closeTo(value, 0));
/** In 10 hours, the rack r1 is down for two. */
const RACKS = 'node,rack,start_s,end_s\na,r1,3600,10800\nb,r1,3600,10800\nc,r2,0,1\nd,r3,35999,36000\n';
const fleetStudy = (csv: string, keys: string) => {
  place.write('fleet.csv', csv);
  return study(`name: Fleet\nseeds: 2\n${keys}`, /^(The runs of .*\n)*$/);
};

it('every swept node comes from the trace, and the result names the placement', async () => {
  const result = await fleetStudy(
    RACKS,
    'trace: { file: fleet.csv, nodes: 1 }\nprotocols: [abd]\nplacement: most-failures\nset: { nodes: [1, 3] }',
  );
  expect(meansOf(result, 'uptime')).toEqual(near(80, 80));
  expect(result.trace!.placements![0]).toContain('most-failures');
});

it('all protocols get the same placements, at random or spread over racks', NIGHTLY, async () => {
  const result = await fleetStudy(
    RACKS,
    `trace: { file: fleet.csv, nodes: 3 }
protocols: [abd, quorum]
placement: { over: rack }
set: { placement: [random, spread] }`,
  );
  // Half of all groups of three contain both a and b.
  expect(meansOf(result, 'counted quorum')).toEqual(near(90, 100, 90, 100));
  const faultsOf = (name: string): unknown => parse(output(`scenarios/${name}-placement-random.seed-2.yaml`)).faults;
  expect(faultsOf('abd')).toEqual(faultsOf('quorum'));
});

it("a user's protocol replaces a member before the next one fails", NIGHTLY, async () => {
  place.write(
    'mine.ts',
    "import { raft } from 'splitbrain/protocols/raft';\nexport const mine = { ...raft, name: 'mine' };",
  );
  const result = await fleetStudy(
    trace(10_800),
    `trace: { file: fleet.csv, nodes: [a, b, c], fleetSize: 5 }
protocols: [mine.ts]
replacement: { after: 30min }
set: { replacement.copy: [10min, 1h] }`,
  );
  expect([meansOf(result, 'uptime'), meansOf(result, 'counted quorum')]).toEqual([near(100, 90), near(100, 90)]);
  expect(result.warnings.map(({ kind }) => kind)).not.toContain('unreplaced');
});

it('a client shares the latencies and the partitions of its site', NIGHTLY, async () => {
  place.write('sites.csv', 'site,x,y,z\nx,0,10,40\ny,10,0,30\nz,40,30,0\n');
  const result = await fleetStudy(
    'node,start_s,end_s\ny,0,0\nx,0,0\nz,100,200\n',
    `trace: { file: fleet.csv, means: partition }
protocols: [viewstamped-replication]
geography: { file: sites.csv }`,
  );
  expect(['x', 'y', 'z'].flatMap((site) => meansOf(result, `uptime at ${site}`))).toEqual(near(100, 100, 50));
  // A request goes to the primary at y, which needs a round trip to x. Messages take 5% longer on average.
  expect(meansOf(result, 'p50 at z')[0]).toBeCloseTo(1.05 * (60 + 20), -1);
});

it.each([
  ['protocols: [raft, zab]\nreplacement: 1h', 'zab cannot replace a member'],
  ['protocols: [raft]\nset: { nodes: [3, 5] }', 'has 4 machines, but the study needs 5 nodes'],
])('a fleet with %j is refused before any run', async (keys, message) => {
  place.write('fleet.csv', RACKS);
  place.write('refused.yaml', `name: x\ntrace: { file: fleet.csv, nodes: 3 }\n${keys}`);
  expect((await place.run(['study', 'refused.yaml'])).stderr).toContain(message);
});

it('an unreadable trace is refused with the keys of a study, not the flags of import', async () => {
  place.write('odd.csv', 'foo,bar,baz\na,x,y\n');
  place.write('odd.yaml', 'name: x\ntrace: { file: odd.csv }\nprotocols: [raft]');
  const { stderr } = await place.run(['study', 'odd.yaml']);
  expect(stderr).toContain('`columns`');
  expect(stderr).not.toContain('--');
});

it.each([
  ['trace: t.csv\nprotocols: [raft]\nplacement: spread', 'x.yaml:4:12: placement: name the column'],
  ['trace: t.csv\nprotocols: [raft]\nset: { replacement.after: [soon] }', 'set: replacement.after'],
  ['trace: { file: t.csv, nodes: [a] }\nprotocols: [raft]\nset: { nodes: 3 }', 'only 1 are listed'],
  ['trace: t.csv', 'x.yaml:2:8: trace: list the protocols that face it'],
  ['protocols: [raft]', 'protocols: this applies only to a `trace`'],
  ['scenarios: [a]\nclients: { count: 1 }', 'clients: this applies only to a `trace`'],
  ['trace: t.csv\nscenarios: [a]', 'scenarios: a study with a `trace` lists `protocols` instead'],
  ['trace: t.csv\nprotocols: [raft, raft]', 'raft is listed twice'],
  ['trace: { file: t.csv, node: 5 }\nprotocols: [raft]', 'did you mean nodes?'],
  ['trace: t.csv\nprotocols: [raft]\nreplacement: { after: 60 }', 'replacement.after: expected a duration with a unit'],
  ['scenarios: [a]\noutageAfter: soon', 'x.yaml:3:14: outageAfter'],
])('the study %j is refused', (text, message) => {
  expect(() => readStudy(`name: x\n${text}`, 'x.yaml')).toThrow(message);
});
