import { describe, expect, it } from 'vitest';
import { ms, Simulation, type Message } from '../../../engine/index.js';
import { onEpochEnds } from '../../../protocols/partitioned-log/follower.js';
import type { PartitionedLog, PartitionedLogNode } from '../../../protocols/partitioned-log/shape.js';
import { runScenario, simulationConfig, withSettings, type ScenarioRun } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  assertSameAtBothSpeeds,
  dropsMessages,
  overridesNode,
  replacesHandlers,
  swallowsReplies,
  type Sabotage,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { notCheckedIn, refusalOf } from '../checks-of-scenario.js';

function run(name: string, settings: Parameters<typeof withSettings>[1] = {}, sabotage?: Sabotage): ScenarioRun {
  const scenario = withSettings(named(`partitioned-log/${name}`), settings);
  return runScenario({ ...scenario, protocol: sabotage?.(scenario.protocol) ?? scenario.protocol }, { seed: '1' });
}

function rewrites(change: (message: Message<PartitionedLog>) => Message<PartitionedLog>): Sabotage {
  return overridesNode<PartitionedLog>((node) => ({ send: (to, message) => node.send(to, change(message)) }));
}

/** Makes the handlers run with these options, while the invariants still use the scenario's options. */
function believes(options: Partial<PartitionedLog['options']>): Sabotage {
  return overridesNode<PartitionedLog>((node) => ({ options: { ...node.options, ...options } }));
}

const keepsHighWatermark = replacesHandlers({
  onMessage: {
    EpochEnds(untyped, message) {
      const node = untyped as unknown as PartitionedLogNode;
      const { highWatermark } = node.volatile.replicas[0]!;
      onEpochEnds(node, message);
      node.volatile.replicas[0]!.highWatermark = highWatermark;
    },
  },
});

const withoutEpochs = rewrites((message) =>
  message.type === 'Assign'
    ? { ...message, partitions: message.partitions.map(({ read: _, ...rest }) => rest) }
    : message,
);

const forgetsLastReplica = rewrites((message) =>
  message.type === 'Metadata'
    ? { ...message, partitions: message.partitions.map((one) => ({ ...one, inSync: one.inSync.slice(0, 2) })) }
    : message,
);

const servesUncommitted = overridesNode<PartitionedLog>(({ volatile, durable }) => {
  if (durable.logs[0]?.records.length !== 1) return {};
  return {
    volatile: { ...volatile, replicas: volatile.replicas.map((replica) => ({ ...replica, highWatermark: 1 })) },
  };
});

describe('a correct run passes, and the invariant detects', () => {
  it.each([
    ['a high watermark that outlives its log', 'discarded-log', keepsHighWatermark, 'High Watermark In Log'],
    ['a commit with one copy', 'one-copy', believes({ minInSync: 1 }), 'Committed Records Are Replicated'],
    ['a consumer that misses a truncation', 'consumer-after-truncation', withoutEpochs, 'No Record Skipped'],
    ['a consumer that gets an uncommitted record', 'one-copy', servesUncommitted, 'Consumers Read Committed'],
    ['a record that is dead-lettered too early', 'poison', believes({ triesMax: 2 }), 'Dead Letters Were Tried'],
  ])('%s', (_, name, sabotage, property) => {
    expect(run(name).verdict).toBe('ok');
    expect(run(name, {}, sabotage).violations[0]?.property).toBe(property);
  });

  it('a leader that does not wait for an in-sync replica', () => {
    const config = simulationConfig(named('partitioned-log/happy-path'), { seed: '1' });
    const protocol = forgetsLastReplica(config.protocol);
    const { violations } = new Simulation({ ...config, protocol, until: ms(300), continueAfterViolation: true }).run();
    expect(violations.map(({ property }) => property)).toEqual([
      'Leader Counts Electable Replicas',
      'Committed Records Are Replicated',
    ]);
  });
});

it('a consumer receives the records that replace the ones it has already read', () => {
  const { marks } = run('consumer-after-truncation').result;
  expect([marks.get('detected-truncation'), marks.get('effect')]).toEqual([1, 5]);
});

it('a record with one copy is not consumed while the followers stay down', () => {
  const { result } = run('one-copy', { until: '1900ms' });
  expect([result.marks.get('fenced'), result.marks.get('effect')]).toEqual([2, undefined]);
});

describe('a storm fails if', () => {
  it.each([
    ['stormy', 'no record is committed', dropsMessages('Written'), 'progress'],
    ['stormy', 'no producer is answered', swallowsReplies('send'), 'progress'],
    ['stormy-small', 'no record is replicated', dropsMessages('Records'), 'progress'],
    ['stormy-consumers', 'no record is committed', dropsMessages('Written'), 'progress'],
    ['stormy-consumers', 'no record is delivered', dropsMessages('Polled'), 'Consumers Make Progress'],
    ['stormy-consumers', 'no offset is committed', dropsMessages('Commit'), 'Consumers Make Progress'],
    ['stormy-unclean', 'no record is delivered', dropsMessages('Poll'), 'Consumers Make Progress'],
    ['stormy-unclean', 'consumers ignore epochs', withoutEpochs, 'No Record Skipped'],
  ])('%s: %s', (storm, _, sabotage, property) => {
    expect(assertFailsWithoutGuarantee(`partitioned-log/${storm}`, sabotage)).toBe(property);
  });

  it('stormy-consumers: consumers never finish processing a record', () => {
    const { violations } = run('stormy-consumers', { 'options.workMs': '1000000' });
    expect(violations[0]?.property).toBe('Consumers Make Progress');
  });
});

it('consumers that are permanently down do not violate progress', () => {
  const { verdict } = run('consumer-crash', {
    faults: JSON.stringify([{ do: 'crash', target: ['a', 'b'], at: '1s' }]),
  });
  expect(verdict).toBe('ok');
});

it('lists and maps can be record values', () => {
  const operations = [{ request: 'send', args: { key: '$key', value: { items: ['$unique', [1]], same: null } } }];
  const scenario = withSettings(named('partitioned-log/consumer-restart'), {
    'clients.operations': JSON.stringify(operations),
  });
  const { verdict, result } = runScenario(scenario, { seed: '1' });
  expect([verdict, result.marks.get('effect')! > 50]).toEqual(['ok', true]);
  assertSameAtBothSpeeds({ ...simulationConfig(scenario, { seed: '1' }), until: ms(400) }, ['1']);
});

it.each([
  ['acks', 'ALL', 'one of none, leader, all'],
  ['delivery', 'exactly-once', 'one of at-most-once, at-least-once, effectively-once'],
  ['partitions', '0', 'an integer of at least 1'],
])('options.%s = %s is rejected', (option, value, expected) => {
  expect(refusalOf('partitioned-log/happy-path', option, value)).toContain(expected);
});

it('invariants that are disabled or had nothing to check are reported as not checked', () => {
  expect(notCheckedIn('partitioned-log/consumer-after-truncation')).toEqual([
    'Log Matching',
    'Acknowledged Records Survive',
    'No Record Twice',
    'Dead Letters Were Tried',
    'Consumers Make Progress',
  ]);
  expect(notCheckedIn('partitioned-log/one-copy', { until: '400ms' })).toHaveLength(11);
});
