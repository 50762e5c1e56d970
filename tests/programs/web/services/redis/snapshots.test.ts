import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { planNotes } from '../../../../../harness/run/plan-notes.js';
import { redis, type RedisOptions } from '../../../../../host/api/runtime.js';
import { printed, runPrograms, type Setup } from '../../../programs.js';
import { NIGHTLY } from '../../../../optional.js';
import { LocalServer } from './local-server.js';
import { lacksRedis, PrivateServer } from './real-server.js';

const numRuns = Number(process.env['SPLITBRAIN_TEST_REDIS_RUNS'] ?? 6);
const CONCURRENT_SERVERS_MAX = 25;

/** `send` returns the replies as one line, and `until` waits for a time in milliseconds. */
const PRELUDE = `
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const until = (ms) => sleep(ms - performance.now());
  const send = (commands, host = 'db') => new Promise((resolve) => {
    let text = '';
    const socket = require('net').connect(6379, host).end(commands.replaceAll('; ', '\\r\\n') + '\\r\\n');
    socket.on('data', (reply) => (text += reply)).on('error', () => {});
    socket.on('close', () => resolve(text.trim().replaceAll('\\r\\n', ' ')));
  });
  const show = async (...args) => console.log(await send(...args) || 'no reply');`;

function run(body: string, options: RedisOptions, setup: Setup = {}, others: Record<string, RedisOptions> = {}) {
  const servers = Object.entries({ db: options, ...others }).map(([name, one]) => [name, redis(one)]);
  const programs = { ...Object.fromEntries(servers), app: 'main.js' };
  // With default choices, a pipeline arrives in one piece, as it does at the real server.
  return runPrograms(
    `${PRELUDE} (async () => { ${body} })();`,
    { nodes: Object.keys(programs), define: { programs }, ...setup },
    { choices: { missing: 'default' } },
  );
}

const crash = (at: `${number}${'ms' | 's'}`, scope: 'process' | 'machine' = 'process', target = 'db') =>
  ({ do: 'crash', target, scope, at, for: '100ms' }) as const;
const SHUTDOWN = { do: 'shutdown', target: 'db', at: '500ms', for: '100ms' } as const;

describe.skipIf(lacksRedis())('compared with redis-server 7.0 and its defaults', async () => {
  interface Driver {
    send(commands: string): Promise<string>;
    sleep(ms: number): Promise<unknown>;
    /** Waits for the end of the process, which a signal may cause, and for a new one. */
    restart(index: number, signal?: NodeJS.Signals): Promise<unknown>;
  }

  /** Returns the replies and the data after each step. The simulated program runs the source of this function. */
  async function observe(steps: string[], { send, sleep, restart }: Driver): Promise<string[]> {
    const lines = [];
    for (const [index, step] of steps.entries()) {
      let reply = '';
      if (step.startsWith('SIG')) await restart(index, step as NodeJS.Signals);
      else if (step.startsWith('POINT')) {
        // The point applies only once its time has passed, so that the speed of the real server does not matter.
        await sleep(2000);
        await send(`CONFIG SET save "1 ${step.slice(6)}"`);
        await sleep(150);
        await send('PING');
        await send('CONFIG SET save "3600 1"');
      } else reply = await send(step);
      if (step.includes('SHUTDOWN') && reply === '') await restart(index);
      let info;
      while (/rdb_bgsave_in_progress:1/.test((info = await send('INFO persistence')))) await sleep(20);
      // A scheduled save starts within a cycle.
      while (reply.includes('scheduled') && !/since_last_save:0/.test(info)) info = await send('INFO persistence');
      const data = await send('GET n; LRANGE l 0 -1; EXISTS e; SELECT 1; HGETALL h');
      lines.push(`${step}: ${reply} / ${/since_last_save:\d+/.exec(info)} / ${data}`);
    }
    return lines;
  }

  async function observeReal(steps: string[]): Promise<string[]> {
    const server = new PrivateServer('redis-server', []);
    onTestFinished(() => server.stop());
    await server.start();
    return observe(steps, {
      send: (commands) => server.exchange(`${commands.replaceAll('; ', '\r\n')}\r\n`),
      sleep,
      restart: (_index, signal) => (signal && server.kill(signal), server.start()),
    });
  }

  async function observeSimulation(steps: string[], options: RedisOptions): Promise<string[]> {
    const faults = steps.flatMap((step, index) => {
      const when = { mark: `restart-${index}` };
      if (step === 'SIGKILL') return { do: 'crash', target: 'db', scope: 'process', when, for: '100ms' } as const;
      if (step === 'SIGTERM') return { do: 'shutdown', target: 'db', when, for: '100ms' } as const;
      return step.includes('SHUTDOWN') ? ({ do: 'restart', target: 'db', when } as const) : [];
    });
    const body = `
      const restart = (index) => (splitbrain.mark('restart-' + index), sleep(500));
      for (const line of await (${observe})(${JSON.stringify(steps)}, { send, sleep, restart })) console.log(line);`;
    return printed(await run(body, options, { faults, until: '100s' }), 'app');
  }

  const writes = ['INCR n', 'RPUSH l a b', 'LPOP l', 'DEL n l', 'SET e 1 EX 9000', 'SELECT 1; HINCRBY h f 1'];
  const saves = ['SAVE', 'BGSAVE', 'BGSAVE; INCR n; BGSAVE; SAVE', 'MULTI; INCR n; BGSAVE; INCR n; EXEC', 'FLUSHALL'];
  const others = [
    'FLUSHDB',
    'CONFIG SET save ""',
    'MULTI; SAVE; SHUTDOWN; EXEC',
    'SHUTDOWN ABORT',
    'POINT 1',
    'POINT 4',
  ];
  const ends = ['SIGTERM', 'SIGKILL', 'SIGKILL', 'SHUTDOWN', 'SHUTDOWN NOSAVE', 'INCR n; SHUTDOWN SAVE'];
  const step = fc.oneof(...[writes, writes, writes, saves, others, ends, ends].map((all) => fc.constantFrom(...all)));
  const sequences = (
    await fc.sample(fc.noBias(fc.array(step, { minLength: 25, maxLength: 25 })), { seed: 1, numRuns })
  ).map((steps) => [...steps, 'INCR n', 'SIGTERM']);

  it('keeps and loses the same keys', { ...NIGHTLY, timeout: 300_000 + 2000 * numRuns }, async () => {
    const real: string[][] = [];
    for (let at = 0; at < numRuns; at += CONCURRENT_SERVERS_MAX)
      real.push(...(await Promise.all(sequences.slice(at, at + CONCURRENT_SERVERS_MAX).map(observeReal))));
    for (const [index, steps] of sequences.entries())
      expect(await observeSimulation(steps, { persistence: 'snapshots' })).toEqual(real[index]);
    // The comparison notices a server without save points.
    expect(await observeSimulation(sequences[0]!, { persistence: 'none' })).not.toEqual(real[0]);
  });
});

