import type { ImpossibleState, PicturedNode } from '../../../engine/index.js';
import { compareBallots, sameBallot, showBallot } from '../../parts/ballot.js';
import { listed } from '../../parts/narration.js';
import { sameValue, showValue } from '../../parts/values.js';
import { acceptorsIn, type Paxos, type Vote } from '../shape.js';
import { couldBeProposed } from './safe-values.js';

type Member = PicturedNode<Paxos>;
/** An acceptor's vote, or a proposer's request for votes. */
type CastVote = Vote & { readonly id: string; readonly isRequest?: true };

/** Applies the rules of Paxos Made Simple, section 2.2. A state that passes them may still be unreachable. */
export function paxosImpossibility(nodes: readonly Member[]): ImpossibleState[] {
  const acceptors = acceptorsIn(nodes);
  const all = castVotes(nodes);
  const votes = all.filter(({ isRequest }) => !isRequest);
  const ofVotes = all.map((vote) => impossibleVote(vote, all.slice(0, all.indexOf(vote)), votes, acceptors));
  return [
    ...ofVotes.flat(),
    ...nodes.flatMap((node) => impossibleLearner(node, votes, acceptors.length) ?? []),
    ...nodes.flatMap((node) => reusedBallot(node) ?? []),
    // A value without a majority of promises, or against a chosen value, is unsafe for that reason.
    ...all.flatMap((vote, i) => (ofVotes[i]!.length === 0 ? (unsafeValue(vote, acceptors) ?? []) : [])),
  ];
}

/** Names the ballot that a possible state needs, but does not show. */
export function paxosUnseenEvents(nodes: readonly Member[]): string | undefined {
  const acceptors = acceptorsIn(nodes).map(({ durable }) => durable.acceptor);
  const vote = castVotes(nodes).find((cast) => !couldBeProposed(cast, acceptors, false));
  if (vote === undefined) return undefined;
  const value = showValue(vote.val);
  const refusal = `These votes would bind ballot ${showBallot(vote.bal)} to another value than ${value}.`;
  return `${refusal} An unseen earlier ballot must have had a vote for ${value}, which has since been replaced.`;
}

function castVotes(nodes: readonly Member[]): CastVote[] {
  const votes = acceptorsIn(nodes).flatMap(({ id, durable: { acceptor } }): CastVote[] =>
    acceptor.maxVBal === null || acceptor.maxVal === null ? [] : [{ id, bal: acceptor.maxVBal, val: acceptor.maxVal }],
  );
  // A proposer that begins in phase 2 has no promises.
  const requests = nodes.flatMap(({ id, volatile }): CastVote[] =>
    volatile?.phase === 'phase 2' && volatile.promises.length === 0
      ? [{ id, bal: volatile.ballot!, val: volatile.proposal!, isRequest: true }]
      : [],
  );
  return [...votes, ...requests];
}

/** @param listedBefore the votes of the earlier lines, so that two values in one ballot are reported only once */
function impossibleVote(
  vote: CastVote,
  listedBefore: readonly CastVote[],
  votes: readonly CastVote[],
  acceptors: readonly Member[],
): ImpossibleState[] {
  const { id, bal, val } = vote;
  const found: ImpossibleState[] = [];
  const report = (property: string, objection: string): number =>
    found.push({ property, message: `${voteText(vote)}, ${objection}` });
  const promisers = acceptors
    .filter(({ durable }) => compareBallots(durable.acceptor.maxBal, bal) >= 0)
    .map((promiser): string => promiser.id);
  if (!vote.isRequest && !promisers.includes(id)) report('Ballot Monotonicity', 'which is above its promise');
  const twin = listedBefore.find(
    (other) => !other.isRequest && sameBallot(other.bal, bal) && !sameValue(other.val, val),
  );
  if (twin !== undefined) report('One Value Per Ballot', `but ${twin.id} has accepted ${showValue(twin.val)} in it`);
  if (2 * promisers.length <= acceptors.length) {
    const few = promisers.length === 0 ? 'no acceptor' : `only ${listed(promisers)}`;
    report('Majority Promise', `but ${few} can have promised it`);
  }
  const chosen = votes.find(
    (other) =>
      !sameValue(other.val, val) &&
      compareBallots(other.bal, bal) < 0 &&
      2 * votes.filter((third) => sameBallot(third.bal, other.bal)).length > acceptors.length,
  );
  if (chosen !== undefined)
    report('Agreement', `but a majority had chosen ${showValue(chosen.val)} in ballot ${showBallot(chosen.bal)}`);
  return found;
}

function unsafeValue(vote: CastVote, acceptors: readonly Member[]): ImpossibleState | null {
  const states = acceptors.map(({ durable }) => durable.acceptor);
  if (couldBeProposed(vote, states, true)) return null;
  const message = `${voteText(vote)}, but every majority of promises would have bound that ballot to another value`;
  return { property: 'Safe Value', message };
}

function voteText({ id, bal, val, isRequest }: CastVote): string {
  return `${id} ${isRequest ? 'asks to accept' : 'has accepted'} ${showValue(val)} in ballot ${showBallot(bal)}`;
}

/** Once a value is chosen, a majority has voted for it, and every later vote is for it too. */
function impossibleLearner(
  { id, durable }: Member,
  votes: readonly CastVote[],
  acceptors: number,
): ImpossibleState | null {
  const { outcome } = durable;
  if (outcome === null || 2 * votes.filter(({ val }) => sameValue(val, outcome)).length > acceptors) return null;
  return { property: 'Agreement', message: `${id} has learned ${showValue(outcome)}, which no majority has accepted` };
}

function reusedBallot({ id, durable, volatile }: Member): ImpossibleState | null {
  // An idle node with a proposal is about to begin its ballot.
  const ballot = volatile?.phase === 'idle' && durable.outcome === null ? volatile.ballot : null;
  if (ballot === null || ballot.number > durable.lastTried) return null;
  const message = `${id} begins ballot ${showBallot(ballot)}, but has already used the number ${durable.lastTried}. If it only has yet to send its value, add the clause “phase 2”`;
  return { property: 'One Value Per Ballot', message };
}
