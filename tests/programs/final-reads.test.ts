import { describe, expect, it } from 'vitest';
import { expectHoldsAsync } from '../../host/api/testing.js';
import { ms, seconds } from '../../engine/index.js';
import { runScenario, type RunOptions, type ScenarioRun } from '../../harness/index.js';
import { inMacrotask } from '../../programs/index.js';
import { fuzzSeed } from '../../analysis/search/fuzz/fuzz-seed.js';
import { makeRepro } from '../../analysis/diagnosis/repro/repro.js';
import { runRepro } from '../../analysis/diagnosis/repro/run-repro.js';
import { writtenOut } from '../../analysis/diagnosis/shrink/explicit-plan.js';
import { printed, runPrograms, scenarioOf, type Setup } from './programs.js';

/** A store that saves its data after each request. With `LOSE`, it saves nothing. */
function store(requests: string, initial = '{}'): string {
  return `
    const fs = require('node:fs');
    const data = fs.existsSync('saved') ? JSON.parse(fs.readFileSync('saved')) : ${initial};
    const saving = (handle) => (args) => {
      const result = handle(args);
      if (process.env.LOSE === 'false') fs.writeFileSync('new', JSON.stringify(data)), fs.renameSync('new', 'saved');
      return result;
    };
    splitbrain.serve(Object.fromEntries(Object.entries({ ${requests} }).map(([name, one]) => [name, saving(one)])));`;
}

const REGISTER = 'write: ({ key, value }) => void (data[key] = value), read: ({ key }) => data[key] ?? null';
const SET = 'add: ({ key, value }) => void (data[key] ??= []).push(value), read: ({ key }) => data[key] ?? []';
const COUNTER =
  'add: ({ key, value }) => void (data[key] = (data[key] ?? 0) + value), read: ({ key }) => data[key] ?? 0';
const QUEUE =
  'enqueue: ({ key, value }) => void (data[key] ??= []).push(value), dequeue: ({ key }) => data[key]?.shift() ?? null';
const TXN = `txn: (steps) => steps.map(([f, key, value]) =>
  f === 'r' ? [f, key, data[key] ?? []] : ((data[key] ??= []).push(value), [f, key, value]))`;

const CRASH = { do: 'crash', scope: 'process', target: 'all', at: '500ms' } as const;
const update = (request: string) => ({ request, args: { key: '$key', value: '$unique' } });
const WRITE = update('write');
const KV = { consistency: 'linearizable', model: 'kv' } as const;

type Operations = NonNullable<Setup['clients']>['operations'];

/** Clients stop before a crash that lasts until the end of the run, so only final reads can see its effect. */
function setupOf(program: string, operations: Operations, setup: Setup, LOSE = true): Setup {
  const requests = ['write', 'read', 'add', 'enqueue', 'dequeue', 'txn', 'transfer'];
  return {
    define: { env: { LOSE }, requests: requests.filter((name) => program.includes(`${name}: `)) },
    clients: { count: 2, keys: 3, think: '40ms', stop: '300ms', operations },
    faults: [CRASH],
    until: '1s',
    ...setup,
  };
}

function runStore(requests: string, operations: Operations, setup: Setup, LOSE = true, options?: Partial<RunOptions>) {
  return runPrograms(store(requests), setupOf(requests, operations, setup, LOSE), options);
}

function registerScenario(setup: Setup = {}, LOSE = true) {
  return scenarioOf({ 'main.js': store(REGISTER) }, setupOf(REGISTER, [WRITE], { check: KV, ...setup }, LOSE));
}

/** Returns why the final reads were not checked: null if they were, and undefined if the run does not mention them. */
function whyNotRead({ coverage }: ScenarioRun): string | null | undefined {
  return coverage.find(({ check }) => check === 'final reads')?.reason;
}

function finalReads({ result }: ScenarioRun) {
  return result.history.filter(({ type, time }) => type === 'ok' && time > result.finalPhase!.from);
}

