import { isObject } from '../../../collections/objects.js';
import { plainEquals } from '../../../engine/content/plain.js';
import type { Plain, TraceEvent } from '../../../engine/index.js';
import { valueInWords } from '../words.js';
import type { Commit, Election, LibrarySteps } from './library-steps.js';

/** A node may learn of a commit from a message, which follows an acknowledgement, which follows a proposal. */
const COMMIT_CAUSES_MAX = 3;

/** A step that goes against a rule which Raft, Paxos and their relatives share. */
export interface Misstep {
  readonly step: TraceEvent;
  /** Completes a sentence such as `when n2 gets Accept from n3, …`. */
  readonly evidence: string;
  /** The other steps that the evidence mentions. */
  readonly witnesses: readonly TraceEvent[];
  /** True if the step had the right command, and has picked another. */
  readonly isSelection?: true;
}

/** A leader's request, and the answer that let it commit. */
interface RoundTrip {
  readonly proposal: TraceEvent;
  readonly acceptance: TraceEvent;
  readonly acknowledgement: TraceEvent;
  readonly election: Election;
}

/**
 * Finds out how two commands came to be applied at one index, by following them through the messages. The quorum that
 * accepted the first command overlaps with the voters of the later leader, so either a quorum was miscounted, or a voter
 * broke its promise, or the command got lost between the voter and the leader. Without two such commands, only the
 * quorum of the latest commit is examined.
 */
export function misstepsIn(steps: LibrarySteps): Misstep[] {
  const commits = steps.conflict() ?? [...steps.applications.values()].slice(-1).map(([first]) => first!);
  const premature = commits.flatMap((commit) => withoutMajority(commit, steps));
  if (premature.length > 0) return premature;
  const trips = commits.map((commit) => roundTripsOf(commit, steps));
  const [first, second] = trips.map(([deciding]) => deciding);
  if (first === undefined || second === undefined) return [];
  // A deposed leader may be the second to commit.
  const isInOrder = !isLater(first.election, second.election);
  const lost = commits[isInOrder ? 0 : 1]!;
  const { election } = isInOrder ? second : first;
  const broken = trips
    .toReversed()
    .flat()
    .flatMap((trip) => [...staleAcknowledgement(trip), ...brokenPromise(trip, steps)]);
  if (broken.length > 0 || first.election === second.election) return broken;
  return [...invalidVote(election, steps), ...lostOnTheWay(lost.command, election, steps)];
}

/** Returns the winning step if its vote answers a request of an earlier term, or repeats a vote of the same node. */
export function invalidVote({ won, candidacy, votes }: Election, steps: LibrarySteps): Misstep[] {
  const [, , request] = steps.withCauses(won, 2);
  if (request?.node === won.node && candidacy !== undefined && request.id < candidacy.id)
    return [{ step: won, evidence: 'which answers an earlier candidacy', witnesses: [request, candidacy] }];
  const earlier = votes.find((vote) => vote !== won && vote.peer === won.peer && steps.agreesWith(vote, won));
  return earlier === undefined ? [] : [{ step: won, evidence: 'for the second time', witnesses: [earlier] }];
}

/** Returns the step that decided on a commit, if fewer than a majority had got the command and answered since. */
function withoutMajority({ step, command }: Commit, steps: LibrarySteps): Misstep[] {
  const deciding = carries(step, command, steps) ? steps.senderOf(step) : step;
  const receipts = steps.all.filter((other) => carries(other, command, steps));
  // The library may encode its commands, which then cannot be followed.
  const isVisible = steps.all.some((other) => steps.sentBy(other).some(({ body }) => contains(body, command)));
  if (deciding === undefined || !isVisible || mandateAt(deciding, steps) === undefined) return [];
  const answers = steps.all.filter(({ node, id }) => node === deciding.node && id <= deciding.id);
  const holders = answers
    .flatMap((answer) => steps.senderOf(answer) ?? [])
    .filter((sender) => receipts.some(({ node, id }) => node === sender.node && id <= sender.id));
  const count = new Set([deciding, ...holders].map(({ node }) => node)).size;
  if (2 * count > steps.nodeCount) return [];
  const evidence = `and commits ${valueInWords(command)}, which only ${count} of ${steps.nodeCount} nodes have confirmed`;
  return [{ step: deciding, evidence, witnesses: [step] }];
}

/** Returns the election by which a node is the leader when a step begins, if it is. */
function mandateAt({ node, id }: TraceEvent, steps: LibrarySteps): Election | undefined {
  const lastChange = steps.roleChanges.findLast((change) => change.node === node && change.id < id);
  return steps.elections.find(({ won }) => won === lastChange);
}

