import type { JSX } from 'preact';
import { axisScale, GridLine, ticksOf, XAxis, type PlotAxis } from './axes.js';
import { penOf, PRINT } from './pens.js';
import type { Scale } from './scale.js';
import { FONT } from './text-layout.js';

export interface PlotProps {
  /** A description of the plot for screen readers. */
  readonly says: string;
  /** With `grid`, a vertical line is drawn at each tick. */
  readonly x: PlotAxis & { readonly grid?: boolean };
  readonly y: PlotAxis;
  /** Up to four series, distinguished by colour and dash pattern. */
  readonly series: readonly PlotSeries[];
  readonly marks?: readonly PlotMark[];
  readonly width?: number;
  readonly height?: number;
  /** The space for the labels of the y axis. Give several plots the same value to align them. Default: as needed. */
  readonly left?: number;
}

/** A line series or a bar series. Use adjacent bars for a histogram. */
export type PlotSeries = { readonly name: string } & (PlotCurve | { readonly bars: readonly PlotBar[] });

export interface PlotCurve {
  readonly points: readonly PlotPoint[];
  /** The points that the line joins, if it is not to join `points`. The intervals are then drawn as error bars. */
  readonly line?: readonly PlotPoint[];
  /** The shape of the markers: a circle by default, or a different shape for each series, filled or hollow. */
  readonly markers?: 'shapes' | 'hollow' | 'none';
  /** True to fill the area between the line and zero. */
  readonly filled?: boolean;
}

export interface PlotPoint {
  readonly x: number;
  /** Null if there is no measurement, which leaves a gap in the line. */
  readonly y: number | null;
  /** A confidence interval, drawn as a band around the line. */
  readonly range?: readonly [low: number, high: number];
  /** True if the value is only known to be at least `y`. It is drawn as an arrow, in place of a marker. */
  readonly isLowerBound?: boolean;
}

export interface PlotBar {
  readonly from: number;
  readonly to: number;
  readonly y: number;
  /** The total, of which `y` is a part. It is drawn as a pale bar behind the main bar. */
  readonly of?: number;
}

/** A highlighted position on the x axis. */
export interface PlotMark {
  readonly x: number;
  /** The end of a period that starts at `x`. The period is shaded. */
  readonly to?: number;
  readonly says?: string;
}

/** The number of series that a plot can tell apart. */
export const SERIES_MAX = 4;
/** The width of a digit, in pixels. */
export const DIGIT = 7.2;
/** The height of a line of text, in pixels. */
export const LINE = 15;

/** Plots up to four series. The plot uses the page's colours and remains readable in black and white. */
export function Plot(props: PlotProps): JSX.Element {
  const { says, width = 420, height = 190 } = props;
  return (
    <svg class="plot" viewBox={`0 0 ${width} ${height}`} width={width} role="img" aria-label={says}>
      <PlotContents {...props} width={width} height={height} />
    </svg>
  );
}

/** Draws a plot into an enclosing SVG element. */
export function PlotContents(props: PlotProps & { readonly width: number; readonly height: number }): JSX.Element {
  const { x, y, series, marks = [], width, height } = props;
  const [columns, rows] = [ticksOf(x, width / 90), ticksOf(y, height / 45)];
  const left = props.left ?? Math.max(1, ...rows.map((tick) => tick.says.length * DIGIT + 8));
  const right = width - (rows.length === 0 ? 1 : 14);
  const top = y.says === undefined ? (marks.some((mark) => mark.says !== undefined) ? LINE : 4) : 2 * LINE;
  const bottom = height - (columns.length === 0 ? 1 : LINE) - (x.says === undefined ? 0 : LINE);
  const across = axisScale(x, left, right);
  const up = axisScale(y, bottom, top);
  return (
    <>
      {marks.map(({ x: from, to }) =>
        to === undefined ? null : (
          <path
            class="plot-period"
            d={`M${across(from)} ${top}H${across(to)}V${bottom}H${across(from)}Z`}
            fill={PRINT.grey}
            fill-opacity="0.2"
          />
        ),
      )}
      {rows.map((tick) => (
        <>
          <GridLine path={`M${left} ${up(tick.at)}H${right}`} />
          <text x={left - 6} y={up(tick.at) + 4} font-size={FONT.small} text-anchor="end">
            {tick.says}
          </text>
        </>
      ))}
      <XAxis
        axis={{ ...x, ticks: columns }}
        box={{ left, right, top: x.grid === true ? top : bottom, bottom }}
        width={width}
      />
      {series.map((one, i) => (
        <g class={`plot-${i}`} fill={penOf(i).colour}>
          {'bars' in one ? <Bars {...{ ...one, across, up }} /> : <Curve {...{ ...one, across, up }} index={i} />}
        </g>
      ))}
      {marks.map((mark) => (
        <>
          <path
            class="plot-mark"
            d={`M${across(mark.x)} ${top}V${bottom}`}
            stroke={PRINT.grey}
            stroke-dasharray="4 3"
          />
          {mark.says === undefined ? null : <MarkName name={mark.says} x={across(mark.x)} y={top - 4} width={width} />}
        </>
      ))}
      {y.says === undefined ? null : (
        <text x={0} y={LINE - 4}>
          {y.says}
        </text>
      )}
    </>
  );
}

export function PlotLegend({ series }: Pick<PlotProps, 'series'>): JSX.Element {
  return (
    <ul class="plot-legend">
      {series.map((drawn, i) => (
        <li>
          <svg class={`plot-${i}`} viewBox="0 0 26 8" width="26" aria-hidden="true">
            <SeriesKey series={drawn} index={i} />
          </svg>{' '}
          {drawn.name}
        </li>
      ))}
    </ul>
  );
}

