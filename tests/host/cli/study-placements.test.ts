import { afterAll, expect, it } from 'vitest';
import { meansOf, StudyPlace, type StudyJson } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());

const RAFT = 'protocols: [raft]\nclients: { count: 2, think: 200ms }\noutageAfter: 500ms\nseeds: 2';
const MINUTES = Array.from({ length: 120 }, (_, minute) => minute);

function secondsOf({ scenarios }: StudyJson, metric: string): { mean: number; low: number; high: number } {
  const { mean, low, high } = scenarios[0]!.estimates[metric]!;
  return { mean: mean! / 1_000, low: low! / 1_000, high: high! / 1_000 };
}

function figureText(name: string): string {
  return place.output(`figures/${name}.svg`).replaceAll(/(<[^>]*>|\s)+/g, ' ');
}

it('a power cut that stops all probers is unknown time, unless the study states an assumption', async () => {
  // The hosts go off five minutes apart, each for 30 minutes, so there is no majority for 30 minutes.
  const offAt: Record<string, number> = { a: 30, b: 35, c: 40 };
  const isOff = (host: string, minute: number): boolean => minute >= offAt[host]! && minute < offAt[host]! + 30;
  const rows = MINUTES.flatMap((minute) =>
    ['ab', 'ac', 'ba', 'bc', 'ca', 'cb'].flatMap(([source, target]) =>
      isOff(source!, minute) ? [] : `${60 * minute},${source},${target},${isOff(target!, minute) ? 'down' : 'up'}`,
    ),
  );
  place.write('probes.csv', ['time,source,target,status', ...rows].join('\n'));
  const result = await place.study(`trace: probes.csv\n${RAFT}`);
  const { low, high } = secondsOf(result, 'downtime');
  // Ten of those minutes were seen, and each edge is known to within a minute.
  expect([low, high]).toEqual([expect.closeTo(600, -2.3), expect.closeTo(1_800, -2.3)]);
  expect([low < 600, high > 1_800]).toEqual([true, true]);
  expect(result.scenarios[0]!.unobserved).toBeCloseTo((100 * 20) / 119);
  expect(figureText('metric-downtime')).toContain('unobserved for 17 % of the time');
  expect(place.output('table.csv')).toMatch(/,"unobserved"\r?\n/);
  expect((await place.run(['study', 'x.yaml'])).stdout).toMatch(/unobserved\s+for\s+17\s%/);
  const assumed = await place.study(`trace: { file: probes.csv, missing: up }\n${RAFT}`);
  expect(secondsOf(assumed, 'downtime').high).toBeLessThan(700);
  expect(assumed.scenarios[0]!.unobserved).toBeUndefined();
});

it('a monitor is placed only while it is observed', async () => {
  // All three hosts are down for 20 minutes, and get new names later. Three others are retired after one sample.
  const rows = MINUTES.flatMap((minute) =>
    ['a', 'b', 'c'].map((host) => {
      const state = minute >= 20 && minute < 40 ? 'down' : 'up';
      return `${60 * minute},${minute < 60 ? 'old' : 'new'}-${host},${state}`;
    }),
  );
  place.write('samples.csv', ['time,host,status', '0,x,up', '0,y,up', '0,z,up', ...rows].join('\n'));
  const result = await place.study(`trace: { file: samples.csv, nodes: 3 }\nplacement: { count: 50 }\n${RAFT}`);
  expect(secondsOf(result, 'counted downtime').mean).toBeCloseTo(1_200);
  expect(secondsOf(result, 'downtime').mean).toBeCloseTo(1_200, -1);
  expect(result.scenarios[0]!.unobserved).toBeUndefined();
});

it('replicas are placed at random by default, and each of a few placements is counted once', async () => {
  // Ten of the 220 groups have both m1 and m2, which are down together for 11 of the 720 hours.
  place.write('few.csv', 'host,start,end\nm1,0,600\nm1,3600,43200\nm2,3600,43200\nm3,2591400,2592000');
  const result = await place.study(`trace: { file: few.csv, fleetSize: 12, nodes: 3 }\n${RAFT}`);
  expect(result.scenarios).toMatchObject([{ placements: 220, isExact: true }]);
  const exact = expect.closeTo((10 / 220) * 11 * 3_600);
  expect(secondsOf(result, 'counted downtime')).toEqual({ mean: exact, low: exact, high: exact });
  expect(figureText('metric-downtime')).toContain('The period is 30 d.');
  expect((await place.run(['study', 'x.yaml'])).stdout).toContain('all 220 placements evaluated (their mean is exact)');
});

it('every order of the machines is counted if it decides their keys, and the row names its replicas', async () => {
  place.write('one.csv', 'host,start,end\na,0,100\nb,0,100\nc,999,1000');
  const study = 'trace: { file: one.csv, fleetSize: 5, nodes: 4 }\nprotocols: [quorum]\noutageAfter: 500ms\nseeds: 2';
  const result = await place.study(study);
  expect(result.scenarios).toMatchObject([{ placements: 5 * 4 * 3 * 2, isExact: true, replicas: 3 }]);
  // A key has three of the five machines, and three of those ten sets contain both a and b.
  expect(meansOf(result)[0]!['counted downtime']).toBeCloseTo((3 / 10) * 100_000);
  expect(figureText('metric-downtime')).toContain('with 3 replicas of each key');
  expect((await place.run(['study', 'x.yaml'])).stdout).toContain('quorum with 3 replicas');
});

it('machines that only ever fail together give no warning about their quorums', async () => {
  place.write('rack.csv', 'host,start,end\na,50,60\nb,50,60\nc,50,60\nd,0,100');
  const { warnings } = await place.study(`trace: { file: rack.csv, nodes: [a, b, c] }\n${RAFT}`);
  expect(warnings.map(({ kind }) => kind)).not.toContain('unsampled');
});

it('a warning gives its sentence once for all configurations that share it', async () => {
  place.write('end.csv', 'host,start,end\na,10,20\nb,0,1\nc,2,3');
  const alone = (name: string): string => `{ name: ${name}, protocol: abd, nodes: [a] }`;
  const protocols = `protocols: [${alone('one')}, ${alone('two')}, abd]`;
  const { warnings } = await place.study(`trace: { file: end.csv, means: wipe }\n${protocols}\nseeds: 2`);
  const shared = warnings.filter(
    (warning) => 'configurations' in warning && warning.configurations.join() === 'one,two',
  );
  expect(shared.map(({ message }) => message)).toContainEqual(expect.stringMatching(/^one, two: /));
});

it.each([
  { count: 2_000, placements: 10 },
  { count: 4, placements: 4 },
])("each of $placements random placements has a machine at the leader's site", async ({ count, placements }) => {
  // Only the groups with both a and b lose their quorum. Those are four of the ten that contain a.
  place.write('six.csv', 'host,start,end\nc,0,1\na,10,20\nb,10,20\nd,39,40');
  const trace = 'trace: { file: six.csv, fleetSize: 6, nodes: 3 }\ngeography: { leader: a }';
  const result = await place.study(`${trace}\nplacement: { count: ${count} }\n${RAFT}`);
  expect(result.scenarios).toMatchObject([{ placements, runs: 2 }]);
  expect(result.trace!.nodes).toContain('a');
  const { low, high } = secondsOf(result, 'counted downtime');
  expect([low <= 4, 4 <= high]).toEqual([true, true]);
});
