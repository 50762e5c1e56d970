import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LoadCurve } from '../../../engine/clients/load-curve.js';
import { ms, seconds, type History } from '../../../engine/index.js';
import { openRun, readYamlScenario, runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { yamlText } from '../yaml-text.js';

const SERVER = { protocol: 'app-server', options: { serviceMs: 0 } };
const WORK = { count: 3, rate: 50, operations: [{ request: 'work' }] };

function system(fields: object): Scenario {
  const usual = { name: 'load', summary: 'A test.', parts: { app: SERVER }, network: { latency: '1ms' }, until: '4s' };
  return readYamlScenario(yamlText({ ...usual, ...fields }), 'load.yaml');
}

const run = (fields: object): ScenarioRun => runScenario(system(fields), { seed: '1' });
const outcomes = ({ result }: ScenarioRun): History => result.history.filter(({ type }) => type !== 'invoke');
const ends = (fields: object): string[] => outcomes(run(fields)).map(({ type, time }) => `${type} ${time / 1_000}`);

/** Sends one request every 10 ms, each from its own client. */
function script(...requests: readonly string[]): object[] {
  return requests.map((text, i) => {
    const [request, key] = text.split(' ');
    return { at: ms(10 * i), client: `c${i + 1}`, request, ...(key && { args: { key } }) };
  });
}

describe('clients.load', () => {
  const ramp = [
    { at: '1s', factor: 0 },
    { at: '3s', factor: 2 },
  ];
  const spikes = [{ at: '2s', for: '1s', factor: 3 }];

  it.each([
    [{ ramp }, [0, 0.5, 1.5, 2]],
    [{ spikes }, [1, 1, 3, 1]],
    [{ ramp, spikes }, [0, 0.5, 4.5, 2]],
    [
      {
        ramp: [
          { at: 0, factor: 2 },
          { at: '1s', factor: 0 },
        ],
      },
      [1, 0, 0, 0],
    ],
    [
      {
        series: {
          for: '3s',
          samples: [
            [600, 10],
            [660, 0],
            [720, 50],
          ],
        },
      },
      [0.5, 0, 2.5, 1],
    ],
  ])('%j gives the expected arrivals in each second', (load, factors) => {
    const { windows } = run({ clients: { ...WORK, rate: 300, load }, latencyWindow: '1s' }).result.parts![0]!;
    for (const [i, factor] of factors.entries())
      expect(Math.abs((windows[i]?.offered ?? 0) - 300 * factor)).toBeLessThanOrEqual(4 * Math.sqrt(300 * factor));
  });

  it('agrees with numerical integration', async () => {
    const small = fc.integer({ min: 1, max: 9 });
    const property = fc.property(small, small, small, fc.nat(99), fc.nat(300), (a, b, factor, from, area) => {
      const shape = {
        ramp: [
          { at: 20, factor: a },
          { at: 80, factor: b },
        ],
        spikes: [{ at: 50, for: 40, factor }],
      };
      const height = (t: number): number =>
        (a + ((b - a) * Math.min(60, Math.max(0, t - 20))) / 60) * (t >= 50 && t < 90 ? factor : 1);
      let time = from;
      for (let sum = 0; sum < area; time += 1 / 64) sum += height(time + 1 / 128) / 64;
      expect(new LoadCurve(shape, 0).after(from, area)).toBeCloseTo(time, 1);
    });
    await fc.assert(property, { seed: 1 });
  });
});

describe('clients.warmUp', () => {
  const parts = { cache: { protocol: 'caching', uses: { store: 'db' } }, db: { protocol: 'raft', nodes: 3 } };
  const clients = { ...WORK, keys: 11, start: '1s', operations: [{ request: 'read' }] };

  it('fills the cache and the store before the workload', () => {
    const misses = ({ result }: ScenarioRun): number =>
      result
        .parts![1]!.histories()
        .get('db')!
        .filter(({ type, time }) => type === 'ok' && time > seconds(1)).length;
    const warmUp = { concurrency: 2, operations: [{ request: 'write' }, { request: 'read' }] };
    const warm = run({ parts, clients: { ...clients, warmUp }, check: { consistency: 'linearizable', model: 'kv' } });
    expect([misses(run({ parts, clients })), misses(warm), warm.verdict]).toEqual([11, 0, 'ok']);
    expect(outcomes(warm).filter(({ value }) => value === null)).toEqual([]);
  });

  it('waits for a leader in every group, and its failures do not count against availability', () => {
    const closed = { ...clients, rate: undefined, timeout: '60ms', warmUp: {} };
    const warm = run({ parts: undefined, protocol: 'raft', nodes: 6, groupSize: 3, clients: closed, availability: 1 });
    expect([outcomes(warm)[0]!.type === 'ok', warm.verdict]).toEqual([false, 'ok']);
    expect(warm.result.warmUp).toEqual({ requests: 22, served: 22 });
  });

  it('makes the run undecided if it does not finish', () => {
    expect(run({ parts, clients: { ...clients, warmUp: {}, start: '50ms' } }).undecided).toContain('only 0 of the 11');
  });

  it('is not disturbed by the fuzzer', () => {
    const scenario = system({ parts, swarm: {}, clients: { ...clients, warmUp: {} } });
    const faults = Array.from({ length: 100 }, (_, seed) => drawSwarm(scenario, `${seed}`).added.faults ?? []).flat();
    expect(faults.length).toBeGreaterThan(100);
    expect(faults.filter(({ at, when }) => (at ?? when!.from ?? 0) < seconds(1))).toEqual([]);
  });
});

describe('the CPU of a part', () => {
  const costs = [
    { key: 'big', cost: '500ms' },
    { request: 'work', cost: '5ms' },
  ];
  const starved = (cpu: object, faults: object[] = []): string[] =>
    ends({
      parts: { app: { ...SERVER, cpu: { costs, ...cpu } } },
      script: script('work big', 'work', 'health'),
      faults,
    });

  it('lets one expensive request starve others and health checks', () => {
    expect(starved({})).toEqual(['ok 502', 'ok 507', 'ok 507']);
    expect(starved({ cores: 2 })).toEqual(['ok 17', 'ok 22', 'ok 502']);
    expect(starved({ queueMax: 1 })).toEqual(['ok 502', 'ok 507', 'info 1020']);
  });

  it('loses its work in a crash, but not in a pause or a partition', () => {
    expect(starved({}, [{ do: 'crash', target: 'app', at: '15ms', for: '1ms' }])).toEqual([
      'ok 22',
      'info 1000',
      'info 1010',
    ]);
    expect(starved({}, [{ do: 'pause', target: 'app', at: '400ms', for: '200ms' }])).toEqual([
      'ok 601',
      'ok 601',
      'ok 601',
    ]);
    expect(starved({}, [{ do: 'partition', shape: { from: 'clients', to: 'app' }, at: '50ms' }])).toEqual(starved({}));
  });

  // At 50 % utilization, M/D/1 has a mean queue of ρ²/(2(1 − ρ)) = 1/4, and M/M/2 has 2ρ³/(1 − ρ²) = 1/3.
  it.each([
    [{ cost: '10ms' }, 1 / 4],
    [{ cores: 2, cost: { exponential: { mean: '20ms' } } }, 1 / 3],
  ])('%j agrees with queueing theory', (cpu, expected) => {
    const { result } = run({ parts: { app: { ...SERVER, cpu } }, clients: WORK, until: '400s', history: 'measured' });
    expect(Math.abs(result.parts![0]!.total.queueMean / expected - 1)).toBeLessThan(0.12);
  });
});

it('a run with a warm-up, a spike and a CPU can be rewound', () => {
  const load = { spikes: [{ at: '300ms', for: '200ms', factor: 5 }] };
  const clients = { ...WORK, keys: 9, warmUp: { operations: WORK.operations }, start: '200ms', load };
  const fields = { parts: { app: { ...SERVER, cpu: { cost: '10ms' } } }, clients, until: '1s' };
  const { simulation } = openRun(system(fields), { seed: '1' });
  const { digest } = run(fields).result;
  for (const event of [0, 300, 20]) {
    simulation.goTo({ event });
    expect(simulation.run().digest).toBe(digest);
  }
});

describe('recovery', () => {
  const recovery = { within: '500ms' };

  it.each(['front', 'middle', 'back'])('names %s if that part is overloaded', (slow) => {
    const part = (name: string, backend?: string): object => ({
      protocol: 'app-server',
      options: { threads: 999, timeoutMs: 9_000 },
      ...(backend && { uses: { backend } }),
      cpu: { cost: name === slow ? '30ms' : '1ms' },
    });
    const parts = { front: part('front', 'middle'), middle: part('middle', 'back'), back: part('back') };
    // Only the clients time out. Every call between the parts succeeds in the end.
    const { violations } = run({ parts, clients: { ...WORK, timeout: '200ms', stop: '2s' }, recovery });
    expect(violations).toMatchObject([{ property: 'recovery', part: slow }]);
  });

  it.each([
    ['web', 'admit', '40ms', 99],
    ['fraud', 'refuse', '40ms', 99],
    // The server fails open, but waiting for the dependency uses up its threads.
    ['fraud', 'admit', '1ms', 2],
  ])(
    'names %s if fraud is down, and web has %s, the cost %s and %i threads',
    (part, onDependencyFailure, cost, threads) => {
      const web = {
        ...SERVER,
        uses: { dependency: 'fraud' },
        options: { onDependencyFailure, threads },
        cpu: { cost },
      };
      const faults = [{ do: 'crash', target: 'fraud', at: 0 }];
      const { violations } = run({ parts: { web, fraud: SERVER }, clients: WORK, faults, recovery });
      expect(violations).toMatchObject([{ property: 'recovery', part }]);
    },
  );

  it('starts after a spike, and is undecided if no time is left', () => {
    const verdict = (at: string, within: string): string => {
      const clients = { ...WORK, timeout: '100ms', load: { spikes: [{ at, for: '500ms', factor: 5 }] } };
      return run({ parts: { app: { ...SERVER, cpu: { cost: '10ms' } } }, clients, recovery: { within } }).verdict;
    };
    expect([verdict('500ms', '2s'), verdict('500ms', '0s'), verdict('3s', '2s')]).toEqual([
      'ok',
      'violation',
      'undecided',
    ]);
  });
});

describe('failing open or closed', () => {
  const faults = [{ do: 'crash', target: 'other', at: 0 }];

  it.each([
    ['refuse', [], 'ok 4'],
    ['refuse', faults, 'fail 202'],
    ['admit', faults, 'ok 202'],
  ])('a server with %s and the faults %j', (onDependencyFailure, given, end) => {
    const app = { ...SERVER, uses: { dependency: 'other' }, options: { serviceMs: 0, onDependencyFailure } };
    expect(ends({ parts: { app, other: SERVER }, script: script('work'), faults: given })).toEqual([end]);
  });

  it('a restarted server is unhealthy until it has renewed', () => {
    const app = { ...SERVER, uses: { dependency: 'other' }, options: { renewMs: 9_000 } };
    const crash = { do: 'crash', target: 'app', at: '5ms', for: '5ms' };
    const fields = { parts: { app, other: SERVER }, script: script('health', 'health', 'health'), faults: [crash] };
    expect(ends(fields)).toEqual(['ok 2', 'fail 12', 'ok 22']);
  });

  it.each([
    [1, [], 'ok 4'],
    [0, faults, 'ok 104'],
    [1, faults, 'info 104'],
  ])('a gateway whose fallback has the error fraction %d, with the faults %j', (errorFraction, given, end) => {
    const options = { timeoutMs: 100, routes: [{ to: 'other', fallback: 'spare' }] };
    const api = { protocol: 'gateway', uses: { services: ['other', 'spare'] }, options };
    const parts = { api, other: SERVER, spare: { ...SERVER, options: { serviceMs: 0, errorFraction } } };
    expect(ends({ parts, script: script('work'), faults: given })).toEqual([end]);
  });
});

it.each([
  [{ clients: { ...WORK, rate: undefined, load: {} } }, 'clients.rate, which is not set'],
  [{ clients: { ...WORK, load: { ramp: ['2s', '1s'].map((at) => ({ at, factor: 1 })) } } }, 'at least 2 s, got 1 s'],
  [{ clients: { ...WORK, load: { series: { file: 'a.csv', for: '1s' } } } }, 'expected either samples'],
  [{ clients: { ...WORK, load: { series: { samples: [1, 2].map((n) => [7, n]), for: '1s' } } } }, 'after 7, got 7'],
  [{ clients: { ...WORK, warmUp: {} } }, 'lasts until clients.start'],
  [{ clients: { ...WORK, warmUp: {}, start: '1s' } }, 'unknown request "read"'],
  [{ parts: { app: { ...SERVER, cpu: { cores: 2 } } } }, 'expected cost or costs'],
  [{ parts: { app: { ...SERVER, cpu: { costs: [{ request: 'wrok', cost: 1 }] } } } }, 'unknown request "wrok"'],
  [{ parts: { app: { ...SERVER, options: { renewMs: 5 } } } }, 'needs the port dependency'],
])('rejects %j', (fields, message) => {
  expect(() => system(fields)).toThrow(message);
});

describe('final reads behind a CPU', () => {
  it.each([
    ['600ms', 'ok'],
    ['3s', 'undecided'],
  ])('wait for a limited time if the queued writes cost %s each', (cost, verdict) => {
    const parts = { db: { protocol: 'b-tree', cpu: { costs: [{ request: 'write', at: '100ms', cost }] } } };
    const clients = { ...WORK, keys: 50, operations: [{ request: 'write' }] };
    const check = { consistency: 'linearizable', model: 'kv' };
    expect(run({ parts, clients, check, finalReads: true, until: '1s' }).verdict).toBe(verdict);
  });

  function pipeline(cost: string, options: object, faults: object[]): ScenarioRun {
    const queue = { protocol: 'partitioned-log', nodes: 5, uses: { backend: 'db' }, options };
    const db = { protocol: 'b-tree', cpu: { costs: [{ request: 'append', cost }] } };
    const parts = { api: { protocol: 'gateway', uses: { services: ['queue', 'db'] } }, queue, db };
    const clients = { ...WORK, rate: 100, operations: [{ request: 'send' }] };
    return run({ parts, clients, faults, check: { workload: 'pipeline' }, until: '1s' });
  }

  it('do not report a backlog as lost', () => {
    const { verdict, coverage } = pipeline('600ms', { timeoutMs: 1_000 }, []);
    expect([verdict, coverage.at(-1)!.reason]).toEqual(['undecided', 'the CPU of db was still busy when they gave up']);
  });

  it('report a loss once the backlog has drained', () => {
    const crash = { do: 'crash', target: 'db', at: '500ms', for: '300ms' };
    expect(pipeline('50ms', { delivery: 'at-most-once' }, [crash]).violations[0]?.property).toBe('lost');
  });
});
