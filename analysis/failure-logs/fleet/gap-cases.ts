import type { Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { commonPeriods, periodsWithout, totalLength, unitedPeriods } from '../../../harness/timeline/periods.js';
import type { RecordedLink } from '../links/recorded-link.js';
import { anyCuts, sitePairs, unprobedPeriods, type SitePair } from '../links/site-pairs.js';
import type { Fleet } from './fleet.js';
import { downInGaps, unchangedInGaps, upInGaps, wasLastSeenDown, type GapAssumption } from './gap-assumptions.js';
import { linksOfMembers } from './member-cuts.js';
import type { Member } from './membership.js';

/** A placement whose machines and links have a stated state in each gap. */
export interface GapCase {
  readonly fleet: Fleet;
  readonly members: readonly Member[];
}

export interface GapCases<Case> {
  /** Every machine is up, and every link works, for as long as it is unobserved. */
  readonly best: Case;
  /** Each stays as it was last seen. */
  readonly unchanged: Case;
  /** Every machine is down, and every link is cut. */
  readonly worst: Case;
  /** The time in which some member, or some link between two running members, is unobserved. */
  readonly unobserved: Micros;
  /** The part of that time in which an outage or a cut spans the gap. */
  readonly spanned: Micros;
}

interface PairGaps extends Pick<SitePair, 'a' | 'b'> {
  readonly gaps: readonly Period[];
  readonly cuts: readonly Period[];
}

/** Returns undefined if the members and their links are observed throughout. */
export function gapCasesOf(fleet: Fleet, members: readonly Member[]): GapCases<GapCase> | undefined {
  const links = linksOfMembers(fleet, members);
  const pairs = unobservedPairs(fleet, members, links);
  const ofMembers = members.map(({ machine, from, to }) => ({
    gaps: commonPeriods(machine.unobserved ?? [], [{ from, to }]),
    cuts: machine.outages,
  }));
  const all = [...ofMembers, ...pairs];
  const unobserved = totalLength(unitedPeriods(all.flatMap(({ gaps }) => gaps)));
  if (unobserved === 0) return undefined;
  const seen = links.map((link) => ({ ...link, cuts: periodsWithout(link.cuts, link.gaps) }));
  const caseOf = (assumed: GapAssumption, cutsOf: (pair: PairGaps) => readonly Period[]): GapCase => ({
    fleet: { ...fleet, links: [...seen, ...pairs.map((pair) => cutLink(pair, cutsOf(pair)))] },
    // The error of the sampled times is counted once, for the log as it is.
    members: members.map((member) => ({ ...member, machine: { ...assumed(member.machine), resolutions: [] } })),
  });
  return {
    best: caseOf(upInGaps, () => []),
    unchanged: caseOf(unchangedInGaps, ({ gaps, cuts }) => gaps.filter((gap) => wasLastSeenDown(cuts, gap))),
    worst: caseOf(downInGaps, ({ gaps }) => gaps),
    unobserved,
    spanned: totalLength(unitedPeriods(all.flatMap(({ gaps, cuts }) => commonPeriods(gaps, cuts)))),
  };
}

function unobservedPairs(fleet: Fleet, members: readonly Member[], links: readonly RecordedLink[]): PairGaps[] {
  const probed = sitePairs(links);
  const sites = [...new Set(members.map(({ machine }) => machine.name))].filter((name) => fleet.probedSites?.has(name));
  const isProbed = (a: string, b: string): boolean =>
    probed.some((pair) => (pair.a === a && pair.b === b) || (pair.a === b && pair.b === a));
  const neverProbed = sites.flatMap((a) =>
    sites
      .filter((b) => a < b && !isProbed(a, b))
      .map((b) => ({ a, b, gaps: [{ from: 0, to: fleet.until }], cuts: [] })),
  );
  const ofProbed = probed.map((pair) => ({ ...pair, gaps: unprobedPeriods(pair), cuts: anyCuts(pair) }));
  return [...ofProbed, ...neverProbed].map(({ a, b, gaps, cuts }) => {
    const ends = members.filter(({ machine }) => machine.name === a || machine.name === b);
    const down = unitedPeriods(ends.flatMap(({ machine }) => upInGaps(machine).outages));
    return { a, b, gaps: periodsWithout(gaps, down), cuts };
  });
}

function cutLink({ a: source, b: target }: PairGaps, cuts: readonly Period[]): RecordedLink {
  const usual = { gaps: [], losses: [], latencies: [], usualLoss: 0, usualLatencyMs: null };
  return { source, target, bothWays: true, cuts, ...usual };
}
