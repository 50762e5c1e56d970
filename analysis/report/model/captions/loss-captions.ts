import { LOST_BY_INTERVENTION, RECEIVER_DOWN } from '../../../../engine/trace/record.js';
import { listed, sentences, subject } from '../../../../protocols/parts/narration.js';
import { activeAt, blockedBy } from '../faults.js';
import { copiesOf } from '../message-copies.js';
import { messageLabel, messageText } from '../message-label.js';
import type { MessageLeg } from '../messages.js';
import type { RunModel } from '../run-model.js';
import type { CaptionDraft } from './caption.js';

const REASONS: Readonly<Record<string, string>> = {
  lost: 'dropped by the network',
  partition: 'blocked by the partition',
  'not connected': 'sender and receiver had not yet reconnected after a crash or a broken connection',
  'connection reset': 'the connection has broken',
};

/** Describes the loss of a message, unless it is background traffic. */
export function lossCaption(model: RunModel, at: number): CaptionDraft | null {
  const leg = model.messages.endedBy.get(at);
  if (leg === undefined || model.background.has(leg) || isDroppedManually(model, leg)) return null;
  const { from, to } = leg;
  const why = causeOf(model, leg);
  const message = messageText(model, leg);
  const draft = { kind: 'message', nodes: [from, to] } as const;
  const copies = lostCopiesText(model, at);
  if (why === 'lost') {
    return {
      ...draft,
      text: sentences(`The network loses ${message} on the way from ${from} to ${to}`, copies),
      topic: 'random loss',
    };
  }
  const reason =
    { [RECEIVER_DOWN]: ', which is down', partition: ' across the partition' }[why] ?? `: ${REASONS[why] ?? why}`;
  const text = sentences(`${message.replace(/^a /, 'A ')} from ${from} does not reach ${to}${reason}`, copies);
  // A loss at a crashed node only repeats what the caption of the crash has said.
  if (why !== 'partition') return { ...draft, text, topic: null, once: `${to} is unreachable` };
  return { ...draft, text, topic: why, once: `${from} is cut off from ${to}` };
}

/** Counts the losses among the copies of the message that is dropped at a position, or returns null if it has no other. */
export function lostCopiesText(model: RunModel, at: number): string | null {
  const leg = model.messages.endedBy.get(at);
  if (leg?.outcome !== 'lost') return null;
  // Simultaneous losses share a caption, but each action of the user has its own.
  const until = isDroppedManually(model, leg) ? at : model.lastAt(model.timeOf(at));
  const copies = copiesOf(model, leg).filter(({ sentAt }) => sentAt <= until);
  if (copies.length < 2) return null;
  const lost = copies.filter(({ outcome, endedAt }) => outcome === 'lost' && endedAt <= until).length;
  if (lost < copies.length) return `So far, ${lost} of its ${copies.length} copies ${lost === 1 ? 'is' : 'are'} lost`;
  return lost === 2 ? 'Both copies are lost' : `All ${lost} copies are lost`;
}

/** Names the messages that a node has sent, and that its crash at a position dooms, because it breaks their connections. */
export function doomedMessagesText(model: RunModel, node: string, at: number): string | null {
  const doomed: MessageLeg[] = [];
  model.messages.overlapping(at, at, (leg) => {
    if (leg.from === node && leg.why === 'connection reset' && !model.background.has(leg)) doomed.push(leg);
  });
  if (doomed.length === 0) return null;
  const names = new Set(doomed.map((leg) => messageLabel(model, leg).name));
  const receivers = listed(doomed.map(({ to }) => to));
  const verb = names.size === 1 ? 'is' : 'are';
  return `Its ${listed([...names])} to ${receivers} ${verb} still in flight, and will be lost with the connection`;
}

/**
 * Gives the reasons for the lost messages in a picture, or returns an empty string if there is no new one. It does not
 * name the messages, because a “lost write” would mean lost data.
 *
 * @param explained the lost messages of earlier pictures
 */
export function lossNote(model: RunModel, legs: readonly MessageLeg[], explained: readonly MessageLeg[]): string {
  const reasonKey = (leg: MessageLeg): string => {
    const why = causeOf(model, leg);
    return why === RECEIVER_DOWN ? `${why} ${leg.to}` : why;
  };
  const known = new Set(explained.map(reasonKey));
  const unexplained = legs.filter((leg) => !known.has(reasonKey(leg)) && !isDroppedManually(model, leg));
  const reasons = [...Map.groupBy(unexplained, (leg) => causeOf(model, leg))].map(([why, lost]) => {
    const receivers = lost.map(({ to }) => to).toSorted();
    return why === RECEIVER_DOWN ? `${subject(receivers, 'was', 'were')} down` : (REASONS[why] ?? why);
  });
  return reasons.length === 0 ? '' : `✕ marks a message that did not arrive: ${reasons.join('; ')}.`;
}

/** The caption of the action has already given the reason for such a loss. */
function isDroppedManually({ events }: RunModel, { endedAt }: MessageLeg): boolean {
  return events[endedAt]?.why === LOST_BY_INTERVENTION;
}

/** Returns the trace's reason for a loss. For a broken connection, it returns the crash or partition that lasts. */
function causeOf({ lanes, faults }: RunModel, { from, to, why, endedAt }: MessageLeg): string {
  if (why !== 'not connected' && why !== 'connection reset') return why ?? 'lost';
  const spans = lanes.get(to)?.statuses ?? [];
  if (spans.some((span) => span.status === 'down' && span.from <= endedAt && endedAt < span.to)) return RECEIVER_DOWN;
  const partitions = activeAt(faults, endedAt).filter(({ family }) => family === 'partition');
  return blockedBy(partitions)(from, to) ? 'partition' : why;
}
