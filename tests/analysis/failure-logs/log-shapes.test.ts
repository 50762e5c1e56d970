import { describe, expect, it } from 'vitest';
import { KnownCounts } from '../../../bench/links/known-counts.js';
import { eventsOf, knownLog, SUBJECTS } from '../../../bench/links/known-logs.js';
import { Draws } from '../../../bench/links/known-network.js';
import { HELD_OUT_SHAPES, SHAPES, type LogShape } from '../../../bench/links/log-shapes.js';
import type { ProbeRow } from '../../../bench/links/probe-log.js';

/** `npm run bench -- log-shapes` measures many more. The second fleet has enough machines for every policy. */
const SEEDS = [1, 3];
const PERFECT = SHAPES['perfect']!;
const ALL_SHAPES = Object.entries({ ...SHAPES, ...HELD_OUT_SHAPES });

describe.each(SUBJECTS)('a generated log of %s', (subject) => {
  const logs = SEEDS.map((seed) => knownLog(subject, seed));
  const shapes = ALL_SHAPES.filter(([, { needsMachines }]) => subject === 'machines' || !needsMachines);

  it('keeps its events unless a gap can hide one, and nine of ten intervals cover the truth with each policy', async () => {
    const intervals: { readonly figure: string; readonly shape: string; readonly isCovered: boolean }[] = [];
    for (const log of logs) {
      const counts = new KnownCounts(subject, log.network);
      const events = eventsOf(log.read(PERFECT));
      for (const [name, shape] of shapes) {
        const record = log.read(shape);
        if (!shape.hasGaps) expect(eventsOf(record), name).toEqual(events);
        for (const { policy, covered, width, observedWidth } of await counts.trialsOf(record, shape)) {
          for (const [figure, isCovered] of Object.entries(covered))
            intervals.push({ figure: `${figure} with ${policy}`, shape: name, isCovered });
          // An interval that spans the whole log would cover any truth.
          expect(width, name).toBeLessThan(0.7);
          if (!shape.hasGaps) expect(observedWidth, name).toBeLessThan(0.15);
        }
      }
    }
    const byFigure = Map.groupBy(intervals, ({ figure }) => figure);
    expect(byFigure.has('downtime with replacement')).toBe(subject === 'machines');
    for (const [figure, own] of byFigure) {
      const missed = own.filter(({ isCovered }) => !isCovered).map(({ shape }) => shape);
      expect(missed.length, `${figure}: ${missed.join()}`).toBeLessThanOrEqual(own.length / 10);
    }
  });

  it('has the same events in any order of its rows, and twice as many if it is repeated', () => {
    const [log] = logs;
    const { fraction } = new Draws(1, 'order');
    const later = (row: ProbeRow): ProbeRow => ({ ...row, time: row.time + log!.network.seconds });
    for (const [name, shape] of shapes.filter(([, { timeZone }]) => timeZone === undefined)) {
      const eventsAfter = (next: (rows: readonly ProbeRow[]) => ProbeRow[]): Record<string, number> =>
        eventsOf(log!.read({ ...shape, change: (...given) => next(shape.change(...given)) } satisfies LogShape));
      const events = eventsOf(log!.read(shape));
      const shuffled = eventsAfter((rows) =>
        rows.map((row) => ({ ...row, rank: fraction() })).sort((a, b) => a.rank - b.rank),
      );
      expect(shuffled, name).toEqual(events);
      const doubled = Object.fromEntries(Object.entries(events).map(([kind, count]) => [kind, 2 * count]));
      expect(
        eventsAfter((rows) => [...rows, ...rows.map(later)]),
        name,
      ).toEqual(doubled);
    }
  });
});
