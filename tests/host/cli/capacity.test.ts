import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { capacityShape } from '../../../analysis/report/json/capacity-report.js';
import { byTier } from '../../optional.js';
import { Workplace } from './workplace.js';

const example = readFileSync(new URL('../../../examples/traffic-spike.yaml', import.meta.url), 'utf8');
const place = new Workplace();
place.write('spike.yaml', example);
afterAll(() => place.remove());

const capacity = (flags: string): ReturnType<Workplace['run']> =>
  place.run(`capacity spike.yaml -n 1 ${flags}`.split(' '));

it('finds the limits that the number of attempts predicts, and plots them', async () => {
  const retries = byTier([1], [3, 1]);
  const { status, stdout } = await capacity(`--vary parts.retry.options.retries=${retries.join()} --plot a.svg --json`);
  expect(status).toBe(0);
  const { configurations } = capacityShape.parse(JSON.parse(stdout));
  for (const [i, attempts] of retries.map((count) => count + 1).entries()) {
    const { label, withFault, withoutFault } = configurations[i]!;
    // The server handles 100 attempts per second, so a storm lasts if it has more. With a attempts per second, the
    // spike leaves a backlog of at most 4a − 100, which drains within the allowed 6 s if a ≤ 70.
    expect(withFault.failsAt! * attempts).toBeGreaterThan(70);
    expect(withFault.holdsAt! * attempts).toBeLessThan(100 * 1.1);
    expect(Math.abs(withoutFault.holdsAt! - 100)).toBeLessThan(20);
    expect(withFault.failsAt! / withFault.holdsAt!).toBeLessThanOrEqual(1.05);
    expect(withFault.part).toBe('app');
    expect(readFileSync(join(place.folder, 'a.svg'), 'utf8')).toContain(
      `${label}: recovers up to ${withFault.holdsAt}/s`,
    );
    for (const [expected, rate] of [withFault.holdsAt, withFault.failsAt].entries())
      expect((await place.run(['run', 'spike.yaml', '--set', label, '--set', `clients.rate=${rate}`])).status).toBe(
        expected,
      );
  }
});

it('is undecided if no rate fails', async () => {
  const { status, stdout } = await capacity('--set clients.rate=5 --max-rate 10');
  expect([status, stdout]).toEqual([3, expect.stringContaining('still recovers at 10/s')]);
});

it.each([
  ['--set clients.load={}', 'nothing to recover from'],
  ['--set until=5s', 'ends too soon'],
  ['--set budget.events=100', 'cannot be measured'],
  ['raft/leader-crash', 'has no clients.rate'],
  ['--plot a.gif', '.svg or .png'],
  ['--vary parts.app.nodes=1,2,3,4,5 --plot a.svg', 'at most 4'],
])('rejects %s', async (flags, message) => {
  expect(await capacity(flags)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
});

it('follows a recorded load, and notices when its file changes', async () => {
  place.write('day.yaml', example.replace(/load: .*/, 'load: { series: { file: day.csv, for: 4s } }'));
  for (const [status, peak] of ['10', '900', '-1'].entries()) {
    place.write('day.csv', `time,rps\n0,10\n60,${peak}\n120,10\n`);
    expect((await place.run(['run', 'day.yaml'])).status).toBe(status);
  }
});
