import { describe, expect, it } from 'vitest';
import { ms, nodeId, Simulation, type ObservedEvent } from '../../../engine/index.js';
import { recommend } from '../../../protocols/orchestrator/autoscaler.js';
import { orchestrator, type Orchestrator } from '../../../protocols/orchestrator/protocol.js';
import { oscillation } from '../../../scenarios/orchestrator/experiments/oscillation.js';
import { recovery } from '../../../scenarios/orchestrator/experiments/recovery.js';
import { readYamlScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  inPart,
  overridesNode,
  replacesHandlers,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<Orchestrator['options']>;

/** Runs a cluster with two workers, and returns its marks and the pods that each worker runs at the end. */
function run(options: Options, fields: object = {}, moreParts: object = {}, seed = '1') {
  const nodes = ['controller', 'scheduler', 'autoscaler', 'w1', 'w2'];
  const cluster = { protocol: 'orchestrator', nodes, options, uses: { store: 'db' } };
  const parts = { cluster, db: { protocol: 'raft' }, ...moreParts };
  const scenario = { name: 'test/cluster', summary: 'A test.', parts, network: { latency: '1ms' }, until: '3s' };
  const events: ObservedEvent[] = [];
  const simulation = new Simulation({
    ...simulationConfig(readYamlScenario(yamlText({ ...scenario, ...fields }), 'test.yaml'), { seed }),
    observer: (event) => void events.push(event),
  });
  const { history, violations } = simulation.run();
  expect(violations).toEqual([]);
  const running = simulation.world.nodes
    .filter(({ id }) => /^w\d/.test(id))
    .map(({ up, volatile }) => (up ? [...(volatile as unknown as Orchestrator['volatile']).running.keys()] : null));
  const marks = (wanted: string) => events.filter(({ kind, name }) => kind === 'mark' && name === wanted);
  const answers = history.filter(({ type }) => type !== 'invoke').map(({ type, error }) => error ?? type);
  return { running, answers, marks, details: (name: string) => marks(name).map(({ body }) => body) };
}

const crash = (target: string, atMs: number, forMs?: number) => ({
  do: 'crash',
  target,
  at: `${atMs}ms`,
  ...(forMs && { for: `${forMs}ms` }),
});
const scale = (atMs: number, replicas: number) => ({
  at: `${atMs}ms`,
  client: 'c1',
  request: 'scale',
  args: { replicas },
});
const work = [{ request: 'work', args: {} }];

describe('the controller and the scheduler', () => {
  it.each(['raft', 'zab', 'multi-paxos'])('replace the pod of a dead worker, over %s', (protocol) => {
    const fields = { faults: [crash('w2', 1_500)], until: '3600ms' };
    const { running, details } = run({}, fields, { db: { protocol, nodes: 3 } });
    expect(running).toEqual([['p1', 'p3', 'p4'], null]);
    expect(details('worker-lost')).toEqual([{ worker: 'w2' }]);
  });

  it('follow scale requests, delete the newest pods first, and refuse invalid counts', () => {
    const { running, answers } = run({}, { script: [scale(1_000, 5), scale(2_000, 2), scale(2_100, 1.5)] });
    expect(running).toEqual([['p1'], ['p2']]);
    expect(answers).toEqual(['ok', 'ok', 'replicas is 1.5; expected an integer from 0 to replicasMax (20)']);
  });

  it('leave a pod pending until a worker has room', () => {
    const { running, details } = run({ podsPerWorker: 2 }, { faults: [crash('w2', 1_000, 1_500)], until: '3500ms' });
    expect(details('unschedulable')).toContainEqual({ pod: 'p4' });
    expect(running).toEqual([['p1', 'p3'], ['p4']]);
  });

  it('do not replace the pods of a worker that restarts quickly', () => {
    const { details } = run({}, { faults: [crash('w2', 1_500, 50)] });
    expect(details('pod-created')).toHaveLength(3);
    expect(details('pod-ready').at(-1)).toEqual({ pod: 'p2' });
  });

  it.each(['crash', 'pause'])('evict nothing after a %s of the store, during which pods keep serving', (fault) => {
    const { details, answers } = run(
      {},
      {
        faults: [{ ...crash('db', 1_500, 1_500), do: fault }],
        clients: { count: 1, target: 'random', start: '1400ms', operations: work },
        until: '4500ms',
      },
    );
    expect(details('worker-lost')).toEqual([]);
    expect(new Set(answers)).toEqual(new Set(['ok']));
  });

  it('catch up with what happened while the controller was down, and remember a lost worker', () => {
    const faults = [crash('w2', 1_100), crash('controller', 1_000, 500), crash('controller', 3_000, 10)];
    const { running, details } = run({}, { faults, until: '4200ms' });
    expect(running).toEqual([['p1', 'p3', 'p4'], null]);
    expect(details('worker-lost')).toHaveLength(1);
  });

  it('fence off a write from before a restart', () => {
    // The controller's first creations reach the store only after it has restarted and polled.
    const faults = [
      { do: 'link', from: 'controller', to: 'db', types: ['request:cas'], rule: { hold: true }, at: 0, for: '1200ms' },
      crash('controller', 600, 10),
    ];
    expect(run({}, { faults }).running.flat()).toHaveLength(3);
  });
});

describe('evictions', () => {
  const workers = (count: number) => Array.from({ length: count }, (_, i) => `w${i + 1}`);
  const cutOff = (count: number, forMs: number) => [
    { do: 'partition', shape: { groups: [workers(count), 'db'] }, at: '1500ms', for: `${forMs}ms` },
  ];

  /** Runs a cluster with one pod on each of its first five workers. */
  function runWith(count: number, options: Options, fields: object, seed?: string) {
    const nodes = ['controller', 'scheduler', 'autoscaler', ...workers(count)];
    const all = { replicas: Math.min(count, 5), ...options };
    const cluster = { protocol: 'orchestrator', nodes, options: all, uses: { store: 'db' } };
    return run({}, { until: '5s', ...fields }, { cluster }, seed);
  }

  it.each([
    [1, 1],
    [3, 3],
    [3, 5],
  ])('stop while %i of %i workers are cut off, and none follows their return', (lost, count) => {
    for (const seed of ['1', '2', '3']) {
      const { marks } = runWith(count, {}, { faults: cutOff(lost, 2_000) }, seed);
      expect([marks('worker-lost').length, marks('pod-deleted')]).toEqual([lost, []]);
    }
  });

  it.each([
    [2, 3, {}, 600],
    [3, 6, {}, 600],
    [3, 5, { unhealthyFraction: 0.7 }, 600],
    [30, 51, { evictionMs: 50 }, 600],
  ])('of %i of %i workers with %j are %i ms apart', (lost, count, options, gapMs) => {
    const { marks } = runWith(count, { evictionMs: 500, ...options }, { faults: cutOff(lost, 9_000), until: '3600ms' });
    const [first, second] = marks('pod-deleted');
    // The controller acts in the first period after the interval has passed.
    expect(second!.time - first!.time).toBeCloseTo(ms(gapMs), -4);
  });

  it('resume for a worker that stays away when the others return', () => {
    const { details } = runWith(3, {}, { faults: [...cutOff(3, 1_500), crash('w3', 2_000)] });
    expect(details('pod-deleted')).toEqual([{ pod: 'p3' }]);
  });

  it('are not replaced by a scale-down, and clients are served, while all workers are cut off', () => {
    const options = { autoscale: true, scaleMs: 400, stabilisationMs: 1_200, targetUtilisation: 0.01, replicasMax: 3 };
    const clients = { count: 3, target: 'random', start: '1s', think: '50ms', operations: work };
    const { answers, marks } = runWith(3, options, { faults: cutOff(3, 9_000), clients });
    expect([marks('pod-deleted'), new Set(answers)]).toEqual([[], new Set(['ok'])]);
  });
});

it('a load balancer spreads requests over a cluster', () => {
  const front = { protocol: 'load-balancer', uses: { backends: 'cluster' }, options: { healthIntervalMs: 0 } };
  const { answers } = run({}, { clients: { count: 2, start: '1500ms', operations: work }, until: '2s' }, { front });
  expect(answers.length).toBeGreaterThan(5);
  expect(new Set(answers)).toEqual(new Set(['ok']));
});

describe('the autoscaler', () => {
  it.each([
    ['doubles the pods at twice the target', 4, 1, 8],
    ['halves them at half the target', 4, 0.25, 2],
    ['rounds up', 4, 0.56, 5],
    ['ignores a deviation within the tolerance', 4, 0.54, 4],
    ['counts only ready pods', 1, 1.5, 3],
    ['keeps replicasMin', 4, 0, 1],
    ['keeps replicasMax', 4, 9, 20],
  ])('%s', (_, ready, utilisation, expected) => {
    expect(recommend(orchestrator.options, 4, ready, utilisation)).toBe(expected);
  });

  it('leaves a replica set at zero', () => {
    const fields = { clients: { count: 1, operations: work }, script: [{ ...scale(1_960, 0), client: 'c2' }] };
    const { running, details } = run({ autoscale: true, syncMs: 20, cacheDelayMs: 300 }, fields);
    expect([running, details('scaled-up')]).toEqual([[[], []], []]);
  });

  it('limits each step up, and scales down only after the window', () => {
    const options = { replicas: 1, replicasMax: 12, targetUtilisation: 0.001, scaleMs: 1_000, stabilisationMs: 2_000 };
    const clients = { count: 1, stop: '3s', operations: work };
    const { details, marks } = run({ ...options, autoscale: true }, { clients, until: '7500ms' });
    expect(details('scaled-up')).toMatchObject([{ to: 5 }, { to: 10 }, { to: 12 }]);
    const [down] = marks('scaled-down');
    expect(down!.time - marks('scale-down-held')[0]!.time).toBeCloseTo(ms(2_000), -4);
  });
});

it.each([
  [{ replicas: 21 }, {}, /replicas \(21\) exceeds replicasMax \(20\)/],
  [{}, { cluster: { protocol: 'orchestrator', nodes: 3, uses: { store: 'db' } } }, /at least 4 are needed/],
  [{}, { db: { protocol: 'app-server' } }, /read/],
])('rejects the options %j with the parts %j', (options, parts, message) => {
  expect(() => run(options, {}, parts)).toThrow(message);
});

describe('orchestrator/stormy fails', () => {
  const withOptions = (changed: Options) =>
    overridesNode<Orchestrator>(({ options }) => ({ options: { ...options, ...changed } }));
  const slowWorker = overridesNode<Orchestrator>(({ id, options }) =>
    id === 'w1' ? { options: { ...options, startMs: 60_000 } } : {},
  );
  const onlyFirstWorker = overridesNode<Orchestrator>(({ members, options }) => ({
    members: members.slice(0, 4),
    options: { ...options, podsPerWorker: 10 },
  }));

  it.each([
    ['the controller has no expectations', withOptions({ expectations: false, cacheDelayMs: 700 }), 'No Surplus Pods'],
    ['the scheduler fills one worker', onlyFirstWorker, 'Pods Fit'],
    ['there is no stabilisation window', withOptions({ stabilisationMs: 0 }), 'Stable Scale-Down'],
    ['pods never start', replacesHandlers({ onTimer: { started: () => undefined } }), 'progress'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('orchestrator/stormy', inPart('cluster', sabotage))).toBe(property);
  });

  it('if the controller evicts although all workers are lost', () => {
    // The controller believes in three more workers. It never reads their heartbeats, so they are never lost.
    const unaware = overridesNode<Orchestrator>((node) => ({
      members: node.id === 'controller' ? [...node.members, ...['x1', 'x2', 'x3'].map(nodeId)] : node.members,
      call(port, request, args, context, options) {
        if (context.step !== 'heartbeat' || !context.worker.startsWith('x'))
          node.call(port, request, args, context, options);
      },
    }));
    const cut = { do: 'partition', shape: { groups: [['w1', 'w2', 'w3'], 'store'] }, at: '2s', for: '4s' };
    const storm = withSettings(named('orchestrator/stormy'), { faults: JSON.stringify([cut]) });
    expect(assertFailsWithoutGuarantee(storm, inPart('cluster', unaware))).toBe('No Mass Eviction');
  });

  it('if one worker never starts its pods', () => {
    const property = assertFailsWithoutGuarantee('orchestrator/stormy', inPart('cluster', slowWorker), ['2']);
    expect(property).toBe('all replicas are ready');
  });
});

it.each([
  [recovery, { runs: 4 }, 6],
  [oscillation, { rounds: 20 }, 5],
])('$name matches the derived values', (experiment, settings, count) => {
  const { comparisons } = experiment.run({ seed: '1', settings, progress: () => undefined });
  expect(comparisons).toHaveLength(count);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
