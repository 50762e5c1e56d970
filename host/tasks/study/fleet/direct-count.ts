import { setImmediate } from 'node:timers/promises';
import type { Micros } from '../../../../engine/index.js';
import { countGroup, visitPeriods, type GroupCount } from '../../../../analysis/failure-logs/fleet/count-group.js';
import { expectedLosses, type ExpectedLoss } from '../../../../analysis/failure-logs/fleet/expected-losses.js';
import { downInGaps, unchangedInGaps, upInGaps } from '../../../../analysis/failure-logs/fleet/gap-assumptions.js';
import { gapCasesOf, type GapCase, type GapCases } from '../../../../analysis/failure-logs/fleet/gap-cases.js';
import { linksOfMembers, MemberCuts } from '../../../../analysis/failure-logs/fleet/member-cuts.js';
import { outagesOf, type Member } from '../../../../analysis/failure-logs/fleet/membership.js';
import { meanTiming, timingDoubt } from '../../../../analysis/failure-logs/fleet/timing-doubt.js';
import { partitionPeriods } from '../../../../analysis/failure-logs/links/count-partitions.js';
import { linksAmong } from '../../../../analysis/failure-logs/links/link-faults.js';
import { periodCount } from '../../../../analysis/failure-logs/links/replay-links.js';
import { sitePairs } from '../../../../analysis/failure-logs/links/site-pairs.js';
import { sumOf } from '../../../../harness/statistics.js';
import type { Task } from '../../task.js';
import { siteOf, zoneOf, type Deployment } from './deployment.js';
import type { CountedSet, DirectCount, PlacementCount, QuorumCount } from './replay.js';
import {
  distinctRequests,
  doubtOf,
  electionTest,
  quorumTest,
  toleratedFailures,
  type Need,
  type QuorumRule,
} from './survivors/quorum-table.js';
import { replacementOf } from './trace-plan.js';

/** The count runs in the main thread, which must report progress and notice an interruption. */
export const PLACEMENTS_PER_TURN = 100;

export interface SetCount extends CountedSet, GroupCount, Pick<QuorumCount, 'mayBeDown' | 'mayBeUp' | 'timing'> {
  /** The `losses`, together with the periods in which the leader may be gone for lack of an election. */
  readonly expected: readonly ExpectedLoss[];
  readonly exposed: Micros;
}

export async function countPlacements(
  deployment: Deployment,
  sets: readonly QuorumRule[],
  { signal, progress }: Pick<Task, 'signal' | 'progress'>,
): Promise<DirectCount> {
  const total = sets.length === 0 ? 0 : deployment.placements;
  const groups = new Set(sets.map(({ group }) => group)).size;
  const placements: PlacementCount[] = [];
  const lossLengths = new Map<Micros, number>();
  while (placements.length < total && !signal.aborted) {
    const members = deployment.membersOf(placements.length + 1);
    const counts = countSets(deployment, members, sets);
    for (const { expected, share } of counts) {
      for (const { from, to, probability } of expected) {
        const length = Number((to - from).toPrecision(3));
        lossLengths.set(length, (lossLengths.get(length) ?? 0) + (probability * share) / groups / total);
      }
    }
    const done = placements.push({
      ...summarize(deployment, members, sets, counts),
      ...countUnobserved(deployment, placements.length + 1, members, sets),
    });
    if (done % PLACEMENTS_PER_TURN !== 0) continue;
    progress({ stage: 'study', done, total, text: `${done} of ${total} placements evaluated` });
    await setImmediate();
  }
  const longestCut = longestCutOf(deployment);
  const possible = Math.max(possibleLoss(deployment, sets), longestCut);
  return {
    until: deployment.fleet.until,
    placements,
    isExact: placements.length === total && (total === 1 || deployment.isExhaustive === true),
    lossLengths,
    possibleLoss: possible,
    longestPartialCut: Math.min(longestCut, longestPartialPartitionOf(deployment)),
    groupSize: deployment.groupSize,
  };
}

