import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRecord, summariseRecord } from '../../../analysis/failure-logs/index.js';
import { InputLog } from '../../../analysis/failure-logs/table/input-log.js';
import { JsonSplitter } from '../../../analysis/failure-logs/table/json-splitter.js';
import { chunks, errorOf, readTrace } from './read-trace.js';

/** Every table in these tests describes the same two outages. */
const EXPECTED = [
  ['a', 0, 600],
  ['b', 3_600, 5_400],
];
const [T0, T1, T2, T3] = ['10:00', '10:10', '11:00', '11:30'].map((time) => `2024-03-15 ${time}:00`) as [
  string,
  string,
  string,
  string,
];
const UNIX = Date.UTC(2024, 2, 15, 10) / 1_000;

describe('a table of outages', () => {
  it.each([
    ['the usual names', 'start,end,host\n0,600,a\n3600,5400,b'],
    ['another order and letter case', 'SERVICE;EndTime;START_TIME\na;600;0\nb;5400;3600'],
    ['the newest row first', 'start,end,component\n3600,5400,b\n0,600,a'],
    ['durations in seconds', 'node,start,duration\na,0,600\nb,3600,1800'],
    ['durations with a unit in the heading', `Host Name,Outage Start,Downtime (minutes)\na,${T0},10\nb,${T2},30`],
    ['durations with units', `server,began,duration\na,${T0},10m\nb,${T2},"0 hrs, 30 mins"`],
    ['durations as clock times', `server,timestamp,Recovery time\na,${T0},00:10:00\nb,${T2},00:30:00`],
    ['ISO durations', `server,start,duration\na,${T0},PT10M\nb,${T2},PT0.5H`],
    [
      'ticket columns',
      `id,name,machine_id,created_at,resolved_at,status\n1,Disk is full,a,${T0},${T1},resolved\n2,Fan too slow,b,${T2},${T3},resolved`,
    ],
    ['ticket numbers', `#,host,start,end\n#17,a,${T0},${T1}\n#18,b,${T2},${T3}`],
    ['down and up as times', `node,down_at,up_at\na,${T0},${T1}\nb,${T2},${T3}`],
    [
      'separate dates and times',
      'Start Date,Start Time,End Date,End Time,Node\n3/15/2024,10:00 AM,3/15/2024,10:10 AM,a\n3/15/2024,11:00 AM,3/15/2024,11:30 AM,b',
    ],
    ['one date for both times', 'date,start,end,node\n2024-03-15,22:45,22:55,a\n2024-03-15,23:45,00:15,b'],
    ['Unix milliseconds', `start,end,node\n${UNIX}000,${UNIX + 600}000,a\n${UNIX + 3_600}000,${UNIX + 5_400}000,b`],
    ['a unit in the heading', 'start_min,end_min,node\n0,10,a\n60,90,b'],
    ['spreadsheet dates', 'start,end,node\n45366.41666667,45366.42361111,a\n45366.45833333,45366.47916667,b'],
    ['compact dates', 'start,end,node\n20240315100000,20240315101000,a\n20240315110000,20240315113000,b'],
    ['thousands separators', 'start,end,node\n"1,000,000","1,000,600",a\n"1,003,600","1,005,400",b'],
    ['a thousands separator that looks like a decimal comma', 'start,duration,node\n0,600,a\n"3,600","1,800",b'],
    ['a thousands separator beside decimal commas', 'start;duration;node\n0;600,0;a\n3.600;1.800;b'],
    ['durations in minutes and seconds', `node,start,duration (mm:ss)\na,${T0},10:00\nb,${T2},30:00`],
    ['days without downtime', `node,time,downtime_min\na,${T0},10\na,${T2},0\nb,${T2},30`],
    [
      'running and stopped intervals',
      'node,start,end,status\na,0,600,Stopped\na,600,5400,Running\nb,3600,5400,Stopped',
    ],
    ['rows shaped like Google’s', 'start,end,status,node,x,y\n0,600,1,a,,\n3600,5400,1,b,0.5,'],
    [
      'rows shaped like the Failure Trace Archive’s',
      'start,end,p,q,node,r,s,t\n0,600,3,4,a,1,5,9\n3600,5400,3,4,b,0,5,9',
    ],
    ['uptime rows', 'node,start,end,state\na,0,600,down\na,600,5400,up\nb,3600,5400,down'],
    ['a constant host and a varying service', 'host,service,start,end\nm,a,0,600\nm,b,3600,5400'],
    [
      'Slurm’s layout',
      `Cluster|NodeName|TimeStart|TimeEnd|State|Reason|\nc|a|${T0}|${T1}|DOWN*|x|\nc|b|${T2}|${T3}|DRAIN|y|`,
    ],
    [
      'Zabbix’s layout',
      `Severity,Time,Recovery time,Status,Host,Problem,Duration\nHigh,${T2},${T3},RESOLVED,b,x,30m\nHigh,${T0},${T1},RESOLVED,a,y,10m`,
    ],
    ['spaces, and dates with times', `node  start                end\na     ${T0}  ${T1}\nb     ${T2}  ${T3}`],
    ['Markdown', '| start | end | node |\n|---|---|---|\n| 0 | 600 | a |\n| 3600 | 5400 | b |'],
    ['spaces around quoted cells', 'start, end, notes, node\n0, 600, "x, y" , a\n3600, 5400, "", "b" '],
    ['text after a closing quote', 'start,notes,end,node\n0,"Big" outage,600,a\n3600,"x,y",5400,b'],
    ['an open quote in a comment', 'start,end,node\n0,600,a\n# see,"notes\n3600,5400,"b"'],
    ['a quoted number sign', 'channel,start,end,node\n"#ops",0,600,a\n"#db",3600,5400,b'],
    ['more decimal commas than semicolons', 'node;start;end\na;0,0;600,0\nb;3600,0;5400,0'],
    [
      'Markdown after long prose',
      `${'Some prose, at length.\n'.repeat(50)}| start | end | node |\n|--|--|--|\n| 0 | 600 | a |\n| 3600 | 5400 | b |`,
    ],
    ['a commented header', '# start,end,node\n0,600,a\n3600,5400,b'],
    ['a repeated header', 'start,end,node\n0,600,a\nstart,end,node\n3600,5400,b'],
    [
      'titles with commas',
      'Outages from May to June, all sites, by host, draft\nExported,2024-07-01\n\nstart,end,node\n0,600,a\n3600,5400,b',
    ],
    [
      'long quoted cells',
      `start,notes,end,node\n0,"${'a ""line"",\n'.repeat(50)}# 3.5"" disk",600,a\n3600,3.5" disk,5400,b`,
    ],
  ])('is read with %s', (_, text) => {
    expect(readTrace(text)).toMatchObject({ format: 'outages', outages: EXPECTED });
  });

  it('reports how it was read', () => {
    expect(readTrace(`Title\nticket,host,start,end\n7,a,${T0},${T1}`, { timeZone: 'Asia/Tokyo' }).reading).toEqual({
      files: ['x.csv'],
      format: 'outages',
      description: 'one outage per row',
      syntax: 'comma-separated',
      columns: { node: ['host'], start: ['start'], end: ['end'] },
      ignored: ['ticket'],
      timeUnit: 'dates',
      timeZone: 'Asia/Tokyo',
      rows: 1,
      filtered: 0,
      skipped: 0,
      otherLines: 1,
    });
  });

  it('is read with columns named by heading or number', () => {
    const rows = 'x,a,0,600\ny,b,3600,5400';
    expect(
      readTrace(`k,Asset,Von,Bis\n${rows}`, { columns: { start: ['von'], end: ['Bis'], node: ['2'] } }).outages,
    ).toEqual(EXPECTED);
    expect(readTrace(rows, { columns: { start: ['3'], end: ['4'], node: ['1', '2'] } }).nodes).toEqual(['x-a', 'y-b']);
    expect(readTrace(`k,host,start,end\n${rows}`, { columns: { node: [] } }).nodes).toEqual(['all']);
    expect(errorOf(`k,host,start,end\n${rows}`, { columns: { node: ['hots'] } })).toBe(
      'x.csv: unknown column "hots" (did you mean host?)',
    );
  });

  it('says so if no column names the nodes, or if several could', () => {
    expect(readTrace('start,end,box\n0,1,a\n2,3,b').notes).toContain(
      'all rows belong to one node; to choose a column, pass --columns node=',
    );
    expect(readTrace('start,end,host,service\n0,1,a,x\n2,3,b,y\n4,5,b,x').notes).toContain(
      'pass --columns node=service',
    );
  });

  it.each([
    [['region=EU|us'], ['a', 'b']],
    [['region!=eu'], ['b', 'c']],
    [['region~s', 'start<2024-03-15 10:30'], ['c']],
    [['4>=2'], ['b', 'c']],
  ])('is filtered by %j', (where, nodes) => {
    const text = `start,end,node,size,region\n${T0},${T1},a,1,eu\n${T2},${T3},b,2,us\n${T0},${T3},c,3,asia`;
    expect(readTrace(text, { where })).toMatchObject({ nodes, reading: { filtered: 3 - nodes.length } });
  });

  it('keeps an outage without an end until the end of the trace, or for the given time', () => {
    const text = 'start,end,node\n0,,a\n3600,5400,b';
    expect(readTrace(text)).toMatchObject({
      outages: [['a', 0, 5_400], EXPECTED[1]],
      notes: expect.stringContaining('not over when the data ends'),
    });
    expect(readTrace(text, { lastsSeconds: 600 }).outages).toEqual(EXPECTED);
    expect(readTrace(`start,end\n${T0},${T1}\n${T2},9999-12-31`).seconds).toBe(3_600);
  });

  it.each([
    [`start,duration\n${T0},10`, 'have no unit (pass --duration-unit'],
    ['start,end\n45366,45368', 'could be seconds or spreadsheet dates (pass --unit s'],
    ['timestamp,host,load\n1,a,0.5', 'if each row is a failure, pass --lasts'],
    ['t,load\n0,0.5\n10,0.7', '--columns'],
    [
      `time,node,status\n${Array.from({ length: 12 }, (_, time) => `${time},a,${Number(time === 5)}`).join('\n')}`,
      'could mean up or down (list the values that mean down, as in --down 0',
    ],
    ['start,end,node\n0,600,a\n700', 'x.csv:3: expected at least 2 columns, got 1'],
    ['start,end,node\n0,600,"a\n700,800,b\n900,950,"c"', 'x.csv:2: unterminated quoted cell'],
    [
      `start,end\n${UNIX},${UNIX + 1}\n${UNIX},${UNIX + 1}\n${UNIX}000,${UNIX}001`,
      'x.csv:4: expected a time in the same era and unit as the others',
    ],
    [`start,end\n0001-01-01 00:00,${T0}`, 'x.csv:2: expected a time in the same era'],
    ['0 a upp\n10 a down\n20 a up', 'x.csv:1: expected up or down in column 3, got "upp"'],
  ])('asks rather than guesses: %j', (text, message) => expect(errorOf(text)).toContain(message));

  it.each([7, 1_000, 100_000])('locates an error after many quoted line breaks, in chunks of %i characters', (size) => {
    const rows = '0,600,a,"first\r\n# second, ""line"" too"\r\n# comment\r\n\r\n'.repeat(2_000);
    expect(errorOf(chunks(`start,end,node,notes\r\n${rows}soon,9,c,`, size))).toMatch(/^x.csv:8002: expected a time/);
  });

  it('is refused if its first line is too long to be a row', () => {
    expect(errorOf('x '.repeat(3_000_000))).toContain(
      'no row or record is complete within the first 4194304 characters',
    );
  });

  it('skips bad rows on request, and reports how many and why', () => {
    const text = 'start,end,node\n0,600,a\nsoon,9,c\n9000,1,d\nlater,9,e\n1,2,\n3600,5400,b';
    expect(errorOf(text)).toBe(
      'x.csv:3: expected a time in column 1 (start), got "soon" (correct the row; --skip-bad-rows would omit such rows, with any failures that they record)',
    );
    expect(readTrace(text, { skipBadRows: true })).toMatchObject({
      nodes: ['a', 'b'],
      outages: EXPECTED,
      reading: { rows: 2, skipped: 4 },
      remarks: [
        '2 rows (first at line 3): skipped: expected a time in column 1 (start)',
        '1 row (at line 4): skipped: expected an end after the start',
        '1 row (at line 6): skipped: expected a name in column 3 (node)',
      ],
    });
    expect(errorOf('start,end\nx,y', { skipBadRows: true })).toContain('every row is malformed');
  });
});