/** Draws a sample of a series for a legend, 26 units wide and 8 high. */
export function SeriesKey({ series, index }: { readonly series: PlotSeries; readonly index: number }): JSX.Element {
  return (
    <>
      {'line' in series && series.line.length === 0 ? null : (
        <path class="plot-line" d="M0 4H26" {...lineStyle(index)} />
      )}
      {'markers' in series && series.markers !== 'none' ? (
        <Marker index={index} x={13} y={4} hollow={series.markers === 'hollow'} />
      ) : null}
    </>
  );
}

function outline(index: number): Record<string, string> {
  return { fill: 'none', stroke: penOf(index).colour };
}

function lineStyle(index: number): Record<string, string> {
  return { ...outline(index), 'stroke-width': '1.5', 'stroke-dasharray': penOf(index).dashes };
}

interface Scales {
  readonly across: Scale;
  readonly up: Scale;
}

function Curve(props: Scales & PlotCurve & { readonly index: number }): JSX.Element {
  const { points, line, markers, filled = false, index, across, up } = props;
  const place = (x: number, y: number): string => `${across(x)},${up(y)}`;
  const ranged = points.flatMap(({ x, range }) => (range === undefined ? [] : [{ x, low: range[0], high: range[1] }]));
  const edge = [
    ...ranged.map(({ x, high }) => place(x, high)),
    ...ranged.toReversed().map(({ x, low }) => place(x, low)),
  ];
  const errorBars = ranged.map(({ x, low, high }) => `M${place(x, low)}m-3 0h6m-3 0V${up(high)}m-3 0h6`).join('');
  const arrows = points.flatMap(({ x, y, isLowerBound }) =>
    isLowerBound && y !== null ? `M${place(x, y)}${UP_ARROW}` : [],
  );
  const marked = markers === 'none' ? [] : points.filter(({ isLowerBound }) => isLowerBound !== true);
  const intervals =
    line === undefined ? (
      <polygon class="plot-band" points={edge.join(' ')} fill-opacity="0.18" />
    ) : (
      <path class="plot-error" d={errorBars} {...outline(index)} />
    );
  return (
    <>
      {ranged.length === 0 ? null : intervals}
      {(filled ? segmentsOf(points) : []).map((stretch) => (
        <polygon
          class="plot-band"
          points={[
            place(stretch[0]!.x, 0),
            ...stretch.map(({ x, y }) => place(x, y)),
            place(stretch.at(-1)!.x, 0),
          ].join(' ')}
          fill-opacity="0.18"
        />
      ))}
      {segmentsOf(line ?? points).map((stretch) => (
        <polyline class="plot-line" points={stretch.map(({ x, y }) => place(x, y)).join(' ')} {...lineStyle(index)} />
      ))}
      {arrows.length === 0 ? null : <path class="plot-error" d={arrows.join('')} {...outline(index)} />}
      {segmentsOf(marked)
        .flat()
        .map(({ x, y }) =>
          markers !== undefined ? (
            <Marker index={index} x={across(x)} y={up(y)} hollow={markers === 'hollow'} />
          ) : (
            <circle class="plot-point" cx={across(x)} cy={up(y)} r="2.5" />
          ),
        )}
    </>
  );
}

const UP_ARROW = 'm-4 0h8m-4 0v-12m-3 4l3-4l3 4';

/** A circle, a square, a triangle and a diamond, each as a path that starts at the marker's centre. */
const SHAPES = [
  'm-3.3 0a3.3 3.3 0 1 0 6.6 0a3.3 3.3 0 1 0-6.6 0',
  'm-3-3h6v6h-6z',
  'm0-4l4 7.3h-8z',
  'm0-4l4 4l-4 4l-4-4z',
] as const;

interface MarkerProps {
  /** The index of the series, which selects the shape. */
  readonly index: number;
  readonly x: number;
  readonly y: number;
  /** A hollow marker leaves another marker at the same position visible. */
  readonly hollow?: boolean;
}

export function Marker({ index, x, y, hollow = false }: MarkerProps): JSX.Element {
  const shape = SHAPES[index % SHAPES.length]!;
  if (!hollow) return <path class="plot-point" d={`M${x} ${y}${shape}`} fill={penOf(index).colour} />;
  return (
    <path class="plot-error" transform={`translate(${x} ${y}) scale(1.4)`} d={`M0 0${shape}`} {...outline(index)} />
  );
}

/** Splits a series into segments at its gaps. */
function segmentsOf(points: readonly PlotPoint[]): { readonly x: number; readonly y: number }[][] {
  const stretches: { x: number; y: number }[][] = [[]];
  for (const { x, y } of points) {
    if (y === null) stretches.push([]);
    else stretches.at(-1)!.push({ x, y });
  }
  return stretches.filter((stretch) => stretch.length > 0);
}

function Bars({ bars, across, up }: Scales & { readonly bars: readonly PlotBar[] }): JSX.Element {
  const box = ({ from, to }: PlotBar, y: number): string =>
    `M${across(from)} ${up(0)}V${up(y)}H${across(to)}V${up(0)}Z`;
  return (
    <>
      {bars.map((bar) => (
        <>
          {bar.of === undefined ? null : <path class="plot-whole" d={box(bar, bar.of)} />}
          {bar.y === 0 ? null : <path class="plot-bar" d={box(bar, bar.y)} />}
        </>
      ))}
    </>
  );
}

/** Draws a marker's label above its line, keeping it inside the plot. */
function MarkName({ name, x, y, width }: { name: string; x: number; y: number; width: number }): JSX.Element {
  const half = (name.length * DIGIT) / 2;
  return (
    <text class="plot-mark-name" x={Math.min(Math.max(x, half), width - half)} y={y} text-anchor="middle">
      {name}
    </text>
  );
}
