import { seededStream } from '../../../engine/random/single-draw.js';
import { ms, seconds } from '../../../engine/time.js';
import type { FleetMachine } from '../../../analysis/failure-logs/fleet/fleet.js';
import { MachinePicker } from '../../../analysis/failure-logs/fleet/machine-picker.js';
import { FleetMembership, outagesOf, type Member } from '../../../analysis/failure-logs/fleet/membership.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { periodClustersOf } from '../../../harness/timeline/periods.js';
import { sumOf } from '../../../harness/statistics.js';
import type { ServiceOutage } from '../../../harness/timeline/service-summary.js';
import { accountFor } from '../../../host/tasks/study/estimator/outage-account.js';
import { choosePlacements } from '../../../host/tasks/study/estimator/strata.js';
import type { Deployment } from '../../../host/tasks/study/fleet/deployment.js';
import { countPlacements, countSets } from '../../../host/tasks/study/fleet/direct-count.js';
import type { QuorumRule } from '../../../host/tasks/study/fleet/survivors/quorum-table.js';
import { survivorTimes } from '../../../host/tasks/study/fleet/survivors/quorum-tester.js';
import { testQuorums } from '../../../host/tasks/study/fleet/survivors/test-quorums.js';
import { placementCount, replacementOf } from '../../../host/tasks/study/fleet/trace-plan.js';
import type { Measured } from '../../../host/tasks/study/measured.js';
import { readStudy } from '../../../host/tasks/study/plan.js';
import { withDifferences } from '../../../host/tasks/study/differences.js';
import { sumUp, type Summed } from '../../../host/tasks/study/results.js';
import { claimingMajority, hoursWithoutQuorum, isQuorumOf, type QuorumSystem } from './random-quorums.js';
import { meanHours, nextLeaders, type Leader, type Quorums, type Trace } from './unequal-quorums.js';

/*
 * Studies whose exact answers are known. The count, the choice of placements and the estimator are the
 * real ones. A model with known means takes the place of the protocol, and the reference scans every group hour by hour.
 */

const HOUR = seconds(3_600);
const HOURS = 48;
const UNTIL = HOURS * HOUR;
const REPLACED_AFTER_HOURS = 6;
/** The model elects a leader after each loss of the quorum, and after a third of the other crashes. */
const ELECTION_MEAN = ms(300);
const LEADER_PROBABILITY = 1 / 3;
/** With wipes, this is the probability that the model loses its data when it first loses its quorum. */
const FORGETTING_PROBABILITY = 0.3;
const MAJORITY: Quorums = { read: 2, write: 2, election: 2 };

export interface FleetKind {
  readonly machines: number;
  /** The probabilities that a machine, and a rack of three, fail in an hour. */
  readonly failureRate: number;
  readonly rackRate?: number;
  readonly isSpread?: boolean;
  /** Machines then fail only before the first replacement, so the answer does not depend on the choice of spares. */
  readonly replaces?: boolean;
  readonly wipes?: boolean;
  /** Unequal quorums, which go only with random groups that neither replace nor wipe. Default: majorities. */
  readonly quorums?: Quorums;
  /** Takes the place of three replicas with `quorums`. The model declares a majority, and resumes service at once. */
  readonly system?: QuorumSystem;
}

function rulesOf({ read, write, election }: Quorums = MAJORITY): QuorumRule[] {
  const sizes = { smallest: Math.min(read, write), largest: Math.max(read, write), election };
  return [{ group: 0, positions: [0, 1, 2], share: 1, byRequest: {}, ...sizes }];
}

/** Returns the quorums that the real test finds in a model with a quorum system. */
async function testedRules(system: QuorumSystem, deployment: Deployment): Promise<QuorumRule[]> {
  const majority = Math.floor(system.votes.length / 2) + 1;
  const [usual] = rulesOf({ read: majority, write: majority, election: majority });
  const rule = { ...usual!, positions: system.votes.map((_, position) => position) };
  const times = await survivorTimes(deployment, [rule], new AbortController().signal);
  return [{ ...rule, table: testQuorums(claimingMajority(system), times).table }];
}

