import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, ms } from '../../../engine/index.js';
import { defineScenario, runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { densePlan } from '../../../analysis/search/strategies/dense/dense-plan.js';
import { checksReport } from '../../../analysis/report/json/checks-report.js';
import { campaignGaps } from '../../../analysis/search/fuzz/campaign-gaps.js';
import { mergedTally, TallySum, type CampaignTally } from '../../../analysis/search/fuzz/campaign-tally.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { storeScenario } from '../../harness/small-store.js';

interface Counter {
  durable: { count: number };
  requests: { add: { args: object; result: number }; refuse: { args: object; result: null } };
}

const counter = defineProtocol<Counter>({
  name: 'counter',
  durable: () => ({ count: 0 }),
  onRequest: {
    add: (node, { ref }) => node.reply(ref, ++node.durable.count),
    refuse: (node, { ref }) => node.fail(ref, 'never'),
  },
});

function counting(fields: object): Scenario {
  const clients = { count: 2, operations: [{ request: 'add' }], target: 'random', think: '1ms' };
  const about = { name: 'counter', summary: 'A counter.', protocol: counter, nodes: 2, until: '300ms' };
  return defineScenario({ ...about, clients, swarm: { strategies: 'as-written' }, ...fields } as never);
}

function tallyOf(scenario: Scenario, seeds: readonly number[]): CampaignTally {
  const sum = new TallySum();
  for (const seed of seeds) sum.take(fuzzSeed(scenario, String(seed), { settings: {} }));
  return sum.tally();
}

function gapsOf(scenario: Scenario, runs = 2): Record<string, string> {
  const seeds = Array.from({ length: runs }, (_, i) => i + 1);
  return Object.fromEntries(campaignGaps(tallyOf(scenario, seeds), []).map(({ check, reason }) => [check, reason]));
}

const crash = { do: 'crash', target: 'n1', at: '50ms' };
const add = { client: 'c1', request: 'add', args: { id: 1 }, target: 'n1' };

describe('the reach of a campaign', () => {
  it('lists what a scenario without faults leaves out, with requests first', () => {
    expect(Object.entries(gapsOf(counting({})))).toEqual([
      ['requests', 'no client sent refuse'],
      ['faults', 'no clock, crash, link, partition, pause or slow fault was injected'],
      ['errors', 'no request failed'],
      ['retries', 'no request was sent again after a fault'],
      ['larger scale', 'at most 2 servers, 2 clients and 2 overlapping requests in one run'],
    ]);
  });

  it('says first that only invariants were checked, and no replies', () => {
    const invariants = [{ name: 'True', says: 'Always holds.', memory: () => null, afterStep: () => null }];
    const protocol = { ...counter, invariants };
    expect(Object.keys(gapsOf(counting({ protocol })))[0]).toBe('replies');
    const check = { consistency: 'linearizable', model: 'counter', leaveOut: ['add'], requireInput: false };
    expect(gapsOf(counting({ protocol, check }))).not.toHaveProperty('replies');
  });

  it('lists a variant of a fault that was injected after the other gaps', () => {
    const gaps = gapsOf(counting({ faults: [{ do: 'pause', target: 'n1', at: '50ms', for: '10ms' }] }));
    expect(gaps['faults']).toBe('no clock, crash, link or partition fault was injected');
    expect(Object.entries(gaps).at(-2)).toEqual(['rare faults', 'no slow fault was injected (see swarm.kinds)']);
  });

  it('names a request that never succeeded', () => {
    const clients = { count: 1, operations: [{ request: 'add' }, { request: 'refuse' }], think: '1ms' };
    const gaps = gapsOf(counting({ clients, nodes: 1 }));
    expect(gaps['successful requests']).toBe('refuse never succeeded');
    expect(gaps['larger scale']).toBe('only one server; only one client; no requests overlapped');
    expect(gaps).not.toHaveProperty('errors');
  });

  it.each([
    ['its duration', [{ ...crash, for: '10ms' }]],
    ['a restart', [crash, { do: 'restart', target: 'n1', at: '60ms' }]],
  ])('does not count a crash as permanent if %s ends it', (_, faults) => {
    const gaps = gapsOf(counting({ faults }));
    expect(gaps).toMatchObject({ 'permanent faults': 'no crash was permanent', restarts: 'no restart of n2 happened' });
    expect(gaps['faults']).not.toContain('crash');
  });

  it('says that a crashed node never came back', () => {
    const gaps = gapsOf(counting({ faults: [crash] }));
    expect(gaps).toMatchObject({ 'ends of faults': 'no crash fault ended', restarts: 'no node restarted' });
    expect(gaps).not.toHaveProperty('permanent faults');
  });

  it('notices whether a request followed the fault, and whether it repeated an earlier one', () => {
    const faults = [{ ...crash, for: '10ms' }];
    const scripted = (...later: object[]) =>
      gapsOf(counting({ clients: undefined, faults, script: [{ ...add, at: '1ms' }, ...later] }));
    expect(scripted()['requests after a fault']).toBe('no request succeeded after a fault');
    const another = scripted({ ...add, args: { id: 2 }, at: '100ms' });
    expect([another['requests after a fault'], another['retries']]).toEqual([undefined, expect.any(String)]);
    expect(another['larger scale']).toContain('only one server answered');
    expect(scripted({ ...add, at: '100ms' })).not.toHaveProperty('retries');
  });

  it("counts a client's retry only if one happened", () => {
    const retrying = (faults: object[]) =>
      gapsOf(withSettings(counting({ faults }), { 'clients.retry': 'true', 'clients.attemptTimeout': '30ms' }));
    expect(retrying([])).toHaveProperty('retries');
    expect(retrying([{ ...crash, for: '100ms' }])).not.toHaveProperty('retries');
  });

  it('is the same for shards in any order', () => {
    const scenario = counting({ nodes: 3, swarm: {} });
    const shards = [tallyOf(scenario, [2, 4, 6]), tallyOf(scenario, [1, 3, 5])];
    const whole = tallyOf(scenario, [1, 2, 3, 4, 5, 6]);
    expect(JSON.stringify(mergedTally(shards, Number).reach)).toBe(JSON.stringify(whole.reach));
    expect(shards[0]!.reach!.done).not.toEqual(shards[1]!.reach!.done);
  });

  it('says how many runs an earlier release made without recording it', () => {
    const { reach: _, ...old } = tallyOf(counting({}), [1, 2]);
    const resumed = mergedTally([old, tallyOf(counting({}), [3])], Number);
    expect(campaignGaps(resumed, []).at(-1)!.reason).toMatch(/^2 of 3 runs did not record it/);
    expect(campaignGaps(old, [])[0]).toEqual({ check: 'handlers', reason: 'no run called onRequest.refuse' });
  });
});

describe('updates on which no result depends', () => {
  const generated = (operations: object[], check: object, kind = 'register'): Scenario =>
    storeScenario([], { clients: { count: 1, think: '5ms', operations }, check, options: { kind } });
  const read = { request: 'read', args: { key: 'x' } };
  const update = (request: string, value: unknown, key = 'x'): object => ({ request, args: { key, value } });
  const model = (name: string): object => ({ consistency: 'linearizable', model: name });
  const effectsOf = (scenario: Scenario): unknown[] => [gapsOf(scenario)['effects'], gapsOf(scenario)['later updates']];

  it('include every write after the first, if all have one value', () => {
    const later = expect.stringMatching(/^no result depended on any write after the first of its key/);
    expect(effectsOf(generated([read, update('write', 1)], model('kv')))).toEqual([undefined, later]);
  });

  it('include a remove that never names a member', () => {
    const operations = [read, update('add', '$unique'), update('remove', '$unique')];
    const effects = expect.stringMatching(/^no result depended on an update by remove /);
    expect(effectsOf(generated(operations, model('set'), 'list'))).toEqual([effects, undefined]);
  });

  it('include a compare-and-set that never matches', () => {
    const cas = (from: unknown): object => ({ request: 'cas', args: { key: 'x', from, to: '$unique' } });
    const gapWith = (from: unknown) => gapsOf(generated([read, update('write', '$unique'), cas(from)], model('kv')));
    expect(gapWith(0)['effects']).toMatch(/^no result depended on an update by cas /);
    expect(gapWith('$seen')).not.toHaveProperty('effects');
  });

  it.each([
    ['kv', 'register', [read, update('write', '$unique')]],
    ['counter', 'counter', [read, update('add', 1)]],
    [
      'queue',
      'list',
      [
        { ...update('enqueue', '$unique'), weight: 5 },
        { ...read, request: 'dequeue' },
      ],
    ],
    ['unique-ids', 'register', [{ request: 'generate', args: {} }]],
  ])('do not occur in a usual workload for %s', (name, kind, operations) => {
    expect(effectsOf(generated(operations, model(name), kind))).toEqual([undefined, undefined]);
  });
});

it('names the forms of transaction that a workload lacks', () => {
  const gapWith = (...transactions: string[][]): string | undefined => {
    const step = ([f, key]: string): unknown[] => [f, key, f === 'w' ? '$unique' : null];
    const operations = transactions.map((steps) => ({ request: 'txn', args: steps.map(step) }));
    const fields = { clients: { count: 1, think: '5ms', operations }, check: { isolation: 'serializable' } };
    return gapsOf(storeScenario([], fields))['transactions'];
  };
  expect(gapWith(['rx', 'wx'])).toMatch(
    /^no transaction read two keys, wrote one key and only read another or wrote two keys /,
  );
  expect(gapWith(['rx', 'ry'], ['rx', 'wx', 'wy'])).toMatch(/^no transaction wrote one key and only read another \(/);
  expect(gapWith(['rx', 'ry', 'wx'], ['wx', 'wy'])).toBeUndefined();
});

it('a single run names its gaps in one entry', () => {
  const { notChecked } = checksReport(runScenario(counting({ nodes: 1 }), { seed: '1' }));
  const reason = /^no client sent refuse; no clock, crash, .* was injected; .*; only one server$/;
  expect(notChecked).toContainEqual({ check: 'reach', reason: expect.stringMatching(reason) });
});

interface Members {
  volatile: { alive: Set<string> };
  messages: { Beat: object };
  timers: { beat: void; silent: string };
  requests: { ping: { args: object; result: null } };
  bugs: 'never-removes';
}

const members = defineProtocol<Members>({
  name: 'members',
  volatile: () => ({ alive: new Set() }),
  bugs: { 'never-removes': { summary: 'A silent node stays in the list.', property: 'Completeness' } },
  onStart: (node) => node.setTimer('beat', ms(100)),
  onTimer: {
    beat(node) {
      node.broadcast({ type: 'Beat' });
      node.setTimer('beat', ms(100));
    },
    silent: (node, peer) => void (node.bug('never-removes') || node.volatile.alive.delete(peer)),
  },
  onMessage: {
    Beat(node, _, from) {
      node.volatile.alive.add(from);
      node.setTimer('silent', ms(300), from, from);
    },
  },
  onRequest: { ping: (node, { ref }) => node.reply(ref, null) },
  invariants: [
    invariant({
      name: 'Completeness',
      says: 'In the end, no running node lists one that is down.',
      memory: () => null,
      afterStep: () => null,
      atEnd(_, { nodes }) {
        const down = nodes.filter(({ up }) => !up);
        const wrong = nodes.find(({ up, volatile }) => up && down.some(({ id }) => volatile.alive.has(id)));
        return wrong && `${wrong.id} lists a node that is down`;
      },
    }),
  ],
});

describe('a failure detector that never detects', () => {
  const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1);
  const detecting = (fields: object): Scenario =>
    defineScenario({ protocol: members, name: 'members', summary: 'Heartbeats.', nodes: 3, until: '4s', ...fields });
  const clients = { count: 2, operations: [{ request: 'ping' }], target: 'random' };

  it.each([
    ['no clients', { swarm: { permanent: true } }],
    ['no clients and the default swarm', { swarm: {} }],
    ['clients', { swarm: { permanent: true }, clients }],
    ['clients and a progress limit', { swarm: { permanent: true }, clients, progress: '1s' }],
  ])('is found with %s', (_, fields) => {
    expect(tallyOf(detecting({ ...fields, bug: 'never-removes' }), SEEDS).failures[0]?.property).toBe('Completeness');
    expect(tallyOf(detecting(fields), SEEDS).failures).toEqual([]);
  });

  it('also loses a node of a healthy, settled cluster in some seeds', () => {
    const plans = SEEDS.map((seed) => densePlan(detecting({ swarm: {} }), String(seed)).added.faults ?? []);
    const lone = plans.filter((faults) => faults.length === 1 && faults[0]!.do === 'crash' && !('for' in faults[0]!));
    expect(lone.length).toBeGreaterThanOrEqual(3);
    for (const [fault] of lone) expect(fault!.at).toBeGreaterThanOrEqual(ms(800));
  });

  it('passes without permanent outages, and says why', () => {
    const scenario = detecting({ swarm: { permanent: false }, bug: 'never-removes' });
    expect(gapsOf(scenario, SEEDS.length)['permanent faults']).toBe('no crash was permanent');
  });
});
