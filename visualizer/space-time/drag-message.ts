import type { Signal } from '@preact/signals';
import type { MessageLeg } from '../../analysis/report/model/messages.js';
import { strokeSegments } from '../canvas/pen.js';
import { followsCopy, senderOf } from '../interactive/manual-actions.js';
import { type Drawing, type Geometry, legSegment } from '../canvas/space-time-geometry.js';
import type { Hit } from './space-time-overlay.js';
import type { ViewContext } from '../view/view-context.js';

/** A message whose arrowhead is being dragged to a new delivery time. */
export interface DraggedMessage {
  readonly leg: MessageLeg;
  /** The pointer position, in pixels. */
  readonly x: number;
}

/** The maximum distance from the arrowhead, in pixels, at which a drag starts. */
const REACH = 9;

/**
 * Starts dragging a message by its arrowhead. Releasing the arrowhead creates a branch in which the message is
 * delivered at the time under the pointer.
 */
export function dragMessage(
  { model, axis, live, player }: ViewContext,
  geometry: Geometry,
  hit: Hit | null,
  x: number,
  y: number,
  dragged: Signal<DraggedMessage | null>,
): ((x: number, isOver: boolean) => void) | null {
  const leg = hit?.leg ?? (hit === null ? undefined : model.messages.endedBy.get(hit.at));
  const segment = leg === undefined ? undefined : legSegment(geometry, axis, leg);
  if (live === null || leg === undefined || segment === undefined) return null;
  if (leg.outcome !== 'delivered' || Math.hypot(segment.x1 - x, segment.y1 - y) > REACH) return null;
  if (followsCopy(model, leg, leg.sentAt)) return null;
  const begun = model.events[leg.sentAt]!;
  return (to, isOver) => {
    dragged.value = isOver ? null : { leg, x: Math.max(segment.x0, to) };
    if (!isOver) return;
    player.playing.value = false;
    const until = Math.max(begun.time, Math.round(axis.toTime(geometry.coordinate(to))));
    void live.change({ event: begun.id }, [{ do: 'delay', sentBy: senderOf(model, leg).id, until }]);
  };
}

export function drawDraggedMessage({ context, axis, geometry, theme }: Drawing, { leg, x }: DraggedMessage): void {
  const segment = legSegment(geometry, axis, leg);
  if (segment === undefined) return;
  context.strokeStyle = theme['--accent'];
  context.lineWidth = 3;
  strokeSegments(context, [{ ...segment, x1: x }]);
}