const rackOf = (machine: number): number => Math.floor(machine / 3);

export function generateTrace({ machines, failureRate, rackRate = 0, replaces }: FleetKind, seed: number): Trace {
  const random = seededStream(String(seed), 'trace', '');
  const outages = (rate: number): boolean[] => {
    const down = Array.from({ length: HOURS }, () => false);
    for (let hour = 1; hour < (replaces ? REPLACED_AFTER_HOURS : HOURS); hour++) {
      if (random() >= rate) continue;
      // Most repairs are quick, and a few take a day.
      down.fill(true, hour, hour + Math.ceil(24 * random() ** (replaces ? 1 : 3)));
      if (replaces) break;
    }
    return down;
  };
  const racks = Array.from({ length: machines / 3 }, () => outages(rackRate));
  return Array.from({ length: machines }, (_, machine) =>
    outages(failureRate).map((isDown, hour) => isDown || racks[rackOf(machine)]![hour]!),
  );
}

function scan(group: Trace, { replaces, wipes }: FleetKind) {
  const found = {
    lostHours: 0,
    recoveries: 0,
    crashes: 0,
    replacements: 0,
    allGone: HOURS,
  };
  const members = group.map((hours) => ({ hours, downFor: 0, isReplaced: false, isBlank: false }));
  const lossHours: number[] = [];
  let hadQuorum = true;
  for (let hour = 0; hour < HOURS; hour++) {
    for (const member of members) member.downFor = member.hours[hour] && !member.isReplaced ? member.downFor + 1 : 0;
    const hasQuorum = members.filter(({ downFor }) => downFor === 0).length >= 2;
    for (const member of members) member.isBlank ||= member.downFor > 0;
    if (wipes && members.every(({ isBlank }) => isBlank)) found.allGone = Math.min(found.allGone, hour);
    for (const member of hasQuorum ? members : []) {
      member.isBlank = member.downFor > 0;
      member.isReplaced ||= replaces === true && member.downFor > REPLACED_AFTER_HOURS;
    }
    if (hasQuorum && hadQuorum) found.crashes += Number(members.some(({ downFor }) => downFor === 1));
    if (hasQuorum && !hadQuorum) found.recoveries++;
    if (!hasQuorum) found.lostHours++;
    if (!hasQuorum && hadQuorum) lossHours.push(hour);
    hadQuorum = hasQuorum;
  }
  const replacements = members.filter(({ isReplaced }) => isReplaced).length;
  return { ...found, losses: lossHours.length, firstLoss: Math.min(HOURS, ...lossHours), replacements };
}

/** With unequal quorums, the model takes time only for an election that ends an outage. */
function answersWith(quorums: Quorums, trace: Trace): Record<string, number> {
  const lost = HOUR * meanHours(trace, 3, quorums, (leader) => leader === null);
  const recoveries = meanHours(
    trace,
    3,
    quorums,
    (leader, before, hour) => hour > 0 && before === null && leader !== null,
  );
  const added = ELECTION_MEAN * recoveries;
  return {
    uptime: 100 * (1 - (lost + added) / UNTIL),
    added: added / 1_000,
    outages: meanHours(trace, 3, quorums, (leader, before) => before !== null && leader === null),
    'counted downtime': lost / 1_000,
  };
}

