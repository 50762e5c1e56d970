import { invariant, type Invariant } from '../../engine/index.js';
import { showCommand } from '../parts/key-value.js';
import { commandOf, PAPER, type Pbft, type PbftProposal } from './shape.js';

/** The first certificate that an honest replica had for each sequence number. */
type Firsts = Map<
  number,
  { readonly by: string; readonly view: number; readonly digest: string; readonly text: string }
>;

function textOf({ request }: PbftProposal): string {
  return request === null ? 'the null request' : `${request.signer}'s ${showCommand(commandOf(request))}`;
}

const uniquePrepare: Invariant<Pbft> = invariant({
  name: 'Unique Prepare',
  says: 'Honest replicas never prepare different requests with the same view and sequence number.',
  source: `${PAPER}, section 4.2`,
  memory: () => new Map<number, Firsts>(),
  afterStep(byView, { id, synced }) {
    for (const { prepared } of synced.log.values()) {
      if (prepared === null) continue;
      const { view } = prepared.vote.value;
      if (!byView.has(view)) byView.set(view, new Map());
      const conflict = compare(byView.get(view)!, id, prepared, 'prepared');
      if (conflict !== null) return conflict;
    }
    return null;
  },
  vacuous: (byView) => (byView.size === 0 ? 'no request prepared' : null),
});

const agreement: Invariant<Pbft> = invariant({
  name: 'Agreement',
  says: 'Honest replicas never commit different requests with the same sequence number, even in different views.',
  source: `${PAPER}, section 4.5.1`,
  memory: (): Firsts => new Map(),
  afterStep(firsts, { id, synced }) {
    for (const { committed } of synced.log.values()) {
      const conflict = committed && compare(firsts, id, committed, 'committed');
      if (conflict !== null) return conflict;
    }
    return null;
  },
  vacuous: (firsts) => (firsts.size === 0 ? 'no request committed' : null),
});

function compare(firsts: Firsts, by: string, proposal: PbftProposal, verb: string): string | null {
  const { view, sequence, digest } = proposal.vote.value;
  const first = firsts.get(sequence);
  if (first === undefined) firsts.set(sequence, { by, view, digest, text: textOf(proposal) });
  if (first === undefined || first.digest === digest) return null;
  return `as number ${sequence}, ${first.by} ${verb} ${first.text} in view ${first.view}, but ${by} ${verb} ${textOf(proposal)} in view ${view}`;
}

export const invariants = [uniquePrepare, agreement];
