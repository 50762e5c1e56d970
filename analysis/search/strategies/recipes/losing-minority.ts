import { isPermanentCrash } from '../../../../engine/faults/fault.js';
import type { Fault, Micros } from '../../../../engine/index.js';
import { randomVictims, type Victims } from '../additions/permanent-outage.js';
import { cutOff } from '../moves/move.js';
import type { Draft } from './recipe.js';

/** The longest time for which a node is left behind at the end of a walk, in timeouts. */
const ABSENCE_MAX = 5;

/**
 * Returns the faults of a walk after which a node stays down. In a larger cluster, further nodes usually crash too, so
 * that every survivor is needed.
 */
export function losingMinority(walk: Draft, victims: Victims): Fault[] {
  const { random, allowed, begin, end, timeout } = walk.frame;
  const mayLeaveBehind = allowed.families.includes('partition') && end - begin >= ABSENCE_MAX * timeout;
  const lastVictim = walk.lastMove?.target;
  const mayLoseLastVictim =
    lastVictim !== undefined && (lastVictim === 'subject' || victims.among?.includes(lastVictim) !== false);
  const faults = random
    .weighted([
      [mayLoseLastVictim ? 4 : 0, losingLastVictim],
      [2, losingLeader],
      [2, ({ added }: Draft) => [...(added.faults ?? []), randomOutage(victims, 1, end + 1)]],
      [mayLeaveBehind ? 3 : 0, losingFirstContact],
      [mayLeaveBehind ? 2 : 0, losingSuccessor],
    ])(walk)
    .map((fault) => confinedTo(victims, fault));
  const others = random.chance(0.75) ? victims.countMax - 1 : 0;
  return others === 0 ? faults : [...faults, randomOutage(victims, others, end + 1)];
}

/** Lets an outage that waits for a message count only those whose sender may stay down. */
function confinedTo({ among }: Victims, fault: Fault): Fault {
  if (among === undefined || fault.when === undefined || !isPermanentCrash(fault)) return fault;
  const sender = fault.when.delivered === undefined ? { node: among } : { peer: among };
  return { ...fault, when: { ...fault.when, ...sender } };
}

function randomOutage(victims: Victims, count: number, at: Micros): Fault {
  return { do: 'crash', target: randomVictims(victims, count), at };
}

/** The victim dies in the middle of whatever the move interrupts. The end of a crash at that time would revive it. */
function losingLastVictim({ added: { faults = [] }, lastMove }: Draft): Fault[] {
  const outage: Fault = { do: 'crash', ...lastMove! };
  const from = outage.at ?? outage.when!.from!;
  const mayOverlap = (fault: Fault): boolean =>
    (fault.at ?? fault.when?.from ?? 0) <= (outage.when?.until ?? from) && latestEndOf(fault) >= from;
  return [...faults.filter((fault) => fault.do !== 'crash' || !mayOverlap(fault)), outage];
}

/** The first node that serves a client is a leader. Without it, a node that the walk has left behind is needed. */
function losingLeader({ added: { faults = [] }, frame: { end, timeout, leaderLabel } }: Draft): Fault[] {
  const when = { sent: leaderLabel, from: end + 1, until: end + 2 * timeout };
  return [...faults, { do: 'crash', target: 'subject', when }];
}

/** A node returns from a long absence, and the peer that has just begun to bring it up to date dies. */
function losingFirstContact(walk: Draft): Fault[] {
  const { random, nodes, recoveryLabels, end, timeout } = walk.frame;
  const node = random.pick(nodes);
  const absence = random.integer(2 * timeout, ABSENCE_MAX * timeout);
  // Later labels are mostly answers to the first.
  const isAimed = recoveryLabels.length > 0 && random.chance(0.8);
  const delivered = isAimed ? random.pick([recoveryLabels[0]!, random.pick(recoveryLabels)]) : '*';
  const when = { delivered, node, peer: 'all', from: end + 1, until: end + 2 * timeout };
  return [
    ...faultsBefore(walk, end - absence - timeout),
    { ...cutOff(node), at: end - absence, for: absence },
    { do: 'crash', target: 'peer', when },
  ];
}

/**
 * A leader is cut off with unfinished requests, and its successor dies after a few replies. The old leader is then
 * needed, but must first give up its own version of those positions, with no later write to cover them.
 */
function losingSuccessor(walk: Draft): Fault[] {
  const { random, end, timeout, leaderLabel } = walk.frame;
  const from = end - (ABSENCE_MAX - 1) * timeout;
  const absence = { ...cutOff('subject'), for: end - from - timeout };
  const when = { sent: leaderLabel, nth: random.integer(1, 3), from: from + timeout, until: end };
  return [
    ...faultsBefore(walk, from - timeout),
    { ...absence, when: { sent: leaderLabel, from, until: from + timeout } },
    { do: 'crash', target: 'subject', when },
  ];
}

/** Leaves out the moves that may last beyond a time. The conditions of the whole walk stay. */
function faultsBefore({ added: { faults = [] }, frame: { begin } }: Draft, time: Micros): Fault[] {
  return faults.filter((fault) => latestStartOf(fault) <= begin || latestEndOf(fault) <= time);
}

function latestStartOf({ at, when, after = 0 }: Fault): Micros {
  return (at ?? when?.until ?? 0) + after;
}

function latestEndOf(fault: Fault): Micros {
  return latestStartOf(fault) + (fault.for ?? 0);
}
