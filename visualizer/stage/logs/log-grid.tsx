import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { FigureCell, FigureRow } from '../../../protocols/parts/figure.js';
import { hasLogGrid, logGridAt, type GridSection } from '../../../analysis/report/model/log-grid.js';
import type { ClusterImage } from '../../../analysis/report/model/node-states.js';
import { isScripted } from '../../../analysis/report/model/original-run.js';
import { useRun } from '../../view/view-context.js';
import { useSize } from '../../canvas/use-canvas.js';
import { RoleGlyph } from '../../scene/shapes.js';
import { colourOf } from '../../state/figures.js';
import { columnsOf, commitIndexOf, isNumbered, type LogColumns } from '../../state/log-columns.js';
import { FactTables } from './fact-tables.js';
import { cellIn, FOLD_WIDTH, foldedColumns, type ColumnRange } from './folded-columns.js';

/** The number of cells shown in a row that is not a log. */
const CELLS_MAX = 6;
/** In a section with more lines than this, the nodes with the same role and the same row share a line. */
const LINES_MAX = 12;
/** The width of a node's glyph and of one character of its name, in em. */
const GLYPH_WIDTH = 1.3;
const LETTER_WIDTH = 0.7;

/** The logs of all nodes in one aligned grid. Renders nothing if the protocol's figures have no rows. */
export function LogGrid(): JSX.Element | null {
  return hasLogGrid(useRun().model) ? <Sections /> : null;
}

function Sections(): JSX.Element {
  const { model, player } = useRun();
  const grid = useRef<HTMLDivElement>(null);
  const size = useSize(grid);
  const em = useMemo(() => (grid.current === null ? 16 : parseFloat(getComputedStyle(grid.current).fontSize)), [size]);
  const sections = logGridAt(model, player.cursor.value).map((section) => withSharedLines(section, player.image.value));
  const names = sections.flatMap(({ lines }) => lines.map(({ label }) => label.length));
  const nameWidth = GLYPH_WIDTH + LETTER_WIDTH * Math.max(...names);
  return (
    <div class="log-grid" ref={grid} style={`--name-width: ${nameWidth}em`}>
      {sections.map((section) => (
        <Section key={section.title} section={section} room={size.width / em - nameWidth} />
      ))}
      <FactTables />
    </div>
  );
}

type LabelledLine = GridSection['lines'][number] & { readonly label: string };

interface LabelledSection extends GridSection {
  readonly lines: readonly LabelledLine[];
}

function withSharedLines(section: GridSection, image: ClusterImage): LabelledSection {
  const keyOf = ({ node, row }: GridSection['lines'][number]): string => {
    const { status, role } = image.get(node) ?? {};
    return section.lines.length > LINES_MAX ? JSON.stringify([status, role?.name, row]) : node;
  };
  const lines = Array.from(Map.groupBy(section.lines, keyOf).values(), ([first, ...others]) => ({
    ...first!,
    label: others.length === 0 ? first!.node : `${first!.node} +${others.length}`,
  }));
  return { ...section, lines };
}

/** @param props.room the width available for cells, in em */
function Section({ section, room }: { readonly section: LabelledSection; readonly room: number }): JSX.Element {
  const { title, lines } = section;
  const unnamed = lines.map(({ row: { name: _, ...row } }) => row);
  const { model, player } = useRun();
  // The logs of a composed system have unrelated indexes.
  const named = model.parts.length === 0 ? player.caption.value.entry : undefined;
  const { state, stateConflicts = [] } = model.record.header;
  const conflicts = player.now.value === 0 ? stateConflicts : [];
  // The logs of a given state or a script are the question, so they are shown whole.
  const latest = columnsOf(unnamed, room, named, state !== undefined || isScripted(model.record)).get('');
  const kept = [named ?? [], conflicts.map(({ index }) => index)].flat();
  const columns = latest && rangesOf(latest, unnamed, kept);
  const widths = columns?.map(({ from, to }) => `minmax(0, ${from === to ? 1 : FOLD_WIDTH}fr)`);
  const isNarrow = latest?.isNarrow === true || (columns?.length ?? 0) > (latest?.count ?? 0);
  return (
    <section
      class={columns ? `is-log${isNarrow ? ' is-narrow' : ''}` : ''}
      aria-label={title}
      style={widths && `--columns: ${widths.join(' ')}`}
    >
      <h3>
        {title}
        {columns && <span class="commit-key">commit line</span>}
      </h3>
      {columns && (
        <div class="grid-line grid-numbers" aria-hidden="true">
          <span />
          <div class="grid-cells">
            {columns.map(({ from, to }, i) => (
              <span key={i}>{from === to ? from : `${from}–${to}`}</span>
            ))}
          </div>
        </div>
      )}
      {lines.map((line) => (
        <Line
          key={line.node}
          {...line}
          columns={columns}
          conflicts={conflicts.filter(({ node }) => node === line.node).map(({ index }) => index)}
        />
      ))}
    </section>
  );
}

