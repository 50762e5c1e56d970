import { formatSeconds } from '../../../../base/format-time.js';
import type { Plain, TraceEvent } from '../../../../engine/index.js';
import { valueInWords } from '../words.js';
import type { Commit, Election, LibrarySteps } from '../library/library-steps.js';
import type { RunRecord } from '../record/run-record.js';
import { contains } from './client-writes.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/** A node may learn of a commit from a message, which follows an acknowledgement, which follows a proposal. */
const COMMIT_CAUSES_MAX = 3;

/** A step that goes against a rule which Raft, Paxos and their relatives share. */
export interface Misstep {
  readonly step: TraceEvent;
  /** Completes a sentence such as `n2 gets Accept from n3, …`. */
  readonly evidence: string;
  /** The other steps that the evidence mentions. */
  readonly witnesses: readonly TraceEvent[];
  /** True if the step had the right command, and has picked another. */
  readonly isSelection?: true;
  /** A pattern in the code of the line to show. */
  readonly mentions?: RegExp;
}

/** A leader's request, and the answer that let it commit. */
interface RoundTrip {
  readonly proposal: TraceEvent;
  readonly acceptance: TraceEvent;
  readonly acknowledgement: TraceEvent;
  readonly election: Election;
}

/** Finds the steps of a replicated log that go against one of the rules of consensus. */
export function missteps(record: RunRecord): ProvenFact[] {
  const { log } = record;
  if (log === undefined) return [];
  const all = [...misstepsOfElections(log), ...againstLeader(log), ...misstepsOfCommits(log)];
  return all.map((misstep) => factOfMisstep(misstep, record));
}

export function factOfMisstep({ step, evidence, witnesses, ...focus }: Misstep, record: RunRecord): ProvenFact {
  return {
    witnesses: [step, ...witnesses].map((event) => ({ event })),
    suspect: suspectAt(record, step, `${occasionOf(step)}, ${evidence}`, focus),
  };
}

/** Two majorities share a voter. So if a term has two leaders, either a node has voted twice or a winner has miscounted. */
function misstepsOfElections(steps: LibrarySteps): Misstep[] {
  const latest = steps.elections.at(-1);
  const rival = steps.elections.find(({ term, won }) => term === latest?.term && won.node !== latest?.won.node);
  if (latest?.term === undefined || rival === undefined) return [];
  const miscounted = [latest, rival].flatMap((election) => invalidVote(election, steps));
  if (miscounted.length > 0) return miscounted;
  return votersOf(latest, steps).flatMap((vote) => {
    const other = votersOf(rival, steps).find(({ node }) => node === vote.node);
    if (other === undefined) return [];
    const [first, second] = vote.id < other.id ? [vote, other] : [other, vote];
    const evidence = `and has then voted for both ${rival.won.node} and ${latest.won.node}, the leaders of one term`;
    return withForgotten(first, { step: second, evidence, witnesses: [first] }, steps);
  });
}

/** Returns the step in which a node learns of a commit, and applies another command than its informant has. */
function againstLeader(steps: LibrarySteps): Misstep[] {
  const [first, second] = steps.conflict() ?? [];
  if (first === undefined || second === undefined || mandateAt(second.step, steps) !== undefined) return [];
  const { peer } = second.step;
  if (peer !== first.step.node || mandateAt(first.step, steps) === undefined) return [];
  const evidence = `and applies ${valueInWords(second.command)} where ${peer} has applied ${valueInWords(first.command)}`;
  return [{ step: second.step, evidence, witnesses: [first.step] }];
}

/**
 * Finds out how two commands came to be applied at one index, by following them through the messages. The quorum that
 * accepted the first command overlaps with the voters of the later leader, so either a quorum was miscounted, or a voter
 * broke its promise, or the command got lost between the voter and the leader. Without two such commands, only the
 * quorum of the latest commit is examined.
 */
function misstepsOfCommits(steps: LibrarySteps): Misstep[] {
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
function invalidVote({ won, candidacy, votes }: Election, steps: LibrarySteps): Misstep[] {
  const [, , request] = steps.withCauses(won, 2);
  if (request?.node === won.node && candidacy !== undefined && request.id < candidacy.id)
    return [{ step: won, evidence: 'which answers an earlier candidacy', witnesses: [request, candidacy] }];
  const earlier = votes.find((vote) => vote !== won && vote.peer === won.peer && steps.agreesWith(vote, won));
  return earlier === undefined ? [] : [{ step: won, evidence: 'for the second time', witnesses: [earlier] }];
}

/** Returns the step that decided on a commit, if fewer than a majority had got the command and answered since. */
function withoutMajority({ step, command }: Commit, steps: LibrarySteps): Misstep[] {
  const deciding = carries(step, command, steps) ? steps.senderOf(step) : step;
  // The library may encode its commands, which then cannot be followed.
  const copies = [...steps.trace.events(['send'])].filter(
    ({ name, body }) => name?.startsWith('request:') !== true && contains(body, command),
  );
  if (deciding === undefined || copies.length === 0 || mandateAt(deciding, steps) === undefined) return [];
  // A node that has sent the command holds it too, as an earlier leader does.
  const holdings = [...copies, ...steps.all.filter((other) => carries(other, command, steps))];
  // Answers can arrive while the deciding step waits for its disk.
  const end = steps.partsOf(deciding).at(-1)!.id;
  const answers = steps.all.filter(({ kind, node, id }) => kind === 'deliver' && node === deciding.node && id <= end);
  const confirmations = answers.filter(({ peer, cause }) =>
    holdings.some(({ node, id }) => node === peer && id <= cause),
  );
  const count = new Set([deciding.node, ...confirmations.map(({ peer }) => peer)]).size;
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

/** If a node has restarted between a step and a misstep that ignores it, it has stored or restored too little. */
export function withForgotten(step: TraceEvent, misstep: Misstep, steps: LibrarySteps): Misstep[] {
  const later = misstep.step;
  const isRestart = ({ kind, node, id }: TraceEvent): boolean =>
    kind === 'start' && node === step.node && id > step.id && id < later.id;
  const restart = steps.all.find(isRestart);
  if (restart === undefined) return [misstep];
  const hasStored = steps.partsOf(step).some(({ statements }) => statements !== undefined);
  if (!hasStored) return [{ step, evidence: 'and acts after a restart as if it had not', witnesses: [later] }, misstep];
  const evidence = `and at ${formatSeconds(later.time)} goes against its step of ${formatSeconds(step.time)}`;
  return [{ step: restart, evidence, witnesses: [step, later] }, misstep];
}

/** Returns the steps in which the other nodes voted for the winner, and then its own candidacy. */
function votersOf({ won, votes, candidacy }: Election, steps: LibrarySteps): TraceEvent[] {
  const granted = votes.filter((vote) => steps.hasSameFlags(vote, won));
  return [...granted.map((vote) => steps.senderOf(vote)), candidacy].filter((step) => step !== undefined);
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
