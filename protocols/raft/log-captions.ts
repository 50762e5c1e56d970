import type { NodeId } from '../../engine/index.js';
import { commandText } from '../parts/figure.js';
import {
  includesMajority,
  isSameRequest,
  listed,
  sentences,
  type DetailedCaption,
  type NarratedStep,
  type StepCaption,
} from '../parts/narration.js';
import { holdersOf, votersOf } from './conclusion.js';
import type { Entry, Raft } from './shape.js';

/* The captions of the steps that append, commit and discard entries. */

type RaftStep = NarratedStep<Raft>;
type LogCaption = StepCaption | DetailedCaption;

function addedEntries({ before, after }: RaftStep): readonly Entry[] {
  const lastBefore = before.durable.log.at(-1)?.index ?? 0;
  return after.durable.log.filter(({ index }) => index > lastBefore);
}

export function leaderCaption(step: RaftStep): LogCaption {
  const { id, before, after, request, sent, marks } = step;
  if (marks.has('commit-blocked-by-old-term')) {
    return `A majority has stored an entry from an older term, but ${id} may commit it only with one from its own term`;
  }
  const from = before.volatile?.commitIndex ?? 0;
  const committed = after.durable.log.filter(({ index }) => index > from && index <= after.volatile.commitIndex);
  if (committed.length > 0) return commitCaption(step, committed);
  const added = addedEntries(step);
  if (step.timer === 'heartbeat' && added[0]?.command.op === 'noop')
    return {
      caption: `The new leader ${id} appends ${entriesPhrase(added)}, and ${deliveryOf(step, added[0])}`,
      entry: added[0].index,
    };
  if (request === undefined) return undefined;
  if (added[0] !== undefined) return appendCaption(step, added[0], entriesPhrase(added));
  const isConfirming = request === 'read' && sent.length > 0;
  return isConfirming ? { routine: `${id} checks that it is still the leader before it answers the read` } : undefined;
}

/** Gives Raft's rule only if the servers' disks bear it out. A planted bug or a wiped disk can break it. */
function commitCaption(step: RaftStep, committed: readonly Entry[]): LogCaption {
  const { id, before, after, nodes } = step;
  const { index, term } = committed.at(-1)!;
  const entries = entriesPhrase(committed);
  if (term !== after.durable.currentTerm)
    return { decisive: `${id}, which has a planted bug, treats ${entries} as committed` };
  // A commit can make the leader append the next configuration in the same step.
  const electorates = [votersOf(after), votersOf({ ...after, volatile: before.volatile ?? after.volatile })];
  const holders = holdersOf(nodes, index, term);
  if (!electorates.some((voters) => includesMajority(holders, voters)))
    return { decisive: `${id} treats ${entries} as committed, although no majority of the voters has entry ${index}` };
  const text = `A majority has stored ${entries}, so ${id} commits ${committed.length === 1 ? 'it' : 'them'}`;
  const entry = committed[0]!.index;
  const fate = inheritedText(committed) ?? overruledText(step, committed);
  if (fate !== null) return { caption: { decisive: sentences(text, fate) }, entry, topic: `fate in term ${term}` };
  if (committed.some(isRequest)) return { caption: { decisive: text }, entry };
  // An earlier caption may have said that the older entry cannot be committed yet.
  return { caption: committed[0]!.term < term ? text : { routine: text }, entry };
}

/** Names the latest request of an earlier term that is committed together with the leader's own entry. */
function inheritedText(committed: readonly Entry[]): string | null {
  const inherited = committed.findLast((entry) => isRequest(entry) && entry.term < committed.at(-1)!.term);
  return inherited
    ? `They include ${entriesPhrase([inherited])}, which has survived from term ${inherited.term}`
    : null;
}

/** Names a request that the first commit of a term rules out. Its server may be down, and so never discard it. */
function overruledText({ after, nodes }: RaftStep, committed: readonly Entry[]): string | null {
  const start = committed.find(({ index }) => index === after.volatile.termStartIndex);
  if (start === undefined) return null;
  const isOverruled = ({ index, term }: Entry): boolean =>
    index >= start.index ? term < start.term : committed.some((entry) => entry.index === index && entry.term !== term);
  const overruled = nodes.flatMap(({ durable }) => durable.log).find((entry) => isRequest(entry) && isOverruled(entry));
  if (overruled === undefined) return null;
  const holders = listed(holdersOf(nodes, overruled.index, overruled.term));
  return `The older ${entriesPhrase([overruled])} on ${holders} can now never be committed`;
}

