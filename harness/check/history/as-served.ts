import { sameValue } from '../../../checkers/values.js';
import type { NodeReply, RequestFate, RunFates } from '../../../engine/clients/request-fates.js';
import type { History, HistoryEvent, ProcessId, Value } from '../../../engine/history.js';

/** A history as the nodes saw it. */
export interface ServedHistory {
  readonly history: History;
  /** The index that each event has in the clients' history. */
  readonly indices: readonly number[];
}

interface PlacedEvent {
  readonly event: HistoryEvent;
  readonly position: number;
}

/**
 * Returns a history as the nodes saw it: requests that never arrived are left out, lost replies are filled in, and each
 * operation ends when its reply is sent. Each change only picks one of the possibilities that the clients' history
 * leaves open, so an order that fits the result also fits that history, and is much easier to find.
 *
 * A violation proves nothing. For example, a node may execute a retry again, and reply twice.
 *
 * @param fills selects the lost replies to fill in. Default: those that have left their node
 */
export function asServed(
  history: History,
  { byInvocation, positions }: RunFates,
  fills: (reply: NodeReply) => boolean = ({ isHeld }) => !isHeld,
): ServedHistory {
  const ends = new Map<HistoryEvent, HistoryEvent | undefined>();
  const open = new Map<ProcessId, HistoryEvent>();
  for (const event of history) {
    if (event.process === 'nemesis') continue;
    if (event.type === 'invoke') open.set(event.process, event);
    ends.set(open.get(event.process)!, event.type === 'invoke' ? undefined : event);
  }
  const placed = (event: HistoryEvent): PlacedEvent => ({ event, position: positions[event.index] ?? event.index });
  const events: PlacedEvent[] = [];
  for (const [invocation, end] of ends) {
    const fate = byInvocation.get(invocation.index);
    if (end !== undefined && end.type !== 'info') events.push(placed(invocation), sentAt(placed(end), fate));
    else if (fate === undefined || fate.accepted > 0)
      events.push(placed(invocation), ...completionFor(invocation, fate?.replies.findLast(fills)));
  }
  events.sort((a, b) => a.position - b.position);
  return {
    history: events.map(({ event }, index) => ({ ...event, index })),
    indices: events.map(({ event }) => event.index),
  };
}

/** Moves a completion back to the moment at which a node sent its reply. */
function sentAt({ event, position }: PlacedEvent, fate: RequestFate | undefined): PlacedEvent {
  const replies = fate?.replies ?? [];
  const sent = replies.length === 1 ? replies[0] : replies.find(({ value }) => sameValue(value, event.reply));
  return { event, position: Math.min(position, sent?.position ?? Infinity) };
}

/** Selects the replies that carry data, such as a dequeued element, even if a crash may have undone their operation. */
export function hasData({ value }: NodeReply): boolean {
  return value !== null && value !== true;
}

function completionFor({ args: _, ...invocation }: HistoryEvent, sent: NodeReply | undefined): PlacedEvent[] {
  if (sent === undefined) return [];
  const { value: reply, time, position } = sent;
  return [{ event: { ...invocation, type: 'ok', time, value: reply as Value, reply }, position }];
}
