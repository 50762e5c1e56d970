import type { DeepReadonly } from '../../engine/index.js';
import type { FigureOf } from '../parts/figure.js';
import { recordsOf } from './log.js';
import type { LogRecord, Transaction, TwoPhaseCommit } from './shape.js';

/** Shows a node's log record for each transaction, and the responses that a coordinator is waiting for. */
export const twoPhaseCommitFigure: FigureOf<TwoPhaseCommit> = ({ durable, volatile }) => {
  const records = [...recordsOf({ durable, volatile })];
  const cells = records.map(([txn, { state, coordinator }]) => ({
    text: `${txn} ${state}`,
    group: coordinator,
    isFinal: state === 'commit' || state === 'abort',
  }));
  const awaited = [...(volatile?.awaited.values() ?? [])].flat();
  const isBlocked = [...(volatile?.asked.values() ?? [])].some((times) => times > 1);
  return {
    facts: {
      'waiting for': awaited.length === 0 ? null : [...new Set(awaited)].join(' '),
      blocked: isBlocked ? 'yes' : null,
    },
    rows: [{ cells }],
    waits: volatile === null ? [] : records.flatMap(([txn, record]) => waitOf(txn, record, volatile)),
  };
};

function waitOf(
  txn: Transaction,
  { state, coordinator }: DeepReadonly<LogRecord>,
  { awaited }: DeepReadonly<TwoPhaseCommit['volatile']>,
): string[] {
  const silent = awaited.get(txn) ?? [];
  if (state === 'start' && silent.length > 0)
    return [`${txn} is not decided: waiting for votes from ${silent.join(', ')}`];
  // Bernstein et al., 7.4: the uncertainty period.
  if (state === 'yes')
    return [`${txn} is in doubt: this node voted Yes and must wait for the decision from ${coordinator}`];
  return [];
}
