import { expect, it } from 'vitest';
import { countEach } from '../../../base/maps.js';
import { makeRepro, runRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { runScenario, summaryOf, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { mean } from '../../../harness/statistics.js';
import { requestsOf } from '../../../harness/run/requests.js';
import { store } from '../../harness/timeline/stores.js';

const counter = defineProtocol<{ durable: { count: number }; requests: { read: { args: object; result: null } } }>({
  name: 'counter',
  summary: 'Counts and answers every read.',
  durable: () => ({ count: 0 }),
  onRequest: {
    read(node, { ref }) {
      node.durable.count++;
      node.reply(ref, null);
    },
  },
});

const operations = [{ request: 'read' }];
const seed = '1';

function server(processing: unknown, more: object = {}): Scenario {
  return store('abd', '3s', [{ do: 'slow', target: 'all', processing, at: 0 }], {
    protocol: counter,
    nodes: 1,
    network: { latency: '1ms' },
    clients: { count: 1, think: '500ms', start: '1s', operations },
    ...more,
  });
}

const latencyOf = (run: ScenarioRun): number => summaryOf(run).latency!.p50;

it.each(['direct', 'recorded'] as const)('a reply waits for its own handler in %s mode', (executionMode) => {
  expect(latencyOf(runScenario(server('100ms'), { seed, executionMode }))).toBe(ms(1 + 100 + 1));
});

// By Pollaczek and Khinchine, the mean wait at half the capacity is half a constant service time, or one exponential one.
it.each([
  { queue: 'M/D/1', processing: '10ms', waitMs: 5, more: {} },
  { queue: 'M/D/1 with a disk', processing: '10ms', waitMs: 5, more: { disk: { syncLatency: '1ms' } } },
  { queue: 'M/M/1', processing: { exponential: { mean: '10ms' } }, waitMs: 10, more: {} },
])('a single server is the queue $queue', ({ processing, waitMs, more }) => {
  const scenario = server(processing, { until: '200s', clients: { count: 40, rate: 50, operations }, ...more });
  const requests = requestsOf(runScenario(scenario, { seed }).result.history, scenario.until);
  expect(mean(requests.map(({ from, to }) => to - from)) / ms(1 + waitMs + 10 + 1)).toBeCloseTo(1, 1);
});

it.each([3, 5])('a leader of %i nodes is limited by the messages that it handles for each write', (nodes) => {
  const slowLeader = { do: 'slow', target: 'leader', processing: '1ms', at: '3s' };
  const scenario = store('multi-paxos', '6s', [slowLeader], {
    nodes,
    network: { latency: '1ms' },
    options: { heartbeatMs: 400, electionTimeoutMsMin: 1_000, electionTimeoutMsMax: 2_000 },
    clients: { count: 8, think: '0ms', start: '3s', operations: [{ request: 'write' }] },
  });
  const run = runScenario(scenario, { seed, trace: 'events' });
  const { ok, throughput } = summaryOf(run);
  const received = countEach(Array.from(run.result.trace!.events(['deliver']), ({ node }) => node));
  // The leader handles the request, its own Accept, and the answer of every node.
  const messagesPerWrite = 2 + nodes;
  expect(Math.max(...received.values()) / ok).toBeCloseTo(messagesPerWrite, 0);
  expect(throughput / (1_000 / messagesPerWrite)).toBeCloseTo(1, 1);
});

/** Answers a read after a message to itself and a timer, which makes three handlers. */
const detour = defineProtocol<{
  volatile: { ref: string };
  messages: { Note: object };
  timers: { later: null };
  requests: { read: { args: object; result: null } };
}>({
  name: 'detour',
  summary: 'Answers every read in its third handler.',
  volatile: () => ({ ref: '' }),
  onRequest: {
    read(node, { ref }) {
      node.volatile.ref = ref;
      node.send(node.id, { type: 'Note' });
    },
  },
  onMessage: { Note: (node) => node.setTimer('later', 0, null) },
  onTimer: { later: (node) => node.reply(node.volatile.ref as never, null) },
});
const perHandler = { do: 'slow', target: 'all', processing: '10ms', at: 0 };
const perMessage = { ...perHandler, processing: '100ms', per: 'message' };

it.each([
  { charged: 'each handler', faults: [perHandler], costMs: 3 * 10 },
  { charged: 'the request', faults: [perMessage], costMs: 100 },
  { charged: 'both', faults: [perHandler, perMessage], costMs: 3 * 10 + 100 },
  { charged: 'the fault that has not ended', faults: [{ ...perHandler, for: '500ms' }, perMessage], costMs: 100 },
])('a node pays for $charged', ({ faults, costMs }) => {
  const scenario = server(0, { protocol: detour, faults });
  for (const executionMode of ['direct', 'recorded'] as const)
    expect(latencyOf(runScenario(scenario, { seed, executionMode }))).toBe(ms(1 + costMs + 1));
});

it('a repro records the timing', () => {
  const scenario = server('100ms', { faults: [] });
  const repro = makeRepro(runScenario(scenario, { seed, faults: server('100ms').faults! }), {});
  expect(latencyOf(runRepro(scenario, repro))).toBe(ms(102));
});
