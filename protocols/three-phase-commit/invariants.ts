import { formatDuration, invariant, ms, type Invariant, type Micros, type NodeId } from '../../engine/index.js';
import { atomicCommitment } from '../parts/atomic-commitment.js';
import { isDecided } from './log.js';
import type { LogRecord, ThreePhaseCommit, Transaction } from './shape.js';

/**
 * The number of timeouts that the invariant allows for each failed coordinator: two to detect the failure, at most two
 * more to wait for missing responses, and one as a margin.
 */
const TIMEOUTS_PER_COORDINATOR = 5;

/**
 * The non-blocking property, which is the reason for the third phase. It does not apply to a node that has restarted,
 * because that node may have to wait for another node that knows the decision.
 */
const nonBlocking: Invariant<ThreePhaseCommit> = invariant({
  name: 'non-blocking',
  says: 'A node that has not failed since it voted decides within bounded time, even if all others have failed.',
  source: 'Skeen 1981; Bernstein, Hadzilacos, Goodman 1987, section 7.5',
  memory: () => ({ byNode: new Map<NodeId, Map<Transaction, Micros>>(), hasWaited: false }),
  vacuous: ({ hasWaited }) => (hasWaited ? null : 'no node waited for a decision'),
  afterStep(memory, node, world) {
    const { live } = node.volatile;
    let since = memory.byNode.get(node.id);
    if (since === undefined) memory.byNode.set(node.id, (since = new Map()));
    if (since.size > live.size) for (const txn of since.keys()) if (!live.has(txn)) since.delete(txn);
    if (live.size === 0) return null;
    const limit = TIMEOUTS_PER_COORDINATOR * node.members.length * ms(node.options.timeoutMs);
    for (const [txn, { phase }] of live) {
      if (phase === 'recover') continue;
      memory.hasWaited = true;
      const began = since.get(txn);
      if (began === undefined) since.set(txn, world.now);
      else if (world.now - began > limit) {
        return `${node.id} has stayed up but is still undecided on ${txn} after ${formatDuration(world.now - began)}`;
      }
    }
    return null;
  },
});

export const invariants: readonly Invariant<ThreePhaseCommit>[] = [
  ...atomicCommitment<ThreePhaseCommit, Readonly<LogRecord>>({
    log: ({ log }) => log,
    stateOf: ({ state }) => (isDecided(state) ? state : 'yes'),
    hasRestarted: ({ volatile }) => volatile.restarted,
    patience: (options) => options,
  }),
  nonBlocking,
];
