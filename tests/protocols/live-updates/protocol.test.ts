import { describe, expect, it } from 'vitest';
import type { LiveUpdates } from '../../../protocols/live-updates/protocol.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { delayExperiment } from '../../../scenarios/live-updates/experiments/delay.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { runSwarm } from '../../analysis/search/run-swarm.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  inPart,
  overridesNode,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { answers, marked, runTransport } from '../transport-runs.js';

function run(options: Partial<LiveUpdates['options']>, fields: object, behind?: object) {
  return runTransport({ protocol: 'live-updates', options, uses: { backend: 'db' } }, fields, behind);
}

const sequences = (...numbers: number[]) => numbers.map((sequence) => ({ sequence }));
const threeWrites = [500, 1_000, 1_500].map((atMs, i) => write(atMs, 'c1', 'www', i));

describe.each(['polling', 'long-polling', 'websocket', 'sse'] as const)('%s', (transport) => {
  const options = { transport, intervalMs: 200, holdMs: 300 };

  it.each([
    ['the device restarts', { do: 'crash', target: 'phone', at: '900ms', for: '300ms' }],
    ['the server restarts', { do: 'crash', target: 'www', at: '700ms', for: '100ms' }],
    ['responses are slow', { do: 'link', from: 'www', to: 'phone', rule: { latency: '700ms' }, at: '400ms' }],
  ])('delivers each update once if %s', (_, fault) => {
    expect(marked(run(options, { script: threeWrites, faults: [fault] }), 'delivered')).toEqual(sequences(1, 2, 3));
  });

  it('continues after a reload', () => {
    const faults = [{ do: 'crash', target: 'phone', at: '400ms', for: '800ms' }];
    const outcome = run({ ...options, retainedMax: 1 }, { script: threeWrites, faults });
    expect([outcome.verdict, marked(outcome, 'reloaded'), marked(outcome, 'delivered')]).toEqual([
      'ok',
      [{ skipped: 2 }],
      sequences(3),
    ]);
  });
});

describe('the server', () => {
  it('publishes writes but not reads', () => {
    const outcome = run({}, { script: [write(500, 'c1', 'front', 1), read(700, 'c1', 'www')] });
    expect([answers(outcome), marked(outcome, 'published')]).toEqual([['ok', 1], sequences(1)]);
  });

  it.each([
    ['fail', { errorFraction: 1 }, 0],
    ['info', { serviceMs: 500, serviceTimes: 'constant' }, 1],
  ])('after the outcome %s with %o, publishes %i updates', (type, options, count) => {
    const script = [{ at: 0, client: 'c1', request: 'work', args: {}, target: 'www' }];
    const outcome = run({ timeoutMs: 100 }, { script }, { db: { protocol: 'app-server', options } });
    expect([answers(outcome), marked(outcome, 'published').length]).toEqual([[type], count]);
  });

  it('answers a long poll after holdMs', () => {
    const { result } = run({ transport: 'long-polling', holdMs: 900 }, {});
    expect([...result.trace!.events()].filter(({ kind, name }) => kind === 'send' && name === 'Get')).toHaveLength(4);
  });
});

it('live-updates/falls-behind passes with a longer feed', () => {
  const scenario = withSettings(named('live-updates/falls-behind'), { 'parts.feed.options.retainedMax': '100' });
  expect(runScenario(scenario, { seed: '1' }).result.marks.get('delivered')).toBe(24);
});

describe('with a slow disk', () => {
  const script = Array.from({ length: 30 }, (_, i) => write(500 + 50 * i, `c${i + 1}`, 'www', i));
  const every = (periodMs: number, fault: object) =>
    Array.from({ length: 1_200 / periodMs }, (_, i) => ({ ...fault, at: `${800 + periodMs * i}ms`, for: '5ms' }));

  it.each([
    ['crashes of the device tear its writes', every(150, { do: 'crash', target: 'phone' })],
    ['crashes of the server tear its writes', every(300, { do: 'crash', target: 'www' })],
    ['connections break while updates wait', every(150, { do: 'partition', shape: { isolate: 'phone' } })],
  ])('a device skips no update if %s', (_, faults) => {
    const outcome = run({}, { script, faults, disk: { syncLatency: '40ms', torn: 1 } });
    expect(outcome.violations).toEqual([]);
    expect(marked(outcome, 'delivered').at(-1)).toEqual(marked(outcome, 'published').at(-1));
  });
});

describe('live-updates/stormy fails', () => {
  const omitsAnUpdate = overridesNode<LiveUpdates>((node) => ({
    send: (to, message) =>
      node.send(
        to,
        message.type === 'Updates'
          ? { ...message, updates: message.updates.filter(({ sequence }) => sequence !== 2) }
          : message,
      ),
  }));

  it.each([
    ['the server omits an update', omitsAnUpdate, 'No Gaps'],
    ['the server ignores devices', dropsMessages('Get'), 'laptop receives an update'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('live-updates/stormy', inPart('feed', sabotage))).toBe(property);
  });
});

it.each([
  ['keeps-first-event-id', 'No Duplicates'],
  ['forgets-last-event-id', 'No Gaps'],
])('default fuzzing of server-sent events finds %s', (bug, property) => {
  const scenario = withSettings(named('live-updates/generic'), { 'parts.feed.options.transport': 'sse' });
  const violated = (options: { bug?: string }) =>
    runSwarm(scenario, '1', drawSwarm(scenario, '1'), options, 'direct').violations[0]?.property;
  expect([violated({ bug }), violated({})]).toEqual([property, undefined]);
});

it('live-updates/delay: delays and request rates follow their formulas', () => {
  const { comparisons } = delayExperiment.run({ seed: '1', settings: { updates: 150 }, progress: () => undefined });
  expect(comparisons).toHaveLength(30);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
