import type { Micros } from '../../../engine/index.js';
import { downSince, isPresent, nextChange, nextTurnover, type Fleet, type FleetMachine } from './fleet.js';
import type { GapAssumption } from './gap-assumptions.js';
import type { MachinePicker } from './machine-picker.js';

/** A machine during the time in which it belongs to a group. */
export interface Member {
  readonly machine: FleetMachine;
  /** The position in the placement. A spare takes the position of the member that it replaces. */
  readonly position: number;
  readonly from: Micros;
  to: Micros;
}

export interface ReplacementPolicy {
  /** The time for which a member must have been down. */
  readonly after: Micros;
  /** The time that a spare needs to copy the data. */
  readonly copy: Micros;
}

interface Seat {
  member: Member;
  copy: { readonly spare: FleetMachine; readonly doneAt: Micros } | null;
}

/**
 * Follows one group through a trace, and replaces the members that stay down. A copy begins, and a spare joins, only
 * while a majority is up. A copy continues if the old member returns, and is abandoned if the spare fails. A machine that
 * was replaced may serve as a spare later.
 */
export class FleetMembership {
  private readonly members: Member[];
  private readonly seats: readonly Seat[];
  private now: Micros = 0;

  /** @param assumed the outages on which the policy acts, if they are not those of the log */
  constructor(
    private readonly fleet: Fleet,
    initial: readonly FleetMachine[],
    private readonly picker: MachinePicker,
    private readonly assumed: GapAssumption = (machine) => machine,
  ) {
    this.members = initial.map((machine, position) => ({ machine, position, from: 0, to: fleet.until }));
    this.seats = this.members.map((member) => ({ member, copy: null }));
  }

  /** Returns the initial members, followed by the spares in the order in which they join. */
  follow(policy: ReplacementPolicy | undefined): readonly Member[] {
    if (policy === undefined) return this.members;
    while (this.now < this.fleet.until) {
      const up = this.seats.filter(({ member }) => this.isUp(member.machine));
      const hasMajority = 2 * up.length > this.seats.length;
      for (const seat of this.seats) {
        if (seat.copy !== null && !this.isUp(seat.copy.spare)) seat.copy = null;
        if (hasMajority) this.advance(seat, policy);
      }
      this.now = Math.min(...this.seats.map((seat) => this.nextEvent(seat, policy, hasMajority)));
    }
    return this.members;
  }

  private advance(seat: Seat, policy: ReplacementPolicy): void {
    const { now } = this;
    if (seat.copy === null && this.dueAt(seat, policy) <= now) {
      const others = this.seats
        .filter((other) => other !== seat)
        .map(({ member, copy }) => copy?.spare ?? member.machine);
      const isFree = (machine: FleetMachine): boolean =>
        isPresent(machine, now) && this.isUp(machine) && !this.isTaken(machine);
      const spare = this.picker.pick(others, isFree);
      if (spare !== undefined) seat.copy = { spare, doneAt: now + policy.copy };
    }
    if (seat.copy === null || seat.copy.doneAt > now) return;
    seat.member.to = now;
    seat.member = { machine: seat.copy.spare, position: seat.member.position, from: now, to: this.fleet.until };
    seat.copy = null;
    this.members.push(seat.member);
  }

  private nextEvent(seat: Seat, policy: ReplacementPolicy, hasMajority: boolean): Micros {
    const { now } = this;
    const { member, copy } = seat;
    const deadline = copy?.doneAt ?? this.dueAt(seat, policy);
    const lacksSpare = hasMajority && deadline <= now;
    const watched = lacksSpare ? this.fleet.machines : [member.machine, ...(copy === null ? [] : [copy.spare])];
    return watched.reduce(
      (first, machine) => Math.min(first, nextChange(this.assumed(machine), now), nextTurnover(machine, now)),
      deadline > now ? deadline : Infinity,
    );
  }

  private dueAt({ member }: Seat, { after }: ReplacementPolicy): Micros {
    return (downSince(this.assumed(member.machine), this.now) ?? Infinity) + after;
  }

  private isUp(machine: FleetMachine): boolean {
    return downSince(this.assumed(machine), this.now) === null;
  }

  private isTaken(machine: FleetMachine): boolean {
    return this.seats.some(({ member, copy }) => member.machine === machine || copy?.spare === machine);
  }
}

/** Returns the outages that begin while a machine is a member. The last one may outlast its membership. */
export function outagesOf({ machine, from, to }: Member): FleetMachine['outages'] {
  return machine.outages
    .filter((outage) => outage.to > from && outage.from <= to)
    .map((outage) => (outage.from < from ? { ...outage, from } : outage));
}
