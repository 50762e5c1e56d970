import { describe, expect, it } from 'vitest';
import { RecordReader } from '../../../analysis/failure-logs/read-record.js';
import { errorOf, readTrace } from './read-trace.js';

// The inputs are invented, in the layout that each source documents.

const lines = (records: readonly object[]) => records.map((record) => JSON.stringify(record)).join('\n');

describe('a Prometheus range query', () => {
  /** One sample a minute; a space is a missing sample. */
  const series = (instance: string, job: string, samples: string) => ({
    metric: { __name__: 'up', instance, job },
    values: samples.split('').flatMap((value, minute) => (value === ' ' ? [] : [[1_700_000_000 + 60 * minute, value]])),
  });
  const response = (result: readonly object[], resultType = 'matrix') =>
    JSON.stringify({ status: 'success', data: { resultType, result } });

  it('has a node for each series, which is down until its next sample, or through a gap if it is still down', () => {
    const result = [series('a', 'web', '1001111'), series('a', 'db', '10  011'), series('b', 'web', '110')];
    expect(readTrace(response(result))).toMatchObject({
      format: 'prometheus',
      nodes: ['a', 'a (job=db)', 'b'],
      seconds: 360,
      unobserved: { size: 2 },
      outages: [
        ['a', 60, 180],
        ['a (job=db)', 60, 300],
        ['b', 120, 180],
      ],
    });
    expect(readTrace(response([series('a', 'web', '2442')]), { down: ['4'] }).outages).toEqual([['a', 60, 180]]);
    expect(readTrace(JSON.stringify(result), { where: ['metric.job=web'] }).nodes).toEqual(['a', 'b']);
  });

  it.each([
    [response([{ metric: { __name__: 'ALERTS' }, values: [[1, '1']] }]), 'pass --down 1'],
    [response([]), 'the query returned no series'],
    [response([{ metric: { instance: 'a' }, value: [1, '1'] }], 'vector'), 'query /api/v1/query_range instead'],
    [response([series('a', 'web', '45')]), 'expected samples between 0 and 1'],
    ['{"status":"error","errorType":"bad_data","error":"parse error"}', 'the query failed: "parse error"'],
  ])('is rejected if it has no availability samples (%#)', (text, message) => expect(errorOf(text)).toContain(message));
});

describe('Statuspage incidents', () => {
  const at = (hour: number | null) => (hour === null ? null : `2024-05-01T0${hour}:00:00.000-07:00`);
  const incident = (impact: string, from: number, to: number | null, components: string[], more = {}) => ({
    name: 'Errors for some users',
    status: to === null ? 'investigating' : 'resolved',
    impact,
    created_at: at(from),
    started_at: at(from),
    resolved_at: at(to),
    updated_at: at(9),
    incident_updates: [{ status: 'resolved', created_at: at(to) }],
    components: components.map((name) => ({ name, status: 'operational', created_at: '2019-01-01T00:00:00Z' })),
    ...more,
  });
  const incidents = [
    incident('minor', 8, null, []),
    incident('none', 6, 7, ['API']),
    incident('major', 3, 4, ['API'], { started_at: at(5) }),
    incident('critical', 0, 2, ['API', 'Web']),
  ];
  const text = JSON.stringify({ page: { name: 'Shop' }, incidents });
  const hours = (outages: (string | number)[][]) =>
    outages.map(([node, from, to]) => `${node} ${Number(from) / 3_600}-${Number(to) / 3_600}`);

  it('are outages of their components, except those with no impact', () => {
    const { format, outages, notes } = readTrace(text);
    expect([format, hours(outages)]).toEqual(['statuspage', ['API 0-2', 'Web 0-2', 'API 3-4', 'all 8-9']]);
    expect(notes).toContain('the severity "none" has weight 0');
  });

  it('can be weighted, and assigned to the page as a whole', () => {
    const { nodes, availability } = readTrace(text, { columns: { node: [] }, severities: { minor: 0, major: 0.25 } });
    expect([nodes, availability]).toEqual([['all'], 0.75]);
  });

  it('include maintenance from its scheduled start', () => {
    const done = incident('maintenance', 0, 5, ['API'], { scheduled_for: at(4), status: 'completed' });
    const planned = incident('maintenance', 0, null, ['API'], { scheduled_for: at(8), status: 'scheduled' });
    expect(hours(readTrace(JSON.stringify({ scheduled_maintenances: [planned, done] })).outages)).toEqual(['API 0-1']);
  });
});

describe('Google’s machine events', () => {
  const events = [
    [0, 5, 'add'],
    [0, 6, 'add'],
    [700, 5, 'remove'],
    [750, 6, 'update'],
    [900, 5, 'add'],
    [1_600, 6, 'update'],
  ] as const;
  const expected = { format: 'google', nodes: ['5', '6'], outages: [['5', 100, 300]], seconds: 1_000 };

  it('of 2011 number ADD from 0, and start 600 s after time zero', () => {
    const rows = events.map(
      ([time, id, type]) => `${time * 1e6},${id},${['add', 'remove', 'update'].indexOf(type)},Qx+/z=,0.5,0.25`,
    );
    expect(readTrace([...rows, '9223372036854775807,6,1,,,'].join('\n'))).toMatchObject(expected);
    expect(readTrace(['time,machine ID,event type,platform ID,CPUs,Memory', ...rows].join('\n'))).toMatchObject(
      expected,
    );
  });

  it('of 2019 number ADD from 1, in any order', () => {
    const records = events.map(([time, id, type]) => ({
      time: String(time * 1e6),
      machine_id: String(id),
      type: String(['', 'add', 'remove', 'update'].indexOf(type)),
      switch_id: 's',
      capacity: { cpus: 1, memory: 0.5 },
      platform_id: 'p',
    }));
    expect(readTrace(lines([4, 1, 2, 5, 0, 3].map((index) => records[index]!)))).toMatchObject(expected);
  });
});

