import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import type { ServiceWarning } from '../../../analysis/report/json/study-report.js';
import { NIGHTLY } from '../../optional.js';
import { meansOf, StudyPlace } from './study-place.js';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));

const place = new StudyPlace();
afterAll(() => place.remove());
const DAY_MS = 86_400_000;

function writeTrace(...outages: string[]): void {
  place.write('t.csv', ['node,start_s,end_s', ...outages].join('\n'));
}

it('uptime includes a loss of the quorum that few placements have, in every output', async () => {
  writeTrace('m1,0,43200', 'm2,0,43200', 'm3,86399,86400');
  const result = await place.study(
    'trace: { file: t.csv, fleetSize: 20 }\nprotocols: [raft]\nplacement: random\nset: { nodes: 3 }\nseeds: 3',
  );
  const {
    uptime,
    downtime,
    added,
    quorum,
    'uptime of write': ofWrite,
    'counted downtime': counted,
  } = result.scenarios[0]!.estimates;
  // 18 of the 1,140 groups hold both m1 and m2, and have no quorum for half of the time.
  const truth = 100 * (1 - 18 / 1_140 / 2);
  expect(quorum).toEqual({ mean: expect.closeTo(truth, 9), low: quorum!.mean, high: quorum!.mean });
  // Elections add less than a second a day.
  for (const { low, high } of [uptime!, ofWrite!])
    expect([low! < truth, truth - 0.001 < high!, high! - low! < 0.01]).toEqual([true, true, true]);
  expect(downtime!.mean).toBeCloseTo(counted!.mean! + added!.mean!);
  expect(place.output('table.csv')).toContain(`,${Number(uptime!.mean!.toPrecision(7))},`);
  expect(place.output('figures/metric-uptime.svg')).toContain(`>${uptime!.mean!.toFixed(3)}<`);
  expect(place.output('figures/outage-lengths.svg')).toContain('>10 h<');
  expect(result.files.filter((file) => /metric-(counted-)?quorum|counted-downtime/.test(file))).toEqual([]);
});

it('durability is the time at risk divided by the losses, or a lower bound', NIGHTLY, async () => {
  writeTrace('a,0,0', 'a,86400,90000', 'b,86400,90000', 'c,86400,90000', 'd,863999,864000');
  const result = await place.study(
    'trace: { file: t.csv, means: wipe }\nprotocols: [multi-paxos]\nplacement: random\nset: { nodes: [3, 4] }\nseeds: 2',
  );
  const [three, four] = result.scenarios.map(({ estimates }) => estimates);
  // One of the four groups of three loses every copy after a day, and the others are at risk for all ten days.
  expect(three!['counted mean time to data loss']!.mean! / DAY_MS).toBeCloseTo(1 + 3 * 10);
  expect(three!['counted time to loss']!.mean).toBe(DAY_MS);
  expect(three!['mean time to data loss']!.mean).toBeLessThanOrEqual(three!['counted mean time to data loss']!.mean!);
  // There is one group of four. Without a loss, 3.7 losses are still plausible.
  expect(four!['counted mean time to data loss']).toEqual({
    mean: null,
    low: expect.closeTo((10 * DAY_MS) / 3.68, -7),
    high: null,
  });
});

it('the mean time to data loss includes what a diskless protocol loses', NIGHTLY, async () => {
  writeTrace('a,0,0', 'a,100,110', 'b,100,110', 'c,999,1000');
  const result = await place.study(
    'trace: { file: t.csv, means: wipe }\nprotocols: [viewstamped-replication]\nseeds: 2',
  );
  expect(meansOf(result)[0]).toMatchObject({
    'mean time to data loss': expect.closeTo(100_000, -3),
    'counted data loss': 0,
    outages: 1,
  });
  expect(result.warnings.map(({ kind }) => kind)).toContain('added-loss');
});

it('the quorum is counted by key, and as observed if the protocol declares none', NIGHTLY, async () => {
  writeTrace('d,0,0', 'a,5,15', 'b,5,15', 'c,5,15', 'e,20,20');
  const abdWith = (faultModel: string): string =>
    `import { abd } from 'splitbrain/protocols/abd';\nexport const mine = { ...abd, faultModel: ${faultModel} };`;
  place.write('silent.ts', abdWith('{}'));
  place.write('wrong.ts', abdWith("{ quorum: 'majority', replicas: () => ['n9'] }"));
  const trace = 'trace: { file: t.csv, nodes: [a, b, c, d, e] }\nseeds: 2';
  // A sloppy quorum has stale reads, so the status is 1.
  const result = await place.study(
    `${trace}\nprotocols: [quorum, { name: sloppy, protocol: quorum, options: { sloppy: true } }, silent.ts]`,
    1,
  );
  const [strict, sloppy, silent] = meansOf(result);
  // Seven of the ten sets of three have no quorum for half of the time. The ring does not give them equal shares.
  expect(Math.abs(strict!['counted quorum']! - 65)).toBeLessThan(5);
  expect(strict!['counted quorum']! - strict!['uptime']!).toSatisfy((added: number) => added >= 0 && added < 6);
  expect(sloppy!['counted quorum']).toBe(100);
  expect(silent).toMatchObject({ 'counted quorum': 50, uptime: expect.closeTo(50, -0.5) });
  place.write('x.yaml', `name: x\n${trace}\nprotocols: [wrong.ts]`);
  expect(await place.refusal(['study', 'x.yaml'])).toContain(
    'faultModel.replicas: expected a list with some of n1, n2, n3, n4, n5, got ["n9"]',
  );
});

