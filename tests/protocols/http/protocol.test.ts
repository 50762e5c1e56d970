import { describe, expect, it } from 'vitest';
import type { Http } from '../../../protocols/http/protocol.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { http1Time, http2Time, http3Time } from '../../../scenarios/http/experiments/loss-formulas.js';
import { lossExperiment } from '../../../scenarios/http/experiments/loss.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  inPart,
  overridesNode,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { answers, backendCalls, completionsMs, marked, runTransport } from '../transport-runs.js';

const VERSIONS = ['http1', 'http2', 'http3'] as const;
const app = { db: { protocol: 'app-server', options: { serviceMs: 0 } } };

function run(options: Partial<Http['options']>, fields: object, behind?: object) {
  return runTransport({ protocol: 'http', options, uses: { backend: 'db' } }, fields, behind);
}

const work = (atMs: number, client = 'c1') => ({ at: `${atMs}ms`, client, request: 'work', args: {}, target: 'phone' });

describe('connections', () => {
  // A request on an open connection takes 60 ms: one round trip each from the client, the device and the server.
  it.each([
    ['http1', 100],
    ['http2', 100],
    ['http3', 80],
  ] as const)('%s: the first request takes %i ms, and the second reuses its connection', (version, firstMs) => {
    expect(completionsMs(run({ version }, { script: [work(0), work(500)] }, app))).toEqual([firstMs, 560]);
  });

  it.each([
    [{ version: 'http1', connectionsMax: 2 }, 2, [100, 100, 140]],
    [{ version: 'http2' }, 1, [100, 100, 100]],
    [{ version: 'http3', streamsMax: 1 }, 1, [80, 120, 160]],
  ] as const)('%o opens %i connections for three requests', (options, connections, times) => {
    const outcome = run(options, { script: ['c1', 'c2', 'c3'].map((client) => work(0, client)) }, app);
    expect([marked(outcome, 'connected').length, completionsMs(outcome)]).toEqual([connections, times]);
  });

  it('both ends close an idle connection, and the next request opens a new one', () => {
    const outcome = run({ timeoutMs: 200, idleMs: 500 }, { script: [work(0), work(2_800)] }, app);
    expect([marked(outcome, 'closed').length, completionsMs(outcome)]).toEqual([2, [100, 2_900]]);
  });

  it('a request fails if it was never sent, and is unknown if its connection is reset', () => {
    const faults = [
      { do: 'crash', target: 'www', at: '200ms', for: '10ms' },
      { do: 'crash', target: 'www', at: '900ms' },
    ];
    const script = [work(0), work(300), work(1_000), work(2_000)];
    expect(answers(run({ timeoutMs: 500 }, { script, faults }, app))).toEqual(['ok', 'info', 'fail', 'fail']);
  });

  it('the server redirects its callers to a device', () => {
    const script = [500, 1_000, 1_500].flatMap((atMs, i) => [
      write(atMs, `c${i + 1}`, 'front', i),
      read(atMs + 250, 'c9', 'front'),
    ]);
    const outcome = run({}, { script });
    expect(answers(outcome)).toEqual(['ok', 0, 'ok', 1, 'ok', 2]);
    expect([...outcome.result.trace!.events()].some(({ name }) => name === 'reply:redirect')).toBe(true);
  });

  it('a part without a device is rejected', () => {
    expect(() => runTransport({ protocol: 'http', nodes: 1, uses: { backend: 'db' } }, {})).toThrow(
      'must be at least 2',
    );
  });
});

describe.each(['http2', 'http3'] as const)('%s: a stream that has timed out', (version) => {
  const options = { version, streamsMax: 2, timeoutMs: 200 };
  const server = (serviceMs: number) => ({
    db: { protocol: 'app-server', options: { serviceMs, serviceTimes: 'constant' } },
  });

  it('counts towards the limit until its response arrives', () => {
    const faults = [{ do: 'link', from: 'phone', to: 'www', rule: { hold: true }, at: '400ms', for: '800ms' }];
    const script = [0, 500, 510, 750, 760, 1_500, 1_510].map((atMs, i) => work(atMs, `c${i + 1}`));
    const outcome = run(options, { script, faults }, server(20));
    expect([outcome.verdict, marked(outcome, 'connected').length]).toEqual(['ok', 1]);
    expect(answers(outcome)).toEqual(['ok', 'info', 'info', 'fail', 'fail', 'ok', 'ok']);
  });

  it('does not block the device after the server has restarted', () => {
    // The server has acknowledged both requests, so the device has nothing to retransmit.
    const faults = [{ do: 'crash', target: 'www', at: '550ms', for: '10ms' }];
    const script = [0, 500, 510, 1_000].map((atMs, i) => work(atMs, `c${i + 1}`));
    expect(answers(run(options, { script, faults }, server(50)))).toEqual(['ok', 'info', 'info', 'ok']);
  });
});

