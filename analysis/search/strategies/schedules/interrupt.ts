import { plainEquals } from '../../../../engine/content/plain.js';
import { type Fault, type Micros, type Trigger } from '../../../../engine/index.js';
import type { CrashScope } from '../../../../engine/programs/operating-system.js';
import { ANY_SYSTEM_CALL } from '../../../../engine/programs/system-calls.js';
import { selectorOf } from '../../../../engine/selectors/node-selector.js';
import { faultPeriodOf, PlanRandom } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { observe, type Observation } from '../probes/observe.js';
import type { Point } from '../probes/points.js';
import { crashOf } from '../probes/tiers.js';
import type { Schedule } from '../recipes/recipe.js';
import { runsLibrary } from '../seeds-of.js';
import type { SearchContext } from '../strategy.js';
import { losePendingWrites } from './pending-writes.js';

/** The number of disk calls that get a crash after a mark, and among equal calls in a row. */
const CALLS_MAX = { afterMark: 12, equal: 8 };
/** Calls within this many round trips belong to one piece of work. */
const BURST_ROUND_TRIPS = 20;
/** A call is background work if the busiest one is this many times as frequent. */
const RARITY = 4;

/** One disk call at which a node can crash. */
interface CrashPoint {
  readonly point: Point;
  readonly when: Trigger;
}

type Crash = CrashPoint & { readonly scope: CrashScope };

/**
 * Crashes a node just before each disk call of its background work, such as a compaction or a snapshot. Such calls are
 * too rare for a random crash to hit. Every third run is a power failure of several nodes instead. A library's
 * writes through the hooks are atomic, so three in four of its runs aim at pending writes.
 */
export function interruptions(given: ProfiledFrame): Schedule | null {
  const {
    scenario,
    random,
    seen,
    context: { turn },
  } = given;
  const { background, others } = crashPointsOf(seen);
  if (runsLibrary(scenario) && turn % 4 < 3) return losePendingWrites(given);
  const { limit, last } = faultPeriodOf(scenario);
  const downtime = Math.max(1, Math.min(Math.floor(last / 4), random.logUniform(seen.roundTrip, limit / 4)));
  const frame = { ...given, downtime, until: last - downtime };
  const steady = [...others, ...background].filter(({ point }) => point.isSteady && point.node!.nodes.length > 1);
  if (turn % 3 === 0 && steady.length > 0) return { faults: [powerFailure(frame, random.pick(steady))] };
  const ownTurn = steady.length > 0 ? turn - Math.ceil(turn / 3) : turn;
  const chosen = [inTurn(background, 2 * ownTurn), inTurn(background, 2 * ownTurn + 1), inTurn(others, ownTurn)].flat();
  const outages = new Set(chosen.flatMap(({ point }) => point.outage ?? []));
  return { faults: [...outages, ...chosen.map((one) => crashAt(frame, one))] };
}

/** True if the profiling runs have shown a disk call at which a node may crash. */
export function changesFiles(context: SearchContext): boolean {
  const { background, others } = crashPointsOf(observe(context));
  return background.length + others.length > 0;
}

interface CrashTimes extends ProfiledFrame {
  readonly downtime: Micros;
  /** The latest time of a crash. */
  readonly until: Micros;
}

/** A lost machine may undo the very write that came too early, so each call gets both scopes within two passes. */
function inTurn(points: readonly CrashPoint[], turn: number): Crash[] {
  if (points.length === 0) return [];
  const [pass, index] = [Math.floor(turn / points.length), turn % points.length];
  return [{ ...points[index]!, scope: (pass + index) % 2 === 0 ? 'machine' : 'process' }];
}

/** Lists the crash points in a fixed random order, so that a short campaign samples all pieces of work. */
function crashPointsOf({
  points,
  diskPoints,
  begin,
  roundTrip,
}: Observation): Record<'background' | 'others', CrashPoint[]> {
  const needsNoOutage = ({ event, node }: Point): boolean =>
    diskPoints.some(
      (one) => !one.outage && one.times.at(-1)! > begin && one.node === node && plainEquals(one.event, event),
    );
  const calls = diskPoints.filter((one) => one.node!.families.includes('crash') && !(one.outage && needsNoOutage(one)));
  const busiest = Math.max(0, ...calls.map(({ times }) => times.length));
  const isBackground = ({ times }: Point): boolean => times.at(-1)! > begin && RARITY * times.length <= busiest;
  const positions = (point: Point, when: Trigger, length: number): CrashPoint[] =>
    Array.from({ length }, (_, i) => ({ point, when: { ...when, ...(i > 0 && { nth: i + 1 }) } }));
  const ofCall = (point: Point): CrashPoint[] => {
    const { times, event } = point;
    const burst = times.filter((time) => time - times[0]! <= BURST_ROUND_TRIPS * roundTrip);
    return positions(point, event, Math.min(burst.length, CALLS_MAX.equal));
  };
  // Background work may use the same files as all other work, so only its mark shows it.
  const afterMarks = points
    .filter(({ event, node }) => event.mark !== undefined && calls.some((call) => call.node === node))
    .filter(({ event }) => !event.mark!.startsWith('became-'))
    .flatMap((point) =>
      positions(point, { systemCall: ANY_SYSTEM_CALL, file: '*', afterMark: point.event.mark! }, CALLS_MAX.afterMark),
    );
  const order = new PlanRandom('crash points');
  return {
    background: order.shuffled([...calls.filter(isBackground).flatMap(ofCall), ...afterMarks]),
    others: order.shuffled(calls.filter((point) => !isBackground(point)).flatMap(ofCall)),
  };
}

/** Work that recurs is interrupted at one of its first few occurrences, because the first finds no earlier files. */
function crashAt({ scenario, seen, random, downtime, until }: CrashTimes, { point, when, scope }: Crash): Fault {
  const { times, outage, isSteady } = point;
  const from = isSteady
    ? random.integer(seen.begin, seen.settled)
    : (outage?.at ?? (times[0]! < seen.begin ? 0 : seen.begin));
  // After an outage, it is usually the node that was away that has work to do.
  const node = outage === undefined ? random.pick(point.node!.nodes) : selectorOf(point.node!.nodes);
  const crash = crashOf(scenario, 'subject', scope);
  return { ...crash, when: { ...when, node, from: Math.min(from, until), until }, for: downtime };
}

/** All nodes of a tier, or a bare majority, lose what they have not synced. */
function powerFailure({ scenario, seen, random, downtime, until }: CrashTimes, { point, when }: CrashPoint): Fault {
  const { nodes } = point.node!;
  const target = random.chance(0.7) ? nodes : random.sample(nodes, Math.floor(nodes.length / 2) + 1);
  const from = random.integer(Math.min(seen.begin, until), Math.min(until, 2 * seen.settled - seen.begin));
  return { ...crashOf(scenario, target, 'machine'), when: { ...when, node: target, from, until }, for: downtime };
}
