import type { JSX } from 'preact';
import { counted } from '../../../checkers/values.js';
import { formatDuration } from '../../../engine/time.js';
import type { Stretch } from '../exports/stretch.js';
import type { FaultBand } from '../model/faults.js';
import { laneOrder } from '../model/parts.js';
import type { RunModel } from '../model/run-model.js';
import { describeFault } from '../../diagnosis/event-in-words.js';
import { arrowLabels, type TakenLine } from './arrow-labels.js';
import { drawnMessages } from './drawn-messages.js';
import {
  arrowOf,
  drawArrow,
  drawEnding,
  messagePens,
  type MessageArrow,
  type MessagePen,
  type Point,
} from './message-arrows.js';
import { INK, Picture, pictureText, TimeAxis, Label } from './picture.js';
import { scaleOf, tenths, type Scale } from './plots/scale.js';
import { drawFaultLabels, FAULT_ROW, placeFaultLabels } from './fault-labels.js';
import { isStepOfScript } from '../model/original-run.js';
import { textWidth } from './plots/text-layout.js';

const WIDTH = 900;
const GUTTER = 70;
const RIGHT = WIDTH - 16;
const LANE = 46;
/** The lanes of a diagram with labels are further apart, up to this total height. */
const LABELLED_LANE = 124;
const LABELLED_HEIGHT_MAX = 940;
/** A diagram with more messages than this has no labels. */
const LABELLED_MAX = 120;
const LEGEND_TYPES_MAX = 14;
/** The width of a symbol in the legend. */
const SAMPLE = 32;
const TOP = 64;
const LEADER_FONT_SIZE = 10.5;
const LEGEND_ROW = 18;
const OMITTED_LABEL = 'messages omitted';

interface Layout {
  readonly model: RunModel;
  readonly stretch: Stretch;
  /** Maps an event's index in the trace to its x coordinate. */
  readonly x: Scale;
  readonly y: (name: string) => number;
  readonly top: number;
  readonly bottom: number;
  /** The distance between two lanes. */
  readonly lane: number;
}

/** Renders a time range of a run as a space-time diagram, with lanes, messages, leaders and faults. */
export function runPicture(model: RunModel, stretch: Stretch): string {
  const { from, until } = stretch;
  const names = laneOrder(model);
  const { legs, omissions, cutAt } = drawnMessages(model, stretch);
  const isLabelled = legs.length <= LABELLED_MAX;
  const roomy = Math.min(LABELLED_LANE, Math.floor(LABELLED_HEIGHT_MAX / names.length));
  const lane = isLabelled ? Math.max(LANE, roomy) : LANE;
  const ofTime = scaleOf(from, until, GUTTER, RIGHT);
  const faults = model.faults.filter(
    (fault) => isVisible({ model, stretch }, fault.beginsAt, fault.endsAt) && !isStepOfScript(model.record, fault),
  );
  const marks = faults.map(({ says, beginsAt }) => ({
    text: describeFault(undefined, says),
    x: ofTime(model.timeOf(beginsAt)),
  }));
  const faultLabels = placeFaultLabels(marks, WIDTH - 4);
  const top = TOP + (faultLabels.rows - 1) * FAULT_ROW;
  const bottom = top + LANE + (names.length - 1) * lane;
  const places: Layout = {
    model,
    stretch,
    x: (event) => ofTime(model.timeOf(event)),
    y: (name) => top + LANE / 2 + names.indexOf(name) * lane,
    top,
    bottom,
    lane,
  };
  const { scenario, seed } = model.record.header;
  const title = `${scenario}, seed ${seed}, ${formatDuration(from)} to ${formatDuration(until)}`;
  const arrows = legs.map((leg) =>
    arrowOf(model, leg, stretch, (name, time) => ({ x: ofTime(time), y: places.y(name) })),
  );
  const pens = messagePens(model, legs);
  const leaders = names.flatMap((name) => leadersOf(places, name));
  const frame = { left: GUTTER - 8, right: WIDTH - 6, top: top - 12, bottom: bottom - 12, taken: leaders };
  const { labels, unlabelled } = arrowLabels(model, isLabelled ? arrows : [], frame);
  const legend = legendLayout([
    ...legendOf(pens, arrows, unlabelled),
    ...omissions.map((name) => ({ name })),
    ...(faultLabels.note ? [{ name: faultLabels.note }] : []),
  ]);
  return pictureText(
    <Picture title={title} width={WIDTH} height={bottom + 46 + (legend.at(-1)?.down ?? 0)}>
      <Label x={8} y={18} bold>
        {title}
      </Label>
      {copyBands(places)}
      <TimeAxis from={from} until={until} x={ofTime} top={top} y={bottom + 8} />
      {cutAt !== undefined && omittedBand(places, ofTime(cutAt))}
      {faults.map((fault) => faultOf(places, fault))}
      {drawFaultLabels(faultLabels, top - 24)}
      {names.map((name) => laneOf(places, name))}
      {arrows.map((arrow) => drawArrow(model, arrow, pens))}
      {labels}
      {leaders.map(({ text, x, y }) => (
        <Label x={x} y={y + 3.6} size={LEADER_FONT_SIZE} on={INK.leader}>
          {text}
        </Label>
      ))}
      {legend.map((item) => legendEntry(item, item.left, bottom + 34 + item.down))}
    </Picture>,
  );
}

