import { expect, it } from 'vitest';
import { broadcastProperties } from '../../../checkers/index.js';
import { Simulation, type Node, type TraceEvent } from '../../../engine/index.js';
import { simulationConfig, withSettings } from '../../../harness/index.js';
import type { Broadcast, Post } from '../../../protocols/broadcast/protocol.js';
import { assertFailsWithoutGuarantee, dropsMessages, replacesHandlers } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

const ORDERS = ['best-effort', 'reliable', 'fifo', 'causal', 'total'];
const GUARANTEES = ['agreement', 'FIFO order', 'causal order', 'total order'];

function eventsOf(name: string, order: string, seed: number): TraceEvent[] {
  const config = simulationConfig(withSettings(named(name), { 'options.order': order }), {
    seed: String(seed),
    trace: 'events',
  });
  return [...new Simulation(config).run().trace!.events()];
}

it.each(ORDERS)('%s broadcast keeps its guarantees, and no stronger one', (order) => {
  const violated = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const trace = eventsOf('broadcast/stormy', order, seed)
      .filter(({ kind }) => kind === 'mark' || kind === 'crash')
      .map(({ kind, name, node, body }) =>
        kind === 'crash'
          ? { type: kind, node: node! }
          : ({
              type: name === 'broadcast' ? name : 'deliver',
              node: node!,
              message: (body as { text: string }).text,
            } as const),
      );
    for (const { property, verdict } of broadcastProperties(trace, ['n1', 'n2', 'n3', 'n4'], { complete: true }))
      if (verdict !== 'ok' && !property.startsWith('uniform')) violated.add(property);
  }
  expect(violated).toEqual(new Set(GUARANTEES.slice(ORDERS.indexOf(order))));
});

it('all reliable variants receive the posts on the same schedule', () => {
  const schedules = ORDERS.slice(1).map((order) =>
    eventsOf('broadcast/reliable', order, 1)
      .filter(({ name }) => name === 'Post')
      .map(({ time, kind, node, peer }) => [time, kind, node, peer])
      .join(),
  );
  expect(new Set(schedules).size).toBe(1);
});

it('the storm fails if posts are ignored or delivered twice', () => {
  const deliver = (node: Node<Broadcast>, { post }: { post: Post }): void =>
    void node.durable.delivered.push(post, { ...post, seen: {} });
  expect(assertFailsWithoutGuarantee('broadcast/stormy', dropsMessages('Post'))).toBe('agreement');
  expect(assertFailsWithoutGuarantee('broadcast/stormy', replacesHandlers({ onMessage: { Post: deliver } }))).toBe(
    'No Duplication',
  );
});
