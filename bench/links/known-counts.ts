// Compares the count of a study on a generated log with the truth, for each policy of placement and replacement.
import { getOrInsert } from '../../base/maps.js';
import { seconds, US_PER_SECOND } from '../../engine/time.js';
import { readRecord, type FailureRecord } from '../../analysis/failure-logs/index.js';
import type { Estimate } from '../../analysis/report/html/estimate.js';
import {
  countedDowntime,
  countedOutages,
  countedReplacements,
  observedDowntime,
} from '../../host/tasks/study/estimator/counted-estimates.js';
import { mapEstimate } from '../../host/tasks/study/estimator/intervals.js';
import { deploymentOf, type Deployment } from '../../host/tasks/study/fleet/deployment.js';
import { countPlacements } from '../../host/tasks/study/fleet/direct-count.js';
import type { FleetPlan } from '../../host/tasks/study/fleet/trace-plan.js';
import { trueDowntimeSeconds, type LogSubject } from './known-logs.js';
import type { KnownNetwork } from './known-network.js';
import type { LogShape } from './log-shapes.js';

const MAJORITY = { group: 0, positions: [0, 1, 2], share: 1, byRequest: {}, smallest: 2, largest: 2, election: 2 };
const PLACEMENTS = 200;
const RANDOM = { policy: 'random', count: PLACEMENTS } as const;

const POLICIES = {
  random: { placement: RANDOM },
  spread: { placement: { policy: 'spread', over: 'rack', count: PLACEMENTS } },
  'most-failures': { placement: { policy: 'most-failures', count: PLACEMENTS } },
  // Every outage of a machine lasts for longer than this, and no run of samples between two short rests does.
  replacement: { placement: RANDOM, replacement: { after: seconds(270), copy: seconds(30) } },
} satisfies Record<string, Omit<FleetPlan, 'trace'>>;
type Policy = keyof typeof POLICIES;

/** The counted figures of a study. Times are in seconds. */
interface Counted {
  readonly downtime: Estimate;
  readonly observedDowntime: Estimate;
  readonly outages: Estimate;
  readonly replacements: Estimate;
  /** The machines of the first placement. */
  readonly machines: readonly string[];
}

export const FIGURES = ['downtime', 'outages', 'replacements'] as const;
type Figure = (typeof FIGURES)[number];

/** @param listed the machines of the group, which replace the policy's choice */
function deployed(record: FailureRecord, policy: Policy, listed?: readonly string[]): Promise<Deployment> {
  const plan: FleetPlan = listed
    ? { trace: { file: ['x.csv'], nodes: [...listed] } }
    : { trace: { file: ['x.csv'], nodes: 3 }, ...POLICIES[policy] };
  const zones = new Map(record.nodes.map((name) => [name, `rack ${Number(name.at(-1)) % 3}`]));
  const inputs = {
    record: () => Promise.resolve({ ...record, zones }),
    latencies: () => Promise.reject(new Error('the study has no geography')),
    notes: new Set<string>(),
  };
  return deploymentOf(plan, inputs, 'names');
}

/** Returns a study's count for groups of three that need a majority. */
async function countedIn(record: FailureRecord, policy: Policy, listed?: readonly string[]): Promise<Counted> {
  const deployment = await deployed(record, policy, listed);
  const count = await countPlacements(deployment, [MAJORITY], { signal: new AbortController().signal, progress() {} });
  const inSeconds = (time: Estimate): Estimate => mapEstimate(time, (us) => us / US_PER_SECOND);
  return {
    downtime: inSeconds(countedDowntime(count)),
    observedDowntime: inSeconds(observedDowntime(count)),
    outages: countedOutages(count),
    replacements: countedReplacements(count),
    machines: deployment.membersOf(1).map(({ machine }) => machine.name),
  };
}

/** Reads the exact times of a fleet's outages, which leave nothing unobserved. */
function exactRecord({ sites, events, seconds: length }: KnownNetwork): FailureRecord {
  const outages = events.map(({ site, from, to }) => `${site},${from},${to}`);
  const ends = sites.flatMap((site) => [`${site},0,0`, `${site},${length},${length}`]);
  return readRecord(['host,start,end', ...ends, ...outages].join('\n'), 'x.csv', { unit: 's' });
}

/** The figures that a study would count if it knew the exact outages. Only the downtime of a network is known. */
type Truth = Partial<Record<Figure, number>>;

/** The result of one policy on one log. */
export interface Trial {
  readonly policy: Policy;
  /** For each figure whose truth is known, true if the interval covers it. */
  readonly covered: Partial<Record<Figure, boolean>>;
  /** The widths of the intervals of the downtime and the observed downtime, as fractions of the perfect log. */
  readonly width: number;
  readonly observedWidth: number;
}

/** Compares the counts on the shapes of one log with its truth. */
export class KnownCounts {
  private readonly truths = new Map<string, Promise<Truth>>();

  constructor(
    private readonly subject: LogSubject,
    private readonly network: KnownNetwork,
  ) {}

  async trialsOf(record: FailureRecord, { isLonger }: LogShape): Promise<Trial[]> {
    const trials: Trial[] = [];
    const widthOf = ({ low, high }: Estimate): number => (high - low) / this.network.seconds;
    for (const policy of this.policiesFor(record)) {
      const counted = await countedIn(record, policy);
      // Gaps can hide which machines failed most often, so that policy is judged by the machines that the study has chosen.
      const listed = policy === 'most-failures' ? counted.machines : undefined;
      const truth = await getOrInsert(this.truths, `${policy} ${listed?.join()}`, () => this.truthOf(policy, listed));
      // The added time of a longer log has no truth.
      const figures = isLonger ? { ...counted, downtime: counted.observedDowntime } : counted;
      const covered = FIGURES.filter((name) => name in truth).map((name) => [
        name,
        covers(figures[name], truth[name]!),
      ]);
      const widths = { width: widthOf(figures.downtime), observedWidth: widthOf(counted.observedDowntime) };
      trials.push({ policy, covered: Object.fromEntries(covered), ...widths });
    }
    return trials;
  }

  /** Three sites leave no choice and no spare, and renamed monitors are not the machines of the fleet. */
  private policiesFor({ nodes }: FailureRecord): Policy[] {
    const { sites } = this.network;
    const hasChoice = sites.length > 3 && nodes.every((name) => sites.includes(name));
    return hasChoice ? (Object.keys(POLICIES) as Policy[]) : ['random'];
  }

  private async truthOf(policy: Policy, listed: readonly string[] | undefined): Promise<Truth> {
    const { subject, network } = this;
    if (subject !== 'machines') return { downtime: trueDowntimeSeconds(network) };
    const { downtime, outages, replacements } = await countedIn(exactRecord(network), policy, listed);
    return {
      downtime: policy === 'random' ? trueDowntimeSeconds(network) : downtime.mean,
      outages: outages.mean,
      ...(policy === 'replacement' && { replacements: replacements.mean }),
    };
  }
}

function covers({ low, high }: Estimate, truth: number): boolean {
  const rounding = 1e-6;
  return low - rounding <= truth && truth <= high + rounding;
}
