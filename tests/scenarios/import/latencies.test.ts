import { describe, expect, it } from 'vitest';
import { isLatencyMatrix, linksAt, readLatencies, summariseLatencies } from '../../../scenarios/import/latencies.js';

const LINES = ['from,a,b,c', 'a,0,10,50', 'b,10,0,15', 'c,40,15,0'];

describe('a latency matrix', () => {
  it('is detected and summarized, including pairs that are faster through a third site', () => {
    expect(isLatencyMatrix(LINES)).toBe(true);
    expect(isLatencyMatrix(['a,b', '1,0'])).toBe(false);
    expect(summariseLatencies(readLatencies(LINES, 'x.csv'))).toEqual({
      ...{ format: 'latencies', places: 3, least: 10, median: 15, most: 50, uneven: 1, detours: 2 },
      worst: { from: 'a', to: 'c', by: 'b', saves: 25 },
    });
  });

  it('becomes links with the measured latencies', () => {
    expect(linksAt(readLatencies(LINES, 'x.csv'), ['c', 'a'])).toEqual([
      { from: 'n1', to: 'n2', latency: { uniform: [40_000, 44_000] } },
      { from: 'n2', to: 'n1', latency: { uniform: [50_000, 55_000] } },
    ]);
  });

  it.each([
    [LINES.slice(0, 3), 'x.csv:3: expected 3 rows, got 2'],
    [[...LINES.slice(0, 3), 'd,1,2,0'], 'x.csv:4: expected the row for c, got "d"'],
    [[...LINES.slice(0, 3), 'c,1,far,0'], 'x.csv:4: expected a latency in milliseconds, got "far"'],
  ])('reports the position of an error', (lines, message) => {
    expect(() => readLatencies(lines, 'x.csv')).toThrow(message);
  });
});