describe('severities', () => {
  const labelled = 'start,end,severity\n0,100,Minor\n200,300,major\n400,500,none\n900,1000,critical';

  it('that are labels count as complete outages, unless they are weighted', () => {
    expect(readTrace(labelled)).toMatchObject({
      availability: 0.7,
      notes: expect.stringContaining('--severity minor=0.1'),
    });
    expect(readTrace(labelled, { severities: { minor: 0.1, major: 0.5 } }).availability).toBeCloseTo(0.84, 12);
    expect(readTrace('start,end,severity\n0,100,1\n900,1000,3').availability).toBe(0.8);
  });

  it('that are fractions or percentages are shares of the service', () => {
    expect(readTrace('start,end,severity\n0,100,0.5\n900,1000,25 %').availability).toBe(0.925);
    expect(readTrace('start,end,impact (%)\n0,100,50\n900,1000,25').availability).toBe(0.925);
  });

  it('of overlapping outages combine to the larger share at each moment', async () => {
    const interval = fc.tuple(
      fc.nat(30),
      fc.nat(10),
      fc.constantFrom(0, 0.25, 0.5, 1),
      fc.constantFrom('a', 'b', 'c', 'd'),
    );
    await fc.assert(
      fc.property(fc.array(interval, { minLength: 1 }), (rows) => {
        const lines = rows.map(([from, length, share, node]) => `${from},${from + length},${share},${node}`);
        const record = readRecord(['start_time,end_time,status,service', ...lines].join('\n'), 'x');
        const downAt = (time: number) => [...record.outages].filter(({ from, to }) => from < time && time < to).length;
        expect(summariseRecord(record).downAtOnce).toBe(
          Math.max(...Array.from({ length: 40 }, (_, time) => downAt(time + 0.5))),
        );
        for (const node of record.nodes) {
          const outages = [...record.outages].filter((outage) => outage.node === node);
          const phases = outages.flatMap((outage) => outage.phases ?? [{ share: 1, ...outage }]);
          let down = 0;
          for (let time = 0.5; time < 40; time++) {
            const covering = rows.filter(
              ([from, length, , name]) => name === node && from < time && time < from + length,
            );
            const share = Math.max(0, ...covering.map((row) => row[2]));
            expect(phases.find(({ from, to }) => from < time && time < to)?.share ?? 0).toBe(share);
            down += share;
          }
          expect(outages.reduce((sum, { from, to, share = 1 }) => sum + (to - from) * share, 0)).toBeCloseTo(down, 9);
        }
      }),
      { seed: 1 },
    );
  });

  it('leave the statistics before merging available', () => {
    const summary = summariseRecord(readRecord('start,end\n0,10\n5,25\n100,160', 'x'));
    expect(summary).toMatchObject({ outages: 2, beforeMerging: { outages: 3, meanSeconds: 30, medianSeconds: 20 } });
  });
});

