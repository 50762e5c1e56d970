import { describe, expect, it } from 'vitest';
import { readRecord, relive, summariseRecord, type ReadOptions } from '../../../analysis/failure-logs/index.js';
import { NONE, START, summaryOf } from './link-mesh.js';
import { chunks, readTrace } from './read-trace.js';

/** Returns each node's unobserved periods, in seconds from the start of the log. */
function unobservedIn(text: string | Iterable<string>, options: ReadOptions = {}): Record<string, number[][]> {
  const { unobserved, from: start } = readRecord(text, 'x.csv', options);
  return Object.fromEntries(
    Array.from(unobserved, ([node, periods]) => [node, periods.map(({ from, to }) => [from - start, to - start])]),
  );
}

/** Returns the times from `from` up to, but not including, `to`. */
function every(step: number, from: number, to: number): number[] {
  return Array.from({ length: Math.ceil((to - from) / step) }, (_, index) => from + index * step);
}

function samples(node: string, times: readonly number[], state = 'up'): string[] {
  return times.map((time) => `${time},${node},${state}`);
}

const table = (...rows: readonly (readonly string[])[]): string => ['time,host,status', ...rows.flat()].join('\n');

describe('samples of machines', () => {
  const DOWN_BEFORE_GAP = table(
    samples('a', every(60, 0, 600)),
    samples('a', every(60, 600, 900), 'down'),
    samples('a', every(60, 3_000, 3_601)),
  );

  it('hold for one interval before a gap, which is neither uptime nor downtime', () => {
    expect(readTrace(DOWN_BEFORE_GAP).outages).toEqual([['a', 600, 900]]);
    expect(unobservedIn(DOWN_BEFORE_GAP)).toEqual({ a: [[900, 3_000]] });
    const record = readRecord(DOWN_BEFORE_GAP, 'x.csv');
    expect(summariseRecord(record)).toMatchObject({
      availability: expect.closeTo(1 - 300 / 1_500),
      unobserved: 2_100 / 3_600,
    });
    expect(record.resolutionSeconds).toBe(60);
    expect(summariseRecord(record).downSeconds).toBeNull();
    expect(record.remarks.join()).toContain('last seen down');
    expect(relive(record).remarks.join()).toContain('unobserved for 58.3 %');
  });

  it('have the stated state in a gap', () => {
    expect(readTrace(DOWN_BEFORE_GAP, { missing: 'lost' }).outages).toEqual([['a', 600, 3_000]]);
    expect(readTrace(DOWN_BEFORE_GAP, { missing: 'up' }).availability).toBe(1 - 300 / 3_600);
  });

  it('say nothing about the time before the first and after the last', () => {
    const text = table(samples('old', [0]), samples('a', every(60, 0, 1_201)), samples('new', every(60, 600, 1_201)));
    expect(unobservedIn(text)).toEqual({ old: [[60, 1_200]], new: [[0, 600]] });
  });

  it('have no gap where their rate changes, or where a single one is missing', () => {
    const times = [...every(600, 0, 6_000), ...every(10, 6_000, 6_500), ...every(600, 6_500, 12_000)];
    expect(
      unobservedIn(
        table(
          samples(
            'a',
            times.filter((time) => time !== 6_200),
          ),
        ),
      ),
    ).toEqual({});
  });

  it('have a gap that is long only by the local rate', () => {
    const times = [...every(600, 0, 60_000), ...every(10, 60_000, 60_300), ...every(10, 60_600, 60_900)];
    expect(unobservedIn(table(samples('a', times)))).toEqual({ a: [[60_300, 60_600]] });
  });

  it('have the same gaps in a log that is too long to hold', () => {
    const times = every(1, 0, 210_000).filter((time) => time < 205_000 || time >= 205_100);
    expect(unobservedIn(chunks(table(samples('a', times)), 65_536))).toEqual({ a: [[205_000, 205_100]] });
  });

  it('do not add the unobserved time to the time between outages', () => {
    const states = (start: number): string[] => [
      ...samples('a', every(60, start, start + 600)),
      ...samples('a', every(60, start + 600, start + 720), 'down'),
      ...samples('a', every(60, start + 720, start + 1_200)),
    ];
    const { upSeconds } = summariseRecord(readRecord(table(states(0), states(86_400)), 'x.csv'));
    expect(upSeconds?.mean).toBe(480 + 600);
  });
});

