import type { DeepReadonly } from '../../engine/index.js';
import { commandText, type FigureOf } from '../parts/figure.js';
import type { ViewstampedReplication, ViewstampedReplicationVolatile } from './shape.js';

/** Shows a replica's status and log, all of which is volatile. */
export const viewstampedReplicationFigure: FigureOf<ViewstampedReplication> = ({ volatile }) => {
  if (volatile === null) return { facts: {} };
  const { status, log, logStart, commitNumber, epochNumber } = volatile;
  const cells = log.map(({ opNumber, command }) => ({ text: commandText(command), isFinal: opNumber <= commitNumber }));
  return {
    facts: { status, epoch: epochNumber === 0 ? null : epochNumber },
    rows: [{ first: logStart + 1, cells }],
    waits: waitsOf(volatile),
  };
};

function waitsOf(volatile: DeepReadonly<ViewstampedReplicationVolatile>): string[] {
  const { status, commitNumber, waiting, prepared } = volatile;
  if (status === 'recovering') return ['recovering: needs RECOVERYRESPONSE from f + 1 replicas, including the primary'];
  if (status === 'view-change') return ['cannot serve clients until the new view starts'];
  const next = commitNumber + 1;
  if (!waiting.has(next)) return [];
  const by = prepared.filter(({ n }) => n >= next).map(({ backup }) => backup);
  return [
    `operation ${next} is not committed: needs PREPAREOK from f backups, received from ${by.join(', ') || 'no backup'} so far`,
  ];
}
