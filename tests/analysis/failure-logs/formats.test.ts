import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ascending } from '../../../analysis/failure-logs/ascending.js';
import type { ReadOptions } from '../../../analysis/failure-logs/read-options.js';
import { readRecord, RecordReader } from '../../../analysis/failure-logs/read-record.js';

/** Returns the node, start and end of each outage. */
function outagesIn(text: string, options: ReadOptions = {}) {
  const record = readRecord(text, 'faulty.txt', options);
  const outages = [...record.outages].map(({ node, from, to }) => [node, from, to]);
  return { format: record.format, outages, to: record.to, remarks: record.remarks, zones: [...record.zones] };
}

describe('node sessions (.avt)', () => {
  const avt = '# id, sessions, begin, end, …\na 2 0 50 70 100\nb 1  10  100\nc 0\nb 1 0 5\n';

  it('give the same outages as the equivalent state changes (.evt)', () => {
    const evt = '0 a up\n10 b up by hand\n50 a down\n70 a up\n100 a down\n100 b down';
    const found = outagesIn(avt);
    expect(found).toMatchObject({
      format: 'avt',
      outages: [['a', 50, 70]],
    });
    expect(outagesIn(evt)).toMatchObject({ format: 'changes', outages: found.outages });
    expect(found.remarks).toEqual([
      '1 node (at line 4): never up; omitted',
      '1 node (at line 5): listed more than once; the first line is used',
      expect.stringMatching(/^1 node: unobserved for part of the time/),
    ]);
  });

  it('may have numbers as names, and sessions that touch', () => {
    expect(outagesIn('0 1 0 900\n1 3 0 50 50 100 200 900\n2 1 0 600').outages).toEqual([
      ['1', 100, 200],
      ['2', 600, 900],
    ]);
  });

  it('may end at different times for each node, within one probe interval', () => {
    const probed = Array.from({ length: 100 }, (_, node) => `n${node} 2 0 600 1200 ${9_000 - node}`);
    const { outages } = outagesIn([...probed, 'gone 1 0 8400'].join('\n'));
    expect(outages.filter(([, from]) => from !== 600)).toEqual([['gone', 8_400, 9_000]]);
  });

  it.each([
    [
      'a 2 0 50 70 100\nb 2 0 5',
      'faulty.txt:2: expected a start and an end time for each session, got 2 times for 2 sessions',
    ],
    ['a 2 0 50 40 100', 'faulty.txt:1: expected times that do not decrease, got 40 after 50'],
  ])('report the position of an error: %j', (text, message) => expect(() => outagesIn(text)).toThrow(message));
});

// The two examples come from SimGrid's manual and sample platforms.
describe('a SimGrid profile', () => {
  it('repeats up to the requested length', () => {
    const loop = '1 0\n2 1\nLOOPAFTER 8\n';
    expect(outagesIn(loop)).toMatchObject({ format: 'profile', outages: [['faulty', 1, 2]], to: 10 });
    expect(outagesIn(loop, { untilSeconds: 25 }).outages.map(([, from]) => from)).toEqual([1, 11, 21]);
    const period = '# a host\nPERIODICITY 10\n1 -1.0\n2 1.0';
    expect(outagesIn(period, { untilSeconds: 25 }).outages.map(([, from]) => from)).toEqual([1, 11, 21]);
    expect(outagesIn('0 1\n10 0\n11 1\n60 0\n61 1').outages).toEqual([
      ['faulty', 10, 11],
      ['faulty', 60, 61],
    ]);
  });

  it('may start with the host off', () => {
    expect(outagesIn('0 0\n1 1\n5 1\nLOOPAFTER 5')).toMatchObject({ outages: [['faulty', 0, 1]], to: 10 });
  });

  it('describes one host, and several profiles combine into one trace', () => {
    const reader = new RecordReader('hosts/a.profile');
    reader.take('1 0\n2 1\n9 1');
    reader.nextFile('b.profile');
    reader.take('4 0\n8 1\n');
    const { nodes, outages } = reader.finish();
    expect([nodes, [...outages].map(({ from }) => from)]).toEqual([
      ['a', 'b'],
      [1, 4],
    ]);
    const other = new RecordReader('a.profile');
    other.take('1 0\n2 1');
    other.nextFile('c.profile');
    other.take('1 0\n2 1\nSTOCHASTIC\n');
    expect(() => other.finish()).toThrow('c.profile:3: stochastic profiles');
  });

  it.each([
    ['5 0\n9 1\nPERIODICITY 6', 'faulty.txt:3: a profile that lasts 9 s cannot repeat every 6 s'],
    ['5 0\n9 1\n7 0', 'faulty.txt:3: expected times that do not decrease, got 7 after 9'],
    ['5 0\n9 1\nSTOCHASTIC', 'faulty.txt:3: stochastic profiles are not supported; only fixed times can be read'],
  ])('reports the position of an error: %j', (text, message) => expect(() => outagesIn(text)).toThrow(message));
});

