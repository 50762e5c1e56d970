import { afterAll, expect, it } from 'vitest';
import { toyScenario, Workplace } from '../cli/workplace.js';
import { atTimes, expectRunaway, fuzz, SOME } from '../rare-failures.js';
import { NIGHTLY } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());

it('a worker that dies is reported with its seed, and the campaign continues', () => {
  const { status, report, stderr } = fuzz(place, atTimes('(process as any).reallyExit(5);'), SOME);
  expect([status, report.runs, report.failures]).toEqual([3, 6, []]);
  const reason = 'internal error: the worker thread exited with status 5';
  expect(report.undecidedFor).toEqual([{ reason, runs: 1, first: '124' }]);
  expect(stderr).toContain('internal error in seed 124');
});

it('a handler that never returns is reported as a failure with its seed, and the campaign continues', () =>
  expectRunaway(place, 'for (;;) ;', { SPLITBRAIN_HANG_MS: '500' }));

it('memory outside the heap counts towards the limit', NIGHTLY, () => {
  // The handler stops at 1 GB, so that it cannot exhaust the machine if the limit fails.
  const onMessage = 'const all = []; while (all.length < 250) all.push(Buffer.alloc(4e6, 1)); for (;;) all.reverse();';
  place.write('toy.ts', toyScenario({ onMessage }));
  const { stdout, stderr } = place.spawn(['run', 'toy.ts'], { env: { NODE_OPTIONS: '--max-old-space-size=150' } });
  expect((stdout + stderr).replace(/\s+/g, ' ')).toContain('out of memory');
});

it('a handler that prints without end is cut off', NIGHTLY, () => {
  place.write('toy.ts', toyScenario({ onMessage: "for (const line = 'x'.repeat(9999); ; ) console.log(line);" }));
  const { status, stderr } = place.spawn(['run', 'toy.ts'], { env: { SPLITBRAIN_HANG_MS: '400' } });
  expect([status, stderr.length < 1_100_000]).toEqual([1, true]);
  expect(stderr).toContain('output after the first 1000000 characters of a step is omitted');
});
