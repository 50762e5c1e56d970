import type { TracePart } from '../../../engine/index.js';
import type { Divide } from './divide.js';
import { boxAround, boxBetween, centreOf, grid, inset, split, type Box, type Size } from './geometry.js';
import { placeGroup, type Figure } from './group-layout.js';
import {
  nodeIn,
  nodeSize,
  placeClients,
  RADIUS,
  textBoxOf,
  type StagePosition,
  type Placed,
  type Sizing,
} from './places.js';
import { headingOf, placeTiers, type PartBox, type Wire } from './tier-layout.js';

/** The structure of a system, which decides how it is drawn. */
export interface Topology extends Figure {
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  readonly parts: readonly TracePart[];
  /** The site of each node and client that has one. */
  readonly sites: ReadonlyMap<string, string>;
  /** The room that the facts of a node need. */
  readonly facts: Size;
  /** True for a scene that shares the Stage with another. Its nodes are small, and have no text beside them. */
  readonly isCompact?: boolean;
}

/** The positions of everything that does not travel. `width` and `height` are in scene units. */
export interface SceneLayout extends Size, Sizing {
  readonly places: ReadonlyMap<string, StagePosition>;
  readonly parts: readonly PartBox[];
  readonly wires: readonly Wire[];
  readonly sites: readonly (Box & { readonly name: string })[];
  /** The area of each side of a partition. Empty if the nodes are not pulled apart. */
  readonly islands: readonly Box[];
  /** The area of the line between each two neighbouring islands. */
  readonly cracks: readonly Box[];
  /** The line of a partition whose sides have stayed in place. */
  readonly divide?: Divide;
}

type Arrangement = Pick<SceneLayout, 'parts' | 'wires' | 'sites' | 'islands' | 'cracks'> & { readonly placed: Placed };

type SiteMembers = readonly [site: string | undefined, members: readonly string[]];

const MARGIN = 8;
const COMPACT_RADIUS = 24;
const SITE_HEADING = 24;
const OUTSIDE = 'not cut off';
const OUTSIDE_HEADING_WIDTH = 130;
/** The distance from the centre of a client to the start of a heading beside it. */
const OUTSIDE_HEADING_REACH = 200;
const SITE_GAP = 44;
/** The gap between two sides of a partition, in node radii. */
const ISLAND_GAP = 1.8;
/** More sides than this are arranged in a grid. */
const IN_LINE_MAX = 3;
/** A client outside the partition needs a free route to each side, so this many sides stay in one line. */
const REACHABLE_IN_LINE_MAX = 6;
/** The width of the line between two sides, as a fraction of the gap. */
const CRACK_WIDTH = 0.2;

/**
 * Lays out a system at the largest size at which it fits in `size` (in CSS pixels).
 *
 * @param sides the sides of a partition that separates the nodes completely, or an empty list
 */
export function layOutScene(topology: Topology, sides: readonly (readonly string[])[], size: Size): SceneLayout {
  for (const sizing of sizings(size, topology)) {
    const canvas = { width: size.width / sizing.scale, height: size.height / sizing.scale };
    const box = inset({ x: 0, y: 0, ...canvas }, MARGIN);
    for (const isAcross of [isWide(size), !isWide(size)]) {
      const arranged = arrange(topology, sides, box, sizing, isAcross);
      if (arranged === null) continue;
      const { placed, ...frames } = arranged;
      return { ...canvas, ...sizing, ...frames, places: new Map(placed) };
    }
  }
  return { ...size, scale: 1, detail: 'none', radius: 0, hasLoad: false, places: new Map(), ...NO_FRAMES };
}

const NO_FRAMES = { parts: [], wires: [], sites: [], islands: [], cracks: [] };

/** Yields the sizes to try, largest first. Text is left out before it becomes too small to read. */
function* sizings({ width, height }: Size, { facts, isCompact = false }: Topology): Generator<Sizing> {
  if (isCompact)
    for (let scale = Math.max(1, width / 320); scale > 0.4; scale *= 0.96)
      yield { scale, detail: 'none', radius: COMPACT_RADIUS, hasLoad: false, isCompact };
  const largest = Math.max(0.95, Math.min(width / 620, height / 400));
  for (let scale = largest; scale > 0.68; scale *= 0.96)
    yield { scale, detail: 'facts', facts, radius: RADIUS, hasLoad: true };
  for (let scale = 1; scale > 0.62; scale *= 0.96) yield { scale, detail: 'role', radius: RADIUS, hasLoad: true };
  for (let radius = RADIUS, scale = 0.9; scale > 0.74; radius *= 0.93, scale *= 0.98)
    yield { scale, detail: 'none', radius, hasLoad: true };
  for (let radius = 24, scale = 0.85; scale > 0.1; radius *= 0.95, scale *= 0.98)
    yield { scale, detail: 'none', radius, hasLoad: false };
}

