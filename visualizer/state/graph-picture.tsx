import type { JSX } from 'preact';
import type { Graph } from '../../protocols/parts/overview.js';
import { formatPlain } from '../../engine/content/format-plain.js';

const BOX_HEIGHT = 30;
const GAP = 12;
const LETTER_WIDTH = 6.4;
const WIDTH_MIN = 44;

/** Draws a directed acyclic graph from top to bottom, with each item one row below its lowest parent. */
export function GraphPicture({ graph: { name, items } }: { readonly graph: Graph }): JSX.Element {
  const rows: number[] = [];
  for (const { from } of items) rows.push(Math.max(-1, ...from.map((other) => rows[other]!)) + 1);
  const inRow = (row: number): number[] => rows.flatMap((one, item) => (one === row ? [item] : []));
  const box = Math.max(
    WIDTH_MIN,
    ...items.map(({ text, detail }) => Math.max(shortText(text).length, detail.length) * LETTER_WIDTH + GAP),
  );
  const width = Math.max(...rows.map((row) => inRow(row).length)) * (box + GAP);
  const height = (Math.max(...rows) + 1) * (BOX_HEIGHT + GAP) - GAP + 2;
  const places = rows.map((row, item) => {
    const beside = inRow(row);
    return { x: ((beside.indexOf(item) + 0.5) / beside.length) * width, y: 1 + row * (BOX_HEIGHT + GAP) };
  });
  const latest = items.filter(({ isLatest }) => isLatest).map(({ text }) => shortText(text));
  const says = latest.length > 1 ? `siblings ${latest.join(' | ')}` : latest.join();
  return (
    <section aria-label={name}>
      <h3>
        {name} <span class="fact">{says}</span>
      </h3>
      <svg class="graph" viewBox={`0 0 ${width} ${height}`} style={{ maxWidth: width }} role="img" aria-label={says}>
        {items.flatMap(({ from }, item) =>
          from.map((other) => {
            const [above, below] = [places[other]!, places[item]!];
            return <line key={`${other} ${item}`} x1={above.x} y1={above.y + BOX_HEIGHT} x2={below.x} y2={below.y} />;
          }),
        )}
        {items.map(({ text, detail, isLatest }, item) => (
          <g
            key={item}
            class={isLatest ? 'is-latest' : ''}
            transform={`translate(${places[item]!.x} ${places[item]!.y})`}
          >
            <rect x={-box / 2} width={box} height={BOX_HEIGHT} rx="4" />
            <text y="13">{shortText(text)}</text>
            <text y="25" class="detail">
              {detail}
            </text>
          </g>
        ))}
      </svg>
    </section>
  );
}

function shortText(text: string): string {
  return formatPlain(text, 20).replaceAll('"', '');
}