/** Returns the exact value of each metric, over all groups that the placement allows. */
export function exactAnswers(trace: Trace, kind: FleetKind): Record<string, number> {
  if (kind.system !== undefined) {
    const hours = hoursWithoutQuorum(kind.system, trace);
    return { uptime: 100 * (1 - hours / HOURS), 'counted downtime': (hours * HOUR) / 1_000 };
  }
  if (kind.quorums !== undefined) return answersWith(kind.quorums, trace);
  const groups: ReturnType<typeof scan>[] = [];
  for (let a = 0; a < trace.length; a++)
    for (let b = 0; b < a; b++)
      for (let c = 0; c < b; c++) {
        const sharesRack = rackOf(a) === rackOf(b) || rackOf(b) === rackOf(c);
        if (!(kind.isSpread && sharesRack)) groups.push(scan([trace[a]!, trace[b]!, trace[c]!], kind));
      }
  const average = (valueOf: (group: (typeof groups)[number]) => number): number =>
    sumOf(groups, valueOf) / groups.length;
  const hourMs = HOUR / 1_000;
  const lostMs = hourMs * average(({ lostHours }) => lostHours);
  const addedMs = (ELECTION_MEAN / 1_000) * average((group) => group.recoveries + LEADER_PROBABILITY * group.crashes);
  const allGone = average((group) => Number(group.allGone < HOURS));
  const lossFraction = average((group) =>
    group.allGone < HOURS ? 1 : FORGETTING_PROBABILITY * Number(group.losses > 0),
  );
  const atRiskMs =
    hourMs * average((group) => group.allGone - FORGETTING_PROBABILITY * (group.allGone - group.firstLoss));
  return {
    uptime: 100 * (1 - (lostMs + addedMs) / (HOURS * hourMs)),
    downtime: lostMs + addedMs,
    added: addedMs,
    outages: average(({ losses, crashes }) => losses + LEADER_PROBABILITY * crashes),
    recovery: ELECTION_MEAN / 1_000,
    'counted downtime': lostMs,
    'counted outages': average(({ losses }) => losses),
    'counted affected': 100 * average(({ losses }) => Number(losses > 0)),
    ...(kind.replaces && { 'counted replacements': average(({ replacements }) => replacements) }),
    ...(kind.wipes && {
      'counted data loss': 100 * allGone,
      'counted mean time to data loss': (hourMs * average((group) => group.allGone)) / allGone,
      'data loss': 100 * lossFraction,
      'mean time to data loss': atRiskMs / lossFraction,
    }),
  };
}

export function machineOf(hours: readonly boolean[], index: number): FleetMachine {
  const starts = hours.flatMap((isDown, hour) => (isDown && !hours[hour - 1] ? hour : []));
  const outages = starts.map((hour) => ({
    from: hour * HOUR,
    to: [...hours, false].indexOf(false, hour) * HOUR,
    share: 1,
  }));
  return { name: `m${index}`, zone: `r${rackOf(index)}`, outages };
}

function leaderlessPeriods(members: readonly Member[], quorums: Quorums, random: () => number): Period[] {
  const starts = Array.from({ length: HOURS }, (_, hour) => hour * HOUR);
  const group = members.map(({ machine }) =>
    starts.map((time) => machine.outages.some(({ from, to }) => from <= time && time < to)),
  );
  const periods: Period[] = [];
  let leader: Leader = null;
  for (const [hour, from] of starts.entries()) {
    const possible = nextLeaders(group, quorums, hour, leader);
    leader = possible[Math.floor(random() * possible.length)] ?? null;
    if (leader === null) periods.push({ from, to: from + HOUR });
  }
  return periodClustersOf(periods);
}

function periodsWithoutQuorum(members: readonly Member[], system: QuorumSystem): Period[] {
  const hours = Array.from({ length: HOURS }, (_, hour) => ({ from: hour * HOUR, to: (hour + 1) * HOUR }));
  const isUpAt = (time: number) => (member: number) =>
    !members[member]!.machine.outages.some(({ from, to }) => from <= time && time < to);
  return periodClustersOf(hours.filter(({ from }) => !isQuorumOf(system, isUpAt(from))));
}

