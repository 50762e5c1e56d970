import type { FaultFamily, Micros } from '../../../engine/index.js';
import {
  faultPeriodOf,
  trafficOf,
  type AllowedFaults,
  type PlanRandom,
  type Scenario,
} from '../../../harness/search-entry.js';

/** The facts and time scales that all parts of one plan share. */
export interface Frame {
  readonly scenario: Scenario;
  readonly random: PlanRandom;
  readonly allowed: AllowedFaults;
  /** The nodes that get the faults. */
  readonly nodes: readonly string[];
  /** Set if the system has further nodes, which these faults must leave alone. */
  readonly hasOtherNodes?: true;
  /** The labels of the messages between the nodes. */
  readonly labels: readonly string[];
  readonly isDatagram: boolean;
  /** The longest delay of a message. It is 0 if no message may arrive rounds late. */
  readonly delayMax: Micros;
  /** All temporary faults begin and end within this period. */
  readonly begin: Micros;
  readonly end: Micros;
  /** The round trip time of this run, which may be longer than the scenario's. */
  readonly roundTrip: Micros;
  /** The time after which the nodes are assumed to give up on a silent node. */
  readonly timeout: Micros;
  /** The longest usual duration of a fault. */
  readonly longest: Micros;
  /** The time scale of disk syncs and of slow handlers. */
  readonly workTime: Micros;
}

/** A progress limit, and the longest usual fault, are assumed to be this many timeouts long. */
export const TIMEOUTS_PER_LIMIT = 3;

/** Returns `weight` if the family is allowed, and otherwise 0. */
export function ifAllowed({ allowed }: Frame, family: FaultFamily, weight: number): number {
  return allowed.families.includes(family) ? weight : 0;
}

/** Returns the fields of a frame that follow from the transport, and from the declarations of a scenario's protocol. */
export function linksOf(
  scenario: Scenario,
  isDatagram = trafficOf(scenario).isDatagram,
): Pick<Frame, 'labels' | 'isDatagram' | 'delayMax'> {
  const { limit } = faultPeriodOf(scenario);
  // On a connection, a late message blocks all later ones.
  const delayMax = scenario.swarm?.late === false ? 0 : Math.ceil(isDatagram ? limit : limit / 4);
  return { labels: trafficOf(scenario).types, isDatagram, delayMax };
}
