import { linksAmong } from '../links/link-faults.js';
import type { LinkPeriod, RecordedLink } from '../links/recorded-link.js';
import { anyCuts, sitePairs } from '../links/site-pairs.js';
import type { Fleet } from './fleet.js';
import type { Member } from './membership.js';

/** Selects the links of a fleet that join these members. */
export function linksOfMembers({ links = [] }: Fleet, members: readonly Member[]): RecordedLink[] {
  return linksAmong(links, new Set(members.map(({ machine }) => machine.name)));
}

/**
 * The cuts between the members of a group. The count follows them like outages: each pair of members with a cut is an
 * entry with a negative position, which is "down" while either direction is cut.
 */
export class MemberCuts {
  /** The entries for the cuts, and the coordinators if there are any cuts. */
  readonly entries: Member[] = [];
  /** The positions of the two members of each entry. The entry at position −1 comes first. */
  private readonly ends: (readonly [number, number])[] = [];

  private readonly coordinators: readonly number[];

  /** @param coordinators further nodes of the group, which can serve a request by asking the replicas */
  constructor(
    fleet: Fleet,
    private readonly replicas: readonly Member[],
    coordinators: readonly Member[],
  ) {
    const members = [...replicas, ...coordinators];
    this.coordinators = coordinators.map(({ position }) => position);
    for (const pair of sitePairs(linksOfMembers(fleet, members))) {
      const cuts = anyCuts(pair);
      const firsts = members.filter(({ machine }) => machine.name === pair.a);
      const seconds = members.filter(
        ({ machine }) => machine.name === pair.b || (pair.b === null && machine.name !== pair.a),
      );
      for (const first of firsts) for (const second of seconds) this.add(first, second, cuts);
    }
    if (this.entries.length > 0) this.entries.push(...coordinators);
  }

  private add(first: Member, second: Member, cuts: readonly LinkPeriod[]): void {
    const from = Math.max(first.from, second.from);
    const to = Math.min(first.to, second.to);
    const joinsReplica = this.replicas.includes(first) || this.replicas.includes(second);
    if (cuts.length === 0 || from >= to || !joinsReplica) return;
    const outages = cuts.filter((cut) => cut.from < to).map((cut) => ({ ...cut, share: 1 }));
    const position = -this.ends.push([first.position, second.position]);
    const { resolutions = [] } = first.machine;
    this.entries.push({ machine: { name: '', zone: undefined, outages, resolutions }, position, from, to });
  }

  /**
   * Divides the sides of a group further. Each working member or coordinator could lead those with which it can exchange messages.
   *
   * @param sidesOf lists the sets of positions that can work together, given the members that are down
   */
  sides(down: ReadonlySet<number>, sidesOf: (down: ReadonlySet<number>) => number[][]): number[][] {
    const cuts = [...down].filter((position) => position < 0).map((position) => this.ends[-1 - position]!);
    const whole = sidesOf(
      new Set([...down].filter((position) => position >= 0 && !this.coordinators.includes(position))),
    );
    if (cuts.length === 0) return whole;
    const isCut = (a: number, b: number): boolean =>
      a !== b && cuts.some((ends) => ends.includes(a) && ends.includes(b));
    const coordinators = this.coordinators.filter((position) => !down.has(position));
    return whole.flatMap((side) =>
      side.length === 0 ? [side] : [...side, ...coordinators].map((hub) => side.filter((one) => !isCut(hub, one))),
    );
  }
}
