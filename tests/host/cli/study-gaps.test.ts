import { afterAll, expect, it } from 'vitest';
import { StudyPlace, type StudyJson } from './study-place.js';

const place = new StudyPlace();
afterAll(() => place.remove());

const RAFT = 'protocols: [raft]\nclients: { count: 2, think: 200ms }\noutageAfter: 500ms\nseeds: 2';
const HOUR = 3_600;
const DAY = 24 * HOUR;
const START = Date.UTC(2026, 2, 1) / 1_000;

type HostTest = (host: string, time: number) => boolean;

const within = (time: number, from: number, length: number): boolean => time >= from && time < from + length;
/** The hosts a and b are down together for six hours. */
const isPairDown: HostTest = (host, time) => host !== 'c' && within(time, 10 * DAY, 6 * HOUR);

/** Writes 30 days of samples, one every ten minutes for each host. */
function writeSamples(hosts: string, isDown: HostTest, isMissing: HostTest = () => false, ...more: string[]): void {
  const rows = ['time,host,state', ...more];
  for (let time = 0; time <= 30 * DAY; time += 600)
    for (const host of hosts)
      if (!isMissing(host, time)) rows.push(`${START + time},${host},${isDown(host, time) ? 'down' : 'up'}`);
  place.write('hosts.csv', rows.join('\n'));
}

/** Returns the mean and the ends of its interval. */
function hoursOf({ scenarios }: StudyJson, metric: string, row = 0): Record<'mean' | 'low' | 'high', number> {
  const { mean, low, high } = scenarios[row]!.estimates[metric]!;
  const hours = (ms: number | null | undefined): number => Number((ms! / 1_000 / HOUR).toFixed(2));
  return { mean: hours(mean), low: hours(low), high: hours(high) };
}

/** Each of the two ends of the loss is known to within ten minutes. */
const SIX_HOURS = { mean: 6, low: 5.87, high: 6.13 };

it('a host that is down on both sides of each nightly gap is replaced', async () => {
  const isDown: HostTest = (host, time) =>
    (host === 'a' && within(time, 2 * DAY, 20 * DAY)) || (host === 'b' && within(time, 12 * DAY, 10 * DAY));
  writeSamples('abcde', isDown, (_, time) => within(time % DAY, 3 * HOUR, HOUR));
  const fleet = 'trace: { file: hosts.csv, nodes: [a, b, c] }';
  const result = await place.study(`${fleet}\nset: { replacement: [never, 2d] }\n${RAFT}`);
  // Without a replacement, 230 of the 240 hours without a quorum were seen.
  expect(hoursOf(result, 'observed downtime')).toEqual({ mean: 230, low: 229.87, high: 230.13 });
  expect(hoursOf(result, 'downtime').high).toBeGreaterThan(240);
  expect(result.scenarios[0]!.estimates['counted outages']!.mean).toBe(1);
  // If a had come back for a moment each night, it would never have been replaced.
  expect(hoursOf(result, 'observed downtime', 1)).toEqual({ mean: 0, low: 0, high: expect.closeTo(230, -1) });
  expect(result.warnings.map(({ kind }) => kind)).not.toContain('last-seen-down');
});

it('a stray row from a year earlier leaves the downtime of the observed time as it is', async () => {
  writeSamples('abc', isPairDown, undefined, `${START - 365 * DAY},a,up`);
  const result = await place.study(`trace: hosts.csv\n${RAFT}`);
  expect(hoursOf(result, 'observed downtime')).toEqual(SIX_HOURS);
  expect(hoursOf(result, 'downtime')).toEqual({ ...SIX_HOURS, high: expect.closeTo(365 * 24 + 6, 0) });
  const [{ observedTime, estimates }] = result.scenarios as [StudyJson['scenarios'][number]];
  expect(observedTime).toBe(30 * DAY * 1e6);
  expect(estimates['uptime']!.mean).toBeCloseTo(100 * (1 - 6 / 720), 3);
  expect(estimates['outages']!.mean).toBe(1);
  const { stdout } = await place.run(['study', 'x.yaml']);
  expect(stdout).toMatch(/^x: downtime 6\.00 h \(5\.87 to 6\.13\) in 30\.0 days of observed time/);
});

it('slow samples widen the interval only where the quorum depends on them', async () => {
  const isSlow: HostTest = (_, time) => time > 20 * DAY && time % (12 * HOUR) !== 0;
  const withSlowFailures = async (hosts: string): Promise<StudyJson> => {
    writeSamples('abc', (host, time) => isPairDown(host, time) || (hosts.includes(host) && time === 28 * DAY), isSlow);
    return place.study(`trace: hosts.csv\n${RAFT}`);
  };
  expect(hoursOf(await withSlowFailures('c'), 'downtime')).toEqual(SIX_HOURS);
  // Two hosts fail one slow sample, which stands for between none and 24 hours.
  expect(hoursOf(await withSlowFailures('bc'), 'downtime')).toEqual({ mean: 18, low: 8.4, high: 27.6 });
});

it('hosts that leave the log while they are down get a warning', async () => {
  writeSamples('abc', isPairDown, (host, time) => isPairDown(host, time) && time >= 10 * DAY + HOUR / 2);
  const result = await place.study(`trace: hosts.csv\n${RAFT}`);
  expect(hoursOf(result, 'downtime')).toEqual({ mean: 0.5, low: 0.37, high: SIX_HOURS.high });
  expect(result.warnings).toContainEqual(
    expect.objectContaining({ kind: 'last-seen-down', message: expect.stringContaining('no quorum for 6 h') }),
  );
  const assumed = await place.study(`trace: { file: hosts.csv, missing: lost }\n${RAFT}`);
  expect(hoursOf(assumed, 'downtime')).toEqual(SIX_HOURS);
});