describe('snapshots', () => {
  it.each([
    [1, 3601],
    [99, 3601],
    [100, 301],
    [10_000, 61],
  ])('are due for %i changes after %i seconds', (changes, seconds) => {
    const local = new LocalServer({ hasSnapshots: true, nowMs: 0 });
    local.connect().send(['rpush', 'l', ...Array.from({ length: changes }, String)]);
    local.advance(10_000_000);
    expect(local.savedAtMs.map((timeMs) => Math.floor(timeMs / 1000))).toEqual([seconds]);
  });

  it('survive the loss of the machine once they are synced, without the keys that have expired since', async () => {
    const body = `
      await send('SET a 1; SET short 1 PX 900; SAVE'); await until(800); await send('SET a 2; BGSAVE');
      await until(2000); await show('DBSIZE; GET a');`;
    const setup = { disk: { syncLatency: '500ms' }, faults: [crash('1s', 'machine')] } as const;
    expect(printed(await run(body, { persistence: 'snapshots' }, setup), 'app')).toEqual([':1 $1 1']);
  });

  it('stop writes and shutdowns while the disk is full, and are tried again after 5 seconds', async () => {
    const body = `
      await send('SET a 1'); await until(3000);
      for (const command of ['SET a 2', 'GET a', 'SAVE', 'SHUTDOWN']) await show(command);
      await until(9000); await show('SET a 2');`;
    const faults = [{ do: 'disk', target: 'db', how: 'full', at: '100ms', for: '4s' }] as const;
    expect(printed(await run(body, { settings: { save: '1 1' } }, { faults }), 'app')).toEqual([
      expect.stringMatching(/^-MISCONF Redis is configured to save RDB snapshots/),
      '$1 1',
      '-ERR',
      '-ERR Errors trying to SHUTDOWN. Check logs.',
      '+OK',
    ]);
  });

  it('keep a server from starting if they are damaged', async () => {
    const faults = [{ do: 'disk', target: 'db', how: 'corrupt', at: '500ms' } as const, crash('1s')];
    const result = await run(`await send('SET a 1; SAVE');`, {}, { faults });
    expect(printed(result, 'db').at(-1)).toMatch(/^Fatal error loading the DB/);
    expect(result.violations).toEqual([]);
  });

  it('let a replica restart with the data of its last synchronization', async () => {
    const body = `
      await send('SET a 1'); await until(2000); await send('SET a 2'); await until(5000); await show('GET a', 'copy');`;
    const faults = [
      crash('500ms', 'process', 'copy'),
      { do: 'crash', target: 'db', at: '3s' } as const,
      crash('4s', 'process', 'copy'),
    ];
    const result = await run(body, {}, { faults }, { copy: { replicaOf: 'db', persistence: 'snapshots' } });
    expect(printed(result, 'app')).toEqual(['$1 1']);
  });

  it.each([
    ['none', SHUTDOWN, /^a restart of db lost changes to the key "a" and 1 more, because it has no persistence/],
    ['snapshots', crash('500ms'), /which came after its last snapshot/],
    ['snapshots', SHUTDOWN, undefined],
    ['everysec', crash('500ms'), undefined],
  ] as const)(
    'with persistence %s, a failure says whether a restart lost keys (%#)',
    async (persistence, fault, note) => {
      const body = `await send('MSET a 1 b 2; SET short 1 PX 550'); await until(1000); throw new Error('a failure');`;
      const result = await run(body, { persistence }, { faults: [fault] });
      expect(planNotes(result)).toEqual(note ? [expect.stringMatching(note)] : []);
    },
  );
});
