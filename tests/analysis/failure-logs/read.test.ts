import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { readRecord, summariseRecord, type ReadOptions } from '../../../analysis/failure-logs/index.js';

/** Parses a trace and converts its outages to objects. */
function read(text: string, options: ReadOptions = {}) {
  const record = readRecord(text, 'x.csv', options);
  return { ...record, outages: [...record.outages] };
}

describe('a failure trace', () => {
  it('has its format detected from its contents', () => {
    expect(read('10 a down\n30 a up\n40 b down\n50 a down')).toMatchObject({
      format: 'changes',
      nodes: ['a', 'b'],
      outages: [
        { node: 'a', from: 10, to: 30 },
        { node: 'b', from: 40, to: 50 },
        { node: 'a', from: 50, to: 50 },
      ],
    });
    expect(read('a,b\n1,0\n1,1\n0,1', { everySeconds: 60 })).toMatchObject({
      format: 'matrix',
      outages: [
        { node: 'b', from: 0, to: 60 },
        { node: 'a', from: 120, to: 120 },
      ],
    });
    const archive = '1\t7\t3\t1\tpc\t1\t100\t200\t0\n2\t7\t3\t1\tpc\t0\t200\t260\t0';
    const down = { format: 'fta', from: 100, to: 260, outages: [{ node: 'pc', from: 200, to: 260 }] };
    expect(read(archive)).toMatchObject(down);
    expect(read(`#event_id\tcomponent_id\tnode_id\n${archive}`)).toMatchObject(down);
    const turned = 'event_stop_time,event_start_time,event_type,node_name,node_id\n200,100,1.0,pc,3\n260,200,0.0,pc,3';
    expect(read(turned)).toMatchObject(down);
  });

  it.each([
    ['semicolons and decimal commas', 'start_time;end_time;status;service\n0,0;40,5;0,5;web'],
    ['a title and an empty line above', 'Outages of 2020\n\nstart_time,end_time,status,service\n0.0,40.5,0.5,web'],
    [
      'capitalized headings, quotes and CRLF',
      '"Start Time","End Time","Status","Service"\r\n"0.0","40.5","0.5","web"\r\n',
    ],
    ['rows of empty cells at the end', 'start_time,end_time,status,service\n0.0,40.5,0.5,web\n,,,\n,,,'],
  ])('gives the same result with %s', (_, text) => {
    expect(read(text).outages).toMatchObject([{ node: 'web', from: 0, to: 40.5, share: 0.5 }]);
  });

  it('merges overlapping outages of one node, with a remark', () => {
    const { outages, remarks } = read('start_time,end_time,node\n0,10,a\n5,20,a\n15,18,b');
    expect(outages).toMatchObject([
      { node: 'a', from: 0, to: 20 },
      { node: 'b', from: 15, to: 18 },
    ]);
    expect(remarks).toEqual(['1 outage (at line 3): merged with an overlapping outage of the same node']);
  });

  it.each([
    ['a b c\n1 2 3', 'x.csv: unrecognized failure trace format'],
    ['10 a down\n20 a sideways', 'x.csv:2: expected up or down in column 3, got "sideways"'],
    ['a,b\n1,0\n1', 'x.csv:3: expected 2 samples, got 1'],
    ['start_time,end_time\n90000,10', 'x.csv:2: expected an end after the start, got one that is 89990 s earlier'],
    ['start_time,end_time\nsoon,10', 'x.csv:2: expected a time in column 1 (start_time), got "soon"'],
  ])('reports the position of an error: %j', (text, message) => {
    expect(() => read(text)).toThrow(message);
  });

  it('is parsed or rejected with a usage error, whatever it contains', async () => {
    const part = fc.constantFrom(
      'start_time,end_time\n',
      '1,0\n',
      '10 a down\n',
      '"',
      ';',
      '\t',
      '9/26/2003 16:40',
      '\n',
      '[',
      ']',
      '{',
      '}',
      '{"start":1,"end":',
      '"metric":{"a":1},"values":[[1,',
      'time,node,up\n',
      'a 1 0 5\n',
      ',',
      '{"metadata":{"gap_seconds":30},"data":[2,',
      '0,3]}',
      '0,add,a\n',
      '9,remove,a\n',
      'time,event,node\n',
    );
    const text = fc.array(fc.oneof(part, fc.string()), { maxLength: 20 }).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(text, (given) => {
        try {
          expect(summariseRecord(readRecord(given, 'x')).availability).toBeLessThanOrEqual(1);
        } catch (error) {
          expect(error).toBeInstanceOf(UsageError);
        }
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });
});
