import { describe, expect, it } from 'vitest';
import { linksAt, readLatencies, summariseLatencies } from '../../../analysis/failure-logs/index.js';
import { isLatencyTable } from '../../../analysis/failure-logs/latency/read-latencies.js';

const LINES = ['from,a,b,c', 'a,0,10,50', 'b,10,0,15', 'c,40,15,0'];

describe('a latency matrix', () => {
  it('is summarized, including pairs that are faster through a third site', () => {
    expect(summariseLatencies(readLatencies(LINES, 'x.csv'))).toEqual({
      format: 'latencies',
      places: 3,
      least: 10,
      median: 15,
      most: 50,
      uneven: 1,
      detours: 2,
      worst: { from: 'a', to: 'c', by: 'b', saves: 25 },
    });
  });

  it('becomes links with the measured latencies', () => {
    expect(linksAt(readLatencies(LINES, 'x.csv'), ['c', 'a'])).toEqual([
      { from: 'n1', to: 'n2', latency: { uniform: [40_000, 44_000] } },
      { from: 'n2', to: 'n1', latency: { uniform: [50_000, 55_000] } },
    ]);
  });

  const FULL = 'from,a,b,c\na,0,10,50.5\nb,10,0,15\nc,50.5,15,0';
  it.each([
    ['Windows line ends', FULL.replaceAll('\n', '\r\n')],
    ['trailing separators', `${FULL}\n`.replaceAll('\n', ',\n')],
    ['title rows', `Latencies, measured in May,,\n\n${FULL}`],
    ['an empty corner and diagonal', ',a,b,c\na,,10,50.5\nb,10,-,15\nc,50.5,15,N/A'],
    ['semicolons and decimal commas', FULL.replaceAll(',', ';').replaceAll('.', ',')],
    ['spaces and no corner', 'a b c\na 0 10 50.5\nb 10 0 15\nc 50.5 15 0'],
    ['rows in another order and letter case', 'from,a,b,c\nC,50.5,15,0\nA,0,10,50.5\nB,10,0,15'],
    ['units in the cells', 'from,a,b,c\na,0ms,10 ms,50.5ms\nb,0.01s,0ms,15ms\nc,50500us,15ms,0ms'],
    [
      'labels last, remarks and totals',
      'a,b,c,Mean,note,site\n0,10,50.5,9,ok,a\n10,0,15,9,ok,b\n50.5,15,0,9,ok,c\n60,25,65,9,,Total',
    ],
    ['an upper triangle', 'from,a,b,c\na,0,10,50.5\nb,,0,15\nc,,,0'],
    ['a lower triangle', 'from,a,b,c\na,0\nb,10,0\nc,50.5,15,0'],
    ['no row labels', 'a,b,c\n0,10,50.5\n10,0,15\n50.5,15,0'],
    ['one pair per row', 'from,to,latency\na,b,9\na,b,11\na,c,50.5\nb,c,15'],
    ['several statistics per row', 'Source,Destination,min_rtt_us,avg_rtt_us\na,b,1,20000\na,c,1,101000\nb,c,1,30000'],
    ['JSON Lines', '{"src":"a","dst":"b","ms":10}\n{"src":"a","dst":"c","ms":50.5}\n{"src":"c","dst":"b","ms":15}'],
    ['nested JSON objects', '{"a":{"a":0,"b":10,"c":50.5},"b":{"a":10,"c":15},"c":{"c":0}}'],
  ])('is detected and read with %s', (_, text) => {
    expect(isLatencyTable(`${text}\n`, 'x.csv', {})).toBe(true);
    const { places, ms } = readLatencies(text.split('\n'), 'x.csv');
    expect([places, ms.flat()]).toEqual([
      ['a', 'b', 'c'],
      [0, 10, 50.5, 10, 0, 15, 50.5, 15, 0],
    ]);
  });

  it.each([
    'a,b\n1,0\n',
    '0 1 0 7200\n1 1 0 1800\n2 1 9 7200\n3 1 0 7200\n',
    'from,to,node\n1,2,a\n',
    '0,1,1\n1,0,1\n1,1,0\n',
  ])('is not detected in the failure trace %j', (text) => expect(isLatencyTable(text, 'x.csv', {})).toBe(false));

  it('reports pairs that were not measured, and refuses to link them', () => {
    const latencies = readLatencies(['from,to,rtt', 'a,b,10', 'b,c,20'], 'x.csv');
    expect(latencies.remarks).toEqual([
      '2 pairs: only one direction is given; it is used for both',
      '1 pair: no latency is given',
    ]);
    expect(summariseLatencies(latencies)).toMatchObject({ least: 10 / 2, most: 20 / 2, detours: 0 });
    expect(() => linksAt(latencies, ['a', 'c'])).toThrow('no latency is given between a and c');
  });

  it.each([
    [[...LINES.slice(0, 3), 'c,40'], 'x.csv:4: expected 3 latencies, got 1'],
    [[...LINES.slice(0, 3), 'c,1,far,0'], 'x.csv:4: expected a latency in column 3 (b), got "far"'],
  ])('reports the position of an error', (lines, message) => {
    expect(() => readLatencies(lines, 'x.csv')).toThrow(message);
  });
});
