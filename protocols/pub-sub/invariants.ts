import { invariant, type Invariant } from '../../engine/index.js';
import { remember } from '../parts/maps.js';
import { sameValue, showValue } from '../parts/values.js';
import { rankOf, type ExchangeType, type PubSub } from './shape.js';

/** States the matching rules as a regular expression, so that the check shares no code with the exchange. */
function shouldMatch(exchange: ExchangeType, binding: string, key: string): boolean {
  if (exchange !== 'topic') return exchange === 'fanout' || binding === key;
  const dotBeforeEachWord = (words: string): string => (words === '' ? '' : `.${words}`);
  const expression = dotBeforeEachWord(binding).replaceAll(/\.([^.]*)/g, (_, word: string) => {
    if (word === '#') return '(\\.[^.]*)*';
    return `\\.${word === '*' ? '[^.]*' : word.replaceAll(/[^\w]/g, '\\$&')}`;
  });
  return new RegExp(`^${expression}$`).test(dotBeforeEachWord(key));
}

const correctRouting: Invariant<PubSub> = invariant({
  name: 'Correct Routing',
  says: 'A message is routed to exactly the queues that have a matching binding.',
  source: 'AMQP 0-9-1, section 3.1.3',
  memory: (): { checked: object | null } => ({ checked: null }),
  vacuous: ({ checked }) => (checked === null ? 'no message was published' : null),
  afterStep(memory, { options: { exchange }, volatile: { lastRouting, queues } }) {
    if (lastRouting === null || lastRouting === memory.checked) return null;
    memory.checked = lastRouting;
    const { key } = lastRouting;
    for (const [name, { config }] of queues) {
      const binding = config.bindings.find((one) => shouldMatch(exchange, one, key));
      if (lastRouting.queues.includes(name) === (binding !== undefined)) continue;
      return binding === undefined
        ? `a message with the key "${key}" was routed to the queue ${name}, which has no matching binding`
        : `a message with the key "${key}" was not routed to the queue ${name}, whose binding "${binding}" matches`;
    }
    return null;
  },
});

const noSilentLoss: Invariant<PubSub> = invariant({
  name: 'No Silent Loss',
  says: 'Every message that a queue accepted is still queued, was acknowledged, or was dropped by a policy.',
  memory: () => ({ hasMessages: false }),
  vacuous: ({ hasMessages }) => (hasMessages ? null : 'no queue accepted a message'),
  afterStep(memory, { id, durable }) {
    let accepted = 0;
    let accountedFor = 0;
    for (const queue of durable.store.queues.values()) {
      accepted += queue.accepted;
      accountedFor += queue.messages.length + queue.acknowledged + queue.dropped;
    }
    memory.hasMessages ||= accepted > 0;
    if (accepted === accountedFor) return null;
    return `the queues of ${id} accepted ${accepted} messages, but ${accountedFor} are queued, acknowledged or dropped`;
  },
});

const prefetchLimit: Invariant<PubSub> = invariant({
  name: 'Prefetch Limit',
  says: 'A queue never has more unacknowledged deliveries than its prefetch count.',
  source: 'AMQP 0-9-1, basic.qos',
  memory: () => ({ wasReached: false }),
  vacuous: ({ wasReached }) => (wasReached ? null : 'no queue reached its prefetch count'),
  afterStep(memory, { volatile }) {
    for (const [name, { config, inFlight }] of volatile.queues) {
      memory.wasReached ||= inFlight.size === config.prefetch;
      if (inFlight.size > config.prefetch)
        return `the queue ${name} has ${inFlight.size} unacknowledged deliveries, but its prefetch is ${config.prefetch}`;
    }
    return null;
  },
});

const priorityOrder: Invariant<PubSub> = invariant({
  name: 'Priority Order',
  says: 'Of the messages that are ready, a queue delivers the oldest one of the highest priority.',
  source: 'RabbitMQ, Priority Support in Queues',
  memory: () => ({ inFlight: new Set<number>(), hadChoice: false }),
  vacuous: ({ hadChoice }) => (hadChoice ? null : 'no queue had to choose between messages'),
  afterStep(memory, { durable, volatile }) {
    const before = memory.inFlight;
    memory.inFlight = new Set();
    for (const [name, { config, inFlight, backingOff }] of volatile.queues) {
      const { messages } = durable.store.queues.get(name)!;
      for (const id of inFlight.keys()) {
        memory.inFlight.add(id);
        const sent = before.has(id) ? undefined : messages.find((message) => message.id === id);
        if (sent === undefined) continue;
        const ready = messages.filter((other) => !inFlight.has(other.id) && !backingOff.has(other.id));
        memory.hadChoice ||= ready.length > 0;
        const passed = ready.find((other) => (rankOf(other, config) - rankOf(sent, config) || id - other.id) > 0);
        if (passed === undefined) continue;
        const [first, second] = [sent, passed].map((one) => `${showValue(one.value)} (priority ${one.priority})`);
        return `the queue ${name} delivered ${first} while ${second} was ready and should have gone first`;
      }
    }
    return null;
  },
});

const DELIVERY_IDS_MAX = 10_000;

const stableDeliveryId: Invariant<PubSub> = invariant({
  name: 'Stable Delivery ID',
  says: 'Every attempt to deliver a message carries the same idempotency key.',
  memory: () => ({ ids: new Map<number, string>(), hasRetried: false }),
  vacuous: ({ hasRetried }) => (hasRetried ? null : 'no failed delivery was retried'),
  afterStep(memory, { durable, synced, volatile }) {
    for (const [name, { inFlight }] of volatile.queues) {
      for (const [id, deliveryId] of inFlight) {
        const find = ({ store }: typeof durable) => store.queues.get(name)?.messages.find((one) => one.id === id);
        const current = `${deliveryId.client} #${deliveryId.sequence}`;
        const first = memory.ids.get(id);
        memory.hasRetried ||= (find(durable)?.failures ?? 0) > 0;
        if (first !== undefined && first !== current)
          return `the queue ${name} delivered ${showValue(find(durable)?.value)} with the ID ${first}, and again with ${current}`;
        // An ID that is not on disk yet has not been sent, so a crash may still replace it.
        if (first !== undefined || !sameValue(find(synced)?.deliveryId, deliveryId)) continue;
        remember(memory.ids, id, current, DELIVERY_IDS_MAX);
      }
    }
    return null;
  },
});

export const invariants: readonly Invariant<PubSub>[] = [
  correctRouting,
  noSilentLoss,
  prefetchLimit,
  priorityOrder,
  stableDeliveryId,
];
