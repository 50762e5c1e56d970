import { describe, expect, it } from 'vitest';
import { readRecord } from '../../../analysis/failure-logs/read-record.js';
import { relive, type Relive } from '../../../analysis/failure-logs/trace-scenario.js';
import { pictureOf, summariseRecord } from '../../../analysis/failure-logs/summary.js';

const record = readRecord(
  [
    'time,node,state',
    '0,a,up',
    '0,b,up',
    '100,a,down',
    '110,b,down',
    '130,b,up',
    '200,a,up',
    '900,a,down',
    '1000,a,up',
  ].join('\n'),
  'x.csv',
);
const wish: Relive = { count: 2, from: 0, length: 1_000, speed: 100, means: 'crash' };

describe('a failure trace', () => {
  it('is summarized', () => {
    expect(summariseRecord(record)).toMatchObject({
      nodes: 2,
      outages: 3,
      seconds: 1_000,
      downAtOnce: 2,
      availability: 1 - 220 / 2_000,
      upSeconds: { mean: 700, median: 700, law: null },
      downSeconds: { mean: 220 / 3, median: 100, law: null },
      together: 2 / 3,
    });
    expect(pictureOf(record, [0], 5)).toEqual([[0.5, 0, 0, 0, 0.5]]);
  });

  it('is replayed faster, starting with the nodes that failed most', () => {
    const { faults, until, nodes } = relive(record, wish);
    expect(nodes).toEqual([
      ['n1', 'a'],
      ['n2', 'b'],
    ]);
    expect(until).toBe(10_000_000);
    expect(faults).toEqual([
      { do: 'crash', target: 'n1', at: '1000 ms', for: '1000 ms' },
      { do: 'crash', target: 'n2', at: '1100 ms', for: '200 ms' },
      { do: 'crash', target: 'n1', at: '9000 ms', for: '1000 ms' },
    ]);
  });

  it('keeps the order of its nodes if all are used', () => {
    const calm = readRecord('0,a,up\n0,b,up\n0,c,up\n10,c,down\n20,c,up\n90,a,up', 'x.csv');
    const order = (count: number): readonly string[] => relive(calm, { count }).nodes.map(([, name]) => name);
    expect([order(2), order(3)]).toEqual([
      ['c', 'a'],
      ['a', 'b', 'c'],
    ]);
  });

  it('can be replayed in part: outages that cross the window are truncated, and omitted short outages are counted', () => {
    const part = relive(record, { ...wish, nodes: ['b', 'a'], from: 120, length: 100, means: 'partition' });
    expect(part.faults).toEqual([
      { do: 'partition', shape: { isolate: 'n2' }, at: '0 ms', for: '800 ms' },
      { do: 'partition', shape: { isolate: 'n1' }, at: '0 ms', for: '100 ms' },
    ]);
    expect(part.remarks).toEqual(['2 outages truncated at the start or end of the window']);
    const fast = relive(record, { ...wish, speed: 50_000 });
    expect(fast.remarks).toEqual(['1 outage omitted: too short at this speed']);
    expect(() => relive(record, { ...wish, nodes: ['c'] })).toThrow('the failure trace has no node "c"');
  });

  it('turns a partial outage into proportional message loss', () => {
    const partly = readRecord('start_time,end_time,status,service\n0,10,0.25,web', 'x.csv');
    const [fault] = relive(partly, { ...wish, length: 10, speed: 1 }).faults;
    expect(fault).toMatchObject({ do: 'link', from: 'n1', rule: { loss: 0.25 } });
    const slow = relive(partly, { ...wish, length: 10, speed: 1, partial: 'slow', slowness: 40_000 });
    expect(slow.faults).toEqual([{ do: 'slow', target: 'n1', processing: '10 ms', at: '0 ms', for: '10000 ms' }]);
  });

  it('replays each phase of an outage whose share changes', () => {
    const worsening = readRecord('start,end,share\n0,10,0.25\n4,6,1\n20,30,0', 'x.csv');
    const { faults, remarks } = relive(worsening, { count: 1 });
    expect(faults).toMatchObject([
      { do: 'link', at: '0 ms', for: '4000 ms' },
      { do: 'crash', at: '4000 ms', for: '2000 ms' },
      { do: 'link', at: '6000 ms', for: '4000 ms' },
    ]);
    expect(remarks).toEqual(['1 outage omitted: no part of the service was down']);
  });

  it('says how to get more nodes than it has, and adds them on request', () => {
    const single = readRecord('0 a up\n15 a down\n25 a up\n30 a up', 'x.csv');
    expect(relive(single, { count: 3 }).remarks[0]).toMatch(/only one node; to get 3, pass --fill healthy/);
    const replay = (fill: 'healthy' | 'shifted') => {
      const { nodes, faults } = relive(single, { count: 3, fill });
      return [
        nodes.length,
        ...faults.map((fault) => `${(fault as { target: string }).target} ${fault.at} ${fault.for}`),
      ];
    };
    expect(replay('healthy')).toEqual([3, 'n1 15000 ms 10000 ms']);
    expect(replay('shifted')).toEqual([
      3,
      'n2 0 ms 5000 ms',
      'n3 5000 ms 10000 ms',
      'n1 15000 ms 10000 ms',
      'n2 25000 ms 5000 ms',
    ]);
  });

  it.each([
    ['wipe', { do: 'crash', disk: 'wiped', target: 'n1' }],
    ['slow', { do: 'slow', target: 'n1', processing: '100 ms' }],
    ['zone', { do: 'partition', shape: { isolate: ['n1', 'n3'] } }],
  ] as const)('turns outages into %s on request', (means, fault) => {
    const text = 'start_time,end_time,node,rack\n0,10,a,1\n20,21,b,2\n30,31,c,1';
    const racks = readRecord(text, 'x.csv', { zone: ['rack'] });
    expect(relive(racks, { nodes: ['a', 'b', 'c'], means }).faults[0]).toMatchObject(fault);
    expect(relive(racks, { nodes: ['a', 'c'], means: 'zone' }).remarks).toEqual([
      '1 outage omitted: on other nodes',
      'all nodes are in one zone, so isolating it does not separate any of them',
    ]);
    expect(() => relive(record, { ...wish, means: 'zone' })).toThrow('the failure trace has no zones');
  });
});

it('warns of a speed that distorts the downtime', () => {
  const distortion = (log: string, speed: number): string | undefined =>
    relive(readRecord(`0 a up\n0 b up\n0 c up\n${log}\n86400 c up\n`, 'day.log'), { speed }).distortion;
  const minorityDown = '3600 a down\n7200 a up';
  const majorityDown = '3600 a down\n3600 b down\n7200 a up\n7200 b up';
  expect(distortion(minorityDown, 1)).toBeUndefined();
  // Elections are the only downtime, so any speed-up multiplies it.
  expect(distortion(minorityDown, 10)).toContain('an election of 300 ms stands for 3 s of the trace');
  expect(distortion(majorityDown, 10)).toBeUndefined();
  expect(distortion(majorityDown, 10_000)).toBeDefined();
});
