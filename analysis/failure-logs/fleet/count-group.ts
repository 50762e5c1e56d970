import type { Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { outagesOf, type Member } from './membership.js';

/** The fate of one group, counted from the trace without a simulation. */
export interface GroupCount {
  /** The time without a quorum. */
  readonly downtime: Micros;
  /** The time in which a member is down. */
  readonly degraded: Micros;
  /** The periods without a quorum, in order. */
  readonly losses: readonly Period[];
  /** The time at which the last copy of the data is gone, if every outage wipes a disk. Null if that never happens. */
  readonly dataLostAt: Micros | null;
}

/** True if some members can work together as a quorum, given the positions that are down. */
export type KeepsQuorum = (down: ReadonlySet<number>) => boolean;

/**
 * Counts the periods in which a group has no quorum. Partial outages do not count. A wiped member regains the data as
 * soon as it is up together with a quorum, provided that some member still has a copy.
 */
export function countGroup(members: readonly Member[], until: Micros, keepsQuorum: KeepsQuorum): GroupCount {
  const size = new Set(members.map(({ position }) => position)).size;
  const down = new Set<number>();
  const blank = new Set<number>();
  let now = 0;
  let downtime = 0;
  let degraded = 0;
  const losses: Period[] = [];
  let dataLostAt: Micros | null = null;
  let hasQuorum = keepsQuorum(down);
  let lostAt = 0;
  for (const [time, changes] of changesOf(members, until)) {
    if (!hasQuorum) downtime += time - now;
    if (down.size > 0) degraded += time - now;
    now = time;
    for (const { position, isDown } of changes) {
      if (isDown) {
        down.add(position);
        blank.add(position);
      } else down.delete(position);
    }
    const hasData = downtime < now;
    if (hasData && blank.size === size) dataLostAt ??= now;
    const hadQuorum = hasQuorum;
    hasQuorum = keepsQuorum(down);
    if (hadQuorum && !hasQuorum) lostAt = now;
    if (!hadQuorum && hasQuorum) losses.push({ from: lostAt, to: now });
    if (hasQuorum) for (const position of blank) if (!down.has(position)) blank.delete(position);
  }
  if (!hasQuorum) losses.push({ from: lostAt, to: until });
  if (down.size > 0) degraded += until - now;
  return { downtime: hasQuorum ? downtime : downtime + until - now, degraded, losses, dataLostAt };
}

/** Calls `visit` for each period in which the same positions are down, with the length of that period. */
export function visitPeriods(
  members: readonly Member[],
  until: Micros,
  visit: (down: ReadonlySet<number>, length: Micros) => void,
): void {
  const down = new Set<number>();
  let now = 0;
  for (const [time, changes] of changesOf(members, until)) {
    visit(down, time - now);
    now = time;
    for (const { position, isDown } of changes) {
      if (isDown) down.add(position);
      else down.delete(position);
    }
  }
  visit(down, until - now);
}

interface Change {
  readonly time: Micros;
  readonly position: number;
  readonly isDown: boolean;
}

/** Returns the members' failures and returns, by their time and in order. */
export function changesOf(members: readonly Member[], until: Micros): Map<Micros, Change[]> {
  const changes: Change[] = [];
  for (const member of members) {
    const { position } = member;
    for (const { from, to, share } of outagesOf(member)) {
      if (share < 1) continue;
      const end = Math.min(to, member.to);
      changes.push({ time: from, position, isDown: true });
      if (end < until) changes.push({ time: end, position, isDown: false });
    }
  }
  return Map.groupBy(
    changes.sort((a, b) => a.time - b.time),
    ({ time }) => time,
  );
}
