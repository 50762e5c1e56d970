import { delimiter } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { redis } from '../../../../../host/api/runtime.js';
import { NIGHTLY } from '../../../../optional.js';
import { printed, runPrograms } from '../../../programs.js';
import { INITIAL_DATA } from './commands.js';
import { LocalServer, type Parsed } from './local-server.js';
import { PrivateServer } from './real-server.js';

/** The paths of a current redis-server and valkey-server. */
const SERVERS = process.env['SPLITBRAIN_TEST_NEWER_REDIS']?.split(delimiter);
const lacksServers = SERVERS === undefined && process.env['CI'] === undefined;
const numRuns = Number(process.env['SPLITBRAIN_TEST_REDIS_RUNS'] ?? 6);

describe('a feature that is newer than Redis 7.0', () => {
  it.each([
    ['hexpire h 60 fields 1 f', 'the Redis command HEXPIRE'],
    ['multi\ndelex lock ifeq mine', 'the Redis command DELEX'],
    ['json.get a', 'the Redis command JSON.GET'],
    ['multi\nset a 1 ifeq 0\nexec', 'the Redis command SET IFEQ'],
    ['shutdown safe', 'the Redis command SHUTDOWN SAFE'],
    ['xread streams x +', 'the Redis command XREAD +'],
    [`eval "pcall(redis.pcall, 'zrank', 'z', 'a', 'withscore')" 0`, 'the Redis command ZRANK WITHSCORE'],
    [`eval "redis.call('blpop', 'l', 0)" 0`, 'BLPOP in a Redis script'],
    [`eval "pcall(function() server.call('ping') end)" 0`, 'the library server in a Redis script'],
    ['config set notify-keyspace-events Eo', 'the Redis command CONFIG SET notify-keyspace-events Eo'],
  ])('is refused in %s', (command, what) => {
    expect(() => new LocalServer().connect().send(command)).toThrow(`refused: ${what}`);
    expect(() => new LocalServer({ refusesNewerFeatures: false }).connect().send(command)).not.toThrow();
  });

  it.each([
    ['client maint_notifications on', /^-ERR unknown subcommand/, []],
    ['client no-touch on', /^\+OK/, []],
    ['client capa redirect', /^\+OK/, ['Redis redirects']],
    ['command info hexpire', /nil/, ['the Redis command HEXPIRE']],
    ['delex', /^-ERR unknown command/, ['the Redis command DELEX']],
    ['nonsense a', /^-ERR unknown command/, ['unknown Redis commands']],
    ['config get lazyfree-lazy-expire', /^\*$/, ['Redis parameters']],
    ['set ifeq ifeq ex 0', /^-ERR invalid expire time/, []],
  ])('is not assumed in %s', (command, reply, notChecked) => {
    const local = new LocalServer();
    expect(String(local.connect().send(command))).toMatch(reply);
    expect([...local.notChecked]).toEqual(notChecked);
  });

  it('gets an error reply with the option', async () => {
    const main = `require('net').connect(6379, 'db').end('DELEX a\\r\\n').on('data', (reply) => console.log(String(reply)));`;
    const run = (newerFeatures: 'refuse' | 'error') =>
      runPrograms(main, {
        nodes: ['db', 'app'],
        define: { programs: { db: redis({ newerFeatures }), app: 'main.js' } },
      });
    await expect(run('refuse')).rejects.toThrow('db uses the Redis command DELEX, which cannot be simulated');
    expect(printed(await run('error'), 'app')[0]).toMatch(/^-ERR unknown command 'DELEX'/);
  });
});

/** A command or one of its arguments, as COMMAND DOCS describes it. */
interface Docs {
  readonly name?: string;
  readonly type?: string;
  readonly token?: string;
  readonly group?: string;
  readonly flags?: string[];
  readonly arguments?: Docs[];
  readonly subcommands?: Record<string, Docs>;
}

function plain(reply: Parsed): unknown {
  if (typeof reply === 'string') return reply.slice(1);
  const elements = reply.slice(1).map(plain);
  if (reply[0] !== '%') return elements;
  return Object.fromEntries(elements.flatMap((key, at) => (at % 2 === 0 ? [[key, elements[at + 1]]] : [])));
}

const KEYS: Readonly<Record<string, string>> = { list: 'l1', hash: 'h1', set: 't1', stream: 'x1' };
const VALUES: Readonly<Record<string, string>> = { group: 'g', 'unix-time': '4000000000000' };

