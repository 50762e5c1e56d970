import { describe, expect, it } from 'vitest';
import type { Idempotency } from '../../../protocols/idempotency/protocol.js';
import { doubleClicks } from '../../../scenarios/idempotency/experiments/double-clicks.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

/** Returns each click's error or `ok`, the ledger's final list, and the number of appends that it acknowledged. */
function shop(name: string, settings: Record<string, string> = {}) {
  const { result, violations } = runScenario(withSettings(named(`idempotency/${name}`), settings), { seed: '1' });
  const ended = result.history.filter(({ type }) => type !== 'invoke');
  const atLedger = result.parts![2]!.histories().get('ledger')!;
  const clicks = ended.filter(({ f }) => f === 'once').toSorted((a, b) => Number(a.process) - Number(b.process));
  return {
    clicks: clicks.map(({ type, error }) => (type === 'fail' ? error : type)),
    charges: ended.find(({ f }) => f === 'read')?.value,
    appends: atLedger.filter(({ f, type }) => f === 'append' && type === 'ok').length,
    violated: violations.map(({ property }) => property),
  };
}

const IN_PROGRESS = 'a request with this idempotency key is in progress';

describe('a double click', () => {
  it('is charged twice by two servers with their own keys', () => {
    expect(shop('charged-twice')).toMatchObject({ appends: 2, violated: ['At Most Once'] });
  });

  it('is charged once if both clicks reach the same server, unless it restarts in between', () => {
    const sameServer = { 'script.1.target': 'api-1' };
    expect(shop('charged-twice', sameServer)).toMatchObject({ clicks: ['ok', 'ok'], charges: [25], violated: [] });
    const faults = JSON.stringify([{ do: 'crash', target: 'api-1', at: '1150ms', for: '10ms' }]);
    expect(shop('charged-twice', { ...sameServer, faults })).toMatchObject({ appends: 2, violated: ['At Most Once'] });
  });

  it.each(['1200ms', '1s'])('is charged once with shared keys, if the second click is at %s', (at) => {
    expect(shop('charged-once', { 'script.1.at': at })).toMatchObject({ charges: [25], violated: [] });
  });

  it('is refused while the first is in progress', () => {
    expect(shop('in-progress')).toMatchObject({ clicks: ['ok', IN_PROGRESS, IN_PROGRESS, 'ok'], charges: [25] });
  });
});

describe('a key', () => {
  it('replays the stored response', () => {
    const work = JSON.stringify({ idempotencyKey: 7, request: 'work' });
    const scenario = withSettings(named('idempotency/charged-once'), { 'script.0.args': work, 'script.1.args': work });
    const relayed: unknown[] = [];
    const listening = overridesNode<Idempotency>((node) => ({
      relay(ref, outcome) {
        relayed.push(outcome);
        node.relay(ref, outcome);
      },
    }));
    const { result } = runScenario(
      { ...scenario, protocol: inPart('api', listening)(scenario.protocol) },
      { seed: '1' },
    );
    const response = { outcome: 'ok', value: { server: 'payments-1', version: 'v1' } };
    expect([relayed, result.parts![1]!.total.ok]).toEqual([[response, response], 1]);
  });

  it('is refused with other arguments until it expires', () => {
    const clicks = ['ok', 'the idempotency key was used with other arguments', 'ok'];
    expect(shop('reused-key')).toMatchObject({ clicks, charges: [25, 40], violated: [] });
  });

  it('is released by a definite failure', () => {
    const { clicks } = shop('charged-once', { 'parts.payments.options.errorFraction': '1' });
    expect(clicks).toEqual(['internal error', 'internal error']);
  });

  it('stays in progress after an unknown outcome, which did take effect', () => {
    const impatient = { 'parts.api.options.timeoutMs': '50' };
    expect(shop('charged-once', impatient)).toMatchObject({ clicks: ['info', IN_PROGRESS], charges: [25] });
  });

  it('is not executed while the store is down', () => {
    const faults = JSON.stringify([{ do: 'crash', target: 'keys', at: '900ms' }]);
    expect(shop('charged-once', { faults })).toMatchObject({ charges: null, appends: 0 });
  });

  it.each([
    [JSON.stringify({ idempotencyKey: [1], request: 'work' }), 'idempotencyKey must be a string or a number, got [1]'],
    [
      JSON.stringify({ idempotencyKey: 'a', request: 'pay' }),
      'the backend has no request pay; it handles work, health, ',
    ],
  ])('is rejected in %s', (args, message) => {
    expect(shop('charged-once', { 'script.0.args': args }).clicks[0]).toContain(message);
  });
});

describe('after a crash between the effect and the record', () => {
  it('a takeover completes the request without a second charge', () => {
    expect(shop('crash-before-record')).toMatchObject({ clicks: ['info', IN_PROGRESS, 'ok'], charges: [25] });
  });

  it('the key stays locked without takeovers', () => {
    const { clicks, charges } = shop('crash-before-record', { 'parts.api.options.takeoverMs': 'null' });
    expect([clicks, charges]).toEqual([['info', IN_PROGRESS, IN_PROGRESS], [25]]);
  });

  it('a takeover that fails has an unknown outcome', () => {
    const faults = JSON.stringify([
      { do: 'crash', target: 'api-1', at: '1107ms', for: '100ms' },
      { do: 'upgrade', target: 'payments', at: '1500ms', options: { errorFraction: 1 } },
    ]);
    expect(shop('crash-before-record', { faults })).toMatchObject({
      clicks: ['info', IN_PROGRESS, 'info'],
      charges: [25],
    });
  });
});

it('the storm fails if the servers do not share their keys', () => {
  const ownKeys = overridesNode<Idempotency>((node) => ({ options: { ...node.options, keyPrefix: node.id } }));
  expect(assertFailsWithoutGuarantee('idempotency/stormy', inPart('api', ownKeys))).toBe('At Most Once');
});

it('the experiment agrees with its formula', () => {
  const { comparisons } = doubleClicks.run({ seed: '1', settings: { orders: 30 }, progress() {} });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  expect(comparisons.map(({ measured }) => measured > 0)).toEqual([
    false,
    true,
    true,
    true,
    false,
    false,
    false,
    false,
  ]);
});