describe('final reads of programs', () => {
  const dequeue = { request: 'dequeue', args: { key: '$key' }, weight: 0.1 };
  it.each<[string, string, Operations, Setup['check']]>([
    ['linearizable', REGISTER, [WRITE], { consistency: 'linearizable', model: 'register' }],
    ['linearizable', REGISTER, [WRITE], KV],
    ['sequential', REGISTER, [WRITE], { consistency: 'sequential', model: 'kv' }],
    ['eventual', REGISTER, [WRITE], { consistency: 'eventual', model: 'kv' }],
    ['linearizable', SET, [update('add')], { consistency: 'linearizable', model: 'set' }],
    ['lost', SET, [update('add')], { workload: 'set-full' }],
    ['linearizable', COUNTER, [update('add')], { consistency: 'linearizable', model: 'counter' }],
    ['wrong-sum', COUNTER, [update('add')], { workload: 'pn-counter' }],
    ['out-of-bounds', COUNTER, [update('add')], { workload: 'counter-bounds' }],
    ['linearizable', QUEUE, [update('enqueue')], { consistency: 'linearizable', model: 'queue' }],
    ['lost', QUEUE, [update('enqueue'), dequeue], { workload: 'total-queue' }],
    [
      'strict-serializable',
      TXN,
      [{ request: 'txn', args: [['append', '$key', '$unique']] }],
      { isolation: 'strict-serializable' },
    ],
  ])('find a lost write (case %#: %s), and pass a correct store', async (property, requests, operations, check) => {
    const [lost, kept] = [
      await runStore(requests, operations, { check }),
      await runStore(requests, operations, { check }, false),
    ];
    expect(lost.violations[0]?.property).toBe(property);
    expect([kept.verdict, kept.stalls, whyNotRead(kept)]).toEqual(['ok', [], null]);
  });

  it('find money that a bank has lost', async () => {
    const bank = `
      transfer: ({ value: { from, to, amount } }) => {
        data[from] -= amount;
        fs.writeFileSync('saved', JSON.stringify(data));
        data[to] += amount;
      },
      read: () => data`;
    const operations = [
      { request: 'transfer', args: { value: { from: 0, to: 1, amount: 1 } } },
      { request: 'read', args: {} },
    ];
    const run = (LOSE: boolean) =>
      runPrograms(store(bank, '{ 0: 100, 1: 0 }'), setupOf(bank, operations, { check: { workload: 'bank' } }, LOSE));
    expect((await run(true)).violations[0]?.property).toBe('wrong-total');
    expect((await run(false)).verdict).toBe('ok');
  });

  it('heal every fault, inject no more, and read each written key from each node', async () => {
    const faults: Setup['faults'] = [
      { do: 'pause', target: 'n1', at: '400ms', for: '1h' },
      {
        do: 'partition',
        shape: {
          groups: [
            ['n1', 'n2'],
            ['c1', 'c2'],
          ],
        },
        at: '400ms',
      },
      { do: 'shutdown', target: 'n2', at: '900ms', for: '1h' },
      { ...CRASH, at: '1001ms' },
      { do: 'crash', target: 'subject', when: { systemCall: 'rename', from: '1s' } },
    ];
    const run = await runStore(
      REGISTER,
      [WRITE],
      { nodes: 2, faults, finalReads: { operations: [{ request: 'read', args: { key: '$key' } }] } },
      false,
    );
    expect(
      finalReads(run)
        .map(({ node, key }) => `${node} ${key as string}`)
        .sort(),
    ).toEqual(['n1 x', 'n1 y', 'n1 z', 'n2 x', 'n2 y', 'n2 z']);
    expect(run.result.struckFaults).toHaveLength(3);
    expect(run.result.virtualTime).toBeLessThan(seconds(2));
  });

  it('wait for a node that is slow to restart, although another has answered', async () => {
    const slow = `read({ key }) { if (process.uptime() < 0.5) return new Promise(() => {}); return data[key] ?? null; }`;
    const setup = {
      nodes: 2,
      faults: [{ ...CRASH, target: 'n2' }],
      finalReads: { operations: [{ request: 'read', args: { key: 'x' } }] },
    };
    const program = store(`${REGISTER}, ${slow}`);
    const run = await runPrograms(program, setupOf(REGISTER, [WRITE], setup, false));
    expect(finalReads(run).map(({ node }) => node)).toEqual(['n1', 'n2']);
  });

  it('give replicas time to converge, but no more than settle', async () => {
    const late = `${SET}, read: ({ key }) => (process.uptime() < 5 ? [] : (data[key] ?? []))`;
    const run = (check: Setup['check']) => runStore(late, [update('add')], { check }, false);
    expect((await run({ workload: 'set-full' })).verdict).toBe('ok');
    const check = { workload: 'set-full' };
    const { events } = (await run(check)).result;
    const cutShort = await runStore(late, [update('add')], { check, budget: { events: events - 50 } }, false);
    expect([cutShort.verdict, cutShort.result.finalPhase?.isOver]).toEqual(['undecided', false]);
    expect((await run({ workload: 'set-full', settle: '6s' })).verdict).toBe('ok');
    expect((await run({ workload: 'set-full', settle: '4s' })).violations[0]?.property).toBe('lost');
  });

  it('report a stall if they get no answer, and fail if the read never settles', async () => {
    const hanging = `${REGISTER}, read: () => new Promise(() => {})`;
    const run = await runStore(hanging, [WRITE], { check: KV }, false);
    expect(run.stalls).toEqual([
      { request: 'read', message: 'the final read got no answer, although all faults had healed (timed out)' },
    ]);
    expect(whyNotRead(run)).toBe('3 of 3 reads got no answer');
    const asked = await runStore(hanging, [WRITE, { request: 'read' }], { check: KV, finalReads: true }, false);
    expect(asked.violations).toMatchObject([{ property: 'strict/hang' }]);
  });

  it('say so if the client has no read, and accept an error for a key whose write was not acknowledged', async () => {
    const client = (read: string) => ({
      'main.js': '',
      'client.js': `exports.write = ({ key }) => { if (key === 'y') throw new Error('lost'); }; ${read}`,
    });
    const script = ['x', 'y'].map((key) => ({ at: 0, client: 'c1', request: 'write', args: { key, value: 1 } }));
    const setup = { define: { client: 'client.js' }, script, faults: [CRASH], check: KV, until: '1s' };
    expect(whyNotRead(await runPrograms(client(''), setup))).toBe('the request read is not implemented');
    const run = await runPrograms(
      client(`exports.read = ({ key }) => { if (key === 'y') throw new Error('404'); return 1; }`),
      setup,
    );
    expect([run.verdict, run.stalls, whyNotRead(run)]).toEqual(['ok', [], null]);
  });

  it('succeed although one client is stuck', async () => {
    const client = `
      exports.write = () => {};
      exports.read = (_, { client }) => (client === 'c1' ? new Promise(() => {}) : null);`;
    const setup = { ...setupOf('', [WRITE], { check: KV }), define: { client: 'client.js' } };
    const run = await runPrograms({ 'main.js': '', 'client.js': client }, setup);
    expect(run.violations[0]?.property).toBe('linearizable');
  });

  it('can be turned off, and the result then says whether a read followed the last fault', async () => {
    const setup = { check: KV, finalReads: false, faults: [{ ...CRASH, for: '100ms' }] };
    const operations = [WRITE, { request: 'read' }];
    const run = await runStore(REGISTER, operations, setup);
    expect([run.verdict, whyNotRead(run)]).toEqual(['ok', 'no read followed the last fault']);
    const script = [{ at: '800ms', client: 'c1', request: 'read', args: { key: 'x' } }];
    expect(whyNotRead(await runStore(REGISTER, operations, { ...setup, script }, false))).toBeUndefined();
  });

  it('do not count towards availability', async () => {
    const hanging = `${REGISTER}, read: () => new Promise(() => {})`;
    const { violations } = await runStore(hanging, [WRITE], { check: KV, availability: 1 }, false);
    expect(violations.map(({ property }) => property)).toEqual(['strict/hang']);
  });
});

