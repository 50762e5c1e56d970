import { conesOf } from '../../report/model/cones.js';
import type { RunModel } from '../../report/model/run-model.js';
import type { Axis } from '../canvas/axis.js';
import type { Player } from '../playback/player.js';
import { GUTTER, legSegment, type Geometry } from './space-time-geometry.js';
import type { Theme } from '../app/theme.js';

/** Highlights the messages in the causal past and causal future of the event at the cursor. */
export function drawCones(
  context: CanvasRenderingContext2D,
  model: RunModel,
  axis: Axis,
  player: Player,
  geometry: Geometry,
  theme: Theme,
): void {
  const { first, last } = geometry;
  const { past, future } = conesOf(model.events, model.messages, player.cursor.value, first, last);
  context.save();
  context.beginPath();
  context.rect(GUTTER, 0, geometry.width - GUTTER, geometry.height);
  context.clip();
  context.lineWidth = 3;
  for (const [cone, colour] of [
    [past, theme['--accent']],
    [future, theme['--ok']],
  ] as const) {
    context.strokeStyle = colour;
    context.beginPath();
    model.messages.overlapping(first, last, (leg) => {
      const segment = cone.has(leg.sentAt) && cone.has(leg.endedAt) ? legSegment(geometry, axis, leg) : undefined;
      if (segment === undefined || leg.outcome !== 'delivered') return;
      context.moveTo(segment.x0, segment.y0);
      context.lineTo(segment.x1, segment.y1);
    });
    context.stroke();
  }
  context.restore();
}
