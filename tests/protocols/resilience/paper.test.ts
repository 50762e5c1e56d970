import { describe, expect, it } from 'vitest';
import { defineProtocol, ms, type AnyRequest, type Session } from '../../../engine/index.js';
import { resilience, type ResilienceOptions } from '../../../protocols/resilience/protocol.js';
import { defineScenario, runScenario } from '../../../harness/index.js';

/** The backend's response to one call: an outcome at once, a success after this many milliseconds, or silence. */
type Response = 'ok' | 'failed' | 'silent' | number;
type Ask = readonly [atMs: number, request?: string, key?: string];

interface Backend {
  timers: { answer: string };
  requests: Record<'read' | 'write', { args: { key: string }; result: null }>;
}

/** Runs a proxy on an instant network. The backend gives `responses` in order, and then repeats the last one. */
function proxied(options: Partial<ResilienceOptions>, responses: readonly Response[], asks: readonly Ask[] = [[0]]) {
  const calls: number[] = [];
  const sessions: (Session | null)[] = [];
  const backend = defineProtocol<Backend>({
    name: 'scripted',
    onRequest: { read: respond, write: respond },
    onTimer: { answer: (node, ref) => node.relay(ref, { outcome: 'ok', value: null }) },
  });
  function respond(node: Parameters<typeof backend.onTimer.answer>[0], { ref, session }: AnyRequest): void {
    const response = responses[calls.length] ?? responses.at(-1)!;
    calls.push(node.wall() / ms(1));
    sessions.push(session && { ...session });
    if (response === 'failed') node.relay(ref, { outcome: 'failed', reason: 'broken' });
    else if (response !== 'silent') node.setTimer('answer', ms(response === 'ok' ? 0 : response), ref, ref);
  }
  const scenario = defineScenario({
    name: 'test',
    summary: 'A proxy in front of a scripted backend.',
    parts: {
      proxy: {
        protocol: resilience,
        uses: { backend: 'backend' },
        options: { timeoutMs: 100, backoffMs: 0, ...options },
      },
      backend: { protocol: backend },
    },
    network: { latency: 0 },
    clocks: true,
    script: asks.map(([at, request = 'read', key = 'x'], i) => ({
      at: ms(at),
      client: `c${i + 1}`,
      request,
      args: { key },
    })),
    until: '5s',
  });
  const { result, violations } = runScenario(scenario, { seed: '1' });
  expect(violations).toEqual([]);
  const answers = result.history
    .filter(({ type }) => type !== 'invoke')
    .map(({ time, type, error }) => [time / ms(1), type, error].join(' ').trim());
  return { calls, sessions, answers };
}

const at = (...times: number[]): Ask[] => times.map((time) => [time]);

describe('retries', () => {
  it('stop at the first success, and share one idempotency key', () => {
    const { calls, sessions, answers } = proxied({ retries: 5 }, ['silent', 'failed', 'ok']);
    expect([calls, answers]).toEqual([[0, 100, 100], ['100 ok']]);
    expect(sessions[0]).not.toBeNull();
    expect(sessions).toEqual([sessions[0], sessions[0], sessions[0]]);
  });
  it('report a failure only if every attempt definitely failed', () => {
    expect(proxied({}, ['failed']).answers).toEqual(['0 fail broken']);
    expect(proxied({}, ['silent', 'failed']).answers).toEqual(['100 info broken']);
  });
  it('repeat a request that is not repeatable only after a definite failure', () => {
    const options = { repeatable: ['read'], hedgeAfterMs: 50 };
    expect(proxied(options, ['failed', 'silent'], [[0, 'write']]).calls).toEqual([0, 0]);
    expect(proxied(options, ['silent']).calls).toEqual([0, 50, 150, 250]);
  });
  it('end at the deadline, which also shortens the last attempt', () => {
    const { calls, answers } = proxied({ retries: 9, deadlineMs: 250 }, ['silent']);
    expect([calls, answers]).toEqual([[0, 100, 200], ['250 info timed out']]);
  });
});