/**
 * Counts a placement again for other states in its gaps. A policy of replacement has a memory, so those states also decide who
 * is a member afterwards. For example, a host that came back for a moment in each nightly gap would never be replaced.
 */
function countUnobserved(
  deployment: Deployment,
  placement: number,
  members: readonly Member[],
  sets: readonly QuorumRule[],
): Pick<PlacementCount, 'gaps' | 'otherMemberships'> {
  const countCase = ({ fleet, members: own }: GapCase): PlacementCount => {
    const changed = { ...deployment, fleet };
    return summarize(changed, own, sets, countSets(changed, own, sets));
  };
  const countCases = (cases: GapCases<GapCase>): GapCases<PlacementCount> => {
    const { best, unchanged, worst } = cases;
    return { ...cases, best: countCase(best), unchanged: countCase(unchanged), worst: countCase(worst) };
  };
  const cases = gapCasesOf(deployment.fleet, members);
  if (cases === undefined) return {};
  const gaps = countCases(cases);
  if (replacementOf(deployment.plan) === undefined) return { gaps };
  const otherMemberships = [upInGaps, unchangedInGaps, downInGaps]
    .map((assumed) => deployment.membersOf(placement, assumed))
    .filter((others, index, all) => [members, ...all.slice(0, index)].every((known) => !areSame(known, others)))
    .map((others) => {
      const exact = { fleet: deployment.fleet, members: others };
      const observed = { best: exact, unchanged: exact, worst: exact, unobserved: 0, spanned: 0 };
      return countCases(gapCasesOf(deployment.fleet, others) ?? observed);
    });
  return { gaps, otherMemberships };
}

function areSame(first: readonly Member[], second: readonly Member[]): boolean {
  const isShared = ({ machine, position, from }: Member, index: number): boolean => {
    const other = second[index]!;
    return machine === other.machine && position === other.position && from === other.from;
  };
  return first.length === second.length && first.every(isShared);
}

/**
 * Follows each replica set of one placement through the trace.
 *
 * @param need by default, the quorum with which every kind of request can be served
 */
export function countSets(
  deployment: Deployment,
  members: readonly Member[],
  sets: readonly QuorumRule[],
  need: Need = 'largest',
): SetCount[] {
  const { until } = deployment.fleet;
  return sets.map((set) => {
    const { group, positions, share } = set;
    const { own, followed, sidesOf } = followSet(deployment, members, set);
    const isQuorum = quorumTest(set, need);
    const working = (down: ReadonlySet<number>): readonly number[] => workingSide(sidesOf(down), isQuorum);
    const keepsQuorum = (down: ReadonlySet<number>): boolean => isQuorum(working(down));
    const ofMachines = countGroup(own, until, keepsQuorum);
    const { downtime, losses } = followed.length === own.length ? ofMachines : countGroup(followed, until, keepsQuorum);
    const doubts = doubtfulTimes(set, followed, until, working, isQuorum);
    const canElect = electionTest(set, need);
    // Service may depend on the quorum of an election, which is the larger one.
    const timing = timingDoubt(followed, until, (down) => (canElect ?? isQuorum)(working(down)));
    const count = { group, positions, share, ...doubts, timing, ...ofMachines, downtime, losses };
    if (canElect === undefined) {
      const expected = count.losses.map((loss) => ({ ...loss, probability: 1 }));
      return { ...count, expected, electionGaps: [], exposed: 0 };
    }
    const gaps = countGroup(followed, until, (down) => canElect(working(down)));
    const candidates = firstLeaders(deployment, own);
    const expected = expectedLosses(followed, until, { isQuorum, canElect, working, candidates });
    return { ...count, expected, electionGaps: gaps.losses, exposed: gaps.downtime - count.downtime };
  });
}