function modelRun(
  deployment: Deployment,
  members: readonly Member[],
  { quorums, system }: FleetKind,
  rules: readonly QuorumRule[],
  random: () => number,
  slowdown = 1,
): Partial<Measured> {
  const counted = countSets(deployment, members, rules);
  const { losses, dataLostAt } = counted[0]!;
  const crashes = new Set(members.flatMap(outagesOf).map(({ from }) => from));
  const leaderCrashes = [...crashes].filter(
    (time) => !losses.some(({ from, to }) => from <= time && time <= to) && random() < LEADER_PROBABILITY,
  );
  const periods =
    system !== undefined
      ? periodsWithoutQuorum(members, system)
      : quorums === undefined
        ? [...losses, ...leaderCrashes.map((time) => ({ from: time, to: time }))]
        : leaderlessPeriods(members, quorums, random);
  const outages = periods.map(({ from, to }): ServiceOutage => {
    const electionMean = system === undefined ? slowdown * ELECTION_MEAN : 0;
    const recovery = to < UNTIL ? 1 - electionMean * Math.log(1 - random()) : null;
    const end = to + (recovery ?? 0);
    return { from, to: end, length: end - from, count: 1, recovery };
  });
  const measured = { from: 0, to: UNTIL };
  const account = accountFor({
    outagesByGroup: new Map([[0, outages]]),
    counted,
    measured,
    until: UNTIL,
    outageAfter: 0,
  });
  const forgottenAt = random() < FORGETTING_PROBABILITY ? losses[0]?.from : undefined;
  return { account, dataLostAt: deployment.options.means === 'wipe' ? (forgottenAt ?? dataLostAt) : null };
}

/** A second protocol, whose elections take `slowdown` times as long, and may use the same random numbers. */
interface Variant {
  readonly slowdown: number;
  readonly isShared: boolean;
}

/** Returns the results of the model, or those of its variant. */
export async function modelStudy(
  trace: Trace,
  kind: FleetKind,
  seed: number,
  size: { seeds: number; count: number },
  variant?: Variant,
): Promise<Summed> {
  const means = kind.wipes ? 'wipe' : 'crash';
  const fields = {
    name: 'model',
    trace: { file: 'x', means },
    protocols: variant === undefined ? ['model'] : ['model', 'variant'],
    placement: { count: size.count },
    seeds: size.seeds,
  };
  const study = readStudy(
    JSON.stringify({ ...fields, ...(kind.replaces && { replacement: `${REPLACED_AFTER_HOURS}h` }) }),
    'x',
  );
  const plan = study.tracePlans[0]!.fleet;
  const fleet = { machines: trace.map(machineOf), until: UNTIL };
  const racks = kind.isSpread ? new Map(fleet.machines.map(({ name, zone }) => [name, zone!])) : undefined;
  const nodes = kind.system?.votes.length ?? 3;
  const membersOf = (placement: number): readonly Member[] => {
    const picker = new MachinePicker(fleet.machines, racks, seededStream(`${seed} ${placement}`, 'placement', ''));
    return new FleetMembership(fleet, picker.place(nodes, nodes), picker).follow(replacementOf(plan));
  };
  const deployment: Deployment = {
    plan,
    fleet,
    membersOf,
    placements: placementCount(plan),
    varies: 'nothing',
    candidates: fleet.machines,
    options: { means },
    nodes,
    groupSize: nodes,
    geography: undefined,
    description: '',
    remarks: [],
  };
  const rules = kind.system === undefined ? rulesOf(kind.quorums) : await testedRules(kind.system, deployment);
  const count = await countPlacements(deployment, rules, {
    signal: new AbortController().signal,
    progress: () => {},
  });
  const context = { counted: [], countedByRequest: {}, clientSites: [], nodeSites: [] };
  const runs = choosePlacements(count.placements, size.seeds).map((placement) => ({
    file: '',
    placement,
    simulationSeed: 0,
    context,
  }));
  const measure = (configuration: number, stream: string, slowdown = 1): Measured[] => {
    const random = seededStream(String(seed), stream, '');
    return runs.map(({ placement }, index) => ({
      configuration,
      seed: index + 1,
      verdict: 'ok',
      digest: '',
      values: {},
      load: { until: UNTIL, scripted: 0, clients: null },
      ...modelRun(deployment, membersOf(placement), kind, rules, random, slowdown),
    }));
  };
  const ofVariant = variant === undefined ? [] : measure(1, variant.isShared ? 'model' : 'variant', variant.slowdown);
  const measured = [...measure(0, 'model'), ...ofVariant];
  const replays = fields.protocols.map(() => ({ runs, count, settings: {}, isCounted: true, findings: [] }));
  return withDifferences({ ...study, replays }, measured, sumUp({ ...study, replays }, measured)).at(-1)!;
}
