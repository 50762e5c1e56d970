import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seconds } from '../../../engine/index.js';
import { growingQueues } from '../../../harness/load/growing-queues.js';
import { loadTrial } from '../../../harness/experiment/load-trial.js';
import {
  readYamlScenario,
  runScenario,
  type RunOptions,
  type Scenario,
  type ScenarioRun,
} from '../../../harness/index.js';
import { LoadSearch } from '../../../host/tasks/capacity/load-search.js';
import { latencyPicture } from '../../../analysis/report/text/latency-lines.js';
import { BOTTLENECKS, DISTURBANCES, loadedTo } from './queueing-systems.js';
import { yamlText } from '../yaml-text.js';
import { sampled } from '../../optional.js';

const server = (options: object, more: object = {}): object => ({ protocol: 'app-server', options, ...more });
/** Serves 100 requests per second. */
const APP = server({ serviceMs: 0 }, { cpu: { cost: '10ms' } });
const LOG = { protocol: 'partitioned-log', nodes: 5, uses: { backend: 'db' } };
const recovery = { within: '1s' };

function clientsAt(rate: number, request = 'work', more: object = {}): object {
  return { count: 3, rate, timeout: '30s', operations: [{ request }], ...more };
}

function system(fields: object): Scenario {
  const usual = { name: 'stability', summary: 'A test.', parts: { app: APP }, until: '6s' };
  return readYamlScenario(yamlText({ ...usual, ...fields }), 'stability.yaml');
}

function run(fields: object, options: Partial<RunOptions> = {}): ScenarioRun {
  return runScenario(system(fields), { seed: '1', executionMode: 'direct', ...options });
}

it.each(sampled(BOTTLENECKS, { every: 4, from: 1 }))(
  'generated systems that are limited by their %s agree with queueing theory',
  async (bottleneck) => {
    const systems = fc.record({
      bottleneck: fc.constant(bottleneck),
      width: fc.integer({ min: 1, max: 6 }),
      serviceMs: fc.integer({ min: 2, max: 200 }),
      isExponential: fc.boolean(),
      depth: fc.nat(2),
      bypass: fc.nat(1),
      disturbance: fc.constantFrom(...DISTURBANCES),
    });
    const options = { seed: bottleneck.length, numRuns: 3 * Number(process.env['SOAK'] ?? 1) };
    for (const [i, one] of (await fc.sample(systems, options)).entries()) {
      const at = (utilization: number, arrivals: number): ScenarioRun =>
        runScenario(loadedTo(one, utilization, arrivals), { seed: String(i), executionMode: 'direct' });
      const { verdict, violations } = at(1.1, 2_500);
      expect(verdict, JSON.stringify(one)).not.toBe('ok');
      expect(violations[0]?.part ?? 'slow', JSON.stringify(one)).toBe('slow');
      expect(at(0.7, 1_000).verdict, JSON.stringify(one)).toBe('ok');
    }
  },
  600_000,
);

describe('recovery', () => {
  it('fails on a backlog, and names the part that the consumer waits for', () => {
    const parts = { log: LOG, db: { protocol: 'lsm-tree', cpu: { cost: '100ms' } } };
    expect(run({ parts, clients: clientsAt(30, 'send'), recovery }).violations).toMatchObject([{ part: 'db' }]);
    expect(run({ parts, clients: clientsAt(4, 'send'), recovery }).verdict).toBe('ok');
  });

  it('does not blame a fast backend for a lack of threads', () => {
    const parts = { app: server({ serviceMs: 100 }, { uses: { backend: 'db' } }), db: APP };
    expect(run({ parts, clients: clientsAt(120), recovery }).violations).toMatchObject([{ part: 'app' }]);
  });

  it('fails if a rare kind of request is not served', () => {
    const api = { protocol: 'gateway', uses: { services: ['app', 'db'] } };
    const parts = { api, app: APP, db: { protocol: 'b-tree', cpu: { cost: '2s' } } };
    const clients = { count: 3, rate: 60, operations: [{ request: 'work', weight: 19 }, { request: 'write' }] };
    expect(run({ parts, clients, recovery }).violations).toMatchObject([
      { part: 'db', message: expect.stringMatching(/ 0 of \d+ write operations/) },
    ]);
  });

  it('accepts a full queue only if the scenario has set its limit', () => {
    const verdict = (limit: object): string => {
      const parts = { app: server({ threads: 1, serviceMs: 2, ...limit }) };
      return run({ parts, clients: clientsAt(1_500), recovery: { within: '1500ms', served: 0.1 }, until: '4s' })
        .verdict;
    };
    expect([verdict({}), verdict({ queueMax: 200 })]).toEqual(['violation', 'ok']);
  });

  it('says that a short run cannot rule out a slight overload of a busy part', () => {
    const checks = (rate: number) => run({ clients: clientsAt(rate), recovery }).coverage.map(({ check }) => check);
    expect(checks(90)).toContain('slight overload of app');
    expect(checks(30)).not.toContain('slight overload of app');
  });

  it('lists a backlog that it cannot measure', () => {
    const { coverage } = run({
      parts: { log: { ...LOG, uses: {} } },
      clients: clientsAt(9, 'send'),
      recovery,
      until: '2s',
    });
    expect(coverage.find(({ check }) => check === 'queue of log')?.reason).toContain('cannot tell');
  });
});

