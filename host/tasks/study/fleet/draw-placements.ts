import { seededStream } from '../../../../engine/random/single-draw.js';
import type { Micros } from '../../../../engine/time.js';
import type { Period } from '../../../../harness/load/service-sample.js';
import { totalLength } from '../../../../harness/timeline/periods.js';
import { allGroups } from '../../../../analysis/failure-logs/fleet/all-groups.js';
import { isPresent, type Fleet, type FleetMachine } from '../../../../analysis/failure-logs/fleet/fleet.js';
import type { GapAssumption } from '../../../../analysis/failure-logs/fleet/gap-assumptions.js';
import { MachinePicker, type MachineTest } from '../../../../analysis/failure-logs/fleet/machine-picker.js';
import { FleetMembership, type Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { hasTurnover, successions, type Draw } from '../../../../analysis/failure-logs/fleet/turnover.js';
import { placementCount, replacementOf, type FleetPlan } from './trace-plan.js';

/** The groups that a study may form in a fleet. */
export interface Population {
  readonly plan: FleetPlan;
  readonly fleet: Fleet;
  readonly nodes: number;
  readonly groupSize: number;
  /** The domain of each machine by its name, if the members of a group are spread. */
  readonly domains: ReadonlyMap<string, string> | undefined;
  /** The periods in which some machine is observed. */
  readonly observed: readonly Period[];
}

/**
 * Returns every possible placement in a random order, if they are equally likely and no more than the study would draw.
 *
 * @param isOrdered true if the position of a machine in its placement matters
 */
export function everyPlacement(population: Population, isOrdered: boolean): FleetMachine[][] | undefined {
  const { plan, fleet, nodes, domains } = population;
  if (domains !== undefined || replacementOf(plan) !== undefined || hasTurnover(fleet)) return undefined;
  const random = seededStream('', 'placement', '');
  const isByPosition = isOrdered || plan.geography?.nodes !== undefined;
  const isRequired = leaderTest(population) ?? (() => true);
  return allGroups(fleet.machines, nodes, isByPosition, placementCount(plan))
    ?.filter((machines) => machines.some(isRequired))
    .map((machines) => ({ machines, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ machines }) => machines);
}

/** @param given the initial machines, unless they are to be drawn */
export function placedMembers(
  population: Population,
  number: number,
  given: readonly FleetMachine[] | undefined,
  assumed?: GapAssumption,
): readonly Member[] {
  const { plan, fleet, nodes, groupSize } = population;
  const picker = pickerOf(population, number);
  const initial =
    given ??
    (hasTurnover(fleet)
      ? drawWithTurnover(population, number)
      : picker.place(nodes, groupSize, undefined, leaderTest(population)));
  return new FleetMembership(fleet, initial, picker, assumed).follow(replacementOf(plan));
}

/** Returns a test for the machines at the first leader's site, of which a placement needs one. Undefined if any will do. */
function leaderTest({ plan: { geography }, fleet }: Population): MachineTest | undefined {
  if (geography?.leader === undefined || geography.nodes !== undefined) return undefined;
  const isAtSite: MachineTest = ({ name, zone }) =>
    (geography.file === undefined ? name : (zone ?? name)) === geography.leader;
  // Placing the leader reports an unknown site.
  return fleet.machines.some(isAtSite) ? isAtSite : undefined;
}

function pickerOf({ fleet, domains }: Population, number: number): MachinePicker {
  return new MachinePicker(fleet.machines, domains, seededStream(String(number), 'placement', ''));
}

/**
 * A node passes from one machine to the next, unless it is tied to its machine's links, site or spare. It then keeps a machine
 * that is present at one random time, so each is drawn in proportion to its lifetime. That time is an observed one, or a stray
 * row from a year earlier would put its machine into nearly every group.
 */
function drawWithTurnover(population: Population, number: number): FleetMachine[] {
  const { plan, fleet, nodes, groupSize } = population;
  const draw: Draw = (isEligible) =>
    pickerOf(population, number).place(nodes, groupSize, isEligible, leaderTest(population));
  const hasSites = plan.geography === undefined ? plan.trace.means === 'zone' : plan.geography.nodes === undefined;
  const isTied = fleet.links !== undefined || hasSites || replacementOf(plan) !== undefined;
  if (!isTied) return successions(draw, nodes, groupSize, fleet.until);
  const time = timeAtFraction(population.observed, seededStream(String(number), 'turnover', '')());
  const present = draw((machine) => isPresent(machine, time));
  return [...present, ...draw((machine) => !present.includes(machine))].slice(0, nodes);
}

function timeAtFraction(periods: readonly Period[], fraction: number): Micros {
  let remaining = fraction * totalLength(periods);
  for (const { from, to } of periods) {
    if (remaining < to - from) return from + remaining;
    remaining -= to - from;
  }
  return 0;
}
