import { between, distance, type Point } from './geometry.js';
import { RING, type StagePosition } from './places.js';

/** The path of a message. It is curved, so that messages in opposite directions do not overlap. */
export interface Route {
  /** Returns the point at this fraction of the route. */
  at(fraction: number): Point;
  /** Returns the SVG path from the start of the route to this fraction of it. */
  pathTo(fraction: number): string;
}

type Places = ReadonlyMap<string, StagePosition>;

/** In a larger scene, routes do not go around the nodes in their way. */
const AVOIDED_MAX = 40;
/** The bends that are tried after the usual one, in node radii. A negative one is to the other side. */
const DETOURS = [2, -2, 3.4, -3.4];
const SAMPLES = Array.from({ length: 19 }, (_, i) => (i + 1) / 20);

const cache = new WeakMap<Places, Map<string, Route>>();

/** Returns the route between two nodes or clients, or null if either has no place. */
export function routeBetween(places: Places, sender: string, receiver: string): Route | null {
  const [from, to] = [places.get(sender), places.get(receiver)];
  if (from === undefined || to === undefined) return null;
  if (from === to) return loop(from);
  const usual = Math.min(34, 0.1 * distance(from, to));
  if (places.size > AVOIDED_MAX) return arc(from, to, usual);
  const routes = cache.get(places) ?? cache.set(places, new Map()).get(places)!;
  const key = JSON.stringify([sender, receiver]);
  if (!routes.has(key)) {
    const others = [...places.values()].filter((place) => place !== from && place !== to);
    const isClear = (route: Route): boolean =>
      SAMPLES.map(route.at).every((point) => others.every((other) => distance(point, other) > 1.2 * other.radius));
    const radius = Math.max(from.radius, to.radius);
    const tried = [usual, ...DETOURS.map((detour) => detour * radius)].map((bend) => arc(from, to, bend));
    routes.set(key, tried.find(isClear) ?? tried[0]!);
  }
  return routes.get(key)!;
}

/** @param bend the distance of the curve's control point from the straight line */
function arc(from: StagePosition, to: StagePosition, bend: number): Route {
  const middle = between(from, to, 0.5);
  const slope = bend / (distance(from, to) || 1);
  const control = { x: middle.x - (to.y - from.y) * slope, y: middle.y + (to.x - from.x) * slope };
  const edge = (place: StagePosition): Point =>
    between(place, control, Math.min(0.9, (RING * place.radius) / distance(place, control)));
  return curve(edge(from), control, edge(to));
}

/** A message from a node to itself makes a loop on the node's right. */
function loop({ x: centre, y, radius }: StagePosition): Route {
  const [x, reach] = [centre + 1.2 * radius, 0.6 * radius];
  return curve({ x, y: y - reach }, { x: x + 3 * reach, y }, { x, y: y + reach });
}

/** A quadratic Bézier curve, evaluated and cut with de Casteljau's algorithm. */
function curve(start: Point, control: Point, end: Point): Route {
  const at = (t: number): Point => between(between(start, control, t), between(control, end, t), t);
  const text = ({ x, y }: Point): string => `${x.toFixed(1)} ${y.toFixed(1)}`;
  return { at, pathTo: (t) => `M${text(start)}Q${text(between(start, control, t))} ${text(at(t))}` };
}