describe('a table of states', () => {
  const rows = (down: string, up: string, times: readonly (string | number)[] = [0, 600, 3_600, 5_400]) =>
    `${times[0]},a,${down}\n${times[1]},a,${up}\n${times[2]},b,${down}\n${times[3]},b,${up}`;

  it.each([
    ['words', `Timestamp,Host,Status\n${rows('OFFLINE', 'Online')}`],
    ['an up column', `ts,instance,up\n${rows('0', '1')}`],
    ['a down column', `time,node,is_down\n${rows('TRUE', 'FALSE')}`],
    ['events', `event_time,node_id,event\n${rows('failure', 'repair')}`],
    ['HTTP status codes', `time,url,status\n${rows('503', '200')}`],
    ['the duration of each probe', `time,node,state,duration\n${rows('down,7', 'up,9')}`],
    ['no header', rows('0', '1', [T0, T1, T2, T3])],
    ['spaces and dates', rows('down', 'up', [T0, T1, T2, T3]).replaceAll(',', ' ')],
    [
      'the range of the query in each row',
      `_start,_stop,_time,host,_value\n${rows('0', '1').replaceAll(/^/gm, '0,9000,')}`,
    ],
    [
      'overlapping alerts',
      'time,host,status,alertname\n0,a,firing,disk\n60,a,firing,net\n90,a,firing,disk\n120,a,resolved,net\n600,a,resolved,disk\n3600,b,firing,net\n5400,b,resolved,net',
    ],
    ['one column per host', `Time,a,b\n${T0},0,1\n${T1},1,\n${T2},1,0\n${T3},1,1`],
  ])('is read with %s', (_, text) => expect(readTrace(text).outages).toEqual(EXPECTED));

  it('is read with any values that the user lists', () => {
    const text = `time,node,state\n${rows('degraded', 'fine')}`;
    expect(errorOf(text)).toContain('got "degraded" (list the values that mean down, as in --down');
    expect(readTrace(text, { down: ['Degraded'] }).outages).toEqual(EXPECTED);
  });

  it.each(['timestamp,up\n', ''])(
    'is not mistaken for a profile if it has Unix times, with the header %j',
    (header) => {
      const text = header + [1, 0, 1, 1].map((up, minute) => `${UNIX + 60 * minute},${up}`).join('\n');
      expect(readTrace(text, {}, 'logs/web1.csv')).toMatchObject({ outages: [['web1', 60, 120]], seconds: 180 });
    },
  );

  it('gives the same outages in any row order', async () => {
    const sample = fc.tuple(fc.nat(40), fc.constantFrom('a', 'b'), fc.constantFrom('up', 'down'));
    const samples = fc.uniqueArray(sample, { minLength: 1, selector: ([time, node]) => `${time}${node}` });
    const outagesOf = (given: readonly unknown[][]) =>
      // The first row keeps the table from being a snapshot, with one row for each node.
      readTrace(['time,node,state', '-1,a,up', '-1,b,up', ...given].join('\n')).outages;
    await fc.assert(
      fc.property(
        samples,
        (given) => void expect(outagesOf(given)).toEqual(outagesOf(given.toSorted(([a], [b]) => a - b))),
      ),
      { seed: 1 },
    );
    expect(readTrace('time,node,state\n90,a,up\n50,a,up\n50,a,down\n0,a,up').outages).toEqual([['a', 50, 50]]);
  });

  it('is read again if a row is out of order after many in order, unless it is a pipe', () => {
    const text = `${Array.from({ length: 200_001 }, (_, time) => `${2 * time} a up\n`).join('')}5 a down\n`;
    expect(readTrace(text).outages).toEqual([['a', 5, 6]]);
    expect(errorOf(chunks(text, 1 << 20))).toMatch(/^x.csv:200002: the row is out of time order.*pass --unsorted/);
  });

  it('keeps its order in the hour that is repeated when clocks go back', () => {
    const text = ['00:00,a,up', '01:50,a,down', '01:10,a,up', '03:00,a,up']
      .map((row) => `2023-11-05 ${row}`)
      .join('\n');
    expect(readTrace(text).outages).toEqual([['a', 6_600, 7_800]]);
    expect(readTrace(text, { timeZone: 'America/New_York' }).outages).toEqual([['a', 6_600, 7_800]]);
  });
});