it('the count follows a protocol that serves without its declared quorum', NIGHTLY, async () => {
  writeTrace('c,0,0', 'a,100,600', 'b,100,600', 'c,1000,1000');
  place.write(
    'modest.ts',
    "import { abd } from 'splitbrain/protocols/abd';\nexport const mine = { ...abd, faultModel: { quorum: (n: number) => n - 1 } };",
  );
  const result = await place.study(
    'trace: { file: t.csv, fleetSize: 5, nodes: 5 }\nprotocols: [modest.ts]\noutageAfter: 1s\nseeds: 2',
  );
  expect(meansOf(result)[0]).toMatchObject({ 'counted quorum': 100, uptime: expect.closeTo(100, 0) });
  expect(result.warnings.map(({ kind }) => kind)).toContain('exceeds-quorum');
});

it.each([40, 90_000])(
  'a stall of writes is one outage in a trace of %i s, and a refill avoids it',
  NIGHTLY,
  async (length) => {
    // With seed 4, c leads throughout. The follower a returns empty, and then b fails for good.
    writeTrace('c,0,0', 'a,3,4', `b,${0.2 * length},${length}`);
    const protocols = '[{ name: paper, protocol: raft, options: { refillsWipedFollowers: false } }, raft]';
    const { trace } = await place.study(
      `trace: { file: t.csv, nodes: [a, b, c], means: wipe }\nprotocols: ${protocols}\nseeds: 4`,
    );
    const [heading, ...rows] = place
      .output('runs.csv')
      .trim()
      .split(/\r?\n/)
      .map((line) => line.replaceAll('"', '').split(','));
    const [paper, refilled] = [rows[3]!, rows[7]!].map((row) =>
      Object.fromEntries(heading!.map((name, i) => [name, Number(row[i])])),
    );
    const stalled = expect.closeTo(20, 0);
    expect(paper).toMatchObject({
      outages: 1,
      'outages of write': 1,
      'outages of read': 0,
      uptime: stalled,
      'uptime of write': stalled,
    });
    expect(refilled).toMatchObject({ outages: 0, uptime: 100 });
    expect(trace!.notes.filter((note) => note.includes('refillsWipedFollowers'))).toEqual([
      expect.stringMatching(/^raft runs with/),
    ]);
  },
);

it('the first election is no outage, even if a machine is down from the start', async () => {
  writeTrace('a,0,20');
  const result = await place.study(
    'trace: { file: t.csv, fleetSize: 3, nodes: 3 }\nprotocols: [raft]\nclients: { target: { nodes: [n2, n3] } }\noutageAfter: 120ms\nseeds: 3',
  );
  expect(meansOf(result)[0]).toMatchObject({ outages: 0, uptime: 100 });
});

it('a sweep of 100 million configurations is refused before it is listed', async () => {
  const values = JSON.stringify(Array.from({ length: 100 }, (_, i) => i + 1));
  const set = ['nodes', 'clients.count', 'clients.keys', 'options.pipelineMax'].map((key) => `  ${key}: ${values}`);
  place.write('huge.yaml', `name: x\nscenarios: [raft/happy-path]\nseeds: 2\nset:\n${set.join('\n')}`);
  expect(await place.refusal(['study', 'huge.yaml'])).toMatch(
    /huge.yaml:5:3: set: .*100,000,000 configurations .* limit is 1,000,000 runs/,
  );
});

it.runIf(process.platform === 'linux')(
  'a full disk is an error of the output, and the study resumes afterwards',
  NIGHTLY,
  async () => {
    place.write('full.yaml', 'name: x\nscenarios: [abd/happy-path]\nset: { until: 1s }\nseeds: 8');
    // The shell's file size limit acts like a full disk: it truncates one write and fails the next.
    const command = ['-c', 'ulimit -f 16; exec "$0" "$@"', process.execPath, bin, 'study', 'full.yaml', '-w', '1'];
    const { status, stderr } = spawnSync('sh', command, { cwd: place.folder, encoding: 'utf8' });
    expect([status, stderr]).toEqual([2, 'splitbrain: cannot write full/runs.jsonl: it is too large\n']);
    expect((await place.run(['study', 'full.yaml'])).stdout).toContain('runs reused');
  },
);

