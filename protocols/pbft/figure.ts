import { commandText, type FigureOf } from '../parts/figure.js';
import { commandOf, type Pbft, type PbftProposal } from './shape.js';

export function proposalText({ request }: PbftProposal): string {
  return request === null ? 'no-op' : commandText(commandOf(request));
}

/** Shows a replica's log from its stable checkpoint on. */
export const pbftFigure: FigureOf<Pbft> = ({ durable: { log, stable, lastExecuted, isChanging } }) => {
  const first = stable.sequence + 1;
  const cells = Array.from({ length: Math.max(stable.sequence, ...log.keys()) - stable.sequence }, (_, i) => {
    const slot = log.get(first + i);
    const shown = slot?.committed ?? slot?.proposal ?? slot?.prepared ?? null;
    return shown && { text: proposalText(shown), group: shown.vote.value.view, isFinal: slot!.committed !== null };
  });
  return {
    facts: { executed: lastExecuted, checkpoint: stable.sequence === 0 ? null : stable.sequence },
    rows: [{ first, cells }],
    waits: isChanging ? ['needs a NEW-VIEW, for which the next primary needs 2f + 1 VIEW-CHANGE messages'] : [],
  };
};
