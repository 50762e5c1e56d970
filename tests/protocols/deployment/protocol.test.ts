import { describe, expect, it } from 'vitest';
import type { AnyProtocol } from '../../../engine/index.js';
import { STRATEGIES } from '../../../protocols/deployment/shape.js';
import { strategies } from '../../../scenarios/deployment/experiments/strategies.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { runSwarm } from '../../analysis/search/run-swarm.js';
import { assertFailsWithoutGuarantee, inPart } from '../../laws/fails-without-guarantee.js';
import { optionsOf, runVariant, variant, type Settings } from '../run-variant.js';

const set = (options: Settings) => optionsOf('deploy', options);

/** Runs a scenario, and lists the successful answers in order. */
function run(name: string, options: Settings = {}, settings: Settings = {}) {
  const ran = runVariant(`deployment/${name}`, { 'clients.rate': 30, ...set(options), ...settings });
  const answers = ran.result.history.flatMap(({ type, value, process, time }) =>
    type === 'ok' ? { process, time, version: (value as { version: string }).version } : [],
  );
  return { ...ran, answers };
}

describe('strategies', () => {
  it('recreate never lets the versions overlap, even with slow requests', () => {
    const { answers } = run('recreate', { startupMs: 0 }, { 'parts.stable.options.serviceMs': 200 });
    const versions = answers.map(({ version }) => version);
    expect(versions.indexOf('v2')).toBe(versions.lastIndexOf('v1') + 1);
  });

  it.each([
    [3, 3, 0, 1],
    [1, 4, 1, 0],
    [4, 2, 1, 1],
  ])('rolls from %s to %s instances with maxUnavailable %s and maxSurge %s', (from, to, maxUnavailable, maxSurge) => {
    const sizes = { 'parts.stable.nodes': from, 'parts.next.nodes': to };
    const { marks, violations } = run('rolling', { maxUnavailable, maxSurge }, { ...sizes, availability: 0.5 });
    expect(violations).toEqual([]);
    expect(marks).toMatchObject({ 'instance-ready': to, 'rollout-completed': 1 });
  });

  it('A/B keeps each client on one version', () => {
    const options = { strategy: 'a-b', startAfterMs: 0, startupMs: 0, passesPerStage: 9 };
    const answers = run('rolling', options).answers.filter(({ time }) => time > 200_000);
    const clientsOf = (wanted: string) =>
      new Set(answers.flatMap((one) => (one.version === wanted ? one.process : [])));
    const [old, fresh] = [clientsOf('v1'), clientsOf('v2')];
    expect(Math.min(old.size, fresh.size)).toBeGreaterThan(3);
    expect([...old].filter((client) => fresh.has(client))).toEqual([]);
  });

  it('shadow traffic repeats a write on a shared store, unless only reads are mirrored', () => {
    const cart = (options: Settings) =>
      runVariant('deployment/shadow-writes', set(options)).result.history.at(-1)!.value;
    expect(cart({})).toEqual([1, 1]);
    expect(cart({ mirroredRequests: ['read'] })).toEqual([1]);
  });
});

describe('rollback', () => {
  it('a slow version is bad only with latencyMaxMs', () => {
    const slow = { 'parts.next.options.serviceMs': 150 };
    expect(run('rolling', { strategy: 'blue-green' }, slow).marks['rollout-completed']).toBe(1);
    expect(run('rolling', { strategy: 'blue-green', latencyMaxMs: 100 }, slow).marks['rolled-back']).toBe(1);
  });

  it('errors that both versions share are not blamed on the new one', () => {
    const errors = { 'parts.stable.options.errorFraction': 0.6, 'clients.rate': 100 };
    const { marks } = run('bad-canary', { errorMargin: 0.3 }, errors);
    expect(marks['rollout-completed']).toBe(1);
  });

  it('an instance that never becomes ready gets no traffic, and causes a rollback', () => {
    const faults = [{ do: 'crash', target: 'next', at: '0s' }];
    const { marks, verdict } = run('rolling', { readyTimeoutMs: 1000 }, { faults });
    expect([verdict, marks['rolled-back'], marks['stage-began']]).toEqual(['ok', 1, undefined]);
  });

  it('a version that lacks a request is rolled back', () => {
    const settings = { ...set({ strategy: 'blue-green' }), 'parts.next.uses': {}, until: '3s' };
    const { marks, result } = runVariant('deployment/stormy', settings);
    expect(result.history.map(({ error }) => error)).toContain('the new version does not handle read');
    expect(marks['rolled-back']).toBe(1);
  });

  it.each(STRATEGIES)('%s finishes although the controller crashes', (strategy) => {
    const faults = [{ do: 'crash', target: 'deploy', at: '1200ms', for: '10ms', times: 3, every: '700ms' }];
    const settings = { faults, until: '8s', availability: 0, 'clients.rate': 20 };
    const options = { strategy, samplesMin: 2, analysisMs: 500 };
    const { marks, violations } = run('bad-canary', options, { ...settings, 'parts.next.options.errorFraction': 1 });
    expect(violations).toEqual([]);
    expect(marks).toMatchObject({ 'rollout-began': 1, 'rolled-back': 1 });
  });
});

it.each([
  [set({ maxUnavailable: 0 }), /both 0/],
  [set({ canarySteps: [0.5, 0.1] }), /increasing list/],
  [set({ mirroredRequests: ['read'] }), /"read", but next handles only/],
  [{ 'parts.deploy.uses.new': 'stable', 'clients.to': 'deploy' }, /both use stable/],
])('rejects %o', (settings, message) => {
  expect(() => variant('deployment/rolling', settings)).toThrow(message);
});

it('the storm fails if the controller stops an instance that it must keep', () => {
  const sabotage = (protocol: AnyProtocol): AnyProtocol => ({
    ...protocol,
    onTimer: {
      ...protocol.onTimer,
      begin(node, ...rest) {
        protocol.onTimer['begin']!(node, ...rest);
        for (const instance of (node.durable as { instances: { state: string }[] }).instances)
          instance.state = 'stopped';
      },
    },
  });
  expect(assertFailsWithoutGuarantee('deployment/stormy', inPart('deploy', sabotage))).toBe('Minimum Availability');
});

it('the storm passes at the seed that once tore the list of instances', () => {
  const storm = variant('deployment/stormy');
  expect(storm.protocol.faultModel?.disk).not.toBe(true);
  expect(runSwarm(storm, '182', drawSwarm(storm, '182'), {}, 'direct', false).verdict).toBe('ok');
});

it('the harm of a bad version follows the formula for each strategy', () => {
  const { comparisons } = strategies.run({ seed: '1', settings: { runs: 1 }, progress: () => {} });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  const harm = (name: string) => comparisons.find((one) => one.name.startsWith(`${name}: harmed`))!.measured;
  const ranking = STRATEGIES.toSorted((a, b) => harm(a) - harm(b));
  expect([...ranking.slice(0, 3), ranking.at(-1)]).toEqual(['shadow', 'canary', 'a-b', 'recreate']);
});
