import { ms, seconds, type RunPosition, type TraceEvent } from '../../engine/index.js';
import { activeAt, blockedBy } from '../../analysis/report/model/faults.js';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { nodeTimeout } from '../../analysis/report/model/node-summary.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { storePairOf } from '../../scenarios/cap/store-pair.js';
import type { Tool, ViewContext } from '../view/view-context.js';
import { flightsAt } from '../playback/flights.js';
import { isTwin, twinName } from '../../engine/layout/twin-names.js';
import { groupOf } from '../../analysis/report/model/protocol-views.js';

/** An intervention on the selected node or message, triggered by a button or a key. */
export interface ManualAction {
  readonly key: string;
  readonly says: string;
  readonly does: PageAction;
  /** True if the button is shown only on request. The key always works. */
  readonly isRare?: boolean;
}

const CLOCK_JUMP = seconds(1);
/** How long the `delay` action postpones a message. */
export const DELAY = ms(100);

export const HEAL: PageAction = { do: 'heal' };

export function nodeActions(view: ViewContext, node: string): readonly ManualAction[] {
  const { model, player } = view;
  // Two stores side by side get the same actions, and have neither timers nor twins in common.
  const isAlone = view.sideBySide === undefined;
  const status = player.image.value.get(node)?.status;
  // A twin is started from the menu of its original.
  if (status === undefined || (status === 'unstarted' && isTwin(node))) return [];
  if (status === 'down') return [{ key: 'c', says: 'restart', does: { do: 'restart', target: node } }];
  if (status === 'unstarted') return [{ key: 'c', says: 'start', does: { do: 'start', target: node } }];
  // Fire the timer that is drawn around the node. Without one, the engine picks the timer that is due next.
  const timer = nodeTimeout(model, node, player.cursor.value)?.timer;
  const timeout = { do: 'expire', node, ...(timer === undefined ? {} : { timer }) } as const;
  const twinStatus = player.image.value.get(twinName(node))?.status;
  const hasTwin = isTwin(node) || twinStatus === 'up' || twinStatus === 'paused';
  return [
    { key: 'c', says: 'crash', does: { do: 'crash', target: node } },
    status === 'paused'
      ? { key: 'f', says: 'resume', does: { do: 'resume', target: node } }
      : { key: 'f', says: 'pause', does: { do: 'pause', target: node } },
    ...(isIsolated(view, node) ? [] : [{ key: 'x', says: 'isolate', does: isolation(view, node) }]),
    ...(status === 'paused' || !isAlone ? [] : [{ key: 'u', says: 'time out now', does: timeout }]),
    { key: 'j', says: 'clock +1 s', isRare: true, does: { do: 'clock', target: node, jump: CLOCK_JUMP } },
    {
      key: 'w',
      says: 'crash and wipe disk',
      isRare: true,
      does: { do: 'crash', target: node, disk: 'wiped' },
    },
    ...(hasTwin || !isAlone ? [] : [{ key: 'y', says: 'start a twin', isRare: true, does: twinOf(model, node) }]),
  ];
}

function isIsolated({ model, player }: ViewContext, node: string): boolean {
  const blocks = blockedBy(activeAt(model.faults, player.cursor.value).filter(({ family }) => family === 'partition'));
  return model.nodes.every((peer) => peer === node || (blocks(node, peer) && blocks(peer, node)));
}

/** True if only the engine can tell whether an action works, because that depends on a connection or a handler. */
export function needsTrial(action: PageAction): boolean {
  return 'sentBy' in action || action.do === 'expire';
}

/** Returns the action that cuts a node off, together with the clients that stay with it. */
export function isolation({ model, sideBySide }: ViewContext, node: string): PageAction {
  const homes = (sideBySide ?? storePairOf(model.record.header))?.homes;
  if (homes === undefined) return { do: 'partition', shape: { isolate: node } };
  const isolated = [node, ...model.clients.filter((client) => homes[client] === node)];
  const others = [...model.nodes, ...model.clients].filter((name) => !isolated.includes(name));
  return { do: 'partition', shape: { groups: [isolated, others] } };
}

/** The twin gets the second half of the node's peers, and of the clients. */
function twinOf(model: RunModel, node: string): PageAction {
  const others = groupOf(model, node).nodes.filter((one) => one !== node && !isTwin(one));
  const peers = [others, model.clients].flatMap((names) => names.slice(Math.ceil(names.length / 2)));
  return { do: 'twin', target: node, ...(peers.length > 0 && { peers }) };
}

/**
 * Returns the event that sent a message. For a duplicated message, it returns the original send event, because the
 * engine uses that event to identify both copies.
 */
export function senderOf({ messages, events }: RunModel, leg: MessageLeg): TraceEvent {
  return events[messages.sends.get(leg.msg) ?? leg.sentAt]!;
}

