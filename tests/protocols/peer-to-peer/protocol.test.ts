import { describe, expect, it } from 'vitest';
import { runScenario, type ScenarioRun } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { NAT_TYPES } from '../../../protocols/peer-to-peer/shape.js';
import { runSwarm } from '../../analysis/search/run-swarm.js';
import { assertFailsWithoutGuarantee, dropsMessages } from '../../laws/fails-without-guarantee.js';
import { variant, type Settings } from '../run-variant.js';
import { answers, marked } from '../transport-runs.js';

function run(name: string, settings: Settings = {}): ScenarioRun {
  return runScenario(variant(`peer-to-peer/${name}`, settings), { seed: '1', trace: 'events' });
}

/** Returns the path that each end has selected. */
function paths(outcome: ScenarioRun): string[] {
  return (marked(outcome, 'connected') as { path: string }[]).map(({ path }) => path);
}

const ping = (at: string, args = {}, target = 'alice') => ({ at, client: 'c1', request: 'ping', args, target });

describe('NAT traversal', () => {
  it.each(NAT_TYPES.flatMap((caller) => NAT_TYPES.map((callee) => [caller, callee])))('from %s to %s', (...nats) => {
    // Hole punching fails if one end uses an unpredictable port, and the other end filters by port.
    const filtersByPort = nats.every((type) => type === 'symmetric' || type === 'port-restricted');
    const needsRelay = nats.includes('udp-blocked') || (nats.includes('symmetric') && filtersByPort);
    const path = needsRelay ? 'relay' : 'direct';
    expect(paths(run('relay', { 'options.nats': nats }))).toEqual([path, path]);
    expect(answers(run('relay', { 'options.nats': nats, 'options.relay': false, 'options.connectMs': 500 }))).toEqual([
      needsRelay ? 'fail' : 'ok',
    ]);
  });

  it('loses the first check of hole punching', () => {
    expect(marked(run('hole-punching'), 'filtered')[0]).toEqual({ from: 'bob' });
  });
});

describe('simultaneous offers', () => {
  it('are resolved by the polite peer', () => {
    const outcome = run('simultaneous-offers');
    expect([marked(outcome, 'rolled-back'), marked(outcome, 'ignored-offer')]).toEqual([
      [{ from: 'alice' }],
      [{ from: 'bob' }],
    ]);
  });

  it('a withdrawn offer that arrives late leaves the connection alone', () => {
    const faults = [{ do: 'link', from: 'bob', types: ['Offer'], rule: { latency: '500ms' }, at: 0 }];
    const outcome = run('simultaneous-offers', { faults, until: '3s' });
    expect([paths(outcome), marked(outcome, 'failed')]).toEqual([['direct', 'direct'], []]);
  });
});

it('nomination takes a relay if the direct pair needs longer than relayWaitMs', () => {
  expect(paths(run('slow-direct-path', { 'options.relayWaitMs': 0 }))).toEqual(['relay', 'relay']);
});

describe('an established connection', () => {
  const twoPings = { script: [ping('10ms'), ping('2s')], until: '4s' };

  it.each([
    ['hole-punching', true],
    ['relay', false],
  ])('in %s outlives the server: %s', (name, survives) => {
    const outcome = run(name, { ...twoPings, faults: [{ do: 'crash', target: 'server', at: '1s' }] });
    expect(answers(outcome).map((type) => type === 'ok')).toEqual([true, survives]);
  });

  it('is replaced by a relayed one if the direct path breaks', () => {
    const faults = [{ do: 'link', from: 'alice', to: 'bob', rule: { loss: 1 }, at: '1s' }];
    expect(paths(run('hole-punching', { ...twoPings, faults }))).toEqual(['direct', 'direct', 'relay', 'relay']);
  });

  it.each([
    [200, 0],
    [650, 2],
  ])('with keepalives every %i ms and mappings that last 300 ms, fails at %i ends', (keepaliveMs, ends) => {
    const outcome = run('hole-punching', { 'options.natIdleMs': 300, 'options.keepaliveMs': keepaliveMs, until: '3s' });
    expect(marked(outcome, 'failed')).toHaveLength(ends);
  });
});

it('a ping to a named peer may begin at any node, and one to an unknown peer fails', () => {
  const script = [
    // The first two attempts are redirected.
    { ...ping('0ms', { to: 'bob' }), target: ['server', 'bob', 'alice'] },
    ping('600ms', { to: 'eve' }),
  ];
  expect(answers(run('hole-punching', { script }))).toEqual(['ok', 'fail']);
});

it.each([
  ['both-polite', 'One Offer Survives'],
  ['skips-nomination', 'Same Path'],
])('default fuzzing finds %s', (bug, property) => {
  const scenario = variant('peer-to-peer/generic');
  const runs = ['1', '2', '3'].map((seed) => runSwarm(scenario, seed, drawSwarm(scenario, seed), { bug }, 'direct'));
  expect(runs.map(({ violations }) => violations[0]?.property)).toContain(property);
});

it('peer-to-peer/stormy fails if no check is answered', () => {
  expect(assertFailsWithoutGuarantee('peer-to-peer/stormy', dropsMessages('CheckOk'))).toBe('progress');
});
