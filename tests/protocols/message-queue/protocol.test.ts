import { describe, expect, it } from 'vitest';
import { deliveryCounts, type DeliveryEvent } from '../../../checkers/index.js';
import { ms, seconds, Simulation } from '../../../engine/index.js';
import { messageQueue, type MessageQueue } from '../../../protocols/message-queue/protocol.js';
import { runScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import {
  assertFailsWithoutGuarantee,
  assertReplaysIdentically,
  assertRunsPoisoned,
  assertSameAtBothSpeeds,
  dropsMessages,
  replacesHandlers,
  swallowsReplies,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { notCheckedIn, refusalOf } from '../checks-of-scenario.js';
import { NIGHTLY, sampled } from '../../optional.js';

const STORMY = ['message-queue/stormy', 'message-queue/stormy-at-most-once'];

describe('swarms find no violation', NIGHTLY, () => {
  it.each(STORMY)('%s', (name) => {
    for (let seed = 1; seed <= 10; seed++) {
      const { added } = drawSwarm(named(name), `${seed}`);
      const { verdict, violations } = runScenario(named(name), { seed: `${seed}`, ...added });
      expect(verdict, `seed ${seed}: ${JSON.stringify(violations)}`).toBe('ok');
    }
  });
});

describe.each(sampled(STORMY, { every: 2, from: 1 }))('%s fails if', (name) => {
  const forgetsAtOnce = replacesHandlers({
    onRequest: { send: (node, { ref }: { readonly ref: never }) => node.reply(ref, null as never) },
  });

  it.each([
    ['no message is delivered', dropsMessages('Deliver')],
    ['no producer is answered', swallowsReplies('send')],
    ['the queue acknowledges messages but drops them', forgetsAtOnce],
  ])('%s', (_, sabotage) => {
    expect(assertFailsWithoutGuarantee(name, sabotage)).toMatch(/^(delivered in the end|a message after the storm)/);
  });
});

it('message-queue/stormy fails if no message is acknowledged, or none is redelivered', () => {
  expect(assertFailsWithoutGuarantee('message-queue/stormy', dropsMessages('Ack'))).toBe('delivered in the end');
  const { violations } = runScenario(named('message-queue/stormy'), { seed: '3', bug: 'redelivers-to-nobody' });
  expect(violations[0]?.property).toBe('delivered in the end');
});

describe.each([
  ['lists', ['$unique', [1]]],
  ['maps', { id: '$unique' }],
  ['all the same', [1]],
  ['null', null],
])('with bodies that are %s', (_, value) => {
  function violated(name: string): string | undefined {
    const settings = { 'clients.operations': JSON.stringify([{ request: 'send', args: { value } }]) };
    return runScenario(withSettings(named(`message-queue/${name}`), settings), { seed: '1' }).violations[0]?.property;
  }

  it('a correct queue passes, and duplicated and lost effects are detected', () => {
    const found = ['lost-acknowledgement', 'careless-consumer', 'at-most-once-loses'].map(violated);
    expect(found).toEqual([undefined, 'at most once', 'no message is lost']);
  });
});

it('invariants that are disabled or had nothing to check are reported as not checked', () => {
  expect(notCheckedIn('message-queue/happy-path')).toEqual([]);
  expect(notCheckedIn('message-queue/at-most-once')).toEqual(['no message is lost']);
  expect(notCheckedIn('message-queue/happy-path', { 'options.workMs': '1000000' })).toEqual([
    'at most once',
    'no message is lost',
  ]);
});

it('an unknown option value is rejected', () => {
  expect(refusalOf('message-queue/happy-path', 'delivery', 'exactly-once')).toContain('at-least-once or at-most-once');
});

/** Runs the delivery checker on the `sent` and `effect` marks of a run whose disks lose no writes. */
function checkResults(name: string): Record<string, string> {
  const { result } = runScenario(named(name), { seed: '1', trace: 'events' });
  const trace: DeliveryEvent[] = [];
  for (const { kind, name: mark, body } of result.trace!.events()) {
    if (kind !== 'mark' || (mark !== 'sent' && mark !== 'effect')) continue;
    const { body: message } = body as { readonly body: number };
    trace.push({ type: mark === 'sent' ? 'sent' : 'delivered', message: `${message}` });
  }
  expect(trace.length).toBeGreaterThan(30);
  return Object.fromEntries(
    deliveryCounts(trace, { complete: true }).map(({ property, verdict }) => [property, verdict]),
  );
}

describe('the delivery checker agrees with the invariants', () => {
  it.each([
    ['message-queue/happy-path', 'ok', 'ok', 'ok'],
    ['message-queue/consumer-crash', 'ok', 'ok', 'ok'],
    ['message-queue/lost-acknowledgement', 'ok', 'ok', 'ok'],
    ['message-queue/slow-consumer', 'ok', 'ok', 'ok'],
    ['message-queue/at-least-once', 'violation', 'ok', 'violation'],
    ['message-queue/at-most-once', 'ok', 'violation', 'violation'],
    ['message-queue/at-most-once-loses', 'ok', 'violation', 'violation'],
  ])('%s: at most once %s, at least once %s, exactly once %s', (name, most, least, exactly) => {
    expect(checkResults(name)).toEqual({ 'at most once': most, 'at least once': least, 'exactly once': exactly });
  });
});

describe('determinism and bounds', () => {
  it.each(STORMY)('%s', (name) => {
    const config = { ...simulationConfig(named(name), { seed: '3' }), until: ms(5000) };
    assertReplaysIdentically(config);
    assertSameAtBothSpeeds(config, ['1', '2']);
    assertRunsPoisoned(config);
  });
});

it('state stays bounded over an hour', () => {
  const simulation = new Simulation({
    protocol: messageQueue,
    nodes: ['queue', 'a', 'b'],
    seed: '1',
    options: { pollMs: 500, settles: false },
    until: seconds(3600),
    clients: {
      count: 3,
      rate: 0.5,
      operations: [{ request: 'send', args: { value: '$unique' } }],
      target: { nodes: 'queue' },
    },
  });
  expect(simulation.run().violations).toEqual([]);
  const nodes = simulation.world.nodes as unknown as readonly { durable: ReturnType<typeof messageQueue.durable> }[];
  const [queue, ...consumers] = nodes.map(({ durable }) => durable as MessageQueue['durable']);
  expect(queue!.queue.messages.length).toBeLessThan(10);
  for (const { database } of consumers) {
    expect(database.effects).toBeGreaterThan(500);
    expect(database.seen.length).toBeLessThan(10);
  }
});
