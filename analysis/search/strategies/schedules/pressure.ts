import type { Fault, Micros } from '../../../../engine/index.js';
import { linksOf, type Frame } from '../frame.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { faultOfPart, othersThan, type Move, type Site } from '../moves/move.js';
import { MOVES } from '../moves/moves.js';
import { possibleMoves } from '../moves/possible-moves.js';
import { mayBeDuplicated, type Point } from '../probes/points.js';
import type { Tier } from '../probes/tiers.js';
import type { Schedule } from '../recipes/recipe.js';
import { throughout } from './throughout.js';

/**
 * Keeps a few observed points under pressure for some periods of one timer: a message is often late or lost, or its
 * sender restarts or is cut off each time. Everything else works, so the code that handles the trouble runs to its end.
 */
export function pressure(frame: ProfiledFrame): Schedule | null {
  const { scenario, random, seen } = frame;
  if (seen.points.length === 0) return null;
  const faults = drawPoints(frame).flatMap((point) => pressureAt(frameAt(frame, point), point));
  return faults.length === 0 ? null : { faults: random.sample(faults, scenario.swarm?.faultsMax ?? Infinity) };
}

/** Draws a route first, so that a store's many types of message do not crowd out the calls to it. */
function drawPoints({ random, seen }: ProfiledFrame): Point[] {
  const routes = Map.groupBy(seen.points, ({ node, peer }) => `${node?.nodes[0]} ${peer?.nodes[0]}`).values();
  const weightOf = ({ node, peer }: Point): number => (node === undefined ? 0.2 : peer === undefined ? 2 : 3);
  const weighted = Array.from(routes, (route) => [weightOf(route[0]!), route] as const);
  return Array.from({ length: random.pick([3, 4, 6, 8]) }, () => random.pick(random.weighted(weighted)));
}

/** A fault at a point must be allowed at both its ends, and suit its transport. */
function frameAt(frame: ProfiledFrame, point: Point): Frame {
  const { scenario, allowed } = frame;
  const tiers = [point.node, point.peer].filter((tier) => tier !== undefined);
  const nodes = frame.nodes.filter((node) => tiers.some((tier) => tier.nodes.includes(node)));
  const families = tiers[0]!.families.filter((family) => tiers.every((tier) => tier.families.includes(family)));
  return {
    ...frame,
    ...linksOf(scenario, !point.isOnConnection),
    nodes,
    ...(nodes.length < frame.nodes.length && { hasOtherNodes: true }),
    allowed: { ...allowed, families, duplicates: mayBeDuplicated(scenario, point) },
  };
}

function pressureAt(frame: Frame, point: Point): Fault[] {
  const { random } = frame;
  const isMessage = point.event.sent !== undefined;
  const rules = [
    ...possibleMoves(frame, 'pressureAtEvents').map(([weight, name]) => [weight, { name, repeat: atEvents }] as const),
    ...(isMessage ? possibleMoves(frame, 'pressureOnLinks') : []).map(
      ([weight, name]) => [weight, { name, repeat: onLinks }] as const,
    ),
  ].filter(([, { name }]) => name !== 'echoing-pair' || point.node === point.peer);
  if (rules.length === 0) return [];
  const { name, repeat } = random.weighted(rules);
  return repeat(frame, point, MOVES[name]);
}

/** Disturbs the links of the point, or some of them, and usually only for its own type of message. */
function onLinks(frame: Frame, { event, node, peer }: Point, move: Move): Fault[] {
  const { random } = frame;
  const receivers = membersOf(frame, peer);
  return throughout(frame, move, {
    target: membersOf(frame, node),
    peer: random.chance(0.35) ? random.pick(receivers) : receivers,
    ...(random.chance(0.75) && { types: [event.sent!] }),
  });
}

/** Divides the period into intervals, and makes the move at the point's first event in each. */
function atEvents(frame: Frame, point: Point, move: Move): Fault[] {
  const { random, begin, end, timeout, roundTrip } = frame;
  const { event, node, peer } = point;
  const site = siteAt(frame, point);
  const lasts: Micros = move.isInstant ? site.downtime : Math.ceil(timeout * (1 + random.unit()));
  const parts = move.draw(site, frame)(lasts);
  const interval = Math.ceil(Math.max(lasts, (end - begin) / random.logUniform(4, 30)));
  const delayMax = random.pick([0, 1, 3]) * roundTrip;
  const last = Math.floor(end - lasts - delayMax);
  const ends = { node: membersOf(frame, node), ...(peer && { peer: membersOf(frame, peer) }) };
  const times = move.isInstant && random.chance(0.4) && { times: 3 };
  const faults: Fault[] = [];
  for (let from = begin; from < last; from += interval) {
    const delay = Math.floor(delayMax * random.unit());
    const when = { ...event, ...ends, from, until: Math.min(last, from + interval) };
    for (const part of parts) {
      const after = delay + part.offset;
      faults.push({ ...faultOfPart(part), when, ...(after > 0 && { after }), ...times });
    }
  }
  return faults;
}

/** The victim is usually the node at which the event happens, and never a client. */
function siteAt(frame: Frame, { node, peer }: Point): Site {
  const { random, roundTrip } = frame;
  const [victim, other] =
    peer && (node === undefined || random.chance(0.3)) ? ['peer', 'subject'] : ['subject', 'peer'];
  const hasTwoNodes = node !== undefined && peer !== undefined;
  const downtime = Math.ceil(roundTrip / 50);
  return {
    target: victim,
    node: victim,
    peer: hasTwoNodes ? other : { random: 1, of: othersThan(victim, frame) },
    downtime,
  };
}

function membersOf({ nodes }: Frame, tier: Tier | undefined): readonly string[] {
  return tier?.nodes.filter((node) => nodes.includes(node)) ?? ['clients'];
}