describe('growing queues', () => {
  const found = (fields: object): object[] => {
    const { scenario, result } = run(fields);
    return growingQueues(scenario, result, 0);
  };
  const wide = (serviceMs: number): object => ({
    app: server({ threads: 9_999, serviceMs, serviceTimes: 'constant' }),
  });
  const ramp = [0, 1].map((factor) => ({ at: seconds(6 * factor), factor }));

  it.each([
    [{ part: 'app' }, {}],
    [{ part: 'app' }, { history: 'measured' }],
    [{ request: 'work' }, { parts: undefined, nodes: 1, ...server({ threads: 1, serviceMs: 10 }) }],
  ])('finds %j with %j', (expected, fields) => {
    expect(found({ clients: clientsAt(140), ...fields })).toMatchObject([expected]);
  });

  it.each([
    ['a high load', { clients: clientsAt(90) }],
    ['a burst that drains', { clients: clientsAt(150, 'work', { stop: '3s' }) }],
    ['slow requests', { parts: wide(5_000), clients: clientsAt(100) }],
    ['a ramp', { parts: wide(900), clients: clientsAt(400, 'work', { load: { ramp } }) }],
    ['lost requests', { clients: clientsAt(70), network: { loss: 0.2 } }],
  ])('ignores %s', (_, fields) => expect(found(fields)).toEqual([]));
});

it.each(
  sampled(
    [
      ['5s', '15s'],
      ['1s', '6s'],
    ],
    { every: 2, from: 1 },
  ),
)('capacity is at most that of the CPU, with the timeout %s in a run of %s', (timeout, until) => {
  const load = { spikes: [{ at: '1s', for: '500ms', factor: 2 }] };
  const search = new LoadSearch(['1'], undefined);
  for (let rates = [60]; rates.length > 0; rates = search.nextRates())
    for (const rate of rates) {
      const scenario = system({ clients: clientsAt(rate, 'work', { timeout, load }), recovery, until });
      search.trials.set(rate, [loadTrial(scenario, { seed: '1' })]);
    }
  for (const { holdsAt, failsAt, points } of [search.curve('withFault'), search.curve('withoutFault')]) {
    expect(holdsAt).toBeGreaterThan(70);
    expect(holdsAt).toBeLessThanOrEqual(100);
    expect(failsAt).toBeLessThanOrEqual(120);
    expect(Math.max(...points.map(({ goodput }) => goodput))).toBeCloseTo(100, 0);
  }
});

it.each([
  ['1s', 'undecided'],
  ['5900ms', 'ok'],
])('availability with a server that freezes at %s is %s', (at, verdict) => {
  const faults = [{ do: 'pause', target: 'app', at }];
  expect(run({ clients: clientsAt(50), faults, availability: 1 }).verdict).toBe(verdict);
});

it('a log keeps the records of a consumer that is down', () => {
  const parts = { log: LOG, db: { protocol: 'b-tree' } };
  const faults = [{ do: 'crash', target: 'log-5', at: '500ms', for: '2s' }];
  const fields = { parts, clients: clientsAt(150, 'send'), faults, until: '3500ms' };
  expect(run(fields).verdict).toBe('ok');
});

describe('figures', () => {
  it('of parts omit the wait for the final reads', () => {
    const parts = {
      api: { protocol: 'gateway', uses: { services: ['log', 'db'] } },
      log: LOG,
      db: { protocol: 'b-tree' },
    };
    const check = { workload: 'pipeline', settle: '3s' };
    const { result } = run({ parts, clients: clientsAt(20, 'send'), check, until: '1s' });
    const sends = result.history.filter(({ type, f }) => type === 'invoke' && f === 'send');
    expect(result.parts![0]!.total.offered).toBe(sends.length);
  });

  it.each(['health', 'work'])('of parts show health checks separately if they call %s', (healthRequest) => {
    const lb = { protocol: 'load-balancer', uses: { backends: 'app' }, options: { healthRequest } };
    const app = server({ serviceMs: 50, serviceTimes: 'constant' }, { nodes: 10 });
    const [front, back] = run({ parts: { lb, app }, clients: clientsAt(10) }).result.parts!;
    expect(back!.total.p50).toBeGreaterThan(50_000);
    expect(back!.total.throughput).toBeCloseTo(front!.total.goodput, 0);
    expect(back!.healthChecks!.throughput).toBeGreaterThan(15);
  });

  it('have no latency plot if every operation takes no time', () => {
    const { latencies } = run({
      parts: { app: server({ serviceMs: 0 }) },
      clients: clientsAt(9),
      network: { latency: 0 },
    }).result;
    expect(latencyPicture(latencies, null as never)).toEqual([]);
  });
});