it.each(VERSIONS)('%s executes each request once, despite loss, duplication and reordering', (version) => {
  const link = { latency: { uniform: ['1ms', '40ms'] }, loss: 0.2, duplicate: 0.3 };
  const links = [
    { from: 'www', to: 'phone', ...link },
    { from: 'phone', to: 'www', ...link },
  ];
  const script = Array.from({ length: 12 }, (_, i) => work(10 * i, `c${i + 1}`));
  const outcome = run(
    { version, retransmitMs: 50, retransmitsMax: 20 },
    { script, network: { latency: '1ms', links } },
    app,
  );
  expect([answers(outcome), backendCalls(outcome).length]).toEqual([script.map(() => 'ok'), 12]);
});

it.each([
  ['http1', 1],
  ['http2', 4],
  ['http3', 1],
])('http/head-of-line: with %s, one lost response delays %i', (version, delayed) => {
  const scenario = withSettings(named('http/head-of-line'), { 'parts.web.options.version': version });
  expect(completionsMs(runScenario(scenario, { seed: '1' })).filter((time) => time > 500)).toHaveLength(delayed);
});

describe('http/stormy fails', () => {
  const callsTwice = overridesNode<Http>((node) => ({
    call(port, request, args, context, options) {
      node.call(port, request, args, context, options);
      node.call(port, request, args, context, options);
    },
  }));

  it.each([
    ['the server executes requests twice', callsTwice, 'linearizable'],
    ['handshakes never finish', dropsMessages('Welcome'), 'a read succeeds'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('http/stormy', inPart('web', sabotage))).toBe(property);
  });

  it('if a device forgets the streams that have timed out', () => {
    const forgets = overridesNode<Http>(({ volatile }) => {
      for (const { abandoned } of volatile.connections.values()) abandoned.clear();
      return {};
    });
    const hold = { do: 'link', from: 'phone', to: 'www', rule: { hold: true }, at: '1s', for: '800ms' };
    const storm = withSettings(named('http/stormy'), {
      'parts.web.options.retransmitsMax': '50',
      'swarm.options': '{ "web/version": ["http2"], "web/streamsMax": [1] }',
      faults: JSON.stringify([hold]),
    });
    expect(assertFailsWithoutGuarantee(storm, inPart('web', forgets))).toBe('Stream Limit');
  });
});

describe('http/loss', () => {
  it('has formulas that agree with simple cases', () => {
    const page = { requests: 2, packetsPerResponse: 1, connections: 1, timeout: 2 };
    // One packet is lost p/(1 − p) times on average, and the slower of two is lost 2p/(1 − p) − p²/(1 − p²) times.
    expect(http3Time(0.2, page)).toBeCloseTo(1.5);
    expect(http2Time(0.2, page)).toBeCloseTo((1.5 + 1 + 2 * (0.5 - 0.04 / 0.96)) / 2);
    expect(http1Time(0.2, page)).toBeCloseTo((1.5 + 3) / 2);
  });

  it('follows the formulas, and HTTP/2 changes from faster than HTTP/1.1 to slower', () => {
    const { comparisons } = lossExperiment.run({ seed: '1', settings: { pages: 10 }, progress: () => undefined });
    expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
    const at = (loss: string) =>
      comparisons.filter(({ name }) => name.includes(`, ${loss}%`)).map(({ measured }) => measured);
    expect(at('0').map(Math.round)).toEqual([75, 50, 50]);
    const [http1, http2, http3] = at('10');
    expect(http2).toBeGreaterThan(http1!);
    expect(http1).toBeGreaterThan(http3!);
  });
});