function wordsOf(argument: Docs, key: string): fc.Arbitrary<string[]> {
  const { name = '', type = 'block', token, flags = [] } = argument;
  const parts = (argument.arguments ?? []).map((part) => wordsOf(part, key));
  const single = type === 'key' ? key : (VALUES[name] ?? VALUES[type] ?? '1');
  const byType: Record<string, () => fc.Arbitrary<string[]>> = {
    block: () => fc.tuple(...parts).map((lists) => lists.flat()),
    oneof: () => fc.oneof(...parts),
    'pure-token': () => fc.constant([]),
  };
  const value =
    byType[type]?.() ?? fc.constantFrom([single], ...(flags.includes('multiple') ? [[single, single]] : []));
  const words = value.map((rest) => (token === undefined ? rest : [token, ...rest]));
  return flags.includes('optional') ? fc.oneof(fc.constant([]), words) : words;
}

/** These would end, block or redirect the real server or the connection. Redis 8.8 never answers a failed AUTH in a transaction. */
const NOT_SENT =
  /^(shutdown|save|bgsave|replicaof|slaveof|psync|wait|quit|reset|multi|hello|auth|[ps]?(un)?subscribe|cluster\|(meet|replicate|failover|migrat.*))$/;

/** Returns commands that follow the syntax of each command and subcommand. */
async function generate(commands: Record<string, Docs>): Promise<string[][]> {
  const lists = Object.entries(commands).map(async ([name, docs]) => {
    if (docs.subcommands !== undefined) return generate(docs.subcommands);
    if (NOT_SENT.test(name)) return [];
    const key = name.includes('z') ? 'z1' : (KEYS[docs.group!] ?? 's1');
    const samples = await fc.sample(fc.noBias(wordsOf(docs, key)), { seed: 1, numRuns });
    return [...new Set(samples.map((args) => [...name.split('|'), ...args].join(' ')))].map((line) => line.split(' '));
  });
  return (await Promise.all(lists)).flat();
}

const isError = (reply: Parsed): boolean => (typeof reply === 'string' ? reply.startsWith('-') : reply.some(isError));
/** An unknown command is listed too, but one that a current server has must be refused, or it could fail a run. */
const isSpecific = (check: string): boolean => check !== 'unknown Redis commands';
const SET_UP = ['flushall', ...INITIAL_DATA.split(/;\s*/)].map((line) => line.split(' '));
const CONTEXTS: Readonly<Record<string, (words: string[]) => string[][]>> = {
  alone: (words) => [words],
  'in a transaction': (words) => [['multi'], words, ['exec']],
  'in a script': (words) => [['eval', 'return redis.call(unpack(ARGV))', '0', ...words]],
};

describe.skipIf(lacksServers)('compared with current servers', NIGHTLY, () => {
  /** Returns the commands that the real server accepts, and to which ours replies with an error but lists nothing. */
  async function falseErrors(program: string, refusesNewerFeatures: boolean, only?: string): Promise<string[]> {
    const real = new PrivateServer(program, ['--save', '']);
    onTestFinished(() => real.stop());
    const reader = (await real.start()).connect();
    await reader.call('hello', '3');
    const commands = await generate(
      plain(await reader.call('command', 'docs', ...(only ? [only] : []))) as Record<string, Docs>,
    );
    const parameters = Object.entries(plain(await reader.call('config', 'get', only ?? '*')) as Record<string, string>);
    const globals = await reader.call(
      'eval',
      'local all = {} for name in pairs(_G) do all[#all + 1] = name end return all',
      '0',
    );
    const cases = [
      ...commands.flatMap((words) => Object.values(CONTEXTS).map((wrap) => wrap(words))),
      ...parameters.map(([name, value]) => [['config', 'set', name, value]]),
      ...(plain(globals) as string[])
        .filter((name) => !name.startsWith('__'))
        .map((name) => [['eval', `return type(${name})`, '0']]),
    ];
    expect(cases.length).toBeGreaterThan(only ? 10 : 2000);
    const found: string[] = [];
    for (const lines of cases) {
      const local = new LocalServer({ refusesNewerFeatures });
      const { send } = local.connect();
      try {
        const replies = [...SET_UP, ...lines].flatMap((words) => send(words));
        if (!replies.some(isError) || [...local.notChecked].some(isSpecific)) continue;
      } catch (error) {
        expect(String(error)).toContain('refused: ');
        continue;
      }
      const replies: Parsed[] = [];
      for (const words of [...SET_UP, ...lines]) replies.push(await reader.call(...words));
      if (!replies.some(isError)) found.push(lines.map((words) => words.join(' ')).join('; '));
    }
    return found;
  }

  it.each([0, 1])('refuses whatever only server %i accepts', { timeout: 300_000 + 1000 * numRuns }, async (index) => {
    expect(await falseErrors(SERVERS![index]!, true)).toEqual([]);
  });

  it('notices a server that replies with errors instead', async () => {
    expect(await falseErrors(SERVERS![0]!, false, 'zrank')).toContain('zrank z1 1 WITHSCORE');
  });
});
