import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { figures } from '../../protocols/figures.js';
import type { Figure, FigureCell, FigureRow, PicturedNode } from '../../protocols/parts/figure.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import type { NodeImage } from '../../report/model/node-states.js';
import { cellsIn, columnsOf, isNumbered, rowsWithNumbers, type LogColumns } from './log-columns.js';
import { RoleGlyph } from '../cluster/shapes.js';
import { useSize } from '../canvas/use-canvas.js';
import { useRun } from '../app/view-context.js';

/** So many cells of a row without numbers are shown, the last ones: more than there is room for. */
const CELLS_MAX = 16;
const GROUP_COLOURS = 6;
/** What a node's section has on either side, in pixels. */
const BESIDE = 6;

/** Null for a node without a state. */
export function picturedNode(id: string, image: NodeImage | undefined): PicturedNode<never> | null {
  if (typeof image?.state !== 'object' || image.state === null) return null;
  const { durable, volatile } = image.state as { readonly durable?: unknown; readonly volatile?: unknown };
  const isUp = image.status === 'up' || image.status === 'paused';
  return { id, durable, volatile: isUp ? volatile : null } as unknown as PicturedNode<never>;
}

/** The figure of a node; null where its protocol has none, or the run was recorded without states. */
function figureOf(protocol: string, id: string, image: NodeImage | undefined): Figure | null {
  const node = picturedNode(id, image);
  try {
    return node && (figures.get(protocol)?.(node) ?? null);
  } catch {
    // Of a protocol that only has the same name. The fields can still be seen.
    return null;
  }
}

/** Scrolls the panel, and never the page, to the node that is selected. */
function showChosen(list: HTMLElement): void {
  const chosen = list.querySelector('.is-chosen')?.getBoundingClientRect();
  const panel = list.parentElement!;
  if (chosen === undefined) return;
  const { top, bottom } = panel.getBoundingClientRect();
  const above = chosen.top - top;
  panel.scrollTop += above < 0 ? above : Math.max(0, Math.min(above, chosen.bottom - bottom));
}

/** All nodes as a textbook draws them, below one another. */
export function Figures(): JSX.Element {
  const { model, player, pinnedNode } = useRun();
  const images = player.image.value;
  const { protocol } = model.record.header;
  const list = useRef<HTMLDivElement>(null);
  const { width } = useSize(list);
  useEffect(() => showChosen(list.current!), [pinnedNode.value]);
  const drawn = model.nodes.map((node) => [node, figureOf(protocol, node, images.get(node))] as const);
  const rows = drawn.flatMap(([, figure]) => figure?.rows ?? []);
  const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
  const logs = columnsOf(rows, (width - 2 * BESIDE) / rem);
  const numbered = rowsWithNumbers(rows, logs);
  return (
    <div class="figures" ref={list}>
      {drawn.map(([node, figure]) => {
        const image = images.get(node);
        const style = image?.role === null || image === undefined ? undefined : model.roles.get(image.role.name);
        return (
          <section key={node} class={pinnedNode.value === node ? 'is-chosen' : ''} aria-label={node}>
            <h3>
              <RoleGlyph style={style} down={image?.status === 'down'} hollow={image?.status === 'unstarted'} /> {node}
              {image?.role?.term === undefined ? null : (
                <span class="fact">
                  <span>{model.termName}</span> {image.role.term}
                </span>
              )}
              {Object.entries(figure?.facts ?? {}).map(([name, value]) =>
                value === null ? null : (
                  <span key={name} class="fact">
                    <span>{name}</span> {value}
                  </span>
                ),
              )}
            </h3>
            {figure?.waits?.map((wait) => (
              <p key={wait} class="waits">
                {wait}
              </p>
            ))}
            {figure?.rows?.map((row, index) => {
              const columns = logs.get(row.name ?? '');
              if (!isNumbered(row) || columns === undefined) return <Cells key={index} row={row} />;
              return <LogCells key={index} row={row} columns={columns} hasNumbers={numbered.has(row)} />;
            })}
          </section>
        );
      })}
    </div>
  );
}

/** The entries of a log, below those of the other nodes with the same numbers; above the first one stand the numbers. */
function LogCells(props: {
  readonly row: FigureRow & { readonly first: number };
  readonly columns: LogColumns;
  readonly hasNumbers: boolean;
}): JSX.Element {
  const { row, columns, hasNumbers } = props;
  const { cells, first, isBehind } = cellsIn(row, columns);
  const width = `width: ${columns.width}rem`;
  const numbers = Array.from({ length: columns.last - columns.first + 1 }, (_, i) => columns.first + i);
  return (
    <div class="figure-row log-row">
      {row.name === undefined ? null : <span class="fact">{row.name}</span>}
      <div class="log">
        {hasNumbers ? (
          <div class="numbers" aria-hidden="true">
            {numbers.map((number) => (
              <span key={number} style={width}>
                {number}
              </span>
            ))}
          </div>
        ) : null}
        <ol class="log-cells" start={first}>
          {cells.map((cell, index) =>
            cell === null ? (
              <li key={first + index} class="nothing" style={width} />
            ) : (
              <Cell key={first + index} cell={cell} number={first + index} style={width} />
            ),
          )}
          {isBehind ? <li class="ends">ends at {first + cells.length - 1}</li> : null}
        </ol>
      </div>
    </div>
  );
}

function Cells({ row: { name, cells } }: { readonly row: FigureRow }): JSX.Element {
  const hidden = Math.max(0, cells.length - CELLS_MAX);
  return (
    <div class="figure-row">
      {name === undefined ? null : <span class="fact">{name}</span>}
      {/* Right to left, so that a long row shows its end. */}
      <div class="cells">
        <ol>{cells.slice(hidden).map((cell, index) => (cell === null ? null : <Cell key={index} cell={cell} />))}</ol>
      </div>
    </div>
  );
}

function Cell(props: { readonly cell: FigureCell; readonly number?: number; readonly style?: string }): JSX.Element {
  const { cell, number, style } = props;
  const { text, group, isFinal = false } = cell;
  const title = [number, group === undefined ? null : `(${group})`, text, isFinal ? '' : 'not final yet'];
  return (
    <li
      class={`cell ${isFinal ? 'is-final' : ''} group-${colourOf(group)}`}
      title={title.filter(Boolean).join(' ')}
      style={style}
    >
      {group === undefined ? null : <small>{group}</small>}
      {formatPlain(text, 24).replaceAll('"', '')}
    </li>
  );
}

/** Neighbouring terms get different colours; the group is written in each cell, too. */
export function colourOf(group: string | number | undefined): string {
  if (group === undefined) return 'none';
  const number = typeof group === 'number' ? group : [...group].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  return String(number % GROUP_COLOURS);
}
