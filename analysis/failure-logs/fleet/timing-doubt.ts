import { seconds, type Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { sumOf } from '../../../harness/statistics.js';
import { periodsWithout, totalLength, unitedPeriods } from '../../../harness/timeline/periods.js';
import { firstIndex } from '../first-index.js';
import { countGroup, type KeepsQuorum } from './count-group.js';
import type { FleetMachine } from './fleet.js';
import type { Member } from './membership.js';

/** The effect on a group's count of the delay with which samples notice a change. */
export interface TimingDoubt {
  /** The downtime that is added if every failure happened just after the previous sample. */
  readonly longer: Micros;
  /** The downtime that is removed if every repair did. */
  readonly shorter: Micros;
  /** The variance of the downtime, if each change happened at a uniform time between its two samples. */
  readonly variance: number;
  /** The largest changes to the number of losses in those two cases. */
  readonly moreLosses: number;
  readonly fewerLosses: number;
}

const EXACT_TIMES: TimingDoubt = { longer: 0, shorter: 0, variance: 0, moreLosses: 0, fewerLosses: 0 };

/**
 * Finds the periods in which the quorum depends on the exact time of a change. For example, a sample that is 12 hours late
 * leaves nothing in doubt if the other members of a group of three were up in those hours.
 */
export function timingDoubt(members: readonly Member[], until: Micros, keepsQuorum: KeepsQuorum): TimingDoubt {
  if (members.every(({ machine }) => (machine.resolutions ?? []).length === 0)) return EXACT_TIMES;
  const lossesOf = (own: readonly Member[]): readonly Period[] => countGroup(own, until, keepsQuorum).losses;
  const withEarly = (edge: keyof Period): Member[] =>
    members.map((member) => ({ ...member, machine: movedBack(member.machine, edge, until) }));
  const most = lossesOf(withEarly('from'));
  if (most.length === 0) return EXACT_TIMES;
  const counted = lossesOf(members);
  const least = lossesOf(withEarly('to'));
  const added = periodsWithout(most, counted);
  const removed = periodsWithout(counted, least);
  return {
    longer: totalLength(added),
    shorter: totalLength(removed),
    variance: sumOf([...added, ...removed], ({ from, to }) => (to - from) ** 2 / 12),
    moreLosses: Math.max(most.length, counted.length, least.length) - counted.length,
    fewerLosses: counted.length - Math.min(most.length, counted.length, least.length),
  };
}

/** @param meanOf returns the mean of one field over some groups */
export function meanTiming(meanOf: (valueOf: (timing: TimingDoubt) => number) => number): TimingDoubt {
  return {
    longer: meanOf(({ longer }) => longer),
    shorter: meanOf(({ shorter }) => shorter),
    variance: meanOf(({ variance }) => variance),
    moreLosses: meanOf(({ moreLosses }) => moreLosses),
    fewerLosses: meanOf(({ fewerLosses }) => fewerLosses),
  };
}

/** Moves the start or the end of each complete outage back to the previous sample. */
function movedBack(machine: FleetMachine, edge: keyof Period, until: Micros): FleetMachine {
  const { outages, resolutions = [] } = machine;
  const delayAt = (time: Micros): Micros => {
    const resolution = resolutions[firstIndex(resolutions, ({ to }) => to > time)];
    return time < until && resolution !== undefined && resolution.from <= time ? seconds(resolution.seconds) : 0;
  };
  const moved = outages
    .filter(({ share }) => share === 1)
    .map((outage) => ({ ...outage, [edge]: Math.max(0, outage[edge] - delayAt(outage[edge])) }))
    .filter(({ from, to }) => to > from);
  return { ...machine, outages: unitedPeriods(moved).map((period) => ({ ...period, share: 1 })) };
}
