import { describe, expect, it } from 'vitest';
import { expectNoFailure } from '../../../host/api/testing.js';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import { runScenario } from '../../../harness/index.js';
import { NIGHTLY } from '../../optional.js';
import { campaign, fuzz, lossOf, relay, restartOf, run, scenarioOf, seeds, shop, shrunk } from './systems.js';

describe('a service that needs a node which stays down', () => {
  const needsAll = relay((node) => [...node.peers, node.id]);

  it.each([
    ['without retries', {}],
    ['with retries', { clients: { retry: true } }],
    ['although final reads revive the node', { finalReads: { operations: [{ request: 'read' }] } }],
  ])('is stuck in every seed, whatever was in flight, %s', (_, more) => {
    for (const seed of seeds(8))
      expect(run(needsAll, { faults: [lossOf('n3')], ...more }, seed).violations).toMatchObject([
        {
          property: 'progress',
          cause: 'stuck',
          diagnosis: expect.stringMatching(/^service is stuck.*while n3 is down$/),
        },
      ]);
  });
});

describe('the recovery period', () => {
  const slow = defineProtocol({
    name: 'slow',
    onRequest: { read: (node, { ref }) => node.setTimer('done', ms(60), ref, String(ref)) },
    onTimer: { done: (node, ref) => node.reply(ref, null) },
  });
  const clients = { count: 1, operations: [{ request: 'read' }] };

  it("begins after the fuzzer's impatient clients", () => {
    const opening = { until: ms(1700), timeout: ms(47) };
    expect(runScenario(scenarioOf(slow, { clients }), { seed: '1', clients: { opening } }).violations).toEqual([]);
  });

  it('counts the retry of an earlier operation', () => {
    const once = { ...clients, start: '1100ms', think: 0, operationsMax: 1, retry: true, timeout: '2s' };
    expect(run(slow, { nodes: 1, clients: once, faults: [restartOf('n1')] }).verdict).toBe('ok');
  });
});

describe.each([
  ['a kind of request', '*', 2, /^write was not served after .*locked/],
  ['a key', 'y', 2, /^write of key y was not served .*locked/],
  ['one of many keys', 'k7', 20, /^write of key k7 was not served .*locked/],
])('%s', (_, lockedKey, keys, message) => {
  const locked = { nodes: 1, clocks: true, options: { lockedKey }, clients: { keys }, faults: [restartOf('n1')] };

  it('that is stuck fails a run', () => {
    const failed = { violations: [{ property: 'progress/stuck', message: expect.stringMatching(message) }] };
    expect(run(shop, locked)).toMatchObject(failed);
  });

  it('that is stuck fails a campaign, with a repro that the fix passes', () => {
    const outcome = fuzz(shop, locked);
    expect(outcome).toMatchObject({ property: 'progress/stuck', message: expect.stringMatching(message) });
    expect(runRepro(scenarioOf(shop, locked), outcome.repro).violations[0].property).toBe('progress/stuck');
    expect(runRepro(scenarioOf(shop, { ...locked, options: {} }), outcome.repro).verdict).toBe('ok');
  });

  it('does not fail if a lease without a timer frees it late', () => {
    expect(fuzz(shop, { ...locked, options: { lockedKey, leaseS: 60 } }).verdict).toBe('ok');
  });
});

describe('a stuck key', () => {
  const locked = { nodes: 1, options: { lockedKey: 'y' }, clients: { keys: 2 }, swarm: { families: ['crash'] } };

  it('keeps a run from ending early, and fails a test', async () => {
    await expect(async () => expectNoFailure(scenarioOf(shop, locked), { seeds: 3 })).rejects.toThrow(/key y/);
  });

  it("has the scenario's own name for the failure if that is strict", () => {
    expect(fuzz(shop, { ...locked, strict: true }).property).toBe('strict/stall');
  });
});

