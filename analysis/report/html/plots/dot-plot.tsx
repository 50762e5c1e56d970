import type { JSX } from 'preact';
import { AXIS_HEIGHT, axisScale, XAxis } from './axes.js';
import { Frame, RowLabel, rowLabels, stacked, WIDTH } from './frame.js';
import { PRINT } from './pens.js';
import { FONT, LEADING, textWidth } from './text-layout.js';
import { rowText, valueAxis } from './value-axis.js';

/** A mean, with its interval unless it comes from a single run. */
export interface Mean {
  readonly mean: number;
  readonly range?: readonly [low: number, high: number];
  /** True if only `range` is known. It is drawn as a pale bar, without a dot. */
  readonly isBound?: boolean;
  /** Present if the value is only known to be at least, or at most, `mean`. It is drawn as an arrow. */
  readonly bound?: 'lower' | 'upper';
}

interface DotRow {
  readonly label: string;
  /** Null if nothing was measured. */
  readonly value: Mean | null;
  /** A value to compare with, such as an upper bound. It is drawn as a hollow triangle. */
  readonly reference?: number | undefined;
}

interface DotPlotProps {
  readonly quantity: string;
  readonly unit: string;
  readonly rows: readonly DotRow[];
  readonly note: string;
  readonly labelWidth?: number;
  /** A value that the axis includes and a line marks, such as the 0 of differences. */
  readonly origin?: number;
}

const BOUNDS = {
  lower: { relation: '≥', arrow: 'm0-4v8m0-4h9m-4-3l4 3l-4 3' },
  upper: { relation: '≤', arrow: 'm0-4v8m0-4h-9m4-3l-4 3l4 3' },
} as const;

export function extentOf(value: Mean | null): number[] {
  return value === null ? [] : [value.mean, ...(value.range ?? [])];
}

function meanText(value: Mean | null, unit: string): string {
  if (value === null) return 'no data';
  if (value.bound !== undefined) return `${BOUNDS[value.bound].relation} ${rowText(value.mean, unit)}`;
  const numbers = value.isBound === true ? (value.range ?? []) : [value.mean];
  return numbers.map((number) => rowText(number, unit)).join('–');
}

/** Plots one mean and its interval per row, and prints the means at the right. */
export function DotPlot({ quantity, unit, rows, note, labelWidth, origin }: DotPlotProps): JSX.Element {
  const { left, lines } = rowLabels(
    rows.map(({ label }) => label),
    labelWidth,
  );
  const { middles, bottom } = stacked(
    lines.map(({ length }) => length * LEADING + 8),
    4,
  );
  const texts = rows.map(({ value }) => meanText(value, unit));
  const right = WIDTH - 12 - Math.max(...texts.map((text) => textWidth(text, FONT.small)));
  const box = { left: left + 4, right, top: 4, bottom };
  const axis = valueAxis(
    quantity,
    unit,
    rows.flatMap(({ value, reference }) => extentOf(value).concat(reference ?? [], origin ?? [])),
  );
  const across = axisScale(axis, box.left, box.right);
  return (
    <Frame title={axis.says!} height={bottom + AXIS_HEIGHT} note={note}>
      <XAxis axis={axis} box={box} width={WIDTH} />
      {origin === undefined ? null : <path d={`M${across(origin)} ${box.top}V${bottom}`} stroke={PRINT.grey} />}
      {rows.map(({ value, reference }, i) => {
        const y = middles[i]!;
        return (
          <>
            <RowLabel lines={lines[i]!} x={left} y={y} />
            <path d={`M${box.left} ${y}H${right}`} stroke={PRINT.grey} stroke-width="0.6" stroke-dasharray="1 3" />
            {reference === undefined ? null : (
              <path
                d={`M${across(reference)} ${y - 3}l-3.5-6h7z`}
                fill="#ffffff"
                stroke={PRINT.black}
                stroke-width="0.9"
              />
            )}
            {value?.isBound === true && value.range !== undefined ? (
              <path
                d={`M${across(value.range[0])} ${y}H${across(value.range[1])}`}
                stroke={PRINT.pale}
                stroke-width="8"
              />
            ) : null}
            {value?.range === undefined ? null : (
              <path
                d={`M${across(value.range[0])} ${y}m0-4v8m0-4H${across(value.range[1])}m0-4v8`}
                fill="none"
                stroke={PRINT.black}
              />
            )}
            {value?.bound === undefined ? null : (
              <path d={`M${across(value.mean)} ${y}${BOUNDS[value.bound].arrow}`} fill="none" stroke={PRINT.black} />
            )}
            {value === null || value.isBound === true || value.bound !== undefined ? null : (
              <circle cx={across(value.mean)} cy={y} r="2.8" fill={PRINT.blue} />
            )}
            <text x={WIDTH - 2} y={y + 3.5} font-size={FONT.small} text-anchor="end">
              {texts[i]}
            </text>
          </>
        );
      })}
    </Frame>
  );
}
