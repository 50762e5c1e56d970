import { describe, expect, it } from 'vitest';
import {
  countedDowntimeSeconds,
  eventsOf,
  knownLog,
  SUBJECTS,
  trueDowntimeSeconds,
} from '../../../bench/links/known-logs.js';
import { Draws } from '../../../bench/links/known-network.js';
import { HELD_OUT_SHAPES, SHAPES, type LogShape } from '../../../bench/links/log-shapes.js';
import type { ProbeRow } from '../../../bench/links/probe-log.js';

/** `npm run bench -- log-shapes` measures many more. */
const LOGS = 2;
const PERFECT = SHAPES['perfect']!;
const ALL_SHAPES = Object.entries({ ...SHAPES, ...HELD_OUT_SHAPES });

describe.each(SUBJECTS)('a generated log of %s', (subject) => {
  const logs = Array.from({ length: LOGS }, (_, index) => knownLog(subject, index + 1));
  const shapes = ALL_SHAPES.filter(([, { needsMachines }]) => subject === 'machines' || !needsMachines);

  it('keeps its events in every shape without gaps, and nine of ten intervals cover its downtime', async () => {
    const missed: string[] = [];
    for (const log of logs) {
      const truth = trueDowntimeSeconds(log.network);
      const events = eventsOf(log.read(PERFECT));
      for (const [name, shape] of shapes) {
        const record = log.read(shape);
        if (!shape.hasGaps) expect(eventsOf(record), name).toEqual(events);
        const { low, high } = await countedDowntimeSeconds(record);
        if (truth < low || truth > high) missed.push(name);
        // An interval that spans the whole log would cover any truth.
        expect((high - low) / log.network.seconds, name).toBeLessThan(shape.hasGaps ? 0.7 : 0.15);
      }
    }
    expect(missed.length, missed.join()).toBeLessThanOrEqual((LOGS * shapes.length) / 10);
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
