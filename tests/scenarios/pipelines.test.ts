import { describe, expect, it } from 'vitest';
import { readYamlScenario, runScenario, type ScenarioRun } from '../../harness/index.js';
import { yamlText } from '../harness/yaml-text.js';

const LOG = { protocol: 'partitioned-log', nodes: 6 };
const QUEUE = { protocol: 'message-queue', nodes: 3 };

function run(broker: { protocol: string; [field: string]: unknown }, faults: object[] = []): ScenarioRun {
  const cache = { protocol: 'caching', uses: { store: 'db' } };
  const operations = [{ request: broker.protocol === LOG.protocol ? 'send' : 'publish' }, { request: 'read' }];
  const scenario = {
    name: 'test',
    summary: 'A test.',
    parts: {
      api: { protocol: 'gateway', uses: { services: ['broker', 'cache'] }, options: { timeoutMs: 100 } },
      broker: { uses: { backend: 'db', caches: ['other', 'cache'] }, ...broker },
      cache,
      other: cache,
      db: { protocol: 'lsm-tree' },
    },
    clients: { to: 'api', count: 2, keys: 2, retry: true, stop: '1200ms', operations },
    faults,
    check: { workload: 'pipeline', settle: '500ms' },
    until: '2500ms',
  };
  return runScenario(readYamlScenario(yamlText(scenario), 'test.yaml'), { seed: '1' });
}

const outcomeOf = ({ violations, verdict }: ScenarioRun): string => violations[0]?.property ?? verdict;
const drops = (from: string, to: string) => [{ do: 'link', from, to, rule: { loss: 1 }, at: '500ms', for: '800ms' }];

describe.each([
  { broker: LOG, careless: { delivery: 'at-least-once' }, idempotent: {}, invariant: 'No Effect Twice' },
  { broker: QUEUE, careless: { consumer: 'careless' }, idempotent: { sticky: false }, invariant: 'at most once' },
])('a pipeline through $broker.protocol', ({ broker, careless, idempotent, invariant }) => {
  it('duplicates messages when replies are lost, unless its consumers are idempotent', () => {
    const [violation] = run({ ...broker, options: careless }, drops('db', 'broker')).violations;
    // The database did what it was asked to do, so the report must not blame it.
    expect([violation!.property, violation!.part]).toEqual(['duplicated', undefined]);
    const fixed = run({ ...broker, options: idempotent }, drops('db', 'broker'));
    expect(outcomeOf(fixed)).toBe('ok');
    expect(fixed.coverage.find(({ check }) => check === invariant)!.reason).toContain('in the backend');
  });

  it('loses messages when calls are lost if it commits first, and otherwise builds up a backlog', () => {
    const options = { delivery: 'at-most-once', promise: 'at-most-once' };
    expect(outcomeOf(run({ ...broker, options }, drops('broker', 'db')))).toBe('lost');
    const delayed = run(broker, drops('broker', 'db'));
    const { total, windows } = delayed.result.parts![1]!;
    expect([outcomeOf(delayed), windows.at(-1)!.queueMax]).toEqual(['ok', 0]);
    expect(total.queueMax).toBeGreaterThan(5);
  });

  it('needs its invalidations, and repeats lost ones', () => {
    expect(outcomeOf(run({ ...broker, uses: { backend: 'db' } }))).toBe('lost');
    expect(outcomeOf(run(broker, drops('broker', 'cache')))).toBe('ok');
  });

  it.each([
    [{ nodes: 1 }, 'no consumer is left to call db'],
    [{ options: { request: 'insert' } }, 'the option request is "insert", but db handles only read, write'],
    [{ uses: { caches: 'cache' } }, 'the port caches needs the port backend'],
    [{ uses: { backend: 'db', caches: 'db' } }, 'needs the requests invalidate'],
  ])('rejects %j', (fields, message) => {
    expect(() => run({ ...broker, ...fields })).toThrow(message);
  });
});

it('the check also applies to pub-sub, whose subscriber writes through the cache', () => {
  const options = { queues: [{ name: 'rows', to: 'cache', request: 'append' }] };
  expect(outcomeOf(run({ protocol: 'pub-sub', uses: { subscribers: 'cache' }, options }))).toBe('ok');
});

it('the backend does not take the offsets that an unclean election reuses for duplicates', () => {
  const replication = { brokers: 2, partitions: 1, minInSync: 1, lagMs: 100, sessionMs: 150 };
  const options = { ...replication, uncleanElection: true, keepsAcknowledged: false };
  const { history, marks } = run({ ...LOG, options }, [
    { do: 'crash', target: 'broker-3', at: '30ms', for: '670ms' },
    { do: 'crash', target: 'broker-2', at: '650ms', for: '1s' },
  ]).result;
  const valuesOf = (request: string) =>
    history.flatMap(({ f, type, time, value }) => (f === request && type === 'ok' && time > 700_000 ? value : []));
  expect(marks.get('detected-truncation')).toBe(1);
  expect(valuesOf('send')).not.toEqual([]);
  expect(valuesOf('read')).toEqual(expect.arrayContaining(valuesOf('send') as number[]));
});
