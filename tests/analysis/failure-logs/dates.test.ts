import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { dateIn } from '../../../analysis/failure-logs/time/dates.js';
import { lengthIn } from '../../../analysis/failure-logs/time/units.js';
import { chunks, errorOf, readTrace } from './read-trace.js';

describe('a date', () => {
  it.each([
    '2003-09-26T16:40:00Z',
    '2003-09-26 18:40+02:00',
    '2003-09-26 18:40:00+02',
    '2003-09-26 16:40:00,000',
    '2003-09-26 16:40:00 UTC',
    '2003-09-26 18:40:00 +0200 CEST',
    '2003-09-26T22:10+05:30[Asia/Kolkata]',
    '2003/9/26 16:40',
    '2003年9月26日 16:40',
    '20030926T164000Z',
    '20030926 16:40',
    '26.09.2003 16:40',
    '9/26/2003 16:40',
    '9/26/03 4:40 PM',
    '09-26-2003, 4:40:00 p.m.',
    '26-Sep-03 16:40',
    '26-SEP-03 04.40.00 PM',
    '26 September 2003 16:40',
    'Sept. 26, 2003 16:40',
    '2003-09-26 22:10 +530',
    'Sep 26, 2003 - 09:40 PDT',
    'Friday, September 26th, 2003 at 4:40pm',
    'Sep 26, 2003 @ 16:40:00.000',
    'Fri, 26 Sep 2003 16:40:00 GMT',
    'Fri Sep 26 16:40:00 2003',
    'Fri Sep 26 12:40:00 EDT 2003',
    '26/Sep/2003:11:40:00 -0500',
    'Fri Sep 26 2003 18:40:00 GMT+0200 (Central European Summer Time)',
  ])('is read from %s', (text) => expect(dateIn(text)?.seconds).toBe(Date.UTC(2003, 8, 26, 16, 40) / 1_000));

  it.each([
    '26/9/2003 16:40',
    '2003-02-29',
    '03-09-26',
    'Sep 26 16:40',
    '2003-09-26 16:40 XYZT',
    '2003-09-26 25:00',
    'soon',
    '',
  ])('is not read from %j', (text) => expect(dateIn(text)).toBeNull());

  it('is parsed like the Date class prints it', async () => {
    await fc.assert(
      fc.property(fc.date({ min: new Date(0), max: new Date('2399-12-31'), noInvalidDate: true }), (date) => {
        expect(dateIn(date.toISOString())!.seconds).toBeCloseTo(date.getTime() / 1_000, 4);
        expect(dateIn(date.toUTCString())!.seconds).toBe(Math.floor(date.getTime() / 1_000));
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  it('is parsed or rejected, whatever the text', async () => {
    const part = fc.constantFrom(
      '2003',
      '09',
      '26',
      '16:40',
      'Sep',
      'pm',
      'UTC',
      '+530',
      '+',
      '-',
      '/',
      '.',
      ' ',
      'T',
      'h',
      'P',
    );
    await fc.assert(
      fc.property(fc.array(part, { maxLength: 12 }), (parts) => {
        expect([dateIn(parts.join(''))?.seconds ?? 0, lengthIn(parts.join('')) ?? 0].every(Number.isFinite)).toBe(true);
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });
});

describe('an abbreviation of several time zones', () => {
  const table = (end: string) => `start,end\n2024-03-01T09:00:00+08:00,${end}`;

  it.each([
    ['2024年3月1日 10:00 CST', 'Asia/Shanghai'],
    ['2024-02-29 20:00 CST', 'America/Chicago'],
    ['2024-03-01 07:30 IST', 'Asia/Kolkata'],
  ])('is refused in %s, unless the zone is named', (end, timeZone) => {
    const refusal = new RegExp(
      `^x.csv:2: .ST in "${end}" stands for several time zones \\(pass --time-zone .*${timeZone}`,
    );
    expect(errorOf(table(end))).toMatch(refusal);
    expect(errorOf(table(end), { timeZone: 'Europe/Berlin', skipBadRows: true })).toMatch(refusal);
    expect(readTrace(table(end), { timeZone })).toMatchObject({ seconds: 3_600, remarks: [] });
  });

  it('has its usual meaning, with a note, if the other is rare', () => {
    expect(readTrace(table('2024-02-29 18:00 PST'))).toMatchObject({
      seconds: 3_600,
      notes: expect.stringContaining('PST was read as in America/Los_Angeles; for its other meaning, pass --time-zone'),
    });
    expect(readTrace(table('2024-03-01 10:00 PST'), { timeZone: 'Asia/Manila' })).toMatchObject({
      seconds: 3_600,
      notes: expect.not.stringContaining('PST'),
    });
  });

  it('has the same meaning in a filter', () => {
    const where = ['end<2024-03-01 02:30Z'];
    expect(errorOf(table('2024-03-01 10:00 CST'), { where })).toContain('--time-zone');
    expect(readTrace(table('2024-03-01 10:00 CST'), { where, timeZone: 'Asia/Shanghai' }).seconds).toBe(3_600);
  });
});

describe('the order of day and month', () => {
  const table = (...rows: string[]) => ['start,end', ...rows].join('\n');
  const night = '01/03/2024 23:00,02/03/2024 01:00';

  it('follows from any date that is valid in one order only', () => {
    const { outages, reading, remarks } = readTrace(table(night, '25/03/2024 10:00,25/03/2024 11:00'));
    expect([outages[0], reading.timeUnit, remarks]).toEqual([['all', 0, 7_200], 'dates, day first', []]);
  });

  it('otherwise follows from the distances between the dates, with a note', () => {
    expect(readTrace(table(night))).toMatchObject({
      seconds: 7_200,
      notes: expect.stringContaining('pass --month-first'),
    });
    expect(readTrace(table(night), { dayFirst: false })).toMatchObject({ seconds: 7_200 + 30 * 86_400, remarks: [] });
  });

  it('is corrected by a second pass if the evidence comes late, unless the input is a pipe', () => {
    const text = table(
      ...Array<string>(3_000).fill('01/03/2024 10:00,01/03/2024 11:00'),
      '13/03/2024 10:00,13/03/2024 11:00',
    );
    expect(readTrace(text).seconds).toBe(12 * 86_400 + 3_600);
    expect(errorOf(chunks(text, 1_000))).toMatch(/^x.csv:3002: .* do not start with the month \(pass --day-first\)/);
  });
});

it.each([
  ['1d 2h 3m 4s', 93_784],
  ['1 day, 2:03:04', 93_784],
  ['1-02:03:04', 93_784],
  ['P1DT2H3M4S', 93_784],
  ['2 hours and 1.5 minutes', 7_290],
  ['P1M', null],
  ['5 apples', null],
])('the duration %s is %s seconds', (text, seconds) => expect(lengthIn(text)).toBe(seconds));
