import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { linksAt, readLatencies } from '../../../analysis/failure-logs/index.js';
import { isLatencyTable } from '../../../analysis/failure-logs/latency/read-latencies.js';

const MS = [
  [2.1, 70.5, 140.2, 210],
  [71, 3.4, 90.1, 150.7],
  [139.8, 90.6, 1.9, 120.3],
  [209.5, 151.2, 119.9, 2.6],
];
const textOf = (rows: readonly (readonly (number | string)[])[]): string => rows.map((row) => row.join()).join('\n');
const SQUARE = textOf(MS);
const NAMES = ['east', 'west', 'north', 'south'];
const NUMBERED = ['site1', 'site2', 'site3', 'site4'];

const read = (text: string) => readLatencies(text.split('\n'), 'x.csv');
const isDetected = (text: string): boolean => isLatencyTable(`${text}\n`, 'x.csv', {});

describe('a square of latencies with a diagonal', () => {
  it.each([
    ['no labels', SQUARE, NUMBERED],
    ['a title', `Measured in May\n\n${SQUARE}`, NUMBERED],
    ['semicolons and decimal commas', SQUARE.replaceAll(',', ';').replaceAll('.', ','), NUMBERED],
    ['spaces', SQUARE.replaceAll(',', '  '), NUMBERED],
    ['trailing separators', `${SQUARE}\n`.replaceAll('\n', ',\r\n'), NUMBERED],
    ['units', textOf(MS.map((row) => row.map((ms) => `${ms} ms`))), NUMBERED],
    ['JSON arrays', JSON.stringify(MS), expect.any(Array)],
    ['only a header', textOf([NAMES, ...MS]), NAMES],
    ['only a header of numbers', `0,1,2,3\n${SQUARE}`, ['0', '1', '2', '3']],
    ['only row labels', textOf(MS.map((row, site) => [NAMES[site]!, ...row])), NAMES],
  ])('is detected and read with %s', (_, text, places) => {
    expect(isDetected(text)).toBe(true);
    expect(read(text)).toMatchObject({ places, ms: MS });
  });

  it('gives two nodes at one site the latency on the diagonal', () => {
    expect(linksAt(read(SQUARE), ['site2', 'site2'])![0]).toMatchObject({ latency: { uniform: [3_400, 3_740] } });
  });

  it.each([
    ['two sites', '1,40\n41,2', [1, 40, 41, 2]],
    ['a diagonal that is not the lowest', '9,5,7\n5,9,6\n7,6,9', [9, 5, 7, 5, 9, 6, 7, 6, 9]],
    ['uneven directions', '1,10,20\n30,1,40\n60,90,1', [1, 10, 20, 30, 1, 40, 60, 90, 1]],
    ['an upper triangle', '1,10,20\n,2,30\n,,3', [1, 10, 20, 10, 2, 30, 20, 30, 3]],
    ['a lower triangle', '1,,\n10,2,\n20,30,3', [1, 10, 20, 10, 2, 30, 20, 30, 3]],
  ])('is read, but not detected, with %s', (_, text, ms) => {
    expect(isDetected(text)).toBe(false);
    expect(read(text).ms.flat()).toEqual(ms);
  });

  it.each([
    ['a missing row', textOf(MS.slice(0, 3)), 'expected 4 rows, got 3'],
    ['an extra row', `${SQUARE}\n5,6,7,8`, 'x.csv:5: expected 4 rows of 4 latencies, got "5 6 7 8"'],
    ['a short row', SQUARE.replace(',150.7', ''), 'x.csv:2: expected 4 rows of 4 latencies, got "71 3.4 90.1"'],
    ['a word', SQUARE.replace('90.6', 'far'), 'x.csv:3: expected a latency in column 2, got "far"'],
    ['a repeated name', `a,b,A,c\n${SQUARE}`, 'expected a different name for each site, got "A" twice'],
    [
      'numbered pairs',
      '1,2,10\n1,3,20\n2,3,30',
      'expected a latency matrix, or a table with one pair of sites per row',
    ],
  ])('is refused with %s', (_, text, message) => {
    expect(() => read(text)).toThrow(message);
  });

  it('is read exactly, whatever its size and values', async () => {
    const positions = fc.uniqueArray(fc.integer({ min: 0, max: 500 }), { minLength: 3, maxLength: 30 });
    const isReadExactly = (sites: number[], own: number): void => {
      const ms = sites.map((from) => sites.map((to) => (from === to ? own : 10 + Math.abs(from - to))));
      expect(isDetected(textOf(ms))).toBe(true);
      expect(read(textOf(ms)).ms).toEqual(ms);
    };
    await fc.assert(fc.property(positions, fc.nat(9), isReadExactly), { seed: 1, numRuns: 40 });
  });

  it('is either read or refused with a message, whatever its cells', async () => {
    const cell = fc.constantFrom('0', '1', '2.5', '40', '41', '-1', '-3', '', '-', 'a', 'b', '7 ms');
    const isHandled = (rows: string[][]): void => {
      try {
        const { places, ms } = read(textOf(rows));
        expect(ms.flat()).toHaveLength(places.length ** 2);
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
      }
    };
    const rows = fc.array(fc.array(cell, { minLength: 2, maxLength: 4 }), { maxLength: 5 });
    await fc.assert(fc.property(rows, isHandled), { seed: 1, numRuns: 500 });
  });
});
