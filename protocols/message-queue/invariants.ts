import { invariant, toJson, type Invariant, type NodeView, type Plain } from '../../engine/index.js';
import { EFFECTS_IN_BACKEND } from '../parts/consumer-calls.js';
import { getOrInsert } from '../parts/maps.js';
import { showValue } from '../parts/values.js';
import type { MessageQueue, Promised } from './shape.js';

/**
 * The counters for all messages with a given body. Bodies are compared by content, and several messages may have the
 * same body.
 */
interface Account {
  readonly body: Plain;
  /** The number of times that producers sent this body, excluding retries. */
  sent: number;
  effects: number;
  /** The IDs of the messages that have left the queue. */
  readonly removed: Set<number>;
}

/**
 * Tracks the messages that were sent and the effects at each consumer, in order. A crash rolls back unsynced effects,
 * which is safe because they are not visible outside the consumer's database.
 */
class Ledger {
  /** The counters of the message that took effect in this step, if any. */
  fresh: Account | null = null;
  hasEffects = false;
  hasBackend = false;
  /** The counters of the messages that have left the queue, in order of removal. */
  readonly left = new Set<Account>();
  readonly accounts = new Map<string, Account>();
  private readonly effects = new Map<string, Account[]>();
  /** Each producer's highest sequence number, and the counters of the message with that number. */
  private readonly producers = new Map<string, { readonly sequence: number; readonly account: Account }>();
  /** The queue's state and removal count after its previous step. */
  private queue: NodeView<MessageQueue>['durable']['queue'] = { lastId: 0, messages: [], taken: {} };
  private removals = 0;

  follow(node: NodeView<MessageQueue>): void {
    this.fresh = null;
    this.hasBackend ||= node.volatile.hasBackend === true;
    if (node.id === node.members[0]) this.followQueue(node);
    else this.followConsumer(node);
  }

  private followConsumer({ id, durable: { database } }: NodeView<MessageQueue>): void {
    const effects = getOrInsert(this.effects, id, () => []);
    while (effects.length > database.effects) effects.pop()!.effects -= 1;
    if (effects.length === database.effects) return;
    this.fresh = this.accountOf(database.last);
    this.fresh.effects += 1;
    this.hasEffects = true;
    effects.push(this.fresh);
  }

  private followQueue({ durable: { queue }, volatile }: NodeView<MessageQueue>): void {
    const before = this.queue;
    const removals = volatile.queue.removed?.count ?? 0;
    if (removals > this.removals) {
      const gone = before.messages.find(({ id }, i) => queue.messages[i]?.id !== id)!;
      this.left.add(this.accountOf(gone.body));
      this.accountOf(gone.body).removed.add(gone.id);
    }
    if (queue.lastId > before.lastId) this.countSent(queue.messages.at(-1)!.body, queue.taken, before.taken);
    this.removals = removals;
    this.queue = queue;
  }

  /**
   * Counts a message unless it is a retry. A message is new if it raises its producer's sequence number, or if its
   * producer has no session and therefore never retries.
   */
  private countSent(body: Plain, taken: Taken, before: Taken): void {
    const account = this.accountOf(body);
    const producer = Object.keys(taken).find((client) => taken[client] !== before[client]);
    if (producer === undefined) {
      if (![...this.producers.values()].some((last) => last.account === account)) account.sent += 1;
    } else if (taken[producer]! > (this.producers.get(producer)?.sequence ?? 0)) {
      this.producers.set(producer, { sequence: taken[producer]!, account });
      account.sent += 1;
    }
  }

  private accountOf(body: Plain): Account {
    const key = JSON.stringify(toJson(body));
    return getOrInsert(this.accounts, key, () => ({ body, sent: 0, effects: 0, removed: new Set() }));
  }
}

type Taken = MessageQueue['durable']['queue']['taken'];

const memory = (): Ledger => new Ledger();
const note = (ledger: Ledger, node: NodeView<MessageQueue>): void => ledger.follow(node);

function disabledBy(weaker: Promised): (options: { readonly promise: Promised }) => string | null {
  return ({ promise }) => (promise === weaker ? `options.promise is "${weaker}"` : null);
}

const atMostOnce: Invariant<MessageQueue> = invariant({
  name: 'at most once',
  says: 'No message takes effect twice.',
  source: 'Gray and Reuter 1993, chapter 10; Helland 2012',
  memory,
  note,
  disabled: disabledBy('at-least-once'),
  afterStep({ fresh, hasBackend }, { id }) {
    if (hasBackend || fresh === null || fresh.effects <= Math.max(1, fresh.sent)) return null;
    return `duplicate processing: message ${showValue(fresh.body)} took effect again at ${id}`;
  },
  vacuous: ({ hasEffects, hasBackend }) =>
    hasBackend ? EFFECTS_IN_BACKEND : hasEffects ? null : 'no message took effect',
});

const noMessageIsLost: Invariant<MessageQueue> = invariant({
  name: 'no message is lost',
  says: 'By the end of the run, every message removed from the queue has taken effect.',
  source: 'Gray and Reuter 1993, chapter 10; Helland 2012',
  memory,
  note,
  disabled: disabledBy('at-most-once'),
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd({ left }) {
    const lost = [...left].filter(({ sent, effects, removed }) => effects < Math.min(sent, removed.size));
    if (lost[0] === undefined) return null;
    return `message ${showValue(lost[0].body)} was removed from the queue but never took effect (${lost.length} lost in total)`;
  },
  vacuous: ({ left }) => (left.size > 0 ? null : 'no message left the queue'),
});

const deliveredInTheEnd: Invariant<MessageQueue> = invariant({
  name: 'delivered in the end',
  says: 'Given enough time, the queue drains.',
  source: 'Helland 2012: a message is retried until it is processed',
  memory,
  note,
  disabled: ({ settles }) => (settles ? null : 'options.settles is false'),
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(_, { nodes }) {
    const { messages } = nodes[0]!.durable.queue;
    if (messages[0] === undefined) return null;
    return `message ${showValue(messages[0].body)} is still in the queue at the end of the run (${messages.length} left in total)`;
  },
  vacuous: ({ accounts }) => (accounts.size > 0 ? null : 'no message entered the queue'),
});

export const invariants: readonly Invariant<MessageQueue>[] = [atMostOnce, noMessageIsLost, deliveredInTheEnd];
