import type { JSX } from 'preact';
import { PRINT } from './pens.js';
import { logScaleOf, logTicks, multiplesOf, roundStep, scaleOf, type Scale } from './scale.js';
import { FONT, textWidth } from './text-layout.js';

export interface PlotAxis {
  readonly from: number;
  readonly to: number;
  /** The axis label, including the unit. */
  readonly says?: string;
  /** True for a logarithmic scale, for which `from` must be positive. */
  readonly log?: boolean;
  /** The tick marks on the axis. By default, ticks are placed at round numbers. */
  readonly ticks?: readonly { readonly at: number; readonly says: string }[];
}

/** The height of an x axis with its labels. */
export const AXIS_HEIGHT = 33;

/** The area of a plot within its axes. */
export interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

interface XAxisProps {
  readonly axis: PlotAxis;
  readonly box: Box;
  /** The width of the whole image, which no label may exceed. */
  readonly width: number;
  /** The approximate distance between ticks. */
  readonly spacing?: number;
}

/** Draws the labels of an x axis below the box, with a grid line across the box for each tick. */
export function XAxis({ axis, box, width, spacing = 36 }: XAxisProps): JSX.Element {
  const { left, right, top, bottom } = box;
  const across = axisScale(axis, left, right);
  const ticks = ticksOf(axis, (right - left) / spacing).map(({ at, says }) => ({
    x: across(at),
    says,
    reach: textWidth(says, FONT.small) / 2 + 2,
  }));
  const labelled = withoutCollisions(ticks);
  return (
    <>
      {ticks.map(({ x }) => (
        <GridLine path={`M${x} ${top}V${bottom}`} />
      ))}
      {ticks.length === 0 ? null : (
        <path
          class="plot-grid"
          d={`M${left} ${bottom}H${right}${ticks.map(({ x }) => `M${x} ${bottom}v3`).join('')}`}
          stroke={PRINT.black}
          stroke-width="0.7"
        />
      )}
      {labelled.map(({ x, says, reach }) => (
        <text x={Math.min(x, width - reach + 1)} y={bottom + 13} font-size={FONT.small} text-anchor="middle">
          {says}
        </text>
      ))}
      {axis.says === undefined ? null : (
        <text x={Math.min(width, Math.max(right, textWidth(axis.says)))} y={bottom + 27} text-anchor="end">
          {axis.says}
        </text>
      )}
    </>
  );
}

/** The label of a tick, which extends by `reach` to both sides. */
interface TickLabel {
  readonly x: number;
  readonly says: string;
  readonly reach: number;
}

/** Gaps that differ by less than this factor look regular, as those between 1, 3, 10 and 30 do on a logarithmic axis. */
const REGULAR_GAP_RATIO = 1.5;

/** Regular ticks keep every second or third label if theirs would overlap. Others lose only the labels that collide. */
function withoutCollisions(ticks: readonly TickLabel[]): readonly TickLabel[] {
  const collide = (left: TickLabel, right: TickLabel): boolean => right.x - left.x < left.reach + right.reach;
  const gaps = ticks.slice(1).map(({ x }, i) => x - ticks[i]!.x);
  if (Math.max(...gaps) < REGULAR_GAP_RATIO * Math.min(...gaps)) {
    const overlaps = (shown: readonly TickLabel[]): boolean =>
      shown.slice(1).some((tick, i) => collide(shown[i]!, tick));
    let regular = ticks;
    for (let stride = 2; overlaps(regular); stride++) regular = ticks.filter((_, i) => i % stride === 0);
    return regular;
  }
  const kept: TickLabel[] = [];
  for (const tick of ticks) if (kept.length === 0 || !collide(kept.at(-1)!, tick)) kept.push(tick);
  return kept;
}

export function GridLine({ path }: { readonly path: string }): JSX.Element {
  return <path class="plot-grid" d={path} stroke={PRINT.pale} stroke-width="0.7" />;
}

export function axisScale({ from, to, log }: PlotAxis, begin: number, end: number): Scale {
  return (log === true ? logScaleOf : scaleOf)(from, to, begin, end);
}

/** Returns the ticks of an axis that has room for about `count` of them. */
export function ticksOf({ from, to, log, ticks }: PlotAxis, count: number): NonNullable<PlotAxis['ticks']> {
  if (ticks !== undefined) return ticks;
  const values = log === true ? logTicks(from, to, count) : multiplesOf(roundStep(to - from, count), from, to);
  return values.map((at) => ({
    at,
    says: String(Number(at.toPrecision(9))),
  }));
}
