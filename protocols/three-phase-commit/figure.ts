import type { DeepReadonly } from '../../engine/index.js';
import type { FigureOf } from '../parts/figure.js';
import type { Live, ThreePhaseCommit } from './shape.js';

const REASONS: Readonly<Record<Live['phase'], (live: DeepReadonly<Live>) => string>> = {
  votes: ({ awaited }) => `waiting for votes from ${awaited.join(', ')}`,
  acks: ({ awaited }) => `${awaited.join(', ')} must learn that all nodes voted Yes before any node commits`,
  states: ({ awaited }) => `the new coordinator is waiting for the state of ${awaited.join(', ')}`,
  follow: ({ coordinator }) => `waiting for the next message from coordinator ${coordinator}`,
  recover: () => 'the node has restarted and must learn the decision from another node',
};

/** Shows a node's log record for each transaction, and the nodes that it is waiting for. */
export const threePhaseCommitFigure: FigureOf<ThreePhaseCommit> = ({ durable: { log }, volatile }) => {
  const cells = [...log].map(([txn, { state }]) => ({
    text: `${txn} ${state}`,
    group: state,
    isFinal: state === 'commit' || state === 'abort',
  }));
  const awaited = [...(volatile?.live.values() ?? [])].flatMap((live) => live.awaited);
  return {
    facts: { 'waiting for': awaited.length === 0 ? null : [...new Set(awaited)].join(' ') },
    rows: [{ cells }],
    waits: [...(volatile?.live ?? [])].map(([txn, live]) => `${txn} is not decided: ${REASONS[live.phase](live)}`),
  };
};
