import { afterAll, expect, it } from 'vitest';
import { Workplace } from '../cli/workplace.js';
import { atTimes, expectRunaway, fuzz, SOME } from './rare-failures.js';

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