it('clients that wait for keys without a quorum cause no outage of the other keys', async () => {
  writeTrace('c,0,0', 'd,0,0', 'a,5,25', 'b,5,25', 'e,30,30');
  const result = await place.study('trace: { file: t.csv, nodes: [a, b, c, d, e] }\nprotocols: [quorum]\nseeds: 2');
  const means = meansOf(result)[0]!;
  const counted = means['counted outages']!;
  const addedByKinds = means['outages of read']! + means['outages of write']! - 2 * counted;
  expect(means['outages']! - counted).toBeLessThanOrEqual(addedByKinds + 1e-9);
  expect(means['outages']).toBeLessThan(counted + 1);
  expect(means['added']).toBeLessThan(1_000);
});

it('the example and the timeline say which configuration has which machines', async () => {
  writeTrace('m1,5,10', 'm2,5,10', 'm3,5,10', 'm4,19,20');
  const keys = 'trace: { file: t.csv, fleetSize: 9 }\nprotocols: [raft]\nplacement: { count: 50 }';
  const { trace } = await place.study(`${keys}\nset: { nodes: [3, 5] }\nseeds: 2`);
  expect(trace!.exampleOf).toBe('raft nodes=5');
  expect(place.output('index.html')).toContain(`raft nodes=5 with seed 1: n1 is ${trace!.nodes[0]},`);
  const text = place.output('figures/timeline.svg').replaceAll(/(<[^>]*>)+/g, ' ');
  expect(text).toMatch(/trace \(P1\) [^O]+ Outages in the trace \(P2\).*3 nodes \(P1\).*5 nodes \(P2\)/);
  expect(text).toContain(`(P2) ${trace!.nodes.join(' ')} `);
});

it.each([
  ['`seeds`', 'a,5,10\nb,5,10\nc,19,20', 30, ''],
  ['`placement.count`', 'a,5,10\nc,19,20', 30, ''],
  ['a longer one', 'a,5,10\nc,19,20', 4, ''],
  ['a longer one', 'a,5,10\nc,19,20', 30, 'placement: most-failures'],
])('a bound on durability says that it needs %s', async (need, outages, fleetSize, placement) => {
  writeTrace(outages);
  const trace = `trace: { file: t.csv, fleetSize: ${fleetSize}, nodes: 3, means: wipe }`;
  const { warnings } = await place.study(`${trace}\nprotocols: [abd]\n${placement}\nseeds: 2`);
  expect(warnings.find(({ kind }) => kind === 'durability-bound')?.message).toContain(need);
});

it('a violation is named, with a command that repeats it', async () => {
  writeTrace('a,0,0', 'a,100,110', 'b,100,110', 'c,100,110', 'c,999,1000');
  const { warnings } = await place.study('trace: { file: t.csv, means: wipe }\nprotocols: [raft]\nseeds: 2');
  const { message, reproduce } = warnings.find(({ kind }) => kind === 'violation') as ServiceWarning;
  const repeated = await place.run([...reproduce!.split(' ').slice(2), '--json']);
  const { violations } = JSON.parse(repeated.stdout) as { violations: { property: string }[] };
  expect(message).toContain(`violated ${violations[0]!.property}.`);
  expect((await place.run(['study', 'x.yaml'])).stdout).toContain(`    ${reproduce}\n`);
  expect(place.output('index.html')).toContain(`<code>${reproduce}</code>`);
});

it.each([
  ['set: { replicas: [3, 5] }', /x.yaml:4:\d+: set.replicas: unknown key/],
  ['set: { network.los: 0.1 }', /x.yaml:4:\d+: set.network.los: unknown key/],
  ['set: { options.pipelinMax: 1 }', /x.yaml:4:\d+: set.options.pipelinMax: /],
  ['clients: { cout: 2 }', /x.yaml:4:\d+: clients.cout: unknown key/],
])('the error for `%s` is located in the study', async (line, expected) => {
  writeTrace('a,0,1', 'b,2,3', 'c,4,5');
  place.write('x.yaml', `name: x\ntrace: t.csv\nprotocols: [raft]\n${line}\nseeds: 2`);
  expect(await place.refusal(['study', 'x.yaml'])).toMatch(expected);
});

it('the interval of the longest silence ends near the longest outage of the trace', async () => {
  writeTrace('m1,1000,4600', 'm2,1000,4600', 'm3,863999,864000');
  const result = await place.study(
    'trace: { file: t.csv, fleetSize: 8, nodes: 3 }\nprotocols: [raft]\nplacement: random\nseeds: 3',
  );
  const { mean, high } = result.scenarios[0]!.estimates['silence']!;
  expect(high).toBeGreaterThan(mean!);
  expect(high).toBeLessThan(3_610_000);
});