describe('an outage that is part of the design', () => {
  it('does not fail if an item sells out, and does not prolong the walks', () => {
    const walks = (stock) => campaign(scenarioOf(shop, { options: { stock }, swarm: { strategies: 'walk' } }), 6);
    const eventsOf = (outcomes) => outcomes.reduce((sum, { events }) => sum + events, 0);
    const soldOut = fuzz(shop, { nodes: 1, options: { stock: 40 }, faults: [restartOf('n1')] });
    expect([soldOut.verdict, soldOut.warnings[0].message]).toEqual([
      'ok',
      expect.stringMatching(/also refused without faults$/),
    ]);
    expect(eventsOf(walks(1))).toBeLessThan(1.3 * eventsOf(walks(1e6)));
  });

  describe.each([
    ['a shard', relay((_, __, key) => [{ x: 'n1', y: 'n2', z: 'n3' }[key]])],
    ['a store that writes to all', relay((node, request) => (request === 'write' ? node.peers : []))],
  ])('of %s', (_, protocol) => {
    const clients = { keys: 3, target: 'random' };
    const down = { clients, faults: [lossOf('n3')] };

    it('passes, and names the limit', () => {
      const { verdict, checks } = fuzz(protocol, down);
      expect([verdict, checks]).toEqual([
        'ok',
        expect.arrayContaining([expect.objectContaining({ check: 'partial outages' })]),
      ]);
    });

    it('passes although its only client spends the whole limit waiting', () => {
      const patient = {
        clients: { ...clients, count: 1, timeout: '600ms' },
        swarm: { strategies: 'walk', endings: ['crash'] },
      };
      expect(campaign(scenarioOf(protocol, patient), 12).flatMap(({ message }) => message ?? [])).toEqual([]);
    });

    it('fails if the scenario claims otherwise, also when shrunk', async () => {
      const claimed = { ...down, swarm: { permanent: true, strategies: 'as-written' } };
      const repro = await shrunk(scenarioOf(protocol, claimed), fuzz(protocol, claimed).repro);
      expect(repro.plan).toBeDefined();
      expect(runRepro(scenarioOf(protocol, claimed), repro).violations[0].property).toBe('progress/stuck');
    });
  });
});

it('a stuck service is not shrunk to a late one', async () => {
  /** Is silent for 2 s after its first restart, and for good after its second. */
  const tiring = defineProtocol({
    name: 'tiring',
    durable: () => ({ starts: 0 }),
    volatile: () => ({ isReady: false }),
    onStart(node) {
      if (node.durable.starts < 2) node.setTimer('ready', ms(2000 * node.durable.starts++));
    },
    onTimer: { ready: (node) => void (node.volatile.isReady = true) },
    onRequest: { read: (node, { ref }) => void (node.volatile.isReady && node.reply(ref, null)) },
  });
  const faults = [restartOf('n1'), { ...restartOf('n1'), at: '2s' }];
  const twice = { nodes: 1, faults, clients: { operations: [{ request: 'read' }] } };
  const repro = await shrunk(scenarioOf(tiring, twice), fuzz(tiring, twice).repro);
  expect(runRepro(scenarioOf(tiring, twice), repro).violations[0].cause).toBe('stuck');
});

it.each([
  ['service', ['read', 'write']],
  ['kind of request', ['write']],
])('a stuck %s is not shrunk to one that is served only near the end of the budget', NIGHTLY, async (_, blocked) => {
  // No timer announces the end of the first outage, so a brief continuation takes it for permanent.
  const outages = [0, seconds(120), Infinity];
  const serve =
    (request) =>
    (node, { ref }) => {
      const isBlocked = blocked.includes(request) && node.monotonic() < outages[node.durable.restarts];
      if (!isBlocked) node.reply(ref, null);
    };
  const tiring = defineProtocol({
    name: 'tiring',
    durable: () => ({ restarts: -1 }),
    onStart(node) {
      node.durable.restarts++;
      node.setTimer('tick', ms(20));
    },
    onTimer: { tick: (node) => node.setTimer('tick', ms(20)) },
    onRequest: { read: serve('read'), write: serve('write') },
  });
  const twice = { nodes: 1, clocks: true, faults: [restartOf('n1'), { ...restartOf('n1'), at: '2s' }] };
  const found = fuzz(tiring, twice);
  const repro = await shrunk(scenarioOf(tiring, twice), found.repro);
  expect(repro.plan.faults).toHaveLength(2);
  expect(runRepro(scenarioOf(tiring, twice), repro).violations[0].cause).toBe(found.cause);
});

it('a continuation is the same whether or not the choices of its run are recorded', () => {
  const onlyLiveness = { warnings: false, failsIfStuck: true };
  const lastArrivals = (choices) => {
    const times = [];
    const silent = defineProtocol({
      name: 'silent',
      onRequest: { read: (node) => node.broadcast({ type: 'Ask' }), write() {} },
      onMessage: { Ask: (node) => void times.push(node.monotonic()) },
    });
    runScenario(scenarioOf(silent, { faults: [lossOf('n3')] }), { seed: '1', choices, ...onlyLiveness });
    return times.slice(-10);
  };
  expect(lastArrivals({})).toHaveLength(10);
  expect(lastArrivals({ record: true })).toEqual(lastArrivals({}));
});