function arrange(
  topology: Topology,
  sides: readonly (readonly string[])[],
  box: Box,
  sizing: Sizing,
  isAcross: boolean,
): Arrangement | null {
  const { nodes, clients, parts, sites } = topology;
  if (parts.length > 0) {
    const tiers = placeTiers(parts, clients, box, sizing, isAcross);
    return tiers === null ? null : { ...NO_FRAMES, ...tiers };
  }
  const isSplit = sides.length > 0;
  const inside = new Set(isSplit ? sides.flat() : [...nodes, ...sites.keys()]);
  const bridges = nodes.filter((node) => !inside.has(node));
  const areSidesAcross = isAcross || bridges.length > 0;
  const free = clients.filter((client) => !inside.has(client));
  const outside = isSplit ? placeOutside(free, box, sizing, areSidesAcross) : placeClients(free, box, sizing, isAcross);
  if (outside === null) return null;
  const groups = isSplit ? sides : [[...nodes, ...clients.filter((client) => inside.has(client))]];
  const bySite = groupsBySite(groups, sites, sizing);
  const weights = bySite.map((all) => all.reduce((total, [, members]) => total + weightOf(members), 0));
  const shared = placeShared(bridges, outside.rest, sizing);
  if (shared === null) return null;
  const placed = [...outside.placed, ...shared.placed];
  const isInLine = groups.length <= (placed.length > 0 ? REACHABLE_IN_LINE_MAX : IN_LINE_MAX);
  const areas = (isInLine ? split : divide)(shared.rest, weights, ISLAND_GAP * sizing.radius, areSidesAcross);
  const frames =
    isSplit && hasOutsideFrame(free, sizing) ? [{ ...outsideFrame(outside, areSidesAcross), name: OUTSIDE }] : [];
  for (const [i, all] of bySite.entries()) {
    const area = inset(areas[i]!, isSplit && !sizing.isCompact ? 0.2 * sizing.radius : 0);
    const side = placeSites(all, topology, area, sizing);
    if (side === null) return null;
    placed.push(...side.placed);
    frames.push(...side.sites);
  }
  // In a grid, a message from outside could not reach an inner side without crossing a crack.
  const hasCracks = isInLine || inside.size === placed.length;
  const cracks = hasCracks ? areas.slice(1).map((area, i) => crackBetween(areas[i]!, area)) : [];
  return { ...NO_FRAMES, placed, sites: frames, islands: isSplit ? areas : [], cracks };
}

/** Without a frame of their own, the clients above a side would seem to belong to it. */
function hasOutsideFrame(clients: readonly string[], { detail }: Sizing): boolean {
  return clients.length > 0 && detail !== 'none';
}

/** True if the first client in a row leaves room for the frame's heading at its left. The nodes then get that height. */
function hasHeadingBeside(clients: number, { width }: Size): boolean {
  return width / clients >= 2 * OUTSIDE_HEADING_REACH;
}

function outsideFrame({ strip, placed }: NonNullable<ReturnType<typeof placeClients>>, areSidesAcross: boolean): Box {
  if (!areSidesAcross || !hasHeadingBeside(placed.length, strip)) return inset(strip, 0, -SITE_HEADING);
  const last = placed.at(-1)![1].box;
  const x = placed[0]![1].x - OUTSIDE_HEADING_REACH;
  return { ...strip, x, width: last.x + last.width - x };
}

/** Places the clients that reach every side beyond the ends of the cracks: above sides that are next to each other. */
function placeOutside(
  clients: readonly string[],
  box: Box,
  sizing: Sizing,
  areSidesAcross: boolean,
): ReturnType<typeof placeClients> {
  const isBeside = areSidesAcross && hasHeadingBeside(clients.length, box);
  const heading = hasOutsideFrame(clients, sizing) && !isBeside ? SITE_HEADING : 0;
  return placeClients(clients, inset(box, 0, heading), sizing, !areSidesAcross);
}