function rangesOf(latest: LogColumns, rows: readonly FigureRow[], kept: readonly number[]): ColumnRange[] {
  const { first, count, foldsInto } = latest;
  if (foldsInto !== undefined) return foldedColumns(rows.filter(isNumbered), foldsInto, kept);
  return Array.from({ length: count }, (_, i) => ({ from: first + i, to: first + i }));
}

interface LineProps extends LabelledLine {
  readonly columns: readonly ColumnRange[] | undefined;
  /** The indexes of the entries that make a given state impossible. */
  readonly conflicts: readonly number[];
}

function Line({ node, label, row, columns, conflicts }: LineProps): JSX.Element {
  const isDown = useRun().player.image.value.get(node)?.status === 'down';
  return (
    <div class={`grid-line${isDown ? ' is-down' : ''}`} data-log={node}>
      <span class="grid-node">
        <RoleGlyph node={node} />
        {label}
      </span>
      {columns && isNumbered(row) ? (
        <LogCells row={row} columns={columns} conflicts={conflicts} />
      ) : (
        <PlainCells row={row} />
      )}
    </div>
  );
}

function LogCells(props: {
  readonly row: FigureRow & { readonly first: number };
  readonly columns: readonly ColumnRange[];
  readonly conflicts: readonly number[];
}): JSX.Element {
  const { row, columns, conflicts } = props;
  const first = columns[0]?.from ?? row.first;
  const last = row.first + row.cells.length - 1;
  if (last < first && row.cells.length > 0) return <p class="grid-note">← ends at entry {last}</p>;
  const commitIndex = commitIndexOf(row);
  // Keys are columns rather than log indexes, so that a jump reuses the elements.
  return (
    <ol class="grid-cells" start={first}>
      {columns.map((column, i) => {
        const cell = cellIn(row, column);
        if (cell === null) return <li key={i} class="is-empty" aria-hidden="true" />;
        const marks = {
          endsCommitted: column.to === commitIndex,
          isConflict: conflicts.includes(column.to),
          isFolded: column.from < column.to,
        };
        return <Cell key={i} cell={cell} {...marks} />;
      })}
    </ol>
  );
}

function PlainCells({ row }: { readonly row: FigureRow }): JSX.Element {
  const cells = row.cells.filter((cell) => cell !== null).slice(-CELLS_MAX);
  return (
    <ul class="grid-cells">
      {cells.length === 0 && <li class="is-empty" aria-label="empty" />}
      {cells.map((cell, i) => (
        <Cell key={i} cell={cell} />
      ))}
    </ul>
  );
}

function Cell(props: {
  readonly cell: FigureCell;
  readonly endsCommitted?: boolean;
  readonly isConflict?: boolean;
  readonly isFolded?: boolean;
}): JSX.Element {
  const { cell, endsCommitted = false, isConflict = false, isFolded = false } = props;
  const { text, group, name, isFinal = false } = cell;
  const classes = [
    `group-${colourOf(group)}`,
    isFinal && 'is-final',
    endsCommitted && 'ends-committed',
    isConflict && 'is-conflict',
    isFolded && 'is-folded',
  ];
  // An entry of a given state may have nothing but its term.
  const isBare = text === '' || isFolded;
  return (
    <li class={classes.filter(Boolean).join(' ')} title={group === undefined ? text : `${text} (${group})`}>
      {group !== undefined && !isBare && <small>{name === undefined || name === text ? group : name}</small>}
      {isBare ? <strong>{text || group}</strong> : <span>{text}</span>}
    </li>
  );
}