describe('a disk failure log', () => {
  const log = [
    ',Timestamp,Server,Rack id,Enclosure,Slot,Action,Unique enclosure',
    '0,2021-05-04T00:00:00,4,2,1,2,cycle,3',
    '1,2021-05-04T00:10:00,17,6,1,59,replacement,3',
  ].join('\n');

  it('has a node for each disk location and a zone for each rack', () => {
    const begin = Date.UTC(2021, 4, 4) / 1_000;
    expect(outagesIn(log, { lastsSeconds: 60, zone: ['rack'] })).toEqual({
      format: 'disks',
      outages: [
        ['2-3-2', begin, begin + 60],
        ['6-3-59', begin + 600, begin + 660],
      ],
      to: begin + 660,
      remarks: ['2 outages (first at line 2): no end time; assumed to last 60 s (see --lasts)'],
      zones: [
        ['2-3-2', '2'],
        ['6-3-59', '6'],
      ],
    });
    expect([...readRecord('Timestamp,Rack,Enclosure,Slot\n2021-05-04,1,2,3', 'x').outages][0]).not.toHaveProperty(
      'cause',
    );
    expect(() => outagesIn(log, { zone: ['row'] })).toThrow('faulty.txt: unknown column "row"');
  });
});

describe('the input of a failure trace', () => {
  const table = 'start_time;end_time;service\r\n0,5;10;"web\r\nserver"\r\n20;30;"a ""b"""\r\n#REF!;1;x';

  it('can come in chunks of any size, with any line endings', async () => {
    const whole = table.replace('#REF!', '0');
    const expected = outagesIn(whole.replaceAll('\r\n', '\n'));
    expect(expected.outages.map(([node]) => node)).toEqual(['x', 'web\nserver', 'a "b"']);
    const text = fc.constantFrom(whole, whole.replaceAll('\r\n', '\r'), whole.replaceAll('\r\n', '\n'));
    await fc.assert(
      fc.property(text, fc.integer({ min: 1, max: 40 }), (given, size) => {
        const pieces = Array.from({ length: Math.ceil(given.length / size) }, (_, at) =>
          given.slice(at * size, (at + 1) * size),
        );
        expect([...readRecord(pieces, 'x').outages].map(({ from, to }) => [from, to])).toEqual(
          expected.outages.map(([, from, to]) => [from, to]),
        );
      }),
      { seed: 1 },
    );
  });

  it.each([
    [table, 'faulty.txt:5: expected a time in column 1 (start_time), got "#REF!"'],
    ['start_time,end_time,node\n0,1,a\n0,5,1,b', 'faulty.txt:3: expected 3 columns, got 4'],
    ['start_time,end_time,status\n0,1,75', 'faulty.txt:2: expected the fraction that was down (0 to 1) in column 3'],
    ['start_time,end_time,node\n0,1,"a\n2,3,b', 'faulty.txt:2: unterminated quoted cell'],
  ])('is rejected if it is malformed: %j', (text, message) => expect(() => outagesIn(text)).toThrow(message));

  it('uses the given time unit and date order', () => {
    const times = (text: string, options: ReadOptions) => outagesIn(`start_time,end_time\n${text}`, options).outages[0];
    expect(times('60000,90000', { unit: 'ms' })).toEqual(['all', 60, 90]);
    expect(times('1,1.5', { unit: 'h' })).toEqual(['all', 3_600, 5_400]);
    const [, from] = times('02/01/2024 00:00,03/01/2024', { dayFirst: true })!;
    expect(from).toBe(Date.UTC(2024, 0, 2) / 1_000);
    expect(outagesIn('start_time,end_time\n01/02/2024,01/03/2024').remarks).toEqual([
      'dates are ambiguous and were read with the month first (faulty.txt:2); if the day comes first, pass --day-first',
    ]);
  });
});

describe('time zones', () => {
  /** Returns the length in minutes of outages with these start and end times. */
  const minutes = (rows: string, timeZone: string) =>
    outagesIn(`start_time,end_time,node\n${rows}`, { timeZone }).outages.map(
      ([, from, to]) => (Number(to) - Number(from)) / 60,
    );

  it('correct outages that span a daylight saving change', () => {
    const spring = '4/6/2003 1:30,4/6/2003 3:30,a\n4/7/2003 1:30,4/7/2003 3:30,b';
    expect(minutes(spring, 'America/Denver')).toEqual([60, 120]);
    const autumn = '10/26/2003 1:50,10/26/2003 1:10,a\n10/26/2003 0:30,10/26/2003 3:30,b';
    expect(minutes(autumn, 'America/Denver').sort((a, b) => a - b)).toEqual([20, 240]);
    expect(() => minutes(spring, 'Middle/Earth')).toThrow('unknown time zone "Middle/Earth"');
  });

  it('do not affect dates that have a UTC offset', () => {
    const [[, from]] = outagesIn('start_time,end_time\n2024-07-01T12:00+02:00,2024-07-01T12:00', {
      timeZone: 'Europe/Berlin',
    }).outages as [[string, number, number]];
    expect(from).toBe(Date.UTC(2024, 6, 1, 10) / 1_000);
  });
});

it('the radix sort agrees with a comparison sort', async () => {
  const numbers = fc.array(fc.oneof(fc.double({ noNaN: true, min: 0 }), fc.integer({ min: -5, max: 1_000 })));
  await fc.assert(
    fc.property(numbers, (given) => {
      const places = [...given.keys()].sort((a, b) => given[a]! - given[b]! || a - b);
      expect([...ascending(Float64Array.from(given, (number) => number + 0))]).toEqual(places);
    }),
    { seed: 1 },
  );
});
