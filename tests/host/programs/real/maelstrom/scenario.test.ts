import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { maelstromScenario, type MaelstromOptions, type MaelstromWorkload } from '../../../../../host/index.js';
import { inMacrotask } from '../../../../../programs/index.js';
import { parseExactly, stringifyExactly } from '../../../../../programs/services/maelstrom/exact-json.js';
import { topologyOf } from '../../../../../programs/services/maelstrom/topology.js';
import { runScenario, withSettings, type RunOptions, type Settings } from '../../../../../harness/index.js';
import { drawSwarm } from '../../../../../analysis/search/strategies/draw-swarm.js';
import { choicesByKey } from '../../../../../analysis/diagnosis/repro/repro-of-trace.js';
import { folderWith, printed } from '../../../../programs/programs.js';

type Options = Partial<MaelstromOptions>;

const SHORT = { base: import.meta.url, nodeCount: 3, timeLimit: 2, rate: 20 };
const BROADCAST = { workload: 'broadcast', bin: '../../../../../examples/maelstrom-broadcast.mjs' } as const;

function run(options: Options, more: Partial<RunOptions> = {}, settings: Settings = {}) {
  const scenario = withSettings(maelstromScenario({ ...SHORT, bin: 'store-node.cjs', ...options }), settings);
  return inMacrotask(() => runScenario(scenario, { seed: '1', ...more }));
}

function runStore(workload: MaelstromWorkload, store: string, options: Options = {}, more: Partial<RunOptions> = {}) {
  return run({ workload, args: [workload, store], ...options }, more);
}