/** A new entry waits for its batch, and for each follower's reply if `pipelineMax` messages are on their way to it. */
function deliveryOf({ id, sent, nodes }: RaftStep, { index }: Entry): string {
  const receivers = sent
    .filter((message) => message.type === 'AppendEntries' && message.entries.some((entry) => entry.index === index))
    .map(({ receiver }) => receiver);
  if (receivers.length === 0) return 'will send it with its next messages';
  const isToAll = nodes.every((node) => node.id === id || receivers.includes(node.id));
  return `sends it to ${isToAll ? 'the followers' : listed(receivers)}`;
}

function appendCaption(step: RaftStep, added: Entry, entries: string): DetailedCaption {
  const { id, before } = step;
  const original = before.durable.log.find((entry) => isSameRequest(entry, added));
  if (original === undefined)
    return { caption: `${id} appends ${entries} to its log and ${deliveryOf(step, added)}`, entry: added.index };
  const caption = `The retry becomes ${entries} at ${id}. Entry ${original.index} is the same request, so it takes effect only once`;
  return { caption, entry: original.index };
}

export function discardCaption({ id, before, after, message }: RaftStep): LogCaption {
  if (message?.type !== 'AppendEntries') return undefined;
  const { log } = after.durable;
  const first = log[0]?.index ?? Infinity;
  const lost = before.durable.log.filter(({ index, term }) => index >= first && log[index - first]?.term !== term);
  if (lost[0] === undefined) return undefined;
  const { index, term } = lost[0];
  const rival = message.entries.find((entry) => entry.index === index && entry.term !== term);
  const reason = rival
    ? `because the leader ${message.sender} has another entry ${index}, from term ${rival.term}`
    : 'although no new entry conflicts';
  const verb = before.volatile?.role === 'leader' ? 'steps down and discards' : 'discards';
  return { caption: `${id} ${verb} ${entriesPhrase(lost)}, ${reason}`, entry: index, topic: `discards ${index}` };
}

export function followerCaption(step: RaftStep): LogCaption {
  const { id, before, after, message, sent } = step;
  if (message?.type !== 'AppendEntries') return undefined;
  if (after.durable.currentTerm > before.durable.currentTerm && before.durable.currentTerm > 0)
    return `${id} sees that term ${message.term} has replaced its term ${before.durable.currentTerm}, and follows the new leader ${message.sender}`;
  const added = addedEntries(step);
  if (added.length > 0) {
    const verb = added.every(({ command }) => command.op === 'noop') ? 'receives' : 'copies';
    return {
      caption: { routine: `${id} ${verb} ${entriesPhrase(added)} from ${message.sender}` },
      entry: added[0]!.index,
    };
  }
  if (!sent.some((reply) => reply.type === 'AppendEntriesReply' && !reply.success)) return undefined;
  if (message.term < after.durable.currentTerm)
    return `${id} rejects ${message.sender}, because term ${message.term} is over`;
  return (
    forgottenEntriesCaption(step, message.sender) ?? {
      caption: {
        routine: `${id}’s log does not match at entry ${message.prevLogIndex}, so ${message.sender} must go back further`,
      },
      entry: message.prevLogIndex,
    }
  );
}

/**
 * Explains why a follower that has lost its log is not refilled. The leader takes a rejection below `matchIndex` for a
 * delayed one (`backOff` in leader.ts), and only a new leader starts again from a `matchIndex` of 0.
 */
function forgottenEntriesCaption({ id, after: { durable }, nodes }: RaftStep, leader: string): StepCaption {
  const sender = nodes.find((node) => node.id === leader)?.volatile;
  const matchIndex = sender?.role === 'leader' ? (sender.progress[id as NodeId]?.matchIndex ?? 0) : 0;
  const lastIndex = durable.log.at(-1)?.index ?? durable.snapshot?.lastIncludedIndex ?? 0;
  if (lastIndex >= matchIndex) return undefined;
  return `${id} lacks entries that it acknowledged. In the paper, a leader never goes back below matchIndex, here ${matchIndex}, so only a new term or a snapshot refills the log`;
}

/** Names entries with their command. Several entries have one if they are copies of one request. */
function entriesPhrase(entries: readonly Entry[]): string {
  const first = entries[0]!;
  if (entries.length === 1) return `entry ${first.index} (${shortCommand(first)})`;
  const range = `entries ${first.index} ${entries.length === 2 ? 'and' : 'to'} ${entries.at(-1)!.index}`;
  if (!entries.every((entry) => isSameRequest(entry, first))) return range;
  return `${range} (${shortCommand(first)} and its ${entries.length === 2 ? 'retry' : 'retries'})`;
}

function shortCommand({ command, term }: Entry): string {
  return commandText(command).replace(/[[{].*/, '…') || `term ${term}`;
}

function isRequest({ command }: Entry): boolean {
  return command.op !== 'noop';
}
