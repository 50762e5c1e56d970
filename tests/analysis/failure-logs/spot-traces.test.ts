import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRecord, relive } from '../../../analysis/failure-logs/index.js';
import { RecordReader } from '../../../analysis/failure-logs/read-record.js';
import { readYamlScenario, runScenario } from '../../../harness/index.js';
import { chunks, errorOf, readTrace } from './read-trace.js';
import { yamlText } from '../../harness/yaml-text.js';

// The inputs are invented, in the layout of each source.

const counts = (data: unknown, gap: unknown = 60) => JSON.stringify({ metadata: { gap_seconds: gap }, data });
const EVENTS = ['0,add,a', '0,add,b', '60000,remove,b', '90000,remove,a', '120000,add,c', '180000,add,d'];

function downAt(outages: readonly (string | number)[][], time: number): number {
  return outages.filter(([, from, to]) => Number(from) < time && time < Number(to)).length;
}

describe('counts of spot instances', () => {
  const text = counts([2, 1, 0, 2, 1]);

  it.each([
    ['on one line', text],
    ['indented, with a byte-order mark', `\ufeff${JSON.stringify(JSON.parse(text), null, 2).replaceAll('\n', '\r\n')}`],
    [
      'as strings, before the metadata',
      '{"data":["2","1","0","2.0","1"],"prices":[0.9],"metadata":{"gap_seconds":"60"}}',
    ],
  ])('%s have a node for each instance at the peak', (_, given) => {
    expect(readTrace(chunks(given, 7))).toMatchObject({
      format: 'skypilot',
      nodes: ['x/1', 'x/2'],
      seconds: 300,
      availability: 0.6,
      outages: [
        ['x/2', 60, 180],
        ['x/1', 120, 180],
        ['x/2', 240, 300],
      ],
    });
  });

  it('leave as many nodes down as the count is below the peak', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(6), { minLength: 1 }), (data) => {
        const { outages } = readTrace(counts(data));
        expect(data.map((_, i) => Math.max(1, ...data) - downAt(outages, 60 * i + 30))).toEqual(data);
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('take their interval from --every, and keep the zones of several files apart', () => {
    expect(readTrace('{"data":[1,0,1]}', { everySeconds: 5 }).outages).toEqual([['x', 5, 10]]);
    const reader = new RecordReader('may/east.json');
    reader.take(counts([1, 0]));
    reader.nextFile('june/east.json');
    reader.take(counts([0, 1, 1]));
    const { nodes, remarks } = reader.finish();
    expect([nodes, remarks.join()]).toEqual([
      ['east', 'east (june/east.json)'],
      expect.stringContaining('differ in length'),
    ]);
  });

  it.each([
    [counts([1, -1]), 'x.csv:1: expected a whole number from 0 to 100000 in data[1], got "-1"'],
    [counts([1, 1, null]), 'in data[2], got "null"'],
    [counts([0.5]), 'in data[0], got "0.5"'],
    [counts([1e9]), 'in data[0], got "1000000000"'],
    [counts([]), 'expected a list of counts in the field data, got "[]"'],
    [counts([1], 0), 'seconds in metadata.gap_seconds, got "0"'],
    ['{"data":[1,0]}', 'as in --every 5min'],
    [counts(Array.from({ length: 50 }, (_, i) => (i % 2) * 100_000)), '2500000 outages (the limit is 2000000)'],
    [text.slice(0, -4), 'x.csv:1: expected valid JSON'],
  ])('are rejected if they are malformed or too many (%#)', (given, message) =>
    expect(errorOf(given)).toContain(message),
  );
});

describe('spot instances that are added and removed', () => {
  it.each([
    ['without a header', EVENTS.join('\n')],
    ['with semicolons, capitals and CRLF', EVENTS.join('\r\n').replaceAll(',', ';').replaceAll('add', 'ADD')],
    ['with a title and a header', ['Spot run', '', 'time,action,node', ...EVENTS].join('\n')],
    [
      'in seconds, in another order',
      ['instance,event,time (s)', ...EVENTS.map((row) => row.replace('000,', ',').split(',').reverse().join())].join(
        '\n',
      ),
    ],
    ['with unknown headings', ['delta,op,who', ...EVENTS].join('\n')],
    ['out of time order', [...EVENTS.slice(3), ...EVENTS.slice(0, 3)].join('\n')],
  ])('%s are down until their replacements arrive', (_, text) => {
    expect(readTrace(text)).toMatchObject({
      format: 'bamboo',
      nodes: ['a', 'b'],
      seconds: 180,
      outages: [
        ['b', 60, 120],
        ['a', 90, 180],
      ],
    });
  });

  it('may have points between the thousands of their times', () => {
    expect(readTrace('0;add;a\n540.000;remove;a\n1.860.000;add;b').outages).toEqual([['a', 540, 1_860]]);
  });

  it('are rejected with the line of a malformed first row', () => {
    expect(errorOf(['N/A,add,z', ...EVENTS].join('\n'))).toContain('x.csv:1: expected a time in column 1, got "N/A"');
  });

  it('remain a general table if their column is a state', () => {
    expect(readTrace(['time,state,node', ...EVENTS].join('\n'), { down: ['remove'] }).format).toBe('changes');
  });

  it('return to their own node, and replace each other at one instant', () => {
    const read = (...rows: string[]) => readTrace([...EVENTS.slice(0, 2), ...rows].join('\n'));
    expect(read('1000,remove,a', '2000,remove,b', '3000,add,b', '4000,add,a').outages).toEqual([
      ['a', 1, 4],
      ['b', 2, 3],
    ]);
    expect(read('1000,add,c', '1000,remove,a').nodes).toEqual(['a', 'b']);
    expect(read('1000,add,a', '2000,remove,z', '3000,remove,z').notes).toMatch(
      /already running[^]*never added[^]*already been removed/,
    );
  });

  it('leave as many nodes down as the fleet is below its peak so far', async () => {
    await fc.assert(
      fc.property(fc.array(fc.option(fc.nat(), { freq: 2 })), (steps) => {
        const running = ['first'];
        const sizes = [1];
        const rows = steps.map((pick, i) => {
          const [removed] = pick === null ? [] : running.splice(pick % (running.length || 1), 1);
          if (removed === undefined) running.push(`i${i}`);
          sizes.push(running.length);
          return `${1_000 * (i + 1)},${removed === undefined ? `add,i${i}` : `remove,${removed}`}`;
        });
        const { outages } = readTrace(['0,add,first', ...rows].join('\n'));
        for (const i of steps.keys())
          expect(downAt(outages, i + 0.5)).toBe(Math.max(...sizes.slice(0, i + 1)) - sizes[i]!);
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it.each([
    ['5,delete,a', 'x.csv:7: expected add or remove in column 2, got "delete"'],
    ['soon,add,e', 'x.csv:7: expected a time in column 1, got "soon"'],
    ['5,add', 'x.csv:7: expected a name in column 3, got ""'],
  ])('are rejected with the row %s', (row, message) => expect(errorOf([...EVENTS, row].join('\n'))).toContain(message));
});

it.each([counts([2, 1, 0, 2]), EVENTS.join('\n')])('a spot trace is replayed as crashes (%#)', (text) => {
  const { faults, until } = relive(readRecord(text, 'x'), { speed: 100 });
  const scenario = { name: 'test/spot', summary: 'A test.', protocol: 'raft', nodes: 2, faults, until: `${until}us` };
  const { verdict, result } = runScenario(readYamlScenario(yamlText(scenario), 'x.yaml'), {
    seed: '1',
    trace: 'events',
  });
  const crashes = [...result.trace!.events()].filter(({ kind }) => kind === 'crash');
  expect([verdict, crashes.map(({ node }) => node)]).toEqual(['ok', ['n2', 'n1']]);
});