describe('backoff', () => {
  it('doubles up to its cap', () => {
    const { calls } = proxied({ retries: 4, backoffMs: 10, backoffMsMax: 50, jitter: 'none' }, ['failed']);
    expect(calls).toEqual([0, 10, 30, 70, 120]);
  });
  it.each([
    ['full', 0],
    ['equal', 50],
  ] as const)('with %s jitter spreads simultaneous retries from %d to 100 ms', (jitter, floor) => {
    const asks = at(...new Array<number>(50).fill(0));
    const pauses = proxied({ retries: 1, backoffMs: 100, jitter }, ['failed'], asks).calls.slice(50);
    expect(Math.floor(Math.min(...pauses) / 10)).toBe(floor / 10);
    expect(Math.ceil(Math.max(...pauses) / 10)).toBe(10);
  });
});

it('a retry budget of 0.1 allows its burst, and then one retry for ten successes', () => {
  const responses: Response[] = ['failed', 'failed', 'failed', ...new Array<Response>(10).fill('ok'), 'failed'];
  const asks = at(...Array.from({ length: 12 }, (_, i) => i));
  const { calls, answers } = proxied({ retries: 9, retryBudget: 0.1, retryBurst: 2 }, responses, asks);
  expect(calls.filter((time) => time === 0 || time === 11)).toEqual([0, 0, 0, 11, 11]);
  expect(answers.at(-1)).toBe('11 fail retry budget exhausted');
});

describe('hedging', () => {
  it('sends a second attempt only for a slow request, and uses the first success', () => {
    const { calls, answers } = proxied({ hedgeAfterMs: 20 }, [10, 90, 5], at(0, 200));
    expect([calls, answers]).toEqual([
      [0, 200, 220],
      ['10 ok', '225 ok'],
    ]);
  });
  it('waits for the first attempt if the second fails', () => {
    expect(proxied({ hedgeAfterMs: 20, retries: 0 }, [90, 'failed']).answers).toEqual(['90 ok']);
  });
});

describe('the circuit breaker', () => {
  const breaker = { retries: 0, breakerThreshold: 0.5, breakerWindow: 2, breakerOpenMs: 50 };
  it('opens, stays open after a failed trial, and closes after a successful one', () => {
    const asks = at(0, 1, 2, 60, 70, 120, 125, 140);
    const { calls, answers } = proxied(breaker, ['ok', 'failed', 'failed', 10, 'ok'], asks);
    expect(calls).toEqual([0, 1, 60, 120, 140]);
    expect(answers.filter((answer) => answer.endsWith('fail circuit open')).map(parseFloat)).toEqual([2, 70, 125]);
  });
  it('does not mistake a late success for the trial', () => {
    expect(proxied(breaker, [70, 'failed', 'failed', 'silent'], at(0, 1, 2, 60, 80)).calls).toEqual([0, 1, 2, 60]);
  });
});

describe('the bulkhead', () => {
  it('queues requests above its limit, and rejects them if the queue is full', () => {
    const { answers } = proxied({ concurrencyMax: 1, queueMax: 1 }, [50], at(0, 1, 2));
    expect(answers).toEqual(['2 fail overloaded', '50 ok', '100 ok']);
  });
  it.each([
    ['proxy', [0]],
    ['request', [0, 1]],
    ['key', [0, 2]],
  ] as const)('has a compartment per %s', (bulkheadPer, calls) => {
    const asks: Ask[] = [[0], [1, 'write'], [2, 'read', 'y']];
    expect(proxied({ concurrencyMax: 1, queueMax: 0, bulkheadPer }, [50], asks).calls).toEqual(calls);
  });
  it('sheds a request that has waited too long', () => {
    const { answers } = proxied({ concurrencyMax: 1, shedAfterMs: 30 }, [50], at(0, 1, 40));
    expect(answers).toEqual(['31 fail overloaded', '50 ok', '100 ok']);
  });
  it('passes its slot on when waiting requests have missed their deadline', () => {
    const { calls, answers } = proxied({ concurrencyMax: 1, deadlineMs: 80 }, ['silent', 'ok'], at(0, 0, 0, 50));
    expect(calls).toEqual([0, 80]);
    expect(answers).toEqual(['80 info timed out', '80 fail deadline exceeded', '80 fail deadline exceeded', '80 ok']);
  });
});

it.each([
  [{ hedgeAfterMs: 100 }, 'hedgeAfterMs (100) must be less than timeoutMs (100)'],
  [{ shedAfterMs: 10 }, 'shedAfterMs (10) needs concurrencyMax'],
  [{ repeatable: ['reed'] }, 'repeatable lists "reed", but backend handles only read, write'],
])('rejects the options %j', (options, message) => {
  expect(() => proxied(options, ['ok'])).toThrow(message);
});