/** Returns the round trips to other nodes on which a leader has based a commit, with the deciding one first. */
function roundTripsOf({ step }: Commit, steps: LibrarySteps): RoundTrip[] {
  for (const deciding of steps.withCauses(step, COMMIT_CAUSES_MAX)) {
    const { node, id, kind } = deciding;
    const election = mandateAt(deciding, steps);
    if (election === undefined || kind !== 'deliver') continue;
    const answers = steps.all.filter(
      (other) => other.id > election.won.id && other.id <= id && other.kind === 'deliver' && other.node === node,
    );
    const trips = answers.reverse().flatMap((acknowledgement) => {
      const [, acceptance, proposal] = steps.withCauses(acknowledgement, 2);
      const isAnswer = acceptance !== undefined && acceptance.node !== node && proposal?.node === node;
      return isAnswer && steps.agreesWith(acknowledgement, deciding)
        ? { proposal, acceptance, acknowledgement, election }
        : [];
    });
    if (trips.length > 0) return trips;
  }
  return [];
}

function staleAcknowledgement({ proposal, acceptance, acknowledgement, election }: RoundTrip): Misstep[] {
  if (proposal.id >= (election.candidacy?.id ?? 0)) return [];
  const evidence = 'which answers a request from before its election';
  return [{ step: acknowledgement, evidence, witnesses: [acceptance, election.won] }];
}

function brokenPromise({ acceptance, election }: RoundTrip, steps: LibrarySteps): Misstep[] {
  for (const rival of steps.elections.filter((other) => isLater(other, election))) {
    const vote = votersOf(rival, steps).find(({ node, id }) => node === acceptance.node && id < acceptance.id);
    if (vote === undefined) continue;
    const evidence = `and acknowledges it, although it has voted for ${rival.won.node} in a later election`;
    return withForgotten(vote, { step: acceptance, evidence, witnesses: [vote] }, steps);
  }
  return [];
}

function lostOnTheWay(command: Plain, election: Election, steps: LibrarySteps): Misstep[] {
  const hasCommand = (step: TraceEvent): boolean => carries(step, command, steps);
  const text = valueInWords(command);
  const report = election.votes.find(hasCommand);
  if (report !== undefined) {
    const evidence = `and drops ${text}, which ${report.peer} has reported`;
    return [{ step: election.won, evidence, witnesses: [report], isSelection: true }];
  }
  for (const vote of votersOf(election, steps)) {
    const receipt = steps.all.find((step) => step.id < vote.id && step.node === vote.node && hasCommand(step));
    if (receipt === undefined) continue;
    const evidence = `and votes for ${election.won.node}, which then replaces its ${text}`;
    const found = withForgotten(receipt, { step: vote, evidence, witnesses: [receipt] }, steps);
    // A candidate need not pass anything on to itself.
    return found.filter(({ step }) => step !== election.candidacy);
  }
  return [];
}

/** If a node has restarted between a step and a misstep that ignores it, the step may have stored too little. */
function withForgotten(step: TraceEvent, misstep: Misstep, steps: LibrarySteps): Misstep[] {
  const later = misstep.step;
  const isRestart = ({ kind, node, id }: TraceEvent): boolean =>
    kind === 'start' && node === step.node && id > step.id && id < later.id;
  if (!steps.all.some(isRestart)) return [misstep];
  const forgotten = { step, evidence: 'and acts after a restart as if it had not', witnesses: [later] };
  const hasStored = steps.partsOf(step).some(({ statements }) => statements !== undefined);
  return hasStored ? [misstep, forgotten] : [forgotten, misstep];
}

/** Returns the steps in which the other nodes voted for the winner, and then its own candidacy. */
function votersOf({ votes, candidacy }: Election, steps: LibrarySteps): TraceEvent[] {
  return [...votes.map((vote) => steps.senderOf(vote)), candidacy].filter((step) => step !== undefined);
}

/** Terms that are not numbers have no known order, so the order of the candidacies stands in for it. */
function isLater(a: Election, b: Election): boolean {
  if (typeof a.term === 'number' && typeof b.term === 'number') return a.term > b.term;
  return (a.candidacy ?? a.won).id > (b.candidacy ?? b.won).id;
}

function carries(step: TraceEvent, command: Plain, steps: LibrarySteps): boolean {
  return (
    step.kind === 'deliver' && step.name?.startsWith('request:') !== true && contains(steps.messageOf(step), command)
  );
}

function contains(value: unknown, part: Plain): boolean {
  if (plainEquals(value, part)) return true;
  if (!isObject(value) || ArrayBuffer.isView(value)) return false;
  const children = value instanceof Map ? [...value.values()] : Object.values(value);
  return children.some((child) => contains(child, part));
}
