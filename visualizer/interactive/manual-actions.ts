import { ms, seconds, type Place, type TraceEvent } from '../../engine/index.js';
import { activeAt } from '../../report/model/faults.js';
import type { MessageLeg } from '../../report/model/messages.js';
import type { NodeStatus } from '../../report/model/node-states.js';
import type { PageAction } from '../../report/model/page-action.js';
import type { RunModel } from '../../report/model/run-model.js';
import type { ViewContext } from '../app/view-context.js';

/** Something that a person can do to what is selected: by a button, or by its key. */
export interface HandAction {
  readonly key: string;
  readonly says: string;
  readonly does: PageAction;
}

const JUMP = seconds(1);
/** So much later a delayed message comes. */
export const LATER = ms(100);

export function nodeActions(node: string, status: NodeStatus): readonly HandAction[] {
  if (status === 'down') return [{ key: 'c', says: 'restart', does: { do: 'restart', whom: node } }];
  if (status === 'unstarted') return [{ key: 'c', says: 'start', does: { do: 'start', whom: node } }];
  return [
    { key: 'c', says: 'crash', does: { do: 'crash', whom: node } },
    status === 'paused'
      ? { key: 'f', says: 'resume', does: { do: 'resume', whom: node } }
      : { key: 'f', says: 'pause', does: { do: 'pause', whom: node } },
    { key: 'x', says: 'cut off', does: { do: 'partition', shape: { isolate: node } } },
    { key: 'j', says: 'clock +1 s', does: { do: 'clock', whom: node, jump: JUMP } },
    { key: 'w', says: 'crash and wipe its disk', does: { do: 'crash', whom: node, disk: 'wiped' } },
  ];
}

/** The event that sent a message. The engine knows a second copy by it, too. */
export function senderOf({ messages, events }: RunModel, leg: MessageLeg): TraceEvent {
  return events[messages.sends.get(leg.msg) ?? leg.sentAt]!;
}

export function messageActions({ model, player }: ViewContext, leg: MessageLeg): readonly HandAction[] {
  const sentBy = senderOf(model, leg).id;
  const due = Math.max(model.timeOf(leg.endedAt), player.now.value);
  return [
    { key: 'd', says: 'arrives now', does: { do: 'deliver', sentBy } },
    { key: 'l', says: 'is lost', does: { do: 'lose', sentBy } },
    { key: 'b', says: 'arrives twice', does: { do: 'double', sentBy } },
    { key: 'k', says: 'comes 100 ms later', does: { do: 'delay', sentBy, until: Math.ceil(due) + LATER } },
  ];
}

/** The message that was clicked, as long as it is on its way. */
export function pinnedLeg({ model, player, pinnedMessage }: ViewContext): MessageLeg | null {
  const at = pinnedMessage.value === null ? undefined : model.positionOf(pinnedMessage.value);
  const leg = at === undefined ? undefined : model.messages.begunBy.get(at);
  const cursor = player.cursor.value;
  return leg === undefined || leg.sentAt > cursor || leg.endedAt <= cursor ? null : leg;
}

/** All that can be done to what is selected, and to the network. */
export function actionsNow(view: ViewContext): readonly HandAction[] {
  const { model, player, pinnedNode } = view;
  const leg = pinnedLeg(view);
  const node = pinnedNode.value;
  const status = node === null ? undefined : player.image.value.get(node)?.status;
  const selected =
    leg !== null ? messageActions(view, leg) : node !== null && status !== undefined ? nodeActions(node, status) : [];
  const isCut = activeAt(model.faults, player.cursor.value).some(({ family }) => family === 'partition');
  return isCut ? [...selected, { key: 'h', says: 'heal the network', does: { do: 'heal' } }] : selected;
}

/** Opens or closes what stands below the cluster. */
export function toggleByHand({ byHand }: ViewContext, which: 'ask' | 'upcoming'): void {
  byHand.value = byHand.value === which ? null : which;
}

/** The place in the run at which the page stands: right after an event, or at an instant between two. */
export function placeNow({ model, player }: ViewContext): Place {
  return placeOfEvent(model.events[player.cursor.peek()], player.now.peek());
}

/** The place right after an event, or at a later instant before the next one. */
export function placeOfEvent(event: TraceEvent | undefined, instant: number): Place {
  const now = Math.floor(instant);
  if (event === undefined) return now === 0 ? { event: 0 } : { time: now };
  return now <= event.time ? { event: event.id } : { time: now };
}

/** Does something, or several things, to the run at the place where the page stands. */
export function doNow(view: ViewContext, ...actions: readonly PageAction[]): void {
  view.player.playing.value = false;
  void view.live?.change(placeNow(view), actions);
}