describe('JSON', () => {
  const records = [
    { host: 'a', start: T0, end: T1, type: 'crash' },
    { host: 'b', start: T2, end: T3, type: 'crash "}]' },
  ];
  const nested = records.map(({ host, start, end }) => ({ labels: { host }, window: { from: start, to: end } }));
  const pretty = (value: unknown) => JSON.stringify(value, null, 2);

  it.each([
    ['an array', pretty(records), {}],
    ['JSON Lines', records.map((record) => JSON.stringify(record)).join('\r\n'), {}],
    ['records in an object', pretty({ timestamp: 1, status: 'ok', tags: [{ a: 1 }], data: { items: records } }), {}],
    ['several pages', records.map((record) => JSON.stringify({ items: [record] })).join('\n'), {}],
    ['nested fields', pretty(nested), {}],
    [
      'a path and named fields',
      pretty({ x: nested, y: records }),
      { records: '$.x[*]', columns: { node: ['labels.host'] } },
    ],
    [
      'records within records',
      pretty({ monitors: records.map(({ host, ...log }) => ({ title: host, logs: [log] })) }),
      { records: 'monitors.logs', columns: { node: ['parent.title'] } },
    ],
    [
      'records within records, without flags',
      pretty(records.map(({ host, ...outage }) => ({ host, outages: [outage] }))),
      {},
    ],
    ['one key per record', pretty({ INC1: records[0], INC2: records[1] }), {}],
    [
      'one key per node',
      pretty(Object.fromEntries(records.map(({ host, ...log }) => [host, [log]]))),
      { records: '*' },
    ],
    ['rows as arrays', pretty(records.map(Object.values)), { columns: { node: ['1'], start: ['2'], end: ['3'] } }],
  ])('is read as %s', (_, text, options) => expect(readTrace(text, options).outages).toEqual(EXPECTED));

  it('is cut into the same values in chunks of any size', async () => {
    const value = fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 2 }));
    await fc.assert(
      fc.property(fc.array(value), fc.string(), fc.integer({ min: 1, max: 30 }), (items, other, size) => {
        const found: unknown[] = [];
        const splitter = new JsonSplitter(
          ['a"'],
          (text, _, keys) => found.push([keys, JSON.parse(text)]),
          new InputLog(),
          0,
        );
        for (const piece of chunks(pretty({ other, 'a"': items }), size)) splitter.take(piece);
        splitter.end();
        expect(JSON.stringify(found)).toBe(JSON.stringify(items.map((item) => [['a"'], item])));
      }),
      { seed: 1 },
    );
  });

  it('gives an outage to each node in a list', () => {
    expect(readTrace(JSON.stringify([{ nodes: ['a', 'b'], start: 0, end: 9 }])).nodes).toEqual(['a', 'b']);
  });

  it.each([
    [pretty({ x: records, y: records }), {}, 'both x and y could hold the records (pass --records x or --records y'],
    [pretty({ x: records }), { records: 'z' }, 'there are no records at "z" (pass --records x)'],
    [pretty(records).replace('"b"', 'b'), {}, 'x.csv:9: expected valid JSON (a JSON value), got "b,"'],
    [pretty(records).slice(0, 30), {}, 'x.csv:4: expected valid JSON'],
    [pretty(records).slice(0, -1), {}, 'the JSON ends before its last bracket is closed'],
    [pretty(records).replace(T3, 'never'), {}, 'x.csv:8: expected a date in the field end, got "never"'],
  ])('reports the cause of an error (%#)', (text, options, message) =>
    expect(errorOf(text, options)).toContain(message),
  );

  it('skips broken lines of JSON Lines on request', () => {
    const [first, second] = records.map((record) => JSON.stringify(record)) as [string, string];
    const text = [first, second.slice(0, 20), 'connection reset', second].join('\n');
    expect(readTrace(text, { skipBadRows: true })).toMatchObject({ outages: EXPECTED, reading: { skipped: 2 } });
  });
});