describe('final reads in repros', () => {
  it('are replayed', async () => {
    const scenario = registerScenario();
    const run = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
    expect((await inMacrotask(() => runRepro(scenario, makeRepro(run, {})))).result.digest).toBe(run.result.digest);
  });

  it('are listed in an explicit plan, and are not part of its script', async () => {
    const scenario = registerScenario();
    const repro = makeRepro(await inMacrotask(() => runScenario(scenario, { seed: '1' })), {});
    const { plan } = await inMacrotask(() => writtenOut(scenario, repro));
    expect(plan.finalReads).toEqual({ operations: [{ request: 'read', args: { key: '$key' } }], target: 'leader' });
    expect(new Set(plan.script!.map(({ request }) => request))).toEqual(new Set(['write']));
    expect((await inMacrotask(() => runRepro(scenario, { ...repro, plan }))).verdict).toBe('violation');
  });

  it('are left out of the plan of a run that fails without them', async () => {
    const script = [{ at: '800ms', client: 'c1', request: 'read', args: { key: 'x' } }];
    const scenario = registerScenario({ script, faults: [{ ...CRASH, for: '100ms' }] });
    const repro = makeRepro(await inMacrotask(() => runScenario(scenario, { seed: '1' })), {});
    expect((await inMacrotask(() => writtenOut(scenario, repro))).plan.finalReads).toBe(false);
  });

  it('are made by expectHolds, also for a check of convergence', async () => {
    const setup = setupOf(SET, [update('add')], { check: { workload: 'set-full' } });
    const scenario = scenarioOf({ 'main.js': store(SET) }, setup);
    await expect(expectHoldsAsync(scenario, { seed: '1' })).rejects.toThrow('violation: lost');
  });

  it('find a lost write when fuzzing, although later writes would overwrite it', async () => {
    const setup: Setup = {
      clients: { count: 1, keys: 20, think: '10ms', operations: [WRITE] },
      faults: [],
      until: '3s',
      swarm: { families: ['crash'] },
    };
    const define = (LOSE: boolean) => ({
      env: { LOSE },
      requests: ['read', 'write'],
      crashScope: 'process' as const,
      faultModel: { disk: false, permanent: false },
    });
    const [lossy, correct] = [true, false].map((LOSE) => registerScenario({ ...setup, define: define(LOSE) }));
    const outcomes = (scenario: typeof lossy) =>
      inMacrotask(() => ['1', '2', '3', '4'].map((seed) => fuzzSeed(scenario!, seed, { settings: {} })));
    const { repro } = (await outcomes(lossy)).find((one) => one.repro?.until !== undefined)!;
    expect(repro!.until).toBeLessThan(ms(3000));
    expect((await inMacrotask(() => runRepro(lossy!, repro!))).result.digest).toBe(repro!.digest);
    expect((await outcomes(correct)).map(({ verdict, stall }) => stall ?? verdict)).toEqual(['ok', 'ok', 'ok', 'ok']);
  });

  it('find a lost write that the workload would overwrite unread', async () => {
    const outcomes = (LOSE: boolean) => {
      const define = { env: { LOSE }, requests: ['read', 'write'], crashScope: 'process' as const };
      const clients = { count: 2, keys: 1, think: '20ms', operations: [WRITE] };
      const scenario = registerScenario({
        define,
        clients,
        faults: [],
        until: '2s',
        swarm: { families: ['crash'], disk: false },
      });
      return inMacrotask(() => ['1', '2', '3'].map((seed) => fuzzSeed(scenario, seed, { settings: {} }).property));
    };
    expect(await outcomes(true)).toEqual(['linearizable', 'linearizable', 'linearizable']);
    expect(await outcomes(false)).toEqual([null, null, null]);
  });

  it('reject an unknown node, and report a role that no node has', async () => {
    const from = (nodes: string): Setup => ({ check: KV, nodes: ['web1'], finalReads: { target: { nodes } } });
    expect(() => registerScenario(from('web2'))).toThrow('finalReads.target.nodes: unknown node "web2"');
    const { result } = await runStore(REGISTER, [WRITE], from('primary'), false);
    expect(result.reportedNotChecked).toEqual([
      { check: 'final reads from primary', reason: 'no node had that name or role' },
    ]);
  });

  it('are not counted if the scenario lists reads of other keys', async () => {
    const finalReads = { operations: [{ request: 'read', args: { key: 'unused' } }] };
    const run = await runStore(REGISTER, [WRITE], { check: KV, finalReads });
    expect([run.verdict, whyNotRead(run)]).toEqual(['undecided', 'none of them reads a key that was written']);
  });
});

it("the final phase releases a program's sync from a hold that has no duration", async () => {
  const main = `const fs = require('node:fs'); const values = []; const fd = fs.openSync('log', 'a');
    splitbrain.serve({
      add: ({ value }) => new Promise((done) => fs.fsync(fd, () => done(void values.push(value)))),
      read: () => values,
    });
    setTimeout(() => fs.fsync(fd, () => console.log('synced at', Math.round(performance.now() / 1000), 's')), 1100);`;
  const run = await runPrograms(main, {
    define: { requests: ['add', 'read'] },
    until: '3s',
    clients: { count: 1, think: '200ms', operations: [{ request: 'add', args: { value: '$unique' } }] },
    check: { model: 'set', consistency: 'linearizable' },
    faults: [{ do: 'hold-syncs', target: 'n1', at: '1s' }],
  });
  expect(printed(run)).toEqual(['synced at 3 s']);
});