/** Shades the lanes of every other copy of a part, so that the groups stand out. */
function copyBands({ model, y, lane }: Layout): JSX.Element[] {
  return model.parts
    .flatMap(({ copies }) => copies)
    .filter((_, index) => index % 2 === 0)
    .map(({ nodes }) => (
      <rect
        y={y(nodes[0]!) - LANE / 2}
        width={WIDTH}
        height={LANE + (nodes.length - 1) * lane}
        fill={INK.faint}
        fill-opacity="0.5"
      />
    ));
}

function isVisible({ model, stretch }: Pick<Layout, 'model' | 'stretch'>, begin: number, end: number): boolean {
  return model.timeOf(end) >= stretch.from && model.timeOf(begin) <= stretch.until;
}

function faultOf({ x, top, bottom }: Layout, { beginsAt, endsAt }: FaultBand): JSX.Element {
  const width = tenths(Math.max(2, x(endsAt) - x(beginsAt)));
  return (
    <rect x={x(beginsAt)} y={top - 18} width={width} height={bottom - top + 12} fill={INK.bad} fill-opacity="0.08" />
  );
}

/** Shades the time in which messages are omitted, so that the nodes do not seem to be silent. */
function omittedBand({ top, bottom }: Layout, left: number): JSX.Element {
  const fitsLabel = RIGHT - left > textWidth(OMITTED_LABEL, LEADER_FONT_SIZE) + 12;
  return (
    <>
      <rect
        x={left}
        y={top - 6}
        width={tenths(RIGHT - left)}
        height={bottom - top}
        fill={INK.line}
        fill-opacity="0.25"
      />
      {fitsLabel && (
        <Label x={left + 6} y={bottom - 10} size={LEADER_FONT_SIZE}>
          {OMITTED_LABEL}
        </Label>
      )}
    </>
  );
}

function laneOf(places: Layout, name: string): JSX.Element {
  const { model, x, y } = places;
  const { roles = [], statuses = [] } = model.lanes.get(name) ?? {};
  const at = y(name);
  return (
    <>
      <Label x={8} y={at + 5} bold>
        {name}
      </Label>
      <path d={`M${GUTTER} ${at}H${RIGHT}`} stroke={INK.line} />
      {roles
        .filter(({ role, from, to }) => model.roles.get(role.name)?.leads === true && isVisible(places, from, to))
        .map(({ from, to }) => (
          <path d={`M${x(from)} ${at}H${x(to)}`} stroke={INK.leader} stroke-width="14" />
        ))}
      {statuses
        .filter(({ status, from, to }) => status === 'down' && isVisible(places, from, to))
        .map(({ from, to }) => (
          <path d={`M${x(from)} ${at}H${x(to)}`} stroke="#ffffff" stroke-width="4" stroke-dasharray="5 4" />
        ))}
    </>
  );
}

/** Places the labels of a lane's periods as leader. A label that would cover the previous one is left out. */
function leadersOf(places: Layout, name: string): (TakenLine & { readonly text: string })[] {
  const { model, x, y } = places;
  const labels: (TakenLine & { readonly text: string })[] = [];
  for (const { role, from, to } of model.lanes.get(name)?.roles ?? []) {
    if (model.roles.get(role.name)?.leads !== true || !isVisible(places, from, to)) continue;
    const text = `${role.name}${role.term === undefined ? '' : `, ${model.termNameOf(name)} ${role.term}`}`;
    const width = textWidth(text, LEADER_FONT_SIZE);
    const left = tenths(Math.min(x(from) + 12, WIDTH - 4 - width));
    const previous = labels.at(-1);
    if (previous === undefined || previous.x + previous.width < left) labels.push({ text, x: left, y: y(name), width });
  }
  return labels;
}

/** An entry of the legend. `sample` draws its symbol from a point on. */
interface LegendItem {
  readonly name: string;
  readonly sample?: (start: Point) => JSX.Element;
}

/** Lists the types and the endings of the messages that are drawn. */
function legendOf(pens: readonly MessagePen[], arrows: readonly MessageArrow[], unlabelled: number): LegendItem[] {
  const types = pens.slice(0, LEGEND_TYPES_MAX).map(({ name, colour, dashes }): LegendItem => ({
    name,
    sample: ({ x, y }) => (
      <path d={`M${x} ${y}h${SAMPLE}`} stroke={INK.messages[colour]} stroke-width="1.6" stroke-dasharray={dashes} />
    ),
  }));
  const endings = (['in flight', 'lost'] as const)
    .filter((state) => arrows.some((arrow) => arrow.state === state))
    .map((state): LegendItem => ({
      name: state,
      sample: ({ x, y }) => drawEnding(state, { x: x + SAMPLE - 4, y }, 0, INK.text),
    }));
  const note = { name: `(no room to label ${counted(unlabelled, 'message')})` };
  const moreTypes = { name: `(and ${counted(pens.length - types.length, 'more type')})` };
  return [...types, ...(pens.length > types.length ? [moreTypes] : []), ...endings, ...(unlabelled > 0 ? [note] : [])];
}

/** Arranges the legend in rows. One row is not enough for labels such as `200 POST /orders/:id`. */
function legendLayout(items: readonly LegendItem[]): (LegendItem & { left: number; down: number })[] {
  let [next, down] = [GUTTER, 0];
  return items.map((item) => {
    const width = SAMPLE + 5 + item.name.length * 7;
    if (next > GUTTER && next + width > WIDTH) [next, down] = [GUTTER, down + LEGEND_ROW];
    const left = next;
    next += width + 12;
    return { ...item, left, down };
  });
}

function legendEntry({ name, sample }: LegendItem, left: number, y: number): JSX.Element {
  return (
    <>
      {sample?.({ x: left, y: y - 4 })}
      <Label x={left + SAMPLE + 5} y={y}>
        {name}
      </Label>
    </>
  );
}