describe('a row that summarizes the others', () => {
  it.each([
    ['with times', 'host,start,end\na,0,600\nb,3600,5400\nTotal,0,5400'],
    ['without times', 'host,start,duration\na,0,600\nb,3600,1800\nGrand Total:,,2400'],
    ['in the column of the start', 'start,duration,host\n0,600,a\n3600,1800,b\nTOTAL,2400,'],
    ['in an unused column', 'ticket,host,start,end\n1,a,0,600\n2,b,3600,5400\nTotal,2,0,5400'],
    ['for one node', 'host,start,duration\na,0,600\na Total,,600\nb,3600,1800'],
    ['in Markdown', '|host|start|end|\n|-|-|-|\n|a|0|600|\n|b|3600|5400|\n|**Total**|0|5400|'],
  ])('is omitted with a note: %s', (_, text) => {
    const { outages, notes } = readTrace(text);
    expect(outages).toEqual(EXPECTED);
    expect(notes).toContain('a summary of the other rows; omitted');
  });

  it('is not confused with a host named max or a total failure', () => {
    expect(readTrace('cause,host,start,end\ntotal,max,0,600').outages).toEqual([['max', 0, 600]]);
  });
});

it.each(['IP Address', 'ip_addr', 'IPv4 address', 'Host IP', 'MAC Address', 'server_url'])(
  '%s names a node',
  (heading) => {
    const rows = ['0,a,up', '0,b,up', '60,a,up', '60,b,down', '120,a,up', '120,b,up'];
    expect(readTrace([`Timestamp,${heading},Status`, ...rows].join('\n')).outages).toEqual([['b', 60, 120]]);
  },
);
