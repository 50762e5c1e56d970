import { ms, type DeepReadonly, type NodeId, type Request } from '../../engine/index.js';
import { answerWhenApplied } from './commitment.js';
import { configuration, isVoter, latestConfiguration, updateOthers } from './configuration.js';
import { answerWhenConfirmed } from './confirmed-answers.js';
import { lastLogIndex } from './log.js';
import { appendToOwnLog, replicateTo, replicateToAll, trackFollowers } from './replication.js';
import { becomeFollower } from './roles.js';
import type { CatchUp, Configuration, MembershipRequest, PendingChange, Raft, RaftNode } from './shape.js';

/*
 * Membership changes (paper, section 6; thesis, chapter 4). New voters first catch up with the log, and then the leader
 * appends the new configuration. A single server can be added or removed in one step, because any majority of the old
 * voters overlaps any majority of the new ones. Other changes use joint consensus: the leader appends C_old,new and,
 * once that is committed, C_new.
 */

// -- Administrative requests --

/** Thesis, Figure 4.1, AddServer RPC. If the server is a learner, it is promoted to voter. */
export function onAddServer(node: RaftNode, { ref, args }: Request<Raft, 'addServer'>): void {
  const { server } = args;
  if (!node.isNode(server)) return refuseUnknown(node, ref, server);
  const { voters, learners } = configuration(node);
  beginChange(node, { ref, voters: withServer(voters, server), learners: without(learners, server), joint: false });
}

/**
 * Thesis, 4.2.1: adds a learner (a non-voting member). A learner does not affect any majority, so it need not catch up
 * first. Deviation: as in etcd, a server may remain a learner indefinitely.
 */
export function onAddLearner(node: RaftNode, { ref, args }: Request<Raft, 'addLearner'>): void {
  const { server } = args;
  if (!node.isNode(server)) return refuseUnknown(node, ref, server);
  if (node.volatile.role !== 'leader') return node.redirect(ref, node.volatile.leader);
  if (isVoter(configuration(node), server)) return answerWhenConfirmed(node, { ref, refusal: `${server} is a voter` });
  const { voters, learners } = configuration(node);
  beginChange(node, { ref, voters: [...voters], learners: withServer(learners, server), joint: false });
}

/** Thesis, Figure 4.1, RemoveServer RPC, for voters and learners. */
export function onRemoveServer(node: RaftNode, { ref, args }: Request<Raft, 'removeServer'>): void {
  const { server } = args;
  if (!node.isNode(server)) return refuseUnknown(node, ref, server);
  const { voters, learners } = configuration(node);
  beginChange(node, { ref, voters: without(voters, server), learners: without(learners, server), joint: false });
}

/** Paper, section 6: replaces the voters with an arbitrary set. Learners in the new set become voters. */
export function onChangeMembers(node: RaftNode, { ref, args }: Request<Raft, 'changeMembers'>): void {
  const voters: NodeId[] = [];
  for (const server of new Set(args.voters)) {
    if (!node.isNode(server)) return refuseUnknown(node, ref, server);
    voters.push(server);
  }
  const learners = configuration(node).learners.filter((learner) => !voters.includes(learner));
  beginChange(node, { ref, voters, learners, joint: true });
}

/** Any server can reject an unknown node name without consulting the leader. */
function refuseUnknown(node: RaftNode, ref: MembershipRequest, server: string): void {
  node.fail(ref, `there is no server ${server}`);
}

function withServer(servers: readonly NodeId[], server: NodeId): NodeId[] {
  return servers.includes(server) ? [...servers] : [...servers, server];
}

function without(servers: readonly NodeId[], server: NodeId): NodeId[] {
  return servers.filter((other) => other !== server);
}

// -- Starting a change --

type Wanted = Pick<PendingChange, 'voters' | 'learners' | 'joint'> & { ref: MembershipRequest };

