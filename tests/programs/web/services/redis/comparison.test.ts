import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CommandTable } from '../../../../../programs/web/services/redis/command.js';
import { allCommands } from '../../../../../programs/web/services/redis/commands/all-commands.js';
import type { Command } from '../../../../../programs/web/services/redis/server.js';
import { sequencesOf, TEMPLATES } from './commands.js';
import { Comparison, type Step } from './compare.js';
import type { Parsed } from './local-server.js';
import { lacksRedis, openRealServer, type RealServer } from './real-server.js';
import { arithmeticScripts, SCRIPTS } from './scripts.js';
import { checkProperty } from '../../../../check-property.js';

/** The number of sequences for each group of commands. Set the variable for a larger sample. */
const numRuns = Number(process.env['SPLITBRAIN_TEST_REDIS_RUNS'] ?? 6);
const TIMESTAMP = '1700000000123';

const stepsOf = (text: string): Step[] =>
  text.split(/\s*;\s*/).map((step) => [Number(step[0]), step.slice(2).split(' ')]);

describe.skipIf(lacksRedis())('compared with redis-server 7.0', { timeout: 300_000 + numRuns * 1000 }, () => {
  let real: RealServer;
  let comparison: Comparison;
  beforeAll(async () => {
    real = await openRealServer();
    comparison = new Comparison(real);
  });
  afterAll(() => {
    comparison.close();
    real.stop();
  });

  it.each(Object.entries({ ...TEMPLATES, 'all commands': Object.values(TEMPLATES).join('') }))(
    'gives the same replies for %s',
    async (_name, templates) => {
      const before = comparison.count;
      await fc.assert(
        fc.property(sequencesOf(templates), (steps) => comparison.run(steps)),
        { seed: 1, numRuns },
      );
      expect(comparison.count - before).toBeGreaterThan(40 * numRuns);
    },
  );

  it('serves blocked clients in order, and only after a whole transaction', async () => {
    await comparison.run(
      stepsOf(`0 blpop a b 0; 1 blmove b c left left 0; 2 multi; 2 rpush b 1 2; 2 rpush a 3; 2 exec; 2 lrange a 0 -1;
        0 bzpopmin z 0; 1 brpoplpush z d 0; 2 set z x; 2 del z; 2 zadd y 1 m; 2 rename y z; 2 set d x; 2 rpush z 1;
        2 xgroup create x g $ mkstream; 0 xreadgroup group g a block 0 streams x >; 1 xread block 0 streams x $;
        2 xadd x 1 k v; 0 xreadgroup group g a block 0 streams x >; 2 xgroup destroy x g; 2 xgroup create x g $;
        0 xreadgroup group g a block 0 streams x >; 2 del x; 0 wait 0 0; 0 quit`),
    );
  });

  it('deletes an expired key when it is next used', async () => {
    // A transaction keeps Redis's periodic cycle from finding the key first.
    const uses = ['get a', 'incr a', 'rpush a 1', 'set a 2 keepttl', 'del a', 'rename a b', 'persist a', 'getex a'];
    await comparison.run(uses.flatMap((use) => stepsOf(`0 multi; 0 set a 1 pxat 1; 0 ${use}; 0 exec; 0 ttl a`)));
  });

  it('trims a long stream by whole nodes', async () => {
    const fill = "for i = 1, 350 do redis.call('xadd', 'x', i, 'k', 'v') end";
    await comparison.run([
      [0, ['eval', fill, '0']],
      ...stepsOf('0 xtrim x maxlen ~ 300; 0 xtrim x maxlen ~ 0 limit 150; 0 xtrim x minid ~ 260; 0 xtrim x maxlen ~ 0'),
    ]);
  });

  it('parses inline commands, pipelines and protocol errors alike', async () => {
    const inputs = [
      'set a "x\\x41\\n\\"" \r\nget a\n\r\n  echo \'it\\\'s\'\r\necho a"b c"\r\n*0\r\n*-1\r\nping\r\n',
      'blpop none 0\r\nping\r\n',
      'echo "a\r\n',
      'echo "a"b\r\n',
      "echo 'a\r\n",
      '*x\r\n',
      '*1\r\n+a\r\n',
      '*1\r\n$-1\r\n',
      '*1\r\n$01\r\n',
    ];
    for (const bytes of inputs) await comparison.run([[0, bytes], ...stepsOf('1 rpush none 1')]);
  });

  it('reacts alike to random bytes', async () => {
    const fragment = fc.constantFrom(...'*$-12 "\'\\x\xff\v\t\r\n', 'echo ', '\r\n', '*2\r\n$4\r\necho\r\n', '$1\r\n');
    const inputs = fc.array(fragment, { maxLength: 12 }).map((parts) => `${parts.join('')}\r\n`);
    await fc.assert(
      fc.property(inputs, (bytes) => comparison.run([[0, bytes]])),
      { seed: 1, numRuns: 5 * numRuns },
    );
  });

  it('runs Lua as 5.1 does', async () => {
    const steps = SCRIPTS.flatMap((script) => [0, 1].map((at): Step => [at, ['eval', script, '1', 'k', TIMESTAMP]]));
    await comparison.run([[1, ['hello', '3']], ...steps]);
  });

  it('computes and formats numbers in scripts as doubles', async () => {
    const scripts = await fc.sample(arithmeticScripts, { seed: 1, numRuns: 15 * numRuns });
    await comparison.run(scripts.map((script) => [0, ['eval', script, '0', TIMESTAMP]]));
  });

  it('caches scripts', async () => {
    const sha = '6b1bf486c81ceb7edf3c093f4c48582e38c0e791';
    await comparison.run([
      ...stepsOf(`0 evalsha ${sha} 0; 0 evalsha x y; 0 eval x -1; 0 eval x 2 a; 0 script kill`),
      [0, ['script', 'load', 'return redis.call("get", "a")']],
      [0, ['eval', 'return 1', '0']],
      [0, ['eval_ro', 'return redis.call("del", "a")', '0']],
      ...stepsOf(`1 evalsha E0E1F9FABFC9D4800C877A703B823AC0578FF8DB 0;
        1 script exists ${sha} e0e1f9fabfc9d4800c877a703b823ac0578ff8db;
        1 script flush x; 1 script flush; 1 evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0`),
    ]);
  });

  it('knows every command of Redis, with the arity and flags of those that it implements', async () => {
    const connection = real.connect();
    const described = (await connection.call('command')).slice(1) as Parsed[][];
    connection.close();
    const { byName } = allCommands();
    const leaves = described.flatMap((one) =>
      one[10]!.length > 1 && !byName.has(one[1]!.slice(1) as string) ? (one[10]!.slice(1) as Parsed[][]) : [one],
    );
    expect(leaves).not.toHaveLength(0);
    for (const [, name, arity, flags] of leaves) {
      const ours = byName.get(name!.slice(1) as string);
      if (ours?.run === byName.get('sort')!.run) continue;
      const expected = [name, arity, flags!.includes('+write'), !flags!.includes('+noscript')];
      expect([name, `:${ours?.arity}`, ours?.isWrite, ours?.isScriptable]).toEqual(expected);
    }
  });

  const planted: [
    fault: string,
    group: keyof typeof TEMPLATES,
    name: string,
    run: (original: Command) => Command['run'],
  ][] = [
    ['a wrong reply', 'lists', 'lpush', () => allCommands().byName.get('rpush')!.run],
    ['a WATCH without effect', 'transactions', 'watch', () => allCommands().byName.get('unwatch')!.run],
    [
      'a write that is not replicated',
      'hashes',
      'hset',
      (original) => (call, args) => ((call.effect = ['ping']), original.run(call, args)),
    ],
  ];
  it.each(planted)('catches %s', async (_fault, group, name, plant) => {
    const all = [...allCommands().byName.values()];
    const faulty = new CommandTable(all.map((one) => (one.name === name ? { ...one, run: plant(one) } : one)));
    const property = fc.property(sequencesOf(TEMPLATES[group]), (steps) => comparison.run(steps, faulty));
    const { errorInstance } = await checkProperty(property, { seed: 1, numRuns: 50, endOnFailure: true });
    expect(errorInstance).toMatchObject({ code: 'ERR_ASSERTION' });
  });
});