/** A replica set of one placement. */
interface FollowedSet {
  readonly own: readonly Member[];
  /** The members, and an entry for each of their links that is ever cut. */
  readonly followed: readonly Member[];
  /** Lists the sets of positions that can work together, given the followed entries that are down. */
  readonly sidesOf: (down: ReadonlySet<number>) => number[][];
}

export function followSet(deployment: Deployment, members: readonly Member[], set: QuorumRule): FollowedSet {
  const own = members.filter(({ position }) => set.positions.includes(position));
  const isInGroup = ({ position }: Member): boolean => Math.floor(position / deployment.groupSize) === set.group;
  const coordinators = members.filter((member) => isInGroup(member) && !own.includes(member));
  const cuts = new MemberCuts(deployment.fleet, own, coordinators);
  const sidesOfMachines = sidesIn(deployment, own);
  return { own, followed: [...own, ...cuts.entries], sidesOf: (down) => cuts.sides(down, sidesOfMachines) };
}

function doubtfulTimes(
  set: QuorumRule,
  members: readonly Member[],
  until: Micros,
  working: (down: ReadonlySet<number>) => readonly number[],
  isQuorum: (side: readonly number[]) => boolean,
): Pick<QuorumCount, 'mayBeDown' | 'mayBeUp'> {
  const times = { mayBeDown: 0, mayBeUp: 0 };
  if (set.table === undefined) return times;
  let isStarting = true;
  visitPeriods(members, until, (down, length) => {
    if (down.size === 0 && length > 0) isStarting = false;
    const side = working(down);
    if (isQuorum(side)) times.mayBeDown += length * doubtOf(set, side, isStarting);
    else times.mayBeUp += length * doubtOf(set, side, false);
  });
  return times;
}

/** Like `countSets`, for each kind of request, if their quorums differ. */
export function countByRequest<Result>(
  deployment: Deployment,
  members: readonly Member[],
  sets: readonly QuorumRule[],
  convert: (counts: readonly SetCount[]) => Result,
): Record<string, Result> {
  const requests = new Set(sets.flatMap(distinctRequests));
  const countsOf = (request: string): SetCount[] => countSets(deployment, members, sets, { request });
  return Object.fromEntries(Array.from(requests, (request) => [request, convert(countsOf(request))]));
}

/** Returns the positions at the leader's stated site, or else all. */
function firstLeaders(deployment: Deployment, members: readonly Member[]): number[] {
  const site = deployment.plan.geography?.leader;
  const atSite = members.filter((member) => member.from === 0 && siteOf(deployment, member) === site);
  return [...new Set((atSite.length > 0 ? atSite : members).map(({ position }) => position))];
}

/** Returns the mean over the keys and the groups. */
function meanCount(counts: readonly SetCount[]): QuorumCount {
  const groups = new Set(counts.map(({ group }) => group)).size;
  const meanOf = (valueOf: (count: SetCount) => number): number =>
    sumOf(counts, (count) => count.share * valueOf(count)) / groups;
  const downtime = meanOf(({ expected }) => sumOf(expected, ({ from, to, probability }) => probability * (to - from)));
  return {
    downtime,
    outages: meanOf(({ expected }) => sumOf(expected, ({ probability }) => probability)),
    exposed: meanOf(({ exposed }) => exposed),
    leaderless: downtime - meanOf((count) => count.downtime),
    mayBeDown: meanOf(({ mayBeDown }) => mayBeDown),
    mayBeUp: meanOf(({ mayBeUp }) => mayBeUp),
    timing: meanTiming((valueOf) => meanOf(({ timing }) => valueOf(timing))),
  };
}

