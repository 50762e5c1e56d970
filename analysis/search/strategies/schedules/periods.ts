import type { Fault, Micros, NodeSelector, Trigger } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { drawHabits, type HabitTable, type Timeouts } from '../habits.js';
import { faultOfPart, type Move, type Part, type Site } from '../moves/move.js';
import { MOVES } from '../moves/moves.js';
import { isPossible, possibleMoves } from '../moves/possible-moves.js';
import type { MoveStart, Schedule } from '../recipes/recipe.js';
import type { MoveUser } from '../weights.js';

/** The choices that hold for all periods of a run. Times are in timeouts. */
export interface Gait {
  /** The number of draws from the table of moves. As in a swarm, most runs leave out most kinds of fault. */
  readonly kinds: number;
  readonly movesPerPeriod: number;
  /** The probability that a period's first move cuts off a minority. */
  readonly isolation: number;
  readonly period: Timeouts;
  /** The probability that a move lasts for several periods. */
  readonly overlap: number;
  /** True if the moves of a period begin at different times. */
  readonly staggers: boolean;
  /** The probability that a move waits for a message and hits its sender. The sender of a reply, for example, leads. */
  readonly aimed: number;
  readonly aim: 'reply' | 'steady message' | 'any message';
  /** The probability that one type of message is withheld just before a period's moves. */
  readonly withholding: number;
  /** The probability for each node that it reboots at the end of a period. */
  readonly reboots: number;
  /** The probability of a respite after a period, and its greatest length. */
  readonly respites: number;
  readonly respiteMax: number;
}

/** A run's gait, with the moves and the labels that were drawn for it. */
interface Walker extends Gait {
  readonly frame: ProfiledFrame;
  readonly moves: readonly Move[];
  readonly aimLabel: string | undefined;
  /** The label that most moves single out, so that a rare message meets the same fault several times. */
  readonly favourite: string | undefined;
}

/** A fault that waits for events is injected at most this often in one move. */
const REPETITIONS_MAX = 200;

/**
 * Returns the faults of a series of periods, most of which outlast a timeout. The faults change all at once, or after a
 * short respite, so each recovery is interrupted. For example, n2 is cut off until the leader drops it. The leader
 * reboots just as n2 returns, admits n2 on its first message, and is cut off before n2 has caught up.
 *
 * @param network draws the rules that hold beneath the moves
 */
export function periods(
  frame: ProfiledFrame,
  user: MoveUser,
  gaits: HabitTable<Gait>,
  network?: (frame: ProfiledFrame) => Fault[],
): Schedule {
  const { random, nodes, begin, end, timeout } = frame;
  const walker = drawWalker(frame, user, gaits);
  const faults = network?.(frame) ?? [];
  let lastMove: MoveStart | undefined;
  let at = begin + random.integer(0, Math.min(timeout, Math.floor((end - begin) / 8)));
  while (at < end - timeout && walker.moves.length > 0) {
    const period = random.logUniform(walker.period[0] * timeout, walker.period[1] * timeout);
    if (random.chance(walker.withholding)) {
      // The lead is too short for a failover, and the rest covers the wait of an aimed move.
      const lead = random.logUniform(timeout / 6, 0.7 * timeout);
      faults.push(...placed([withheldLabel(frame, lead + Math.ceil(timeout / 2))], at, end));
      at += lead;
    }
    for (let count = 0; count < walker.movesPerPeriod; count++) {
      const move = count === 0 && random.chance(walker.isolation) ? MOVES.isolate : random.pick(walker.moves);
      const lasts = random.chance(walker.overlap) ? random.integer(2, 3) * period : period;
      const start = walker.staggers && count > 0 ? at + random.integer(0, period) : at;
      if (start >= end - timeout) continue;
      const made = makeMove(walker, move, start, lasts);
      faults.push(...made.faults);
      lastMove = made.lastMove;
    }
    at += period;
    for (const node of nodes.filter(() => random.chance(walker.reboots))) {
      const site = drawSite(walker, node);
      faults.push(...placed(MOVES.reboot.draw(site, frame)(site.downtime), at, end));
    }
    if (random.chance(walker.respites)) at += random.integer(0, Math.ceil(walker.respiteMax * timeout));
  }
  return { faults, lastMove };
}