describe('a node that is down on both sides of a gap', () => {
  const ACROSS_GAP = table(
    samples('a', every(60, 0, 600)),
    samples('a', [...every(60, 600, 900), ...every(60, 3_000, 3_300)], 'down'),
    samples('a', every(60, 3_300, 3_601)),
  );

  it('has one outage, and the gap stays unknown', () => {
    const { outages, availability, notes, beforeMerging } = readTrace(ACROSS_GAP);
    expect(outages).toEqual([['a', 600, 3_300]]);
    expect(unobservedIn(ACROSS_GAP)).toEqual({ a: [[900, 3_000]] });
    expect(availability).toBeCloseTo(1 - 600 / 1_500);
    expect(notes).toContain('1 gap: the node was down before and after');
    expect({ beforeMerging, isMerged: notes.includes('merged') }).toEqual({ isMerged: false });
  });

  it('stays down in the replay, unless it is assumed to have been up', () => {
    const faultsOf = (options: ReadOptions): unknown => relive(readRecord(ACROSS_GAP, 'x.csv', options)).faults;
    expect(faultsOf({})).toHaveLength(1);
    expect(faultsOf({ missing: 'up' })).toHaveLength(2);
  });

  it('has no repair time if it never comes back', () => {
    const times = every(600, 0, 30 * 86_400).filter((time) => time % 86_400 >= 3_600);
    const record = readRecord(table(samples('a', times, 'down'), samples('b', times)), 'x.csv');
    expect(summariseRecord(record)).toMatchObject({ outages: 1, downSeconds: null, availability: expect.closeTo(0.5) });
  });

  it('keeps the smaller severity of the two sides in the gap', () => {
    const values = [0, 15, 30, 90, 105, 120].map((time) => [time, { 30: '0.5', 90: '0' }[time] ?? '1']);
    const record = readRecord(JSON.stringify([{ metric: { instance: 'a' }, values }]), 'x.json');
    expect(record.outages.at(0).phases).toEqual([
      { from: 30, to: 90, share: 0.5 },
      { from: 90, to: 105, share: 1 },
    ]);
    expect(summariseRecord(record).availability).toBeCloseTo(1 - (7.5 + 15) / 75);
  });
});

describe('changes of state', () => {
  const CHANGES = ['0,a,up', '700,a,down', '760,a,up', '9000,a,down', '9900,a,up', '50000,a,down', '90000,a,up'];

  it('hold until the next, also if each row has a late copy', () => {
    const copies = CHANGES.map((row) => row.replace(',', '.004,'));
    for (const text of [table(CHANGES), table(CHANGES, copies)]) {
      expect(unobservedIn(text)).toEqual({});
      expect(readTrace(text).outages).toHaveLength(3);
    }
  });

  it('are samples if their interval is stated', () => {
    expect(readTrace(table(CHANGES), { everySeconds: 60 }).outages.at(-1)).toEqual(['a', 50_000, 50_060]);
  });

  it('leave a paused monitor unobserved', () => {
    expect(unobservedIn(table(['0,a,up', '100,a,paused', '700,a,started', '900,a,down']))).toEqual({ a: [[100, 700]] });
  });
});

it.each([
  {
    format: 'prometheus',
    text: JSON.stringify([{ metric: { instance: 'a' }, values: [0, 15, 30, 90, 105].map((time) => [time, '1']) }]),
    unobserved: { a: [[45, 90]] },
  },
  { format: 'fta', text: '1 0 7 1 a 1 0 100 NULL\n2 0 7 1 a 0 400 500 NULL', unobserved: { a: [[100, 400]] } },
  { format: 'avt', text: 'a 1 0 900\nb 1 300 900', unobserved: { b: [[0, 300]] } },
  {
    format: 'backblaze',
    text: 'date,serial_number,failure\n2026-03-01,a,0\n2026-03-01,b,0\n2026-03-02,a,0',
    unobserved: { b: [[86_400, 172_800]] },
  },
  {
    format: 'google',
    text: 'time,machine_id,type\n0,1,ADD\n900000000,2,ADD\n1000000000,1,REMOVE',
    unobserved: { 2: [[0, 300]] },
  },
  {
    format: 'matrix',
    text: ['time,a,b', ...every(60, 0, 1_200).map((time) => `${time},1,${time < 600 ? 1 : ''}`)].join('\n'),
    unobserved: { b: [[600, 1_140]] },
  },
])('the format $format reports its unobserved time', ({ format, text, unobserved }) => {
  expect(readTrace(text).format).toBe(format);
  expect(unobservedIn(text)).toEqual(unobserved);
});

describe('probes of unequal rates', () => {
  /** The site a probes every 2 s, and b every 60 s. */
  function probes(isLost: (source: string, time: number) => boolean): string {
    const rowsOf = (source: string, target: string, step: number): string[] =>
      every(step, 0, 3_600).map(
        (time) => `${START + time},${source},${target},${isLost(source, time) ? 'down' : 'up'}`,
      );
    return ['time,source,target,status', ...rowsOf('a', 'b', 2), ...rowsOf('b', 'a', 60)].join('\n');
  }

  it('show a cut of both directions if the slower prober has no probe in it', () => {
    const { partitions } = summaryOf(probes((_, time) => time >= 610 && time < 650));
    expect(partitions).toEqual({ complete: { count: 1, seconds: 40 }, partial: NONE, oneWay: NONE });
  });

  it('show a one-way cut if the slower prober gets a reply in it', () => {
    const { partitions } = summaryOf(probes((source, time) => source === 'a' && time >= 590 && time < 630));
    expect(partitions).toEqual({ complete: NONE, partial: NONE, oneWay: { count: 1, seconds: 40 } });
  });
});

it('the pings of a burst are separate evidence, whereas late copies are not', () => {
  const log = (latencyOf: (ping: number) => number): string => {
    const rows = every(300, 0, 12_000).flatMap((time) =>
      [0, 1, 2].map((ping) => `${START + time + ping},a,b,${time === 6_000 ? '' : latencyOf(ping)}`),
    );
    return ['time,source,target,rtt_ms', ...rows].join('\n');
  };
  expect(summaryOf(log((ping) => 20 + ping / 10)).pairs).toMatchObject([{ cuts: 1 }]);
  expect(summaryOf(log(() => 20)).pairs).toMatchObject([{ cuts: 0 }]);
});
