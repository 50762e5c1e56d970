import { describe, expect, it } from 'vitest';
import { DEFECTS, namesLimitOf, type Defect, type Limit } from '../../bench/matrix/defects.js';
import { reachGaps, runGaps, scaleGaps } from '../../harness/reach/gaps.js';
import type { Reach } from '../../harness/reach/reach.js';
import { mainGaps } from '../../report/main-gaps.js';
import { checkedRunsOf } from '../../search/fuzz/check-tally.js';

const REQUESTS = ['add', 'read'];
const FAULTS = ['crash', 'link', 'partition', 'pause'];
const EVERYTHING = { compared: REQUESTS, sent: REQUESTS, succeeded: REQUESTS, faults: FAULTS, restarted: ['web'] };
const SCALE = { servers: 3, answeringServers: 3, clients: 3, overlappingRequests: 3 };

function reachWith(done: Reach['done'], scale: Reach['scale'] = {}): Reach {
  const possible = { ...EVERYTHING, retried: REQUESTS, permanentFaults: ['crash'] };
  return { runs: 1, possible, done: { ...EVERYTHING, ...done }, scale: { ...SCALE, ...scale } };
}

/** Ten checks without input, which compete with the other gaps for the lines of a report. */
const CROWD = Array.from({ length: 10 }, (_, i) => ({ check: `invariant ${i}`, reason: `reason ${i}` }));

function shownFor(reach: Reach, subject: 'run' | 'campaign', listed = CROWD): string[] {
  const gaps = subject === 'run' ? runGaps(reach, listed) : [...reachGaps(reach, listed), ...scaleGaps(reach)];
  const { shown } = mainGaps({ notChecked: [...listed, ...gaps], reach }, subject);
  return shown.map(({ check, reason }) => `${check}: ${reason}`);
}

describe.each(['run', 'campaign'] as const)('the short report of a %s', (subject) => {
  const defects = Object.keys(DEFECTS) as Defect[];
  const hiddenBy = (limit: Limit): Defect[] =>
    defects.filter((defect) => limit === 'requests' || (DEFECTS[defect] as Limit[]).includes(limit));

  it.each<[Limit, Reach]>([
    ['requests', reachWith({ sent: undefined })],
    ['writes', reachWith({ succeeded: ['read'] })],
    ['replies', reachWith({ compared: undefined })],
    ['crashes', reachWith({ faults: ['link', 'partition', 'pause'] })],
    ['crashes', reachWith({ restarted: undefined })],
    ['lostMessages', reachWith({ faults: ['crash', 'partition', 'pause'] })],
    ['lostMessages', reachWith({ faults: ['crash', 'link', 'pause'] })],
    ['secondServer', reachWith({}, { servers: 1 })],
    ['secondServer', reachWith({}, { answeringServers: 1 })],
    ['overlap', reachWith({}, { overlappingRequests: 1 })],
  ])('shows the limit "%s" of the benchmark matrix', (limit, reach) => {
    const shown = shownFor(reach, subject);
    expect(hiddenBy(limit).length).toBeGreaterThan(0);
    expect(hiddenBy(limit).filter((defect) => !namesLimitOf(defect, shown))).toEqual([]);
  });

  it.each<[Defect, string, string]>([
    ['refuses-writes', 'request add', 'never succeeded (status 500)'],
    ['serves-stale-reads', 'agreement between servers', 'serial runs use the same servers'],
  ])('shows the check without input that can hide %s', (defect, check, reason) => {
    expect(namesLimitOf(defect, shownFor(reachWith({}), subject, [...CROWD, { check, reason }]))).toBe(true);
  });

  it('shows nothing for the gaps that most results have', () => {
    const standing = [{ check: 'data races', reason: 'goroutines run on one thread' }];
    expect(shownFor(reachWith({}), subject, standing)).toEqual([]);
  });
});

it('a short report counts the entries that it omits', () => {
  const { shown, others } = mainGaps({ notChecked: CROWD }, 'campaign');
  expect([shown, others]).toEqual([CROWD.slice(0, 3), 7]);
});

it('a gap does not contradict the count of its family of faults', () => {
  expect(reachGaps(reachWith({ faults: ['crash', 'link', 'partition', 'slow'] }), [])).toContainEqual({
    check: 'faults',
    reason: 'no pause fault was injected, apart from the pause variant slow',
  });
});

it('a gap does not contradict the count of the delays that choose an interleaving', () => {
  const reach = reachWith({ faults: ['crash', 'partition', 'pause'], interleavings: ['link'] });
  expect(reachGaps(reach, [])).toContainEqual({
    check: 'faults',
    reason: 'no link fault was injected, apart from short delays that order the requests',
  });
});

it('a failure rate counts the runs of the required check that had data least often', () => {
  const total = (check: string, runs: number, isRequired: boolean) => ({ check, runs, isRequired, reason: null });
  const invariants = [total('Log Matching', 5, false), total('Election Safety', 90, false)];
  expect(checkedRunsOf([...invariants, total('linearizable', 100, true), total('progress', 40, true)])).toBe(40);
  expect(checkedRunsOf(invariants)).toBe(90);
  expect(checkedRunsOf([])).toBe(0);
});
