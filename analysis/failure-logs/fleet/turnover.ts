import type { Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { commonPeriods, periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import { isPresent, nextTurnover, type Fleet, type FleetMachine } from './fleet.js';
import type { MachineTest } from './machine-picker.js';

/* Machines join and leave a fleet, and monitors are renamed. A machine is placed only between its first and last observations. */

/** Draws a placement among the machines that pass a test. Each call must repeat the same random numbers. */
export type Draw = (isEligible: MachineTest) => FleetMachine[];

/** A period in which one machine, or none, has a position of a placement. */
interface Stint {
  readonly machine: FleetMachine | undefined;
  readonly from: Micros;
  to: Micros;
}

const NAMED_MAX = 3;

export function hasTurnover({ machines }: Fleet): boolean {
  return machines.some(({ lifetime }) => lifetime !== undefined);
}

/** Returns the periods in which some machine is observed. */
export function observedPeriods({ machines, until }: Fleet): Period[] {
  const whole = [{ from: 0, to: until }];
  const gaps = machines.reduce((common: Period[], { unobserved = [] }) => commonPeriods(common, unobserved), whole);
  return periodsWithout(whole, gaps);
}

/** Returns the largest number of machines that are in the fleet at one time. */
export function peakSize({ machines, until }: Fleet): number {
  const changes = machines.flatMap(({ lifetime: { from, to } = { from: 0, to: until } }) => {
    if (Math.max(0, from) >= Math.min(until, to)) return [];
    return [
      { time: from, step: 1 },
      { time: to, step: -1 },
    ];
  });
  let size = 0;
  let peak = 0;
  for (const { step } of changes.sort((a, b) => a.time - b.time || a.step - b.step)) {
    size += step;
    peak = Math.max(peak, size);
  }
  return peak;
}

/**
 * Returns a placement that is a fair draw from the machines that are present, at every time. Each of its machines is a
 * succession of real ones. For example, if the random numbers give the order d, a, c, b, a group of two is d and a until d is
 * retired, and then c and a.
 */
export function successions(draw: Draw, count: number, groupSize: number, until: Micros): FleetMachine[] {
  const seats = Array.from({ length: count }, (): Stint[] => []);
  for (let now = 0; now < until;) {
    let next = until;
    const drawn = draw((machine) => {
      next = Math.min(next, nextTurnover(machine, now));
      return isPresent(machine, now);
    });
    for (let first = 0; first < count; first += groupSize)
      seat(drawn.slice(first, first + groupSize), seats.slice(first, first + groupSize), { from: now, to: next });
    now = next;
  }
  return seats.map(joined);
}

/** Keeps each machine of a group in its seat, and gives the vacant ones to the newcomers. */
function seat(group: readonly FleetMachine[], seats: readonly Stint[][], period: Period): void {
  const newcomers = group.filter((machine) => seats.every((stints) => stints.at(-1)?.machine !== machine));
  for (const stints of seats) {
    const last = stints.at(-1);
    if (last?.machine !== undefined && group.includes(last.machine)) last.to = period.to;
    else stints.push({ machine: newcomers.shift(), ...period });
  }
}

function joined(stints: readonly Stint[]): FleetMachine {
  const names = [...new Set(stints.flatMap(({ machine }) => machine?.name ?? []))];
  const more = names.length > NAMED_MAX ? [`${names.length - NAMED_MAX} more`] : [];
  const unobserved = unitedPeriods(
    stints.flatMap((stint) => during(stint, stint.machine === undefined ? [stint] : (stint.machine.unobserved ?? []))),
  );
  return {
    name: [...names.slice(0, NAMED_MAX), ...more].join(' then ') || 'no observed machine',
    zone: undefined,
    outages: stints.flatMap((stint) => during(stint, stint.machine?.outages ?? [])),
    ...(unobserved.length > 0 && { unobserved }),
    resolutions: stints.flatMap((stint) => during(stint, stint.machine?.resolutions ?? [])),
  };
}

function during<Part extends Period>({ from, to }: Period, parts: readonly Part[]): Part[] {
  return parts
    .filter((part) => part.to > from && part.from < to)
    .map((part) => ({ ...part, from: Math.max(from, part.from), to: Math.min(to, part.to) }));
}
