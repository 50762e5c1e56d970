import { describe, expect, it } from 'vitest';
import type { AnyProtocol } from '../../../engine/index.js';
import { slowBackend } from '../../../scenarios/load-balancer/experiments/slow-backend.js';
import { supermarketTime, twoChoices } from '../../../scenarios/load-balancer/experiments/two-choices.js';
import { assertFailsWithoutGuarantee, inPart } from '../../laws/fails-without-guarantee.js';
import { optionsOf, runVariant, variant, type Settings } from '../run-variant.js';
import { NIGHTLY } from '../../optional.js';

const run = (name: string, options: Settings = {}, settings: Settings = {}) =>
  runVariant(`load-balancer/${name}`, {
    ...optionsOf('edge', options),
    ...settings,
  });

describe('health checks', () => {
  it('active checks remove a crashed server and bring it back', () => {
    const { marks, part } = run('server-crash');
    expect(marks).toEqual({ 'marked-unhealthy': 1, 'marked-healthy': 1 });
    expect(run('server-crash', { healthIntervalMs: 0 }).part('edge').total.unknown).toBeGreaterThan(
      3 * part('edge').total.unknown,
    );
  });

  it('only passive checks on errors stop a black hole', () => {
    const failed = (ejectOn: string) => run('black-hole', { ejectOn }).part('edge').total.failed;
    expect(failed('errors')).toBeLessThan(10);
    expect(failed('timeouts')).toBeGreaterThan(150);
  });

  it('a store without a health request gets only passive checks', () => {
    const { marks, verdict } = run(
      'stormy',
      { ejectAfter: 1 },
      {
        'parts.edge.uses.backends': 'db',
        'clients.to': 'edge',
        faults: [{ do: 'crash', target: 'db-2', at: '1s' }],
        until: '4s',
      },
    );
    expect(verdict).toBe('ok');
    expect(marks['ejected']).toBeGreaterThan(0);
    expect(marks['marked-unhealthy']).toBeUndefined();
  });

  it('the proxy fails open when every probe fails', () => {
    const faults = [{ do: 'link', from: 'edge', to: 'app', types: ['request:health'], rule: { loss: 1 }, at: '0s' }];
    const { marks, part } = run('weighted', {}, { faults });
    expect(marks['failed-open']).toBeGreaterThan(10);
    expect(part('edge').total.failed).toBe(0);
  });
});

describe('forwarding', () => {
  it('weights apply to nodes', () => {
    const servers = run('weighted').result.history.flatMap(({ type, value }) =>
      type === 'ok' ? (value as { server: string }).server : [],
    );
    expect(servers.filter((server) => server === 'app-1').length / servers.length).toBeCloseTo(4 / 6, 1);
  });

  it('a rejected request goes to another server', () => {
    expect(run('black-hole', { ejectAfter: 0, retries: 1 }).part('edge').total.failed).toBe(0);
  });

  it('a request that timed out is repeated only if it is idempotent', () => {
    const retried = (idempotentRequests: string[]) => run('server-crash', { retries: 1, idempotentRequests }).marks;
    expect(retried([])['retried']).toBeUndefined();
    expect(retried(['work'])['retried']).toBeGreaterThan(0);
  });

  it('a rejection after a timeout is reported as unknown', () => {
    const options = { retries: 3, idempotentRequests: ['work'], policy: 'round-robin', ejectAfter: 0 };
    const settings = { 'parts.app.options.serviceMs': 100000, 'parts.edge.options.timeoutMs': 50, until: '500ms' };
    const { total } = run('black-hole', { ...options, healthIntervalMs: 0 }, settings).part('edge');
    expect(total.unknown).toBeGreaterThan(10);
    expect(total.failed).toBe(0);
  });

  it.each([
    ['weights', { 'app-9': 2 }, /weights names "app-9"/],
    ['weights', { 'app-1': 0 }, /positive numbers/],
    ['healthRequest', 'ping', /"ping", which no backend handles/],
  ])('rejects %s = %o', (option, value, message) => {
    expect(() => variant('load-balancer/weighted', { [`parts.edge.options.${option}`]: value })).toThrow(message);
  });
});

it('the storm fails if the proxy reports a timeout as a failure', () => {
  const sabotage = (protocol: AnyProtocol): AnyProtocol => ({
    ...protocol,
    onResult: {
      backends: (node, result, context) =>
        protocol.onResult!['backends']!(
          node,
          result.outcome === 'ok' ? result : { ...result, outcome: 'failed' },
          context,
        ),
    },
  });
  expect(assertFailsWithoutGuarantee('load-balancer/stormy', inPart('edge', sabotage), ['14'])).toBe('linearizable');
});

describe('experiments', () => {
  const context = (requests: number) => ({ seed: '1', settings: { requests }, progress: () => {} });

  it('the formula gives the published values', () => {
    expect([0.5, 0.9, 0.99].map((load) => supermarketTime(load, 2).toFixed(2))).toEqual(['1.27', '2.61', '5.43']);
    expect(supermarketTime(0.9, 1)).toBeCloseTo(10);
  });

  it('two choices follow the formula, and beat one choice at every load', NIGHTLY, () => {
    const { comparisons } = twoChoices.run(context(600));
    expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
    const times = comparisons.map(({ measured }) => measured);
    expect(times.slice(4).map((time, i) => time < 0.8 * times[i]!)).toEqual([true, true, true, true]);
  });

  it('the adaptive policies have the shorter tail with a slow server', NIGHTLY, () => {
    const { comparisons, tables } = slowBackend.run(context(300));
    expect(tables[0]!.rows).toHaveLength(8);
    expect(comparisons.map(({ holds }) => holds)).toEqual([true, true, true, true, true]);
  });
});