describe('Alibaba’s machine events', () => {
  it('of 2017 have errors without a recovery', () => {
    const text =
      '0,1,add,,64,0.6,1\n0,2,add,,64,0.6,1\n900,2,harderror,disk,0,0,0\n100,1,softerror,agent_check,0,0,0\n400,1,add,,64,0.6,1\n1000,3,add,,64,0.6,1';
    expect(readTrace(text)).toMatchObject({
      format: 'alibaba',
      outages: [
        ['1', 100, 400],
        ['2', 900, 1_000],
      ],
    });
    expect(readTrace(text, { lastsSeconds: 60 }).outages).toEqual([
      ['1', 100, 160],
      ['2', 900, 960],
    ]);
  });

  it('of 2018 have a status', () => {
    const text =
      'm_1,0,7,3,96,100,USING\nm_1,50,7,3,96,100,IMPORT_INSTALLING\nm_1,80,7,3,96,100,USING\nm_2,0,,,96,100,USING';
    expect(readTrace(text, { zone: ['3'] })).toMatchObject({
      format: 'alibaba',
      outages: [['m_1', 50, 80]],
      zones: new Map([
        ['m_1', '7'],
        ['m_2', ''],
      ]),
    });
  });
});

it('Backblaze’s daily files give drive failures and the annualized failure rate', () => {
  const header = 'date,serial_number,model,capacity_bytes,failure,smart_1_raw\n';
  const reader = new RecordReader('2024-01-01.csv');
  reader.take(`${header}2024-01-01,A,M,4000,0,7\n2024-01-01,B,M,4000,0,\n2024-01-01,C,M,4000,0,`);
  reader.nextFile('2024-01-02.csv');
  reader.take(`${header}2024-01-02,A,M,4000,1,9\n2024-01-02,B,M,4000,0,`);
  const { outages, from, to, remarks, readings } = reader.finish();
  expect([...outages]).toMatchObject([{ node: 'A', from: from + 86_400, to }]);
  expect(remarks).toContain('annualized failure rate 7300.00 % (failures: 1, drive days: 5)');
  expect(readings).toMatchObject([{ format: 'backblaze', files: ['2024-01-01.csv', '2024-01-02.csv'], rows: 5 }]);
});

it('a node in a GPU fault log is down until its last fault ends', () => {
  const event = (day: number, type: string, Class: string, node_id = 'a') => ({
    node_id,
    event_time: day,
    event_type: `fault_${type}`,
    fault_type: { Level: 'Hardware Failure', Class, Desc: 'x' },
  });
  const events = [event(1, 'start', 'GPU'), event(2, 'start', 'Fan'), event(2.5, 'end', 'Fan'), event(3, 'end', 'GPU')];
  const text = JSON.stringify([...events, event(4, 'start', 'GPU', 'b'), event(4, 'end', 'GPU', 'b')], null, 1);
  const reader = new RecordReader('march.jsonl');
  reader.take(lines(events.slice(0, 2)));
  reader.nextFile('april.jsonl');
  reader.take(lines([...events.slice(2), event(9, 'start', 'GPU', 'b')]));
  expect(reader.finish().outages.to(0)).toBe(3 * 86_400);
  expect(readTrace(text)).toMatchObject({
    format: 'faults',
    beforeMerging: { outages: 3 },
    outages: [
      ['a', 0, 2 * 86_400],
      ['b', 3 * 86_400, 3 * 86_400],
    ],
  });
});

it('a Los Alamos system without node numbers is one node', () => {
  const rows = [
    '4,2.0,3/14/2002 8:00,3/14/2002 9:00',
    '17,,3/14/2002 9:00,3/14/2002 9:30',
    '17,,3/14/2002 10:00,3/14/2002 10:30',
  ];
  expect(readTrace(['System,nodenumz,Prob Started,Prob Fixed', ...rows].join('\n')).nodes).toEqual(['4-2', '17']);
});

describe('the Failure Trace Archive', () => {
  it('identifies nodes by their ID, because names can repeat', () => {
    const text = '0\t0\t51\t9\t7.1\t0\t100\t160\tNULL\n0\t0\t52\t9\t7.1\t0\t130\t230\tNULL';
    expect(readTrace(text).nodes).toEqual(['7.1', '7.1 (52)']);
  });

  it('can be aligned with extra tabs', () => {
    const header =
      'event_id  component_id node_id  platform_id  node_name  event_type  event_start_time  event_stop_time';
    const text = `${header}\n  0\t 0\t 1\t 2\t pc\t 0\t \t\t50\t \t\t56\n  1\t 0\t 1\t 2\t pc\t 1\t \t\t56\t \t\t150`;
    expect(readTrace(text)).toMatchObject({ format: 'fta', outages: [['pc', 0, 6]], seconds: 100 });
  });
});
