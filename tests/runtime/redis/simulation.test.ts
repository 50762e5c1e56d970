import { describe, expect, it } from 'vitest';
import { redis, type RedisOptions } from '../../../runtime/index.js';
import { printed, runPrograms, type Setup } from '../programs.js';
import { lacksPackages } from '../test-packages.js';

const PRELUDE = `
const Redis = require('ioredis');
const connect = (host, options) => new Redis({ host, ...options }).on('error', () => {});
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const until = (ms) => sleep(ms - performance.now());
const show = (...values) => console.log(values.map((value) => JSON.stringify(value)).join(' '));
`;

/** Runs the body of an async function on the node `app`, next to one Redis server for each entry of `servers`. */
function run(body: string, servers: Record<string, RedisOptions> = { db: {} }, setup: Setup = {}) {
  const programs = Object.fromEntries(Object.entries(servers).map(([name, options]) => [name, redis(options)]));
  return runPrograms(`${PRELUDE}(async () => {${body}})();`, {
    nodes: [...Object.keys(servers), 'app'],
    define: { programs: { ...programs, app: 'main.js' } },
    ...setup,
  });
}

describe.skipIf(lacksPackages)('ioredis', () => {
  it('runs scripts, and expires keys in virtual time', async () => {
    const result = await run(`
      const db = connect('db');
      db.defineCommand('lock', {
        numberOfKeys: 1,
        lua: "return redis.call('set', KEYS[1], ARGV[1], 'nx', 'pxat', ARGV[2] + 1000) and 1 or 0",
      });
      show(await db.lock('lock', 'a', Date.now()), await db.lock('lock', 'b', Date.now()), await db.get('lock'));
      await sleep(1100);
      show(await db.lock('lock', 'b', Date.now()));`);
    expect(printed(result, 'app')).toEqual(['1 0 "a"', '1']);
  });
});
