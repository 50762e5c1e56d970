import { formatValue } from '../../../../engine/content/format-plain.js';
import { plainEquals, type Plain, type TraceEvent } from '../../../../engine/index.js';
import type { DocumentFinding, DocumentPart } from '../../../../engine/programs/document-observer.js';
import { hasPart, occurrenceTest, partInWords } from '../../../../engine/programs/documents.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import type { RunRecord, Witness } from '../record/run-record.js';
import { acknowledgementOf, firstReceipts, writtenBy } from './client-writes.js';
import { occasionOf } from '../../event-in-words.js';
import { suspectAt, type ProvenFact } from './proven-fact.js';

/** A condition of documents, such as having a certain element or lacking it, which an update makes true. */
interface Update {
  holdsIn(document: Plain): boolean;
  /** Phrases such as `has 1 in document.items`, for a node that has got the update and for one that has not. */
  readonly now: string;
  readonly still: string;
}

/** A step after which a node's document has come to satisfy an update, or has ceased to. */
interface Transition {
  readonly step: TraceEvent;
  readonly holds: boolean;
}

/**
 * Follows the update in which two replicas differ, or that all have lost: the step that wrote it, the messages that
 * could have passed it on, and the step that left it out or undid it.
 */
export function lostUpdates(record: RunRecord): ProvenFact[] {
  if (record.documents === undefined) return [];
  const { finding, versions } = record.documents;
  if (versions === undefined) return unfollowed(record, finding);
  if (finding.kind === 'lost') return lostEverywhere(record, finding.value);
  const { nodes, difference } = finding;
  return difference.flatMap((own, side) => {
    const update = own === undefined ? removalOf(difference[1 - side]!) : additionOf(own);
    return spreadOf(record, update, nodes[side]!, nodes[1 - side]!);
  });
}

/** Without the versions of the documents, only the messages that visibly carry the value are known. */
function unfollowed({ steps }: RunRecord, finding: DocumentFinding): ProvenFact[] {
  const value = finding.kind === 'lost' ? finding.value : (finding.difference[0] ?? finding.difference[1]!).value;
  const [first, ...receipts] = firstReceipts(value, steps);
  const origin = first ?? steps.find(({ event }) => event.kind === 'deliver');
  if (origin === undefined) return [];
  const answers = steps.filter(({ received }) => receipts.some(({ event }) => event.id === received?.cause));
  const note = 'its effect on the documents is unknown, because reading them changes the run';
  return [{ witnesses: [{ event: origin.event, note }, ...[...receipts, ...answers].map(({ event }) => ({ event }))] }];
}

function additionOf(part: DocumentPart): Update {
  const words = partInWords(part);
  return { holdsIn: (document) => hasPart(document, part), now: `has ${words}`, still: `lacks ${words}` };
}

function removalOf(part: DocumentPart): Update {
  const { holdsIn, now, still } = additionOf(part);
  return { holdsIn: (document) => !holdsIn(document), now: still, still: now };
}

/** @param holder the node whose final document satisfies the update, unlike that of `other` */
function spreadOf(record: RunRecord, update: Update, holder: string, other: string): ProvenFact[] {
  const transitions = transitionsOf(record, update);
  const gains = transitions.filter(({ holds }) => holds).map(({ step }) => step);
  const own = gains.findLast(({ node }) => node === holder);
  // The holder has been like this from the start, so the difference comes from an update of the other node.
  if (own === undefined) return [];
  const isUndone = transitions.some(({ step }) => step.node === other);
  const written = [...new Set([gains[0]!, own])].map((event) => ({ event, note: `now ${update.now}` }));
  // An update that appears first on the receipt of a message is the result of a merge.
  const isMerged = own === gains[0] && own.kind === 'deliver' && isFromPeer(own);
  const merge = isMerged ? [lineOfStep(record, own, `then ${update.now}`)] : [];
  const missed = isUndone || own.kind === 'start' ? [] : missedBy(record, update, gains, other);
  return [...missed, { witnesses: written }, ...merge];
}

