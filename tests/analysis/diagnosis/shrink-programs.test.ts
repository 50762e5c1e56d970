import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ms, type Fault } from '../../../engine/index.js';
import type { Scenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { shrink, tryRepro, writtenOut, type Repro } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { likelySubset } from '../../../analysis/diagnosis/shrink/likely-subset.js';
import { withRoundTimes } from '../../../analysis/diagnosis/shrink/round-times.js';
import { scenarioOf, type Setup } from '../../programs/programs.js';

async function subsetOf(count: number, needed: readonly number[], neededMax = Infinity) {
  const weights = new Map(Array.from({ length: count }, (_, item) => [item, 1]));
  let [smallest, runs]: [readonly number[], number] = [[...weights.keys()], 0];
  await likelySubset(weights, { expected: 1, neededMax }, (kept) => {
    runs++;
    const fails = needed.every((item) => kept.includes(item));
    if (fails) smallest = kept;
    return Promise.resolve(fails);
  });
  return { smallest, runs };
}

describe('likelySubset', () => {
  test('keeps exactly the needed items', async () => {
    const property = fc.property(fc.subarray([...Array(40).keys()]), async (needed) => {
      expect((await subsetOf(40, needed)).smallest).toEqual(needed);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  test.each([0, 77, 149])('finds item %i among 150 in at most 14 runs', async (item) => {
    expect((await subsetOf(150, [item])).runs).toBeLessThanOrEqual(14);
  });

  test('gives up if too many items are needed', async () => {
    expect((await subsetOf(100, [...Array(100).keys()], 3)).runs).toBeLessThan(50);
  });
});

test('rounding widens a fault, but never shortens the recovery period of a liveness violation', () => {
  const faults: Fault[] = [{ do: 'crash', target: 'n1', at: ms(1_234), for: ms(500) }];
  const times = (keepsRecovery: boolean) =>
    withRoundTimes({ nodes: 1, faults, script: [], until: ms(2_000) }, keepsRecovery)[0]!.faults;
  expect(times(false)).toMatchObject([{ at: ms(1_000), for: ms(1_000) }]);
  expect(times(true)).toMatchObject([{ at: ms(1_200), for: ms(500) }]);
});

async function shrunkFailure(scenario: Scenario) {
  let repro: Repro | null = null;
  for (let seed = 1; repro === null && seed <= 100; seed++)
    ({ repro } = await inMacrotask(() => fuzzSeed(scenario, `${seed}`, { settings: {} })));
  const run = (one: Repro) => inMacrotask(() => tryRepro(scenario, one));
  const host = {
    run: (repros: readonly Repro[]) => Promise.all(repros.map(run)),
    writeOut: (one: Repro) => inMacrotask(() => writtenOut(scenario, one)),
    stopped: () => false,
  };
  const small = (await shrink(repro!, host, { runsMax: 5_000 }))!;
  expect((await run(small.repro)).cause).toBe((await run(repro!)).cause);
  return small;
}

test('a sender that gives up for good after two seconds of silence shrinks to one long fault in few runs', async () => {
  const files = {
    'echo.js': `const socket = require('dgram').createSocket('udp4').bind(7);
      socket.on('message', (text, { port, address }) => socket.send(text, port, address));`,
    'sender.js': `const socket = require('dgram').createSocket('udp4').bind(7);
      setInterval(() => splitbrain.mark('due'), 500);
      const sending = setInterval(() => socket.send('ping', 7, 'echo'), 500);
      const watchdog = setTimeout(() => clearInterval(sending), 2000);
      socket.on('message', () => (watchdog.refresh(), splitbrain.mark('answered')));`,
  };
  const { faults, runs, repro } = await shrunkFailure(
    scenarioOf(files, {
      nodes: ['echo', 'sender'],
      define: { programs: { echo: 'echo.js', sender: 'sender.js' } },
      properties: [{ property: 'leadsTo', when: { mark: 'due' }, then: { mark: 'answered' }, within: '2s' }],
      swarm: { families: ['partition', 'link'] },
    }),
  );
  expect(faults).toBe(1);
  expect(repro.plan!.faults![0]!.for).toBeGreaterThan(ms(1_000));
  expect(runs).toBeLessThan(42);
});

test('a failure that depends on every latency keeps its seed, without the long search', async () => {
  const files = {
    'echo.js': `const socket = require('dgram').createSocket('udp4').bind(7);
      socket.on('message', (text, { port, address }) => socket.send(text, port, address));`,
    'sender.js': `const socket = require('dgram').createSocket('udp4').bind(7);
      const times = new Set();
      let [sentAt, replies] = [0, 0];
      const ping = () => ((sentAt = performance.now()), socket.send('ping', 7, 'echo'));
      socket.on('message', () => {
        times.add(Math.round((performance.now() - sentAt) * 1000));
        if (++replies < 30) ping();
        else if (times.size === replies) throw new Error('no two round trips were equal');
      });
      setTimeout(ping, 9000);`,
  };
  const { runs, repro } = await shrunkFailure(
    scenarioOf(files, {
      nodes: ['echo', 'sender'],
      define: { programs: { echo: 'echo.js', sender: 'sender.js' } },
      swarm: { families: ['pause'] },
    }),
  );
  expect(repro).toMatchObject({ plan: { faults: [] } });
  expect(repro.overrides).toBeUndefined();
  expect(runs).toBeLessThan(80);
});

test('shrinking removes the nodes of a library that the failure does not need', async () => {
  // A node that hears from any other takes itself for the leader, so two nodes are enough.
  const main = `let role = 'candidate';
splitbrain.onMessage(() => void (role = 'leader'));
splitbrain.expose(() => ({ role, term: 1 }));
for (const peer of splitbrain.peers) splitbrain.send(peer, { type: 'Hello' });`;
  const scenario = scenarioOf({ 'main.js': main }, { nodes: 5, define: { library: true, consensus: ['election'] } });
  const { repro } = await shrunkFailure(scenario);
  expect(repro.plan).toMatchObject({ nodes: 2 });
});

describe('a shrunk repro of a program that empties its file in place', () => {
  const saving = (save: string) => ({
    'main.js': `const fs = require('fs');
      if (fs.existsSync('saved') && fs.readFileSync('value', 'utf8') === '') throw new Error('the value is lost');
      setInterval(() => { ${save}; fs.mkdirSync('saved', { recursive: true }) }, 100);`,
  });
  const broken = saving("fs.writeFileSync('value', 'x')");
  const fixed = saving("fs.writeFileSync('new', 'x'); fs.renameSync('new', 'value')");
  const powerCut = { do: 'crash', scope: 'machine', target: 'n1', when: { systemCall: 'write', nth: 3 }, for: '20ms' };

  test.each([
    ['a denial', { swarm: { tolerates: { lostWrites: false } } }],
    ['a disk of its own', { disk: { loseUnsynced: false } }],
  ])('loses no write in a scenario with %s', async (_, limit) => {
    const setup = { until: '2s', faults: [powerCut], ...limit, swarm: { families: ['crash'], ...limit.swarm } };
    const { repro } = await shrunkFailure(scenarioOf(broken, setup as Setup));
    const correct = scenarioOf(fixed, setup as Setup);
    for (let seed = 1; seed <= 20; seed++) {
      const varied = { ...repro, seed: String(seed), overrides: {}, others: undefined };
      expect((await inMacrotask(() => tryRepro(correct, varied))).cause).toBeNull();
    }
  });
});
