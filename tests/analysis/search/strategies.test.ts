import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { expectNoFailure } from '../../../host/api/testing.js';
import { familyOf } from '../../../engine/faults/fault.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { defineScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { genericScenario } from '../../../scenarios/shared/generic-scenarios.js';
import { readRepro, runRepro } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { strategyOf } from '../../../analysis/search/strategies/portfolio.js';
import { Workplace } from '../../host/cli/workplace.js';
import { scenarioOf } from '../../programs/programs.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { genericWithSwarm } from './generic-with-swarm.js';

const place = new Workplace();
afterAll(() => place.remove());

const seeds = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i + 1}`);
const settings = {};

describe('the portfolio', () => {
  it('gives each strategy consecutive turns, and each shard every strategy', () => {
    const scenario = genericScenario('raft')!;
    const turns = seeds(800).map((seed) => strategyOf(scenario, seed));
    const walks = turns.filter(({ strategy }) => strategy.name === 'walk').map(({ turn }) => turn);
    expect(walks.slice(0, 20)).toEqual([...seeds(20).keys()]);
    const namesIn = (of: number) => new Set(turns.filter((_, i) => i % of === 0).map(({ strategy }) => strategy.name));
    expect(namesIn(4)).toEqual(namesIn(1));
  });

  it('does not blame a protocol for a script that its faults have foiled', () => {
    const scenario = scenarioNamed('raft/membership-change');
    const { verdict, checks } = fuzzSeed(scenario, '4', { settings });
    expect(verdict).toBe('ok');
    expect(checks.find(({ check }) => check === 'progress').reason).toContain('stopped nodes before its');
  });

  it.each(['outlast', 'pressure'])('counts the repetitions of %s towards faultsMax', (strategies) => {
    const scenario = genericWithSwarm('paxos', { strategies, families: ['crash'], faultsMax: 1 });
    const crashes = seeds(12).map((seed) => fuzzSeed(scenario, seed, { settings }).faults.swarm.crash?.struck ?? 0);
    expect(Math.max(...crashes)).toBe(1);
  });

  it('depends on what the nodes run, and not on their names', () => {
    const portfolioOf = (nodes: string[], programs: string | Record<string, string> = './main.js') => {
      const scenario = scenarioOf({ 'main.js': '', 'other.js': '' }, { nodes, define: { programs }, swarm: {} });
      return seeds(60).map((seed) => strategyOf(scenario, seed).strategy.name);
    };
    const ofPeers = portfolioOf(['n1', 'n2', 'n3']);
    const withIds = { a: 'node main.js --id 1', b: 'node main.js --id 2', c: 'node main.js --id 3' };
    expect(portfolioOf(['etcd-a', 'etcd-b', 'etcd-c'])).toEqual(ofPeers);
    expect(portfolioOf(['a', 'b', 'c'], withIds)).toEqual(ofPeers);
    expect(portfolioOf(['n1', 'n2', 'n3'], { n1: './other.js', 'n*': './main.js' })).not.toEqual(ofPeers);
  });

  it('refuses an unknown name', () => {
    expect(() => strategyOf(genericWithSwarm('raft', { strategies: 'swep' }), '1')).toThrow('no strategy "swep"');
  });

  it.each(['sweep', 'repeat', 'outlast', 'pressure'])(
    'has %s, which obeys the swarm and ignores other seeds',
    (name) => {
      const create = () => genericWithSwarm('paxos', { strategies: name, families: ['link'], faultsMax: 1 });
      const scenario = create();
      const onRun = ({ seed, faults = [] }) =>
        void (seed !== 'probe' && expect(faults.map(familyOf)).toEqual(['link']));
      const outcomes = seeds(2).map((seed) => fuzzSeed(scenario, seed, { settings, onRun }));
      expect(outcomes[1]).toMatchObject({ strategy: name, verdict: 'ok' });
      expect(fuzzSeed(create(), '2', { settings })).toEqual(outcomes[1]);
    },
  );
});

describe('aimed faults', () => {
  const SERVER = `require('net').createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(7);`;
  const caller = (everyMs: number, onAnswer: string, onError: string) => `let count = 0;
    (function call() {
      const socket = require('net').connect(7, 'db', () => socket.write('{"type":"ask"}'));
      socket.on('data', () => { socket.destroy(); splitbrain.mark('served'); ${onAnswer} });
      let delay = ${everyMs};
      socket.on('error', ({ code }) => { ${onError} }).on('close', () => setTimeout(call, delay));
    })();`;
  const properties = [{ name: 'serves', property: 'eventually', holds: { mark: 'served' }, within: '3s' }];

  it.each([
    ['repeat', 'a leak', caller(100, '', 'if (++count > 10) throw new Error("empty pool")'), 'no-exceptions'],
    ['outlast', 'a limit on retries', caller(1000, 'count = 0', 'if (++count > 10) delay = 1e9'), 'serves'],
    ['outlast', 'no failure in a back-off', caller(1000, 'count = 0', 'delay *= 2 ** count++'), undefined],
    ['sweep', 'a reset', caller(500, '', 'if (code === "ECONNRESET") throw new Error(code)'), 'no-exceptions'],
  ])('%s finds %s', async (strategies, _, code, property) => {
    const define = { programs: { db: 'db.cjs', web: 'web.cjs' } };
    const setup = { nodes: ['db', 'web'], define, properties, swarm: { strategies } };
    const scenario = scenarioOf({ 'db.cjs': SERVER, 'web.cjs': code }, setup);
    await inMacrotask(() => {
      const failure = seeds(2)
        .values()
        .map((seed) => fuzzSeed(scenario, seed, { settings }))
        .find(({ repro }) => repro);
      expect(failure?.property).toBe(property);
      const repro = failure && readRepro(JSON.stringify(failure.repro), 'r.json');
      expect(repro && runRepro(scenario, repro).result.digest).toBe(failure?.digest);
    });
  });

  it.each([
    ['sweep', 'long outages', `setTimeout(() => {}, 600_000); ${caller(500, '', '')}`],
    [
      'outlast',
      'the time limit of serves after long outages',
      caller(1000, 'count = 0', 'if (++count > 10) delay = 9000'),
    ],
  ])('%s lists %s as not checked', async (strategies, check, code) => {
    const define = { programs: { db: 'db.cjs', web: 'web.cjs' } };
    const setup = { nodes: ['db', 'web'], define, properties, swarm: { strategies } };
    const scenario = scenarioOf({ 'db.cjs': SERVER, 'web.cjs': code }, setup);
    const checks = await inMacrotask(() => seeds(2).flatMap((seed) => fuzzSeed(scenario, seed, { settings }).checks));
    expect(checks).toContainEqual(expect.objectContaining({ check, runs: 0 }));
  });

  it('lists a shutdown that ended in SIGKILL', async () => {
    const setup = {
      nodes: ['db'],
      define: { programs: 'db.cjs' },
      faults: [{ do: 'shutdown', target: 'db', at: '1s', grace: '1s' }],
    };
    const scenario = scenarioOf({ 'db.cjs': `${SERVER} process.on('SIGTERM', () => {});` }, setup);
    const { checks } = await inMacrotask(() => fuzzSeed(scenario, '1', { settings }));
    expect(checks).toContainEqual(expect.objectContaining({ check: 'graceful shutdown', runs: 0 }));
  });

  it('barrier finds a race between replicas that start at different times', async () => {
    const db = `let rows = 0;
      require('http').createServer(({ method }, response) => {
        if (method === 'POST' && ++rows > 1) throw new Error('two rows');
        response.end(String(rows));
      }).listen(80);`;
    const web = `setTimeout(async () => {
      if ((await (await fetch('http://db')).json()) === 0) await fetch('http://db', { method: 'POST' });
    }, require('os').hostname() === 'web1' ? 100 : 600);`;
    const define = { programs: { db: 'db.cjs', 'web*': 'web.cjs' } };
    const verdictOf = (strategies: string) => {
      const setup = { nodes: ['db', 'web1', 'web2'], define, swarm: { strategies, families: ['link'] } };
      const scenario = scenarioOf({ 'db.cjs': db, 'web.cjs': web }, setup);
      return inMacrotask(() => fuzzSeed(scenario, '1', { settings }).verdict);
    };
    expect([await verdictOf('as-written'), await verdictOf('barrier')]).toEqual(['ok', 'violation']);
  });
});

describe('a saved seed', () => {
  /** The node fails after an outage of a second, which `outlast` tries only if the timer is long enough. */
  const sleeper = (timerMs: number, families = ['crash']) =>
    defineScenario({
      name: 'sleeper',
      summary: 'A test.',
      nodes: 1,
      until: '3s',
      clocks: true,
      swarm: { strategies: 'outlast', families },
      notChecked: { results: 'the handler throws if it starts late' },
      protocol: defineProtocol({
        name: 'sleeper',
        onStart(node) {
          if (node.monotonic() > ms(1_000)) throw new Error('too late');
          node.setTimer('wake', ms(timerMs));
        },
        onTimer: { wake() {} },
      }),
    });

  it('keeps its plan after an edit, until the scenario rules the plan out', async () => {
    const seedsFile = place.path('sleeper.seeds');
    await expect(expectNoFailure(sleeper(100), { seeds: 1, seedsFile, keepSeeds: true })).rejects.toThrow('too late');
    const sample = fileURLToPath(new URL('../../golden/with-plan.seeds', import.meta.url));
    const saved = readFileSync(sample, 'utf8');
    expect(readFileSync(seedsFile, 'utf8')).toBe(
      saved
        .replaceAll('"whom"', '"target"')
        .replace('"digest"', '"fuzzed":true,$&')
        .replace('"faults"', `"runtimeVersion":${RUNTIME_VERSION},$&`),
    );
    await expectNoFailure(sleeper(20), { seeds: 1 });
    for (const stored of [seedsFile, sample])
      await expect(expectNoFailure(sleeper(20), { seeds: 1, seedsFile: stored, keepSeeds: false })).rejects.toThrow(
        'too late',
      );
    await expectNoFailure(sleeper(20, ['pause']), { seeds: 1, seedsFile });
  });
});
