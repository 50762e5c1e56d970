import { describe, expect, it } from 'vitest';
import { runScenario } from '../../harness/index.js';
import { drawSwarm } from '../../analysis/search/strategies/draw-swarm.js';
import { runSwarm } from '../analysis/search/run-swarm.js';
import { optionsOf, variant, type Settings } from './run-variant.js';
import { answers, marked } from './transport-runs.js';

/* The failures that the pages of five components list. The catalogue's tests check that each scenario fails. */

function withOptions(name: string, options: Settings, settings: Settings = {}) {
  return variant(name, { ...optionsOf(Object.keys(variant(name).parts!)[0]!, options), ...settings });
}

function run(name: string, options: Settings = {}, settings?: Settings) {
  return runScenario(withOptions(name, options, settings), { seed: '1', trace: 'events' });
}

it.each<[string, Settings]>([
  ['http/keep-alive-race', { deviceIdleMs: 400 }],
  ['http/keep-alive-race', { version: 'http2' }],
  ['http/dead-connection', { pingMs: 300 }],
  ['http/pool-exhausted', { connectionsMax: 8 }],
  ['http/pool-exhausted', { version: 'http2' }],
  ['upload/expired-url', { renewsUrls: true }],
  ['upload/orphaned-parts', { expireMs: 500 }],
  ['live-updates/page-reload', { startsFrom: 'cursor' }],
  ['live-updates/half-open', { heartbeatMs: 200 }],
  ['live-updates/half-open', { silenceMs: 700 }],
  ['live-updates/half-open', { transport: 'long-polling', holdMs: 200 }],
  ['live-updates/reconnect-storm', { backoffMs: 1_000 }],
  ['deployment/termination-race', { preStopMs: 300 }],
  ['deployment/grace-period', { gracePeriodMs: 600 }],
  ['deployment/stalled', { maxUnavailable: 0, maxSurge: 1 }],
  ['orchestrator/crash-loop', { startupThreshold: 10 }],
  ['orchestrator/liveness-cascade', { probeTimeoutMs: 1_000 }],
  ['orchestrator/out-of-memory', { queueMax: 7 }],
])('%s passes with %j', (name, options) => {
  expect(run(name, options).verdict).toBe('ok');
});

it.each<[string, Settings, string]>([
  ['live-updates/page-reload', { startsFrom: 'earliest' }, 'No Duplicates'],
  ['live-updates/half-open', { transport: 'long-polling' }, 'phone receives an update'],
  ['live-updates/half-open', { heartbeatMs: 400 }, 'phone receives an update'],
  ['live-updates/reconnect-storm', { backoffMs: 1_000, backoffMsMax: 10 }, 'all devices catch up'],
  ['deployment/termination-race', { preStopMs: 100 }, 'availability'],
  ['deployment/termination-race', { preStopMs: 300, gracePeriodMs: 100 }, 'availability'],
  ['orchestrator/crash-loop', { startupThreshold: 4 }, 'all replicas are ready'],
])('%s with %j violates %s', (name, options, property) => {
  expect(run(name, options).violations[0]?.property).toBe(property);
});

describe('http', () => {
  it.each<[Settings, string[]]>([
    [{}, ['ok', 'info', 'info', 'info', 'info']],
    [{ version: 'http1' }, ['ok', 'info', 'ok', 'ok', 'ok']],
    [{ pingMs: 600 }, ['ok', 'info', 'ok', 'ok', 'ok']],
    [{ pingMs: 600, pingTimeoutMs: 50 }, ['ok', 'ok', 'ok', 'ok', 'ok']],
  ])('with %j, a dead connection gives %j', (options, expected) => {
    expect(answers(run('http/dead-connection', options))).toEqual(expected);
  });

  it('does not resend an executed request after a GOAWAY', () => {
    const faults = [{ do: 'link', from: 'www', to: 'phone', types: ['Packet'], rule: { loss: 1 }, at: 0 }];
    const script = [{ at: 0, client: 'c1', request: 'work', args: {}, target: 'phone' }];
    const outcome = run('http/keep-alive-race', { version: 'http2' }, { faults, script });
    expect(marked(outcome, 'closed')).toEqual([{ reason: 'it was idle' }, { reason: 'the peer reset it' }]);
    expect([answers(outcome), marked(outcome, 'connected').length]).toEqual([['info'], 1]);
  });

  it('with gracefulClose, keeps a connection whose request takes longer than idleMs', () => {
    expect(run('http/pool-exhausted', { version: 'http2', gracefulClose: true, idleMs: 300 }).verdict).toBe('ok');
  });
});

it('a part that has begun outlasts its presigned URL', () => {
  expect(run('upload/expired-url', { partBytes: null }).verdict).toBe('ok');
});

it('a reconnect storm needs the restart of the server', () => {
  expect(run('live-updates/reconnect-storm', {}, { 'faults.12.target': 'phone1' }).verdict).toBe('ok');
});

it.each([
  ['deployment/termination-race', 'fail'],
  ['deployment/grace-period', 'info'],
])('the lost requests of %s have the outcome %s', (name, outcome) => {
  expect(new Set(answers(run(name)))).toEqual(new Set(['ok', outcome]));
});

it.each([
  [800, [0, 200, 400, 800, 800]],
  // The container runs for 300 ms, which is more than twice this maximum, so the back-off is always reset.
  [100, [0, 0, 0, 0, 0]],
])('with a back-off of at most %i ms, restarts wait for %j', (backoffMsMax, pauses) => {
  const { trace } = run('orchestrator/crash-loop', { backoffMsMax }, { until: '5s' }).result;
  const kills = [...trace!.events()].filter(({ name }) => name === 'pod-stopped').map(({ time }) => time / 1_000);
  expect(kills.slice(1, 6).map((time, i) => Math.round(time - kills[i]!) - 300)).toEqual(pauses);
});

it.each<[string, Settings]>([
  ['http', { gracefulClose: true, idleMs: 60, deviceIdleMs: 900, natIdleMs: 200, pingMs: 100 }],
  ['upload', { urlExpiresMs: 60, renewsUrls: true, expireMs: null }],
  ['live-updates', { natIdleMs: 180, silenceMs: 250, acceptMs: 15, backoffMs: 20, backoffMsMax: 200 }],
  ['deployment', { endpointDelayMs: 120, preStopMs: 80, gracePeriodMs: 90 }],
  ['orchestrator', { probeMs: 100, probeTimeoutMs: 300, memoryLimitMb: 2, backoffMsMax: 300 }],
])('%s/stormy passes with %j, with one digest in both execution modes', (protocol, options) => {
  const storm = withOptions(`${protocol}/stormy`, options);
  const [direct, recorded] = (['direct', 'recorded'] as const).map((mode) =>
    runSwarm(storm, '1', drawSwarm(storm, '1'), {}, mode),
  );
  expect([direct!.verdict, direct!.result.digest]).toEqual(['ok', recorded!.result.digest]);
});

it.each([
  ['key', 1],
  ['client', 2],
])('with cohorts by %s, the requests for one key reach %i of the versions', (cohortBy, count) => {
  const options = { strategy: 'a-b', cohortBy, startAfterMs: 0, startupMs: 0, analysisMs: 5_000 };
  const clients = { count: 20, start: '200ms', think: '100ms', operations: [{ request: 'work', args: { key: 'x' } }] };
  const { history } = run('deployment/rolling', options, { clients, until: '600ms' }).result;
  const versions = history.flatMap(({ type, value }) => (type === 'ok' ? (value as { version: string }).version : []));
  expect(new Set(versions).size).toBe(count);
});
