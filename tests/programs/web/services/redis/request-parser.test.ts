import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { encode, orError, RedisError } from '../../../../../programs/web/services/redis/reply.js';
import { RequestParser } from '../../../../../programs/web/services/redis/request-parser.js';

/** Feeds the bytes in pieces of the given sizes, and returns the commands, followed by any protocol error. */
function parse(bytes: string, sizes: number[] = [Infinity]): (string[] | string)[] {
  const parser = new RequestParser();
  const results: (string[] | string)[] = [];
  for (let [offset, index] = [0, 0]; offset < bytes.length; index++) {
    parser.feed(bytes.slice(offset, (offset += sizes[index % sizes.length]!)));
    for (let next = orError(() => parser.next()); next !== undefined; next = orError(() => parser.next())) {
      if (next instanceof RedisError) return [...results, next.message];
      results.push(next);
    }
  }
  return results;
}

const sizes = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1 });
const fragment = fc.constantFrom(...'*$-012 "\'\\xa\0\xff\v\r\n', '\r\n', '*1\r\n', '*2\r\n', '$1\r\n', '$0\r\n');
const bytes = fc.array(fragment, { maxLength: 30, size: 'max' }).map((parts) => parts.join(''));

it('reads back any commands, however the bytes are split', async () => {
  const commands = fc.array(fc.array(bytes, { minLength: 1, maxLength: 4 }), { maxLength: 4 });
  await fc.assert(
    fc.property(commands, sizes, (sent, pieces) => {
      expect(parse(sent.map((words) => encode(words)).join(''), pieces)).toEqual(sent);
    }),
    { seed: 1, numRuns: 200 },
  );
});

it('turns arbitrary bytes into commands or a protocol error, however they are split', async () => {
  await fc.assert(
    fc.property(bytes, sizes, (input, pieces) => {
      const results = parse(input);
      expect(parse(input, pieces)).toEqual(results);
      expect(results).not.toContainEqual([]);
    }),
    { seed: 1, numRuns: 1500 },
  );
});

it('limits the length of a line and of a string', () => {
  const long = '1'.repeat(70_000);
  expect([long, `*${long}`, `*1\r\n$${long}`, '*1\r\n$536870913\r\n'].flatMap((input) => parse(input))).toEqual([
    'ERR Protocol error: too big inline request',
    'ERR Protocol error: too big mbulk count string',
    'ERR Protocol error: too big bulk count string',
    'ERR Protocol error: invalid bulk length',
  ]);
});
