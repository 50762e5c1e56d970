import { cpSync, readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { importShape } from '../../../host/tasks/import/import-report.js';
import { NIGHTLY } from '../../optional.js';
import { meansOf, StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());
for (const file of ['links.csv', 'links.yaml'])
  cpSync(new URL(`../../../examples/trace-study/${file}`, import.meta.url), place.path(file));

const LIGHT_LOAD = 'clients: { count: 2, think: 100ms }\noutageAfter: 200ms\nseeds: 2';

function writeCuts(...rows: string[]): void {
  place.write('cuts.csv', ['source,target,start,end', ...rows].join('\n'));
}

it('`import` draws the links, and writes a scenario that runs', async () => {
  place.write(
    'probes.csv',
    'time,src,dst,rtt,loss\n0,<a>,b,20,0\n5,<a>,b,0,1\n10,<a>,b,20,0\n0,b,c,30,0\n5,b,c,30,0\n10,b,c,30,0',
  );
  const { stdout } = await place.run(['import', 'probes.csv', '--figure', 'probes.svg', '--out', 'probes.yaml']);
  expect(stdout).toContain('1 complete (5 s), 0 partial, 0 one-way');
  expect(stdout).toMatch(/<a> – b +·+█+ +10 ms/);
  expect(readFileSync(place.path('probes.svg'), 'utf8')).toContain('&lt;a');
  expect((await place.run(['run', 'probes.yaml'])).stdout).toContain('partition {n1} | {n2}');
  const summary = importShape.parse(JSON.parse((await place.run(['import', 'probes.csv', '--json'])).stdout));
  expect(summary).toMatchObject({ format: 'links', sites: 3, least: 20 / 2, most: 30 / 2 });
});

it('`import` draws neither a gap in the probes nor the link of a host that is down as healthy', async () => {
  const rows = Array.from({ length: 40 }, (_, time) => {
    if (time >= 10 && time < 20) return [];
    const isDown = time >= 30;
    return [`${time},a,b,up`, `${time},a,c,${isDown ? 'down' : 'up'}`, ...(isDown ? [] : [`${time},c,a,up`])];
  });
  place.write('gap.csv', ['time,source,target,state', ...rows.flat()].join('\n'));
  const { stdout } = await place.run(['import', 'gap.csv', '--figure', 'gap.svg']);
  expect(stdout).toMatch(/no probes +2 times, on 2 links, for 20 s in all/);
  expect(stdout).toMatch(/a – b +·+\?+·+\n/);
  expect(stdout).toMatch(/a – c +·+\?+·+x+\n/);
  expect(readFileSync(place.path('gap.svg'), 'utf8')).toContain('a – b no probes');
});

it("the example's partial partition stalls Raft, unless it has pre-vote and checkQuorum", NIGHTLY, async () => {
  const example = readFileSync(place.path('links.yaml'), 'utf8').replace(/^name: .*/m, '');
  const [plain, guarded] = meansOf(await place.study(example.replace(/seeds: .*/, 'seeds: 2')));
  expect([plain!['quorum'], guarded!['quorum']]).toEqual([100, 100]);
  expect(plain!['downtime']).toBeGreaterThan(60_000);
  expect(guarded!['downtime']).toBeLessThan(2_000);
});

it('the time without a connected quorum is counted over the placements', async () => {
  // Of the four groups of three, only a, b and c lose every link, for 100 s.
  writeCuts('a,b,0,200', 'a,c,50,150', 'b,c,50,300', 'c,d,999,1000');
  const study = `trace: { file: cuts.csv, nodes: 3 }\nprotocols: [abd]\nplacement: { policy: random, count: 400 }`;
  const [means] = meansOf(await place.study(`${study}\n${LIGHT_LOAD}`));
  expect(means!['counted downtime']! / 1_000).toBeCloseTo(100 / 4, -1);
});

it('skipping does not miss a disruption that begins after a long election timeout', NIGHTLY, async () => {
  // Nothing reaches c, whose requests for votes depose every leader.
  writeCuts('a,c,20,320', 'b,c,20,320', 'a,b,0,1', 'b,a,399,400');
  const options = '{ electionTimeoutMsMin: 5000, electionTimeoutMsMax: 6000 }';
  const study = `trace: { file: cuts.csv, direction: one-way }\nprotocols: [{ protocol: raft, options: ${options} }]`;
  const [skipped] = meansOf(await place.study(`${study}\n${LIGHT_LOAD}`));
  const [full] = meansOf(await place.study(`${study}\n${LIGHT_LOAD}\nskipSteady: false`));
  expect(full!['downtime']).toBeGreaterThan(100_000);
  expect(Math.abs(skipped!['downtime']! / full!['downtime']! - 1)).toBeLessThan(0.05);
});

it('a placement at distant sites is not down because another one is near', NIGHTLY, async () => {
  const pairs = ['a,b,1', 'a,c,1', 'b,c,1', 'a,d,300', 'b,d,300', 'c,d,300'];
  const rows = [0, 20, 40].flatMap((time) => pairs.map((pair) => `${time},${pair}`));
  place.write('far.csv', ['time,source,target,latency', ...rows].join('\n'));
  const study =
    'trace: { file: far.csv, nodes: 2 }\nprotocols: [abd]\nplacement: { policy: random, count: 20 }\nseeds: 6';
  const result = await place.study(study);
  // A request of ABD takes two round trips between the nodes.
  expect(result.threshold!.outageAfter).toBeGreaterThan(4 * 300_000);
  expect(meansOf(result)).toMatchObject([{ downtime: 0 }]);
});

/** For 20 s, only a reaches the other four sites. Zab then serves only if its leader is at a. */
const STAR = [
  'a,b,0,0.001',
  ...['b,c', 'b,d', 'b,e', 'c,d', 'c,e', 'd,e'].map((pair) => `${pair},5,25`),
  'a,c,29.999,30',
];
const ZAB = 'trace: cuts.csv\nprotocols: [zab]\nclients: { count: 2, think: 100ms }\noutageAfter: 1s';

async function downtimeSeconds(study: string): Promise<{ mean: number; low: number; high: number }> {
  const { mean, low, high } = (await place.study(study)).scenarios[0]!.estimates['downtime']!;
  return { mean: mean! / 1_000, low: low! / 1_000, high: high! / 1_000 };
}

it('no estimate depends on the order of the rows or on the names of the sites', NIGHTLY, async () => {
  const downtimeOf = (rows: readonly string[]) => {
    writeCuts(...rows);
    return downtimeSeconds(`${ZAB}\nseeds: 5`);
  };
  const downtime = await downtimeOf(STAR);
  // With four of the five leaders, Zab is down for all 20 s.
  expect(downtime.mean).toBeCloseTo((4 / 5) * 20, 0);
  expect(await downtimeOf([...STAR.slice(1), STAR[0]!])).toEqual(downtime);
  expect((await downtimeOf(STAR.map((row) => row.replace('a', 'z')))).mean).toBeCloseTo(downtime.mean, 0);
});

it("the leader's site can be chosen without a table of latencies", NIGHTLY, async () => {
  writeCuts(...STAR);
  const result = await place.study(`${ZAB}\nseeds: 2\nset: { geography.leader: [a, c] }`);
  expect(meansOf(result).map(({ downtime }) => Math.round(downtime! / 1_000))).toEqual([0, 20]);
  place.write('y.yaml', `name: y\n${ZAB}\ngeography: { leader: a, clients: [a] }`);
  expect((await place.run(['study', 'y.yaml'])).stderr).toContain('`geography` can set only `leader`');
});

it('the interval allows for a leader that no run has', async () => {
  writeCuts(...STAR);
  // Zab elects the last node, so both runs have their leader at the hub.
  const study = ZAB.replace('cuts.csv', '{ file: cuts.csv, nodes: [b, c, d, e, a] }');
  const { mean, high } = await downtimeSeconds(`${study}\nseeds: 2`);
  expect(mean).toBe(0);
  expect(high).toBeGreaterThan((4 / 5) * 20);
});

it('a node that is no replica of a key can coordinate its quorum', async () => {
  writeCuts(...STAR);
  expect(meansOf(await place.study(`trace: cuts.csv\nprotocols: [quorum]\n${LIGHT_LOAD}`))).toMatchObject([
    { quorum: 100 },
  ]);
});

it('a period of loss is not skipped as steady', NIGHTLY, async () => {
  const lossy = ['a,b', 'a,c', 'b,c'].map((pair) => `${pair},10,210,30%`);
  place.write('loss.csv', ['source,target,start,end,loss', 'a,b,0,1,100%', ...lossy].join('\n'));
  const study = 'trace: loss.csv\nprotocols: [raft]\nclients: { think: 100ms }\noutageAfter: 400ms\nseeds: 3';
  const full = await downtimeSeconds(`${study}\nskipSteady: false`);
  const { low, high } = await downtimeSeconds(study);
  expect(full.mean).toBeGreaterThan(5);
  expect(low).toBeLessThan(full.mean);
  expect(high).toBeGreaterThan(full.mean);
});

it('a figure says that a long time with loss rests on samples, and the copy of the log has only the rows that were used', async () => {
  place.write('long.csv', 'source,target,start,end,owner\na,b,0,1,x\nb,c,86399,86400,x\na,c,5,6,y');
  const trace = 'trace: { file: long.csv, where: owner=x }\nnetwork: { loss: 0.0001 }';
  await place.study(`${trace}\nprotocols: [raft]\n${LIGHT_LOAD}`);
  expect(place.output('figures/metric-downtime.svg').replaceAll(/<[^>]*>/g, ' ')).toMatch(
    /message\s+loss\s+is\s+estimated/,
  );
  expect(place.output('study-inputs/long.csv')).toBe('source,target,start,end,owner\na,b,0,1,x\nb,c,86399,86400,x\n');
});