/**
 * Starts a membership change. Deviation: if a different change is in progress, the request is rejected. In the thesis
 * (4.1), the request waits.
 */
function beginChange(node: RaftNode, wanted: Wanted): void {
  const { volatile } = node;
  const { ref, voters, learners, joint } = wanted;
  if (volatile.role !== 'leader') return node.redirect(ref, volatile.leader);
  if (volatile.transfer !== null) return node.redirect(ref, volatile.transfer.to);
  if (voters.length === 0) return answerWhenConfirmed(node, { ref, refusal: 'no voter would be left' });
  const latest = latestConfiguration(node);
  if (volatile.change !== null || latest.configuration.oldVoters !== null) return joinChange(node, wanted);
  if (isSameSet(voters, latest.configuration.voters) && isSameSet(learners, latest.configuration.learners)) {
    return answerWhenConfirmed(node, { ref, result: null });
  }
  const catchingUp: Record<NodeId, CatchUp> = {};
  for (const voter of voters) if (!isVoter(latest.configuration, voter)) catchingUp[voter] = newRound(node, 1);
  setChange(node, { refs: [ref], voters, learners, joint, catchingUp, stage: 'catching-up' });
  for (const server of Object.keys(catchingUp) as NodeId[]) {
    node.mark('began-catch-up', { server });
    replicateTo(node, server);
    // If the server was a learner, it may already have the whole log.
    noteCatchUp(node, server, volatile.progress[server]?.matchIndex ?? 0);
  }
  appendWhenReady(node);
}

/** Sets the pending change and updates the leader's followers, which include servers that are catching up. */
function setChange(node: RaftNode, change: PendingChange | null): void {
  node.volatile.change = change;
  updateOthers(node);
  trackFollowers(node);
}

/**
 * Handles a request that arrives while a membership change is in progress. A request for the same change receives the
 * same reply as the original request. Any other request is rejected.
 */
function joinChange(node: RaftNode, { ref, voters, learners }: Wanted): void {
  const { change } = node.volatile;
  const isSame = change !== null && isSameSet(change.voters, voters) && isSameSet(change.learners, learners);
  if (isSame) change.refs.push(ref);
  else node.fail(ref, 'another change is under way');
}

function isSameSet(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((server) => b.includes(server));
}

// -- Catching up new voters --

function newRound(node: RaftNode, round: number): CatchUp {
  return { round, upTo: lastLogIndex(node.durable), beganAt: node.monotonic(), caughtUp: false };
}

/**
 * Thesis, 4.2.1: a new server catches up in rounds. Each round replicates the entries that existed when the round
 * began. Deviation: the server counts as caught up after the first round that takes less than an election timeout. The
 * thesis runs a fixed number of rounds and times only the last one.
 */
export function noteCatchUp(node: RaftNode, server: NodeId, matchIndex: number): void {
  const { volatile, options } = node;
  const { change } = volatile;
  const catchUp = change?.catchingUp[server];
  if (change === null || catchUp === undefined || catchUp.caughtUp || matchIndex < catchUp.upTo) return;
  if (node.monotonic() - catchUp.beganAt < ms(options.electionTimeoutMsMin)) {
    catchUp.caughtUp = true;
    node.mark('caught-up', { server, rounds: catchUp.round });
    appendWhenReady(node);
  } else if (catchUp.round < options.catchUpRoundsMax) {
    change.catchingUp[server] = newRound(node, catchUp.round + 1);
  } else {
    abandonChange(node, `${server} is too slow to catch up`);
  }
}

/**
 * Thesis, 4.2.1: aborts the change if a new server does not respond. Otherwise, that server would block all later
 * changes.
 */
export function giveUpSilentServers(node: RaftNode): void {
  const { change, progress } = node.volatile;
  if (change?.stage !== 'catching-up') return;
  const since = node.monotonic() - ms(node.options.electionTimeoutMsMax);
  for (const server of Object.keys(change.catchingUp) as NodeId[]) {
    if ((progress[server]?.heardAt ?? since) < since) return abandonChange(node, `${server} does not answer`);
  }
}

