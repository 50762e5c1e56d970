import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { readLoadSeries } from '../../../analysis/failure-logs/load-series.js';

const FILES = [
  '0,5\n60,1200.5\n',
  '\ufeffRequests\r\n\r\nTime;Rate\r\n01.03.2024 10:01;1200,5\r\n01.03.2024 10:00;5\r\n',
  'date,time,rps\n2024-03-01,10:00,5\n2024-03-01,10:01,"1,200.5"\n2024-03-01,10:02,\n',
  'rps,host,when\n2,a,1709287200\n3,b,1709287200\n1200.5,a,1709287260\n',
  'time,rps\n10:00,5\n10:01,1200.5\n',
  '{"Datapoints":[{"Timestamp":"2024-03-01T10:01:00Z","Sum":1200.5},{"Timestamp":"2024-03-01T10:00:00Z","Sum":5}]}',
  '{"data":{"result":[{"metric":{},"values":[[0,"2"],[60,"1200.5"]]},{"metric":{},"values":[[0,"3"],[60,"NaN"]]}]}}',
];

it.each(FILES)('reads %j', (text) => {
  const samples = readLoadSeries(text, 'load');
  expect(samples.flatMap(([time, value]) => [time - samples[0]![0], value])).toEqual([0, 5, 60, 1200.5]);
});

it('does not guess between two columns of values', () => {
  const text = 'time,reads,writes\n0,1,2\n1,3,4\n';
  expect(() => readLoadSeries(text, 'load')).toThrow('column 2 (reads), column 3 (writes)');
  expect(readLoadSeries(text, 'load', { column: 'writes' }).flat()).toEqual([0, 2, 1, 4]);
});

it.each([
  ['t,n\n0,1\n1,2\n2,-3\n', 'load:4: expected a number ≥ 0, got "-3"'],
  ['t,n\n0,0\n1,0\n', 'only zeros'],
  ['t,n\n0,1\n', 'at least 2 samples'],
  ['t,n\n23:58,1\n23:59,1\n00:00,2\n', 'add the date'],
])('rejects %j', (text, message) => {
  expect(() => readLoadSeries(text, 'load')).toThrow(message);
});

it('returns finite samples or a usage error for a damaged file', async () => {
  const property = fc.property(
    fc.constantFrom(...FILES),
    fc.nat(110),
    fc.nat(5),
    fc.string(),
    (text, at, cut, added) => {
      try {
        return readLoadSeries(text.slice(0, at) + added + text.slice(at + cut), 'load')
          .flat()
          .every(Number.isFinite);
      } catch (error) {
        return error instanceof UsageError;
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
