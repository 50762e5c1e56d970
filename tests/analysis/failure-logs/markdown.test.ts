import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { readLatencies } from '../../../analysis/failure-logs/index.js';
import { readLoadSeries } from '../../../analysis/failure-logs/load-series.js';
import { errorOf, readTrace } from './read-trace.js';

const latencies = (text: string) => {
  const { places, ms } = readLatencies(text.split('\n'), 'x');
  return { places, ms };
};

const READERS: readonly (readonly [name: string, csv: string, read: (text: string) => unknown])[] = [
  ['a latency matrix', 'RTT,Ash,Elm,Fir\nAsh,,150,92\nElm,150,,64\nFir,92,64,', latencies],
  ['a latency matrix without a corner', ',Ash,Elm,Fir\nAsh,0,150,92\nElm,150,0,64\nFir,92,64,0', latencies],
  ['a latency matrix without row labels', 'Ash,Elm,Fir\n0,150,92\n150,0,64\n92,64,0', latencies],
  ['pairs of sites', 'from,to,latency\nAsh,Elm,150\nElm,Ash,140', latencies],
  ['outages', 'node,start,end\na,0,600\nb,3600,5400', (text) => readTrace(text).outages],
  ['state changes', 'time,node,state\n0,a,up\n60,a,down\n90,a,up', (text) => readTrace(text).outages],
  ['samples', 'a,b\n1,1\n0,1\n1,1', (text) => readTrace(text).outages],
  ['timed samples', 'time,a,b\n0,1,1\n60,0,1\n120,1,1', (text) => readTrace(text).outages],
  ['a load', 'time,rps\n0,5\n60,12', (text) => readLoadSeries(text, 'x')],
];

function markdown(csv: string, border: string, rule: string, mark: string): string {
  const [header = [], ...rows] = csv.split('\n').map((line) => line.split(','));
  const marked = ([first, ...cells]: string[]) => [first === '' ? '' : `${mark}${first}${mark}`, ...cells];
  const line = (cells: string[]) =>
    `${cells[0] === '' ? '|' : border} ${cells.join(' | ')} ${cells.at(-1) === '' ? '|' : border}`;
  return [marked(header), header.map(() => rule), ...rows.map(marked)].map(line).join('\n');
}

describe.each(READERS)('a Markdown table of %s', (_, csv, read) => {
  it('gives the same result as CSV', () => {
    const expected = read(csv);
    for (const border of ['|', ''])
      for (const [rule, mark] of [
        ['---', ''],
        [':-:', '**'],
        ['-', '`'],
      ] as const)
        expect(
          read(`# Results\n\nMeasured in May.\n\n${markdown(csv, border, rule, mark)}\n\nSource: us, 2024.`),
        ).toEqual(expected);
  });
});

it('a damaged Markdown table is read or refused, and never crashes the reader', async () => {
  const text = markdown(READERS[0]![1], '|', '---', '**');
  const damage = fc.tuple(
    fc.nat(text.length),
    fc.nat(5),
    fc.constantFrom('|', '\\|', '**', '\n', '-', '"', '[a](b)', ''),
  );
  const isHandled = ([at, length, piece]: [number, number, string]) => {
    try {
      return latencies(text.slice(0, at) + piece + text.slice(at + length)).places.length > 0;
    } catch (error) {
      return error instanceof UsageError;
    }
  };
  await fc.assert(fc.property(damage, isHandled), { seed: 1, numRuns: 200 });
});

describe('a row of numbers', () => {
  it('does not name the sites if the real header matches no row', () => {
    const text = 'RTT,A,E,F,O\nAsh,,150,92,27\nElm,150,,64,35\nFir,92,64,,81\nOak,27,35,81,';
    expect(() => latencies(text)).toThrow('expected a latency matrix');
  });

  it('is the first row of a matrix with an empty diagonal', () => {
    expect(latencies(',150,92\n150,,64\n92,64,')).toEqual(latencies('0,150,92\n150,0,64\n92,64,0'));
  });

  it('is reported if it is malformed, rather than skipped as a header', () => {
    const columns = { start: ['1'], end: ['2'], node: ['3'] };
    expect(errorOf('oops,600,1\n700,800,2\n900,950,1', { columns })).toContain('x.csv:1: expected');
  });

  it('can number the sites or hosts', () => {
    expect(latencies(',1,2\n1,0,30\n2,30,0').places).toEqual(['1', '2']);
    expect(latencies('from,17,42\n17,0,30\n42,30,0').places).toEqual(['17', '42']);
    expect(readTrace('101,102,107\n1,1,1\n0,1,1').nodes).toEqual(['101', '102', '107']);
  });
});
