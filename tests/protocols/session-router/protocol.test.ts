import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { SessionRouter } from '../../../protocols/session-router/shape.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { readLatency } from '../../../scenarios/session-router/experiments/read-latency.js';
import { readYamlScenario, runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

/** Runs routers in front of the primary db-1 and the replica db-2, which is 300 ms behind. */
function run(options: Partial<SessionRouter['options']>, fields: object, routers = 1) {
  const store = { primary: 'db-1', mode: 'asynchronous', failover: 'manual', fencing: 'none', readMode: 'replica' };
  const parts = {
    router: {
      protocol: 'session-router',
      nodes: routers,
      uses: { store: 'db' },
      options: { replicas: ['db-2'], ...options },
    },
    db: { protocol: 'primary-backup', nodes: 2, options: store },
  };
  const network = { latency: '1ms', links: [{ from: 'db-1', to: 'db-2', latency: '300ms' }] };
  const clients = { count: 2, retry: true, operations: [] };
  const scenario = { name: 'test/sessions', summary: 'A test.', parts, network, clients, until: '3s', ...fields };
  return runScenario(readYamlScenario(yamlText(scenario), 'test.yaml'), { seed: '1' }).result;
}

/** Returns the value of each successful read, and the error of every other read. */
function reads({ history }: ReturnType<typeof run>): unknown[] {
  return history.filter(({ type, f }) => type !== 'invoke' && f === 'read').map(({ value, error }) => error ?? value);
}

const post = write(1_000, 'c1', 'router', 1);
const get = (atMs: number, client = 'c1') => read(atMs, client, 'router');

describe('policies', () => {
  it.each([
    ['random', 'violation', 'violation'],
    ['sticky', 'violation', 'violation'],
    ['sticky-primary', 'ok', 'violation'],
    ['token', 'ok', 'ok'],
    ['primary', 'ok', 'ok'],
  ])('%s: read-your-writes is %s with a short lag, and %s with a long one', (policy, ...verdicts) => {
    const verdictOf = (name: string) =>
      runScenario(withSettings(named(`session-router/${name}`), { 'parts.router.options.reads': policy }), {
        seed: '1',
      }).verdict;
    expect(['missing-post', 'long-lag'].map(verdictOf)).toEqual(verdicts);
  });

  it.each([
    ['random', 'violation'],
    ['sticky', 'ok'],
  ])('%s: monotonic reads are %s while no replica fails', (policy, verdict) => {
    const script = [post, ...Array.from({ length: 12 }, (_, i) => get(1_020 + 20 * i, 'c2'))];
    const values = reads(run({ reads: policy as 'random', replicas: [] }, { script }));
    expect(values.some((value, i) => value === null && values[i - 1] === 1) ? 'violation' : 'ok').toBe(verdict);
  });

  it('primary: a router that has seen no write finds the primary with a marker', () => {
    const script = [write(1_000, 'c2', 'db-1', 1), get(1_050)];
    expect(reads(run({ reads: 'primary' }, { script }))).toEqual([1]);
  });
});

describe('tokens', () => {
  it('bind only their own session', () => {
    expect(reads(run({}, { script: [post, get(1_020, 'c2'), get(1_040)] }))).toEqual([null, 1]);
  });

  it('a read waits for its replica, unless waitMs ends first', () => {
    const script = [post, get(1_020)];
    const [patient, hasty] = [500, 0].map((waitMs) => run({ waitMs }, { script }));
    expect([reads(patient!), reads(hasty!)]).toEqual([[1], [1]]);
    expect([patient!.marks.get('fell-back'), hasty!.marks.get('fell-back')]).toEqual([undefined, 1]);
    expect(patient!.history.at(-1)!.time).toBeGreaterThan(ms(1_300));
    expect(hasty!.history.at(-1)!.time).toBeLessThan(ms(1_030));
  });

  it('a session that was evicted, or lost in a restart, keeps its guarantees', () => {
    expect(reads(run({ sessionsMax: 1 }, { script: [post, get(1_020, 'c2'), get(1_100)] })).at(-1)).toBe(1);
    const faults = [{ do: 'crash', target: 'router', at: '1020ms', for: '10ms' }];
    expect(reads(run({}, { script: [post, get(1_050)], faults }))).toEqual([1]);
  });

  it('a session is served by one of several routers', () => {
    const script = [post, ...[1_100, 1_150, 1_200, 1_250].map((at) => get(at))];
    const { history } = run({ waitMs: 0 }, { script }, 3);
    const answers = history.filter(({ type }) => type === 'ok');
    expect(answers.map(({ value }) => value)).toEqual([1, 1, 1, 1, 1]);
    expect(new Set(answers.map(({ node }) => node)).size).toBe(1);
  });

  it('a read fails rather than return an old value if no up-to-date node is left', () => {
    const faults = [{ do: 'crash', target: 'db-1', at: '1020ms' }];
    expect(reads(run({ timeoutMs: 150 }, { script: [post, get(1_030)], faults }))).toEqual([
      'no suitable node answered',
    ]);
  });
});

describe('mistakes in a scenario', () => {
  it('a request without a session fails with an explanation', () => {
    expect(reads(run({}, { script: [get(1_000)], clients: undefined }))).toEqual([
      'options.reads is token, but the request has no session; set clients.retry to true',
    ]);
  });

  it('a replica must be a node of the store', () => {
    expect(() => run({ replicas: ['db-7'] }, { script: [post] })).toThrow('db-7, which is not a node of db');
  });
});

describe('session-router/stormy fails', () => {
  const withoutTokens = overridesNode<SessionRouter>(({ options }) => ({ options: { ...options, reads: 'sticky' } }));
  const neverCalls = overridesNode<SessionRouter>(() => ({ call: () => {} }));

  it.each([
    ['sessions have no tokens', withoutTokens, 'session'],
    ['reads never reach the store', neverCalls, 'a read succeeds'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('session-router/stormy', inPart('router', sabotage))).toBe(property);
  });
});

it('session-router/read-latency: latency and missing posts follow their formulas', () => {
  const { comparisons } = readLatency.run({ seed: '1', settings: { posts: 20 }, progress: () => undefined });
  expect(comparisons).toHaveLength(40);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