function summarize(
  deployment: Deployment,
  members: readonly Member[],
  sets: readonly QuorumRule[],
  counts: readonly SetCount[],
): PlacementCount {
  const groups = [...Map.groupBy(counts, ({ group }) => group).values()];
  const hasOneQuorum = sets.every((set) => distinctRequests(set).length === 0);
  const ofSmallest = hasOneQuorum ? counts : countSets(deployment, members, sets, 'smallest');
  const lossTimes = deployment.options.means === 'wipe' ? ofSmallest.flatMap(({ dataLostAt }) => dataLostAt ?? []) : [];
  return {
    ...meanCount(counts),
    ...(groups.length > 1 && { groups: groups.map(meanCount) }),
    requests: countByRequest(deployment, members, sets, meanCount),
    losesEveryQuorum: ofSmallest.some(({ losses }) => losses.length > 0),
    degraded: sumOf(counts, ({ share, degraded }) => share * degraded) / groups.length,
    dataLostAt: lossTimes.length === 0 ? null : Math.min(...lossTimes),
    faults: faultCount(deployment, members),
    replacements: members.length - deployment.nodes,
  };
}

/** Returns the number of outages of these members, and of periods of trouble on the links between them. */
export function faultCount({ fleet }: Deployment, members: readonly Member[]): number {
  return sumOf(members, (member) => outagesOf(member).length) + periodCount(linksOfMembers(fleet, members));
}

function longestCutOf({ fleet, candidates }: Deployment): Micros {
  const links = linksAmong(fleet.links ?? [], new Set(candidates.map(({ name }) => name)));
  return links.flatMap(({ cuts }) => cuts).reduce((most, { from, to }) => Math.max(most, to - from), 0);
}

function longestPartialPartitionOf({ fleet, candidates }: Deployment): Micros {
  const nodes = candidates.map(({ name }) => name);
  const pairs = sitePairs(linksAmong(fleet.links ?? [], new Set(nodes)));
  if (pairs.length === 0) return 0;
  const outages = candidates.flatMap(({ name, outages: own }) => own.map((outage) => ({ ...outage, node: name })));
  const { partial, oneWay } = partitionPeriods({ nodes, outages, omitsHealthy: true }, pairs);
  return [...partial, ...oneWay].reduce((most, { from, to }) => Math.max(most, to - from), 0);
}

/** If a quorum is lost when k machines are down, no loss outlasts the kth longest outage of distinct machines by much. */
function possibleLoss({ fleet, options }: Deployment, sets: readonly QuorumRule[]): Micros {
  if (options.means === 'slow') return 0;
  const tolerated = Math.min(...sets.map(toleratedFailures));
  const longest = fleet.machines.map(({ outages }) =>
    outages.reduce((most, { from, to, share }) => (share < 1 ? most : Math.max(most, to - from)), 0),
  );
  return longest.sort((a, b) => b - a)[options.means === 'zone' ? 0 : Math.max(0, tolerated)] ?? 0;
}

/** Returns the largest side that is a quorum, or else the largest of all. */
function workingSide(sides: readonly number[][], isQuorum: (side: readonly number[]) => boolean): readonly number[] {
  if (sides.length === 1) return sides[0]!;
  const bySize = sides.toSorted((a, b) => b.length - a.length);
  return bySize.find(isQuorum) ?? bySize[0]!;
}

/** Returns a function that lists the sets of positions that can work together, given those that are down. */
function sidesIn(deployment: Deployment, members: readonly Member[]): (down: ReadonlySet<number>) => number[][] {
  const { means } = deployment.options;
  const zones = new Map(members.map((member) => [member.position, zoneOf(deployment, member)]));
  const all = [...zones.keys()];
  const up = (down: ReadonlySet<number>): number[] => all.filter((position) => !down.has(position));
  if (means === 'slow') return () => [all];
  // An isolated node still runs, and may be a quorum on its own.
  if (means === 'partition') return (down) => (down.size < all.length ? [up(down)] : all.map((position) => [position]));
  if (means !== 'zone') return (down) => [up(down)];
  return (down) => {
    const isolated = new Set(Array.from(down, (position) => zones.get(position)));
    const rest = all.filter((position) => !isolated.has(zones.get(position)));
    return [rest, ...Array.from(isolated, (zone) => all.filter((position) => zones.get(position) === zone))];
  };
}
