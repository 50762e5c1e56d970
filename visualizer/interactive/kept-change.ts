import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { Micros, RunPosition, TraceEvent } from '../../engine/index.js';

/** The user's actions, and their position in a run. */
export interface Change {
  readonly place: RunPosition;
  readonly actions: readonly PageAction[];
}

/** An event by what happened in it, such as the second time that n1 sent `Copy` to n2. */
interface NamedEvent extends Pick<TraceEvent, 'kind' | 'node' | 'peer' | 'name'> {
  /** The number of earlier events of which the same can be said. */
  readonly earlier: number;
}

/** A change without the numbers of events, which an edit of the protocol would shift. */
export interface KeptChange {
  readonly time: Micros;
  /** The event after which the user acted. Null for an action between two events. */
  readonly after: NamedEvent | 'nothing' | null;
  /** An action on a message has the event that sent it in `send`, which replaces its `sentBy`. */
  readonly actions: readonly { readonly action: PageAction; readonly send?: NamedEvent }[];
}

/** Describes a change to the run with these events. */
export function keptChange(events: readonly TraceEvent[], { place, actions }: Change): KeptChange {
  const named = (id: number): NamedEvent => {
    const { kind, node, peer, name } = events[id - 1]!;
    const label = { kind, node, ...(peer !== undefined && { peer }), ...(name !== undefined && { name }) };
    return { ...label, earlier: eventsLike(events, label).findIndex((event) => event.id === id) };
  };
  const kept = actions.map((action) => ('sentBy' in action ? { action, send: named(action.sentBy) } : { action }));
  if ('time' in place) return { time: place.time, after: null, actions: kept };
  if (place.event === 0) return { time: 0, after: 'nothing', actions: kept };
  return { time: events[place.event - 1]!.time, after: named(place.event), actions: kept };
}

/**
 * Returns the same change for a run that may have been edited. If the event after which the user acted is gone, the
 * change keeps its time. If its message is not in flight at that position, it moves to where the message is sent.
 *
 * @throws Error if the run does not have the message of an action
 */
export function changeIn(events: readonly TraceEvent[], kept: KeptChange): Change {
  let place = placeIn(events, kept);
  const actions = kept.actions.map(({ action, send }) => {
    if (send === undefined) return action;
    const sent = eventsLike(events, send)[send.earlier];
    if (sent === undefined) {
      const count = send.earlier === 0 ? '' : ` ${send.earlier + 1} times`;
      throw new Error(`${send.node} does not send ${send.name} to ${send.peer}${count}`);
    }
    if (!isInFlight(events, sent, place)) place = { event: sent.id };
    return { ...action, sentBy: sent.id };
  });
  return { place, actions };
}

function placeIn(events: readonly TraceEvent[], { time, after }: KeptChange): RunPosition {
  if (after === 'nothing') return { event: 0 };
  const event = after === null ? undefined : eventsLike(events, after)[after.earlier];
  return event === undefined ? { time } : { event: event.id };
}

function isInFlight(events: readonly TraceEvent[], sent: TraceEvent, place: RunPosition): boolean {
  const hasHappened = ({ id, time }: TraceEvent): boolean => ('time' in place ? time <= place.time : id <= place.event);
  const past = events.filter((event) => event.msg === sent.msg && hasHappened(event));
  const count = (...kinds: TraceEvent['kind'][]): number => past.filter(({ kind }) => kinds.includes(kind)).length;
  return count('send', 'duplicate') > count('deliver', 'drop');
}

function eventsLike(
  events: readonly TraceEvent[],
  { kind, node, peer, name }: Omit<NamedEvent, 'earlier'>,
): TraceEvent[] {
  return events.filter(
    (event) => event.kind === kind && event.node === node && event.peer === peer && event.name === name,
  );
}