/** Says why a message has no actions. */
export const FOLLOWS_COPY = 'a duplicate, which you can change once the first copy has arrived';

/** True while an earlier copy of a duplicated message is in flight. An action would then affect that copy instead. */
export function followsCopy({ messages }: RunModel, leg: MessageLeg, at: number): boolean {
  if (!leg.duplicate) return false;
  return messages.legs.some(({ msg, sentAt, endedAt }) => msg === leg.msg && sentAt < leg.sentAt && endedAt > at);
}

export function messageActions({ model, player }: ViewContext, leg: MessageLeg): readonly ManualAction[] {
  if (followsCopy(model, leg, player.cursor.value)) return [];
  const sentBy = senderOf(model, leg).id;
  const due = Math.max(model.timeOf(leg.endedAt), player.now.value);
  return [
    { key: 'd', says: 'deliver now', does: { do: 'deliver', sentBy } },
    { key: 'l', says: 'drop', does: { do: 'lose', sentBy } },
    { key: 'b', says: 'duplicate', does: { do: 'double', sentBy } },
    { key: 'k', says: 'delay 100 ms', does: { do: 'delay', sentBy, until: Math.ceil(due) + DELAY } },
  ];
}

/** Returns the selected message if it is still in flight. */
export function pinnedLeg({ model, player, pinnedMessage }: ViewContext): MessageLeg | null {
  const at = pinnedMessage.value === null ? undefined : model.positionOf(pinnedMessage.value);
  const leg = at === undefined ? undefined : model.messages.begunBy.get(at);
  const cursor = player.cursor.value;
  return leg === undefined || leg.sentAt > cursor || leg.endedAt <= cursor ? null : leg;
}

/** Two runs side by side get the same actions, but a message exists in only one of them. */
export function canSelectMessages({ live, model, viewMode, sideBySide }: ViewContext): boolean {
  const isPaired =
    sideBySide !== undefined || (viewMode.value === 'stage' && storePairOf(model.record.header) !== undefined);
  return live !== null && !isPaired;
}

export function selectMessage(
  { model, pinnedMessage, pinnedNode, player, viewMode }: ViewContext,
  leg: MessageLeg,
): void {
  // The Stage holds playback by itself while something is selected.
  if (viewMode.value === 'stage') pinnedNode.value = null;
  else player.playing.value = false;
  pinnedMessage.value = model.events[leg.sentAt]!.id;
}

/** Selects the message in flight that follows the selected one. */
export function selectNextMessage(view: ViewContext): void {
  const { flights } = flightsAt(view.model, view.player.cursor.value, view.player.now.value);
  const legs = flights.filter(({ isLost }) => !isLost).map(({ leg }) => leg);
  const selected = pinnedLeg(view);
  const next = legs[(legs.findIndex((leg) => leg === selected) + 1) % legs.length];
  if (next !== undefined && canSelectMessages(view)) selectMessage(view, next);
}

/** Returns the actions currently available for the selected node or message, and for the network. */
export function actionsNow(view: ViewContext): readonly ManualAction[] {
  const leg = pinnedLeg(view);
  const node = view.pinnedNode.value;
  const selected = leg !== null ? messageActions(view, leg) : node !== null ? nodeActions(view, node) : [];
  return isPartitioned(view) ? [...selected, { key: 'h', says: 'heal network', does: HEAL }] : selected;
}

export function isPartitioned({ model, player }: ViewContext): boolean {
  return activeAt(model.faults, player.cursor.value).some(({ action }) => action?.do === 'partition');
}

/** Returns the node that a key from 1 to 9 selects: `n2` for 2, or else the second node. */
export function nodeOfKey(nodes: readonly string[], key: string): string | undefined {
  if (!/^[1-9]$/.test(key)) return undefined;
  return nodes.find((node) => node === `n${key}`) ?? nodes[Number(key) - 1];
}

/** Opens or closes a tool below the cluster. */
export function toggleTool({ openTool }: ViewContext, which: Tool): void {
  openTool.value = openTool.value === which ? null : which;
}

/** Returns the current position in the run: just after an event, or at a time between two events. */
export function placeNow({ model, player }: ViewContext): RunPosition {
  return placeOfEvent(model.events[player.cursor.peek()], player.now.peek());
}

/** Returns the position just after `event`, or at `instant` if that is later. */
export function placeOfEvent(event: TraceEvent | undefined, instant: number): RunPosition {
  const now = Math.floor(instant);
  if (event === undefined) return now === 0 ? { event: 0 } : { time: now };
  return now <= event.time ? { event: event.id } : { time: now };
}

/** Applies one or more actions at the current position. Inspect pauses there, and the Stage plays on. */
export function intervene(view: ViewContext, ...actions: readonly PageAction[]): void {
  if (view.viewMode.value !== 'stage') view.player.playing.value = false;
  void view.live?.change(placeNow(view), actions);
}
