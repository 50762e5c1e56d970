import type { Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { commonPeriods, periodsWithout, totalLength, unitedPeriods } from '../../../harness/timeline/periods.js';
import type { RecordedLink } from '../links/recorded-link.js';
import { sitePairs, unprobedPeriods, type SitePair } from '../links/site-pairs.js';
import type { Fleet, FleetMachine } from './fleet.js';
import { linksOfMembers } from './member-cuts.js';
import type { Member } from './membership.js';

/** A placement in which every machine is down, and every link is cut, for as long as it is unobserved. */
export interface WorstCase {
  readonly fleet: Fleet;
  readonly members: readonly Member[];
  /** The time in which some member, or some link between two running members, is unobserved. */
  readonly unobserved: Micros;
}

type PairGaps = Pick<SitePair, 'a' | 'b'> & { readonly gaps: readonly Period[] };

/** Returns undefined if the members and their links are observed throughout. */
export function worstCaseOf(fleet: Fleet, members: readonly Member[]): WorstCase | undefined {
  const links = linksOfMembers(fleet, members);
  const pairs = unobservedPairs(fleet, members, links);
  const ofMembers = members.flatMap(({ machine, from, to }) => commonPeriods(machine.unobserved ?? [], [{ from, to }]));
  const unobserved = totalLength(unitedPeriods([...ofMembers, ...pairs.flatMap(({ gaps }) => gaps)]));
  if (unobserved === 0) return undefined;
  return {
    fleet: { ...fleet, links: [...links, ...pairs.map(cutLink)] },
    members: members.map((member) => ({ ...member, machine: downWhileUnobserved(member.machine) })),
    unobserved,
  };
}

function downWhileUnobserved(machine: FleetMachine): FleetMachine {
  const assumed = (machine.unobserved ?? []).map((period) => ({ ...period, share: 1 }));
  return { ...machine, outages: [...machine.outages, ...assumed].sort((a, b) => a.from - b.from) };
}

function unobservedPairs(fleet: Fleet, members: readonly Member[], links: readonly RecordedLink[]): PairGaps[] {
  const probed = sitePairs(links);
  const sites = [...new Set(members.map(({ machine }) => machine.name))].filter((name) => fleet.probedSites?.has(name));
  const isProbed = (a: string, b: string): boolean =>
    probed.some((pair) => (pair.a === a && pair.b === b) || (pair.a === b && pair.b === a));
  const neverProbed = sites.flatMap((a) =>
    sites.filter((b) => a < b && !isProbed(a, b)).map((b) => ({ a, b, gaps: [{ from: 0, to: fleet.until }] })),
  );
  return [...probed.map((pair) => ({ ...pair, gaps: unprobedPeriods(pair) })), ...neverProbed].map(({ a, b, gaps }) => {
    const ends = members.filter(({ machine }) => machine.name === a || machine.name === b);
    return { a, b, gaps: periodsWithout(gaps, unitedPeriods(ends.flatMap(({ machine }) => machine.outages))) };
  });
}

function cutLink({ a: source, b: target, gaps: cuts }: PairGaps): RecordedLink {
  const usual = { gaps: [], losses: [], latencies: [], usualLoss: 0, usualLatencyMs: null };
  return { source, target, bothWays: true, cuts, ...usual };
}