function drawWalker(frame: ProfiledFrame, user: MoveUser, gaits: HabitTable<Gait>): Walker {
  const { random, allowed, labels, steadyLabels, isDatagram } = frame;
  const gait = drawHabits(random, gaits);
  const possible = possibleMoves(frame, user);
  const names = possible.length === 0 ? [] : Array.from({ length: gait.kinds }, () => random.weighted(possible));
  const mayWithhold = allowed.families.includes('link') && isDatagram && steadyLabels.length > 0;
  return {
    ...gait,
    ...(!isPossible(MOVES.isolate, frame) && { isolation: 0 }),
    ...(!isPossible(MOVES.reboot, frame) && { reboots: 0 }),
    ...(!mayWithhold && { withholding: 0 }),
    frame,
    moves: names.map((name) => MOVES[name]),
    aimLabel: drawAimLabel(frame, gait),
    favourite: random.pick(labels),
  };
}

/** The clients of programs send packets, whose replies have no common label. */
function drawAimLabel({ scenario, random, labels, steadyLabels }: ProfiledFrame, { aim }: Gait): string | undefined {
  const hasReplies = scenario.clients !== undefined && nodeKindOf(scenario.protocol).client === undefined;
  if (hasReplies && (aim === 'reply' || labels.length === 0)) return 'reply:ok';
  return aim === 'steady message' && steadyLabels.length > 0 ? random.pick(steadyLabels)[1] : random.pick(labels);
}

/** A reboot is so quick that the replies to the node's earlier incarnation are still in flight. */
function drawSite({ frame, favourite }: Walker, node: string): Site {
  const { random, nodes, labels, roundTrip } = frame;
  const others = nodes.filter((other) => other !== node);
  const peer: NodeSelector = node === 'subject' ? { random: 1, of: { not: node } } : (random.pick(others) ?? node);
  const label = random.chance(0.7) ? favourite : random.pick(labels);
  const downtime = random.logUniform(roundTrip / 50, roundTrip / 4);
  return { target: node, node, peer, downtime, ...(label !== undefined && { types: [label] }) };
}

function makeMove(walker: Walker, move: Move, at: Micros, lasts: Micros): Schedule {
  const { frame, aimLabel } = walker;
  const { random, nodes, timeout, end } = frame;
  const isAimed = aimLabel !== undefined && random.chance(walker.aimed);
  const site = drawSite(walker, isAimed ? 'subject' : random.pick(nodes));
  const pattern = move.draw(site, frame);
  const delay = move.isInstant ? random.pick([0, random.integer(0, lasts)]) : 0;
  const parts = pattern(move.isInstant ? site.downtime : lasts).map((part) => ({
    ...part,
    offset: part.offset + delay,
  }));
  if (!isAimed) return { faults: placed(parts, at, end), lastMove: { target: site.node, at } };
  const ends = frame.hasOtherNodes && { node: nodes };
  const when = { sent: aimLabel, ...ends, from: at, until: at + timeout };
  return { faults: placed(parts, at, end - timeout, when), lastMove: { target: 'subject', when } };
}

/** Turns the parts of a move into faults that end in time. With `when`, the move waits for that event. */
export function placed(parts: readonly Part[], at: Micros, end: Micros, when?: Trigger): Fault[] {
  return parts.flatMap((part): Fault[] => {
    const { offset, upon } = part;
    const from = at + offset;
    if (from >= end) return [];
    const lasts = Math.min(part.lasts, end - from);
    const fault = faultOfPart({ ...part, lasts });
    if (upon !== undefined) {
      const until = Math.min(from + upon.within, end - lasts - 1);
      return until > from ? [{ ...fault, when: { ...upon.event, from, until }, after: 1, times: REPETITIONS_MAX }] : [];
    }
    return [when === undefined ? { ...fault, at: from } : { ...fault, when, ...(offset > 0 && { after: offset }) }];
  });
}

/**
 * Loses or delays one type of message everywhere, while all others arrive. For example, a write is acknowledged on a
 * fast path, but no follower gets its `Append`. The moves that follow then force a new leader to recover that write.
 */
function withheldLabel({ random, steadyLabels, timeout, delayMax }: ProfiledFrame, lasts: Micros): Part {
  const isLate = delayMax > 0 && random.chance(0.6);
  const rule = isLate ? { latency: { constant: Math.min(2 * timeout, delayMax) } } : { loss: 1 };
  return { action: { do: 'link', types: [random.weighted(steadyLabels)], rule }, offset: 0, lasts };
}