function abandonChange(node: RaftNode, reason: string): void {
  const { change } = node.volatile;
  if (change === null) return;
  node.mark('abandoned-change', reason);
  setChange(node, null);
  for (const ref of change.refs) node.fail(ref, reason);
}

// -- The new configuration --

/**
 * Appends the new configuration (or C_old,new) once all new voters have caught up and `mayAppendConfiguration` allows
 * it.
 */
function appendWhenReady(node: RaftNode): void {
  const { volatile } = node;
  const { change } = volatile;
  if (change?.stage !== 'catching-up' || !mayAppendConfiguration(node)) return;
  const { catchingUp } = change;
  for (const server of Object.keys(catchingUp) as NodeId[]) if (catchingUp[server]?.caughtUp !== true) return;
  const wanted = { voters: [...change.voters], learners: [...change.learners] };
  if (change.joint) {
    change.stage = 'joint';
    appendConfiguration(node, { ...wanted, oldVoters: [...configuration(node).voters] }, []);
  } else {
    const { refs } = change;
    volatile.change = null;
    appendConfiguration(node, { ...wanted, oldVoters: null }, refs);
  }
}

/**
 * Thesis, 4.1: before it appends a new configuration, a leader must wait until the latest one is committed. The leader
 * must also have committed an entry from its own term [Ongaro, raft-dev mailing list, July 2015]. Until then, a
 * configuration appended by an earlier leader could still take effect, and a majority of that configuration might not
 * overlap a majority of the new one.
 */
function mayAppendConfiguration(node: RaftNode): boolean {
  const { commitIndex, termStartIndex } = node.volatile;
  if (latestConfiguration(node).index > commitIndex) return false;
  return commitIndex >= termStartIndex || node.bug('changes-before-own-commit');
}

function appendConfiguration(node: RaftNode, added: Configuration, refs: readonly MembershipRequest[]): void {
  const { durable } = node;
  const index = lastLogIndex(durable) + 1;
  for (const ref of refs) answerWhenApplied(node, index, durable.currentTerm, ref);
  node.mark('appended-configuration', {
    index,
    voters: [...added.voters],
    oldVoters: added.oldVoters === null ? null : [...added.oldVoters],
    learners: [...added.learners],
  });
  appendToOwnLog(node, { op: 'configuration', configuration: added }, null);
  replicateToAll(node);
}

/**
 * Called when the leader's commit index advances. If the latest configuration is now committed, the leader does one of
 * three things: it appends C_new after C_old,new (paper, section 6), steps down because it has been removed (thesis,
 * 4.2.2), or resumes a change that was waiting for the commit.
 */
export function continueAfterCommit(node: RaftNode): void {
  const latest = latestConfiguration(node);
  if (latest.index > node.volatile.commitIndex) return;
  if (latest.configuration.oldVoters !== null) {
    leaveJoint(node, latest.configuration);
  } else if (!isVoter(latest.configuration, node.id)) {
    node.mark('removed-itself', { term: node.durable.currentTerm });
    becomeFollower(node);
  } else {
    appendWhenReady(node);
  }
}

/** Planted bug: a new leader appends C_new without waiting for C_old,new to commit. */
export function leaveJointEarly(node: RaftNode): void {
  if (node.bug('leaves-joint-early') && configuration(node).oldVoters !== null) leaveJoint(node, configuration(node));
}

/** Appends C_new. If an earlier leader appended C_old,new, this leader has no `change` and no client to reply to. */
function leaveJoint(node: RaftNode, { voters, learners }: DeepReadonly<Configuration>): void {
  const { volatile } = node;
  const refs = volatile.change?.stage === 'joint' ? volatile.change.refs : [];
  volatile.change = null;
  appendConfiguration(node, { voters: [...voters], oldVoters: null, learners: [...learners] }, refs);
}
