import { countEach } from '../../../base/maps.js';
import type { FleetMachine } from './fleet.js';

/** Most draws from a large fleet succeed at once. After this many, the suitable machines are listed instead. */
const BLIND_DRAWS = 20;

export type MachineTest = (machine: FleetMachine) => boolean;

/** Draws the machines of a placement at random, or spread over failure domains such as racks. */
export class MachinePicker {
  /** @param domains the domain of each machine by its name, if the members of a group are to be spread */
  constructor(
    private readonly machines: readonly FleetMachine[],
    private readonly domains: ReadonlyMap<string, string> | undefined,
    private readonly random: () => number,
  ) {}

  /**
   * Draws distinct machines, of which each `groupSize` consecutive ones form a group. A larger draw extends a smaller one.
   *
   * @param isRequired if given, the first machine is one that passes this test too, unless there is none
   */
  place(
    count: number,
    groupSize: number,
    isEligible: MachineTest = () => true,
    isRequired?: MachineTest,
  ): FleetMachine[] {
    const first = isRequired && this.pick([], (machine) => isRequired(machine) && isEligible(machine));
    const chosen: FleetMachine[] = first === undefined ? [] : [first];
    while (chosen.length < count) {
      const group = chosen.slice(chosen.length - (chosen.length % groupSize));
      const machine = this.pick(group, (candidate) => !chosen.includes(candidate) && isEligible(candidate));
      if (machine === undefined) break;
      chosen.push(machine);
    }
    return chosen;
  }

  /** Draws one of the free machines whose domain has the fewest members of the group. */
  pick(group: readonly FleetMachine[], isFree: MachineTest): FleetMachine | undefined {
    const { machines, domains } = this;
    const used = countEach(domains === undefined ? [] : group.map(({ name }) => domains.get(name)));
    const neighbours = ({ name }: FleetMachine): number => used.get(domains?.get(name)) ?? 0;
    for (let draw = 0; draw < BLIND_DRAWS; draw++) {
      const machine = this.anyOf(machines);
      if (machine !== undefined && neighbours(machine) === 0 && isFree(machine)) return machine;
    }
    const free = machines.filter(isFree);
    const fewest = free.reduce((least, machine) => Math.min(least, neighbours(machine)), Infinity);
    return this.anyOf(free.filter((machine) => neighbours(machine) === fewest));
  }

  private anyOf(machines: readonly FleetMachine[]): FleetMachine | undefined {
    return machines[Math.floor(this.random() * machines.length)];
  }
}