/** Finds the messages that nodes with the update sent to a node that never got it. */
function missedBy(record: RunRecord, update: Update, gains: readonly TraceEvent[], node: string): ProvenFact[] {
  const { trace } = record;
  const sendOf = (outcome: TraceEvent): TraceEvent => trace.event(outcome.cause);
  const follows = (send: TraceEvent): boolean => gains.some((gain) => gain.node === send.node && gain.id < send.id);
  const outcomes = [...trace.events(['deliver', 'drop'])].filter(
    (outcome) => sendOf(outcome).peer === node && follows(sendOf(outcome)),
  );
  const direct = outcomes.find((outcome) => gains.some(({ id }) => id === ownerOf(record, sendOf(outcome).cause).id));
  // A step that a crash has cut short has no version of the document.
  const completed = new Set(record.documents!.versions!.map(({ event }) => event));
  const later = outcomes.filter(({ id, cause }) => completed.has(id) && cause > (direct?.cause ?? 0));
  // The next update may have been merged over the gap.
  const next = later.find(({ name }) => name === direct?.name) ?? later.find(({ statements }) => statements);
  const repair = likelyRepair(record, later);
  const events = [...new Set([direct, repair, next])].filter((event) => event !== undefined);
  const merges = events.filter(({ id }) => completed.has(id));
  const witnesses: Witness[] = [
    ...(direct === undefined ? [{ event: gains[0]!, note: `now ${update.now}, and sends nothing to ${node}` }] : []),
    ...events.map((event) => ({ event, ...(merges.includes(event) && { note: `still ${update.still}` }) })),
    // The request for the repair shows what the node has claimed to know.
    ...(repair === undefined ? [] : [{ event: ownerOf(record, sendOf(repair).cause) }]),
  ];
  return [{ witnesses }, ...merges.slice(0, 1).map((step) => lineOfStep(record, step, `still ${update.still}`))];
}

/** Returns the delivery that should have brought a node up to date: the answer to its request, or else a whole state. */
function likelyRepair(record: RunRecord, deliveries: readonly TraceEvent[]): TraceEvent | undefined {
  const { trace } = record;
  const answers = deliveries.filter(({ node, cause }) => {
    const trigger = ownerOf(record, trace.event(cause).cause);
    return trigger.kind === 'deliver' && trigger.peer === node;
  });
  // Heartbeats are small.
  const sizes = (answers.length > 0 ? answers : deliveries).map((delivery) => ({
    delivery,
    size: formatValue(trace.event(delivery.cause).body, Infinity).length,
  }));
  return sizes.sort((a, b) => b.size - a.size)[0]?.delivery;
}

function lineOfStep(record: RunRecord, step: TraceEvent, result: string): ProvenFact {
  return { witnesses: [], suspect: suspectAt(record, step, `${occasionOf(step)}, and ${result}`) };
}

function lostEverywhere(record: RunRecord, value: Plain): ProvenFact[] {
  const words = `the value ${formatValue(value)}`;
  const update: Update = {
    holdsIn: (document) => !occurrenceTest(document)(value),
    now: `lacks ${words}`,
    still: `has ${words}`,
  };
  const transitions = transitionsOf(record, update);
  const request = record.steps.find((step) => plainEquals(valueAt(writtenBy(step), ['value']), value));
  const reply = request && acknowledgementOf(request, record.steps)?.event;
  const acknowledged: Witness[] = reply ? [{ event: ownerOf(record, reply.id) }] : [];
  const changes = transitions.map(({ step, holds }) => ({
    event: step,
    note: `now ${holds ? update.now : update.still}`,
  }));
  const loss = transitions.find(({ step, holds }) => holds && step.kind !== 'start');
  return [
    { witnesses: [...changes, ...acknowledged] },
    ...(loss ? [lineOfStep(record, loss.step, `then ${update.now}`)] : []),
  ];
}

/** A node's first document is compared with an empty one, and that after a restart with the one before the crash. */
function transitionsOf(record: RunRecord, { holdsIn }: Update): Transition[] {
  const states = new Map<string, boolean>();
  const initial = holdsIn(undefined);
  return record.documents!.versions!.flatMap(({ event, node, document }) => {
    const before = states.get(node) ?? initial;
    const holds = holdsIn(document);
    states.set(node, holds);
    return holds === before ? [] : { step: ownerOf(record, event), holds };
  });
}

function ownerOf({ log, trace }: RunRecord, event: number): TraceEvent {
  return log?.ownerOf(event) ?? trace.event(event);
}

function isFromPeer({ name = '' }: TraceEvent): boolean {
  return !name.startsWith('request:');
}