/** Divides each side into its sites. A compact scene has no room for several frames within a side of a partition. */
function groupsBySite(
  groups: readonly (readonly string[])[],
  sites: Topology['sites'],
  sizing: Sizing,
): SiteMembers[][] {
  const bySite = groups.map((group) => [...Map.groupBy(group, (name) => sites.get(name))]);
  const isCrowded = sizing.isCompact === true && groups.length > 1 && bySite.some((side) => side.length > 1);
  return isCrowded ? groups.map((group) => [[undefined, group]]) : bySite;
}

function weightOf(members: readonly string[]): number {
  return Math.sqrt(members.length);
}

/** Places the nodes and clients of one side, with a frame around each site. */
function placeSites(
  bySite: readonly SiteMembers[],
  topology: Topology,
  area: Box,
  sizing: Sizing,
): Pick<Arrangement, 'placed' | 'sites'> | null {
  const clients = new Set(topology.clients);
  const weights = bySite.map(([, members]) => weightOf(members));
  const slots = divide(area, weights, SITE_GAP, isWide(area));
  const placed: Placed[] = [];
  for (const [i, [name, members]] of bySite.entries()) {
    const slot = name === undefined ? slots[i]! : inset(slots[i]!, 4, SITE_HEADING);
    const local = members.filter((member) => clients.has(member));
    const strip = placeClients(local, slot, sizing, slot.width > 1.3 * slot.height);
    const rest = members.filter((member) => !clients.has(member));
    const group = strip === null ? null : placeGroup(rest, topology, strip.rest, sizing);
    if (strip === null || group === null) return null;
    placed.push(strip.placed, group);
  }
  return {
    placed: placed.flat(),
    sites: bySite.flatMap(([name], i) => (name === undefined ? [] : { ...slots[i]!, name })),
  };
}

function isWide({ width, height }: Size): boolean {
  return width > 1.15 * height;
}

/** Returns the middle of the gap between two islands that are side by side, or one above the other. */
function crackBetween(a: Box, b: Box): Box {
  const corner = { x: a.x + a.width, y: a.y + a.height };
  const gap = boxBetween(corner, b);
  const narrowed = a.y === b.y ? { width: CRACK_WIDTH * gap.width } : { height: CRACK_WIDTH * gap.height };
  return boxAround(centreOf(gap), { ...gap, ...narrowed });
}

/** Places the nodes that reach every side of a partition above the sides, and returns the rest of the box. */
function placeShared(nodes: readonly string[], box: Box, sizing: Sizing): { placed: Placed; rest: Box } | null {
  const size = nodeSize(sizing);
  const height = Math.ceil((nodes.length * size.width) / box.width) * size.height;
  const placed = grid({ ...box, height }, nodes.length, size)?.map(
    (cell, i) => [nodes[i]!, nodeIn(cell, sizing, -1)] as const,
  );
  return placed === undefined || height >= box.height ? null : { placed, rest: inset(box, 0, height) };
}

function divide(box: Box, weights: readonly number[], gap: number, isAcross: boolean): Box[] {
  if (weights.length <= IN_LINE_MAX) return split(box, weights, gap, isAcross);
  const all = grid(inset(box, -gap / 2), weights.length, { width: 1e-3, height: 1e-3 });
  return all?.map((cell) => inset(cell, gap / 2)) ?? weights.map(() => box);
}

/** Returns the areas that a message label must not cover: nodes, clients and headings. */
export function obstaclesOf(layout: SceneLayout): Box[] {
  const { places, parts, sites } = layout;
  return [
    ...[...places.values()].flatMap((place) => [bodyOf(place), textBoxOf(place) ?? []].flat()),
    ...parts.map(({ x, y, width }) => ({ x, y, width, height: headingOf(layout) })),
    ...sites.map(({ x, y, width, name }) => ({
      x,
      y,
      width: name === OUTSIDE ? Math.min(width, OUTSIDE_HEADING_WIDTH) : width,
      height: SITE_HEADING,
    })),
  ];
}

/** Returns the area of a node with its timeout ring, or of a client, up to the edge of its text. */
function bodyOf({ x, y, radius, textSide, box }: StagePosition): Box {
  if (textSide === 0) return box;
  const far = textSide > 0 ? box.y : box.y + box.height;
  return boxBetween({ x: x - 1.5 * radius, y: far }, { x: x + 1.5 * radius, y: y + textSide * radius });
}
