import { invariant, type Invariant, type Micros, type NodeView } from '../../../engine/index.js';
import type { Sagas } from '../../../protocols/sagas/protocol.js';
import type { TwoPhaseCommit } from '../../../protocols/two-phase-commit/protocol.js';

type Held = (node: NodeView<never>) => Iterable<readonly [string | number, 'held' | 'given back']>;

/** The charges and reservations of unfinished orders, which other orders can already see. */
export const partsOfSagas = (({ durable: { database } }: NodeView<Sagas>) =>
  [...database.parts]
    .filter(([, { state }]) => state === 'done' || state === 'undone')
    .map(([saga, { state }]) => [saga, state === 'done' ? 'held' : 'given back'])) as Held;

/** The transactions for which a participant holds locks: it has voted Yes and does not know the decision. */
export const locksOfTransactions = (({ id, durable: { log } }: NodeView<TwoPhaseCommit>) =>
  [...log]
    .filter(([, { state, coordinator }]) => state === 'yes' && coordinator !== id)
    .map(([transaction]) => [transaction, 'held'])) as Held;

/**
 * Measures how long services hold resources for undecided orders. It is installed as an invariant so that it sees every
 * step.
 */
export class HalfDone {
  longest: Micros = 0;
  /**
   * The number of saga steps that were undone by compensation, and the longest time that such a step remained visible
   * before it was undone.
   */
  givenBack = { times: 0, longest: 0 };
  private readonly since = new Map<string, Map<string | number, Micros>>();

  constructor(private readonly held: Held) {}

  readonly invariant: Invariant<never> = invariant({
    name: 'Half Done',
    says: 'Always holds; it only takes measurements.',
    memory: () => null,
    afterStep: (_, node, { now }) => {
      const before = this.since.get(node.id) ?? new Map<string | number, Micros>();
      const after = new Map<string | number, Micros>();
      for (const [order, state] of this.held(node)) {
        const since = before.get(order);
        if (state === 'held') after.set(order, since ?? now);
        else if (since !== undefined) this.countGivenBack(now - since);
      }
      for (const [order, since] of before) if (!after.has(order)) this.longest = Math.max(this.longest, now - since);
      this.since.set(node.id, after);
      return null;
    },
  });

  private countGivenBack(lasted: Micros): void {
    this.givenBack = { times: this.givenBack.times + 1, longest: Math.max(this.givenBack.longest, lasted) };
  }
}
