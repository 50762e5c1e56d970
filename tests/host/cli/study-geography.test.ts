import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { meansOf, StudyPlace } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());
place.write('sites.csv', 'site,east,west,far\neast,0,20,120\nwest,20,0,100\nfar,120,100,0\n');
const SITES = ['east', 'west', 'far'] as const;
type Site = (typeof SITES)[number];
const ROUND_TRIPS = {
  east: { east: 0, west: 20, far: 120 },
  west: { east: 20, west: 0, far: 100 },
  far: { east: 120, west: 100, far: 0 },
};
/** A quorum of three is the node itself and the nearest other one. */
const TO_QUORUM = { east: 20, west: 20, far: 100 };
const geography = (keys = 'jitter: 0'): string => `geography: { file: sites.csv, roundTrip: true, ${keys} }\nseeds: 2`;
const withinTwoPercent = (expected: number): unknown =>
  expect.toSatisfy((value: number) => Math.abs(value / expected - 1) <= 0.02);

it("without a trace, a sweep of the leader's site gives the analytic latencies", async () => {
  // Viewstamped Replication always starts with n1, and Multi-Paxos with whichever node times out first.
  const protocols = 'protocols: [multi-paxos, viewstamped-replication]\ntrace: { for: 8s }';
  const result = await place.study(`${geography()}\n${protocols}\nset: { geography.leader: [east, far] }`);
  for (const [index, means] of meansOf(result).entries()) {
    const leader = result.scenarios[index]!.settings['geography.leader'] as Site;
    for (const site of SITES)
      expect(means[`p50 at ${site}`]).toEqual(withinTwoPercent(ROUND_TRIPS[site][leader] + TO_QUORUM[leader]));
  }
  expect(result.trace!.notes).toContainEqual(expect.stringContaining('jitter: none'));
  expect(place.output('index.html')).not.toContain('by leader');
});

it("otherwise, latencies are given by the leader's site, and no median is a mean of medians", async () => {
  const result = await place.study(
    `${geography()}\nprotocols: [multi-paxos]\ntrace: { for: 8s }`.replace('seeds: 2', 'seeds: 6'),
  );
  const means = meansOf(result)[0]!;
  const leaders = SITES.filter((leader) => `p50 at east with the leader at ${leader}` in means);
  const expected = leaders.map((leader) => ROUND_TRIPS.east[leader] + TO_QUORUM[leader]);
  expect(leaders.length).toBeGreaterThan(1);
  // The table by site would only mix the cases that the table by leader tells apart.
  expect(place.output('index.html').match(/By the clients|Latency by the leader/g)).toEqual(['Latency by the leader']);
  expect(leaders.map((leader) => means[`p50 at east with the leader at ${leader}`])).toEqual(
    expected.map(withinTwoPercent),
  );
  expect(expected).toContain(means['p50 at east']);
  expect(place.output('runs.csv')).toContain('"leader site"');
});

it('a client of a leaderless store asks the replica at its own site, or else the nearest one', async () => {
  const sites = geography('jitter: 0, nodes: [far, east, west], clients: [west, far]');
  const [calm] = meansOf(await place.study(`${sites}\nprotocols: [quorum]\ntrace: { for: 8s }`));
  expect(calm).toMatchObject({
    'p50 at west': withinTwoPercent(TO_QUORUM.west),
    'p50 at far': withinTwoPercent(TO_QUORUM.far),
  });
  place.write('t.csv', 'node,start_s,end_s\na,0,8\nb,0,0\nc,0,0\n');
  const [crashed] = meansOf(
    await place.study(`${sites}\nprotocols: [quorum]\ntrace: { file: t.csv, nodes: [a, b, c] }`),
  );
  expect(crashed).toMatchObject({
    'p50 at far': withinTwoPercent(ROUND_TRIPS.far.west + TO_QUORUM.west),
    'uptime at far': 100,
  });
});

it('the result states the default jitter', NIGHTLY, async () => {
  const result = await place.study(`${geography('nodes: [east, west, far]')}\nprotocols: [quorum]`);
  expect(result.trace!.notes).toContainEqual(expect.stringContaining('100 to 110 %'));
  expect(meansOf(result)[0]!['p50 at far']).toEqual(withinTwoPercent(1.05 * TO_QUORUM.far + 1.25));
});

it.each([
  [
    `${geography('leader: north')}\nprotocols: [raft]`,
    'geography.leader: expected the site of a node (east, west, far), got "north"',
  ],
  [`${geography('jitter: 10')}\nprotocols: [raft]`, 'geography.jitter'],
  [`${geography()}\nprotocols: [raft]\nplacement: random`, 'placement: this needs a `trace`'],
  [`${geography()}\nprotocols: [raft]\ntrace: { means: wipe }`, 'trace: missing `file`'],
  ['protocols: [raft]\ntrace: { nodes: 3 }', 'trace: missing `file`'],
])('the study %j is refused', async (keys, message) => {
  place.write('refused.yaml', `name: x\n${keys}`);
  expect(await place.refusal(['study', 'refused.yaml'])).toContain(message);
});