/** Runs a node that answers `init`, and executes `code` for every other message. */
function runNode(code: string, options: Options = {}, init = 'reply()') {
  const text = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const send = (to, content) => console.log(JSON.stringify({ src: dest, dest: to, body: content }));
    const reply = (fields) => send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields });
    if (body.type === 'init') { ${init} } else { ${code} }
  });`;
  const bin = join(folderWith({ 'node.js': text }), 'node.js');
  return run({ workload: 'echo', nodeCount: 1, timeLimit: 1, ...options, bin }, { trace: 'events' });
}

describe('workloads', () => {
  it.each<[MaelstromWorkload, string, string]>([
    ['echo', 'local', 'wrong-echo'],
    ['unique-ids', 'local', 'linearizable'],
    ['broadcast', 'local', 'lost'],
    ['g-set', 'lww-kv', 'lost'],
    ['g-counter', 'lww-kv', 'wrong-sum'],
    ['pn-counter', 'local', 'wrong-sum'],
    ['lin-kv', 'seq-kv', 'linearizable'],
    ['txn-list-append', 'seq-kv', 'strict-serializable'],
    ['txn-rw-register', 'lww-kv', 'strict-serializable'],
    ['kafka', 'lww-kv', 'inconsistent-offsets'],
  ])('%s passes on lin-kv despite partitions, and fails on %s', async (workload, store, property) => {
    const correct = await runStore(workload, 'lin-kv', { nemesis: ['partition'], nemesisInterval: 0.5 });
    expect([correct.verdict, correct.undecided, correct.result.strikes]).toEqual(['ok', null, [1, 1]]);
    expect(correct.result.history.filter(({ type }) => type === 'info')).toEqual([]);
    expect((await runStore(workload, store)).violations.map((one) => one.property)).toContain(property);
  });

  it('checks the isolation level that is asked for: seq-kv is stale, but serializable', async () => {
    const consistencyModels = ['read-committed', 'serializable'];
    const { verdict, coverage } = await runStore('txn-list-append', 'seq-kv', { consistencyModels });
    expect([verdict, coverage[0]!.check]).toEqual(['ok', 'serializable']);
  });

  it.each(['seq-kv', 'lww-kv'])('%s is linearizable with default choices', async (store) => {
    const { choices } = (await runStore('lin-kv', store, {}, { choices: { record: true } })).result;
    const overrides = new Map(Object.entries(choicesByKey(choices!)).filter(([key]) => !key.includes('-kv.')));
    expect((await runStore('lin-kv', store)).verdict).toBe('violation');
    expect((await runStore('lin-kv', store, {}, { choices: { overrides, missing: 'default' } })).verdict).toBe('ok');
  });

  it('gives one digest, traced or not', async () => {
    const [plain, traced] = [
      await runStore('kafka', 'lin-kv'),
      await runStore('kafka', 'lin-kv', {}, { trace: 'states', executionMode: 'recorded' }),
    ];
    expect(traced.result.digest).toBe(plain.result.digest);
  });
});

describe('partitions', () => {
  const nemesis = ['partition'] as const;

  it('make the example lose messages, unless it retries', async () => {
    expect((await run({ ...BROADCAST, nemesis })).violations[0]!.property).toBe('lost');
    expect((await run({ ...BROADCAST, nemesis, args: ['retry'] })).verdict).toBe('ok');
  });

  it('that never end leave the final reads unchecked', async () => {
    const faults = JSON.stringify([{ do: 'partition', shape: { isolate: 'n0' }, at: 0 }]);
    expect((await run({ ...BROADCAST, args: ['retry'] }, {}, { faults })).verdict).toBe('undecided');
  });

  it('of the fuzzer never cut off a service', async () => {
    const options = { workload: 'unique-ids', args: ['unique-ids', 'lin-kv'], availability: 'total' } as const;
    const scenario = maelstromScenario({ ...SHORT, bin: 'store-node.cjs', ...options });
    let injected = 0;
    for (const seed of '12345678') {
      const { verdict, result } = await run(options, { seed, ...drawSwarm(scenario, seed).added });
      expect([verdict, result.statistics.dropped]).toEqual(['ok', 0]);
      injected += result.struckFaults.length;
    }
    expect(injected).toBeGreaterThan(8);
  });
});

describe('the protocol', () => {
  it('tells a node its name and its peers, but not the services', async () => {
    const started = await runNode('', { nodeCount: 2, rate: 0 }, 'console.error(line); reply()');
    expect(JSON.parse(printed(started, 'n1')[0]!)).toEqual({
      src: 'c0',
      dest: 'n1',
      body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n0', 'n1'] },
    });
  });

  it.each([
    [11, 'fail'],
    [30, 'fail'],
    [0, 'info'],
    [13, 'info'],
    [1000, 'info'],
  ])('records a write with error %i as %s, and a read as fail', async (code, outcome) => {
    const { history } = (await runNode(`reply({ type: 'error', code: ${code} })`, { workload: 'g-set' })).result;
    const outcomes = new Set(history.filter(({ type }) => type !== 'invoke').map(({ f, type }) => `${f} ${type}`));
    expect(outcomes).toEqual(new Set([`add ${outcome}`, 'read fail']));
  });

  it.each([
    [
      'console.log("hello")',
      'n0 wrote a line that is not JSON (logs belong on stderr); line 2 of its stdout is: hello',
    ],
    ['console.log("[]")', 'not a message'],
    ['send("n7", {})', 'a message to the unknown node "n7"'],
    ['reply()', 'expected a value in "echo"'],
    ['reply({ type: "pong" })', 'expected "type": "echo_ok" or "error"'],
    ['reply({ in_reply_to: undefined })', 'without a number in "in_reply_to"'],
    ['process.exit(0)', 'n0 exited with status 0'],
    ['', 'no-echo: operation 0'],
  ])('reports a node that answers with %j', async (code, message) => {
    expect((await runNode(code)).violations[0]!.message).toContain(message);
  });

  it.each([
    ['', 'n0 did not answer init within 10 s'],
    ['process.stdout.write("{}")', 'lacks a final line break: {}'],
    ['reply({ in_reply_to: 7 })', 'a reply to init without "type": "init_ok" and "in_reply_to": 1'],
  ])('reports a node that starts with %j', async (init, message) => {
    expect((await runNode('', {}, init)).violations[0]!.message).toContain(message);
  });

  it('lets a node forward a request under the name of its client', async () => {
    const code = `if (dest === 'n0') reply({ echo: body.echo }); else console.log(JSON.stringify({ src, dest: 'n0', body }))`;
    expect((await runNode(code, { nodeCount: 2 })).verdict).toBe('ok');
  });

  it('keeps 64-bit integers exact', async () => {
    const line = '{"id":18446744073709551615,"text":"18446744073709551615","small":-1,"float":1.2345678901234567}';
    expect(stringifyExactly(parseExactly(line))).toBe(line);
    const code = `console.log('{"src":"n0","dest":"c1","body":{"type":"generate_ok","in_reply_to":' + body.msg_id + ',"id":' + (2n ** 63n + BigInt(body.msg_id)) + '}}')`;
    expect((await runNode(code, { workload: 'unique-ids' })).verdict).toBe('ok');
  });

  it('keeps at most --concurrency operations open', async () => {
    const slow = 'setTimeout(() => reply({ echo: body.echo }), 250)';
    const { history } = (await runNode(slow, { rate: 1000, concurrency: '2n' })).result;
    expect(history.filter(({ type }) => type === 'ok')).toHaveLength(8);
  });

  it('requires the availability that is asked for', async () => {
    const flaky = `reply(body.msg_id % 4 === 0 ? { type: 'error', code: 11 } : { id: body.msg_id })`;
    expect((await runNode(flaky, { workload: 'unique-ids', availability: 0.7 })).verdict).toBe('ok');
    const { violations } = await runNode(flaky, { workload: 'unique-ids', availability: 'total' });
    expect(violations[0]!.message).toMatch(/but 100 % must; the first to fail was a generate: temporarily-unavailable/);
  });

  it('lays out topologies', () => {
    const nodes = ['a', 'b', 'c', 'd', 'e'];
    const shown = (name: Parameters<typeof topologyOf>[0]): string =>
      Object.values(topologyOf(name, nodes))
        .map((neighbours) => neighbours.join(''))
        .join(' ');
    expect([shown('grid'), shown('line'), shown('tree2'), shown('tree4'), shown('total')]).toEqual([
      'db eca b ae bd',
      'b ac bd ce d',
      'bc ade a b b',
      'bcde a a a a',
      'bcde acde abde abce abcd',
    ]);
  });
});

it.each<[object, string]>([
  [{ workload: 'gset' }, 'workload: expected one of echo, '],
  [{ timelimit: 1 }, 'unknown option "timelimit"'],
  [{ nodes: ['n1', 'lin-kv'] }, 'nodes: expected a name such as n1'],
  [{ concurrency: '1001n' }, 'concurrency: expected at most 1000 clients, got 3003'],
  [{ consistencyModels: ['causal', 'serializable'] }, 'expected one level that implies all the others'],
  [{ bin: 'missing.js' }, 'missing.js: no such file'],
  [{ bin: '/bin/sh' }, 'it is not JavaScript or TypeScript'],
])('maelstromScenario rejects %j', (options, message) => {
  expect(() => maelstromScenario({ ...SHORT, bin: 'store-node.cjs', ...options })).toThrow(message);
});

describe('a slow setup', () => {
  const slowNode = (delayMs: number): Options => {
    const text = `process.stdin.once('data', () => setTimeout(() =>
      console.log('{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'), ${delayMs})).on('data', () => {});`;
    return { nodeCount: 1, bin: join(folderWith({ 'node.js': text }), 'node.js') };
  };

  it('is reported if the run ends before its deadline', async () => {
    const { result } = await run(slowNode(60_000), {}, { until: '3s' });
    expect(result.reportedNotChecked).toEqual([
      { check: 'early requests to n0', reason: 'they waited for its answer to init' },
    ]);
  });

  it('is no violation if the node was paused', async () => {
    const faults = JSON.stringify([{ do: 'pause', target: 'n0', at: '1s', for: '11s' }]);
    expect((await run(slowNode(13_000), {}, { until: '15s', faults })).violations).toEqual([]);
  });
});
